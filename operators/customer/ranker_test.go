package customer

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func TestRankedListsStayWithinTheirBound(t *testing.T) {
	const large = math.MaxInt64 / 4
	for _, name := range []string{"%03d", strings.Repeat("x", 90) + "%03d", strings.Repeat("x", 500) + "%03d"} {
		r := &ranker{sources: []rankedSource{{unpacked: &unpackedSource{}}, {history: &History{}, goods: &PackedGoods{}}}, now: large}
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
