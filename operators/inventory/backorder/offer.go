package backorder

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// Offer is how far the free units of one shelf have been offered to the waiting lines. It is stored while it has lines to
// try or reports to await, and then has one [DueOffer].
type Offer struct {
	Location string     `v:"location"`
	Pool     string     `v:"pool"`
	Since    uint64     `v:"since"` // the Supplies of the [Backlog] when it last began
	Next     uint64     `v:"next"`  // the first turn that is yet to be tried
	Due      state.Time `v:"due"`   // of its next step; 0 if it is not stored

	// While it passes lines that don't fit, it is not sent back, or steady supply could keep it from the ones behind them.
	IsSkipping bool   `v:"skipping"`
	Again      uint64 `v:"again"` // the turn to which it goes back afterwards, or 0

	Pending   int64      `v:"pending"`    // units that the woken lines want, until their orders report back
	Deadline  state.Time `v:"deadline"`   // when their reports are given up
	HasReport bool       `v:"has_report"` // one has come since it last began
}

// DueOffer indexes offers by the time of their next step.
type DueOffer struct {
	Due   state.Time `v:"due"`
	Shelf string     `v:"shelf"` // the key of the offer
}

const (
	firstTurn = 1
	// reportPatience is how long the units that a woken line wants are offered to nobody else.
	reportPatience = state.Minute
)

func (f *Offer) place() hold.Place { return hold.Place{Location: f.Location, Pool: f.Pool} }

func (f *Offer) dueKey() string { return operators.RowNumber(uint64(f.Due)) + f.place().Key() }

// rewind makes sure that the offer comes to a turn.
func (f *Offer) rewind(turn uint64) {
	switch {
	case !f.IsSkipping:
		f.Next = min(cmp.Or(f.Next, turn), turn)
	case turn < f.Next:
		f.Again = min(cmp.Or(f.Again, turn), turn)
	}
}

// loadOffer returns a shelf's offer, or a new one.
func (w *Waker) loadOffer(at hold.Place) Offer {
	f, isStored := w.offers.Get(w.c, at.Key())
	if !isStored {
		return Offer{Location: at.Location, Pool: at.Pool, Since: w.q.Supplies}
	}
	return f
}

// renewOffer returns an offer of a shelf to all lines, whatever their orders have found so far, unless it would concern none.
func (w *Waker) renewOffer(at hold.Place) (f Offer, isOpen bool) {
	f = w.loadOffer(at)
	f.Since, f.HasReport = w.q.Supplies, false
	f.rewind(firstTurn)
	return f, f.Due != 0 || len(w.openQueues(at.Location, firstTurn)) > 0
}

// scheduleOffer stores an offer, and has its next step taken soon. One that is due already keeps its place.
func (w *Waker) scheduleOffer(f Offer) {
	now := w.c.LogTime()
	w.storeOffer(f, min(cmp.Or(f.Due, now), now))
}

func (w *Waker) storeOffer(f Offer, due state.Time) {
	key := f.place().Key()
	if f.Due != due {
		if f.Due != 0 {
			w.dueOffers.Delete(w.c, f.dueKey())
		}
		f.Due = due
		w.dueOffers.Set(w.c, f.dueKey(), DueOffer{Due: due, Shelf: key})
	}
	w.offers.Set(w.c, key, f)
}

// findDueOffer returns the offer whose step comes first, or nil.
func (w *Waker) findDueOffer() (first *DueOffer) {
	_, first = operators.Seek(w.c, w.dueOffers, "", "")
	return first
}

// advanceOffer goes on with an offer as far as the step allows, and stores it if anything is left to do.
func (w *Waker) advanceOffer(f Offer) {
	if f.Deadline <= w.c.LogTime() {
		f.Pending = 0
	}
	shelf, before := w.Stock.DescribeShelf(f.place()), f.Pending
	hasMore := w.wakeLines(&f, &shelf)
	w.tries += offerTries
	f.IsSkipping = hasMore && f.Pending == before
	if f.Again != 0 && !f.IsSkipping {
		f.Next, f.Again, hasMore = f.Again, 0, true
	}
	switch {
	case hasMore:
		w.storeOffer(f, w.c.LogTime())
	case f.Pending > 0:
		w.storeOffer(f, f.Deadline)
	case f.Due != 0:
		w.dueOffers.Delete(w.c, f.dueKey())
		w.offers.Delete(w.c, f.place().Key())
	}
}

// wakeLines wakes the lines that fit until they want all free units. It reports whether the step was too short for that.
func (w *Waker) wakeLines(f *Offer, s *event.Available) (hasMore bool) {
	if f.Pending >= s.ATP {
		return false
	}
	parcels, queues := w.watchCapacity(f.Location, f.Since), w.openQueues(f.Location, f.Next)
	isProbing, isRival := parcels.isLimited && !f.HasReport, w.wakes > 0
	for len(queues) > 0 && f.Pending < s.ATP {
		if isProbing && f.Pending > 0 {
			return false
		}
		if w.isSpent() {
			return true
		}
		w.tries++
		b := queues[0].first
		if b.WakesFrom <= f.Since && w.canTake(b, s, parcels.fullDays) {
			if f.Pending > 0 && f.Pending+b.Quantity > s.ATP {
				return false // its order could be faster than the earlier ones, and take their units
			}
			w.wakeLine(f, b)
			w.wakes += parcels.weighWake(isProbing, isRival)
			isRival = false
		}
		f.Next = b.Number + 1
		queues[0].first = w.findLine(queues[0].name, f.Next)
		queues = sortQueues(queues)
	}
	return false
}

// canTake reports whether a line could take units of a shelf. One without terms must be asked.
func (w *Waker) canTake(b *Line, s *event.Available, fullDays []string) bool {
	if b.Terms == nil {
		return true
	}
	sku := sourcing.SKU{Name: w.c.Key(), Quantity: b.Quantity, Decimals: w.Stock.Decimals()}
	return w.Screen.Admits(w.c, b.Terms, &sku, s, fullDays)
}

func (w *Waker) wakeLine(f *Offer, b *Line) {
	f.Pending, f.Deadline = f.Pending+b.Quantity, w.c.LogTime()+reportPatience
	w.tellOrder(b, Woken{Number: b.Number, Shelf: f.place().Key(), Units: b.Quantity, Supplies: w.q.Supplies})
}

// takeReport lets the offer that has woken a line go on, now that its order has had its chance.
func (w *Waker) takeReport(key string, told Woken) {
	w.woken.Set(w.c, key, Woken{Number: told.Number, Shelf: told.Shelf})
	f, isStored := w.offers.Get(w.c, told.Shelf)
	if !isStored { // the offer has given up on it, so nothing else follows up on what the order has found
		w.scheduleReviewSoon()
		return
	}
	f.Pending, f.HasReport = max(0, f.Pending-told.Units), true
	w.scheduleOffer(f)
}
