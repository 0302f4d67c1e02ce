package customer

import (
	"slices"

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
// The package is a pure function of partials, an event time and a policy. It keeps whole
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

// Add adds a fact. It must be told each fact once; the order does not matter.
func (p *Partial) Add(f *event.Fact, r *ValueRules) {
	if len(f.Items) == 0 {
		one := partialOf(f, r)
		p.merge(&one)
	} else {
		all, skus := &Partial{}, make([]SKU, 0, len(f.Items)) // so that long lists are copied once
		for item := range f.Each {
			one := partialOf(item, r)
			skus, one.SKUs = append(skus, one.SKUs...), nil
			all.merge(&one)
		}
		all.SKUs = gathered(skus)
		p.merge(all)
	}
	p.bound()
}

// fold is what several identifiers have brought together.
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
	p.Categories = union(p.Categories, o.Categories)
	p.SKUs = union(p.SKUs, o.SKUs)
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
	p.Categories = keepWithin(p.Categories, maxCategories)
	p.SKUs = keepWithin(p.SKUs, maxSKUs)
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
	rest.SKUs, rest.Brands, rest.Categories, rest.Cases, rest.Unnamed = nil, nil, nil, nil, nil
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

func accumulate[T any, P interface {
	item[T]
	kept
}](total, more []T, l limit, overflow Overflow, name func(*T) string, field func(*Evicted) **T) []T {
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

// with is a list with one more entry, or more in the one of its name. The list
// itself stays as it is: a stored row is never changed.
func with[T any, P item[T]](list []T, one T) []T {
	i, found := slices.BinarySearchFunc(list, &one, func(t T, one *T) int { return P(&t).compare(one) })
	if found {
		list = slices.Clone(list)
		P(&list[i]).add(&one)
		return list
	}
	longer := make([]T, 0, len(list)+1)
	return append(append(append(longer, list[:i]...), one), list[i:]...)
}

// union adds up two lists, and changes neither.
func union[T any, P item[T]](a, b []T) []T {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	case len(b) == 1:
		return with[T, P](a, b[0])
	}
	all := make([]T, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		switch P(&a[0]).compare(&b[0]) {
		case -1:
			all, a = append(all, a[0]), a[1:]
		case 1:
			all, b = append(all, b[0]), b[1:]
		default:
			one := a[0]
			P(&one).add(&b[0])
			all, a, b = append(all, one), a[1:], b[1:]
		}
	}
	return append(append(all, a...), b...)
}

// gathered sorts a list and makes one entry of those of one name.
func gathered[T any, P item[T]](list []T) []T {
	slices.SortFunc(list, func(a, b T) int { return P(&a).compare(&b) })
	n := 0
	for i := range list {
		if n > 0 && P(&list[n-1]).compare(&list[i]) == 0 {
			P(&list[n-1]).add(&list[i])
			continue
		}
		list[n] = list[i]
		n++
	}
	return list[:n]
}

// limit is how much of a list is kept: so many entries, and so many bytes of names,
// which together keep a row below [state.MaxRowBytes].
type limit struct{ entries, bytes int }

// kept says until when an entry is worth keeping, and how many bytes its names are.
type kept interface{ keep() (state.Time, int) }

// keepWithin forgets the oldest entries of a list that has become too long, which is no
// stored row's then. What remains depends on the entries, not on the order in which they
// came.
func keepWithin[T any, P interface {
	item[T]
	kept
}](list []T, l limit) []T {
	return evict[T, P](list, l, func(T) {})
}

// evict is [keepWithin] for a caller who wants what is forgotten.
func evict[T any, P interface {
	item[T]
	kept
}](list []T, l limit, evicted func(T)) []T {
	size := 0
	for i := range list {
		_, n := P(&list[i]).keep()
		size += n
	}
	for len(list) > l.entries || size > l.bytes {
		oldest, least, length := 0, state.Time(0), 0
		for i := range list {
			if t, n := P(&list[i]).keep(); i == 0 || t < least {
				oldest, least, length = i, t, n
			}
		}
		size -= length
		evicted(list[oldest])
		list = slices.Delete(list, oldest, oldest+1)
	}
	return list
}
