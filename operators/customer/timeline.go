package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/customer/purchaselog"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An identifier's timeline is its newest [MaxTimeline] facts, with each line of a shipment as one. They are
// stored as they came, in blocks and then in the journal of its [profile.History], and are sorted when they are read.

// blockStore keeps the facts that have left an identifier's journal, for as long as its timeline needs them.
// Their purchases then go on to its log.
type blockStore struct {
	*call
	policies *homePolicies
	log      *purchaselog.Store

	blocks operators.Table[profile.FactBlock]
}

const (
	trimmedLines   = 3 * MaxTimeline / 2 // in blocks, above which old blocks are deleted
	maxSealedLines = 3 * MaxTimeline     // above which the blocks are rewritten, if that has not helped
	usualBlocks    = 32                  // of a full timeline
	// No limit: a block has at least one line, and the blocks are rewritten at half as many.
	maxFactBlocks = 2 * maxSealedLines
)

func (bs *blockStore) appendBlock(key string, h *profile.History, b *profile.FactBlock) {
	bs.blocks.Put(bs.c, blockRow(key, h.NextBlock), b)
	h.NextBlock, h.SealedLines = h.NextBlock+1, h.SealedLines+b.Lines
}

func blockRow(key string, number int64) string {
	return operators.RowKey(key, operators.RowNumber(uint64(number)))
}

// storeLines appends facts in new blocks.
func (bs *blockStore) storeLines(key string, h *profile.History, lines []event.Fact, areLogged bool) {
	for _, block := range profile.PackBlocks(lines) {
		block.IsLogged = areLogged
		bs.appendBlock(key, h, block)
	}
}

// trimTimeline deletes the blocks that are older than a full timeline. Facts that came out of order
// can keep all of them; then only the newest facts are kept.
func (bs *blockStore) trimTimeline(key string, h *profile.History) {
	if h.SealedLines <= trimmedLines {
		return
	}
	rows, blocks := make([]string, 0, usualBlocks), make([]*profile.FactBlock, 0, usualBlocks)
	bs.blocks.Each(bs.c, operators.RowKey(key), func(row string, b *profile.FactBlock) {
		rows, blocks = append(rows, row), append(blocks, b)
	})
	logged := 0 // blocks
	for i, b := range blocks {
		newer := int64(0)
		for _, other := range blocks {
			if other.Oldest > b.Newest {
				newer += other.Lines
			}
		}
		if newer < MaxTimeline {
			continue
		}
		if bs.keepsPurchases() {
			for ; logged < i; logged++ { // those that stay go first, so that no refund overtakes its purchase
				bs.logStayingBlock(key, rows[logged], blocks[logged])
			}
			bs.logPurchases(key, b)
			logged++
		}
		bs.blocks.Delete(bs.c, rows[i])
		h.SealedLines -= b.Lines
	}
	if h.SealedLines > maxSealedLines {
		bs.rewriteBlocks(key, h)
	}
}

// rewriteBlocks keeps only the newest facts. It mixes those of all blocks, so the log gets the purchases of all or of none.
func (bs *blockStore) rewriteBlocks(key string, h *profile.History) {
	blocks := bs.takeBlocks(key)
	areLogged := bs.keepsPurchases() || slices.ContainsFunc(blocks, func(b profile.FactBlock) bool { return b.IsLogged })
	var facts []event.Fact
	for i := range blocks {
		facts = profile.AppendFacts(facts, blocks[i].Facts)
		if areLogged {
			bs.logPurchases(key, &blocks[i])
		}
	}
	h.SealedLines = 0
	bs.storeLines(key, h, newestLines(facts), areLogged)
}

// keepsPurchases reports whether those that leave a timeline in this call go to its log. An import would otherwise push
// out most of what it brings.
func (bs *blockStore) keepsPurchases() bool {
	return bs.c.Level() >= feature.PurchaseLog && (bs.policies.countsSales || operators.IsImport(bs.c))
}

func (bs *blockStore) logPurchases(key string, b *profile.FactBlock) {
	if !b.IsLogged {
		bs.log.KeepPurchases(bs.c, key, b.Facts)
	}
}

