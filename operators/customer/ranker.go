package customer

import (
	"cmp"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Lengths of a profile's ranked lists.
const (
	maxProfileBrands = 8
	maxTastes        = 8
)

// ranker builds a profile's ranked lists on demand, from parts of immutable rows.
type ranker struct {
	sources []rankedSource
	now     state.Time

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

// rankingBuffers are the lists that are ranked. The zero value is ready.
type rankingBuffers struct {
	goods, moreGoods   Goods
	brands, moreBrands []Brand
	fact               event.Fact
}

// newRanker collects the rows from which the ranked lists can be built.
func (tx *txn) newRanker(list []resident, now *Inactivity) *ranker {
	r := &ranker{now: now.At}
	if r.sources = r.only[:0]; tx.large != nil {
		r.sources = append(r.sources, rankedSource{unpacked: &unpackedSource{journaledGoods{base: now.profile.inlineGoods()}, now.profile.Brands}})
		return r
	}
	for i := range list {
		key := list[i].key
		if h := tx.findHistory(key); h != nil {
			r.sources = append(r.sources, rankedSource{history: h, goods: tx.o.packedGoods.Stored(tx.c, key)})
		} else if part := tx.o.partials.Stored(tx.c, key); part != nil {
			r.sources = append(r.sources, rankedSource{unpacked: &unpackedSource{tx.readLegacyGoods(key, part), part.Brands}})
		}
	}
	return r
}

// readInto overwrites goods and brands.
func (s *rankedSource) readInto(goods *Goods, brands *[]Brand, buffer *event.Fact) {
	if s.history == nil {
		all := s.unpacked.replayJournal()
		*goods, *brands = Goods{append(goods.SKUs[:0], all.SKUs...), append(goods.Categories[:0], all.Categories...)}, append((*brands)[:0], s.unpacked.brands...)
		return
	}
	goods.unpack(cmp.Or(s.goods, noGoods).Goods)
	goods.addJournal(s.history.Journal, buffer, nil)
	*brands = (&unpacker{packed: s.history.Partial}).readBrands(*brands)
}

var noGoods = &PackedGoods{}

// Rank implements [event.Ranker].
func (r *ranker) Rank(p *event.CustomerProfile, scratch *any) {
	if scratch == nil {
		scratch = new(any)
	}
	b, ok := (*scratch).(*rankingBuffers)
	if !ok {
		b = new(rankingBuffers)
		*scratch = b
	}
	all := &b.goods
	all.SKUs, all.Categories, b.brands = all.SKUs[:0], all.Categories[:0], b.brands[:0]
	for i := range r.sources {
		if i == 0 {
			r.sources[i].readInto(all, &b.brands, &b.fact)
			continue
		}
		r.sources[i].readInto(&b.moreGoods, &b.moreBrands, &b.fact)
		*all, b.brands = Goods{mergeInto(all.SKUs, b.moreGoods.SKUs), mergeInto(all.Categories, b.moreGoods.Categories)}, mergeInto(b.brands, b.moreBrands)
	}
	if all.trimToLimits(); len(r.sources) > 1 {
		b.brands = keepWithin(b.brands, maxBrands)
	}
	p.Interests = topInterests(all.SKUs, func(s *SKU) int64 { return s.interestScore(r.now) })
	p.Bought = topInterests(all.SKUs, func(s *SKU) int64 { return int64(s.LastBought) })
	p.Brands, p.Tastes = topBrands(b.brands), tastesOf(all.Categories)
}

// HasBoughtSince implements [event.PurchaseWitness]. It looks only into the journals. An SKU that was bought
// within [purchaseRetention] is evicted only for one that was bought later.
func (r *ranker) HasBoughtSince(t state.Time) bool {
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

// maxPackedRanker is below any [ranker.MostBytes].
const maxPackedRanker = 16 << 10

// Pack implements [event.Ranker]. It copies the rows' brands and goods, which costs far less than ranking them.
func (r *ranker) Pack() string {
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
	b := make(packer, 0, size).addNumbers(int64(r.now))
	for _, s := range r.sources {
		b = b.addText(cutBrands(s.history.Partial)).addGoodsOf(s.history.Journal).addText(cmp.Or(s.goods, noGoods).Goods)
	}
	return string(b)
}

// UnpackRanker undoes Pack, for ranking only.
func UnpackRanker(packed string) event.Ranker {
	u, now := &unpacker{packed: packed}, [1]int64{}
	u.readNumbers(now[:])
	r := &ranker{now: state.Time(now[0])}
	for u.hasMore() {
		r.sources = append(r.sources, rankedSource{history: &History{Partial: u.readText(), Journal: u.readText()}, goods: &PackedGoods{Goods: u.readText()}})
	}
	return r
}

// MostBytes implements [event.Ranker]. An SKU can be in two lists.
func (r *ranker) MostBytes() int {
	const perEntry = 100 // besides its names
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
	return (2*event.MaxInterests+maxProfileBrands+maxTastes)*perEntry + 2*skus + min(brands, maxBrands.bytes) + maxCategories.bytes
}

// rankedEntry is the position of an entry in its list. Lists are sorted by name, which so breaks ties.
type rankedEntry struct {
	rank int64
	last state.Time
	at   int
}

// insertRanked adds an entry to a list with the highest first. What exceeds the list's capacity is dropped.
func insertRanked(list []rankedEntry, e rankedEntry) []rankedEntry {
	at := len(list)
	for at > 0 && (list[at-1].rank < e.rank || list[at-1].rank == e.rank && list[at-1].last < e.last) {
		at--
	}
	if list = list[:min(len(list)+1, cap(list))]; at < len(list) {
		copy(list[at+1:], list[at:])
		list[at] = e
	}
	return list
}

// makeList returns nil for no entries, as decoding does.
func makeList[T any](n int) []T {
	if n == 0 {
		return nil
	}
	return make([]T, n)
}

// topInterests returns the SKUs with the highest positive rank, the newest first among equals.
func topInterests(skus []SKU, rank func(*SKU) int64) []event.Interest {
	top := make([]rankedEntry, 0, event.MaxInterests)
	for i := range skus {
		if n := rank(&skus[i]); n > 0 {
			top = insertRanked(top, rankedEntry{n, skus[i].Last, i})
		}
	}
	list := makeList[event.Interest](len(top))
	for i, e := range top {
		list[i] = skus[e.at].asInterest()
	}
	return list
}

func tastesOf(categories []Category) []event.Taste {
	period, top := int64(0), make([]rankedEntry, 0, maxTastes)
	for i := range categories {
		period = max(period, categories[i].Affinity.Period)
	}
	for i := range categories {
		top = insertRanked(top, rankedEntry{rank: categories[i].Affinity.valueIn(period), at: i})
	}
	list := makeList[event.Taste](len(top))
	for i, e := range top {
		list[i] = event.Taste{Category: categories[e.at].Category, PriceTier: categories[e.at].priceTier()}
	}
	return list
}

// topBrands returns the brands with the highest affinity.
func topBrands(brands []Brand) []string {
	if len(brands) > 0 && brands[0].Brand == "" { // the shop itself
		brands = brands[1:]
	}
	period, top := int64(0), make([]rankedEntry, 0, maxProfileBrands)
	for i := range brands {
		period = max(period, brands[i].Affinity.Period)
	}
	for i := range brands {
		top = insertRanked(top, rankedEntry{rank: brands[i].Affinity.valueIn(period), at: i})
	}
	names := makeList[string](len(top))
	for i, e := range top {
		names[i] = brands[e.at].Brand
	}
	return names
}
