package inventory

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// From feature.FittingWakes on, a backorder is woken only for units that it could take.
//
// The simple way is to wake lines in turn until they want all free units, and the next whenever one comes back. But then a
// unit that nobody may take has every order decided again. So each line brings its order's terms, and a shelf that gains
// units makes an [Offer]: it goes through the lines in turn, in steps, and wakes those that the order's own sourcing code
// admits. Pickups and orders for a location group have queues of their own, which other shelves never read.
//
// Invariant: if a waiting line could take a shelf's free units, an offer of that shelf has yet to come to it, or a review
// is due that will make one. Three things see to that:
//
//   - New units send their shelf's offer back to the first line.
//   - A line that may have missed units, because they came while its order was deciding, reviews the shelves itself.
//   - Nothing tells an SKU that a rule has gone or a place has parcels again. So all shelves are reviewed once a day.

// Offer is how far the free units of one shelf have been offered to the waiting lines.
type Offer struct {
	Location string `v:"location"`
	Pool     string `v:"pool"`
	Next     uint64 `v:"next"` // the first turn that is yet to be tried

	// While it passes lines that don't fit, it is not sent back, or steady supply could keep it from the ones behind them.
	IsSkipping bool   `v:"skipping"`
	Again      uint64 `v:"again"` // the turn to which it goes back afterwards, or 0

	Pending  int64      `v:"pending"`   // units that the woken lines want, until their orders report back
	Deadline state.Time `v:"deadline"`  // when their reports are given up
	FullDays []string   `v:"full_days"` // capacities of the location that woken orders have found used up
}

// Limits of one step of an offer.
const (
	// stepWoken is small because each woken order may be decided within the same message.
	//
	// Limit (stock): Backorders that one step wakes for a shelf.
	// Beyond (steps): The others follow in their turn.
	stepWoken = 32
	// Limit (stock): Backorders that one step tries for a shelf.
	// Beyond (steps): The others follow in their turn.
	stepTried = 256
)

const firstTurn = 1

// waker offers the units of shelves to backorders.
type waker struct {
	*txn
	screen *sourcing.Screen // made when it is first needed
}

// beginWake starts a call that offers units and books none.
func (o *Operator) beginWake(c operators.Context) *waker { return o.beginRead(c).waker.begin() }

func (w *waker) begin() *waker {
	if o := w.o; w.screen == nil {
		w.screen = &sourcing.Screen{Policies: o.Policies, Network: sourcing.Network{Locations: o.Locations, Products: o.Products,
			Services: o.Services, Rates: o.ExchangeRates, Acceptances: o.Acceptances, LowScores: o.LowScores}}
		w.screen.Network.Atlas.Locations, w.screen.Network.Atlas.Numbers = o.Locations, o.index.Numbers
	}
	w.screen.Begin(w.c)
	return w
}

// canTake reports whether a line could take units of a shelf. One without terms must be asked.
func (w *waker) canTake(b *Backorder, s *Shelf, fullDays []string) bool {
	if b.Terms == nil {
		return true
	}
	sku := sourcing.SKU{Name: w.c.Key(), Quantity: b.Quantity, Decimals: w.rules.decimals}
	return w.screen.Admits(w.c, b.Terms, &sku, &event.Available{Location: s.Location, Pool: s.Pool, Confidence: s.Confidence()}, fullDays)
}

// offerSupply offers the units that this call has made free. Only the first shelf wakes lines at once, which bounds the call.
func (w *waker) offerSupply() {
	mayWake := !operators.IsImport(w.c) // the orders are live, so they are woken in a call of their own
	for _, sh := range w.shelves {
		if w.rules.atp(&sh.row) <= sh.atp {
			continue
		}
		switch f, isOpen := w.renewOffer(sh.at); {
		case !isOpen:
		case mayWake:
			w.advanceOffer(f, &sh.row)
			mayWake = false
		default:
			w.scheduleOffer(f)
		}
	}
}

// renewOffer returns an offer of a place to all lines, unless it would concern none.
func (w *waker) renewOffer(at hold.Place) (f Offer, isOpen bool) {
	f, isOpen = w.o.offers.Get(w.c, at.Key())
	f.Location, f.Pool, f.FullDays = at.Location, at.Pool, nil
	f.rewind(firstTurn)
	return f, isOpen || len(w.openQueues(at.Location, firstTurn)) > 0
}

func (f *Offer) place() hold.Place { return hold.Place{Location: f.Location, Pool: f.Pool} }

// rewind makes sure that the offer comes to a turn.
func (f *Offer) rewind(turn uint64) {
	switch {
	case !f.IsSkipping:
		f.Next = min(cmp.Or(f.Next, turn), turn)
	case turn < f.Next:
		f.Again = min(cmp.Or(f.Again, turn), turn)
	}
}

