package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// FindLists returns the lists of a plan, each once. The faults of the others are a [*topology.Invalid].
func FindLists(plan *topology.Plan) (lists []operators.List, err error) {
	var faults []string
	for _, s := range plan.Stages {
		lister, ok := s.Operator.(operators.Lister)
		if !ok {
			continue
		}
		for _, l := range lister.Lists() {
			first := slices.IndexFunc(lists, func(other operators.List) bool { return other.Name == l.Name })
			fault := checkList(&l)
			if fault == "" && first >= 0 && describeList(&l) != describeList(&lists[first]) {
				fault = "another stage has a list of this name with different items, filters or order"
			}
			if fault != "" {
				faults = append(faults, fmt.Sprintf("stage %s: list %s: %s", s.Name, l.Name, fault))
			} else if first < 0 {
				lists = append(lists, l)
			}
		}
	}
	if faults != nil {
		return lists, &topology.Invalid{Name: plan.Name, Faults: faults}
	}
	return lists, nil
}

func describeList(l *operators.List) string {
	return fmt.Sprintf("%T %v %v %v", l.NewItem(), l.ByID, l.Filters, l.Ranking)
}

func checkList(l *operators.List) (fault string) {
	if !lookupName.MatchString(l.Name) || l.Help == "" || l.NewItem == nil || l.Read == nil {
		return "it needs a name in lower case, Help, NewItem and Read"
	}
	taken := append([]string{"prefix", "from", "until", "after", "limit", "all"}, reservedParameters...)
	if l.Ranking != (operators.Ranking{}) {
		if !parameterName.MatchString(l.Ranking.Name) || l.Ranking.Help == "" {
			return "its ranking needs Help, and a name in lower case with underscores"
		}
		taken = append(taken, operators.SortParameter)
	}
	for _, f := range l.Filters {
		if !parameterName.MatchString(f.Name) || slices.Contains(taken, f.Name) {
			return fmt.Sprintf("filter %q: its name must be in lower case with underscores, and must not be one of %v",
				f.Name, taken)
		}
		taken = append(taken, f.Name)
	}
	return ""
}

// listAPI answers the pages of the lists that a plan's operators declare.
type listAPI struct {
	backend.Parts
	policy access.Policy
}

// addRoutes adds a route for each list. It must follow the built-in routes and those of features.
func (a *listAPI) addRoutes(r *route.Router, plan *topology.Plan, domain *Domain) error {
	lists, err := FindLists(plan)
	for _, l := range lists {
		path := "/v1/" + l.Name
		if other := r.Document().Paths[path]; other != nil && other.Get != nil {
			return &topology.Invalid{Name: plan.Name,
				Faults: []string{"list " + l.Name + " collides with the built-in endpoint " + path}}
		}
		rule, stated := r.FindListRule(l.Name)
		if !stated || !domain.Declares(l.NewItem()) { // a user's list may have the name of a feature's
			rule = access.AllRightsOnly
		}
		route.Add(r, route.Route{Pattern: "GET " + path, Rule: rule,
			ID: "list-" + l.Name, Summary: l.Help, Parameters: describeFilters(&l), Response: describePage(r.Schemas, &l)},
			func(ctx context.Context, in *pageInput) (*route.RawResponse, error) {
				return a.answerPage(ctx, &l, rule.Scope, in)
			})
	}
	return err
}

func describeFilters(l *operators.List) (parameters []*huma.Param) {
	for _, f := range l.Filters {
		value := &huma.Schema{Type: huma.TypeString}
		for _, v := range f.Values {
			value.Enum = append(value.Enum, v)
		}
		if f.SplitTerms == nil {
			f.Help += "; repeat the parameter to match any of several values"
		}
		parameters = append(parameters, &huma.Param{Name: f.Name, In: "query", Description: f.Help,
			Explode: new(true), Schema: &huma.Schema{Type: huma.TypeArray, Items: value}})
	}
	if l.Ranking.Name != "" {
		parameters = append(parameters, &huma.Param{Name: operators.SortParameter, In: "query",
			Description: l.Ranking.Name + ": " + l.Ranking.Help,
			Schema:      &huma.Schema{Type: huma.TypeString, Enum: []any{l.Ranking.Name}}})
	}
	return parameters
}

func describePage(schemas *route.Schemas, l *operators.List) *huma.Schema {
	order := "the newest first"
	if l.ByID {
		order = "sorted by id"
	}
	if l.Ranking.Name != "" {
		order += ", unless " + operators.SortParameter + " is set"
	}
	return &huma.Schema{Type: huma.TypeObject, Required: []string{"items"}, AdditionalProperties: false, Properties: map[string]*huma.Schema{
		"items": {Type: huma.TypeArray, Items: schemas.DescribeOutput(l.NewItem()), Description: order},
		"next":  {Type: huma.TypeString, Description: "cursor to pass as after; absent on the last page"},
		"since": {Type: huma.TypeString, Format: "date-time",
			Description: "items before this time are omitted, because limits.index_memory is exhausted; " +
				"absent if the list is complete"},
	}}
}

// Page is the answer of a list.
type Page struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next,omitempty"`
	Since string            `json:"since,omitempty"`
}

func (a *listAPI) answerPage(ctx context.Context, l *operators.List, s access.Scope, in *pageInput) (*route.RawResponse, error) {
	q, customers, err := a.readPageQuestion(ctx, l, s, in)
	if err != nil {
		return nil, err
	}
	page, err := a.Stages.ReadPage(ctx, q)
	if err != nil {
		return nil, err
	}
	whole := page
	page.Items, err = a.policy.NarrowPage(ctx, &q, page.Items)
	if err != nil {
		return nil, problem.Of("list "+l.Name, err)
	}
	body, err := encodePage(&page)
	audited := body
	if err == nil && a.Audit != nil && access.CallerOf(ctx).IsTenant() { // its page has its own ids, and the audit needs the retailer's
		audited, err = encodePage(&whole)
	}
	if err != nil {
		return nil, problem.Of("list "+l.Name, err)
	}
	if err := a.Audit.RecordTexts(ctx, []byte(strings.Join(customers, " ")), audited); err != nil {
		return nil, err
	}
	return route.RawJSON(page.Positions[0].Index, body), nil
}

func encodePage(page *connectors.Page) (_ []byte, err error) {
	body := Page{Items: make([]json.RawMessage, len(page.Items)), Next: page.Next}
	for i, item := range page.Items {
		if body.Items[i], err = wire.MarshalJSON(item); err != nil {
			return nil, err
		}
	}
	if page.Since != 0 {
		body.Since = page.Since.String()
	}
	return json.Marshal(body)
}
