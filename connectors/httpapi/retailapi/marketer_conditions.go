package retailapi

import (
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
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/report"
	"anabranch.dev/connectors/report/audience"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// samplesAtOnce is how many samples a node reads at a time. Further requests wait for their turn, until they time out.
const samplesAtOnce = 2

// conditionAPI helps to write conditions. No response identifies a customer.
type conditionAPI struct {
	backend.Parts
	turns chan struct{} // has an element for each sample that is being read
}

// addConditionRoutes adds the routes of conditions, for a plan with the shipped customers and actions.
func addConditionRoutes(r *route.Router, parts backend.Parts) {
	a := &conditionAPI{Parts: parts, turns: make(chan struct{}, samplesAtOnce)}
	rule := access.Allow(access.ScopeNone, access.RoleMarketer)
	route.Add(r, route.Route{Pattern: "GET /v1/condition-terms", Rule: rule,
		ID:      "list-condition-terms",
		Summary: "The variables, triggers and consents that segments and action rules can reference"}, a.listTerms)
	route.Add(r, route.Route{Pattern: "POST /v1/condition-checks", Rule: rule, ReadsOnly: true,
		ID:      "check-condition",
		Summary: "Validate a condition, and estimate from a sample how many customers it matches"}, a.checkCondition)
}

// ConditionTerms lists what segments and action rules can name.
type ConditionTerms struct {
	Variables map[policy.Use][]ConditionVariable `json:"variables" doc:"the available variables for each use of a condition: segment, rule or item"`
	Triggers  []string                           `json:"triggers"` // the kinds of event that can trigger a rule
	Purposes  []string                           `json:"purposes" doc:"consent purposes"`
	Media     []string                           `json:"media" doc:"consent media"`
}

// ConditionVariable is something that a condition can read.
type ConditionVariable struct {
	Name string `json:"name"` // the variable's name
	Kind string `json:"kind" doc:"text, number, flag or texts"`

	Values []string `json:"values,omitempty" doc:"the known values of a text, or of a list's entries, under the active policies"`
	Open   bool     `json:"open,omitempty" doc:"whether other values than the known ones can occur"`
	List   string   `json:"list,omitempty" doc:"the list whose ids are the known values, such as locations"`
}

func (a *conditionAPI) listTerms(ctx context.Context, _ *struct{}) (*route.Response[ConditionTerms], error) {
	known, err := a.readKnownValues(ctx)
	if err != nil {
		return nil, problem.Of("condition terms", err)
	}
	variables := map[policy.Use][]ConditionVariable{}
	for _, use := range []policy.Use{policy.UseSegment, policy.UseRule, policy.UseItem} {
		for _, v := range use.ListVariables() {
			k := known[v.Name]
			variables[use] = append(variables[use],
				ConditionVariable{Name: v.Name, Kind: v.Kind.String(), Values: k.Values, Open: k.IsOpen, List: k.List})
		}
	}
	terms := ConditionTerms{Variables: variables, Triggers: event.Triggers, Purposes: event.ConsentPurposes, Media: event.ContactMedia}
	return backend.RespondWithIndex(ctx, a.Cluster, "condition terms", terms)
}

// readKnownValues reads two policies that a marketer may not read, and passes on only the names that they declare.
func (a *conditionAPI) readKnownValues(ctx context.Context) (map[string]policy.KnownValues, error) {
	value, err := a.readPolicy(ctx, policy.NameValue)
	if err != nil {
		return nil, err
	}
	traits, err := a.readPolicy(ctx, policy.NameTraits)
	if err != nil {
		return nil, err
	}
	return policy.ListKnownValues(value.Value, traits.Traits), nil
}

// readPolicy reads stale, so that it needs no leader.
func (a *conditionAPI) readPolicy(ctx context.Context, name string) (*event.Policy, error) {
	answer, _, err := backend.Query[policy.Answer](ctx, a.Stages, "policy", "policy", name, &policy.Question{}, connectors.Stale)
	if errors.Is(err, connectors.ErrNotFound) { // the replica runs a build from before this policy
		return policy.Default(name), nil
	}
	if err != nil {
		return nil, fmt.Errorf("read policy %s: %w", name, err)
	}
	return &answer.Current, nil
}

// ConditionDraft is a condition that somebody is writing.
type ConditionDraft struct {
	Use     policy.Use `json:"use" enum:"segment,rule,item" doc:"where the condition is used: a segment's when field, a marketing rule's when field, or a rule's suits field"`
	When    string     `json:"when" doc:"the condition; a rule's condition may be empty, and is then always true"`
	Purpose string     `json:"purpose,omitempty" doc:"the consent purpose that a segment's members must have granted"`
	Medium  string     `json:"medium,omitempty" doc:"the medium that the consent must cover"`
	Brand   string     `json:"brand,omitempty" doc:"the brand that the consent must cover"`
}

// ConditionCheck has a fault, dependencies or an audience. It is empty for a good condition on items.
type ConditionCheck struct {
	Fault     string             `json:"fault,omitempty" doc:"why a policy with this condition would be rejected, such as: name at 1:9: customer.age is not a known variable"`
	DependsOn []string           `json:"depends_on,omitempty" doc:"variables that have a value only when a trigger occurs, so matching customers can't be counted"`
	Audience  *audience.Audience `json:"audience,omitempty"` // the customers who match the condition

	Suggestion string `json:"suggestion,omitempty" doc:"with a fault: the condition with and, or, not and = replaced by &&, ||, ! and ==, if that corrects its syntax"`
}

type conditionInput struct {
	route.ReadInput
	Body ConditionDraft
}

// checkCondition answers 200 whatever is wrong with the condition itself, since finding that is its job.
func (a *conditionAPI) checkCondition(ctx context.Context, in *conditionInput) (*route.Response[ConditionCheck], error) {
	if fault := in.Body.findConsentFault(); fault != "" {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, fault)
	}
	check, err := a.judgeDraft(ctx, in.Body, in.Consistency)
	if err != nil {
		return nil, problem.Of("check condition", err)
	}
	return backend.RespondWithIndex(ctx, a.Cluster, "check condition", check)
}

