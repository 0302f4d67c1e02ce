package inventory

import (
	"cmp"
	"strconv"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Backorder is an order line that waits for supply.
type Backorder struct {
	Order    string `v:"order"`
	Line     int64  `v:"line"`
	Quantity int64  `v:"quantity"`
	Number   uint64 `v:"number"` // its turn

	Terms     *event.BackorderTerms `v:"terms" since:"feature.FittingWakes" rare:"true"`      // nil if the order has not sent any
	NextShelf string                `v:"next_shelf" since:"feature.FittingWakes" rare:"true"` // while it reviews the shelves
}

// Turn indexes backorders by number.
type Turn struct {
	Backorder string `v:"backorder"`
}

// Woken keeps the turn of a woken backorder, in case the supply does not suffice.
type Woken struct {
	Number uint64 `v:"number"`

	Shelf    string `v:"shelf" since:"feature.FittingWakes" rare:"true"`    // the key of the [Offer] that has woken it
	Units    int64  `v:"units" since:"feature.FittingWakes" rare:"true"`    // that it wanted; 0 once its order has reported back
	Supplies uint64 `v:"supplies" since:"feature.FittingWakes" rare:"true"` // of the [Backlog] at that time
}

// Backlog is the state of the backorders' queue.
type Backlog struct {
	Last   uint64     `v:"last"`   // number given last
	Served uint64     `v:"served"` // last number woken for the current supply, below feature.FittingWakes
	Retry  state.Time `v:"retry"`  // time of the next rescan
	Pause  state.Time `v:"pause"`  // current backoff
	Units  int64      `v:"units"`  // that wait

	Supplies uint64     `v:"supplies" since:"feature.FittingWakes" rare:"true"` // how often units were offered anew
	Review   state.Time `v:"review" since:"feature.FittingWakes" rare:"true"`   // when all shelves are next offered
}

func backorderKey(order string, line int64) string {
	return operators.RowKey(order, strconv.FormatInt(line, 10))
}

// updateBackorder queues an order line for supply, first come, first served, or withdraws it. A
// woken line that returns keeps its turn and is retried the next day.
func (o *Operator) updateBackorder(c operators.Context, e *event.BackorderRequested) error {
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	key := backorderKey(e.Order, e.Line)
	if c.Level() >= feature.FittingWakes {
		o.beginWake(c).updateLine(key, e)
		return nil
	}
	b, waits := o.backorders.Get(c, key)
	if e.Quantity == 0 {
		if waits {
			o.deleteBackorder(c, key, &b)
			o.addBacklogUnits(c, -b.Quantity)
			return nil
		}
		o.supplyTimer.Set(c, "", c.LogTime()) // it may have been woken for supply that the next can have
		return nil
	}
	if !waits {
		if _, told := o.woken.Get(c, key); told { // and could not use the supply today
			o.supplyTimer.Set(c, timerTomorrow, c.LogTime()+state.Day)
		}
		b = Backorder{Order: e.Order, Line: e.Line, Number: o.assignTurn(c, key)}
		o.turns.Set(c, operators.RowNumber(b.Number), Turn{Backorder: key})
	}
	o.addBacklogUnits(c, e.Quantity-b.Quantity)
	b.Quantity = e.Quantity
	o.backorders.Set(c, key, b)
	o.supplyTimer.Set(c, "", c.LogTime()) // supply may have come while the order was deciding
	return nil
}

// updateLine is updateBackorder from feature.FittingWakes on.
func (w *waker) updateLine(key string, e *event.BackorderRequested) {
	o, c := w.o, w.c
	b, waits := o.backorders.Get(c, key)
	told, wasWoken := o.woken.Get(c, key)
	switch {
	case told.Units > 0:
		w.takeReport(key, told, e)
	case wasWoken && told.Shelf == "" && !waits: // it was woken at an earlier level, and no offer follows it
		o.supplyTimer.Set(c, "", c.LogTime())
	}
	if waits {
		o.deleteBackorder(c, key, &b) // new terms may move it to another queue
	}
	o.addBacklogUnits(c, e.Quantity-b.Quantity)
	if e.Quantity == 0 {
		return
	}
	if !waits {
		b = Backorder{Order: e.Order, Line: e.Line, Number: o.assignTurn(c, key)}
	}
	b.Quantity, b.Terms, b.NextShelf = e.Quantity, cmp.Or(e.Terms, b.Terms), ""
	o.backorders.Set(c, key, b)
	o.findTurns(b.queueName()).Set(c, b.turnKey(), Turn{Backorder: key})
	o.scheduleDailyReview(c)

	// An order that has just seen all units and taken none would only be woken again, and so on for ever.
	if q, _ := o.backlog.Get(c, ""); told.Units == 0 || e.Quantity < told.Units || q.Supplies != told.Supplies {
		w.reviewLine(key, b)
	}
}

func (b *Backorder) turnKey() string { return b.queueName() + operators.RowNumber(b.Number) }

// Limits of waking backorders.
const (
	// MaxWoken is how many backorders one call wakes, below feature.FittingWakes.
	MaxWoken = 256
	// RetryBackorders delays waking backorders for units that a replanning order released. An order
	// that can't use them would hold and release them again, so the delay doubles up to MaxRetry,
	// until supply or a new backorder arrives.
	RetryBackorders = state.Minute
	MaxRetry        = 60 * state.Minute
)

// assignTurn is a backorder's earlier number, or the next one.
func (o *Operator) assignTurn(c operators.Context, key string) uint64 {
	if w, woken := o.woken.Get(c, key); woken {
		return w.Number
	}
	q, _ := o.backlog.Get(c, "")
	q.Last++
	q.Pause = 0
	o.backlog.Set(c, "", q)
	return q.Last
}

func (o *Operator) addBacklogUnits(c operators.Context, more int64) {
	if more != 0 {
		q, _ := o.backlog.Get(c, "")
		q.Units += more
		o.backlog.Set(c, "", q)
	}
}

func (o *Operator) deleteBackorder(c operators.Context, key string, b *Backorder) {
	o.backorders.Delete(c, key)
	o.findTurns(b.queueName()).Delete(c, b.turnKey())
}

// Ids of the supply timers that rescan the whole backlog. Below feature.FittingWakes the empty id
// resumes where the last call stopped.
const (
	timerRetry    = "retry"
	timerTomorrow = "tomorrow" // a place may send parcels again, or a rule may have gone
)

// serveBacklog handles the supply timer.
func (o *Operator) serveBacklog(c operators.Context, id string) error {
	operators.EndImport(c)
	if c.Level() >= feature.FittingWakes {
		return o.reviewShelves(c, "")
	}
	q, _ := o.backlog.Get(c, "")
	if id != "" {
		q.Served = 0
	}
	o.beginTxn(c).wakeBackorders(q)
	return nil
}

// wakeBackorders wakes backorders in turn until they use up the ATP, below feature.FittingWakes.
func (tx *txn) wakeBackorders(q Backlog) {
	units := tx.totalATP()
	var keys []string
	if units > 0 {
		tx.o.turns.ScanFrom(tx.c, "", operators.RowNumber(q.Served+1), func(_ string, t *Turn) bool {
			keys = append(keys, t.Backorder)
			return len(keys) < MaxWoken
		})
	}
	for _, key := range keys {
		if units <= 0 {
			break
		}
		b, _ := tx.o.backorders.Get(tx.c, key)
		units -= b.Quantity
		q.Units -= b.Quantity
		q.Served = b.Number
		tx.o.deleteBackorder(tx.c, key, &b)
		tx.o.woken.Set(tx.c, key, Woken{Number: b.Number})
		tx.o.BackorderReady.Emit(tx.c, b.Order, &event.BackorderReady{Order: b.Order, SKU: tx.c.Key(), Line: b.Line})
	}
	if units > 0 && len(keys) == MaxWoken {
		tx.o.supplyTimer.Set(tx.c, "", tx.c.LogTime())
	}
	tx.o.backlog.Set(tx.c, "", q)
}
