package backend

import (
	"context"
	"fmt"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
)

// CheckRights refuses a whole body if its caller may not send one of its events. It must run before
// any is submitted. Each member is an event with its variants.
func (i *Intake) CheckRights(ctx context.Context, members ...[]operators.Event) error {
	c := access.CallerOf(ctx)
	if c.HasAllRights() {
		return nil
	}
	checkLocations := i.policy.NewEventCheck(c)
	for member, events := range members {
		for j := range events {
			// A sender can give any event the id of a variant, so variants are checked too.
			if j > 0 && events[0].Reject == nil && i.policy.IsDerived(&events[j]) {
				continue
			}
			if err := i.checkEvent(ctx, c, checkLocations, &events[j]); err != nil {
				p := problem.Of("check the rights to "+events[j].Type, err)
				if len(members) > 1 {
					p.Detail = fmt.Sprintf("event %d of %d: %s; none was applied", member+1, len(members), p.Detail)
				}
				return p
			}
		}
	}
	return nil
}

func (i *Intake) checkEvent(ctx context.Context, c *access.Caller, checkLocations access.EventCheck, e *operators.Event) error {
	input := i.plan.Input(e.Type)
	if input == nil && e.Reject != nil { // it is only counted, or becomes a dead letter that can't be redriven
		return nil
	}
	rule := access.AllRightsOnly
	if input != nil {
		rule = i.policy.FindEventRule(input)
	}
	if err := c.CheckRule(e.Type, rule); err != nil {
		return err
	}
	if !c.IsLimited() || e.Reject != nil {
		return nil
	}
	return checkLocations(ctx, e)
}
