package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Question asks for the customer of an identifier.
type Question struct {
	Identifier string `v:"identifier"`                       // its key
	Links      bool   `v:"links" since:"feature.ShownLinks"` // also list the links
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

	PurchaseChance state.Decimal `v:"purchase_chance" since:"feature.Recommendations" rare:"true"` // within [ChanceDays]
}

func (o *Operator) queryCustomer(r operators.Reader, q *Question) (*View, error) {
	in := &view{o, r, NewValueRules(policy.Value(r, o.Policies)), o.large.Stored(r, ""), new(workspace), policy.Traits(r, o.Policies).Traits}
	m, here := o.members.Get(r, q.Identifier)
	if _, to, moved := in.findForwarding(q.Identifier, event.Wherever); !here && moved {
		return &View{Moved: to.Home}, nil
	}
	if !here || m.Erased || in.inTransition() {
		return nil, nil
	}
	list, id := in.appendMembers(nil, m.Customer), in.customerID(m.Customer)
	v := &View{Profile: in.readProfile(id, list)}
	in.addSharedAttributes(&v.Profile)
	v.PurchaseChance = in.readChance(id, list)
	for i := range list {
		if list[i].OwnID == id {
			AssignTier(&v.Profile.Value, list[i].Tier, in.rules)
		} else if list[i].AliasOf == id {
			v.Aliases = append(v.Aliases, list[i].OwnID)
		}
		v.Identifiers = append(v.Identifiers, identity.ShortKey(list[i].key))
	}
	for _, key := range in.latestActive(list) {
		v.Timeline = append(v.Timeline, in.readTimeline(key)...)
	}
	v.Timeline = buildTimeline(v.Timeline)
	v.Segments = o.querySegments(r, &v.Profile)
	if q.Links {
		v.Links, v.LinksTotal = in.listLinks(m.Customer)
	}
	return v, nil
}

// readProfile builds a profile as of now, so that its value has decayed even if no tier or
// stage has changed since the newest fact.
func (v *view) readProfile(id string, list []resident) event.CustomerProfile {
	parts, now := v.readParts(id, list)
	p := BuildProfile(id, parts, now, v.rules)
	v.completeProfile(&p, list, v.r.LogTime())
	return p
}

// readChance returns the chance of a purchase. The model says nothing before the first one.
func (v *view) readChance(id string, list []resident) state.Decimal {
	parts, now := v.readParts(id, list)
	p := foldPartials(parts).dropRefunded()
	if h, bought := p.purchaseHistory(max(now, p.Newest)); bought {
		return forecastChance(&v.rules.Purchases, h)
	}
	return 0
}

// readParts returns a customer's partials, and the time as of which they are read.
func (v *view) readParts(id string, list []resident) (parts []*PartialProfile, now state.Time) {
	if v.large != nil {
		parts = append(parts, v.readTotal(v.findSummary(id).Label))
	} else {
		for i := range list {
			parts = append(parts, v.wholePartial(list[i].key))
		}
	}
	check, _ := v.o.inactivityChecks.Get(v.r, id)
	return parts, max(check.Since, v.r.LogTime())
}

// maxTimelines is how many identifiers' timelines a query reads. The MaxTimeline most recently
// active ones would be enough; twice as many leave room for hidden facts.
const maxTimelines = 2 * MaxTimeline

// latestActive lists the identifiers whose facts make up a customer's timeline, sorted.
func (v *view) latestActive(list []resident) (keys []string) {
	for i := range list {
		if list[i].TimelineRows > 0 {
			keys = append(keys, list[i].key)
		}
	}
	if len(keys) <= maxTimelines {
		return keys
	}
	newest := make(map[string]state.Time, len(keys))
	for _, key := range keys {
		if p := v.readPartial(key); p != nil {
			newest[key] = p.Newest
		}
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(newest[b], newest[a]), cmp.Compare(a, b)) })
	slices.Sort(keys[:maxTimelines])
	return keys[:maxTimelines]
}

// endKinds maps the fact that begins a stay to those that describe the whole stay.
var endKinds = map[string][]string{
	event.FactVisitStarted:    {event.FactVisitEnded, event.FactVisitWithdrawn},
	event.FactZoneEntered:     {event.FactZoneLeft},
	event.FactDistrictEntered: {event.FactDistrictLeft, event.FactDistrictWithdrawn},
}

