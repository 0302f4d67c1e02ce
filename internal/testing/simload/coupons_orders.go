package simload

import (
	"fmt"
	"math/rand/v2"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/coupons"
)

const couponGoods = "plenty"

// couponOrder is what was sent about an order for which a coupon was presented.
type couponOrder struct {
	placed    event.OrderPlaced
	cancelled bool // as a whole
	reopened  bool
}

func (w *Coupons) stockCouponGoods(now state.Time, emit func(sim.Input)) {
	count := &event.StockCounted{SKU: couponGoods, Location: locationName(1), Pool: "store", Quantity: 10_000, Document: fmt.Sprint("count-", w.n)}
	w.sendEvent(emit, retail.TopicStock, "stock.counted", now, count, 0)
}

// orderWithCoupon sends a redemption, its order and perhaps a cancellation, which arrive in any sequence.
func (w *Coupons) orderWithCoupon(r *rand.Rand, now state.Time, emit func(sim.Input), id string) {
	number := fmt.Sprint("order-", len(w.orders))
	line := event.Line{Line: 1, SKU: couponGoods, Quantity: 2, UnitPrice: state.One}
	o := &couponOrder{}
	switch r.IntN(5) {
	case 0:
		line.SKU = "sold-out"
	case 1:
		half := line
		half.Quantity = 1
		w.sendEvent(emit, retail.TopicSales, "order.cancelled", now+1, &event.OrderCancelled{Order: number, Lines: []event.Line{half}}, randomDelay(r))
	case 2, 3:
		o.cancelled = true
		w.sendEvent(emit, retail.TopicSales, "order.cancelled", now+1, &event.OrderCancelled{Order: number}, randomDelay(r))
	}
	o.placed = event.OrderPlaced{Order: number, Channel: "own_online", Currency: "CNY", Lines: []event.Line{line}}
	w.orders[number] = o
	w.sendEvent(emit, retail.TopicSales, "order.placed", now, &o.placed, randomDelay(r))
	w.sendEvent(emit, retail.TopicInteractions, "coupon.redeemed", now, &event.CouponRedeemed{Code: id, Channel: "own_online", Order: number}, randomDelay(r))
	w.redemptions[w.lastSent().ID] = true
}

// reopenOrder reopens an order whose cancellation has been applied.
func (w *Coupons) reopenOrder(r *rand.Rand, now state.Time, emit func(sim.Input), o *couponOrder) {
	again := o.placed
	again.Reopen, o.reopened = true, true
	w.sendEvent(emit, retail.TopicSales, "order.placed", now, &again, randomDelay(r)+state.Time(r.IntN(2))*state.Second)
}

// countUses returns how many redemptions of each coupon must count in the end, by what was sent and allocated. It
// moves the others to their campaigns' returned ones.
func (w *Coupons) countUses(f *sim.Final, out *couponRecords) map[string]int {
	served, uses := map[string]bool{}, map[string]int{}
	for _, rec := range f.Records {
		if e, is := rec.Payload.Value.(*event.AllocationDecided); is {
			served[e.Order] = len(e.Lines[0].Parts) > 0
		}
	}
	for _, use := range out.accepted {
		if o := w.orders[use.Order]; o == nil || served[use.Order] && o.cancelled == o.reopened {
			uses[use.Coupon]++
		} else {
			out.counts[use.Campaign].Add(&coupon.Counts{Redeemed: -1, Returned: 1})
		}
	}
	return uses
}

// checkUses wants each coupon to be free exactly if none of its redemptions counts.
func (w *Coupons) checkUses(f *sim.Final, out *couponRecords) (errs []error) {
	want := w.countUses(f, out)
	for _, g := range out.granted {
		s, err := queryKey[*coupon.State](f, coupons.StageCoupon, "coupon", g.Coupon, &operators.NoQuestion{})
		if err != nil {
			return append(errs, err)
		}
		if out.uses[g.Coupon] != want[g.Coupon] || (s.Redemption == nil) != (want[g.Coupon] == 0) {
			errs = append(errs, fmt.Errorf("coupon %s has %d uses and shows %+v; its orders and tills leave %d", g.Coupon, out.uses[g.Coupon], s.Redemption, want[g.Coupon]))
		}
	}
	return errs
}

// noteMove follows a coupon.returned or coupon.retaken. Only a reopening is a reason for the latter.
func (w *Coupons) noteMove(f *sim.Final, out *couponRecords, isBack bool, e *event.CouponMoved) (errs []error) {
	if isBack {
		out.uses[e.Coupon]--
	} else {
		out.uses[e.Coupon]++
	}
	if e.Uses > 1 {
		f.Counts["retaken too late"]++
	}
	if int(e.Uses) != out.uses[e.Coupon] || !isBack && !w.orders[e.Order].reopened {
		errs = append(errs, fmt.Errorf("%+v (returned: %v) does not follow from %d uses and %+v", *e, isBack, out.uses[e.Coupon], *w.orders[e.Order]))
	}
	return errs
}
