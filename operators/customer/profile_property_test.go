package customer_test

import (
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

var kinds = []string{
	"product.searched", "product.viewed", "product.favourited", "product.unfavourited", "cart.added", "cart.removed", "ad.shown",
	event.FactVisitStarted, event.FactVisitEnded, event.FactTriedOn, "sale.completed", "order.placed", "return.received", "order.cancelled",
	"product.reviewed", "service.contacted", "service.resolved", "order.shipped", event.FactUnnamed,
}

// facts draws facts of two years about fewer things than are remembered.
func facts(t *rapid.T, kinds []string, least int) []event.Fact {
	one := rapid.Custom(func(t *rapid.T) event.Fact {
		sku := rapid.IntRange(0, 20).Draw(t, "sku")
		f := event.Fact{
			Kind: rapid.SampledFrom(kinds).Draw(t, "kind"), Time: on(0) + state.Time(rapid.IntRange(0, 730*24).Draw(t, "hour"))*state.Hour,
			Channel: rapid.SampledFrom(append([]string{""}, event.ChannelClasses...)).Draw(t, "channel"),
			SKU:     fmt.Sprint("sku-", sku), Brand: fmt.Sprint("brand-", sku%7), Category: fmt.Sprint("category-", sku%3),
			Quantity: rapid.Int64Range(1, 3).Draw(t, "quantity"), Amount: state.Decimal(rapid.Int64Range(0, 200).Draw(t, "amount")) * state.One,
		}
		if f.Kind == event.FactVisitEnded {
			f.Location, f.Until = fmt.Sprint("store-", sku%2), f.Time+state.Time(rapid.IntRange(0, 120).Draw(t, "minutes"))*state.Minute
		}
		if f.Kind == "return.received" || f.Kind == "order.cancelled" {
			f.Ordered = f.Time - state.Time(rapid.IntRange(0, 40).Draw(t, "kept"))*state.Day
		}
		if f.Kind == "service.contacted" || f.Kind == "service.resolved" {
			f.Case = fmt.Sprint("case-", sku%5)
		}
		return f
	})
	return rapid.SliceOfN(one, least, 60).Draw(t, "facts")
}

// TestAnyDivisionIsTheWhole: facts in any order, divided among any identifiers, give the
// customer that they give one identifier in the order in which they happened.
func TestAnyDivisionIsTheWhole(t *testing.T) {
	r := rules()
	rapid.Check(t, func(t *rapid.T) {
		all := facts(t, kinds, 1)
		var whole customer.Partial
		for i := range all {
			whole.Add(&all[i], r)
		}
		parts := make([]*customer.Partial, rapid.IntRange(1, 5).Draw(t, "identifiers"))
		for i := range parts {
			parts[i] = &customer.Partial{}
		}
		for _, f := range rapid.Permutation(all).Draw(t, "order") {
			parts[rapid.IntRange(0, len(parts)-1).Draw(t, "identifier")].Add(&f, r)
		}
		now := on(rapid.Int64Range(0, 1000).Draw(t, "now"))
		want, got := customer.BuildPortrait("c", []*customer.Partial{&whole}, now, r), customer.BuildPortrait("c", parts, now, r)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("divided:\n%+v\nwhole:\n%+v", got, want)
		}
		if len(parts) == 1 && !reflect.DeepEqual(parts[0], &whole) {
			t.Fatalf("in another order:\n%+v\nas it happened:\n%+v", parts[0], whole)
		}
	})
}

// TestMoreIsNeverLess: whatever a person does today, and whatever but a purchase or a
// return is found out of his past, his value does not fall. The same holds for a purchase
// that comes up to a month late.
func TestMoreIsNeverLess(t *testing.T) {
	r := rules()
	deeds := []string{"product.searched", "product.viewed", "product.favourited", "cart.added", event.FactVisitEnded, event.FactTriedOn,
		"product.reviewed", "ad.shown", "service.contacted", "cart.removed"}
	rapid.Check(t, func(t *rapid.T) {
		var before customer.Partial
		for _, f := range facts(t, kinds, 0) {
			before.Add(&f, r)
		}
		now := max(before.Newest, on(rapid.Int64Range(0, 1000).Draw(t, "now")))
		more := facts(t, deeds, 1)[0]
		more.Time, more.Until = min(more.Time, now), 0 // a long stay may show that two visits were one
		if rapid.Bool().Draw(t, "purchase") {
			more.Kind, more.Time = "sale.completed", now-state.Time(rapid.Int64Range(0, 30).Draw(t, "days ago"))*state.Day
		}
		after := before
		after.Add(&more, r)
		was, is := index(&before, now, r), index(&after, now, r)
		if is < was {
			t.Fatalf("%s made the index fall from %s to %s", more.Kind, was, is)
		}
	})
}

// TestValueFades: of who does nothing more, it only falls.
func TestValueFades(t *testing.T) {
	r := rules()
	rapid.Check(t, func(t *rapid.T) {
		var p customer.Partial
		for _, f := range facts(t, kinds, 1) {
			p.Add(&f, r)
		}
		now := p.Newest + state.Time(rapid.Int64Range(0, 1000).Draw(t, "days"))*state.Day
		later := now + state.Time(rapid.Int64Range(1, 1000).Draw(t, "more days"))*state.Day
		if was, is := index(&p, now, r), index(&p, later, r); is > was {
			t.Fatalf("index %s on %s, %s on %s", was, now, is, later)
		}
	})
}

// TestChannelsCount: the same deeds are worth more in more channels, and each channel
// adds less than the one before.
func TestChannelsCount(t *testing.T) {
	r := rules()
	last, added := state.Decimal(0), state.Decimal(1<<62)
	for n := 1; n <= len(event.ChannelClasses); n++ {
		var p customer.Partial
		for i := range 60 {
			p.Add(&event.Fact{Kind: "product.viewed", Time: on(0), Channel: event.ChannelClasses[i%n], SKU: "a"}, r)
		}
		is := index(&p, on(0), r)
		if is <= last || n > 1 && is-last > added {
			t.Errorf("%d channels: index %s after %s; want more, by at most %s", n, is, last, added)
		}
		if n > 1 {
			added = is - last
		}
		last = is
	}
}

func index(p *customer.Partial, now state.Time, r *customer.ValueRules) state.Decimal {
	return customer.BuildPortrait("c", []*customer.Partial{p}, now, r).Value.Index
}
