package profile

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// With every kind of SKU at its limit the goods fit into a row, and a ranker keeps its promises.
func TestFullGoodsFit(t *testing.T) {
	kinds := []string{"sale.completed", "sale.completed", "product.viewed", "cart.added", "cart.removed", "product.favourited"}
	for _, name := range []string{"%d", strings.Repeat("x", 25) + "%d", strings.Repeat("x", 500) + "%d"} {
		random, rules := rand.New(rand.NewPCG(1, 2)), NewValueRules(policy.Default(policy.NameValue))
		w, h, goods, packed := new(Workspace), History{}, &PackedGoods{}, 0
		for i := range 9_000 {
			n := random.IntN(10_000)
			f := &event.Fact{Kind: kinds[random.IntN(len(kinds))], Time: 20_000*state.Day + state.Time(i)*state.Minute, Quantity: maxUnits,
				SKU: fmt.Sprintf(name, n), Brand: fmt.Sprintf(name, n%60), Category: fmt.Sprintf(name, n%50)}
			w.AddFact("k", &h, f, f, rules)
			if h.HasFullJournal() {
				goods, _ = w.SealJournal(&h, *goods, rules)
			}
			if i%300 != 0 {
				continue
			}
			r := NewRanker(f.Time, feature.Newest)
			r.AddHistory(&h, goods)
			var p, unpacked event.CustomerProfile
			r.Rank(&p, nil)
			if row, lists := codec.New().Size(feature.Newest, goods), codec.New().Size(feature.Newest, &p); row > state.MaxRowBytes || lists > r.MostBytes() {
				t.Fatalf("after %d facts the goods take %d bytes and the lists %d; want a row, and at most %d", i, row, lists, r.MostBytes())
			}
			if r.Pack() == "" {
				continue
			}
			packed++
			UnpackRanker(r.Pack()).Rank(&unpacked, nil)
			if !reflect.DeepEqual(unpacked, p) {
				t.Fatalf("after %d facts a packed ranker gives %+v; want %+v", i, unpacked, p)
			}
		}
		if packed == 0 || w.Forgotten.Earlier == 0 {
			t.Errorf("%d rankers were packed and %d earlier purchases forgotten; want some of each", packed, w.Forgotten.Earlier)
		}
	}
}