func (bs *blockStore) logStayingBlock(key, row string, b *profile.FactBlock) {
	if !b.IsLogged {
		bs.log.KeepPurchases(bs.c, key, b.Facts)
		marked := *b
		marked.IsLogged = true
		bs.blocks.Put(bs.c, row, &marked)
	}
}

// appendKeptFacts appends an identifier's facts that have left its journal and are still known, each once.
func (bs *blockStore) appendKeptFacts(facts []event.Fact, key string) []event.Fact {
	facts = bs.log.AppendFacts(bs.r, facts, key)
	bs.blocks.Each(bs.r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		more := profile.AppendFacts(nil, b.Facts)
		facts = append(facts, slices.DeleteFunc(more, func(f event.Fact) bool { return b.IsLogged && profile.IsPurchaseOrRefund(&f) })...)
	})
	return facts
}

// readBlocks returns the facts in an identifier's blocks, in the order in which they were stored.
func (bs *blockStore) readBlocks(key string) (facts []event.Fact) {
	bs.blocks.Each(bs.r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		facts = profile.AppendFacts(facts, b.Facts)
	})
	return facts
}

func (bs *blockStore) takeBlocks(key string) []profile.FactBlock {
	return bs.blocks.TakePrefix(bs.c, operators.RowKey(key))
}

// storeBlocks stores what takeBlocks has returned, numbered from 0.
func (bs *blockStore) storeBlocks(key string, blocks []profile.FactBlock) {
	for i, b := range blocks {
		bs.blocks.Set(bs.c, blockRow(key, int64(i)), b)
	}
}

// newestLines splits joined facts and returns the newest [MaxTimeline] facts, in the order of
// [factRow]. Of two with the same row the first stays.
func newestLines(facts []event.Fact) (lines []event.Fact) {
	for i := range facts {
		lines = slices.AppendSeq(lines, facts[i].Lines)
	}
	compare := func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(uint64(a.Time), uint64(b.Time)), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID),
			cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.SKU, b.SKU))
	}
	slices.SortStableFunc(lines, compare)
	lines = slices.CompactFunc(lines, func(a, b event.Fact) bool { return compare(a, b) == 0 })
	return lines[max(0, len(lines)-MaxTimeline):]
}

// endKinds maps the fact that begins a stay to those that describe the whole stay.
var endKinds = map[string][]string{
	event.FactVisitStarted:    {event.FactVisitEnded, event.FactVisitWithdrawn},
	event.FactZoneEntered:     {event.FactZoneLeft},
	event.FactDistrictEntered: {event.FactDistrictLeft, event.FactDistrictWithdrawn},
}

// visitSlack is how far other evidence of a visit may lie outside what beacons show.
const visitSlack = 5 * state.Minute

// buildTimeline returns the newest facts, newest first, with each stay only once.
func buildTimeline(facts []event.Fact) []event.Fact {
	slices.SortStableFunc(facts, func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID))
	})
	var stays []event.Fact
	for i := range facts {
		if facts[i].Until != 0 {
			stays = append(stays, facts[i])
		}
	}
	shown := facts[:0]
	for i := 0; i < len(facts) && len(shown) < MaxTimeline; i++ {
		if !slices.ContainsFunc(stays, func(stay event.Fact) bool { return isCoveredBy(&facts[i], &stay) }) {
			shown = append(shown, facts[i])
		}
	}
	return shown
}

// isCoveredBy reports whether a fact adds nothing to a completed stay.
func isCoveredBy(f, stay *event.Fact) bool {
	if f.Location != stay.Location || f.Zone != stay.Zone || f.District != stay.District {
		return false
	}
	if whole := endKinds[f.Kind]; whole != nil && f.Reason == "" {
		return slices.Contains(whole, stay.Kind) && f.Time >= stay.Time && f.Time <= stay.Until
	}
	// Other evidence of a visit (it has a Reason) is covered by the beacons' account of it.
	visit := f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
	return visit && f.Reason != "" && stay.Kind == event.FactVisitEnded &&
		(stay.Reason == "" || f.Kind == event.FactVisitStarted) &&
		f.Time >= stay.Time-visitSlack && max(f.Time, f.Until) <= stay.Until+visitSlack
}
