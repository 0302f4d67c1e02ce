package wire

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/eventtag"
)

// This file holds the rules for what has no tags: types that are not marked with operators.Input,
// whose fields are judged by their names alone. Users' topologies rely on these lists, so they are
// frozen. A new event type states its rules in tags.

// legacyRules maps the name of a field to its rules.
var legacyRules = func() map[string]eventtag.Tags {
	rules := map[string]eventtag.Tags{}
	add := func(t eventtag.Tags, names string) {
		for name := range strings.FieldsSeq(names) {
			rules[name] = t
		}
	}
	kept := func(r eventtag.Rule) eventtag.Tags { return eventtag.Tags{Class: eventtag.Kept, Rules: r} }
	add(kept(0), `brand category owner kind format region city timezone opens closes role name value rule returns_to
		depletion_alerts effect zone campaign brands purpose medium platform post code skill skills alert outcome type
		unique known persons zones readers book book_locations tagged untagged_categories storage_zones tier tiers
		entitlements strategy stages trends blocks hash action actions on about once cap quiet_from quiet_until gln sources`)
	add(kept(eventtag.Key), "order document receipt transfer sku location locations to pool pools to_pool staff manager reader district districts case")
	add(kept(eventtag.Key|eventtag.Beacon), "beacon")
	add(kept(eventtag.Beacon), "uuid namespace instance")
	add(kept(eventtag.Channel), "channel channels")
	add(kept(eventtag.Currency), "currency")
	add(kept(eventtag.GTIN), "gtin")
	add(kept(eventtag.EPC), "epc")
	add(eventtag.Tags{Class: eventtag.Kept, Rules: eventtag.EPC, Kind: eventtag.Strings}, "epcs")
	add(eventtag.Tags{Class: eventtag.Kept, Kind: eventtag.Identifiers}, "customer own identifiers referrer")
	add(eventtag.Tags{Class: eventtag.Remark}, "author comment when suits say")
	add(eventtag.Tags{Class: eventtag.Reason}, "reason field")
	add(eventtag.Tags{Class: eventtag.Query}, "query")
	add(eventtag.Tags{Class: eventtag.URL}, "url")
	add(eventtag.Tags{Class: eventtag.Pseudonym}, "payment_token device session")
	add(eventtag.Tags{Class: eventtag.Description}, "text")
	add(eventtag.Tags{Rules: eventtag.Quantity | eventtag.Signed | eventtag.Zero}, "quantity")
	add(eventtag.Tags{Rules: eventtag.UnitPrice}, "unit_price")
	return rules
}()

var requiredInLine = []string{"line", "sku", "quantity"}

// findRulesByName is findRules for a type without tags. The result is valid until the next call.
func (r *reader) findRulesByName(name string) *Field {
	f, field := &r.byName, cmp.Or(name, r.frame.name)
	f.Tags = legacyRules[field]
	f.PseudonymType = name
	if name == "lines" && len(r.outer) == 0 {
		f.Kind = eventtag.Lines
	}
	if slices.Contains(r.kind.codes, field) {
		f.Class, f.Rules = eventtag.Kept, f.Rules&^(eventtag.Channel|eventtag.Currency|eventtag.GTIN)|eventtag.Exact
	}
	if f.Kind == eventtag.Identifiers && r.kind.name == "subject.erased" {
		f.Rules |= eventtag.Mangled
	}
	return f
}

// Dead letters show these fields of a record whose type is unknown or has no tags, and of a message between stages.
var (
	usualShownRules = &shownRules{lines: true, beacon: true, fields: []shownField{
		{name: "order"}, {name: "document"}, {name: "receipt"}, {name: "transfer"}, {name: "sku"}, {name: "location"},
		{name: "pool"}, {name: "to"}, {name: "to_pool"}, {name: "channel"}, {name: "currency"},
		{"quantity", true}, {"price", true}, {name: "resource"}, {"attempt", true}, {"round", true},
		{name: "epc"}, {name: "reader"}, {"antenna", true}, {name: "campaign"}, {name: "case"}, {name: "alert"},
	}}
	shownLineFields = []shownField{{"line", true}, {name: "sku"}, {"quantity", true}, {"unit_price", true}}
)
