package shelf

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A handheld also reads tags through walls and shelves, but rarely and weakly.

// SignalSum adds up the signal levels of a session's tags that have an RSSI.
type SignalSum struct {
	Levels int64 `v:"levels"`
	Tags   int64 `v:"tags"`
}

// faintLevel is how many dB below the session's mean a signal no longer shows that a tag is in the handheld's zone.
const faintLevel = 18

// areComparable reports whether the signals decide between two sightings.
func areComparable(e, was *event.TagCounted) bool {
	return (e.LeftOut == "") == (was.LeftOut == "") && (e.Zone == "") == (was.Zone == "") && was.Signal.Reads > 0
}

// addRunnerUp returns a sighting with the earlier reads in its zone, if the tag counts for another zone. Without that,
// reads that arrive one by one would each lose to the other zone's sum. Only the zone that has lost last is remembered,
// since a handheld goes from zone to zone.
func (o *Session) addRunnerUp(c operators.Context, e, was *event.TagCounted) *event.TagCounted {
	if e.Zone == was.Zone || !areComparable(e, was) {
		return e
	}
	if earlier, known := o.runnersUp.Get(c, e.Tag.EPC); known && earlier.Zone == e.Zone {
		sum, hasChanged := mergeSightings(e, &earlier)
		if !hasChanged {
			return e
		}
		e = sum
	}
	loser := e
	if _, hasWon := mergeSightings(e, was); hasWon {
		loser = was
	}
	o.runnersUp.Set(c, e.Tag.EPC, *loser)
	return e
}

// mergeSightings returns what a session keeps of two sightings of a tag, and whether that differs from the earlier one.
// Reads in one zone add up. Between zones, the stronger signal wins, and the later one among equals.
func mergeSightings(e, was *event.TagCounted) (kept *event.TagCounted, hasChanged bool) {
	isComparable := areComparable(e, was)
	stronger := cmp.Compare(e.Signal.Level(), was.Signal.Level())
	switch {
	case isComparable && e.Zone == was.Zone && e.Time > was.Time:
		kept = new(*e)
		kept.Signal = was.Signal.Add(e.Signal)
		return kept, true
	case isComparable && stronger != 0:
		return e, stronger > 0
	}
	return e, isNewer(e, was)
}

func (o *Session) addSignal(c operators.Context, s event.Signal, tags int64) {
	if s.RSSI != 0 {
		sum, _ := o.signals.Get(c, "")
		o.signals.Set(c, "", SignalSum{Levels: sum.Levels + tags*s.Level(), Tags: sum.Tags + tags})
	}
}

// isFaint reports whether the session has read all tags of a tally much more weakly than its other tags.
func (o *Session) isFaint(c operators.Context, t *event.Tally) bool {
	if t.Strongest == 0 {
		return false
	}
	sum, _ := o.signals.Get(c, "")
	return sum.Tags > 0 && t.Strongest < sum.Levels/sum.Tags-faintLevel
}

// addEvidence adds a tag to a tally, or removes it.
func (o *Session) addEvidence(c operators.Context, t *event.Tally, e *event.TagCounted, tags int64) {
	o.addSignal(c, e.Signal, tags)
	if tags < 0 {
		t.Hashes = event.RemoveTagHash(t.Hashes, event.HashTag(e.Tag.EPC))
		return
	}
	// This appends in place. The row that it replaces ends before the new hash, so nobody sees that one change.
	t.Hashes = event.AppendTagHash(t.Hashes, event.HashTag(e.Tag.EPC))
	if e.Signal.RSSI != 0 {
		t.Strongest = max(t.Strongest, e.Signal.Level())
	}
}
