package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// ListQueries returns the queries that a server with these features serves below /v1/queries. In a plan that
// matches their [Domain], its own queries are left out: they have routes of their own, or are internal.
func ListQueries(plan *topology.Plan, features ...Feature) (list []*operators.QueryPort) {
	domain := findDomain(features)
	matches := domain.Matches(plan)
	for _, s := range plan.Stages {
		for _, q := range s.Decl.Queries {
			if !matches || !domain.Declares(q.NewAnswer()) {
				list = append(list, q)
			}
		}
	}
	return list
}

type questionInput struct {
	route.ReadInput
	Key      string `path:"key"`
	Question string `query:"question" doc:"the query's fields, as a JSON object"`
}

// addQueryRoute adds the route of one of [ListQueries].
func addQueryRoute(r *route.Router, answers *backend.Answers, q *operators.QueryPort) {
	name := url.PathEscape(q.Stage) + "/" + url.PathEscape(q.Name)
	fields := slices.Sorted(maps.Keys(contract.OutputSchema(q.NewQuestion()).Properties))
	known := "the query's fields: " + cmp.Or(strings.Join(fields, ", "), "none")
	route.Add(r, route.Route{Pattern: "GET /v1/queries/" + name + "/{key}", Rule: access.AllRightsOnly,
		ID: "query/" + name, Summary: "Query " + q.Name + " of stage " + q.Stage + "; " + known, Response: r.Schemas.DescribeOutput(q.NewAnswer())},
		func(ctx context.Context, in *questionInput) (*route.RawResponse, error) {
			question := q.NewQuestion()
			if err := readQuestion([]byte(cmp.Or(in.Question, "{}")), fields, question); err != nil {
				return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter, "question: "+err.Error()+"; "+known)
			}
			return answers.RevealQuery(ctx, q.Stage, q.Name, in.Key, question, in.Consistency)
		})
}

// readQuestion refuses unknown fields: with a misspelt one, another question would be answered.
func readQuestion(text []byte, fields []string, question state.Visitable) error {
	var given map[string]json.RawMessage
	if err := cmp.Or(wire.UnmarshalVerbatim(text, question), json.Unmarshal(text, &given)); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(fields, name) {
			return fmt.Errorf("unknown field %q", name)
		}
	}
	return nil
}