// findConsentFault names a consent that would be ignored, or that nobody can have given.
func (d *ConditionDraft) findConsentFault() string {
	switch {
	case d.Purpose+d.Medium+d.Brand == "":
	case d.Use != policy.UseSegment:
		return "purpose, medium and brand are allowed only for a segment"
	case !slices.Contains(event.ConsentPurposes, d.Purpose):
		return fmt.Sprintf("purpose: %q is not one of %q", d.Purpose, event.ConsentPurposes)
	}
	return ""
}

func (a *conditionAPI) judgeDraft(ctx context.Context, d ConditionDraft, consistency connectors.Consistency) (check ConditionCheck, err error) {
	q := audience.Question{Consistency: consistency}
	if d.Use == policy.UseSegment {
		q.Segment = &event.Segment{Purpose: d.Purpose, Medium: d.Medium, Brand: d.Brand}
	} else {
		d.When = cmp.Or(d.When, "true")
	}
	q.Condition, check.Fault, err = policy.NewTrial(d.Use, d.When, feature.Newest)
	check.Fault = problem.TruncateDetail(check.Fault)
	if check.Fault != "" {
		check.Suggestion, err = d.Use.SuggestCondition(d.When)
	}
	if q.Condition == nil || d.Use == policy.UseItem {
		return check, err
	}
	check.DependsOn = q.Condition.ListUnknowns()
	if check.DependsOn == nil {
		check.Audience, err = a.estimateInTurn(ctx, q)
	}
	return check, err
}

func (a *conditionAPI) estimateInTurn(ctx context.Context, q audience.Question) (*audience.Audience, error) {
	viewer, hasViews := a.Cluster.(connectors.Viewer)
	if !hasViews {
		return nil, connectors.ErrUnavailable
	}
	select {
	case a.turns <- struct{}{}:
		defer func() { <-a.turns }()
		return audience.Estimate(ctx, report.Source{Plan: a.Plan, Viewer: viewer}, q)
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
