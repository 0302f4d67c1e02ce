package inventory

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// updateBackorder queues an order line for supply, first come, first served, or withdraws it. A
// woken line that returns keeps its turn and is retried the next day.
func (o *Operator) updateBackorder(c operators.Context, e *event.BackorderRequested) error {
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	key := operators.RowKey(e.Order, strconv.FormatInt(e.Line, 10))
	b, waits := o.backorders.Get(c, key)
	if e.Quantity == 0 {
		if waits {
			o.deleteBackorder(c, key, b.Number)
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

// Limits of waking backorders.
const (
	// MaxWoken is how many backorders one call wakes.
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

func (o *Operator) deleteBackorder(c operators.Context, key string, number uint64) {
	o.backorders.Delete(c, key)
	o.turns.Delete(c, operators.RowNumber(number))
}

// Ids of the supply timers that rescan the whole backlog. The empty id resumes where the last call
// stopped.
const (
	timerRetry    = "retry"
	timerTomorrow = "tomorrow" // a place may send parcels again, or a rule may have gone
)

// serveBacklog handles the supply timer.
func (o *Operator) serveBacklog(c operators.Context, id string) error {
	operators.EndImport(c)
	q, _ := o.backlog.Get(c, "")
	if id != "" {
		q.Served = 0
	}
	o.beginTxn(c).wakeBackorders(q)
	return nil
}

// wakeBackorders wakes backorders in turn until they use up the ATP.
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
		tx.o.deleteBackorder(tx.c, key, b.Number)
		tx.o.woken.Set(tx.c, key, Woken{Number: b.Number})
		tx.o.BackorderReady.Emit(tx.c, b.Order, &event.BackorderReady{Order: b.Order, SKU: tx.c.Key(), Line: b.Line})
	}
	if units > 0 && len(keys) == MaxWoken {
		tx.o.supplyTimer.Set(tx.c, "", tx.c.LogTime())
	}
	tx.o.backlog.Set(tx.c, "", q)
}

// Limits of restock notices.
const (
	// MaxWatchers bounds the subscribers of an SKU.
	//
	// Limit (stock): Customers who wait for the news that an SKU is back.
	// Beyond (forgets stock_watchers): Further customers are not told.
	MaxWatchers = 10_000
	// WatchersKept is the lifetime of a subscription.
	WatchersKept = 92 * state.Day
	// NoticeBatch notices are sent together. The next batch follows after NoticeInterval, while stock
	// lasts.
	NoticeBatch    = 100
	NoticeInterval = state.Minute
)

// Watcher is a customer's subscription to a restock notice.
type Watcher struct {
	Since state.Time `v:"since"` // log time
}

// updateWatcher subscribes or unsubscribes a customer, or answers at once if there is stock.
func (o *Operator) updateWatcher(c operators.Context, e *event.StockAwaited) error {
	switch {
	case e.Gone:
		o.watchers.Delete(c, e.Customer)
	case o.beginRead(c).totalATP() > 0:
		o.Replenished.Emit(c, e.Customer, &event.StockReplenished{SKU: c.Key(), Already: true})
	case o.watchers.Count(c) < MaxWatchers:
		o.watchers.Set(c, e.Customer, Watcher{Since: c.LogTime()})
	default:
		operators.CountForgotten(c, "stock_watchers", 1)
	}
	return nil
}

func (tx *txn) totalATP() int64 {
	shelves, n := tx.finder.listFullest(0)
	for _, row := range shelves {
		n += tx.rules.atp(row)
	}
	return n
}

// notifyWatchers notifies a batch of subscribers, oldest first.
func (o *Operator) notifyWatchers(c operators.Context, _ string) error {
	if o.beginRead(c).totalATP() == 0 {
		return nil
	}
	type watcher struct {
		customer string
		since    state.Time
	}
	var all []watcher
	o.watchers.Scan(c, "", func(customer string, w *Watcher) bool {
		all = append(all, watcher{customer, w.Since})
		return true
	})
	slices.SortFunc(all, func(a, b watcher) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.customer, b.customer))
	})
	for _, w := range all[:min(len(all), NoticeBatch)] {
		o.watchers.Delete(c, w.customer)
		o.Replenished.Emit(c, w.customer, &event.StockReplenished{SKU: c.Key()})
	}
	if len(all) > NoticeBatch {
		o.restockTimer.Set(c, "", c.LogTime()+NoticeInterval)
	}
	return nil
}
