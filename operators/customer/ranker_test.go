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
		r := &ranker{sources: make([]journaledGoods, 2), now: large}
		for i := range 200 {
			text, source := fmt.Sprintf(name, i), &r.sources[i%2]
			source.journal = append(source.journal, Goods{
				SKUs: []SKU{{SKU: text, Brand: text, Category: text, Viewed: large, Tried: large, Favoured: large, Bought: large,
					LastBought: large, Last: large}},
				Categories: []Category{{Category: text, Affinity: pointsOn(1, 1), Last: state.Time(i)}},
			})
			r.brands = append(r.brands[:min(i, maxProfileBrands)], Brand{Brand: text})
			var p event.CustomerProfile
			r.Rank(&p)
			for _, level := range []uint8{1, math.MaxUint8} {
				if size := codec.New().Size(level, &p) - codec.New().Size(level, &event.CustomerProfile{}); size > r.MostBytes() {
					t.Fatalf("lists of %d facts with names of %d bytes take %d bytes; want at most %d", i+1, len(text), size, r.MostBytes())
				}
			}
		}
	}
}
