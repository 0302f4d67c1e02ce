package main

import (
	"maps"
	"math"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
)

// priceNearest is the cost of the nearest place with stock, computed without the operators.
func (in *instance) priceNearest() (total float64) {
	left := map[string][]int64{}
	for sku, units := range in.stock {
		left[sku] = slices.Clone(units)
	}
	for _, l := range in.month {
		for range l.units {
			best, least := -1, float64(lostCost)
			for place, units := range left[l.sku] {
				if cost := in.priceParcel(l.region, place); units > 0 && cost < least {
					best, least = place, cost
				}
			}
			if total += least; best >= 0 {
				left[l.sku][best]--
			}
		}
	}
	return total
}

// Below the full tier the operators serve every tenth SKU of the first instance.
func TestBidPricesCloseTheGap(t *testing.T) {
	instances, err := readInstances(dataset.Path(t, "allocation"))
	if err != nil {
		t.Fatal(err)
	}
	in := instances[0]
	if nearest, hindsight := in.priceNearest(), in.solveHindsight(); math.Round(nearest) != 599_227 || math.Round(hindsight) != 540_622 {
		t.Fatalf("nearest place %.0f, hindsight %.0f; the data set's own solver has 599227 and 540622", nearest, hindsight)
	}
	if !tier.IsFull() {
		skus := slices.Sorted(maps.Keys(in.stock))
		isLeftOut := func(l line) bool { return slices.Index(skus, l.sku)%10 != 0 }
		instances, in.history, in.month = instances[:1], slices.DeleteFunc(in.history, isLeftOut), slices.DeleteFunc(in.month, isLeftOut)
	}
	for _, in := range instances {
		want := in.priceNearest()
		if got, err := in.serveMonth(nil, "units"); err != nil || math.Abs(got/want-1) > 0.005 {
			t.Errorf("instance %s without bid prices costs %.0f, %v; want %.0f", in.name, got, err, want)
		}
		got, err := in.serveMonth(byStock, "units")
		if share := (want - got) / (want - in.solveHindsight()); err != nil || share < 0.35 {
			t.Errorf("instance %s: bid prices capture %.2f of the gap, %v; want at least 0.35", in.name, share, err)
		}
	}
}
