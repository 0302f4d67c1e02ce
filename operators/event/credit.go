package event

import (
	"math/bits"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Roles in which a sale is credited.
const (
	CreditOriginator = "originator"
	CreditAssister   = "assister"
	CreditFulfiller  = "fulfiller"
	CreditService    = "service"
	CreditMedia      = "media"
	CreditReferrer   = "referrer"
)

// CreditRoles lists them in the order in which records do.
var CreditRoles = [...]string{CreditOriginator, CreditAssister, CreditFulfiller, CreditService, CreditMedia, CreditReferrer}

// FactReferred says that somebody has scanned a code that this person passed on.
const FactReferred = "code.referred"

// OrderSale is the name of an order in the ledger.
func OrderSale(order string) string { return "order:" + order }

// ReceiptSale is the name of a receipt in the ledger. It has the day by UTC, since a till may use a number again.
func ReceiptSale(receiptKey string, sold state.Time) string {
	return "receipt:" + receiptKey + "/" + sold.String()[:len("2006-01-02")]
}

// SaleStated ("sale.stated", order or receipt → ledger) says what a sale is worth now, and who serves it.
type SaleStated struct {
	Time        state.Time    `v:"time"` // of the sale
	Channel     string        `v:"channel"`
	Location    string        `v:"location"`
	Staff       string        `v:"staff"`
	Currency    string        `v:"currency"`
	Buyer       string        `v:"buyer"`       // the key of their strongest identifier; the ledger does not keep it
	Sold        state.Decimal `v:"sold"`        // without what has failed, expired or been cancelled
	Backordered state.Decimal `v:"backordered"` // of Sold
	Returned    state.Decimal `v:"returned"`
	Fulfillers  []Fulfiller   `v:"fulfillers"` // by location

	Exchanged state.Decimal `v:"exchanged" since:"feature.TillRefunds" rare:"true"` // what a receipt pays back for goods of other sales; Sold is without it

	Brands []BrandAmount `v:"brands" since:"feature.CampaignReports" rare:"true"` // by name, if there is a buyer

	Second *SecondIdentifier `v:"second" since:"feature.Subjects" rare:"true"`
}

// Fulfiller is a location with the price of the goods that it serves.
type Fulfiller struct {
	Location string        `v:"location"`
	Amount   state.Decimal `v:"amount"`
}

// SaleRefunded ("sale.refunded", receipt → ledger) says that goods of a receipt have come back.
type SaleRefunded struct {
	Amount state.Decimal `v:"amount"`

	Brands []BrandAmount `v:"brands" since:"feature.CampaignReports" rare:"true"` // what is left of the sale, by name
}

// Touchpoint is a contact with a customer that earns a share of their next purchases.
type Touchpoint struct {
	Time    state.Time `v:"time"`
	Role    string     `v:"role"`
	Names   []string   `v:"names"`   // one employee or medium, or a chain of referrers with the nearest first
	Kind    string     `v:"kind"`    // the type of its event
	Channel string     `v:"channel"` // if it is known

	Clicked  bool       `v:"clicked" since:"feature.CampaignReports" rare:"true"` // of an advertisement; see [Touchpoint.IsClick]
	Assigned state.Time `v:"assigned" since:"feature.ServiceReports" rare:"true"` // when an agent got the contact, which may have had others before
}

// IsClick reports whether the customer has followed a medium, rather than only seen it.
func (t *Touchpoint) IsClick() bool { return t.Clicked || t.Kind != "ad.shown" }

// SaleInquiry is the part of a [CustomerRequest] by which the ledger asks who has helped with a sale. The
// home answers it, and answers again whenever it learns better.
type SaleInquiry struct {
	Sale     string `v:"sale"`
	Opens    bool   `v:"opens"` // otherwise only Effort has changed, and no answer is due
	Staff    string `v:"staff"`
	Location string `v:"location"`
	Effort   string `v:"effort"` // what the sale means for that employee's points

	Version int64        `v:"version"` // of the answer; the higher wins
	Touches []Touchpoint `v:"touches"` // by time

	Guide    string       `v:"guide" since:"feature.ServiceReports" rare:"true"`      // of the answer: the agent who served the buyer last, if that was recently
	HasGrown bool         `v:"has_grown" since:"feature.CampaignReports" rare:"true"` // the sale has got goods of a further brand
	Paths    *PathRequest `v:"paths" since:"feature.CampaignReports" rare:"true"`     // an answer of its own, without a version

	Second *SecondIdentifier `v:"second" since:"feature.Subjects" rare:"true"`
}

// Referral is the part of a [CustomerRequest] that goes to a referrer, who adds the chain, and then to the person who was referred.
type Referral struct {
	Identifier string   `v:"identifier"` // the key of that person; empty on the second leg
	Chain      []string `v:"chain"`
}

// CreditBooked ("credit.booked") is one transaction in a sale's attribution ledger. Its amounts are deltas, not
// balances.
type CreditBooked struct {
	// The sale: `order:ORDER`, or `receipt:LOCATION/RECEIPT/DAY` with the UTC date. In the location, `~` is escaped as
	// `~0` and `/` as `~1`.
	Sale string `v:"sale"`
	// The cause of the transaction: `sold` for a new sale or reopened order, `returned` for a return, `cancelled` for
	// any other decrease, `reattributed` if the contributors change, and otherwise `changed`.
	Reason   string        `v:"reason"`
	Day      string        `v:"day"`      // the accounting date, in the time zone of the sale's location
	Currency string        `v:"currency"` // the currency of all amounts. Amounts are not rounded to its minor unit
	Amount   state.Decimal `v:"amount"`   // the change in total sales
	// The change in sales that count towards the online target; see docs/reference/features/attribution.md#accounts.
	Online  state.Decimal `v:"online"`
	Offline state.Decimal `v:"offline"` // the change in sales that count towards the offline target
	// The change in each account. A record's entries sum to 0, because the `sales` account offsets the others. Sum an
	// account's entries to get its balance.
	Entries []CreditEntry `v:"entries"`
	// The sale's attribution after this transaction; empty once the sale is fully reversed.
	Shares []CreditShare `v:"shares"`
	Policy PolicyRef     `v:"policy"` // the policy version whose `split` applies to the sale
}

// CreditEntry changes the balance of one account in one role.
type CreditEntry struct {
	Account    string        `v:"account"`    // the account, such as `staff:s-204`
	Role       string        `v:"role"`       // the account's role in the sale; see docs/reference/features/attribution.md#roles
	Department string        `v:"department"` // the account's department
	Amount     state.Decimal `v:"amount"`     // the change in the account's balance
}

// CreditShare is one account's part of a sale in one role. The shares of a sale sum to 1.
type CreditShare struct {
	Account    string        `v:"account"`    // the account, such as `staff:s-204`
	Role       string        `v:"role"`       // the account's role in the sale
	Department string        `v:"department"` // the account's department
	Share      state.Decimal `v:"share"`      // the account's share of the sale; all shares sum to 1
	Amount     state.Decimal `v:"amount"`     // the amount attributed to the account
	Because    string        `v:"because"`    // the type of the event that earned the share
}

// PointsBooked ("points.booked") awards or revokes an employee's points.
type PointsBooked struct {
	Staff      string `v:"staff"`      // the employee
	Department string `v:"department"` // the employee's department
	Kind       string `v:"kind"`       // `contact_captured` or `sale_saved`
	Points     int64  `v:"points"`     // the points awarded; negative if revoked
	Day        string `v:"day"`        // the date on which the points count
	Sale       string `v:"sale"`       // for `sale_saved`, the in-store order that another location fulfils
	Because    string `v:"because"`    // a human-readable explanation; its wording may change
}

// ReferrerNamed ("referrer.named") says which customer a referrer's account belongs to.
type ReferrerNamed struct {
	Account  string `v:"account"`  // the referrer's account in the ledger
	Customer string `v:"customer"` // the referrer's customer id
}

// TrimToLevel lets employees be described during an upgrade, without the fields that earlier releases ignored.
func (e *Staff) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Credits {
		trimmed.Department = ""
	}
	if level < feature.DisplayNames {
		trimmed.Name = ""
	}
	return &trimmed
}

// ShareOf returns the share of an amount that falls to a part of a whole, after those before it. The
// shares of all parts add up to the amount exactly. No argument may be negative.
func ShareOf[N ~int64](amount state.Decimal, before, part, whole N) state.Decimal {
	if whole == 0 {
		return 0
	}
	upTo := func(n N) state.Decimal {
		high, low := bits.Mul64(uint64(amount), uint64(n))
		share, _ := bits.Div64(high, low, uint64(whole))
		return state.Decimal(share)
	}
	return upTo(before+part) - upTo(before)
}

// DivideAmount returns shares that add up to an amount exactly. If all weights are 0, the first takes it.
// Nothing may be negative.
func DivideAmount(amount state.Decimal, weights []state.Decimal) []state.Decimal {
	var whole, before state.Decimal
	for _, weight := range weights {
		whole += weight
	}
	shares := make([]state.Decimal, len(weights))
	for i, weight := range weights {
		shares[i] = ShareOf(amount, before, weight, whole)
		before += weight
	}
	if whole == 0 && len(shares) > 0 {
		shares[0] = amount
	}
	return shares
}
