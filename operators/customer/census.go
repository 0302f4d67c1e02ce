package customer

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// Census reads the customers of many homes, for a report. It is for one goroutine.
type Census struct {
	view      view
	large     operators.Table[Large]
	fold      profile.Fold
	record    Record
	residents []resident // reused
	past      pastReader
}

// NewCensus prepares a census under the policies that r sees.
func (o *Operator) NewCensus(r operators.Reader) *Census {
	c := &Census{large: o.large}
	c.view.assemble(o)
	c.past.converter = currencyConverter{call: &c.view.call, exchangeRates: o.ExchangeRates, conversions: o.conversions}
	c.view.policies.loadForProfiles(r)
	return c
}

// Record is one customer in a [Census]. It is valid until the next one, and must not be changed.
type Record struct {
	Identifiers  []string                // their keys
	Facts        *profile.PartialProfile // with each visit once, without refunded purchases and without goods
	Stages       []event.BrandStage      // as [customerstats.StageCounts] has counted them
	PurchaseDays int64

	view    *view
	past    *pastReader
	whole   *profile.PartialProfile // what Facts is reconciled from
	members []resident
	founder *resident

	// Of a record that is narrowed to brands.
	own   *brandrecord.Customer
	parts []*profile.PartialProfile
}

// ReadHome calls fn for each customer of a home. It returns how many identifiers it has left out, because the home
// is in the middle of regrouping them. Links alone make no customer.
func (c *Census) ReadHome(r operators.Reader, fn func(*Record)) (leftOut int) {
	v := &c.view
	v.r, v.large = r, c.large.Stored(r, "")
	if v.backlog.inTransition() {
		return v.roster.members.Count(r)
	}
	c.residents = v.roster.appendResidents(c.residents[:0])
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
	x := &c.record
	*x = Record{Identifiers: x.Identifiers[:0], Stages: founder.Stages, view: &c.view, past: &c.past, members: members, founder: founder}
	c.fold.Reset()
	for i := range members {
		x.Identifiers = append(x.Identifiers, members[i].key)
		if part := c.view.histories.readPartial(members[i].key); part != nil {
			c.fold.AddPartial(part)
		}
	}
	x.whole = c.fold.Finish(c.view.policies.value)
	x.Facts = x.whole.Reconcile(c.view.policies.value)
	x.PurchaseDays, _ = x.Facts.CountPurchaseDays()
	return x
}

// NarrowTo returns the customer as some brands know them, or nil if those do not.
func (x *Record) NarrowTo(store *brandrecord.Store, brands []string) *Record {
	own := store.ReadCustomer(x.view.r, x.view.policies.value, x.Identifiers, brands)
	if own == nil {
		return nil
	}
	narrow := &Record{Identifiers: x.Identifiers, Stages: own.ListStages(), view: x.view, members: x.members, own: own, parts: own.ReadParts()}
	var fold profile.Fold
	for _, part := range narrow.parts {
		fold.AddPartial(part)
	}
	narrow.Facts = fold.Finish(x.view.policies.value).Reconcile(x.view.policies.value)
	narrow.PurchaseDays, _ = narrow.Facts.CountPurchaseDays()
	return narrow
}

// ReadGoods returns the goods of all the customer's identifiers. full reports that one of them may have dropped purchases.
func (x *Record) ReadGoods() (g profile.Goods, full bool) {
	parts := x.parts
	if x.own == nil {
		for i := range x.members {
			parts = append(parts, x.view.histories.wholePartial(x.members[i].key))
		}
	}
	for _, part := range parts {
		g.MergeGoods(part.InlineGoods())
		full = full || part.MayLackPurchases(operators.LevelOf(x.view.r))
	}
	return g, full
}

// IsReachable reports whether the customer has an address, and allows marketing for a brand by its medium.
func (x *Record) IsReachable(brand string) bool {
	var list []event.Consent
	if x.own == nil {
		list = x.view.consents.mergeConsents(x.members)
	} else {
		list = x.own.ListConsents(x.view.consents.listConsents(x.members))
	}
	consents := event.ConsentsAt(operators.LevelOf(x.view.r), list)
	return len(list) > 0 && slices.ContainsFunc(contactMedia(x.members), func(medium string) bool { return consents.AllowsMarketing(medium, brand) })
}

// ReadProfile builds the profile that a query shows. It costs more than all the rest of a record, which must not be narrowed.
func (x *Record) ReadProfile() event.CustomerProfile {
	p := x.view.profiles.readProfile(x.founder.OwnID, x.members)
	profile.AssignTier(&p.Value, x.founder.Tier, x.view.policies.value)
	return p
}

// ListIdentifiers returns the keys of all members of a home, whether or not they are of a customer.
func (c *Census) ListIdentifiers(r operators.Reader) []string {
	return c.view.roster.members.Keys(r, "")
}
