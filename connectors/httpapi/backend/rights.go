package backend

import (
	"cmp"
	"context"
	"fmt"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
	"anabranch.dev/operators/tenant"
)

// CheckRights refuses a whole body if its caller may not send one of its events. It must run before
// any is submitted. Each member is an event with its variants. It may drop values from the events (see
// [access.EventCheck]), which the answer to the request then says. It changes the names and the source of a tenant's events.
// It also calls [RecordAuthor].
func (i *Intake) CheckRights(ctx context.Context, sent BodyHeaders, members ...[]operators.Event) error {
	c := access.CallerOf(ctx)
	for _, events := range members {
		for i := range events { // a sender can give any event the id of a variant
			RecordAuthor(c, &events[i])
		}
	}
	if c.HasAllRights() {
		return nil
	}
	checkOwner := i.policy.NewEventCheck(c)
	for member, events := range members {
		for j := range events {
			// A sender can give any event the id of a variant, so variants are checked too.
			if j > 0 && events[0].Reject == nil && i.policy.IsDerived(&events[j], &events[0]) {
				continue
			}
			dropped, err := i.checkEvent(ctx, c, checkOwner, &events[j])
			if err != nil {
				p := problem.Of("check the permission to send "+events[j].Type, err)
				if len(members) > 1 {
					p.Detail = fmt.Sprintf("event %d of %d: %s; no event was applied", member+1, len(members), p.Detail)
				}
				return p
			}
			sent.unknown.NoteDropped(member, dropped)
		}
		if err := qualifySources(c, events); err != nil {
			return err
		}
	}
	return nil
}

func (i *Intake) checkEvent(ctx context.Context, c *access.Caller, checkOwner access.EventCheck, e *operators.Event) (dropped []string, err error) {
	input := i.plan.Input(e.Type)
	if input == nil && e.Reject != nil { // it is only counted, or becomes a dead letter that can't be redriven
		return nil, nil
	}
	rule := access.AllRightsOnly
	if input != nil {
		rule = i.policy.FindEventRule(input)
	}
	if err := c.CheckRule(e.Type, rule); err != nil {
		return nil, err
	}
	if !c.IsLimited() && !c.IsTenant() || e.Reject != nil {
		return nil, nil
	}
	return checkOwner(ctx, e)
}

// qualifySources keeps the ids of a tenant's events apart from all others, since an id is unique within its source.
func qualifySources(c *access.Caller, events []operators.Event) error {
	if !c.IsTenant() {
		return nil
	}
	for i := range events {
		if !c.HasMade(events[i].Source) {
			events[i].Source = tenant.Qualify(c.Brands[0], cmp.Or(events[i].Source, APISource))
		}
		if err := CheckKey("the source, including its brand prefix", events[i].Source); err != nil {
			return err
		}
	}
	return nil
}
