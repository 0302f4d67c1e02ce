package operators

import "anabranch.dev/state"

// Lister is an operator whose rows can be listed across keys.
type Lister interface {
	// Lists is called after Declare.
	Lists() []List
}

// List describes what a stage contributes to a list. Several stages may contribute to a list of the same
// name, and must then differ only in Read.
type List struct {
	Name    string // a plural, such as "orders". The route is /v1/NAME
	Help    string
	ByID    bool // the items are sorted by id; otherwise the newest come first
	Filters []Filter
	NewItem func() state.Visitable
	Ranking Ranking // optional

	// Read adds the items of one key. It runs beside the stage's calls, whenever the key's rows have
	// changed and again for a page. So its items and their tags must change only together with those rows.
	Read func(r Reader, to Listing)
}

// Ranking is a second sort order of a list. It has only the items that [RankItem] was called for: the lowest rank
// first, and among equal ranks the oldest first.
type Ranking struct {
	Name string // the value of the parameter [SortParameter]
	Help string
}

// SortParameter selects the [Ranking] of a list that has one.
const SortParameter = "sort"

// ItemRanker is a [Listing] that can sort by rank; see [RankItem].
type ItemRanker interface {
	Rank(rank uint64)
}

// RankItem puts the current item into its list's [Ranking]. Call it at most once for an item, and before IsWanted.
// The rank must not be 0.
func RankItem(to Listing, rank uint64) {
	if ranker, canRank := to.(ItemRanker); canRank {
		ranker.Rank(rank)
	}
}

// Filter selects the items that have a tag of its name.
type Filter struct {
	Name, Help string
	Values     []string // all that there are, if they are few

	// SplitTerms is set for a filter that searches a text. An item then needs every term of every value, and
	// gets them from [TagTerm].
	SplitTerms func(value string) []string
}

// NameTerm returns the name under which one term of a filter is a switch of its own.
func NameTerm(filter, term string) string { return filter + ":" + term }

// TagTerm lets a filter with SplitTerms find an item by a term.
func TagTerm(to Listing, filter, term string) { to.Tag(NameTerm(filter, term), FilterOn) }

// FilterOn is the only value of a filter that is a switch. On the command line it may be left out.
const FilterOn = "true"

// IsSwitch reports whether the filter is on or absent.
func (f *Filter) IsSwitch() bool { return len(f.Values) == 1 && f.Values[0] == FilterOn }

// FilterLocation is the filter by which a token that is limited to locations sees only its own items.
const FilterLocation = "location"

// FilterCustomer is the filter that takes a customer id. Its tags are customer ids or the keys of identifiers.
const FilterCustomer = "customer"

// FilterOnly, before a filter's name, selects the same items as that filter. It also asks them to show and to sum up
// only their parts that have one of its values; see [Listing.Selects]. Only the API's access rules set such a filter.
const FilterOnly = "only:"

// Listing receives the items of one key. Each is an Add, followed by its tags, and then by Show.
type Listing interface {
	// Add begins an item. Its id is unique among those of the key.
	Add(id string, at state.Time)
	// Tag lets a filter select the item. An item may have several values; an empty one is ignored.
	Tag(filter, value string)
	// ReadAgain says that the item's tags change by themselves once a log time has passed.
	ReadAgain(after state.Time)
	// IsWanted reports whether the item is on the page that is being read.
	IsWanted() bool
	// Selects reports whether the page's filter accepts a value, for an item that shows only such parts.
	Selects(filter, value string) bool
	// Show gives the content of the item. It is ignored unless that is wanted.
	Show(item state.Visitable)
}

// ItemKeeper is a [Listing] that remembers items from one read of a key to the next; see [KeepItems].
type ItemKeeper interface {
	KeepItems(edition uint64, changed state.Time) (isKept bool)
}

// KeepItems spares the list index a read of many rows. Call it before the key's first Add, and add nothing if it
// reports true. The index then keeps the key's items, and raises their times to changed if they are earlier.
//
// So the edition must be new whenever the items' ids or tags change, or their times change in any other way.
// Edition 0 keeps nothing.
func KeepItems(to Listing, edition uint64, changed state.Time) (isKept bool) {
	keeper, canKeep := to.(ItemKeeper)
	return canKeep && edition != 0 && keeper.KeepItems(edition, changed)
}
