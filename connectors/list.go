package connectors

import (
	"context"
	"errors"

	"anabranch.dev/state"
)

// Lister is implemented by a [Cluster] that keeps an index of the plan's lists; see operators.List.
type Lister interface {
	// ReadPage asks one replica of each group, this node's if it has one. A linearizable page waits until their
	// indexes are up to date.
	ReadPage(ctx context.Context, q PageQuestion) (Page, error)
}

// PageQuestion asks for the items of a list that meet all its conditions.
type PageQuestion struct {
	List        string
	Filters     map[string][]string // an item needs one of the values of each
	Prefix      string              // of the id, in upper or lower case
	From, Until state.Time          // Until is excluded; 0: no bound
	After       string              // the Next of the page before
	Limit       int
	Consistency Consistency
	ByRank      bool // see operators.Ranking. All nodes know it from feature.RankedLists on
}

// Page is a part of a list.
type Page struct {
	Items     []state.Visitable
	Next      string     // empty on the last page
	Since     state.Time // older items are left out for lack of memory; 0: none is
	Positions []Position // as of which the items are shown
}

// Errors of a [Lister].
var (
	ErrBadCursor = errors.New("invalid cursor: set after to the value of next from the previous page of this list")
	ErrNoIndex   = errors.New("lists are disabled on this node, because its limits.index_memory is 0B")
)
