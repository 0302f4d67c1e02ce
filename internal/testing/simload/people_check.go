package simload

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// resolution is the customer that an identifier resolves to.
type resolution struct {
	customer  string
	purchases int64
}

// Check adds to [Load.Check] a comparison of the cluster's customers with a batch
// computation over all events (V4).
func (p *People) Check(f *sim.Final) []error {
	errs := p.Load.Check(f)
	if len(f.Lost) > 0 {
		return errs // the batch computation would include the lost events
	}
	stored, err := findStoredLinks(f)
	if err != nil {
		return append(errs, err)
	}
	want, linked := p.resolveOffline(stored)
	f.Counts["persons linked"] += linked
	for _, key := range p.identifierKeys() {
		got, err := queryCustomer(f, key)
		if err != nil {
			return append(errs, err)
		}
		// An identifier with only withdrawn links may resolve to an empty customer.
		if w, is := want[key]; is && got != w {
			errs = append(errs, fmt.Errorf("V4: %s stands for %+v; all links together say %+v", key, got, w))
		}
	}
	return errs
}

// findStoredLinks returns the links of all homes. They show which links are strict or ranked, and which splits keep
// identifiers apart. The events cannot tell: it depends on the feature level at which they were applied.
func findStoredLinks(f *sim.Final) (map[[2]string]customer.Link, error) {
	stored := map[[2]string]customer.Link{}
	for shard := range state.Shard(f.Config.Shards) {
		err := f.Groups[f.GroupOf(shard)].View.Rows(shard, func(_ state.CellID, _ *state.Table, _ string, v state.Visitable) bool {
			if l, ok := v.(*customer.Link); ok {
				stored[[2]string{l.A, l.B}] = *l
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return stored, nil
}

// queryCustomer resolves an identifier as the API does.
func queryCustomer(f *sim.Final, key string) (k resolution, err error) {
	ask := func(stage, query, at string, q state.Visitable) (state.Visitable, error) {
		return f.Groups[f.GroupOf(f.ShardOf(stage, at))].Core.Query(stage, query, at, q)
	}
	place, err := ask(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	if place == nil || err != nil || place.(*identity.Status).Home == "" {
		return k, err
	}
	view, err := ask(customers.StageCustomer, "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
	if view == nil || err != nil {
		return k, err
	}
	portrait := &view.(*customer.View).Profile
	return resolution{portrait.Customer, portrait.Purchases}, nil
}

// resolveOffline resolves all identifiers independently of event order, and counts those
// that are linked.
func (p *People) resolveOffline(stored map[[2]string]customer.Link) (all map[string]resolution, linked int64) {
	guards, rules := identity.NewGuards(policy.Default(policy.NameIdentity).Identity), profile.NewValueRules(policy.Default(policy.NameValue))
	var links []identity.Link
	members, facts := map[string]*identity.Member{}, map[string][]event.Fact{}
	add := func(key string) *identity.Member {
		if members[key] == nil {
			members[key] = &identity.Member{Key: key, Name: identity.CustomerID(key, 0)}
		}
		return members[key]
	}
	for pair, told := range p.eventsByPair() {
		l, isStored := stored[pair]
		best := bestEvidence(told, guards)
		isLink := func(e *operators.Event) bool { return e.Type == "identity.linked" }
		if identity.KeepsApart(&l.Evidence) && !slices.ContainsFunc(told, isLink) { // all splits here have a rule
			best = &l.Evidence
		}
		if best != nil {
			links = append(links, identity.Link{A: pair[0], B: pair[1], Evidence: *best,
				Strict: l.Strict || !isStored, IsRanked: l.IsRanked})
			add(pair[0])
			add(pair[1])
		}
	}
	for i := range p.events {
		e := &p.events[i]
		if sale, ok := e.Payload.Value.(*event.SaleCompleted); ok {
			key := event.IdentifierKey(sale.Customer[0])
			if m := add(key); m.First == 0 || e.Time < m.First {
				m.First = e.Time
			}
			facts[key] = append(facts[key], event.Fact{Kind: e.Type, Time: e.Time, Source: e.Source, ID: e.ID, Channel: sale.Channel,
				SKU: sale.Lines[0].SKU, Quantity: 1, Amount: sale.Lines[0].UnitPrice, Currency: sale.Currency})
		}
	}
	var list []identity.Member
	for _, m := range members { // Partition's result does not depend on their order
		list = append(list, *m)
	}
	all = map[string]resolution{}
	customers, _ := identity.Partition(links, list, guards)
	for _, c := range customers {
		sum := &profile.PartialProfile{}
		for _, key := range c.Members {
			for i := range facts[key] {
				sum.AddFact(&facts[key][i], rules)
			}
		}
		portrait := profile.BuildProfile(c.ID, []*profile.PartialProfile{sum}, 0, rules)
		for _, key := range c.Members {
			all[key] = resolution{c.ID, portrait.Purchases}
		}
		if len(c.Members) > 1 {
			linked += int64(len(c.Members))
		}
	}
	return all, linked
}

// eventsByPair groups links and splits by their two identifiers.
func (p *People) eventsByPair() map[[2]string][]*operators.Event {
	said := map[[2]string][]*operators.Event{}
	for i := range p.events {
		if ids := identifiersOf(&p.events[i]); len(ids) == 2 {
			said[pairOf(ids)] = append(said[pairOf(ids)], &p.events[i])
		}
	}
	return said
}

// bestEvidence returns the strongest evidence for a link, or nil if all was withdrawn.
// Evidence is kept per rule and authentication, and dates from its first event or its
// last withdrawal, whichever is later.
func bestEvidence(said []*operators.Event, guards *identity.Guards) (best *event.LinkEvidence) {
	type way struct {
		rule   string
		proved bool
	}
	first, last, cut := map[way]event.LinkEvidence{}, map[way]state.Time{}, map[string]state.Time{}
	var ways []way
	for _, e := range said {
		switch l := e.Payload.Value.(type) {
		case *event.IdentitySplit:
			cut[l.Rule] = max(cut[l.Rule], e.Time)
		case *event.IdentityLinked:
			w := way{l.Rule, l.Authenticated}
			ev := event.LinkEvidence{Source: e.Source, ID: e.ID, Rule: l.Rule, Time: e.Time, Authenticated: l.Authenticated}
			if before, ok := first[w]; !ok || guards.Compare(&ev, &before) < 0 {
				first[w] = ev
			}
			if last[w] = max(last[w], e.Time); !slices.Contains(ways, w) {
				ways = append(ways, w)
			}
		}
	}
	for _, w := range ways {
		if ev := first[w]; last[w] > cut[w.rule] {
			ev.Time = max(ev.Time, cut[w.rule])
			if best == nil || guards.Compare(&ev, best) < 0 {
				best = &ev
			}
		}
	}
	return best
}
