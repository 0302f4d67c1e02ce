package credit

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Party is an account that has a role in a sale. No two parties of a sale have both in common.
type Party struct {
	Role       string        `v:"role"`
	Account    string        `v:"account"`
	Department string        `v:"department"`
	Weight     state.Decimal `v:"weight"` // among the parties of its role; above 0
	Target     string        `v:"target"` // on whose side it has acted, if that is known
	Because    string        `v:"because"`
}

// isStated reports whether the sale itself names the party. The others are helpers, who come from touches.
func (p Party) isStated() bool {
	return p.Role == event.CreditOriginator || p.Role == event.CreditFulfiller
}

// AccountSales is the other side of all credit.
const AccountSales = "sales"

// The name of any other account begins with its kind.
const (
	staffPrefix      = "staff:"
	locationPrefix   = "location:"
	channelPrefix    = "channel:"
	mediaPrefix      = "media:"
	referrerPrefix   = "referrer:"
	departmentPrefix = "department:"
)

// Departments that no reference data name.
const (
	departmentMarketing  = "marketing"
	departmentUnassigned = "unassigned"
)

const (
	targetOnline  = "online"
	targetOffline = "offline"
)

func targetOf(channel string) string {
	switch channel {
	case "":
		return ""
	case "own_store", "franchise_store":
		return targetOffline
	}
	return targetOnline
}

// Reference has the reference data that credit reads.
type Reference struct {
	Staff     operators.Broadcast[event.Staff]    `name:"staff"`
	Locations operators.Broadcast[event.Location] `name:"locations"`
}

func (ref Reference) findDepartment(r operators.Reader, staff string) string {
	if s := ref.Staff.Get(r, staff); s != nil {
		return cmp.Or(s.Department, s.Location, departmentUnassigned)
	}
	return departmentUnassigned
}

// findChannel returns the channel class of a location. A warehouse and an unknown place have none.
func (ref Reference) findChannel(r operators.Reader, location string) string {
	switch l := ref.Locations.Get(r, location); {
	case l == nil:
		return ""
	case l.Channel != "" || l.ReadKind(r) == "warehouse":
		return l.Channel
	case l.ReadKind(r) == "web":
		return "own_online"
	}
	return "own_store"
}

// chooseBySale returns one of two words, for the sale that is the call's key.
func chooseBySale(r operators.Reader, ofOrder, ofReceipt string) string {
	if strings.HasPrefix(r.Key(), event.OrderSale("")) {
		return ofOrder
	}
	return ofReceipt
}

func (ref Reference) findOriginator(r operators.Reader, e *event.SaleStated) Party {
	p := Party{Role: event.CreditOriginator, Weight: 1, Target: targetOf(e.Channel), Because: chooseBySale(r, "order.placed", "sale.completed")}
	switch {
	case e.Staff != "":
		p.Account, p.Department = staffPrefix+e.Staff, ref.findDepartment(r, e.Staff)
	case e.Location != "":
		p.Account, p.Department = locationPrefix+e.Location, e.Location
	default:
		p.Account, p.Department = channelPrefix+e.Channel, e.Channel
	}
	return p
}

// maxFulfillers, with the bounds of touches, lets a sale fit into a row even with the longest names.
//
// Limit (credit): Locations that share one sale's fulfilment attribution.
// Beyond (forgets credit_fulfillers): Only the locations that shipped most get a share.
const maxFulfillers = 16

func (ref Reference) listFulfillers(r operators.Reader, e *event.SaleStated) (parties []Party) {
	for _, f := range e.Fulfillers {
		if f.Amount > 0 {
			parties = append(parties, Party{Role: event.CreditFulfiller, Account: locationPrefix + f.Location, Department: f.Location,
				Weight: f.Amount, Target: targetOf(ref.findChannel(r, f.Location)), Because: chooseBySale(r, "allocation.decided", "sale.completed")})
		}
	}
	slices.SortStableFunc(parties, func(a, b Party) int { return cmp.Compare(b.Weight, a.Weight) })
	operators.CountForgotten(r, "credit_fulfillers", len(parties)-maxFulfillers)
	return parties[:min(len(parties), maxFulfillers)]
}

// listHelpers weighs the touches before a sale. An employee who is among its former parties keeps their department.
func (ref Reference) listHelpers(r operators.Reader, touches []event.Touchpoint, former []Party, p *event.CreditPolicy) (helpers []Party) {
	addHelper := func(t *event.Touchpoint, account, department string, weight state.Decimal) {
		isSame := func(x Party) bool { return x.Role == t.Role && x.Account == account }
		if at := slices.IndexFunc(former, isSame); at >= 0 {
			department = former[at].Department
		}
		if at := slices.IndexFunc(helpers, isSame); at >= 0 {
			helpers[at].Weight += weight
		} else if weight > 0 {
			helpers = append(helpers, Party{t.Role, account, department, weight, targetOf(t.Channel), t.Kind})
		}
	}
	var path []*event.Touchpoint
	for i := range touches {
		switch t := &touches[i]; t.Role {
		case event.CreditMedia:
			path = append(path, t)
		case event.CreditReferrer:
			for distance, name := range t.Names { // each gets half as much as the one before
				addHelper(t, referrerPrefix+name, departmentMarketing, 1<<(maxChain-distance))
			}
		default:
			addHelper(t, staffPrefix+t.Names[0], ref.findDepartment(r, t.Names[0]), 1)
		}
	}
	steps := make([]step, len(path))
	for i, t := range path {
		steps[i] = step{name: t.Names[0], isClick: t.IsClick()}
	}
	for i, weight := range weighSteps(p, steps) {
		addHelper(path[i], mediaPrefix+steps[i].name, departmentMarketing, weight)
	}
	return helpers
}
