package credit

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Journey is what one identifier has brought that may still change somebody's credit.
type Journey struct {
	Touches  []event.Touchpoint `v:"touches"` // see [compareTouches]
	Sales    []OpenSale         `v:"sales"`
	Efforts  []Effort           `v:"efforts"`
	Referrer string             `v:"referrer"` // its name in chains of referrers
	Used     state.Time         `v:"used"`     // log time

	Campaigned state.Time    `v:"campaigned" since:"feature.CampaignReports" rare:"true"` // the newest touch of a campaign, which its path has
	Earlier    *EarlierSales `v:"earlier" since:"feature.CampaignReports" rare:"true"`    // nil until Sales has overflowed
}

// OpenSale is a sale whose touches are still looked for.
type OpenSale struct {
	Sale      string     `v:"sale"`
	Time      state.Time `v:"time"`
	Seller    string     `v:"seller"`     // the employee, who is not their own helper
	StaffFrom state.Time `v:"staff_from"` // where its windows begin
	MediaFrom state.Time `v:"media_from"`
	Version   int64      `v:"version"` // of the last answer
	Answer    uint64     `v:"answer"`  // its hash

	// IsFinal says that a touch is forgotten, so that the helpers stay as they are. Campaigns go on, since their touches are kept elsewhere.
	IsFinal bool   `v:"is_final" since:"feature.CampaignReports" rare:"true"`
	Paths   int64  `v:"paths" since:"feature.CampaignReports" rare:"true"`   // the number of the last [event.PathRequest]
	Holders uint64 `v:"holders" since:"feature.CampaignReports" rare:"true"` // the hash of its identifiers; 0 for none
}

const (
	// openFor is how long late events and links can move a sale's credit. No event is older.
	openFor = 31 * state.Day

	// JourneyLifetime is how long a journey is of use after its last change.
	JourneyLifetime = event.MaxCreditWindow + openFor

	// These bound the work for one event, and the size of a row.

	// Limit (credit): Identifiers per customer whose touchpoints and recent sales are kept for attribution.
	// Beyond (forgets credit_journeys): The least recently used identifier's attribution data is dropped.
	maxJourneys = 32 // of a customer
	// Limit (credit): Touchpoints (contacts with media or employees) kept per customer identifier. Long names lower the
	// limit.
	// Beyond (forgets credit_touches): The oldest touchpoints are dropped, media touchpoints first. The attribution of
	// the sales that they led to can no longer change.
	maxTouches = 100
	// Limit (credit): Sales per customer identifier that late events can still re-attribute.
	// Beyond (forgets credit_open_sales): The oldest sale's attribution becomes final, except for campaign revenue.
	maxOpenSales = 32
	// Limit (credit): Employee actions, such as saving a sale, whose incentive points can still change, per customer
	// identifier.
	// Beyond (forgets credit_efforts): The oldest action's points become final.
	maxEfforts   = 32
	maxListBytes = 16 << 10 // of the names in each of the three lists
)

// Ports is the part of the stage of homes by which a [Customer] sends its results.
type Ports struct {
	Attribute operators.Out[event.CustomerRequest] `name:"sale.attributed" since:"feature.Credits" shared:"true"` // to the ledger
	Refer     operators.Out[event.CustomerRequest] `name:"referral.passed" since:"feature.Credits"`               // to an identifier
	Award     operators.Out[event.PointsBooked]    `name:"points.awarded" since:"feature.Credits" shared:"true"`  // this and the next: to the account
	Open      operators.Out[event.ReferrerNamed]   `name:"referrer.opened" since:"feature.Credits" shared:"true"`

	Earlier operators.Out[event.CustomerRequest] `name:"earlier_sales.reported" since:"feature.CampaignReports"` // through an identifier to its paths
}

// Customer is one call's working copy of the journeys of one customer's identifiers. Fill its fields, call
// Load, make a change, and call Save. What it sends follows from the journeys alone, so it does not matter in which
// order touches, sales and links arrive.
type Customer struct {
	Context   operators.Context
	Ports     *Ports
	Reference Reference
	Policy    *event.CreditPolicy
	Policies  operators.Broadcast[event.Policy]
	Table     operators.Table[Journey] // row: the identifier's key

	journeys []*journey // by key
	calendar policy.Calendar
}

// journey shares its lists with the stored row until it is edited.
type journey struct {
	Journey
	key     string
	changed bool
}

func (j *journey) edit() *journey {
	if !j.changed {
		j.Touches, j.Sales, j.Efforts, j.changed = slices.Clone(j.Touches), slices.Clone(j.Sales), slices.Clone(j.Efforts), true
	}
	return j
}

