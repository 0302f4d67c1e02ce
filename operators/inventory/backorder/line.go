package backorder

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Line is an order line that waits for supply.
type Line struct {
	Order    string `v:"order"`
	Line     int64  `v:"line"`
	Quantity int64  `v:"quantity"`
	Number   uint64 `v:"number"` // its turn

	Terms     *event.BackorderTerms `v:"terms" since:"feature.FittingWakes" rare:"true"`      // nil if the order has not sent any
	NextShelf string                `v:"next_shelf" since:"feature.FittingWakes" rare:"true"` // while it reviews the shelves
	// WakesFrom is the least Since of an [Offer] that may wake it. Its order has seen the units of earlier ones, and taken none.
	WakesFrom uint64 `v:"wakes_from" since:"feature.FittingWakes" rare:"true"`
}

// Turn indexes lines by number.
type Turn struct {
	Backorder string `v:"backorder"` // the key of the line
}

// Woken keeps the turn of a woken line, in case the supply does not suffice.
type Woken struct {
	Number uint64 `v:"number"`

	Shelf    string `v:"shelf" since:"feature.FittingWakes" rare:"true"`    // the key of the [Offer] that has woken it
	Units    int64  `v:"units" since:"feature.FittingWakes" rare:"true"`    // that it wanted; 0 once its order has reported back
	Supplies uint64 `v:"supplies" since:"feature.FittingWakes" rare:"true"` // of the [Backlog] at that time
}

func lineKey(order string, line int64) string {
	return operators.RowKey(order, strconv.FormatInt(line, 10))
}

// UpdateLine queues an order line, changes it or withdraws it. A woken line that returns keeps its turn.
func (w *Waker) UpdateLine(c operators.Context, e *event.BackorderRequested) {
	w.begin(c)
	key := lineKey(e.Order, e.Line)
	if c.Level() < feature.FittingWakes {
		w.queueWithoutTerms(key, e)
		w.storeBacklog()
		return
	}
	w.queueWithTerms(key, e)
	w.finish()
}

func (w *Waker) queueWithTerms(key string, e *event.BackorderRequested) {
	b, waits := w.lines.Get(w.c, key)
	told, wasWoken := w.woken.Get(w.c, key)
	isReport, seenSupplies := told.Units > 0, w.q.Supplies
	switch {
	case isReport:
		w.takeReport(key, told)
		if e.Quantity < told.Units { // another woken order may have spent its rounds on these units, and missed free ones
			w.scheduleReviewSoon()
		}
		seenSupplies = told.Supplies
	case wasWoken && told.Shelf == "" && !waits: // it was woken at an earlier level, and no offer follows it
		w.scheduleReview(w.c.LogTime())
	}
	w.noteFullDays(e.FullDays, seenSupplies)
	if waits {
		w.deleteLine(key, &b) // new terms may move it to another queue
	}
	if e.Quantity == 0 {
		return
	}
	if !waits {
		b = Line{Order: e.Order, Line: e.Line, Number: w.assignTurn(key)}
	}
	b.Quantity, b.Terms, b.NextShelf, b.WakesFrom = e.Quantity, cmp.Or(e.Terms, b.Terms), "", 0
	isEmptyHanded := isReport && e.Quantity >= told.Units
	if isEmptyHanded {
		b.WakesFrom = seenSupplies + 1
	}
	w.q.Units += b.Quantity
	w.lines.Set(w.c, key, b)
	w.findTurns(b.queueName()).Set(w.c, b.turnKey(), Turn{Backorder: key})
	w.scheduleReview(w.c.LogTime() + state.Day)
	if !isEmptyHanded || seenSupplies != w.q.Supplies {
		w.reviewLine(key, b)
	}
}

// assignTurn returns a line's earlier number, or the next one.
func (w *Waker) assignTurn(key string) uint64 {
	if told, wasWoken := w.woken.Get(w.c, key); wasWoken {
		return told.Number
	}
	w.q.Last++
	w.q.Pause = 0
	return w.q.Last
}

func (w *Waker) deleteLine(key string, b *Line) {
	w.q.Units -= b.Quantity
	w.lines.Delete(w.c, key)
	w.findTurns(b.queueName()).Delete(w.c, b.turnKey())
}

// tellOrder takes a line out of its queue, and tells its order that supply has come.
func (w *Waker) tellOrder(b *Line, told Woken) {
	key := lineKey(b.Order, b.Line)
	w.deleteLine(key, b)
	w.woken.Set(w.c, key, told)
	w.Ready.Emit(w.c, b.Order, &event.BackorderReady{Order: b.Order, SKU: w.c.Key(), Line: b.Line})
}

// queue is one of the queues that a location serves, with its first line that is yet to be tried.
type queue struct {
	name  string
	first *Line
}

func storeQueue(location string) string { return operators.RowKey("store", location) }
func groupQueue(group string) string    { return operators.RowKey("group", group) }

// queueName is "" unless the line is bound to a store or a location group.
func (b *Line) queueName() string {
	switch t := b.Terms; {
	case t == nil:
	case t.NamedStore() != "":
		return storeQueue(t.NamedStore())
	case t.LocationGroup != "":
		return groupQueue(t.LocationGroup)
	}
	return ""
}

func (b *Line) turnKey() string { return b.queueName() + operators.RowNumber(b.Number) }

// findTurns returns the table of a queue. Its keys are the queue's name and then the number.
func (w *Waker) findTurns(queue string) operators.Table[Turn] {
	if queue == "" {
		return w.turns
	}
	return w.boundTurns
}

// openQueues returns the queues of a location that have a line from a turn on, the earliest first.
func (w *Waker) openQueues(location string, turn uint64) []queue {
	queues := []queue{{name: ""}, {name: storeQueue(location)}}
	if l := w.Screen.Network.Locations.Get(w.c, location); l != nil {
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
func (w *Waker) findLine(queue string, turn uint64) *Line {
	_, t := operators.Seek(w.c, w.findTurns(queue), queue, queue+operators.RowNumber(turn))
	if t == nil {
		return nil
	}
	return w.lines.Stored(w.c, t.Backorder)
}
