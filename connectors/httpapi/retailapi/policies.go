package retailapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// policyAPI checks, publishes and lists policies.
type policyAPI struct{ backend.Parts }

func addPolicyRoutes(r *route.Router, parts backend.Parts) {
	rule := access.OperatorsOnly.OrJob(access.RoleMarketer) // marketer_policyrights.go says how far that role goes
	r.AllowLookup(route.Lookup{Path: "/v1/policies/{name}", Rule: rule,
		ResolveKey: func(ctx context.Context, name string) (string, error) {
			return name, checkPolicyName(ctx, name)
		}})
	q := findShipped(parts.Plan, "policy", "policy")
	if q == nil {
		return
	}
	a := &policyAPI{parts}
	route.Add(r, route.Route{Pattern: "POST /v1/policies", Rule: rule,
		ID: "publish-policy", Summary: "Publish the next version of a policy",
		Request: r.Schemas.DescribeEvent("policy.published"), Response: r.Schemas.DescribeAnswer(q, "Policy")}, a.publishPolicy)
	route.Add(r, route.Route{Pattern: "POST /v1/policy-checks", Rule: rule, ReadsOnly: true,
		ID: "check-policy", Summary: "Validate a policy without publishing it",
		Request: r.Schemas.DescribeEvent("policy.published")}, a.checkPolicy)
	route.Add(r, route.Route{Pattern: "POST /v1/policy-drafts", Rule: rule, ReadsOnly: true,
		ID: "check-policy-draft", Summary: "Validate and convert the text of a policy file, without storing it"}, a.checkDraft)
	route.Add(r, route.Route{Pattern: "GET /v1/policies", Rule: rule,
		ID: "list-policies", Summary: "List all policies with their active versions"}, a.listPolicies)
	if hasActions(parts.Plan) {
		addConditionRoutes(r, parts)
	}
}

var policyEntries = []accessEntry{
	fixedEntry(eventAccess{rule: access.OperatorsOnly}, &event.PolicyPublished{}),
	fixedEntry(recordAccess{}, &policy.FeatureOff{}),
	fixedEntry(answerAccess{}, &policy.Answer{}),
}

// publishPolicy responds with the version then in force. A body without an id is always a new
// proposal, even if it repeats an earlier one.
func (a *policyAPI) publishPolicy(ctx context.Context, in *backend.EventBody) (*route.RawResponse, error) {
	e, p, err := decodeCommand[event.PolicyPublished](a.Intake, in.RawBody, in.Headers, "policy.published")
	if err != nil {
		return nil, err
	}
	if err := admitPolicy(ctx, a.Stages, p); err != nil {
		return nil, err
	}
	p.Author = cmp.Or(p.Author, findDefaultAuthor(ctx))
	backend.RecordAuthor(access.CallerOf(ctx), &e)
	if faults := policy.FindUnreachable(p); len(faults) > 0 {
		return nil, problem.New(http.StatusUnprocessableEntity, policy.CodeInvalid, strings.Join(faults, "; "))
	}
	reply, err := a.Cluster.Submit(ctx, e, false)
	if err != nil {
		return nil, problem.OfCommand("publish policy", err)
	}
	if !backend.IsAccepted(reply) {
		return nil, problemOfPolicy(p, reply)
	}
	answer, err := a.Answers.RevealQuery(ctx, "policy", "policy", p.Name, &policy.Question{}, connectors.Linearizable)
	return answerAfterApply("policy", answer, err)
}

// problemOfPolicy is [problem.OfReply], with 409 if another version has come first. The cluster remembers only the ids
// of what it has applied, so a repeated request is refused in the same way, or else is a duplicate.
func problemOfPolicy(p *event.PolicyPublished, r connectors.Reply) *problem.Problem {
	if r.Code != policy.CodeChanged {
		return problem.OfReply(r)
	}
	conflict := problem.New(http.StatusConflict, r.Code, fmt.Sprintf(
		"nothing was published, because version %d is not the newest of the policy %s; make the change again on the newest version",
		p.ExpectedVersion-1, p.Name))
	conflict.DeadLetter = r.DeadLetter
	return conflict
}

type policyCheckBody struct {
	Faults []string        `json:"faults" doc:"validation errors; empty if the policy is valid. If a value can't be parsed, only that error is listed"`
	Policy json.RawMessage `json:"policy,omitempty" doc:"the parsed document, with defaults for omitted fields"`

	TakesExpectedVersion bool `json:"takes_expected_version" doc:"whether the cluster's feature level supports expected_version"`
}

