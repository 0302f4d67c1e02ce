package event

// ReservationPrefix begins the key of a cart or partner reservation, and so the name of its claims.
const ReservationPrefix = "reservation/"

// HoldRanked ("hold.ranked", order → SKU) says how much an order would lose if a shortfall took the units of one of
// its claims. An order that is never picked or changed rarely sends this message; see [HoldRequested.Rank]. The
// message is ignored if the claim has ended.
type HoldRanked struct {
	Order   string     `v:"order"`
	Attempt int64      `v:"attempt"`
	Ranks   []HoldRank `v:"ranks"`
}

// HoldRank is the rank of a claim's units at one location.
type HoldRank struct {
	Location string `v:"location"`
	Rank     int64  `v:"rank"`
}

// RankRequested ("rank.asked", SKU → order) asks for the rank of a claim that was granted before an upgrade
// introduced ranks. A shortfall in a stock pool waits for the [RankAnswered].
type RankRequested struct {
	Order    string `v:"order"`
	Attempt  int64  `v:"attempt"`
	SKU      string `v:"sku"`
	Location string `v:"location"`
	Pool     string `v:"pool"`
}

// RankAnswered ("rank.answered", order → SKU) answers a [RankRequested].
type RankAnswered struct {
	Request RankRequested `v:"request"`
	Ranks   []HoldRank    `v:"ranks"` // at all locations of the claim, also beyond the requested one
}

// Ranks of reserved units. A shortfall takes the lowest rank first. The numbers are stored, so they never change.
const (
	RankCart     int64 = 1 // of a cart or partner reservation
	RankMovable  int64 = 2 // not picked, and another location may serve the order; the default for an order
	RankAnyStore int64 = 3 // not picked, of a pickup whose store was chosen automatically
	RankTied     int64 = 4 // not picked, and no other location may serve the order
	RankPicking  int64 = 5 // being picked; the default for goods that were shipped to a pickup store
	RankPacked   int64 = 6 // reported as ready
	RankCalled   int64 = 7 // ready for the customer to collect
)
