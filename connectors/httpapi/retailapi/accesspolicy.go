package retailapi

import (
	"context"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// accessPolicy is the [access.Policy] of the shipped types. It treats all others as [access.Closed] does.
// Its rules for event and record types are in typerules.go.
type accessPolicy struct {
	stages *backend.Stages
	homes  *homeFinder
}

func newAccessPolicy(_ *topology.Plan, stages *backend.Stages) access.Policy {
	return &accessPolicy{stages: stages, homes: &homeFinder{stages: stages}}
}

// IsDerived implements [access.Policy].
func (p *accessPolicy) IsDerived(variant, of *operators.Event) bool { return isRespelling(variant, of) }

// NewEventCheck implements [access.Policy].
func (p *accessPolicy) NewEventCheck(c *access.Caller) access.EventCheck {
	check := &eventCheck{stages: p.stages, caller: c, owned: map[subject]bool{},
		links: linkCheck{homes: p.homes, holders: map[string]*holder{}}}
	if !c.IsTenant() {
		return check.checkEvent
	}
	sender := tenancy.NewSender(c, p.stages)
	return func(ctx context.Context, e *operators.Event) ([]string, error) {
		dropped, err := sender.AdoptEvent(ctx, e) // first, since it says what the event's names stand for
		if err != nil {
			return nil, err
		}
		var more []string
		if c.IsLimited() {
			more, err = check.checkEvent(ctx, e)
		} else {
			more, err = check.links.dropOtherCustomers(ctx, e.Payload.Value)
		}
		return append(dropped, more...), err
	}
}

// DivideRecord implements [access.Policy].
func (p *accessPolicy) DivideRecord(ctx context.Context, payload state.Visitable) (access.RecordParts, error) {
	return tenancy.DivideRecord(ctx, p.stages, payload)
}

// ListRecordOwners implements [access.Policy].
func (p *accessPolicy) ListRecordOwners(payload state.Visitable) []string {
	return listRecordOwners(payload)
}

// CheckOwner implements [access.Policy].
func (p *accessPolicy) CheckOwner(ctx context.Context, what string, answer state.Visitable) error {
	if access.CallerOf(ctx).IsTenant() {
		if err := tenancy.Of(ctx, p.stages).CheckOwner(ctx, what, answer); err != nil {
			return err
		}
	}
	return checkOwner(ctx, p.stages, what, answer)
}

// NarrowList implements [access.Policy]. A customer in a filter stands for every name that they have had.
func (p *accessPolicy) NarrowList(ctx context.Context, list *operators.List, q *connectors.PageQuestion) (customers []string, err error) {
	c, item := access.CallerOf(ctx), list.NewItem()
	if !isShipped(item) { // its filters mean what the user's operator says
		return nil, c.CheckRule("list "+list.Name, access.AllRightsOnly)
	}
	if c.IsTenant() {
		if err := tenancy.Of(ctx, p.stages).NarrowList(ctx, q); err != nil {
			return nil, err
		}
	}
	if _, ofAlerts := item.(*action.AlertItem); ofAlerts {
		if err := narrowAlerts(c, q.Filters); err != nil {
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

// narrowAlerts hides the alerts about customers from a caller that may not read customers.
func narrowAlerts(c *access.Caller, filters map[string][]string) error {
	switch {
	case c.HasRole(access.RoleCustomers):
	case c.HasRole(access.RoleGuide): // see hideCustomerMessages
	case slices.Contains(filters["about"], action.AboutCustomer):
		return c.RequireRole("a list of alerts about customers", access.RoleCustomers)
	case filters["about"] == nil:
		filters["about"] = []string{action.AboutStock, action.AboutStore}
	}
	return nil
}
