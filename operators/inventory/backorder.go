package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/backorder"
)

// waker shows the stock to package backorder, which queues waiting lines and wakes them.
type waker struct {
	*txn
	queue *backorder.Waker // made when it is first needed
}

func (w *waker) openQueue() *backorder.Waker {
	if o := w.o; w.queue == nil {
		w.queue = &backorder.Waker{Tables: &o.backorders, Stock: w, Ready: o.BackorderReady,
			SupplyTimer: o.supplyTimer, OfferSteps: &o.offerSteps, RetryTimer: o.retryTimer, LineSteps: &o.lineSteps}
		w.queue.Screen.Policies = o.Policies
		n := &w.queue.Screen.Network
		n.Locations, n.Products, n.Services, n.Rates = o.Locations, o.Products, o.Services, o.ExchangeRates
		n.Atlas.Deletions = o.Deletions
		n.Acceptances, n.LowScores, n.Atlas.Locations = o.Acceptances, o.LowScores, o.Locations
	}
	return w.queue
}

// offerSupply offers the units that this call has made free.
func (w *waker) offerSupply() {
	var gained []hold.Place
	for _, sh := range w.shelves {
		if w.finder.publishedATP(&sh.row) > sh.atp {
			gained = append(gained, sh.at)
		}
	}
	w.openQueue().OfferSupply(w.c, gained, w.replan)
}

func (w *waker) describeFree(s *Shelf) event.Available {
	return event.Available{Location: s.Location, Pool: s.Pool, ATP: w.rules.atp(s), Confidence: s.Confidence()}
}

// DescribeShelf implements [backorder.Stock].
func (w *waker) DescribeShelf(at hold.Place) event.Available {
	if s := w.o.shelves.Find(w.c, at); s != nil {
		return w.describeFree(s)
	}
	return event.Available{Location: at.Location, Pool: at.Pool}
}

// ListStocked implements [backorder.Stock].
func (w *waker) ListStocked(location, from string) (stocked []event.Available, next string) {
	prefix, read := "", 0
	if location != "" {
		prefix = operators.RowKey(location)
	}
	w.o.shelves.ScanFrom(w.c, prefix, max(prefix, from), func(key string, s *Shelf) bool {
		if read == stepShelves {
			next = key
			return false
		}
		read++
		if free := w.describeFree(s); free.ATP > 0 {
			stocked = append(stocked, free)
		}
		return true
	})
	return stocked, next
}

// SumGroup implements [backorder.Stock].
func (w *waker) SumGroup(group string) int64 {
	units, _ := w.finder.sumGroup(group, w.rules.atp)
	return units
}

// Decimals implements [backorder.Stock].
func (w *waker) Decimals() int64 { return w.rules.decimals }

func (o *Operator) updateBackorder(c operators.Context, e *event.BackorderRequested) error {
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	o.beginRead(c).waker.openQueue().UpdateLine(c, e)
	return nil
}

// resumeWaking starts the call of a timer that may wake orders. Those are live, even if an import has set it.
func (o *Operator) resumeWaking(c operators.Context) *backorder.Waker {
	operators.EndImport(c)
	return o.beginRead(c).waker.openQueue()
}

func (o *Operator) serveBacklog(c operators.Context, id string) error {
	o.resumeWaking(c).ServeBacklog(c, id)
	return nil
}

func (o *Operator) continueOffers(c operators.Context, _ string) (operators.Progress, error) {
	o.resumeWaking(c).TakeStep(c)
	return operators.Done(), nil // the waker schedules its next step at the end of every call
}

func (o *Operator) retryOffer(c operators.Context, id string) error {
	o.resumeWaking(c).RetryOffer(c, id)
	return nil
}

func (o *Operator) continueLineReview(c operators.Context, id string) (operators.Progress, error) {
	o.resumeWaking(c).ContinueLineReview(c, id) // which schedules its next step
	return operators.Done(), nil
}
