package retailapi

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// checkPolicyName refuses a caller of the policies' routes who may not read or change this one.
// The policy's operator refuses a document with the section of another name, whoever sends it.
func checkPolicyName(ctx context.Context, name string) error {
	if name == policy.NameSegments || name == policy.NameActions {
		return nil
	}
	return access.CallerOf(ctx).RequireRole("the policy "+name, access.RoleOperate)
}

// admitPolicy refuses a document that changes more than its caller may. It ties a marketer's action policy to the version
// that it was compared with, or else it could undo a cap that is published in the meantime.
func admitPolicy(ctx context.Context, stages *backend.Stages, p *event.PolicyPublished) error {
	if err := checkPolicyName(ctx, p.Name); err != nil {
		return err
	}
	c := access.CallerOf(ctx)
	if p.Name != policy.NameActions || p.Actions == nil || !c.ActsOnlyAs(access.RoleMarketer, access.RoleOperate) {
		return nil
	}
	if !stages.HasLevel(feature.ExpectedVersions) {
		return c.RequireRole("until the cluster is upgraded, changing the actions policy", access.RoleOperate)
	}
	answer, _, err := backend.Query[policy.Answer](ctx, stages, "policy", "policy", p.Name, &policy.Question{}, connectors.Linearizable)
	if err != nil {
		return problem.Of("policy "+p.Name, err)
	}
	next := answer.Current.Version + 1 // this policy has no shadow
	switch {
	case p.ExpectedVersion == 0:
		p.ExpectedVersion = next
	case p.ExpectedVersion < next:
		return nil // it can never be applied, and only the cluster can tell a repeated request from a late one
	case p.ExpectedVersion > next:
		return problem.New(http.StatusConflict, policy.CodeChanged,
			fmt.Sprintf("nothing was published, because the actions policy has no version %d yet", p.ExpectedVersion-1))
	}
	before, errBefore := encodeProtected(*answer.Current.Actions)
	changed := *p.Actions
	changed.Exploration = cmp.Or(changed.Exploration, answer.Current.Actions.Exploration) // as it will be published
	after, errAfter := encodeProtected(changed)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return problem.Of("policy "+p.Name, err)
	}
	if !bytes.Equal(before, after) {
		return c.RequireRole("changing anything but marketing rules and hold_outs, "+
			"or changing a rule that has the same action as a service rule,", access.RoleOperate)
	}
	return nil
}

// encodeProtected encodes all that a marketer must leave as it is, which includes any field that is added later.
// Service rules are protected because they need no consent, and the general caps do not count them.
// So are their actions: an offer is made once for each action, so a marketing rule could take a service rule's turn.
func encodeProtected(p event.ActionPolicy) ([]byte, error) {
	p.HoldOuts = nil
	isOfService := map[string]bool{}
	for _, r := range p.Rules {
		if r.Purpose != event.PurposeMarketing {
			isOfService[r.Action] = true
		}
	}
	p.Rules = slices.DeleteFunc(slices.Clone(p.Rules), func(r event.ActionRule) bool { return !isOfService[r.Action] })
	return wire.MarshalJSON(&p)
}
