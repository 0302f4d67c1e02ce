package profile

import "anabranch.dev/operators/event"

// Below feature.CustomerHistory a partial is a row as it is. From feature.GoodsJournal on its goods are
// a second row, the base, and a fact only appends to a short journal in the partial. A partial from
// below that level, or from a handover, holds its goods inline until its next fact.

// maxJournaled is how many entries such a journal has. Even with the longest names they fit where the lists did.
const maxJournaled = 8

func countEntries(journal ...Goods) (n int) {
	for i := range journal {
		n += max(len(journal[i].SKUs), len(journal[i].Categories))
	}
	return n
}

// applyJournal returns g with the entries added in order. It modifies neither.
func (g Goods) applyJournal(journal ...Goods) Goods {
	if n := countEntries(journal...); n > 0 {
		g.SKUs, g.Categories = cloneToGrow(g.SKUs, n), cloneToGrow(g.Categories, len(journal[0].Categories))
		for _, more := range journal {
			g.MergeGoods(more)
			g.trimToLimits(new(Forgotten))
		}
	}
	return g
}

// journaledGoods are the goods of one identifier as they are stored.
type journaledGoods struct {
	base    Goods
	journal []Goods
}

func (j journaledGoods) replayJournal() Goods { return j.base.applyJournal(j.journal...) }

// JournalFact is [PartialProfile.AddFact], except that the fact's goods go to the journal.
func (p *PartialProfile) JournalFact(f *event.Fact, r *ValueRules) {
	more := p.addToCopy(f, r)
	if countEntries(more) > 0 {
		p.Journal = append(cloneToGrow(p.Journal, 1), more)
	}
}

// HasFullJournal reports whether the journal is due to be folded into the base.
func (p *PartialProfile) HasFullJournal() bool { return countEntries(p.Journal...) > maxJournaled }

// HasInlineGoods reports whether p holds its base itself.
func (p *PartialProfile) HasInlineGoods() bool { return countEntries(p.InlineGoods()) > 0 }

// ReplayJournal returns a base with the journal added to it. It modifies neither.
func (p *PartialProfile) ReplayJournal(base Goods) Goods { return base.applyJournal(p.Journal...) }
