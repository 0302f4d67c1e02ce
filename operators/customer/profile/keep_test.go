package profile

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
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

func TestEarlierPurchasesAreTheNewest(t *testing.T) {
	const skus = keptEarlier + 500
	var list []byte
	var lost Forgotten
	for _, from := range []state.Time{skus * state.Second, 0} { // the second round is older, and changes nothing
		for first := 0; first < skus; first += 49 {
			var more []event.EarlierPurchase
			for i := first; i < min(skus, first+49); i++ {
				more = append(more, event.NewEarlierPurchase(fmt.Sprint(i), from+state.Time(i+1)*state.Second))
			}
			list = addEarlier(list, more, &lost)
		}
	}
	for i := range skus {
		want := state.Time(skus+i+1) * state.Second
		if i < skus-keptEarlier {
			want = 0
		}
		if got := event.FindEarlierPurchase(list, fmt.Sprint(i)); got != want {
			t.Fatalf("FindEarlierPurchase(%d) = %d; want %d", i, got, want)
		}
	}
	if lost.Earlier != 2*(skus-keptEarlier) {
		t.Errorf("%d are counted as forgotten; want %d", lost.Earlier, 2*(skus-keptEarlier))
	}
}

// With a higher bound, every fact of a customer who has a reminder would be ranked.
func TestOrdinaryCustomerHasLowBound(t *testing.T) {
	rules, w := NewValueRules(policy.Default(policy.NameValue)), new(Workspace)
	r := NewRanker(20_000*state.Day, feature.Newest)
	for _, key := range []string{"card", "cookie", "device"} {
		h := &History{}
		for i := 0; len(h.Journal) < fullJournalBytes-100; i++ {
			f := &event.Fact{Kind: "product.viewed", Time: 20_000 * state.Day, SKU: fmt.Sprint(key, i)}
			w.AddFact(key, h, f, f, rules)
		}
		r.AddHistory(h, nil)
	}
	if got := r.MostBytes(); got > roughBytes {
		t.Errorf("MostBytes = %d; want at most %d", got, roughBytes)
	}
}

func TestDroppedCartChangesAndDaysAreCounted(t *testing.T) {
	rules, w, h := NewValueRules(policy.Default(policy.NameValue)), new(Workspace), &History{}
	for i := range state.Time(MaxDays + 2) {
		f := &event.Fact{Kind: "sale.completed", Time: (10_000 + 64*i) * state.Day, SKU: "tea", Quantity: 1, Amount: state.One}
		w.AddFact("k", h, f, f, rules)
	}
	for i := range state.Time(maxCartChanges + 3) {
		f := &event.Fact{Kind: "cart.added", Time: 20_000*state.Day + i, SKU: "tea", Quantity: 1}
		w.AddFact("k", h, f, f, rules)
	}
	w.SealJournal(h, PackedGoods{}, rules)
	if got := w.Forgotten; got.Days != 2 || got.CartChanges != 3 {
		t.Errorf("forgotten: %+v; want 2 periods of days and 3 cart changes", got)
	}
}

func TestViewsDoNotMakePurchasesIncomplete(t *testing.T) {
	p := &PartialProfile{SKUs: make([]SKU, keptSKUs)}
	if p.MayLackPurchases(feature.KeptInterests) || !p.MayLackPurchases(feature.KeptInterests-1) {
		t.Error("a full list of views must count only where views and purchases share a limit")
	}
}
