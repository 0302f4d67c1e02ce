package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/fixed"
	"anabranch.dev/state"
)

// This file weighs what a session has read against the session's read rate and the earlier counts; see misses.go.

// usualMissRate stands for the rate of a session that has no new shortfall of the SKU, and so never tells it the real one.
// It weighs that count's repeated misses, and says how much of a surplus the count may have missed.
const usualMissRate = state.One / 20

// balanceCount is one balance's part of a session, before anything is stored.
type balanceCount struct {
	*Balance
	book     int64
	exposed  int64 // the book's units in the session's zones
	lent     int64 // the pool's units that lie in zones without a pool; negative for the balance of those zones
	believed int64 // the gap before the session
	read     int64 // the gap if every unread tag were missing
	judged   int64 // the gap that the counts prove
	counts   pastCounts
	tags     CountedTags
	repeated tagHistory // see [pastCounts.findMissing]
	isFull   bool
}

// weighSession answers a session. If the SKU is short of tags, it changes nothing until the session knows its miss rate.
func (v *comparison) weighSession(e *event.ItemCounted) *event.ItemCompared {
	before, gaps := v.measureGaps(e)
	parts, zones := make([]balanceCount, len(gaps)), v.listZones()
	var reads []event.ZoneReads
	isShort := false
	for i := range parts {
		p := &parts[i]
		p.Balance = &v.Balances[i]
		_, p.book = v.sumBook(p.Balance)
		gaps[i] = max(gaps[i], -p.book)
	}
	// A unit that was read outside its pool's zones is neither a miss nor a surplus.
	believed, read := coverPools(before), coverPools(gaps)
	for i := range parts {
		p := &parts[i]
		p.believed, p.read, p.lent = believed[i], read[i], read[i]-gaps[i]
		v.addCount(p, e)
		reads = append(reads, p.listReads(e, zones)...)
		isShort = isShort || p.read < min(0, p.believed)
	}
	if isShort && e.MissRate == 0 {
		return &event.ItemCompared{Item: event.ShelfItem{SKU: e.SKU}, Reads: reads, Deferred: e}
	}

	presumed := *e
	for i := range parts {
		p := &parts[i]
		p.judged = p.judgeGap()
		p.Surplus = p.judgeDoubled(&e.Scope)
		p.settleTaken(e)
		gaps[i] = p.judged - p.lent
		p.Unconfirmed = max(0, p.judged-p.counts[0].Gap)
		for _, lost := range spreadMisses(e, zones, p.Pool, p.judged-p.read) {
			presumed.Zones = event.AddTags(slices.Clone(presumed.Zones), lost)
			p.Lost = cmp.Or(lost.Zone, p.Lost)
		}
		v.storeTags(p)
	}
	answer := v.applyGaps(&presumed, before, gaps)
	v.describeUnconfirmed(&answer.Item, e, parts)
	answer.Reads = reads
	if v.bookSurplus(e) {
		answer.Booked = true
		v.dropBookedFindings()
	}
	return answer
}

// addCount puts the session before a balance's earlier counts, and corrects those.
func (v *comparison) addCount(p *balanceCount, e *event.ItemCounted) {
	first, _ := sightingsOf(e)
	_, deficit := v.sumDeficit(p.Balance)
	count := PastCount{Session: event.HashContent(nil, e.Scope.Session), Sighted: first, Gap: p.read + deficit,
		Deficit: deficit, Came: max(0, p.lent), MissRate: cmp.Or(e.MissRate, usualMissRate)}
	earlier := pastCounts(p.History)
	tags, _ := v.tx.o.countedTags.Get(v.tx.c, operators.RowKey(v.location, p.Pool))
	if len(earlier) > 0 && earlier[0].Session == count.Session { // as when the product of a GTIN has arrived since
		earlier, tags = earlier[1:], tags.dropNewest()
	}
	p.isFull = e.Scope.CoversPool(p.Pool)
	if !p.isFull {
		count.Zones = event.HashContent(nil, slices.Sorted(slices.Values(e.Scope.Zones))...)
	}
	p.counts = slices.Concat(pastCounts{count}, earlier[:min(len(earlier), maxPastCounts-1)])
	if len(earlier) > 0 {
		p.counts[1].Left += p.Left
		if p.believed < 0 { // fixed readers or an exit may have shown a loss since
			p.counts[1].Gap = min(p.counts[1].Gap, p.believed)
		}
	}

	if hashes, isComplete := findHashes(e, p.Pool); isComplete {
		p.tags = tags.addCount(hashes, count.Zones, p.counts[1:])
		p.repeated = p.findRepeated(&e.Scope)
	}
	p.exposed = p.book
	switch {
	case p.isFull:
	case p.read < p.believed || e.Scope.CoversZone(p.Lost):
		p.exposed = min(p.book, sumPool(e.Zones, p.Pool)+max(0, -p.read))
	case len(earlier) > 0: // it has not looked where units are lacking
		p.counts[0].Gap, p.counts[0].IsElsewhere = min(p.read, p.counts[1].Gap), true
	}
}

// findHashes returns the tags that a session has read in a pool's zones, and whether those are all.
func findHashes(e *event.ItemCounted, pool string) (hashes []byte, isComplete bool) {
	if i := slices.IndexFunc(e.Hashes, func(h event.PoolHashes) bool { return h.Pool == pool }); i >= 0 {
		hashes = e.Hashes[i].Hashes
	}
	return hashes, int64(event.CountTagHashes(hashes)) == sumPool(e.Zones, pool)
}