// visitSlack is how far other evidence of a visit may lie outside what beacons show.
const visitSlack = 5 * state.Minute

// buildTimeline returns the newest facts, newest first, with each stay only once.
func buildTimeline(facts []event.Fact) []event.Fact {
	slices.SortStableFunc(facts, func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID))
	})
	var stays []event.Fact
	for i := range facts {
		if facts[i].Until != 0 {
			stays = append(stays, facts[i])
		}
	}
	shown := facts[:0]
	for i := 0; i < len(facts) && len(shown) < MaxTimeline; i++ {
		if !slices.ContainsFunc(stays, func(stay event.Fact) bool { return isCoveredBy(&facts[i], &stay) }) {
			shown = append(shown, facts[i])
		}
	}
	return shown
}

// isCoveredBy reports whether a fact adds nothing to a completed stay.
func isCoveredBy(f, stay *event.Fact) bool {
	if f.Location != stay.Location || f.Zone != stay.Zone || f.District != stay.District {
		return false
	}
	if whole := endKinds[f.Kind]; whole != nil && f.Reason == "" {
		return slices.Contains(whole, stay.Kind) && f.Time >= stay.Time && f.Time <= stay.Until
	}
	// Other evidence of a visit (it has a Reason) is covered by the beacons' account of it.
	visit := f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
	return visit && f.Reason != "" && stay.Kind == event.FactVisitEnded &&
		(stay.Reason == "" || f.Kind == event.FactVisitStarted) &&
		f.Time >= stay.Time-visitSlack && max(f.Time, f.Until) <= stay.Until+visitSlack
}

// maxSharedAttributes is how many attributes a taste names.
const maxSharedAttributes = 3

// attributeVote is the support for one value of a product attribute.
type attributeVote struct {
	event.Attribute
	goods, weight int64
}

// addSharedAttributes adds to each taste the attribute values that most of the customer's
// products in that category share, weighted by engagement.
func (v *view) addSharedAttributes(p *event.CustomerProfile) {
	goods := slices.Clip(p.Interests)
	for i := range p.Bought {
		if !slices.ContainsFunc(p.Interests, func(x event.Interest) bool { return x.SKU == p.Bought[i].SKU }) {
			goods = append(goods, p.Bought[i])
		}
	}
	for i := range p.Tastes {
		p.Tastes[i].Attributes = majorityAttributes(v.collectVotes(goods, p.Tastes[i].Category))
	}
}

// collectVotes returns one vote per product and attribute, and one under the empty value for
// the attribute's total.
func (v *view) collectVotes(goods []event.Interest, category string) (list []attributeVote) {
	for i := range goods {
		x := &goods[i]
		p := v.o.Products.Get(v.r, x.SKU)
		if p == nil || cmp.Or(x.Category, p.Category) != category {
			continue
		}
		for _, a := range p.Attributes {
			if a.Value != "" {
				list = append(list, attributeVote{a, 1, engagementWeight(x)}, attributeVote{event.Attribute{Name: a.Name}, 1, engagementWeight(x)})
			}
		}
	}
	return list
}

func engagementWeight(x *event.Interest) int64 {
	n := min(x.Viewed, 8) + 4*min(x.Tried, 4) + 8*min(x.Bought, 4)
	if x.Favourite || x.InCart > 0 {
		n += 4
	}
	return n
}

// majorityAttributes returns the values that several products share and that have more than
// half of the weight, strongest first.
func majorityAttributes(list []attributeVote) (all []event.Attribute) {
	slices.SortFunc(list, func(a, b attributeVote) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Value, b.Value))
	})
	var winners []attributeVote
	total := int64(0) // of the attribute, whose empty value comes first
	for len(list) > 0 {
		one := list[0]
		n := 1
		for ; n < len(list) && list[n].Attribute == one.Attribute; n++ {
			one.goods, one.weight = one.goods+1, one.weight+list[n].weight
		}
		list = list[n:]
		if one.Value == "" {
			total = one.weight
		} else if one.goods > 1 && 2*one.weight > total {
			winners = append(winners, one)
		}
	}
	slices.SortStableFunc(winners, func(a, b attributeVote) int { return cmp.Compare(b.weight, a.weight) })
	for _, t := range winners[:min(len(winners), maxSharedAttributes)] {
		all = append(all, t.Attribute)
	}
	return all
}
