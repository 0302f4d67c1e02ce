package retailapi

import (
	"context"
	"fmt"
	"reflect"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/state"
)

// accessEntry says what a restricted token may do with a Go type as an event, as a record or as an answer.
// Each feature lists its entries, and [accessPolicy] applies them. A type without an entry needs all rights.
type accessEntry struct {
	types    []state.Visitable
	describe any // a func(state.Visitable) A, where A is an [accessKind]
}

// accessKind is what an entry says about one value. An entry of one kind grants nothing of another kind.
type accessKind interface {
	eventAccess | recordAccess | answerAccess
}

// eventAccess says who may send an event. The zero value admits the role of the event's topic, and rejects
// every token that is limited to locations or brands. The steps run in the order of their fields.
// A step must read the event's names when it runs, because the step brand may have changed them.
type eventAccess struct {
	rule access.Rule // replaces the rule of the topic
	job  access.Role // may send the event too

	brand checkStep // gives the event's names their stored form; nil if no brand may send it

	location string     // must be one of the caller's
	owner    checkStep  // replaces the check of location, for an event that belongs to something stored
	check    checkStep  // rejects an event at the caller's location that would change another location's data
	guide    trimStep   // limits a caller that may send the event only as a guide
	links    linkFields // must not join two known customers; also checked for brands
	trim     trimStep   // drops what would harm another location from an event that must not be lost
}

type (
	checkStep func(sending) error
	trimStep  func(sending) (dropped []string, err error)
)

// sending holds the arguments of an event's steps.
type sending struct {
	*eventCheck
	ctx       context.Context
	eventType string
}

// recordAccess says who gets a record on the live feed. The zero value admits the role of the record's topic,
// and hides the record from every token that is limited to locations or brands.
type recordAccess struct {
	namesCustomer bool                       // the type also needs the role customers
	owners        []string                   // the caller must have one of these locations
	forLocations  func(view) state.Visitable // nil if every owner sees the whole record
	forBrands     tenancy.Record
}

// recordAt describes a record that belongs to one location, and to no brand.
func recordAt(location string) recordAccess { return recordAccess{owners: []string{location}} }

// customerRecordAt is [recordAt] for a record that can name a customer.
func customerRecordAt(location string) recordAccess {
	return recordAccess{namesCustomer: true, owners: []string{location}}
}

// answerAccess says who sees an answer or a list item, once the route's rule has admitted the caller.
// An answer without owners is rejected for a limited token. Items need none, because the list's filters select them.
type answerAccess struct {
	owners     []string            // the caller must have one of these locations
	order      string              // the key of an order whose owners also own the answer
	brandOwner func(reading) error // rejects another brand's answer; nil rejects every brand

	narrowFilters func(c *access.Caller, filters map[string][]string) error // of a list of such items

	// The views return a copy with the caller's part, or nil to omit an item. A nil view hides nothing.
	forLocations, forBrands func(reading) (state.Visitable, error)
}

// answerAt describes an answer that belongs to one location, and to no brand.
func answerAt(location string) answerAccess { return answerAccess{owners: []string{location}} }

// reading holds the arguments of an answer's steps.
type reading struct {
	view
	stages  *backend.Stages
	ctx     context.Context
	filters map[string][]string // of the list, for an item
}

func (r reading) tenant() *tenancy.Tenant { return tenancy.Of(r.ctx, r.stages) }

// entryFor returns the entry of the type T. describe is also called with an empty value, to find the type's rule.
func entryFor[T state.Visitable, A accessKind](describe func(T) A) accessEntry {
	var zero T
	return accessEntry{[]state.Visitable{zero}, func(v state.Visitable) A { return describe(v.(T)) }}
}

// fixedEntry returns the entry of types whose access does not depend on their fields.
func fixedEntry[A accessKind](a A, types ...state.Visitable) accessEntry {
	return accessEntry{types, func(state.Visitable) A { return a }}
}

// accessTable holds the describe function of each entry.
type accessTable map[accessKey]any

type accessKey struct{ value, describe reflect.Type }

func newAccessTable(entries []accessEntry) accessTable {
	table := accessTable{}
	for _, entry := range entries {
		for _, v := range entry.types {
			key := accessKey{reflect.TypeOf(v), reflect.TypeOf(entry.describe)}
			if table[key] != nil { // it depends on no input, so the program itself is broken
				panic(fmt.Sprintf("retailapi: %T has two access entries of one kind", v))
			}
			table[key] = entry.describe
		}
	}
	return table
}

// findAccess returns what the entry of a value's type says about the value.
func findAccess[A accessKind](table accessTable, v state.Visitable) (a A, found bool) {
	describe, found := table[accessKey{reflect.TypeOf(v), reflect.TypeFor[func(state.Visitable) A]()}]
	if !found {
		return a, false
	}
	return describe.(func(state.Visitable) A)(v), true
}
