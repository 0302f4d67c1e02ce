package customer

import "anabranch.dev/operators/event"

// SKUs and categories are most of a profile's bytes, and no value depends on them. So a home
// keeps them in a row of their own, the base, and a fact only adds its entries to a short
// journal in the partial. Replaying that gives what adding each fact at once would have. A
// partial that was written before that, or handed over, has the lists itself until its next fact.

const (
	journalLevel = 3 // the feature level from which partials have a journal
	maxJournaled = 8 // SKUs, and categories: with the longest names they fit where the lists did
)

// Goods is what a person did about SKUs and categories.
type Goods struct {
	SKUs       []SKU      `v:"skus"`
	Categories []Category `v:"categories"`
}

func (p *Partial) goods() Goods { return Goods{p.SKUs, p.Categories} }

func (p *Partial) setGoods(g Goods) { p.SKUs, p.Categories, p.Journal = g.SKUs, g.Categories, nil }

func (g *Goods) bound() {
	g.SKUs, g.Categories = keepWithin(g.SKUs, maxSKUs), keepWithin(g.Categories, maxCategories)
}

func countEntries(journal ...Goods) (n int) {
	for i := range journal {
		n += max(len(journal[i].SKUs), len(journal[i].Categories))
	}
	return n
}

// replay returns the goods with those of some facts added one by one. It changes none of them.
func (g Goods) replay(journal ...Goods) Goods {
	if n := countEntries(journal...); n > 0 {
		g = Goods{cloneToGrow(g.SKUs, n), cloneToGrow(g.Categories, len(journal[0].Categories))}
		for _, more := range journal {
			g = Goods{mergeInto(g.SKUs, more.SKUs), mergeInto(g.Categories, more.Categories)}
			g.bound()
		}
	}
	return g
}

// journaledGoods are the goods of one identifier as they are stored.
type journaledGoods struct {
	base    Goods
	journal []Goods
}

func (j journaledGoods) replay() Goods { return j.base.replay(j.journal...) }

func (v *view) readGoods(key string, part *Partial) journaledGoods {
	base := part.goods()
	if countEntries(base) == 0 {
		base, _ = v.o.goods.Get(v.r, key)
	}
	return journaledGoods{base, part.Journal}
}

// wholePartial is an identifier's partial with its goods in it.
func (v *view) wholePartial(key string) *Partial {
	part, _ := v.o.partials.Get(v.r, key)
	part.setGoods(v.readGoods(key, &part).replay())
	return &part
}

// addFact adds a fact to a copy of an identifier's partial, and stores that.
func (h *home) addFact(key string, m *Member, part *Partial, f *event.Fact) {
	if more := part.addHead(f, h.rules); countEntries(more) > 0 {
		part.Journal = append(cloneToGrow(part.Journal, 1), more)
	}
	switch {
	case h.c.Level() < journalLevel:
		part.setGoods(part.goods().replay(part.Journal...))
	case countEntries(part.Journal...) > maxJournaled || countEntries(part.goods()) > 0:
		h.o.goods.Set(h.c, key, h.readGoods(key, part).replay())
		part.setGoods(Goods{})
	}
	h.o.partials.Put(h.c, key, part)
	if h.large != nil {
		var one Partial
		one.Add(f, h.rules)
		h.addToTotal(m.Customer, &one)
	}
}

func (h *home) deletePartial(key string) {
	h.o.partials.Delete(h.c, key)
	h.o.goods.Delete(h.c, key)
}
