package report

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A few SKUs of a large catalogue are sought, and many are found by reading on.
func TestProductsAreFoundWhereverTheyAre(t *testing.T) {
	s := openShop(t)
	for i := range 40 {
		s.send("product", `"sku":"%02d","name":"Name %02d"`, i, i)
	}
	for _, skus := range [][]string{{"39"}, {"00", "07", "08", "39"}, {"03", "0", "99"}, {"00", "01", "02", "03", "04", "05", "06", "07", "08", "09", "39"}} {
		found := map[string]*event.Product{}
		for _, sku := range skus {
			found[sku] = nil
		}
		s.ReadKey(stageOfTrade, "", func(r operators.Reader) {
			readProducts(r, findBroadcast[event.Product](&scan{plan: s.plan}, "products"), found)
		})
		for sku, p := range found {
			isDescribed := sku != "0" && sku != "99"
			if (p != nil) != isDescribed || p != nil && p.Name != fmt.Sprint("Name ", sku) {
				t.Errorf("among %v, %s is %+v; want its own product, if it has one", skus, sku, p)
			}
		}
	}
}
