package fulfilmentorder

import (
	"cmp"
	"strings"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// Publisher is the part of the order's stage that keeps the topic current.
type Publisher struct {
	Changed operators.Out[event.FulfilmentOrder] `name:"fulfilment_order.state" topic:"fulfilment-orders" since:"feature.StateTopics"`
	Deleted operators.Out[operators.Tombstone]   `name:"fulfilment_order.deleted" topic:"fulfilment-orders" since:"feature.StateTopics"`

	published operators.Table[Published] `name:"fulfilment_orders" lifetime:"rowLifetime"` // by location

	Source         Source
	ScheduleReview func(c operators.Context, due state.Time) // sets the one timer that leads to [Publisher.Review]
}

// Published is what was last published for a location.
type Published struct {
	Hash     uint64     `v:"hash"`     // of the record; 0 if the topic may have another record
	Finished state.Time `v:"finished"` // when the location's work ended; 0 while it has units
	Dates    Dates      `v:"dates"`
}

// Dates are what one attempt has planned for a location's parcel.
type Dates struct {
	Attempt int64      `v:"attempt"`
	Service string     `v:"service"`
	ShipsBy state.Time `v:"ships_by"`
}

// rowLifetime outlasts an order and the time for which a finished fulfilment order is kept. Only the rows of a topic
// that was switched off get so old.
const rowLifetime = 500 * state.Day

// largeOrderRound is how often a large order is described at most. Many events about single lines then share one walk
// over all lines.
const largeOrderRound = 100 * state.Millisecond

// RecordKey returns the key of a fulfilment order: order/location.
func RecordKey(order, location string) string { return event.JoinRecordKey(order, location) }

// NoteChange must follow every change of an order while the topic is on.
func (p *Publisher) NoteChange(c operators.Context, rows *orderrow.Rows, policy *event.OutputsPolicy) {
	switch {
	case !rows.Head.IsDecided() || rows.Head.IsReservation():
	case rows.IsLarge:
		p.ScheduleReview(c, (c.LogTime()/largeOrderRound+1)*largeOrderRound)
	default:
		p.publishChanges(c, rows, policy)
	}
}

// Review publishes a large order, and deletes the finished fulfilment orders whose time is up. policy is nil while the
// topic is off. The order may be unknown.
func (p *Publisher) Review(c operators.Context, rows *orderrow.Rows, policy *event.OutputsPolicy) {
	switch {
	case policy == nil: // the republish that follows the next enabling deletes their keys
		p.published.DeleteKeys(c, p.published.KeysWhere(c, func(row *Published) bool { return row.Finished != 0 }))
	case rows.Head.IsDecided() || rows.Head.Phase == orderrow.Unplaced:
		p.publishChanges(c, rows, policy)
	}
}

// Republish emits all records of an order, at once or after its running attempt.
func (p *Publisher) Republish(c operators.Context, rows *orderrow.Rows, policy *event.OutputsPolicy) {
	if rows.Head.IsReservation() {
		return
	}
	for _, location := range p.published.Keys(c, "") {
		row, _ := p.published.Get(c, location)
		row.Hash = 0
		p.published.Set(c, location, row)
	}
	p.Review(c, rows, policy)
}

// HasRecord reports whether a record key belongs on the topic. r reads the order that the key begins with.
func (p *Publisher) HasRecord(r operators.Reader, recordKey string) bool {
	names := event.SplitRecordKey(recordKey)
	return len(names) == 2 && !strings.ContainsRune(recordKey, 0) && RecordKey(r.Key(), names[1]) == recordKey &&
		p.published.Stored(r, names[1]) != nil
}

// publishChanges emits the finished fulfilment orders first, so that a location is told to stop before another is
// told to start.
func (p *Publisher) publishChanges(c operators.Context, rows *orderrow.Rows, policy *event.OutputsPolicy) {
	open := p.Source.describeOpen(c, rows)
	isOpen := make(map[string]bool, len(open))
	for _, f := range open {
		isOpen[f.Location] = true
	}
	var senders map[string]bool
	var nextDeletion state.Time
	for _, location := range p.published.Keys(c, "") {
		if isOpen[location] || planted.Is("fulfilment: a location that has lost its units is not told") {
			continue
		}
		row, _ := p.published.Get(c, location)
		finished := cmp.Or(row.Finished, c.LogTime())
		deletion := finished + policy.KeepFinished
		if deletion <= c.LogTime() || rows.Head.Phase == orderrow.Unplaced {
			p.Deleted.Emit(c, RecordKey(c.Key(), location), &operators.Tombstone{})
			p.published.Delete(c, location)
			continue
		}
		if senders == nil {
			senders = p.Source.listSenders(c, rows)
		}
		f := describeOrder(c, rows.Head, location)
		f.Status = event.FulfilmentCancelled
		if senders[location] {
			f.Status = event.FulfilmentClosed
		}
		p.publishIfChanged(c, f, row, Published{Finished: finished})
		nextDeletion = min(cmp.Or(nextDeletion, deletion), deletion)
	}
	for _, w := range open {
		last, _ := p.published.Get(c, w.Location)
		dates := p.Source.findDates(c, w, last.Dates)
		w.Service, w.ShipsBy = cmp.Or(dates.Service, w.Service), dates.ShipsBy
		p.publishIfChanged(c, w.FulfilmentOrder, last, Published{Dates: dates})
	}
	if nextDeletion != 0 {
		p.ScheduleReview(c, nextDeletion)
	}
}

// publishIfChanged completes the next row with the record's hash.
func (p *Publisher) publishIfChanged(c operators.Context, f *event.FulfilmentOrder, last, next Published) {
	next.Hash = hashContent(f)
	if next.Hash != last.Hash {
		p.Changed.Emit(c, RecordKey(f.Order, f.Location), f)
	}
	if next != last {
		p.published.Set(c, f.Location, next)
	}
}
