package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// findShipped returns a query of a shipped operator, or nil. A plan without it gets none of the routes that ask it.
func findShipped(plan *topology.Plan, stage, query string) *operators.QueryPort {
	if q := plan.Query(stage, query); q != nil && isShipped(q.NewAnswer()) {
		return q
	}
	return nil
}

// isShipped tells the types of the shipped operators from a user's, whose ports may have the same names.
func isShipped(v state.Visitable) bool {
	return strings.HasPrefix(reflect.TypeOf(v).Elem().PkgPath(), reflect.TypeFor[operators.Event]().PkgPath()+"/")
}

func hasShippedStage(plan *topology.Plan) bool {
	return slices.ContainsFunc(plan.Inputs, func(in *topology.Input) bool { return isShipped(in.Port.New()) }) ||
		slices.ContainsFunc(plan.Sinks, func(s *topology.SinkLink) bool { return isShipped(s.Port.New()) })
}

// HasConsole reports whether a plan has the stock and the orders that the console's retail pages show.
// Any other plan gets only the pages about the cluster and dead letters.
func HasConsole(plan *topology.Plan) bool {
	return findShipped(plan, "inventory", "stock") != nil && findShipped(plan, "allocation", "order") != nil
}

// ListQueries returns the queries served below /v1/queries. Those of the retail topology are
// left out: they have routes of their own, or are internal.
func ListQueries(plan *topology.Plan) (list []*operators.QueryPort) {
	retail := HasConsole(plan)
	for _, s := range plan.Stages {
		for _, q := range s.Decl.Queries {
			if !retail || !isShipped(q.NewAnswer()) {
				list = append(list, q)
			}
		}
	}
	return list
}

type questionInput struct {
	ReadInput
	Key      string `path:"key"`
	Question string `query:"question" doc:"the question's fields, as a JSON object"`
}

// registerPlanQuery adds the route of one of [ListQueries].
func (a *api) registerPlanQuery(q *operators.QueryPort) {
	name := url.PathEscape(q.Stage) + "/" + url.PathEscape(q.Name)
	fields := slices.Sorted(maps.Keys(contract.OutputSchema(q.NewQuestion()).Properties))
	known := "the question's fields: " + cmp.Or(strings.Join(fields, ", "), "none")
	a.setRule("GET /v1/queries/"+name+"/{key}", allRightsOnly)
	addQueryRoute(a, "/v1/queries/"+name+"/{key}", "query/"+name, "Query "+q.Name+" of stage "+q.Stage+"; "+known,
		contract.OutputSchema(q.NewAnswer()), func(ctx context.Context, in *questionInput) (*rawResponse, error) {
			question := q.NewQuestion()
			if err := readQuestion([]byte(cmp.Or(in.Question, "{}")), fields, question); err != nil {
				return nil, newProblem(http.StatusBadRequest, codeBadParameter, "question: "+err.Error()+"; "+known)
			}
			return a.queryJSON(ctx, q.Stage, q.Name, in.Key, question, in.Consistency)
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