// scheduleOffer stores an offer, and has its next step taken at once.
func (w *waker) scheduleOffer(f Offer) {
	w.o.offers.Set(w.c, f.place().Key(), f)
	w.o.offerTimer.Set(w.c, f.place().Key(), w.c.LogTime())
}

// continueOffer takes the next step of a shelf's offer.
func (o *Operator) continueOffer(c operators.Context, key string) error {
	operators.EndImport(c)
	if f, isOpen := o.offers.Get(c, key); isOpen {
		o.beginWake(c).advanceOffer(f, o.shelves.Find(c, f.place()))
	}
	return nil
}

// advanceOffer takes one step, and stores the offer if anything is left to do or to remember.
func (w *waker) advanceOffer(f Offer, s *Shelf) {
	if f.Deadline <= w.c.LogTime() {
		f.Pending = 0
	}
	atp, before, key := w.rules.atp(s), f.Pending, f.place().Key()
	hasMore := w.wakeLines(&f, s, atp)
	f.IsSkipping = hasMore && f.Pending == before
	if f.Again != 0 && !f.IsSkipping {
		f.Next, f.Again, hasMore = f.Again, 0, true
	}
	switch {
	case hasMore:
		w.o.offerTimer.Set(w.c, key, operators.NextStep(w.c))
	case f.Pending > 0:
		w.o.offerTimer.Set(w.c, key, f.Deadline)
	default:
		w.o.offerTimer.Clear(w.c, key)
		if atp == 0 || len(f.FullDays) == 0 {
			w.o.offers.Delete(w.c, key)
			return
		}
	}
	w.o.offers.Set(w.c, key, f)
}

// wakeLines wakes the lines that fit until they want all free units. It reports whether the step was too short for that.
func (w *waker) wakeLines(f *Offer, s *Shelf, atp int64) (hasMore bool) {
	if f.Pending >= atp {
		return false
	}
	queues, woken := w.openQueues(f.Location, f.Next), 0
	for tried := 0; len(queues) > 0 && f.Pending < atp; tried++ {
		if tried == stepTried || woken == stepWoken || w.screen.IsSpent() {
			return true
		}
		b := queues[0].first
		if w.canTake(b, s, f.FullDays) {
			if f.Pending > 0 && f.Pending+b.Quantity > atp {
				return false // its order could be faster than the earlier ones, and take their units
			}
			w.wakeLine(f, b)
			woken++
		}
		f.Next = b.Number + 1
		queues[0].first = w.findLine(queues[0].name, f.Next)
		queues = sortQueues(queues)
	}
	return false
}

func (w *waker) wakeLine(f *Offer, b *Backorder) {
	key := backorderKey(b.Order, b.Line)
	w.o.deleteBackorder(w.c, key, b)
	q, _ := w.o.backlog.Get(w.c, "")
	q.Units -= b.Quantity
	w.o.backlog.Set(w.c, "", q)
	f.Pending, f.Deadline = f.Pending+b.Quantity, w.c.LogTime()+RetryBackorders
	w.o.woken.Set(w.c, key, Woken{Number: b.Number, Shelf: f.place().Key(), Units: b.Quantity, Supplies: q.Supplies})
	w.o.BackorderReady.Emit(w.c, b.Order, &event.BackorderReady{Order: b.Order, SKU: w.c.Key(), Line: b.Line})
}

// queue is one of the queues that a location serves, with its first line that is yet to be tried.
type queue struct {
	name  string
	first *Backorder
}

func storeQueue(location string) string { return operators.RowKey("store", location) }
func groupQueue(group string) string    { return operators.RowKey("group", group) }

// queueName is "" unless the line is bound to a store or a location group.
func (b *Backorder) queueName() string {
	switch t := b.Terms; {
	case t == nil:
	case t.NamedStore() != "":
		return storeQueue(t.NamedStore())
	case t.LocationGroup != "":
		return groupQueue(t.LocationGroup)
	}
	return ""
}

// findTurns returns the table of a queue. Its keys are the queue's name and then the number.
func (o *Operator) findTurns(queue string) operators.Table[Turn] {
	if queue == "" {
		return o.turns
	}
	return o.boundTurns
}

// openQueues returns the queues of a location that have a line from a turn on, the earliest first.
func (w *waker) openQueues(location string, turn uint64) []queue {
	queues := []queue{{name: ""}, {name: storeQueue(location)}}
	if l := w.o.Locations.Get(w.c, location); l != nil {
		for _, group := range l.Groups {
			queues = append(queues, queue{name: groupQueue(group)})
		}
	}
	for i := range queues {
		queues[i].first = w.findLine(queues[i].name, turn)
	}
	return sortQueues(queues)
}

