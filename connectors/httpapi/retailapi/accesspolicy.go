package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// accessPolicy is the [access.Policy] of the shipped types. It applies each type's [accessEntry], and treats
// a type without one as [access.Closed] does. typerules.go combines the entries with the roles of topics.
type accessPolicy struct {
	stages  *backend.Stages
	homes   *homeFinder
	entries accessTable
}

func newAccessPolicy(_ *topology.Plan, stages *backend.Stages) access.Policy {
	return &accessPolicy{stages: stages, homes: &homeFinder{stages: stages}, entries: newAccessTable(accessEntries)}
}

// NewEventCheck implements [access.Policy].
func (p *accessPolicy) NewEventCheck(c *access.Caller) access.EventCheck {
	check := &eventCheck{stages: p.stages, entries: p.entries, caller: c, owned: map[subject]bool{},
		links: linkCheck{homes: p.homes, holders: map[string]*holder{}}}
	if c.IsTenant() {
		check.sender = tenancy.NewSender(c, p.stages)
	}
	return check.checkEvent
}

// ListRecordOwners implements [access.Policy].
func (p *accessPolicy) ListRecordOwners(payload state.Visitable) []string {
	a, _ := findAccess[recordAccess](p.entries, payload)
	return a.owners
}

// NarrowRecord implements [access.Policy].
func (p *accessPolicy) NarrowRecord(c *access.Caller, payload state.Visitable) state.Visitable {
	if a, _ := findAccess[recordAccess](p.entries, payload); a.forLocations != nil {
		return a.forLocations(view{c})
	}
	return payload
}

// DivideRecord implements [access.Policy].
func (p *accessPolicy) DivideRecord(ctx context.Context, payload state.Visitable) (access.RecordParts, error) {
	return tenancy.DivideRecord(ctx, p.stages, payload, func(part state.Visitable) tenancy.Record {
		a, _ := findAccess[recordAccess](p.entries, part)
		return a.forBrands
	})
}

func (p *accessPolicy) newReading(ctx context.Context, filters map[string][]string) reading {
	return reading{viewOf(ctx), p.stages, ctx, filters}
}

// CheckOwner implements [access.Policy]. It checks the brand first: another brand's order must get 404,
// while the 403 for another location's order reveals that the order exists.
func (p *accessPolicy) CheckOwner(ctx context.Context, what string, answer state.Visitable) error {
	c := access.CallerOf(ctx)
	if c.HasAllRights() {
		return nil
	}
	a, found := findAccess[answerAccess](p.entries, answer)
	if !found { // a user's stage may answer for its decisions and alerts
		return c.CheckRule(what, access.AllRightsOnly)
	}
	if c.IsTenant() {
		if a.brandOwner == nil {
			return c.RequireAllBrands(what)
		}
		if err := a.brandOwner(p.newReading(ctx, nil)); err != nil {
			return err
		}
	}
	if a.order == "" || c.HasLocation(a.owners...) {
		return c.RequireOwner(what, a.owners...)
	}
	whole, err := readOrder(ctx, p.stages, a.order)
	if err != nil {
		return err
	}
	return c.RequireOwner(what, listOrderOwners(whole)...)
}

// NarrowAnswer implements [access.Policy].
func (p *accessPolicy) NarrowAnswer(ctx context.Context, answer state.Visitable) (state.Visitable, error) {
	return p.applyViews(p.newReading(ctx, nil), answer)
}

// applyViews narrows by location first, and then takes the brand's part of what is left.
func (p *accessPolicy) applyViews(r reading, answer state.Visitable) (_ state.Visitable, err error) {
	if r.IsLimited() {
		if a, _ := findAccess[answerAccess](p.entries, answer); a.forLocations != nil {
			answer, err = a.forLocations(r)
		}
	}
	if err == nil && r.IsTenant() {
		if a, _ := findAccess[answerAccess](p.entries, answer); a.forBrands != nil {
			return a.forBrands(r)
		}
	}
	return answer, err
}

// NarrowPage implements [access.Policy]. It narrows several items at a time, because a view may query the cluster.
func (p *accessPolicy) NarrowPage(ctx context.Context, q *connectors.PageQuestion, items []state.Visitable) ([]state.Visitable, error) {
	if c := access.CallerOf(ctx); !c.IsLimited() && !c.IsTenant() {
		return items, nil
	}
	narrowed, err := backend.ReadEach(ctx, items, func(ctx context.Context, item state.Visitable) (state.Visitable, error) {
		return p.applyViews(p.newReading(ctx, q.Filters), item)
	})
	return slices.DeleteFunc(narrowed, func(item state.Visitable) bool { return item == nil }), err
}

// NarrowList implements [access.Policy]. A customer in a filter stands for every name that they have had.
func (p *accessPolicy) NarrowList(ctx context.Context, list *operators.List, q *connectors.PageQuestion) (customers []string, err error) {
	c := access.CallerOf(ctx)
	a, found := findAccess[answerAccess](p.entries, list.NewItem())
	if !found { // its filters mean what the user's operator says
		return nil, c.CheckRule("list "+list.Name, access.AllRightsOnly)
	}
	if c.IsTenant() {
		if err := tenancy.Of(ctx, p.stages).NarrowList(ctx, q); err != nil {
			return nil, err
		}
	}
	if a.narrowFilters != nil {
		if err := a.narrowFilters(c, q.Filters); err != nil {
			return nil, err
		}
	}
	ids := q.Filters[operators.FilterCustomer]
	if ids == nil {
		return nil, nil
	}
	if err := c.RequireRole("a list of one customer's "+list.Name, access.RoleCustomers); err != nil {
		return nil, err
	}
	for _, id := range ids {
		if c.IsTenant() {
			if id, err = p.homes.resolveBrandID(ctx, id, c.Brands, q.Consistency); err != nil {
				return nil, err
			}
		}
		names, err := p.homes.listCustomerNames(ctx, id, q.Consistency)
		if err != nil {
			return nil, err
		}
		customers = append(customers, names[0])
		q.Filters[operators.FilterCustomer] = append(q.Filters[operators.FilterCustomer], names...)
	}
	return customers, nil
}