// findRepeated returns the earlier counts that the session repeats: those of the same zones, and a full count just before
// it, if the session includes the zone where that count missed tags.
func (p *balanceCount) findRepeated(s *event.CountScope) (repeated tagHistory) {
	for i := 1; i < len(p.counts); i++ {
		zones := p.counts[i].Zones
		if zones == p.counts[0].Zones || i == 1 && zones == 0 && s.CoversZone(p.Lost) {
			repeated |= 1 << i
		}
	}
	return repeated
}

// listReads says how many of the units that the previous count had found the session has missed, and where.
func (p *balanceCount) listReads(e *event.ItemCounted, zones []event.ZoneTags) (reads []event.ZoneReads) {
	expected := min(0, p.believed)
	if len(p.counts) > 1 {
		expected = min(p.counts[1].Gap, p.believed)
	}
	for _, z := range e.Zones {
		if z.Pool == p.Pool {
			reads = append(reads, event.ZoneReads{Zone: z.Zone, Expected: z.Tags})
		}
	}
	for _, lost := range spreadMisses(e, zones, p.Pool, expected-p.read) {
		i := slices.IndexFunc(reads, func(r event.ZoneReads) bool { return r.Zone == lost.Zone })
		if i < 0 {
			i, reads = len(reads), append(reads, event.ZoneReads{Zone: lost.Zone})
		}
		reads[i].Expected += lost.Tags
		reads[i].Missed += lost.Tags
	}
	return reads
}

// spreadMisses assigns missed units to the zones in which a session has read fewer tags than were there, and the rest to
// no zone.
func spreadMisses(e *event.ItemCounted, zones []event.ZoneTags, pool string, units int64) (missed []event.ZoneTags) {
	for _, z := range zones {
		read, _ := findZone(e.Zones, z)
		z.Tags = min(z.Tags-read, units)
		if z.Tags > 0 && z.Pool == pool && z.Zone != "" && e.Scope.CoversZone(z.Zone) {
			missed, units = append(missed, z), units-z.Tags
		}
	}
	if units > 0 {
		missed = append(missed, event.ZoneTags{Pool: pool, Tags: units})
	}
	return missed
}

// judgeGap stores the balance's counts, and returns the gap that they prove.
func (p *balanceCount) judgeGap() int64 {
	p.History, p.Left = p.counts, 0
	if missing := p.counts.findMissing(p.exposed, max(0, -p.believed), p.repeated); missing > 0 {
		return -missing
	}
	// A surplus that was believed outlasts a few misses, or it would be alerted again and again.
	return max(0, p.read, min(p.believed, p.counts.findSurplus()))
}

func (v *comparison) storeTags(p *balanceCount) {
	row := operators.RowKey(v.location, p.Pool)
	if p.tags.count() == 0 {
		v.tx.o.countedTags.Delete(v.tx.c, row)
		return
	}
	v.tx.o.countedTags.Set(v.tx.c, row, p.tags)
}

// describeUnconfirmed makes a session's item show what was read, and list the units to look for.
func (v *comparison) describeUnconfirmed(item *event.ShelfItem, e *event.ItemCounted, parts []balanceCount) {
	item.Zones, item.Seen = e.Zones, event.SumTags(e.Zones)
	for i := range parts {
		p := &parts[i]
		units := min(0, p.judged) - p.read
		if units <= 0 {
			continue
		}
		at := slices.IndexFunc(item.Differences, func(d event.Difference) bool {
			return d.Kind == event.DifferenceMissing && d.Pool == p.Pool
		})
		if at < 0 {
			at = len(item.Differences)
			item.Differences = append(item.Differences, event.Difference{Kind: event.DifferenceMissing, SKU: item.SKU,
				GTIN: item.GTIN, Pool: p.Pool, Zone: cmp.Or(p.Lost, findFullest(e.Zones, p.Pool).Zone), Expected: p.book, Found: p.book})
		}
		d := &item.Differences[at]
		d.Units, d.Found, d.Unconfirmed = d.Units+units, d.Found-units, units
	}
}

// bookSurplus adds a confirmed surplus to the book, so that it can be promised. If as much is missing later, the surplus
// was probably a delivery that has been recorded since, and it is taken back.
func (v *comparison) bookSurplus(e *event.ItemCounted) (isBooked bool) {
	if v.policy.Book != event.BookSurplus || !v.mayBook(event.BookSurplus) {
		return false
	}
	_, at := sightingsOf(e)
	gaps := make([]int64, len(v.Balances))
	for i := range v.Balances {
		gaps[i] = v.Balances[i].Gap
	}
	for i, gap := range coverPools(gaps) {
		b := &v.Balances[i]
		if gap != b.Gap || !e.Scope.CoversPool(b.Pool) { // its units may belong to another pool
			continue
		}
		units := max(gap, -b.Added)
		_, deficit := v.sumDeficit(b)
		if gap >= 0 {
			// The newest count may have missed some of it, but no more than is usual. More may be a loss since.
			_, book := v.sumBook(b)
			usualMisses := fixed.MulDiv(book, b.History[0].MissRate, state.One)
			units = max(0, min(pastCounts(b.History).findSurplus(), b.History[0].Gap+usualMisses))
			b.Gap = max(b.Gap, units-deficit)
		}
		if units < 0 || units >= max(1, deficit) { // a booking ends the whole deficit
			v.bookGap(b, units-deficit, at, e.Scope.Session)
			b.Added, isBooked = b.Added+units, true
		}
	}
	return isBooked
}
