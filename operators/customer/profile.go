package customer

import (
	"slices"
	"sort"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Partial is what one identifier has brought. It is a row: a change makes new lists
// and leaves those of the stored one as they are.
//
// Everything a person did is kept with the identifier that brought it, in a [Partial]:
// one row of bounded size, which a fact changes at a cost that does not grow with what
// is there. A customer is the fold of his identifiers' partials, so a merge adds nothing
// up twice and a split leaves nothing behind: the fold of any division of the facts is
// that of all of them, in whatever order they came. Only what is beyond a bound is
// forgotten, the oldest first.
//
// A profile is a pure function of partials, an event time and a policy. It keeps whole
// numbers only, so that every replica and every machine gives the same bits. Consents,
// where a customer is and how he can be reached are not known here; whoever keeps him
// adds them.
type Partial struct {
	First      event.Touch   `v:"first"`
	Last       event.Touch   `v:"last"`
	Newest     state.Time    `v:"newest"` // event time of the newest fact, whoever did it
	Visits     int64         `v:"visits"`
	Stays      []StoreVisit  `v:"stays"`       // the newest of the visits
	Days       []Days        `v:"days"`        // on which he bought something
	Purchases  []Purchase    `v:"purchases"`   // the newest of them
	FirstSpent state.Decimal `v:"first_spent"` // on the first of them
	Spent      state.Decimal `v:"spent"`
	Returned   state.Decimal `v:"returned"` // what he got back of it
	Weeks      []Week        `v:"weeks"`
	Channels   []Use         `v:"channels"`
	Brands     []Brand       `v:"brands"`
	Categories []Category    `v:"categories"`
	SKUs       []SKU         `v:"skus"`
	Cases      []Case        `v:"cases"`
	Unnamed    []Unnamed     `v:"unnamed"`
	Sent       Sent          `v:"sent"`
	// Of the earliest day of which he has given something back: that day, and how much
	// he got back.
	UndoneDay state.Time    `v:"undone_day"`
	Undone    state.Decimal `v:"undone"`

	// A home keeps SKUs and Categories apart from level 3 on; see journal.go.
	Journal []Goods `v:"journal" since:"3"`
	Items   int64   `v:"items" since:"3"` // rows of the timeline beside [Member.Items]
}

// What is kept of one identifier, and of a customer.
var (
	maxSKUs       = limit{64, 20_000}
	maxBrands     = limit{32, 6_000}
	maxPurchases  = limit{64, 4_000}
	maxCategories = limit{32, 6_000}
	maxCases      = limit{16, 4_000}
	maxUnnamed    = limit{64, 4_000}
	maxStays      = limit{64, 4_000}
)

// MostBytes implements operators.Sized. It reads few names: those of lists have limits.
func (p *Partial) MostBytes() int {
	const fixed, perEntry, perSKU = 500, 100, 100 + 25*maxCarted
	n := fixed + maxBrands.bytes + maxPurchases.bytes + maxCases.bytes + maxUnnamed.bytes + maxStays.bytes +
		perEntry*(len(p.Stays)+len(p.Days)+len(p.Purchases)+len(p.Weeks)+len(p.Channels)+len(p.Brands)+len(p.Cases)+len(p.Unnamed))
	for _, t := range [...]*event.Touch{&p.First, &p.Last} {
		n += len(t.Kind) + len(t.Channel) + len(t.Location) + len(t.Campaign)
	}
	addGoods := func(g Goods) {
		n += perEntry*(1+len(g.Categories)) + perSKU*len(g.SKUs) + nameBytes(g.SKUs) + nameBytes(g.Categories)
	}
	addGoods(p.goods())
	for _, g := range p.Journal {
		addGoods(g)
	}
	return n
}

// Add adds a fact. It must be told each fact once; the order does not matter.
func (p *Partial) Add(f *event.Fact, r *ValueRules) {
	p.setGoods(p.goods().replay(p.addHead(f, r)))
}

// addHead adds all of a fact but its goods, which it returns.
func (p *Partial) addHead(f *event.Fact, r *ValueRules) Goods {
	r.delta.setToFact(f, r)
	p.merge(&r.delta)
	p.bound()
	return r.delta.goods()
}

// fold is what several identifiers have brought together, but for their goods.
func fold(parts []*Partial) *Partial {
	if len(parts) == 1 {
		return parts[0]
	}
	p := &Partial{}
	for _, part := range parts {
		p.merge(part)
	}
	p.bound()
	return p
}

// merge adds all of another partial but its goods.
func (p *Partial) merge(o *Partial) {
	p.FirstSpent = firstSpent(p, o)
	p.UndoneDay, p.Undone = firstUndone(p, o)
	widen(&p.First, &p.Last, &o.First, &o.Last)
	p.Newest = max(p.Newest, o.Newest)
	p.Visits += o.Visits
	p.Spent, p.Returned = sum(p.Spent, o.Spent), sum(p.Returned, o.Returned)
	if o.Sent.compare(&p.Sent) > 0 {
		p.Sent = o.Sent
	}
	p.Days = union(p.Days, o.Days)
	p.Purchases = union(p.Purchases, o.Purchases)
	p.Weeks = union(p.Weeks, o.Weeks)
	p.Channels = union(p.Channels, o.Channels)
	p.Brands = union(p.Brands, o.Brands)
	p.Cases = union(p.Cases, o.Cases)
	p.Unnamed = union(p.Unnamed, o.Unnamed)
	p.Stays = union(p.Stays, o.Stays)
}

// firstSpent is what was spent on the first day on which either has bought something.
func firstSpent(p, o *Partial) state.Decimal {
	_, first, _ := counted(p.Days)
	_, other, _ := counted(o.Days)
	switch {
	case len(o.Days) == 0 || len(p.Days) > 0 && first < other:
		return p.FirstSpent
	case len(p.Days) == 0 || other < first:
		return o.FirstSpent
	}
	return sum(p.FirstSpent, o.FirstSpent)
}

// firstUndone is what was given back of the earliest such day.
func firstUndone(p, o *Partial) (state.Time, state.Decimal) {
	switch {
	case o.UndoneDay == 0 || p.UndoneDay != 0 && p.UndoneDay < o.UndoneDay:
		return p.UndoneDay, p.Undone
	case p.UndoneDay == 0 || o.UndoneDay < p.UndoneDay:
		return o.UndoneDay, o.Undone
	}
	return p.UndoneDay, sum(p.Undone, o.Undone)
}

// bound forgets the oldest of what there is too much of.
func (p *Partial) bound() {
	p.Days = p.Days[max(0, len(p.Days)-MaxDays):]
	p.Purchases = keepWithin(p.Purchases, maxPurchases)
	p.Weeks = recent(p.Weeks)
	p.Brands = keepWithin(p.Brands, maxBrands)
	p.Cases = keepWithin(p.Cases, maxCases)
	p.Unnamed = keepWithin(p.Unnamed, maxUnnamed)
	p.Stays = keepWithin(p.Stays, maxStays)
}

// Evicted is an entry for which a running total has no room. One field is set.
type Evicted struct {
	SKU      *SKU      `v:"sku"`
	Brand    *Brand    `v:"brand"`
	Category *Category `v:"category"`
	Case     *Case     `v:"case"`
}

// Overflow keeps what a running total has evicted, by name.
type Overflow interface {
	Put(name string, e Evicted)
	// Take removes an entry and returns it, empty if there is none.
	Take(name string) Evicted
}

// Accumulate adds a partial to the running total of many. An entry that was evicted goes on
// from where it was when it comes up again, as it does in a fold of them all. Lists by day or
// time need no overflow: what they evict stays too old.
func (p *Partial) Accumulate(o *Partial, overflow Overflow) {
	rest := *o
	rest.Brands, rest.Cases, rest.Unnamed = nil, nil, nil
	p.merge(&rest)
	p.bound()
	p.SKUs = accumulate(p.SKUs, o.SKUs, maxSKUs, overflow,
		func(x *SKU) string { return "s" + x.SKU }, func(e *Evicted) **SKU { return &e.SKU })
	p.Brands = accumulate(p.Brands, o.Brands, maxBrands, overflow,
		func(x *Brand) string { return "b" + x.Brand }, func(e *Evicted) **Brand { return &e.Brand })
	p.Categories = accumulate(p.Categories, o.Categories, maxCategories, overflow,
		func(x *Category) string { return "c" + x.Category }, func(e *Evicted) **Category { return &e.Category })
	p.Cases = accumulate(p.Cases, o.Cases, maxCases, overflow,
		func(x *Case) string { return "k" + x.Case }, func(e *Evicted) **Case { return &e.Case })
}

func accumulate[T any, P kept[T]](total, more []T, l limit, overflow Overflow, name func(*T) string, field func(*Evicted) **T) []T {
	if len(more) == 0 {
		return total
	}
	more = slices.Clone(more)
	for i := range more {
		if e := overflow.Take(name(&more[i])); *field(&e) != nil {
			P(&more[i]).add(*field(&e))
		}
	}
	return evict[T, P](union[T, P](total, more), l, func(x T) {
		var e Evicted
		*field(&e) = &x
		overflow.Put(name(&x), e)
	})
}

// item is an entry of a list that is sorted by name and has each name once.
type item[T any] interface {
	*T
	// compare compares the names.
	compare(*T) int
	// add adds what another entry of the same name knows.
	add(*T)
}

// findEntry is where an entry's name stands in a list, or belongs. Unlike slices.BinarySearchFunc
// it copies no entry to the heap.
func findEntry[T any, P item[T]](list []T, one *T) (int, bool) {
	return sort.Find(len(list), func(i int) int { return P(one).compare(&list[i]) })
}

// mergeInto adds entries to a list of the caller's own.
func mergeInto[T any, P item[T]](list, more []T) []T {
	for i := range more {
		if at, found := findEntry[T, P](list, &more[i]); found {
			P(&list[at]).add(&more[i])
		} else {
			list = slices.Insert(list, at, more[i])
		}
	}
	return list
}

// cloneToGrow copies a list that is about to change, with room for more entries.
func cloneToGrow[T any](list []T, more int) []T { return append(make([]T, 0, len(list)+more), list...) }

// union adds up two lists. It changes neither, as a stored row is never changed, and does not keep b.
func union[T any, P item[T]](a, b []T) []T {
	if len(b) == 0 {
		return a
	}
	room := len(b)
	if _, found := findEntry[T, P](a, &b[0]); found {
		room--
	}
	return mergeInto[T, P](cloneToGrow(a, room), b)
}

// addEntry is [mergeInto] for one entry, which waits behind the list so that it stays off the heap.
func addEntry[T any, P item[T]](list []T, one T) []T {
	n := len(list)
	list = append(list, one)
	return mergeInto[T, P](list[:n], list[n:])
}

// limit is how much of a list is kept: so many entries, and so many bytes of names,
// which together keep a row below [state.MaxRowBytes].
type limit struct{ entries, bytes int }

// kept is an entry that says until when it is worth keeping, and how many bytes its names are.
type kept[T any] interface {
	item[T]
	keep() (state.Time, int)
}

func nameBytes[T any, P kept[T]](list []T) (size int) {
	for i := range list {
		_, n := P(&list[i]).keep()
		size += n
	}
	return size
}

// keepWithin forgets the oldest entries of a list that has become too long, which is no
// stored row's then. What remains depends on the entries, not on the order in which they
// came.
func keepWithin[T any, P kept[T]](list []T, l limit) []T {
	return evict[T, P](list, l, nil)
}

// evict is [keepWithin] for a caller who wants what is forgotten.
func evict[T any, P kept[T]](list []T, l limit, evicted func(T)) []T {
	size := nameBytes[T, P](list)
	for len(list) > l.entries || size > l.bytes {
		oldest, least, length := 0, state.Time(0), 0
		for i := range list {
			if t, n := P(&list[i]).keep(); i == 0 || t < least {
				oldest, least, length = i, t, n
			}
		}
		size -= length
		if evicted != nil {
			evicted(list[oldest])
		}
		list = slices.Delete(list, oldest, oldest+1)
	}
	return list
}
