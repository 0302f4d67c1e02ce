package consequence

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// followCount corrects the trial's book by as much as the count has corrected history's. It stays a count, so that it
// clears doubt and applies as of its time.
func (t *trial) followCount(c operators.Context, e *event.StockCounted, pastBook, ownBook int64, next handler) error {
	shelf := t.stock.FindShelf(c, e.Location, e.Pool)
	if shelf != nil && c.EventTime() < shelf.Counted && operators.ChangeOf(c) == nil { // a later count stands
		return next(c, e)
	}
	pool := e.Pool
	if shelf != nil {
		pool = shelf.Pool
	}
	// A table that is loaded again empties each shelf and fills it. The second count must give back only what the first could take.
	correction, row := e.Quantity-pastBook, operators.RowKey(e.Location, pool)
	if untaken, wasFloored := t.uncorrected.Get(c, row); wasFloored {
		correction -= min(untaken.n, max(0, correction))
		t.uncorrected.Delete(c, row)
	}
	book := ownBook + correction
	if book < 0 {
		t.uncorrected.Set(c, row, amount{-book})
	}
	count := *e
	count.Quantity = min(max(0, book), inventory.MaxQuantity)
	err := next(c, &count)
	if errors.Is(err, operators.ErrDuplicate) { // it was none in history, so it equals an earlier count only by chance
		count.Document += "#" + operators.RowNumber(uint64(c.EventTime()))
		err = next(c, &count)
	}
	t.countIf(err == nil && book != e.Quantity, countCorrected)
	t.countIf(err == nil && book < 0, countFloored)
	return err
}

// sumBooks adds up the pools of a location, since its tags need not name any.
func (r *run) sumBooks(c operators.Context, location string, at state.Time) (units int64) {
	pools := []string{inventory.DefaultPool}
	if l := r.stock.Locations.Get(c, location); l != nil && len(l.Pools) > 0 {
		pools = l.Pools
	}
	for _, pool := range pools {
		units += max(0, r.stock.ReadBook(c, location, pool, at))
	}
	return units
}

// shiftSession lets a count by RFID see the units that the trial has more. Nobody knows in which zone those would lie.
func (t *trial) shiftSession(e *event.ItemCounted, more int64) *event.ItemCounted {
	if more == 0 {
		return e
	}
	if len(e.Scope.Zones) > 0 {
		t.uses[notCovered]++
		return e
	}
	t.uses[tagsShifted]++
	shifted := *e
	shifted.Zones = shiftTags(e.Zones, more)
	shifted.Hashes = fitHashes(e.Hashes, shifted.Zones)
	return &shifted
}

// fitHashes gives each pool as many tag hashes as its zones have tags, so that the misses of several counts add up. Each
// count adds the same imaginary tags, or drops the same real ones.
func fitHashes(pools []event.PoolHashes, zones []event.ZoneTags) (fitted []event.PoolHashes) {
	tags := map[string]int{}
	for _, z := range zones {
		if tags[z.Pool] == 0 {
			fitted = append(fitted, event.PoolHashes{Pool: z.Pool})
		}
		tags[z.Pool] += int(z.Tags)
	}
	for i := range fitted {
		pool := &fitted[i]
		hashes, wanted := listHashes(pools, pool.Pool), min(tags[pool.Pool], event.MaxHashedTags)
		for serial := 0; len(hashes) < wanted; serial++ {
			hashes = append(hashes, event.HashTag(fmt.Sprint("trial ", serial)))
		}
		for _, hash := range hashes[:wanted] {
			pool.Hashes = event.AppendTagHash(pool.Hashes, hash)
		}
	}
	return fitted
}

// listHashes returns a pool's hashes, sorted.
func listHashes(pools []event.PoolHashes, pool string) (hashes []uint32) {
	for _, p := range pools {
		if p.Pool != pool {
			continue
		}
		for i := range event.CountTagHashes(p.Hashes) {
			hashes = append(hashes, event.TagHashAt(p.Hashes, i))
		}
	}
	slices.Sort(hashes)
	return hashes
}

// shiftPresence is shiftSession for the antennas of shelves. Those of fitting rooms say nothing about stock.
func (t *trial) shiftPresence(e *event.ItemSeen, more int64) *event.ItemSeen {
	if more == 0 || len(e.Shelved) == 0 && len(e.Zones) > 0 {
		return e
	}
	t.uses[tagsShifted]++
	shifted := *e
	shifted.Zones = shiftTags(e.Zones, more)
	return &shifted
}

// shiftTags adds tags to the fullest zone, or takes them from the fullest ones.
func shiftTags(zones []event.ZoneTags, more int64) []event.ZoneTags {
	zones = slices.Clone(zones)
	if len(zones) == 0 {
		zones = []event.ZoneTags{{}}
	}
	slices.SortStableFunc(zones, func(a, b event.ZoneTags) int { return cmp.Compare(b.Tags, a.Tags) })
	for i := range zones {
		added := max(more, -zones[i].Tags)
		zones[i].Tags += added
		more -= added
	}
	return slices.DeleteFunc(zones, func(z event.ZoneTags) bool { return z.Tags == 0 })
}