// Load reads the journeys of the customer's identifiers.
func (u *Customer) Load(isMember func(key string) bool) {
	u.journeys = nil
	u.Table.Each(u.Context, "", func(key string, stored *Journey) {
		if isMember(key) {
			u.journeys = append(u.journeys, &journey{Journey: *stored, key: key})
		}
	})
	for len(u.journeys) > maxJourneys {
		stalest := slices.MinFunc(u.journeys, func(a, b *journey) int { return cmp.Compare(a.Used, b.Used) })
		u.journeys = slices.DeleteFunc(u.journeys, func(j *journey) bool { return j == stalest })
		u.Table.Delete(u.Context, stalest.key)
		operators.CountForgotten(u.Context, "credit_journeys", 1)
		u.closeSales(stalest.Touches)
	}
}

func (u *Customer) editJourney(key string) *journey {
	at, found := slices.BinarySearchFunc(u.journeys, key, func(j *journey, key string) int { return cmp.Compare(j.key, key) })
	if !found {
		u.journeys = slices.Insert(u.journeys, at, &journey{key: key})
	}
	u.journeys[at].Used = u.Context.LogTime()
	return u.journeys[at].edit()
}

// Regroup moves credit and points after the customer has gained or lost identifiers.
func (u *Customer) Regroup() {
	u.attributeSales(func(*OpenSale) bool { return true })
	u.followHolders()
	u.followEarlierHolders()
	u.settlePoints()
}

// Save stores the journeys that have changed, without what is too old or too much.
func (u *Customer) Save() {
	oldest := u.Context.LogTime() - openFor
	for _, j := range u.journeys {
		if !j.changed {
			continue
		}
		j.Sales = slices.DeleteFunc(j.Sales, func(s OpenSale) bool { return s.Time < oldest })
		surplus := countSurplus(j.Sales, maxOpenSales, func(s *OpenSale) int { return len(s.Sale) + len(s.Seller) })
		u.handOverSales(j, j.Sales[:surplus])
		j.Sales = j.Sales[surplus:]
		operators.CountForgotten(u.Context, "credit_open_sales", surplus)
		j.Efforts = slices.DeleteFunc(j.Efforts, u.isSettled)
		surplus = countSurplus(j.Efforts, maxEfforts, func(e *Effort) int { return len(e.Staff) + len(e.Department) + len(e.Sale) })
		j.Efforts = j.Efforts[surplus:]
		operators.CountForgotten(u.Context, "credit_efforts", surplus)
		u.trimTouches(j, oldest-max(u.Policy.StaffWindow, u.Policy.MediaWindow))
	}
	for _, j := range u.journeys {
		if j.changed {
			u.Table.Put(u.Context, j.key, &j.Journey)
		}
	}
	u.journeys = nil
}

// trimTouches lets media give way first, so that a flood of advertisements costs no guide their share.
func (u *Customer) trimTouches(j *journey, oldest state.Time) {
	for len(j.Touches) > 0 {
		at := 0
		if j.Touches[0].Time >= oldest {
			if countSurplus(j.Touches, maxTouches, func(t *event.Touchpoint) int { return len(t.Names) * len(t.Names[0]) }) == 0 {
				return
			}
			operators.CountForgotten(u.Context, "credit_touches", 1)
			at = max(0, slices.IndexFunc(j.Touches, func(t event.Touchpoint) bool { return t.Role == event.CreditMedia }))
		}
		u.closeSales(j.Touches[at : at+1])
		j.Touches = slices.Delete(j.Touches, at, at+1)
	}
}

// closeSales makes the credit of a sale final if one of its touches is forgotten. Otherwise
// the next look at the sale would take that touch's share away.
func (u *Customer) closeSales(forgotten []event.Touchpoint) {
	needs := func(s OpenSale) bool { return !s.IsFinal && slices.ContainsFunc(forgotten, s.follows) }
	for _, j := range u.journeys {
		switch {
		case !slices.ContainsFunc(j.Sales, needs):
		case u.Context.Level() < feature.CampaignReports:
			j.Sales = slices.DeleteFunc(j.edit().Sales, needs)
		default:
			for i, s := range j.edit().Sales {
				j.Sales[i].IsFinal = s.IsFinal || needs(s)
			}
		}
	}
}

// countSurplus returns how many of a list's first items must go.
func countSurplus[T any](list []T, most int, size func(*T) int) int {
	bytes := 0
	for i := len(list) - 1; i >= 0; i-- {
		if bytes += size(&list[i]); bytes > maxListBytes || len(list)-i > most {
			return i + 1
		}
	}
	return 0
}
