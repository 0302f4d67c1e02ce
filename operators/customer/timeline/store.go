// Package timeline keeps the newest [MaxFacts] facts of each identifier, with each line of a shipment as one.
//
// They are stored as they came, in blocks and then in the journal of its [profile.History], and are sorted when they are read.
//
// Start at [Store], then [Build].
package timeline

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/customer/purchaselog"
	"anabranch.dev/operators/event"
)

// MaxFacts is the length of a timeline.
//
// Limit (customers): Facts in the timeline of one identifier.
// Beyond (forgets timeline_facts): The oldest facts are dropped.
const MaxFacts = 100

// Store keeps the facts that have left an identifier's journal, for as long as its timeline needs them.
// Their purchases then go on to its log.
type Store struct {
	Blocks operators.Table[profile.FactBlock]
	Log    *purchaselog.Store
}

const (
	trimmedLines   = 3 * MaxFacts / 2 // in blocks, above which old blocks are deleted
	maxSealedLines = 3 * MaxFacts     // above which the blocks are rewritten, if that has not helped
	usualBlocks    = 32               // of a full timeline
	// No limit: a block has at least one line, and the blocks are rewritten at half as many.
	MaxBlocks = 2 * maxSealedLines
)

// AppendBlock stores a block after the others.
func (s *Store) AppendBlock(c operators.Context, key string, h *profile.History, b *profile.FactBlock) {
	s.Blocks.Put(c, blockRow(key, h.NextBlock), b)
	h.NextBlock, h.SealedLines = h.NextBlock+1, h.SealedLines+b.Lines
}

func blockRow(key string, number int64) string {
	return operators.RowKey(key, operators.RowNumber(uint64(number)))
}

// StoreLines appends facts in new blocks.
func (s *Store) StoreLines(c operators.Context, key string, h *profile.History, lines []event.Fact, areLogged bool) {
	for _, block := range profile.PackBlocks(lines) {
		block.IsLogged = areLogged
		s.AppendBlock(c, key, h, block)
	}
}

// TrimBlocks deletes the blocks that are older than a full timeline. Facts that came out of order
// can keep all of them; then only the newest facts are kept. With keepsPurchases, those that leave go to the log.
func (s *Store) TrimBlocks(c operators.Context, key string, h *profile.History, keepsPurchases bool) {
	if h.SealedLines <= trimmedLines {
		return
	}
	rows, blocks := make([]string, 0, usualBlocks), make([]*profile.FactBlock, 0, usualBlocks)
	s.Blocks.Each(c, operators.RowKey(key), func(row string, b *profile.FactBlock) {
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
		if newer < MaxFacts {
			continue
		}
		if keepsPurchases {
			for ; logged < i; logged++ { // those that stay go first, so that no refund overtakes its purchase
				s.logStayingBlock(c, key, rows[logged], blocks[logged])
			}
			s.logPurchases(c, key, b)
			logged++
		}
		s.Blocks.Delete(c, rows[i])
		h.SealedLines -= b.Lines
	}
	if h.SealedLines > maxSealedLines {
		s.rewriteBlocks(c, key, h, keepsPurchases)
	}
}

// rewriteBlocks keeps only the newest facts. It mixes those of all blocks, so the log gets the purchases of all or of none.
func (s *Store) rewriteBlocks(c operators.Context, key string, h *profile.History, keepsPurchases bool) {
	blocks := s.TakeBlocks(c, key)
	areLogged := keepsPurchases || slices.ContainsFunc(blocks, func(b profile.FactBlock) bool { return b.IsLogged })
	var facts []event.Fact
	for i := range blocks {
		facts = profile.AppendFacts(facts, blocks[i].Facts)
		if areLogged {
			s.logPurchases(c, key, &blocks[i])
		}
	}
	h.SealedLines = 0
	s.StoreLines(c, key, h, ListNewestLines(facts), areLogged)
}

func (s *Store) logPurchases(c operators.Context, key string, b *profile.FactBlock) {
	if !b.IsLogged {
		s.Log.KeepPurchases(c, key, b.Facts)
	}
}

func (s *Store) logStayingBlock(c operators.Context, key, row string, b *profile.FactBlock) {
	if !b.IsLogged {
		s.Log.KeepPurchases(c, key, b.Facts)
		marked := *b
		marked.IsLogged = true
		s.Blocks.Put(c, row, &marked)
	}
}

// AppendKeptFacts appends an identifier's facts that have left its journal and are still known, each once.
func (s *Store) AppendKeptFacts(r operators.Reader, facts []event.Fact, key string) []event.Fact {
	facts = s.Log.AppendFacts(r, facts, key)
	s.Blocks.Each(r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		more := profile.AppendFacts(nil, b.Facts)
		facts = append(facts, slices.DeleteFunc(more, func(f event.Fact) bool { return b.IsLogged && profile.IsPurchaseOrRefund(&f) })...)
	})
	return facts
}

// ReadBlocks returns the facts in an identifier's blocks, in the order in which they were stored.
func (s *Store) ReadBlocks(r operators.Reader, key string) (facts []event.Fact) {
	s.Blocks.Each(r, operators.RowKey(key), func(_ string, b *profile.FactBlock) {
		facts = profile.AppendFacts(facts, b.Facts)
	})
	return facts
}

// TakeBlocks deletes and returns an identifier's blocks.
func (s *Store) TakeBlocks(c operators.Context, key string) []profile.FactBlock {
	return s.Blocks.TakePrefix(c, operators.RowKey(key))
}

// StoreBlocks stores what TakeBlocks has returned, numbered from 0.
func (s *Store) StoreBlocks(c operators.Context, key string, blocks []profile.FactBlock) {
	for i, b := range blocks {
		s.Blocks.Set(c, blockRow(key, int64(i)), b)
	}
}
