package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// TraitSet is the latest word on each trait, sorted by trait. A withdrawal stays in it, so that it
// also overrules an older value that arrives later, or that another identifier has.
type TraitSet struct {
	List []event.Trait `v:"list"`
}

// traitStore keeps traits with their identifier. For a large home it also keeps the latest of each customer.
type traitStore struct {
	*call

	traits       operators.Table[TraitSet]
	latestTraits operators.Table[TraitSet]
}

// storeTraits adds traits to an identifier, whose customer has a label.
func (ts *traitStore) storeTraits(key, label string, traits []event.Trait) {
	ts.addTraits(ts.traits, key, traits)
	if ts.large != nil {
		ts.indexTraits(label, traits)
	}
}

func (ts *traitStore) indexTraits(label string, traits []event.Trait) {
	ts.addTraits(ts.latestTraits, label, traits)
}

// maxStoredTraits leaves room for traits that the policy no longer declares, or does not yet in this group.
//
// Limit (customers): Traits per customer identifier, including traits that the `traits` policy no longer declares.
// Beyond (forgets undeclared_traits): The undeclared traits are dropped.
const maxStoredTraits = 4 * policy.MaxTraits

func (ts *traitStore) addTraits(table operators.Table[TraitSet], name string, traits []event.Trait) {
	set, _ := table.Get(ts.c, operators.RowKey(name))
	list := mergeTraits(set.List, traits)
	if len(list) > maxStoredTraits {
		p := policy.Traits(ts.c, ts.policies.table).Traits
		before := len(list)
		list = slices.DeleteFunc(list, func(t event.Trait) bool { return p.FindTrait(t.Trait) == nil })
		operators.CountForgotten(ts.c, "undeclared_traits", before-len(list))
	}
	table.Set(ts.c, operators.RowKey(name), TraitSet{list})
}

// mergeTraits keeps the latest of each trait. At the same time a withdrawal wins, and then the first value by name.
func mergeTraits(a, b []event.Trait) []event.Trait {
	all := slices.Concat(a, b)
	slices.SortFunc(all, func(x, y event.Trait) int {
		return cmp.Or(cmp.Compare(x.Trait, y.Trait), cmp.Compare(y.Time, x.Time), cmp.Compare(x.Value, y.Value))
	})
	return slices.CompactFunc(all, func(x, y event.Trait) bool { return x.Trait == y.Trait })
}

// hasTraits reports whether any member of the home has traits.
func (ts *traitStore) hasTraits() bool { return ts.traits.Count(ts.r) > 0 }

// storedTraits returns those of an identifier. It reads no row in a home without traits, since a large home counts its reads.
func (ts *traitStore) storedTraits(key string) []event.Trait {
	if !ts.hasTraits() {
		return nil
	}
	set, _ := ts.traits.Get(ts.r, operators.RowKey(key))
	return set.List
}

// takeTraits deletes and returns those of an identifier.
func (ts *traitStore) takeTraits(key string) []event.Trait {
	traits := ts.storedTraits(key)
	if len(traits) > 0 {
		ts.traits.Delete(ts.c, operators.RowKey(key))
	}
	return traits
}

// storeHandedTraits stores what takeTraits has returned.
func (ts *traitStore) storeHandedTraits(key string, traits []event.Trait) {
	if len(traits) > 0 {
		ts.traits.Set(ts.c, operators.RowKey(key), TraitSet{traits})
	}
}

// listLatestTraits returns all traits of a customer, including withdrawn and undeclared ones.
func (ts *traitStore) listLatestTraits(id string, list []resident) (all []event.Trait) {
	if ts.large != nil {
		set, _ := ts.latestTraits.Get(ts.r, operators.RowKey(ts.roster.findSummary(id).Label))
		all = slices.Clone(set.List)
	} else {
		for i := range list {
			all = mergeTraits(all, ts.storedTraits(list[i].key))
		}
	}
	return all
}

// currentTraits returns the traits of a customer whose values the policy declares now.
func (ts *traitStore) currentTraits(id string, list []resident) []event.Trait {
	return slices.DeleteFunc(ts.listLatestTraits(id, list), func(t event.Trait) bool {
		declared := ts.policies.traits.FindTrait(t.Trait)
		return declared == nil || !slices.Contains(declared.Values, t.Value)
	})
}