func sortQueues(queues []queue) []queue {
	queues = slices.DeleteFunc(queues, func(q queue) bool { return q.first == nil })
	slices.SortFunc(queues, func(a, b queue) int { return cmp.Compare(a.first.Number, b.first.Number) })
	return queues
}

// findLine returns a queue's first line from a turn on, or nil.
func (w *waker) findLine(queue string, turn uint64) *Backorder {
	key := ""
	w.o.findTurns(queue).ScanFrom(w.c, queue, queue+operators.RowNumber(turn), func(_ string, t *Turn) bool {
		key = t.Backorder
		return false
	})
	if key == "" {
		return nil
	}
	return w.o.backorders.Stored(w.c, key)
}

// takeReport lets the offer that has woken a line go on, now that its order has had its chance.
func (w *waker) takeReport(key string, told Woken, e *event.BackorderRequested) {
	w.o.woken.Set(w.c, key, Woken{Number: told.Number, Shelf: told.Shelf})
	f, isOpen := w.o.offers.Get(w.c, told.Shelf)
	if !isOpen {
		return
	}
	f.Pending = max(0, f.Pending-told.Units)
	for _, day := range e.FullDays {
		if strings.HasPrefix(day, f.Location+"/") && !slices.Contains(f.FullDays, day) {
			f.FullDays = append(slices.Clip(f.FullDays), day)
		}
	}
	w.scheduleOffer(f)
	// What has kept the order from the units may pass, such as a timeout. It gets one more chance after new supply.
	if q, _ := w.o.backlog.Get(w.c, ""); e.Quantity >= told.Units && q.Retry > w.c.LogTime() {
		w.o.supplyTimer.Set(w.c, timerRetry, q.Retry)
	}
}

// reviewLine has the shelves offered to a line that it could take from. It goes through many in steps.
func (w *waker) reviewLine(key string, b Backorder) {
	var shelves []*Shelf
	from, next, t := b.NextShelf, "", cmp.Or(b.Terms, &event.BackorderTerms{})
	if t.NamedStore() != "" {
		shelves = w.o.shelves.listAtLeast(w.c, t.NamedStore())
	} else if units, _ := w.finder.sumGroup(t.LocationGroup, w.rules.atp); units > 0 {
		shelves, next = w.listStep(from)
	}
	for i, s := range shelves {
		if i > 0 && w.screen.IsSpent() && t.NamedStore() == "" {
			next = s.place().Key()
			break
		}
		if w.rules.atp(s) == 0 {
			continue
		}
		if f, _ := w.o.offers.Get(w.c, s.place().Key()); w.canTake(&b, s, f.FullDays) {
			f.Location, f.Pool = s.Location, s.Pool
			f.rewind(b.Number)
			w.scheduleOffer(f)
		}
	}
	if next != "" {
		w.o.lineTimer.Set(w.c, key, operators.NextStep(w.c))
	}
	if next != from {
		b.NextShelf = next
		w.o.backorders.Set(w.c, key, b)
	}
}

func (o *Operator) continueLineReview(c operators.Context, key string) error {
	if b, waits := o.backorders.Get(c, key); waits {
		o.beginWake(c).reviewLine(key, b)
	}
	return nil
}

// reviewShelves has every shelf with free units offered to all lines. It goes through many in steps, from a row key on.
func (o *Operator) reviewShelves(c operators.Context, from string) error {
	q, _ := o.backlog.Get(c, "")
	q.Supplies++ // the woken lines are in no queue, and must review the shelves when they return
	o.backlog.Set(c, "", q)
	if !o.backorders.HasRows(c) {
		return nil
	}
	o.scheduleDailyReview(c)
	w := o.beginWake(c)
	shelves, next := w.listStep(from)
	for _, s := range shelves {
		if w.rules.atp(s) == 0 {
			continue
		}
		if f, isOpen := w.renewOffer(s.place()); isOpen {
			w.scheduleOffer(f)
		}
	}
	if next != "" {
		o.reviewTimer.Set(c, next, operators.NextStep(c))
	}
	return nil
}

// scheduleDailyReview never postpones one that is set, or a steady flow of backorders would do so for ever.
func (o *Operator) scheduleDailyReview(c operators.Context) {
	if q, _ := o.backlog.Get(c, ""); q.Review <= c.LogTime() {
		q.Review = c.LogTime() + state.Day
		o.backlog.Set(c, "", q)
		o.supplyTimer.Set(c, timerTomorrow, q.Review)
	}
}
