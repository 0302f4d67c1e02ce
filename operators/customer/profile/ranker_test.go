package profile

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func TestRankedListsStayWithinTheirBound(t *testing.T) {
	const large = math.MaxInt64 / 4
	for n, name := range []string{"%03d", "%03d", strings.Repeat("x", 90) + "%03d", strings.Repeat("x", 90) + "%03d", strings.Repeat("x", 500) + "%03d"} {
		r := &Ranker{sources: []rankedSource{{unpacked: &unpackedSource{}}, {history: &History{}, goods: &PackedGoods{}}}, now: large}
		r.level = feature.KeptInterests - uint8(n%2)
		source := r.sources[0].unpacked
		for i := range 200 {
			text := fmt.Sprintf(name, i)
			source.journal = append(source.journal, Goods{
				SKUs: []SKU{{SKU: text, Brand: text, Category: text, Viewed: large, Tried: large, Favoured: large, Bought: large,
					LastBought: large, Last: large}},
				Categories: []Category{{Category: text, Affinity: pointsOn(1, 1), Last: state.Time(i)}},
			})
			source.brands = append(source.brands[:min(i, maxProfileBrands)], Brand{Brand: text})
			r.sources[1].history.Partial = string((&PartialProfile{Brands: source.brands}).pack(nil))
			if goods := source.replayJournal(); i%2 == 1 { // the packed source takes over
				*r.sources[1].goods, source.journal = PackedGoods{string(goods.pack(nil)), int64(goods.countSKUBytes())}, source.journal[:i/2]
			}
			var p event.CustomerProfile
			r.Rank(&p, nil)
			for _, level := range []uint8{1, math.MaxUint8} {
				if size := codec.New().Size(level, &p) - codec.New().Size(level, &event.CustomerProfile{}); size > r.MostBytes() {
					t.Fatalf("lists of %d facts with names of %d bytes take %d bytes; want at most %d", i+1, len(text), size, r.MostBytes())
				}
			}
		}
	}
}

func drawFact(random *rand.Rand, at state.Time) *event.Fact {
	kinds := []string{"product.viewed", "sale.completed", "order.placed", "return.received", event.FactVisitEnded}
	f := &event.Fact{Kind: kinds[random.IntN(len(kinds))], Time: at, Location: fmt.Sprint(random.IntN(2)), Brand: fmt.Sprint(random.IntN(40)), Quantity: 1, Amount: state.One}
	if random.IntN(4) > 0 {
		f.SKU = fmt.Sprint(random.IntN(200))
	}
	return f
}

// Entries that a fact leaves alone are copied as they were packed.
func TestRepackingKeepsEveryChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var plain, delta PartialProfile
	packed := string(plain.pack(nil))
	for i := range 1000 {
		var p PartialProfile
		p.unpack(packed)
		delta.setToFact(drawFact(random, 1000*state.Day+state.Time(i/100+random.IntN(3))*state.Day), feature.Newest)
		p.addWithoutGoods(&delta, feature.Newest, new(Forgotten))
		plain.addWithoutGoods(&delta, feature.Newest, new(Forgotten))
		if string(p.pack(nil)) != string(plain.pack(nil)) {
			t.Fatalf("after fact %d the partial is %+v; want %+v", i, p, plain)
		}
		packed = string(p.pack(nil))
	}
}

func TestWitnessAgreesWithRanking(t *testing.T) {
	random, witnessed := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 2000 {
		const now = 1000 * state.Day
		span := state.Time(1+random.IntN(2)*900) * state.Day
		var journal packer
		for range 1 << random.IntN(9) {
			f := drawFact(random, now-state.Time(random.Int64N(int64(span))))
			if span > state.Day && len(journal) > 0 { // views that evict an old purchase
				f.Kind, f.Time = "product.viewed", now
			}
			journal = journal.addFact(f, "")
		}
		r := &Ranker{now: now, level: feature.KeptInterests - uint8(i%2), sources: []rankedSource{{history: &History{Partial: string(new(PartialProfile).pack(nil)), Journal: string(journal)}}}}
		var p event.CustomerProfile
		r.Rank(&p, nil)
		since := now - state.Time(random.Int64N(int64(span)))
		got, want := r.HasBoughtSince(since), len(p.Bought) > 0 && p.Bought[0].LastBought >= since
		if got && !want || got != want && span == state.Day {
			t.Fatalf("HasBoughtSince(%s) = %t; bought are %v", since, got, p.Bought)
		}
		witnessed += int(countOf(got))
	}
	if witnessed == 0 {
		t.Error("no purchase was witnessed")
	}
}
