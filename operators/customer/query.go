package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Question asks for the customer of an identifier.
type Question struct {
	Identifier string `v:"identifier"`                       // its key
	Links      bool   `v:"links" since:"feature.ShownLinks"` // also list the links

	Brand string `v:"brand" since:"feature.BrandCustomers" rare:"true"` // answer only with its profile and timeline

	// GrantTime makes a standing say whether the identifier is contested for a grant of that time, sent by Brand.
	GrantTime state.Time `v:"grant_time" since:"feature.Subjects" rare:"true"`

	// Recipients adds the encrypted recipients to the profile. It has no effect with Brand.
	Recipients bool `v:"recipients" since:"feature.StoreQueries" rare:"true"`
}

// View answers a [Question]. Building it only reads the home.
type View struct {
	Profile     event.CustomerProfile `v:"portrait"`
	Identifiers []string              `v:"identifiers"` // type and six digits
	Timeline    []event.Fact          `v:"timeline"`    // newest first
	Aliases     []string              `v:"aliases"`     // published ids that were merged into this one
	Moved       string                `v:"moved"`       // the identifier's new home; nothing else is set then

	Segments   []string    `v:"segments" since:"feature.Segments" rare:"true"`
	Links      []ShownLink `v:"links" since:"feature.ShownLinks" rare:"true"`
	LinksTotal int64       `v:"links_total" since:"feature.ShownLinks" rare:"true"`

	PurchaseChance state.Decimal `v:"purchase_chance" since:"feature.Recommendations" rare:"true"` // within [profile.ChanceDays]

	Calibration   *calibration.ChanceCalibration `v:"chance_calibration" since:"feature.CalibratedChance" rare:"true"`
	HeldOut       []string                       `v:"held_out" since:"feature.HoldOuts" rare:"true"`
	HoldOutTotals []holdout.Total                `v:"hold_out_totals" since:"feature.HoldOuts" rare:"true"`

	// BrandCustomer is the id by which the brand of the question knows the customer, or empty if it does not.
	BrandCustomer string `v:"brand_customer" since:"feature.BrandCustomers" rare:"true"`
}

func (o *Operator) queryCustomer(r operators.Reader, q *Question) (*View, error) {
	in := o.newView(r)
	in.policies.loadForProfiles(r)
	m, here := o.members.Get(r, q.Identifier)
	if _, to, moved := in.forwarder.findForwarding(q.Identifier, event.Wherever); !here && moved {
		return &View{Moved: to.Home}, nil
	}
	if !here || m.Erased || in.backlog.inTransition() {
		return nil, nil
	}
	list, id := in.roster.appendMembers(nil, m.Customer), in.roster.customerID(m.Customer)
	if q.Brand != "" {
		return in.readBrandView(&o.Brands, id, list, q.Brand), nil
	}
	v := &View{Profile: in.profiles.readProfile(id, list)}
	v.Profile.Consents = event.ConsentsAt(operators.LevelOf(r), v.Profile.Consents).AlignSpellings()
	profile.AddSharedAttributes(&v.Profile, func(sku string) *event.Product { return o.Products.Get(r, sku) })
	v.PurchaseChance, v.Calibration = in.profiles.readChance(id, list)
	for i := range list {
		if list[i].OwnID == id {
			profile.AssignTier(&v.Profile.Value, list[i].Tier, in.policies.value)
		} else if list[i].AliasOf == id {
			v.Aliases = append(v.Aliases, list[i].OwnID)
		}
		v.Identifiers = append(v.Identifiers, identity.ShortKey(list[i].key))
	}
	for _, key := range in.histories.latestActive(list) {
		v.Timeline = append(v.Timeline, in.histories.readTimeline(key)...)
	}
	v.Timeline = buildTimeline(v.Timeline)
	v.Segments = o.querySegments(r, &v.Profile)
	v.HeldOut, v.HoldOutTotals = o.listHoldOuts(r, id), in.ledgers.sumTotals(list)
	if q.Recipients {
		v.Profile.Recipients = in.recipients.listRecipients(m.Customer)
	}
	if q.Links {
		v.Links, v.LinksTotal = in.roster.listLinks(m.Customer)
	}
	return v, nil
}

// Members answers a [Question] with the identifiers under which other stages may know the customer.
type Members struct {
	Keys []string `v:"keys"` // of the identifiers
}

func (o *Operator) queryMembers(r operators.Reader, q *Question) (*Members, error) {
	in := o.newView(r)
	m, here := o.members.Get(r, q.Identifier)
	if !here || m.Erased || in.backlog.inTransition() {
		return nil, nil
	}
	return &Members{Keys: listKeys(in.roster.appendMembers(nil, m.Customer))}, nil
}
