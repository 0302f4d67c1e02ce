package httpapi

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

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
}

func (a *api) listPolicies(ctx context.Context, in *ReadInput) (*response[policiesBody], error) {
	out := &response[policiesBody]{Body: policiesBody{Policies: []policySummary{}}}
	for field := range reflect.TypeFor[event.Policy]().Fields() { // each policy has a section of its name
		name := field.Tag.Get("v")
		if policy.Default(name) == nil {
			continue
		}
		answer, index, err := queryStage[policy.Answer](ctx, a, "policy", "policy", name, &policy.Question{}, in.Consistency)
		if errors.Is(err, connectors.ErrNotFound) { // the leader runs a build from before this policy
			continue
		}
		if err != nil {
			return nil, problemOf("policy "+name, err)
		}
		p := &answer.Current
		summary := policySummary{Name: name, Version: p.Version, Published: wallTime(p.Published), Author: p.Author, Comment: p.Comment}
		if answer.Shadow != nil {
			summary.ShadowVersion = answer.Shadow.Policy.Version
		}
		out.Index, out.Body.Policies = min(cmp.Or(out.Index, index), index), append(out.Body.Policies, summary)
	}
	return out, nil
}
