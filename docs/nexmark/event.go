// Package nexmark is NEXMark, the benchmark of an online auction (Tucker, Tufte, Papadimos and
// Maier), built from the operators of topology/stream. docs/extend/windows-and-joins.md says how to run it.
//
// Start at [Plan]. [Generate] makes its input, and [ComputeReference] says what must come out.
package nexmark

//go:generate go run anabranch.dev/internal/visitgen .

// Person has registered. Times are in milliseconds since the Unix epoch, prices in cents.
type Person struct {
	Person int64  `v:"person"`
	Name   string `v:"name"`
	City   string `v:"city"`
	State  string `v:"state"`
	At     int64  `v:"at"`
}

// Auction takes bids from At until before Expires.
type Auction struct {
	Auction  int64 `v:"auction"`
	Seller   int64 `v:"seller"`
	Category int64 `v:"category"`
	Reserve  int64 `v:"reserve"`
	At       int64 `v:"at"`
	Expires  int64 `v:"expires"`
}

// Bid is an offer, and the result of q1, q2 and q7.
type Bid struct {
	Auction int64 `v:"auction"`
	Bidder  int64 `v:"bidder"`
	Price   int64 `v:"price"`
	At      int64 `v:"at"`
}

// Listing is an auction with its seller: the result of q3 and q8.
type Listing struct {
	Auction int64  `v:"auction"`
	Name    string `v:"name"`
	City    string `v:"city"`
	State   string `v:"state"`
}

// Figure is the result of the other queries: a number about a category, auction or person.
type Figure struct {
	Of    int64 `v:"of"`
	Value int64 `v:"value"`
	At    int64 `v:"at"` // when its window, session or auction ended
}

// Sale is an auction with a valid bid.
type Sale struct {
	Auction Auction `v:"auction"`
	Price   int64   `v:"price"`
}

// Total aggregates prices.
type Total struct {
	Of    int64 `v:"of"`
	Sum   int64 `v:"sum"`
	Count int64 `v:"count"`
}

// History is a seller's last sales, oldest first.
type History struct {
	Sales []Sale `v:"sales"`
}
