package retailapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// PolicyDraft is a policy as a person edits it.
type PolicyDraft struct {
	Text string `json:"text" doc:"the content of a policy file, as YAML or JSON, of at most 256 KiB. Only its name and settings are checked"`
}

type policyDraftBody struct {
	Faults    []policyDraftFault `json:"faults" doc:"the errors in the text; empty if the policy is valid"`
	Document  map[string]any     `json:"document,omitempty" doc:"the name and settings as a body for POST /v1/policies; may be absent if there are faults"`
	Policy    json.RawMessage    `json:"policy,omitempty" doc:"the parsed document, with defaults for omitted fields"`
	Formatted string             `json:"formatted,omitempty" doc:"the parsed document as YAML, with units in its durations"`

	TakesExpectedVersion bool `json:"takes_expected_version" doc:"whether the cluster's feature level supports expected_version"`
}

type policyDraftFault struct {
	Line    int    `json:"line,omitempty" doc:"the line of the text, from 1; absent if no line is at fault"`
	Message string `json:"message" doc:"what is wrong"`
}

// maxDraftBytes is four times the largest stored policy. Parsing YAML takes far more memory than decoding an event.
const maxDraftBytes = 256 << 10

// publicationFields describe one publication, and not the policy. A pasted file may have them.
var publicationFields = []string{"id", "source", "type", "time", "author", "comment", "shadow", "expected_version"}

// checkDraft is [policyAPI.checkPolicy] for the text of a policy file.
func (a *policyAPI) checkDraft(
	ctx context.Context, in *struct{ Body PolicyDraft },
) (*route.Response[policyDraftBody], error) {
	body := policyDraftBody{Faults: []policyDraftFault{}, TakesExpectedVersion: a.Stages.HasLevel(feature.ExpectedVersions)}
	faults, err := a.readDraft(ctx, in.Body.Text, &body)
	if err != nil {
		return nil, problem.Of("check the draft", err)
	}
	slices.SortStableFunc(faults, func(a, b policyfile.Fault) int { return a.Line - b.Line })
	var messages []string
	for _, fault := range faults {
		messages = append(messages, fault.Message)
	}
	for i, message := range truncateFaults(messages) {
		body.Faults = append(body.Faults, policyDraftFault{faults[i].Line, message})
	}
	return backend.RespondWithIndex(ctx, a.Cluster, "check the draft", body)
}

// readDraft returns a text's faults. It fills in the body's forms of the policy if all values can be parsed.
func (a *policyAPI) readDraft(ctx context.Context, text string, body *policyDraftBody) ([]policyfile.Fault, error) {
	if len(text) > maxDraftBytes {
		return []policyfile.Fault{{Message: fmt.Sprintf("the draft has %d bytes, but the limit is %d", len(text), maxDraftBytes)}}, nil
	}
	file, err := policyfile.Read([]byte(text))
	if fault, ok := errors.AsType[policyfile.Fault](err); ok {
		return []policyfile.Fault{fault}, nil
	}
	if err != nil {
		return nil, err
	}
	faults := slices.Concat(file.Unknown, file.Invalid)
	if len(file.Invalid) > 0 {
		return faults, nil
	}
	for _, field := range publicationFields {
		delete(file.Fields, field)
	}
	document, err := json.Marshal(file.Fields)
	if err != nil {
		return nil, err
	}
	_, p, err := decodeCommand[event.PolicyPublished](a.Intake, document, backend.NewBodyHeaders(ctx), "policy.published")
	if refusal, ok := errors.AsType[*problem.Problem](err); ok && refusal.Status == http.StatusUnprocessableEntity {
		return append(faults, file.Locate(refusal.Detail)), nil
	}
	if err != nil {
		return nil, err
	}
	if err := checkPolicyName(ctx, p.Name); err != nil {
		return nil, err
	}
	// A marketer may open a version that they can't publish as it is, and correct it.
	err = admitPolicy(ctx, a.Stages, new(*p))
	if refusal, ok := errors.AsType[*problem.Problem](err); ok && refusal.Status == http.StatusForbidden {
		faults = append(faults, policyfile.Fault{Message: refusal.Detail})
	} else if err != nil {
		return nil, err
	}
	for _, message := range a.findFaults(p) {
		faults = append(faults, file.Locate(message))
	}
	parsed, err := wire.MarshalJSON(p)
	if err != nil {
		return nil, err
	}
	// A short list of empty items would otherwise get a huge response, in which each item has all its fields.
	const maxGrowth, defaultsBytes = 4, 8 << 10
	if len(faults) > 0 && len(parsed) > maxGrowth*len(text)+defaultsBytes {
		return faults, nil
	}
	formatted, err := policyfile.Format(p)
	body.Document, body.Policy, body.Formatted = file.Fields, parsed, string(formatted)
	return faults, err
}