// checkPolicy answers 200 whatever is wrong with a document, since finding that is its job.
func (a *policyAPI) checkPolicy(ctx context.Context, in *backend.EventBody) (*route.Response[policyCheckBody], error) {
	body := policyCheckBody{Faults: []string{}, TakesExpectedVersion: a.Stages.HasLevel(feature.ExpectedVersions)}
	e, p, err := decodeCommand[event.PolicyPublished](a.Intake, in.RawBody, in.Headers, "policy.published")
	if refusal, ok := errors.AsType[*problem.Problem](err); ok && refusal.Status == http.StatusUnprocessableEntity {
		body.Faults = append(body.Faults, problem.TruncateDetail(refusal.Detail))
		return backend.RespondWithIndex(ctx, a.Cluster, "check policy", body)
	}
	if err != nil {
		return nil, err
	}
	// It gets a copy, so that the answer has no expected_version that the document lacks.
	if err := admitPolicy(ctx, a.Stages, new(*p)); err != nil {
		return nil, err
	}
	// A publication ignores unknown fields, so a mistyped setting would silently be zero.
	for _, field := range in.Headers.ListUnknownFields(0) {
		if !policyfile.IsAssigned(field) {
			sentence, _ := wire.ExplainUnknown(e.Type, field)
			body.Faults = append(body.Faults, sentence)
		}
	}
	body.Faults = append(body.Faults, a.findFaults(p)...)
	if body.Policy, err = wire.MarshalJSON(p); err != nil {
		return nil, problem.Of("check policy", err)
	}
	body.Faults = truncateFaults(body.Faults)
	return backend.RespondWithIndex(ctx, a.Cluster, "check policy", body)
}

// findFaults validates a policy at the cluster's feature level.
func (a *policyAPI) findFaults(p *event.PolicyPublished) []string {
	level := a.findLevel()
	if field := new(state.LevelCheck).FindLostField(p, level); field != "" {
		return []string{fmt.Sprintf("%s: needs a newer feature level than %d; run cluster upgrade first", field, level)}
	}
	return policy.CheckInDetailAt(p, level)
}

// maxFaultListBytes keeps the faults of a check within the size of an error response.
const maxFaultListBytes = 24 << 10

// truncateFaults bounds each fault, and the JSON of their list.
func truncateFaults(faults []string) []string {
	size := 0
	for i := range faults {
		faults[i] = problem.Truncate(faults[i], problem.MaxDetailBytes/4)
		encoded, _ := json.Marshal(faults[i]) // a string always has an encoding
		size += len(encoded)
		if size > maxFaultListBytes {
			return append(faults[:i], policy.MoreFaults)
		}
	}
	return faults
}

// findLevel returns the feature level in force.
func (a *policyAPI) findLevel() uint8 {
	level := uint8(feature.Newest)
	for level > feature.First && !a.Stages.HasLevel(int(level)) {
		level--
	}
	return level
}

type policiesBody struct {
	Policies []policySummary `json:"policies"` // the current version of each policy
}

type policySummary struct {
	Name          string    `json:"name"` // the policy's name
	Version       int64     `json:"version" doc:"the active version; 0 is the built-in default"`
	Published     time.Time `json:"published,omitzero"` // when this version was published
	Author        string    `json:"author,omitempty"`   // who published this version
	Comment       string    `json:"comment,omitempty"`  // the author's comment
	ShadowVersion int64     `json:"shadow_version,omitempty" doc:"version of the shadow policy that is compared with the active policy"`
	Faults        []string  `json:"faults,omitempty" doc:"conditions that an earlier release accepted, but that are too expensive to be published again. A condition over the step limit can fail with too_many_steps. Entries for the shadow policy begin with shadow:"`

	VerifiedAuthor *policyAuthor `json:"verified_author,omitempty" doc:"the authenticated identity that published this version, whatever author says"`
}

// policyAuthor is an [event.VerifiedAuthor].
type policyAuthor struct {
	Kind    string `json:"kind" doc:"token for a static token, or account for an identity provider's account"`
	Name    string `json:"name" doc:"the name of the token or account, as in the audit"`
	Subject string `json:"subject,omitempty" doc:"for an account, the identity provider's stable id"`
}

func (a *policyAPI) listPolicies(ctx context.Context, in *route.ReadInput) (*route.Response[policiesBody], error) {
	out := &route.Response[policiesBody]{Body: policiesBody{Policies: []policySummary{}}}
	for field := range reflect.TypeFor[event.Policy]().Fields() { // each policy has a section of its name
		name := field.Tag.Get("v")
		if policy.Default(name) == nil || checkPolicyName(ctx, name) != nil {
			continue
		}
		answer, index, err := backend.Query[policy.Answer](ctx, a.Stages, "policy", "policy", name, &policy.Question{}, in.Consistency)
		if errors.Is(err, connectors.ErrNotFound) { // the leader runs a build from before this policy
			continue
		}
		if err != nil {
			return nil, problem.Of("policy "+name, err)
		}
		p := &answer.Current
		summary := policySummary{Name: name, Version: p.Version, Published: route.WallTime(p.Published), Author: p.Author, Comment: p.Comment}
		summary.VerifiedAuthor, summary.Faults = (*policyAuthor)(p.VerifiedAuthor), policy.FindCostly(p)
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
