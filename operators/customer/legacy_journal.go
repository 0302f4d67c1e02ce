package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// Below [historyLevel] an identifier's partial is a row as it is. Its goods are a separate row, the base,
// and a fact only appends to a short journal in the partial. A partial from below journalLevel or from a
// handover holds the lists itself until its next fact.

const (
	journalLevel = 3 // the feature level from which partials have a journal
	maxJournaled = 8 // entries; even with the longest names they fit where the lists did
)

func countEntries(journal ...Goods) (n int) {
	for i := range journal {
		n += max(len(journal[i].SKUs), len(journal[i].Categories))
	}
	return n
}

// applyJournal returns g with the entries added in order. It modifies neither.
func (g Goods) applyJournal(journal ...Goods) Goods {
	if n := countEntries(journal...); n > 0 {
		g = Goods{cloneToGrow(g.SKUs, n), cloneToGrow(g.Categories, len(journal[0].Categories))}
		for _, more := range journal {
			g = Goods{mergeInto(g.SKUs, more.SKUs), mergeInto(g.Categories, more.Categories)}
			g.trimToLimits()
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

func (v *view) readLegacyGoods(key string, part *PartialProfile) journaledGoods {
	base := part.inlineGoods()
	if countEntries(base) == 0 {
		base, _ = v.o.goods.Get(v.r, key)
	}
	return journaledGoods{base, part.Journal}
}

// addLegacyFact is addToHistory below [historyLevel].
func (tx *txn) addLegacyFact(key string, m *Member, f *event.Fact) {
	part, _ := tx.o.partials.Get(tx.c, key)
	if isActivity(f) {
		tx.addLegacyTimelineRow(key, m, &part, f)
	}
	if more := part.addToCopy(f, tx.rules); countEntries(more) > 0 {
		part.Journal = append(cloneToGrow(part.Journal, 1), more)
	}
	switch {
	case tx.c.Level() < journalLevel:
		part.setGoods(part.inlineGoods().applyJournal(part.Journal...))
	case countEntries(part.Journal...) > maxJournaled || countEntries(part.inlineGoods()) > 0:
		tx.o.goods.Set(tx.c, key, tx.readLegacyGoods(key, &part).replayJournal())
		part.setGoods(Goods{})
	}
	tx.o.partials.Put(tx.c, key, &part)
}

func (v *view) wholeLegacyPartial(key string) *PartialProfile {
	part, _ := v.o.partials.Get(v.r, key)
	part.setGoods(v.readLegacyGoods(key, &part).replayJournal())
	return &part
}

// convertLegacyRows replaces an identifier's partial, goods and timeline by a history, which the caller must store.
func (tx *txn) convertLegacyRows(key string) (h History) {
	part := tx.wholeLegacyPartial(key)
	tx.deleteLegacyPartial(key)
	tx.storeGoods(key, new(part.inlineGoods()))
	tx.storeLines(key, &h, newestLines(takeRows(tx.c, tx.o.timeline, hold.Key(key))))
	h.Partial = string(part.pack(nil))
	return h
}

func (tx *txn) deleteLegacyPartial(key string) {
	tx.o.partials.Delete(tx.c, key)
	tx.o.goods.Delete(tx.c, key)
}

// takeLegacyRows deletes and hands over an identifier's partial, goods and timeline.
func (tx *txn) takeLegacyRows(p *HandedMember) {
	p.Partial = *tx.wholeLegacyPartial(p.Identifier)
	p.Member.TimelineRows, p.Partial.TimelineRows = p.Member.TimelineRows+p.Partial.TimelineRows, 0
	p.Timeline = takeRows(tx.c, tx.o.timeline, hold.Key(p.Identifier))
	tx.deleteLegacyPartial(p.Identifier)
}

func (o *Operator) storeLegacyRows(c operators.Context, p *HandedMember) {
	o.partials.Set(c, p.Identifier, p.Partial)
	for i := range p.Timeline {
		o.timeline.Set(c, factRow(p.Identifier, &p.Timeline[i]), p.Timeline[i])
	}
}
