package profile

import (
	"cmp"
	"math"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The simple way to give a trigger its profile is to rank the customer's interests, brands and tastes at once.
// That unpacks all their goods and replays their journals, although most triggers match no rule that looks at
// the lists. So a trigger carries a Ranker, and whoever needs the lists has them built.
//
// That may happen after the home has changed its rows, or on another node. Two invariants keep the lists the same:
//
//   - A ranker refers only to stored rows and to lists that never change. Otherwise a later fact would show through.
//   - It has its own time and feature level, and reads no policy. Otherwise the lists would depend on when they are built.

// Ranker builds a profile's ranked lists on demand. It implements [event.Ranker].
type Ranker struct {
	sources []rankedSource
	now     state.Time
	level   uint8

	// What the trigger points to, and the usual only source, share the allocation.
	first, last event.Touch
	destination event.Destination
	only        [1]rankedSource
	cause       [1]string
}

// rankedSource is the goods and brands of one identifier, or of a large home's customer.
type rankedSource struct {
	history  *History
	goods    *PackedGoods    // may be nil
	unpacked *unpackedSource // if there is no history
}

type unpackedSource struct {
	journaledGoods
	brands []Brand
}

// maxKindsSKUs is how many SKUs all kinds have together.
const maxKindsSKUs = keptSKUs * len(skuRanks)

// rankingBuffers are the lists that are ranked. The zero value is ready.
type rankingBuffers struct {
	goods, moreGoods   Goods
	brands, moreBrands []Brand
	fact               event.Fact
}

// NewRanker returns a ranker without sources, which scores interests as of a time.
func NewRanker(now state.Time, level uint8) *Ranker {
	r := &Ranker{now: now, level: level}
	r.sources = r.only[:0]
	return r
}

// AddHistory adds an identifier's rows, which must never change. goods may be nil.
func (r *Ranker) AddHistory(h *History, goods *PackedGoods) {
	r.sources = append(r.sources, rankedSource{history: h, goods: goods})
}

// AddPartial adds a partial that holds its goods. Its lists must never change.
func (r *Ranker) AddPartial(p *PartialProfile) {
	r.sources = append(r.sources, rankedSource{unpacked: &unpackedSource{journaledGoods{base: p.InlineGoods()}, p.Brands}})
}

// AddLegacyPartial is AddPartial for one whose goods are a base and a journal; see legacy.go.
func (r *Ranker) AddLegacyPartial(p *PartialProfile, base Goods) {
	r.sources = append(r.sources, rankedSource{unpacked: &unpackedSource{journaledGoods{base, p.Journal}, p.Brands}})
}

// CopyCauses returns a copy of a trigger's causes. The usual single one shares the ranker's allocation.
func (r *Ranker) CopyCauses(causes []string) []string { return append(r.cause[:0], causes...) }

// readInto overwrites goods and brands.
func (s *rankedSource) readInto(goods *Goods, brands *[]Brand, buffer *event.Fact, level uint8) {
	if s.history == nil {
		all := s.unpacked.replayJournal()
		*goods = Goods{append(goods.SKUs[:0], all.SKUs...), append(goods.Categories[:0], all.Categories...), all.Earlier}
		*brands = append((*brands)[:0], s.unpacked.brands...)
		return
	}
	goods.unpack(cmp.Or(s.goods, noGoods).Goods)
	goods.addJournal(s.history.Journal, buffer, nil, level, new(Forgotten))
	*brands = (&unpacker{packed: s.history.Partial}).readBrands(*brands)
}

var noGoods = &PackedGoods{}

// Rank implements [event.Ranker].
func (r *Ranker) Rank(p *event.CustomerProfile, scratch *any) {
	if scratch == nil {
		scratch = new(any)
	}
	b, ok := (*scratch).(*rankingBuffers)
	if !ok {
		b = new(rankingBuffers)
		*scratch = b
	}
	all := &b.goods
	all.SKUs, all.Categories, all.Earlier, b.brands = all.SKUs[:0], all.Categories[:0], nil, b.brands[:0]
	for i := range r.sources {
		if i == 0 {
			r.sources[i].readInto(all, &b.brands, &b.fact, r.level)
			continue
		}
		r.sources[i].readInto(&b.moreGoods, &b.moreBrands, &b.fact, r.level)
		all.MergeGoods(b.moreGoods)
		b.brands = mergeInto(b.brands, b.moreBrands)
	}
	all.recallPurchases()
	if r.level < feature.KeptInterests {
		all.trimToLimits(new(Forgotten))
	} else if len(r.sources) > 1 {
		all.trimByKind(new(Forgotten))
	}
	if len(r.sources) > 1 {
		b.brands = trimBrands(b.brands, r.level, nil)
	}
	// All interests are listed. Otherwise many views, or viewed purchases, would outrank a cart.
	var top [maxKindsSKUs]rankedEntry
	p.Interests = topInterests(all.SKUs, top[:0], func(s *SKU) int64 { return s.interestScore(r.now) })
	p.Bought = topInterests(all.SKUs, top[:0:event.MaxInterests], func(s *SKU) int64 { return int64(s.LastBought) })
	if r.level >= feature.StyleInterest {
		all.dateCartLines(p.Interests)
		p.UnsettledCart = all.listUnsettledCart(p)
	}
	p.Brands, p.Tastes = topBrands(b.brands), tastesOf(all.Categories)
	if r.level >= feature.KeptInterests {
		p.Earlier = all.listUnlisted(p.Bought)
	}
}

// HasBoughtSince implements [event.PurchaseWitness]. It looks only into the journals. An SKU that was bought
// within [purchaseRetention] is evicted only for one that was bought later.
func (r *Ranker) HasBoughtSince(t state.Time) bool {
	if t <= max(0, r.now-purchaseRetention) {
		return false
	}
	f := event.Fact{Items: make([]event.FactItem, 0, 4)}
	for _, s := range r.sources {
		if s.history == nil {
			continue
		}
		for u := (unpacker{packed: s.history.Journal}); u.hasMore(); {
			u.readFactGoods(&f)
			if d, _, _ := engagementOf(f.Kind); d != bought || f.Time < t {
				continue
			}
			for item := range f.Goods {
				if item.SKU != "" {
					return true
				}
			}
		}
	}
	return false
}

// maxPackedRanker is below any [Ranker.MostBytes].
const maxPackedRanker = 16 << 10

// Pack implements [event.Ranker]. It copies the rows' brands and goods, which costs far less than ranking them.
// The result is empty if a source has no history, or if the rows are too large. Otherwise it is:
//
//	number  now; from feature.KeptInterests on it is preceded by the level, negated
//	then for each source, until the bytes end:
//	text    the beginning of its packed partial, which is the list of brands
//	text    its journal, each fact without its details
//	text    its packed goods
//
// packer.go, packed.go and packed_fact.go define the parts. The details are left out because ranking does
// not read them, and they name orders, places and staff.
func (r *Ranker) Pack() string {
	size := 16
	for _, s := range r.sources {
		if s.history == nil {
			return ""
		}
		size += s.history.MostBytes() + len(cmp.Or(s.goods, noGoods).Goods)
	}
	if size > maxPackedRanker {
		return ""
	}
	b := make(packer, 0, size)
	if r.level >= feature.KeptInterests {
		b = b.addNumbers(-int64(r.level))
	}
	b = b.addNumbers(int64(r.now))
	for _, s := range r.sources {
		b = b.addText(cutBrands(s.history.Partial)).addGoodsOf(s.history.Journal).addText(cmp.Or(s.goods, noGoods).Goods)
	}
	return string(b)
}

// UnpackRanker undoes Pack, for ranking only.
func UnpackRanker(packed string) event.Ranker {
	u, now := &unpacker{packed: packed}, [1]int64{}
	u.readNumbers(now[:])
	r := &Ranker{}
	if now[0] < 0 {
		r.level = uint8(-now[0])
		u.readNumbers(now[:])
	}
	r.now = state.Time(now[0])
	for u.hasMore() {
		r.sources = append(r.sources, rankedSource{history: &History{Partial: u.readText(), Journal: u.readText()}, goods: &PackedGoods{Goods: u.readText()}})
	}
	return r
}

// MostBytes implements [event.Ranker]. An SKU can be in two lists.
func (r *Ranker) MostBytes() int {
	skus, brands := 0, 0
	for i := range r.sources {
		if s := &r.sources[i]; s.history != nil {
			skus, brands = skus+int(cmp.Or(s.goods, noGoods).SKUBytes)+len(s.history.Journal), brands+len(s.history.Partial)
			continue
		}
		s := r.sources[i].unpacked
		skus, brands = skus+s.base.countSKUBytes(), brands+nameBytes(s.brands)
		for _, more := range s.journal {
			skus += more.countSKUBytes()
		}
	}
	n := (maxProfileBrands+maxTastes)*perEntry + 2*skus + min(brands, maxBrands.bytes)
	if r.level < feature.KeptInterests {
		return n + 2*event.MaxInterests*perEntry + maxCategories.bytes
	}
	goods := r.boundGoods(estimateItems)
	if n+goods > roughBytes {
		goods = r.boundGoods(countItems)
	}
	if r.level >= feature.StyleInterest {
		n += maxUnsettledBytes + perUnsettled
	}
	return max(n+goods, maxPackedRanker+1)
}

const (
	perEntry = 100 // bytes, besides its names
	// roughBytes is the bound up to which journals are not read for a tighter one. A much higher bound has the action
	// stage rank the lists at once, which costs far more.
	roughBytes = 32 << 10
)

// estimateItems is an upper bound of the SKUs in a journal that does not read it.
func estimateItems(journal string) int {
	const leastItemBytes = 6 // of an item that has an SKU
	return len(journal) / leastItemBytes
}

func countItems(journal string) (n int) {
	f := event.Fact{Items: make([]event.FactItem, 0, 4)}
	for u := (unpacker{packed: journal}); u.hasMore(); {
		u.readFactGoods(&f)
		n += max(1, len(f.Items))
	}
	return n
}

// boundGoods returns an upper bound of the bytes of the lists of SKUs without their names, and of categories and earlier purchases.
func (r *Ranker) boundGoods(itemsOf func(journal string) int) int {
	entries, rest := r.measureGoods(itemsOf)
	return (min(entries, maxKindsSKUs)+min(entries, event.MaxInterests))*perEntry +
		min(rest+entries*event.EarlierPurchaseBytes, maxCategories.bytes+keptEarlier*event.EarlierPurchaseBytes)
}

// measureGoods returns upper bounds of the number of SKUs, and of the bytes of categories and earlier purchases.
// The limits would do as bounds, but then no profile would be sure to fit into a row before it is ranked.
func (r *Ranker) measureGoods(itemsOf func(journal string) int) (skus, rest int) {
	for i := range r.sources {
		s := &r.sources[i]
		if s.history == nil {
			return maxKindsSKUs, math.MaxInt32
		}
		skus, rest = skus+itemsOf(s.history.Journal), rest+len(s.history.Journal)
		if s.goods != nil && s.goods.Goods != "" {
			skus, rest = skus+(&unpacker{packed: s.goods.Goods}).readLength(), rest+len(s.goods.Goods)
		}
	}
	return skus, rest
}
