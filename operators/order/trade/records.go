package trade

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file divides the lines of a record that would be too large. The door bounds the lines of an order, but
// not the names and the number of the places that serve them. The weights are upper bounds of stored bytes,
// and decide where a record ends, so they may change only with a feature level.

// RecordRoom is the weight of the lines and deliveries in one record. The rest is left to its other fields.
//
// Limit (orders, bytes): The lines in one record about an order, as they are stored.
// Beyond (steps): Further records have the rest. Those of a decision follow one that says `more`.
const RecordRoom = state.MaxOutboxBytes - 64<<10

// CountFitting returns how many of the first items fit into room, and the room that is left. The first always does.
func CountFitting[T any](items []T, room int, weigh func(*T) int) (n, left int) {
	for ; n < len(items); n++ {
		weight := weigh(&items[n])
		if n > 0 && weight > room {
			break
		}
		room -= weight
	}
	return n, room
}

func weighParts(parts []event.Part) (weight int) {
	for i := range parts {
		weight += 12 + len(parts[i].Location) + len(parts[i].Pool)
	}
	return weight
}

// WeighReleased returns the weight of a line.
func WeighReleased(l *event.ReleasedLine) int { return 16 + len(l.SKU) + weighParts(l.Parts) }

// WeighChanged returns the weight of a line.
func WeighChanged(l *event.ChangedLine) int { return 32 + len(l.SKU) + weighParts(l.Parts) }

func weighDecided(l *event.DecidedLine) int {
	weight := 24 + len(l.SKU) + len(l.Outcome) + len(l.Reason) + weighParts(l.Parts)
	if l.Bundle != nil {
		weight += 28 + len(l.Bundle.SKU)
	}
	return weight
}

func weighDelivery(d *event.Delivery) int { return 56 + len(d.Location) + len(d.Service) }

// SplitDecision takes from a decision what one record has no room for, and returns that as the next record, or nil.
// The cost stays with the first, so that a sum over records is right.
func SplitDecision(e *event.AllocationDecided) (rest *event.AllocationDecided) {
	lines, room := CountFitting(e.Lines, RecordRoom, weighDecided)
	dates := 0
	if lines == len(e.Lines) {
		dates, _ = CountFitting(e.Deliveries, room, weighDelivery)
	}
	if lines == len(e.Lines) && dates == len(e.Deliveries) {
		return nil
	}
	rest = new(*e)
	rest.Lines, rest.Deliveries, rest.Cost, rest.Candidate = e.Lines[lines:], e.Deliveries[dates:], event.Cost{Currency: e.Cost.Currency}, 0
	e.Lines, e.Deliveries, e.More = e.Lines[:lines], e.Deliveries[:dates], true
	return rest
}
