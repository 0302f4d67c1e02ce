package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Item is a customer in the list of customers. Tier, stage and strategy are as last published.
type Item struct {
	Customer    string     `v:"customer"`
	Tier        string     `v:"tier"`
	Stage       string     `v:"stage"`       // the customer's lifecycle phase
	Strategy    string     `v:"strategy"`    // how to treat the customer, such as `welcome`
	FirstSeen   state.Time `v:"first_seen"`  // when the customer was first seen
	Identifiers int64      `v:"identifiers"` // the number of identifiers

	// With the filter brand, the other fields are of what the customer has done with that brand.
	Brand         string `v:"brand" since:"feature.BrandCustomers" rare:"true"`
	BrandCustomer string `v:"brand_customer" since:"feature.BrandCustomers" rare:"true"` // the id by which it knows them
}

// Lists implements [operators.Lister].
func (o *Operator) Lists() []operators.List { return describeList(o.addCustomerItems) }

const filterBrand = "brand"

func describeList(read func(operators.Reader, operators.Listing)) []operators.List {
	return []operators.List{{
		Name: "customers", Help: "Customers with recorded activity", Read: read,
		NewItem: func() state.Visitable { return new(Item) },
		Filters: []operators.Filter{{Name: "tier", Help: "customer tier from the value policy"},
			{Name: "stage", Help: "highest lifecycle phase across brands",
				Values: []string{"aware", "interested", "purchased", "loyal"}},
			{Name: filterBrand, Help: "only this brand's customers, with only that brand's data"}},
	}}
}

// addCustomerItems builds no profile, because it runs whenever a home has changed.
func (o *Operator) addCustomerItems(r operators.Reader, to operators.Listing) {
	home := roster{call: &call{r: r, large: o.large.Stored(r, "")}, members: o.members, summaries: o.summaries}
	residents := home.allResidents()
	for _, founder := range residents {
		if founder.OwnID != founder.formerID || founder.Tier == "" {
			continue
		}
		item := &Item{Customer: founder.OwnID, Tier: founder.Tier, Stage: founder.Stage, Strategy: founder.Strategy}
		for i := range residents {
			if m := &residents[i]; m.formerID == item.Customer {
				item.Identifiers++
				if m.FirstSeen != 0 { // even a founder may be known only by a link
					item.FirstSeen = min(cmp.Or(item.FirstSeen, m.FirstSeen), m.FirstSeen)
				}
			}
		}
		to.Add(item.Customer, item.FirstSeen)
		to.Tag("tier", item.Tier)
		to.Tag("stage", item.Stage)
		to.Show(item)
	}
}

// BrandDirectory is a [brandrecord.Directory] that adds each brand's customers to the list of customers.
type BrandDirectory struct{ brandrecord.Directory }

// Lists implements [operators.Lister].
func (o *BrandDirectory) Lists() []operators.List { return describeList(o.addBrandItem) }

func (o *BrandDirectory) addBrandItem(r operators.Reader, to operators.Listing) {
	e := o.FindEntry(r)
	if e == nil || e.Listing.Customer == "" {
		return
	}
	l := &e.Listing
	to.Add(r.Key(), l.FirstSeen)
	to.Tag(filterBrand, e.Brand)
	to.Tag("tier", l.Tier)
	to.Tag("stage", l.Stage)
	if isUnfiltered := to.Selects(filterBrand, ""); !isUnfiltered { // otherwise the page has each customer once, from their home
		to.Show(&Item{Customer: l.Customer, Tier: l.Tier, Stage: l.Stage, Strategy: l.Strategy, FirstSeen: l.FirstSeen,
			Identifiers: l.Identifiers, Brand: e.Brand, BrandCustomer: r.Key()})
	}
}

// ShownLink is a [Link] of which at least one end is the customer's.
type ShownLink struct {
	A             string     `v:"a"`             // type and the first six digits of the pseudonym
	B             string     `v:"b"`             // the other identifier
	Rule          string     `v:"rule"`          // the kind of evidence
	Source        string     `v:"source"`        // the source of the event that made the link
	Time          state.Time `v:"time"`          // when the link was made
	Authenticated bool       `v:"authenticated"` // whether the link was authenticated
	Accepted      bool       `v:"accepted"`      // both ends are this customer's
	Other         string     `v:"other"`         // otherwise the customer at the other end
}

// A query shows so many links of a customer, and reads so many of their home.
// No limit: the answer has the total, and a home of feature level 7 has fewer links than are read.
const maxShownLinks, maxReadLinks = 100, 10_000

// listLinks returns a customer's refused links and then the others, each newest first. In a large home id is the label.
func (ro *roster) listLinks(id string) (shown []ShownLink, total int64) {
	customerOf := map[string]string{}
	for _, m := range ro.allResidents() {
		customerOf[m.key] = m.Customer
	}
	var accepted, refused []ShownLink
	read := 0
	ro.links.Scan(ro.r, "", func(_ string, l *Link) bool {
		own, other := customerOf[l.A], customerOf[l.B]
		if own != id {
			own, other = other, own
		}
		// A link to an absent identifier is not judged yet.
		if e := &l.Evidence; own == id && other != "" && !identity.KeepsApart(e) {
			link := ShownLink{A: identity.ShortKey(l.A), B: identity.ShortKey(l.B), Rule: e.Rule, Source: e.Source, Time: e.Time,
				Authenticated: e.Authenticated, Accepted: other == id}
			if link.Accepted {
				accepted = append(accepted, link)
			} else {
				link.Other = ro.customerID(other)
				refused = append(refused, link)
			}
		}
		read++
		return read < maxReadLinks
	})
	for _, list := range [][]ShownLink{refused, accepted} {
		slices.SortStableFunc(list, func(a, b ShownLink) int { return cmp.Compare(b.Time, a.Time) })
		shown = append(shown, list[:min(len(list), maxShownLinks-len(shown))]...)
	}
	return shown, int64(len(refused) + len(accepted))
}
