package order

import (
	"math"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file divides the lines of a record that would be too large. The door bounds the lines of an order, but
// not the names and the number of the places that serve them. The weights are upper bounds of stored bytes,
// and decide where a record ends, so they may change only with a feature level.
//
// Those of a decision's lines are exact. Earlier releases promised one record for an attempt, so what they could
// publish must not be divided.

// maxRecordBytes is what the core takes: it sets some aside for the envelope.
const maxRecordBytes = state.MaxOutboxBytes - 4<<10

// recordRoom is the weight of the lines in one record. The rest is left to its other fields.
//
// Limit (orders, bytes): Stored size of the lines in one order output record.
// Beyond (steps): The remaining lines follow in records of the same type. A decision's records are numbered by `page`,
// and all but the last set `more`.
const recordRoom = maxRecordBytes - 4<<10

// countFitting returns how many of the first items fit into room, and the room that is left. The first always does.
func countFitting[T any](items []T, room int, weigh func(*T) int) (n, left int) {
	for ; n < len(items); n++ {
		weight := weigh(&items[n])
		if n > 0 && weight > room {
			break
		}
		room -= weight
	}
	return n, room
}

// weighText and weighNumber follow MessagePack, in which records are stored. No number here is negative.
func weighText(s string) int {
	switch n := len(s); {
	case n < 32:
		return 1 + n
	case n <= math.MaxUint8:
		return 2 + n
	default:
		return 3 + n
	}
}

func weighNumber(n int64) int {
	switch {
	case n <= math.MaxInt8:
		return 1
	case n <= math.MaxUint8:
		return 2
	case n <= math.MaxUint16:
		return 3
	case n <= math.MaxUint32:
		return 5
	}
	return 9
}

func weighRecordParts(parts []event.Part) int {
	weight := 1
	if len(parts) >= 16 {
		weight = 3
	}
	for i := range parts {
		p := &parts[i]
		weight += 1 + weighText(p.Location) + weighText(p.Pool) + weighNumber(p.Quantity)
	}
	return weight
}

// weighReleased returns the weight of a line.
func weighReleased(l *event.ReleasedLine) int { return 16 + len(l.SKU) + weighRecordParts(l.Parts) }

// weighChanged returns the weight of a line.
func weighChanged(l *event.ChangedLine) int { return 32 + len(l.SKU) + weighRecordParts(l.Parts) }

func weighDecided(l *event.DecidedLine) int {
	weight := 1 + weighNumber(l.Line) + weighText(l.SKU) + weighNumber(l.Quantity) + weighText(l.Outcome) + weighText(l.Reason) + weighRecordParts(l.Parts)
	if l.WithoutStock || l.Bundle != nil {
		weight += 2
	}
	if b := l.Bundle; b != nil {
		weight += weighNumber(b.Line) + weighText(b.SKU) + weighNumber(int64(b.UnitPrice)) + weighNumber(b.Each)
	}
	return weight
}

func weighDelivery(d *event.Delivery) int { return 56 + len(d.Location) + len(d.Service) }

// splitDecision takes from a decision what one record has no room for, and returns that as the next record, or nil.
// The cost stays with the first, so that a sum over records is right. owner is that of a reservation, whose record names it.
func splitDecision(e *event.AllocationDecided, owner string) (rest *event.AllocationDecided) {
	const numbers = 256 // of the other fields, with all their headers
	others := numbers + len(e.Order) + len(owner) + len(e.Because) + len(e.Origin.Channel) + len(e.Origin.Location) + len(e.Origin.Staff)
	for _, location := range e.Joins {
		others += weighText(location)
	}
	lines, room := countFitting(e.Lines, maxRecordBytes-others, weighDecided)
	dates, left := countFitting(e.Deliveries, room, weighDelivery)
	if lines < len(e.Lines) || lines > 0 && left < 0 {
		dates = 0
	}
	if lines == len(e.Lines) && dates == len(e.Deliveries) {
		return nil
	}
	rest = new(*e)
	rest.Lines, rest.Deliveries, rest.Page = e.Lines[lines:], e.Deliveries[dates:], e.Page+1
	rest.Cost, rest.Candidate, rest.Joins = event.Cost{Currency: e.Cost.Currency}, 0, nil
	e.Lines, e.Deliveries, e.More = e.Lines[:lines], e.Deliveries[:dates], true
	return rest
}
