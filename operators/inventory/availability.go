package inventory

import (
	"math"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// listAvailability lists availability by location and pool. If not all places fit, half are those that
// best serve the demand and half those that have most. It overwrites buffer.
func (tx *txn) listAvailability(buffer []event.Available, w demand) []event.Available {
	rows := tx.listShelves()
	all, longest := slices.Grow(buffer[:0], len(rows))[:len(rows)], 0
	rules := &tx.rules
	for i, row := range rows {
		at := &all[i]
		at.Location, at.Pool, at.OnHand, at.Withheld = row.Location, row.Pool, row.OnHand, row.Withheld
		at.Reserved, at.Undecided, at.Confidence = row.Marks.Reserved, row.Marks.Undecided, row.Confidence()
		if at.SafetyStock, at.ATP = rules.safety, max(0, rules.undoubtedUnits(row)-at.Reserved); row.Doubt != 0 {
			at.SafetyStock, at.ATP = rules.keptBack(row), rules.atp(row)
		}
		longest = max(longest, len(row.Location)+len(row.Pool))
	}
	room := min(MaxPlaces, maxPlacesBytes/(placeBytes+longest))
	if len(all) <= room {
		return all
	}
	first := all[0]
	all = slices.DeleteFunc(all, func(at event.Available) bool { return potentialATP(&at) <= 0 })
	if len(all) == 0 {
		return []event.Available{first} // the SKU is known, and sold out
	}
	if len(all) <= room {
		return slices.Clone(all) // the asker may keep the memory
	}
	return tx.selectPlaces(all, w, room)
}

// Bounds of the places in an answer, which the order keeps in one row.
const (
	// MaxPlaces is how many an answer names.
	MaxPlaces      = 512
	maxPlacesBytes = 48 << 10
	placeBytes     = 80 // of one, at most, without its names
)

// demand is the quantity and destination (0, 0 if unknown) that places are ranked for.
type demand struct {
	units    int64
	lat, lon state.Decimal
}

// demandOf estimates the order's demand, taking the claimed place as near its destination.
func (tx *txn) demandOf(claim *hold.Claim) demand {
	w := demand{units: sumUnits(claim.Parts)}
	if l := tx.o.lookupLocation(tx.c, claim.Parts[0].Location); l != nil {
		w.lat, w.lon = l.Lat, l.Lon
	}
	return w
}

// potentialATP includes undecided holds, which a claim may queue behind.
func potentialATP(at *event.Available) int64 { return at.ATP + at.Undecided }

// selectPlaces keeps room places, in their original order.
func (tx *txn) selectPlaces(all []event.Available, w demand, room int) []event.Available {
	keys, kept := tx.rankPlaces(all, w), make([]bool, len(all))
	markLowest(keys, room/2, kept)
	for i := range all {
		if keys[i] = -potentialATP(&all[i]); kept[i] {
			keys[i] = math.MaxInt64
		}
	}
	markLowest(keys, room-room/2, kept)
	some := make([]event.Available, 0, room)
	for i := range all {
		if kept[i] {
			some = append(some, all[i])
		}
	}
	return some
}

// rankPlaces returns sort keys, lowest best: missing units, then distance. An unknown distance
// counts as near, as it does for orders.
func (tx *txn) rankPlaces(all []event.Available, w demand) []int64 {
	const mostLacking = 1 << 22
	keys, to := make([]int64, len(all)), reference.NewPoint(w.lat, w.lon)
	for i := range all {
		keys[i] = min(max(0, w.units-potentialATP(&all[i])), mostLacking) << 40
		if w.lat == 0 && w.lon == 0 {
			continue
		}
		if l := tx.o.lookupLocation(tx.c, all[i].Location); l != nil && (l.Lat != 0 || l.Lon != 0) {
			keys[i] += to.Rank(l.Lat, l.Lon)
		}
	}
	return keys
}

// markLowest marks the n lowest keys; ties go to the first.
func markLowest(keys []int64, n int, kept []bool) {
	sorted := slices.Clone(keys)
	slices.Sort(sorted)
	last := sorted[n-1]
	before, _ := slices.BinarySearch(sorted, last)
	equals := n - before
	for i, key := range keys {
		if key == last {
			equals--
		}
		if key < last || key == last && equals >= 0 {
			kept[i] = true
		}
	}
}
