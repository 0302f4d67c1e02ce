package customer

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// Census reads the customers of many homes, for a report. It is for one goroutine.
type Census struct {
	view      view
	record    Record
	residents []resident // reused
}

// NewCensus prepares a census under the policies that r sees.
func (o *Operator) NewCensus(r operators.Reader) *Census {
	return &Census{view: view{o: o, rules: NewValueRules(policy.Value(r, o.Policies)), workspace: new(workspace), traitPolicy: policy.Traits(r, o.Policies).Traits}}
}

// Record is one customer in a [Census]. It is valid until the next one, and must not be changed.
type Record struct {
	Identifiers  []string           // their keys
	Facts        *PartialProfile    // with each visit once, without refunded purchases and without goods
	Stages       []event.BrandStage // as [StageCounts] has counted them
	PurchaseDays int64

	view    *view
	members []resident
	founder *resident
}

// ReadHome calls fn for each customer of a home. It returns how many identifiers it has left out, because the home
// is in the middle of regrouping them. Links alone make no customer.
func (c *Census) ReadHome(r operators.Reader, fn func(*Record)) (leftOut int) {
	v := &c.view
	if v.r, v.large = r, v.o.large.Stored(r, ""); v.inTransition() {
		return v.o.members.Count(r)
	}
	c.residents = v.appendResidents(c.residents[:0])
	rest := c.residents
	slices.SortStableFunc(rest, func(a, b resident) int { return strings.Compare(a.formerID, b.formerID) })
	for len(rest) > 0 {
		n := 1
		for n < len(rest) && rest[n].formerID == rest[0].formerID {
			n++
		}
		members := rest[:n]
		if founder := founderIndex(members, members[0].formerID); founder < 0 { // it is still moving in
			leftOut += n
		} else if slices.ContainsFunc(members, func(m resident) bool { return m.FirstSeen != 0 }) {
			fn(c.readRecord(members, &members[founder]))
		}
		rest = rest[n:]
	}
	return leftOut
}

func (c *Census) readRecord(members []resident, founder *resident) *Record {
	x, fold := &c.record, &c.view.workspace.fold
	*x = Record{Identifiers: x.Identifiers[:0], Stages: founder.Stages, view: &c.view, members: members, founder: founder}
	fold.clear()
	for i := range members {
		x.Identifiers = append(x.Identifiers, members[i].key)
		if part := c.view.readPartial(members[i].key); part != nil {
			fold.mergePartial(part)
		}
	}
	fold.trimToLimits()
	x.Facts = fold.dedupeVisits().dropRefunded()
	x.PurchaseDays, _, _ = countDays(x.Facts.Days)
	return x
}

// ReadGoods returns the goods of all the customer's identifiers. full reports that one of them may have dropped SKUs.
func (x *Record) ReadGoods() (g Goods, full bool) {
	for i := range x.members {
		part := x.view.wholePartial(x.members[i].key)
		g.SKUs, g.Categories = mergeInto(g.SKUs, part.SKUs), mergeInto(g.Categories, part.Categories)
		full = full || len(part.SKUs) >= maxSKUs.entries
	}
	return g, full
}

// IsReachable reports whether the customer has an address, and allows marketing for a brand by its medium.
func (x *Record) IsReachable(brand string) bool {
	consents := event.Consents(x.view.mergeConsents(x.members))
	return len(consents) > 0 && slices.ContainsFunc(contactMedia(x.members), func(medium string) bool { return consents.AllowsMarketing(medium, brand) })
}

// ReadProfile builds the profile that a query shows. It costs more than all the rest of a record.
func (x *Record) ReadProfile() event.CustomerProfile {
	p := x.view.readProfile(x.founder.OwnID, x.members)
	AssignTier(&p.Value, x.founder.Tier, x.view.rules)
	return p
}

// ListIdentifiers returns the keys of all members of a home, whether or not they are of a customer.
func (c *Census) ListIdentifiers(r operators.Reader) []string { return c.view.o.members.Keys(r, "") }

// CensusLimits are the bounds of what records are made from.
var CensusLimits = struct{ SKUs, Brands, Purchases, Visits, AnonymousDays, OrderDays int }{
	maxSKUs.entries, maxBrands.entries, maxPurchases.entries, maxStays.entries, maxAnonymous.entries, orderRetentionDays}
