package profile

import (
	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// The simple way to store an identifier's facts has three kinds of rows: its partial, its goods, and a
// row for each fact of its timeline. Each fact then rewrites the first two and adds one of the third.
// The goods are most of those bytes, although a fact changes one or two of their entries, and the
// customer's value, which is needed after every fact, does not depend on them.
//
// So a fact changes one row, the [History]. It has the partial without its goods, and a journal to
// which the fact is appended. Whoever needs the goods or the timeline replays the journal onto what is
// stored. A full journal is sealed: it is folded into the [PackedGoods], and becomes a [FactBlock].
//
// These invariants make the result that of the simple way:
//
//   - The partial includes every fact, also those in the journal. Otherwise a valuation would have to replay it.
//   - The packed goods include every sealed fact and none of the journal. Otherwise a fact would count twice, or not at all.
//   - A fact is journaled with the price quintiles of its day. Otherwise the goods would depend on when they are read.
//   - Below feature.KeptInterests a replay trims the goods after every fact. Otherwise they would depend on where
//     journals end, which differs between those levels. From then on it trims once, and so forgets no more.
//
// Unpacking the partial would then be the dearest part of a fact. A [Workspace] avoids most of it by
// keeping the partials that it has packed last. It is not replicated, so it must never decide a result:
// a kept partial is used only if its bytes equal those of the row.

// History is the one row that a fact changes: the partial that values the customer, and a journal of
// the latest facts. Goods and timeline are folded from the journal when they are read, or when it is full.
type History struct {
	Partial     string `v:"partial"`      // see packed.go
	Journal     string `v:"journal"`      // see packed_fact.go
	NextBlock   int64  `v:"next_block"`   // the number of its next [FactBlock]
	SealedLines int64  `v:"sealed_lines"` // in its blocks
}

// MostBytes implements operators.Sized.
func (h *History) MostBytes() int { return len(h.Partial) + len(h.Journal) + 32 }

// PackedGoods is an identifier's [Goods] without those of its journal.
type PackedGoods struct {
	Goods    string `v:"goods"`     // see packed.go
	SKUBytes int64  `v:"sku_bytes"` // see [Goods.countSKUBytes]
}

// fullJournalBytes weighs copying the journal with every fact against rewriting the goods.
const fullJournalBytes = 1024

// NewHistory returns a history that has p without its goods, and no facts in its journal.
func NewHistory(p *PartialProfile) History { return History{Partial: string(p.pack(nil))} }

// HasFullJournal reports whether the journal must be sealed before the history is stored.
func (h *History) HasFullJournal() bool { return len(h.Journal) >= fullJournalBytes }

// AddPartial adds what no fact brings, such as amounts that were converted late. It ignores the goods of more.
func (h *History) AddPartial(more *PartialProfile, r *ValueRules) {
	var p PartialProfile
	p.unpack(h.Partial)
	p.addWithoutGoods(more, r.level, new(Forgotten))
	h.Partial = string(p.pack(nil))
}

// UnpackWithGoods returns the whole partial in memory of its own. stored is the identifier's packed goods, if any.
func (h *History) UnpackWithGoods(stored PackedGoods, r *ValueRules) *PartialProfile {
	part, goods := new(PartialProfile), Goods{}
	part.unpack(h.Partial)
	goods.unpack(stored.Goods)
	goods.addJournal(h.Journal, new(event.Fact), nil, r.level, new(Forgotten))
	part.SetGoods(goods)
	return part
}

// IsActivity reports whether a fact belongs in the timeline. Others have no goods either.
func IsActivity(f *event.Fact) bool {
	return f.Kind != event.FactDescribed && f.Kind != event.FactUnnamed && f.Kind != event.FactTimezoneReported
}

// Workspace is the memory in which histories are unpacked and packed. The zero value is ready.
type Workspace struct {
	Forgotten Forgotten // by AddFact and SealJournal, until the caller resets it

	recent  [recentPartials]*recentPartial // by a hash of the identifier, whose facts come in runs
	other   PartialProfile                 // the last one that was read and was not recent
	ranking rankingBuffers
	packed  packer
}

const recentPartials = 512

// recentPartial is the partial that a fact was last added to.
type recentPartial struct {
	PartialProfile
	packed string // the same; empty while it is being changed
}

func (w *Workspace) findRecent(key string) **recentPartial {
	return &w.recent[xxh3.HashString(key)%recentPartials]
}

// ReadPartial returns the partial of an identifier's history, without its goods. It must not be changed, and
// is valid until the workspace is used again.
func (w *Workspace) ReadPartial(key string, h *History) *PartialProfile {
	if p := *w.findRecent(key); p != nil && p.packed == h.Partial {
		return &p.PartialProfile
	}
	w.other.unpack(h.Partial)
	return &w.other
}

// AddFact journals f in an identifier's history, and adds counted to its partial. That is the same fact with its
// amounts in the home currency.
func (w *Workspace) AddFact(key string, h *History, f, counted *event.Fact, r *ValueRules) {
	recent := w.findRecent(key)
	if *recent == nil {
		*recent = new(recentPartial)
	}
	p := *recent
	if h.Partial == "" {
		p.clear()
	} else if h.Partial != p.packed {
		p.unpack(h.Partial)
	}
	p.packed = "" // after a panic below, p must not pass for any row
	r.delta.setToFact(counted, r.level)
	p.addWithoutGoods(&r.delta, r.level, &w.Forgotten)

	partial := p.pack(w.packed[:0])
	w.packed = append(partial, h.Journal...)
	if IsActivity(f) {
		w.packed = w.packed.addFact(f, r.priceQuintiles(counted))
	}
	if len(w.packed)-len(partial) < fullJournalBytes {
		both := string(w.packed) // one allocation for the two
		h.Partial, h.Journal = both[:len(partial)], both[len(partial):]
	} else { // the journal is about to become a block, which must not keep the partial alive
		h.Partial, h.Journal = string(partial), string(w.packed[len(partial):])
	}
	p.packed = h.Partial
}

// SealJournal empties a history's journal. It returns the stored goods with the journal folded in, or nil if
// there are still none, and the journal's facts as a block.
func (w *Workspace) SealJournal(h *History, stored PackedGoods, r *ValueRules) (*PackedGoods, *FactBlock) {
	b, block := &w.ranking, newFactBlock()
	b.goods.unpack(stored.Goods)
	b.goods.addJournal(h.Journal, &b.fact, block, r.level, &w.Forgotten)
	block.Facts, h.Journal = h.Journal, ""
	if countEntries(b.goods) == 0 {
		return nil, block
	}
	return w.PackGoods(&b.goods), block
}

// PackGoods returns goods as a row.
func (w *Workspace) PackGoods(g *Goods) *PackedGoods {
	w.packed = g.pack(w.packed[:0])
	return &PackedGoods{Goods: string(w.packed), SKUBytes: int64(g.countSKUBytes())}
}

// addJournal adds packed facts in place. It counts them in block, unless that is nil.
func (g *Goods) addJournal(journal string, buffer *event.Fact, block *FactBlock, level uint8, lost *Forgotten) {
	byKind := level >= feature.KeptInterests
	// Trimming counts the bytes of all names. The journal adds no more names than it has bytes, so
	// usually the lower of the two limits is out of reach, and counting entries is enough.
	namesFit := byKind || g.countSKUBytes()+g.countCategoryBytes()+len(journal) <= maxCategories.bytes
	for u := (unpacker{packed: journal}); u.hasMore(); {
		lines, quintiles, _ := u.readFactGoods(buffer)
		if block != nil { // only a seal drops them for good
			lost.CartChanges += g.countFullCarts(buffer)
		}
		g.addFact(buffer, quintiles)
		if !byKind && (!namesFit || len(g.SKUs) > maxSKUs.entries || len(g.Categories) > maxCategories.entries) {
			g.trimToLimits(lost)
		}
		if block != nil {
			block.countFact(buffer.Time, lines)
		}
	}
	if level < feature.RepeatGoods {
		forgetRepeats(g.SKUs)
	}
	if byKind && journal != "" {
		g.trimByKind(lost)
	}
}
