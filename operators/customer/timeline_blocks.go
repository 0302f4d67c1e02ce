package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// MaxTimeline is the length of a timeline: the newest facts of an identifier, with each line of a shipment as one.
// Facts are stored as they came, in blocks and then in the journal of the identifier's [profile.History], and are
// sorted when they are read.
//
// Limit (customers): Profile events in one identifier's timeline.
// Beyond (forgets timeline_facts): The oldest events are dropped.
const MaxTimeline = 100

// blockStore keeps the facts that have left an identifier's journal, for as long as its timeline needs them.
// Their purchases then go on to its log.
type blockStore struct {
	blocks operators.Table[profile.FactBlock]
	log    *PurchaseLog
}

const (
	trimmedLines   = 3 * MaxTimeline / 2 // in blocks, above which old blocks are deleted
	maxSealedLines = 3 * MaxTimeline     // above which the blocks are rewritten, if that has not helped
	usualBlocks    = 32                  // of a full timeline
	// No limit: a block has at least one line, and the blocks are rewritten at half as many.
	maxFactBlocks = 2 * maxSealedLines
)

// appendBlock stores a block after the others.
func (s *blockStore) appendBlock(c operators.Context, key string, h *profile.History, b *profile.FactBlock) {
	s.blocks.Put(c, blockRow(key, h.NextBlock), b)
	h.NextBlock, h.SealedLines = h.NextBlock+1, h.SealedLines+b.Lines
}

func blockRow(key string, number int64) string {
	return operators.RowKey(key, operators.RowNumber(uint64(number)))
}

// storeLines appends facts in new blocks.
func (s *blockStore) storeLines(c operators.Context, key string, h *profile.History, lines []event.Fact, areLogged bool) {
	for _, block := range profile.PackBlocks(lines) {
		block.IsLogged = areLogged
		s.appendBlock(c, key, h, block)
	}
}

// trimBlocks deletes the blocks that are older than a full timeline. Facts that came out of order
// can keep all of them; then only the newest facts are kept. With keepsPurchases, those that leave go to the log.
func (s *blockStore) trimBlocks(c operators.Context, key string, h *profile.History, keepsPurchases bool) {
	if h.SealedLines <= trimmedLines {
		return
	}
	rows, blocks := make([]string, 0, usualBlocks), make([]*profile.FactBlock, 0, usualBlocks)
	s.blocks.Each(c, operators.RowKey(key), func(row string, b *profile.FactBlock) {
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
		if keepsPurchases {
			for ; logged < i; logged++ { // those that stay go first, so that no refund overtakes its purchase
				s.logStayingBlock(c, key, rows[logged], blocks[logged])
			}
			s.logPurchases(c, key, b)
			logged++
		}
		s.blocks.Delete(c, rows[i])
		h.SealedLines -= b.Lines
	}
	if h.SealedLines > maxSealedLines {
		s.rewriteBlocks(c, key, h, keepsPurchases)
	}
}

// rewriteBlocks keeps only the newest facts. It mixes those of all blocks, so the log gets the purchases of all or of none.
func (s *blockStore) rewriteBlocks(c operators.Context, key string, h *profile.History, keepsPurchases bool) {
	blocks := s.takeBlocks(c, key)
	areLogged := keepsPurchases || slices.ContainsFunc(blocks, func(b profile.FactBlock) bool { return b.IsLogged })
	var facts []event.Fact
	for i := range blocks {
		facts = profile.AppendFacts(facts, blocks[i].Facts)
		if areLogged {
			s.logPurchases(c, key, &blocks[i])
		}
	}
	h.SealedLines = 0
	s.storeLines(c, key, h, listNewestLines(facts), areLogged)
}

func (s *blockStore) logPurchases(c operators.Context, key string, b *profile.FactBlock) {
	if !b.IsLogged {
		s.log.KeepPurchases(c, key, b.Facts)
	}
}

func (s *blockStore) logStayingBlock(c operators.Context, key, row string, b *profile.FactBlock) {
	if !b.IsLogged {
		s.log.KeepPurchases(c, key, b.Facts)
		marked := *b
		marked.IsLogged = true
		s.blocks.Put(c, row, &marked)
	}
}

// appendKeptFacts appends an identifier's facts that have left its journal and are still known, each once.
func (s *blockStore) appendKeptFacts(r operators.Reader, facts []event.Fact, key string) []event.Fact {
	facts = s.log.AppendFacts(r, facts, key)
	s.blocks.Each(r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		more := profile.AppendFacts(nil, b.Facts)
		facts = append(facts, slices.DeleteFunc(more, func(f event.Fact) bool { return b.IsLogged && profile.IsPurchaseOrRefund(&f) })...)
	})
	return facts
}

// readBlocks returns the facts in an identifier's blocks, in the order in which they were stored.
func (s *blockStore) readBlocks(r operators.Reader, key string) (facts []event.Fact) {
	s.blocks.Each(r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		facts = profile.AppendFacts(facts, b.Facts)
	})
	return facts
}

// takeBlocks deletes and returns an identifier's blocks.
func (s *blockStore) takeBlocks(c operators.Context, key string) []profile.FactBlock {
	return s.blocks.TakePrefix(c, operators.RowKey(key))
}

// storeBlocks stores what takeBlocks has returned, numbered from 0.
func (s *blockStore) storeBlocks(c operators.Context, key string, blocks []profile.FactBlock) {
	for i, b := range blocks {
		s.blocks.Set(c, blockRow(key, int64(i)), b)
	}
}
