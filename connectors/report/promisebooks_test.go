package report

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/state"
)

// This file has the part of [books] that counts promises.

// groupByLocation returns the parts of each location, in the order of the lines.
func groupByLocation(parts []bookedPart) (parcels [][]bookedPart) {
	byLocation := map[string][]bookedPart{}
	for _, part := range parts {
		byLocation[part.location] = append(byLocation[part.location], part)
	}
	return slices.Collect(maps.Values(byLocation))
}

// findReceipts returns the first and the last decision that gave a location the units of its parcel.
func findReceipts(parcel []bookedPart) (first, last receipt) {
	var all []receipt
	for _, part := range parcel {
		all = append(all, part.line.received[part.location])
	}
	byDecision := func(a, b receipt) int { return cmp.Compare(a.decision, b.decision) }
	return slices.MinFunc(all, byDecision), slices.MaxFunc(all, byDecision)
}

func (l *bookedLine) giveUp(by givenUp) {
	if l.givenUp == nil || !l.givenUp.wasLate {
		l.givenUp = &by
	}
}

func (p *purchase) noteRejection(parcel []bookedPart, at state.Time) {
	first, last := findReceipts(parcel)
	for _, part := range parcel {
		if first.at <= p.promised {
			part.line.giveUp(givenUp{part.location, last.decision, at > p.promised})
		}
	}
}

// findBlamed returns the location that has made a parcel late. Units that have failed are at no location.
func (p *purchase) findBlamed(parcel []bookedPart, hasFailed bool) (blamed string) {
	first, _ := findReceipts(parcel)
	for _, part := range parcel {
		if by := part.line.givenUp; by != nil && (hasFailed || p.store != "" || by.decision < first.decision) {
			blamed = by.location
			if by.wasLate {
				return blamed
			}
		}
	}
	switch {
	case hasFailed:
		return cmp.Or(blamed, p.store)
	case first.at > p.promised:
		return blamed
	}
	return parcel[0].location
}

// judge counts parts that have shipped or are ready, and notes where.
func (b *books) judge(p *purchase, parts []bookedPart, done state.Time) {
	blamed := map[string]string{}
	for _, parcel := range groupByLocation(parts) {
		location := parcel[0].location
		blamed[location] = location
		if done > p.promised {
			blamed[location] = p.findBlamed(parcel, false)
		}
	}
	for i := range parts {
		parts[i].blamed = blamed[parts[i].location]
		b.countPromise(p, parts[i], done, 1)
	}
}

func (b *books) countPromise(p *purchase, part bookedPart, done state.Time, sign int64) {
	if p.promised != 0 {
		figures := sums{"promises": sign, "promises_kept": sign * countIf(done <= p.promised)}
		b.addToBoth(p, bookedPart{line: part.line, location: part.blamed}, done, false, figures, "promise",
			part.location)
	}
}

// bookCancellation takes the cancellation of a whole order that is not ready. An unknown order has no promise.
func (b *books) bookCancellation(p *purchase, at state.Time) {
	if p != nil && at > p.promised {
		b.breakPromise(p, p.listReserved(""), at, false)
	}
}

// breakPromise counts parts that will not ship, unless their lines have been counted.
func (b *books) breakPromise(p *purchase, parts []bookedPart, at state.Time, hasFailed bool) {
	parts = slices.DeleteFunc(parts, func(part bookedPart) bool { return part.line.isBroken || p.promised == 0 })
	for _, parcel := range groupByLocation(parts) {
		blamed := p.findBlamed(parcel, hasFailed)
		for _, part := range parcel {
			part.line.isBroken = true
			b.addToBoth(p, bookedPart{line: part.line, location: blamed}, at, false, sums{"promises": 1}, "broken",
				part.location)
		}
	}
}
