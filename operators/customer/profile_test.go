package customer_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func stored(t testing.TB, p *customer.Partial) []byte {
	t.Helper()
	b, err := codec.New().Append(nil, 1, p)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestStoredRowStays: whoever adds to a copy of a row leaves the row as it was.
func TestStoredRowStays(t *testing.T) {
	r := rules()
	var row customer.Partial
	for i := range 200 {
		before := stored(t, &row)
		next := row
		next.Add(&event.Fact{Kind: kinds[i%len(kinds)], Time: on(int64(i * 7 % 50)), Channel: "own_store", SKU: fmt.Sprint(i % 5), Brand: fmt.Sprint(i % 3),
			Category: fmt.Sprint(i % 2), Case: fmt.Sprint(i % 4), Quantity: 1, Amount: state.One}, r)
		if !bytes.Equal(before, stored(t, &row)) {
			t.Fatalf("fact %d, %s, changed the row that it was added to a copy of", i, kinds[i%len(kinds)])
		}
		row = next
	}
}

// TestPortraitLeavesRow: a visit that is known twice is counted once each time that one
// looks, and the row stays as it was.
func TestPortraitLeavesRow(t *testing.T) {
	r := rules()
	visit := event.Fact{Kind: event.FactVisitEnded, Time: on(1), Until: on(1) + state.Hour, Location: "sanlitun"}
	row := partial(r, visit, visit)
	before := stored(t, row)
	first := customer.BuildPortrait("c", []*customer.Partial{row}, 0, r)
	second := customer.BuildPortrait("c", []*customer.Partial{row}, 0, r)
	if first.Visits != 1 || first.Value.Index != second.Value.Index || !bytes.Equal(before, stored(t, row)) {
		t.Errorf("%d visits worth %s, then %s; want 1, the same worth and the same row", first.Visits, first.Value.Index, second.Value.Index)
	}
}

// TestRowIsBounded: whatever a person does for years, with names as long as they may
// be, his row can be stored.
func TestRowIsBounded(t *testing.T) {
	r, rng := rules(), rand.New(rand.NewPCG(1, 2))
	for _, name := range []string{"%d", strings.Repeat("x", 500) + "%d"} {
		var p customer.Partial
		for i := range 20_000 {
			n := rng.IntN(1000)
			p.Add(&event.Fact{Kind: kinds[rng.IntN(len(kinds))], Time: on(int64(i / 5)), Channel: event.ChannelClasses[n%5], SKU: fmt.Sprintf(name, n),
				Brand: fmt.Sprintf(name, n%200), Category: fmt.Sprintf(name, n%100), Case: fmt.Sprintf(name, n), Location: fmt.Sprintf(name, n),
				Campaign: fmt.Sprintf(name, n), Quantity: 1_000_000, Amount: 1e16}, r)
		}
		size := len(stored(t, &p))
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
		var p customer.Partial
		for _, i := range rng.Perm(100) {
			p.Add(&event.Fact{Kind: "product.viewed", Time: on(int64(i)), SKU: fmt.Sprintf("%03d", i), Brand: fmt.Sprintf("%03d", i)}, r)
		}
		if n := len(p.SKUs); n != 64 || p.SKUs[0].SKU != "036" {
			t.Fatalf("%d SKUs from %s on; want 64 from 036 on", n, p.SKUs[0].SKU)
		}
		if n := len(p.Brands); n != 32 || p.Brands[0].Brand != "068" {
			t.Fatalf("%d brands from %s on; want 32 from 068 on", n, p.Brands[0].Brand)
		}
	}
}

// TestBuyerStaysBuyer: whoever looks at more brands than are kept is still a customer of the one
// that he has bought.
func TestBuyerStaysBuyer(t *testing.T) {
	r, rng := rules(), rand.New(rand.NewPCG(5, 6))
	for _, kind := range []string{"sale.completed", "product.reviewed"} {
		want := customer.BuildPortrait("c", []*customer.Partial{partial(r, event.Fact{Kind: kind, Time: on(0), Brand: "bought"})}, on(50), r).Value.Stage
		facts := []event.Fact{{Kind: kind, Time: on(0), Brand: "bought"}}
		for i := range 50 {
			facts = append(facts, event.Fact{Kind: "product.listed", Time: on(int64(i)), Brand: fmt.Sprint(i)})
		}
		rng.Shuffle(len(facts), func(i, j int) { facts[i], facts[j] = facts[j], facts[i] })
		if got := customer.BuildPortrait("c", []*customer.Partial{partial(r, facts...)}, on(50), r).Value.Stage; got != want {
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
				next.Add(&f, r)
			}
		})
	}
}

// BenchmarkPortrait is of a customer with one busy identifier.
func BenchmarkPortrait(b *testing.B) {
	for _, events := range []int{100, 100_000} {
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			p, r := busy(events)
			for b.Loop() {
				customer.BuildPortrait("c", []*customer.Partial{p}, p.Newest, r)
			}
		})
	}
}

// busy is an identifier with so many facts, all of the last hundred days.
func busy(events int) (*customer.Partial, *customer.ValueRules) {
	var p customer.Partial
	r := rules()
	for i := range events {
		f := newFact(i * 100_000 / events)
		p.Add(&f, r)
	}
	return &p, r
}

func newFact(i int) event.Fact {
	return event.Fact{Kind: kinds[i%len(kinds)], Time: on(0) + state.Time(i)*state.Minute, Channel: event.ChannelClasses[i%3], SKU: fmt.Sprint(i % 200),
		Brand: fmt.Sprint(i % 20), Category: fmt.Sprint(i % 10), Quantity: 1, Amount: 20 * state.One}
}
