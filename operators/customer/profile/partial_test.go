package profile_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func encodeProfile(t testing.TB, p *profile.PartialProfile) []byte {
	t.Helper()
	b, err := codec.New().Append(nil, 1, p)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Adding to a copy of a row does not modify the row.
func TestStoredRowStays(t *testing.T) {
	r := rules()
	var row profile.PartialProfile
	for i := range 200 {
		before := encodeProfile(t, &row)
		next := row
		next.AddFact(&event.Fact{Kind: kinds[i%len(kinds)], Time: on(int64(i * 7 % 50)), Channel: "own_store", SKU: fmt.Sprint(i % 5), Brand: fmt.Sprint(i % 3),
			Category: fmt.Sprint(i % 2), Case: fmt.Sprint(i % 4), Quantity: 1, Amount: state.One}, r)
		if !bytes.Equal(before, encodeProfile(t, &row)) {
			t.Fatalf("fact %d, %s, changed the row that it was added to a copy of", i, kinds[i%len(kinds)])
		}
		row = next
	}
}

// Years of activity with the longest names still fit in a row.
func TestRowIsBounded(t *testing.T) {
	r, rng := rules(), rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"%d", strings.Repeat("x", 500) + "%d"} {
		var p profile.PartialProfile
		for i := range 20_000 {
			n := rng.IntN(1000)
			p.AddFact(&event.Fact{Kind: kinds[rng.IntN(len(kinds))], Time: on(int64(i / 5)), Channel: event.ChannelClasses[n%5], SKU: fmt.Sprintf(name, n),
				Brand: fmt.Sprintf(name, n%200), Category: fmt.Sprintf(name, n%100), Case: fmt.Sprintf(name, n), Location: fmt.Sprintf(name, n),
				Campaign: fmt.Sprintf(name, n), Quantity: 1_000_000, Amount: 1e16}, r)
		}
		size := len(encodeProfile(t, &p))
		t.Logf("%d bytes with names of %d", size, len(name))
		if most := min(state.MaxRowBytes, p.MostBytes()); size > most {
			t.Errorf("row of %d bytes; want at most %d", size, most)
		}
	}
}

// TestOldestAreForgotten: of more things than are kept, it is the newest that are known,
// in whatever order they came.
func TestOldestAreForgotten(t *testing.T) {
	r, rng := rules(), rand.New(rand.NewPCG(3, 4))
	for range 20 {
		var p profile.PartialProfile
		for _, i := range rng.Perm(100) {
			p.AddFact(&event.Fact{Kind: "product.viewed", Time: on(int64(i)), SKU: fmt.Sprintf("%03d", i), Brand: fmt.Sprintf("%03d", i)}, r)
		}
		if n := len(p.SKUs); n != 64 || p.SKUs[0].SKU != "036" {
			t.Fatalf("%d SKUs from %s on; want 64 from 036 on", n, p.SKUs[0].SKU)
		}
		if n := len(p.Brands); n != 32 || p.Brands[0].Brand != "068" {
			t.Fatalf("%d brands from %s on; want 32 from 068 on", n, p.Brands[0].Brand)
		}
	}
}

// Viewing more brands than are kept does not evict one that was bought.
func TestBuyerStaysBuyer(t *testing.T) {
	r, rng := rules(), rand.New(rand.NewPCG(5, 6))
	for _, kind := range []string{"sale.completed", "product.reviewed"} {
		want := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, event.Fact{Kind: kind, Time: on(0), Brand: "bought"})}, on(50), r).Value.Stage
		facts := []event.Fact{{Kind: kind, Time: on(0), Brand: "bought"}}
		for i := range 50 {
			facts = append(facts, event.Fact{Kind: "product.listed", Time: on(int64(i)), Brand: fmt.Sprint(i)})
		}
		rng.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
		if got := profile.BuildProfile("c", []*profile.PartialProfile{partial(r, facts...)}, on(50), r).Value.Stage; got != want {
			t.Errorf("%s, then 50 brands listed: %s; want %s", kind, got, want)
		}
	}
}

// BenchmarkAdd: one fact more costs the same after a hundred and after a hundred
// thousand.
func BenchmarkAdd(b *testing.B) {
	for _, events := range []int{100, 1_000, 100_000} {
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			p, r := busy(events)
			f := newFact(events)
			for b.Loop() {
				next := *p
				next.AddFact(&f, r)
			}
		})
	}
}

// busy is an identifier with so many facts, all of the last hundred days.
func busy(events int) (*profile.PartialProfile, *profile.ValueRules) {
	var p profile.PartialProfile
	r := rules()
	for i := range events {
		f := newFact(i * 100_000 / events)
		p.AddFact(&f, r)
	}
	return &p, r
}

func newFact(i int) event.Fact {
	return event.Fact{Kind: kinds[i%len(kinds)], Time: on(0) + state.Time(i)*state.Minute, Channel: event.ChannelClasses[i%3], SKU: fmt.Sprint(i % 200),
		Brand: fmt.Sprint(i % 20), Category: fmt.Sprint(i % 10), Quantity: 1, Amount: 20 * state.One}
}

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
		if f.Kind == "product.viewed" {
			f.Timezone = rapid.SampledFrom([]string{"", "Asia/Tokyo", "Europe/Paris"}).Draw(t, "timezone")
		}
		if f.Kind == "cart.removed" {
			f.Quantity-- // 0 removes the whole line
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
		var whole profile.PartialProfile
		for i := range all {
			whole.AddFact(&all[i], r)
		}
		parts := make([]*profile.PartialProfile, rapid.IntRange(1, 5).Draw(t, "identifiers"))
		for i := range parts {
			parts[i] = &profile.PartialProfile{}
		}
		for _, f := range rapid.Permutation(all).Draw(t, "order") {
			parts[rapid.IntRange(0, len(parts)-1).Draw(t, "identifier")].AddFact(&f, r)
		}
		now := on(rapid.Int64Range(0, 1000).Draw(t, "now"))
		want, got := profile.BuildProfile("c", []*profile.PartialProfile{&whole}, now, r), profile.BuildProfile("c", parts, now, r)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("divided:\n%+v\nwhole:\n%+v", got, want)
		}
		if len(parts) == 1 && !reflect.DeepEqual(parts[0], &whole) {
			t.Fatalf("in another order:\n%+v\nas it happened:\n%+v", parts[0], whole)
		}
	})
}
