package retailapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/topology"
)

// policyAPI publishes and lists policies.
type policyAPI struct {
	plan    *topology.Plan
	cluster connectors.Cluster
	intake  *backend.Intake
	stages  *backend.Stages
	answers *backend.Answers
}

func addPolicyRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/policies/{name}", Rule: access.OperatorsOnly})
	q := findShipped(parts.Plan, "policy", "policy")
	if q == nil {
		return
	}
	a := &policyAPI{plan: parts.Plan, cluster: parts.Cluster, intake: parts.Intake, stages: parts.Stages, answers: parts.Answers}
	route.Add(r, route.Route{Pattern: "POST /v1/policies", Rule: access.OperatorsOnly,
		ID: "publish-policy", Summary: "Publish the next version of a policy",
		Request: r.Schemas.DescribeEvent("policy.published"), Response: r.Schemas.DescribeAnswer(q, "Policy")}, a.publishPolicy)
	route.Add(r, route.Route{Pattern: "GET /v1/policies", Rule: access.OperatorsOnly,
		ID: "list-policies", Summary: "All policies, each with its version in force"}, a.listPolicies)
}

// publishPolicy responds with the version then in force. A body without an id is always a new
// proposal, even if it repeats an earlier one.
func (a *policyAPI) publishPolicy(ctx context.Context, in *backend.EventBody) (*route.RawResponse, error) {
	defaults := backend.EnvelopeDefaults{ID: rand.Text(), Type: "policy.published"}
	e, _, err := a.intake.DecodeEvent(in.RawBody, in.Headers, defaults)
	if err != nil {
		return nil, err
	}
	if e.Type != defaults.Type {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType, "the body's type is "+e.Type+", want "+defaults.Type)
	}
	if p, ok := e.Payload.Value.(*event.PolicyPublished); ok {
		p.Author = cmp.Or(p.Author, findDefaultAuthor(ctx))
		if faults := policy.FindUnreachable(p); len(faults) > 0 {
			return nil, problem.New(http.StatusUnprocessableEntity, policy.CodeInvalid, strings.Join(faults, "; "))
		}
	}
	reply, err := a.cluster.Submit(ctx, e, false)
	if err != nil {
		return nil, problem.OfCommand("publish policy", err)
	}
	if !backend.IsAccepted(reply) {
		return nil, problem.OfReply(reply)
	}
	key := ""
	if input := a.plan.Input(e.Type); input != nil && e.Payload.Value != nil {
		key = input.Key(e.Payload.Value)
	}
	answer, err := a.answers.RevealQuery(ctx, "policy", "policy", key, &policy.Question{}, connectors.Linearizable)
	return answerAfterApply("policy", answer, err)
}

type policiesBody struct {
	Policies []policySummary `json:"policies"`
}

type policySummary struct {
	Name          string    `json:"name"`
	Version       int64     `json:"version" doc:"in force; 0 is the built-in default"`
	Published     time.Time `json:"published,omitzero"`
	Author        string    `json:"author,omitempty"`
	Comment       string    `json:"comment,omitempty"`
	ShadowVersion int64     `json:"shadow_version,omitempty" doc:"that is being compared with it"`
	Faults        []string  `json:"faults,omitempty" doc:"conditions that an earlier release has accepted, but that cost too much to be published again; those of too many steps can fail with too_many_steps. Those of the shadow policy begin with shadow:"`
}

func (a *policyAPI) listPolicies(ctx context.Context, in *route.ReadInput) (*route.Response[policiesBody], error) {
	out := &route.Response[policiesBody]{Body: policiesBody{Policies: []policySummary{}}}
	for field := range reflect.TypeFor[event.Policy]().Fields() { // each policy has a section of its name
		name := field.Tag.Get("v")
		if policy.Default(name) == nil {
			continue
		}
		answer, index, err := backend.Query[policy.Answer](ctx, a.stages, "policy", "policy", name, &policy.Question{}, in.Consistency)
		if errors.Is(err, connectors.ErrNotFound) { // the leader runs a build from before this policy
			continue
		}
		if err != nil {
			return nil, problem.Of("policy "+name, err)
		}
		p := &answer.Current
		summary := policySummary{Name: name, Version: p.Version, Published: route.WallTime(p.Published), Author: p.Author, Comment: p.Comment}
		summary.Faults = policy.FindCostly(p)
		if answer.Shadow != nil {
			summary.ShadowVersion = answer.Shadow.Policy.Version
			for _, fault := range policy.FindCostly(&answer.Shadow.Policy) {
				summary.Faults = append(summary.Faults, "shadow: "+fault)
			}
		}
		out.Index, out.Body.Policies = min(cmp.Or(out.Index, index), index), append(out.Body.Policies, summary)
	}
	return out, nil
}
