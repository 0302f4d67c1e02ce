package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// listRules says who may read the shipped lists. A user's own need all rights.
var listRules = map[string]rule{
	"locations": allow(scopeAny, allRoles...),
	"products":  allow(scopeAny, allRoles...),
	"stock":     allow(scopeOwn, RoleStock),
	"readers":   allow(scopeOwn, RoleStock),
	"counts":    allow(scopeOwn, RoleStock),
	"receipts":  allow(scopeOwn, RoleStock),
	"transfers": allow(scopeOwn, RoleStock),
	"orders":    allow(scopeOwn, RoleOrders),
	"decisions": allow(scopeOwn, RoleOrders),
	"sales":     allow(scopeOwn, RoleOrders),
	"credits":   allow(scopeNone, RoleOrders),
	"alerts":    allow(scopeOwn, RoleAct),
	"proposals": allow(scopeOwn, RoleAct),
	"staff":     allow(scopeOwn, RoleAct),
	"contacts":  allow(scopeNone, RoleAct),
	"campaigns": allow(scopeNone, RoleAct),
	"customers": allow(scopeNone, RoleCustomers),
}

// List is what a route and a command are derived from.
type List = operators.List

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
				fault = "another stage has a list of this name with other items, filters or order"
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
	return fmt.Sprintf("%T %v %v", l.NewItem(), l.ByID, l.Filters)
}

func checkList(l *operators.List) (fault string) {
	if !lookupName.MatchString(l.Name) || l.Help == "" || l.NewItem == nil || l.Read == nil {
		return "it needs a name in lower case, Help, NewItem and Read"
	}
	taken := append([]string{"prefix", "from", "until", "after", "limit", "all"}, reservedParameters...)
	for _, f := range l.Filters {
		if !parameterName.MatchString(f.Name) || slices.Contains(taken, f.Name) {
			return fmt.Sprintf("filter %q: its name must be in lower case with underscores, and none of %v", f.Name, taken)
		}
		taken = append(taken, f.Name)
	}
	return ""
}

// registerLists adds a route for each list. It must follow the built-in routes.
func (a *api) registerLists() error {
	lists, err := FindLists(a.cfg.Plan)
	for _, l := range lists {
		op := huma.Operation{Method: http.MethodGet, Path: "/v1/" + l.Name, OperationID: "list-" + l.Name, Summary: l.Help}
		if other := a.huma.OpenAPI().Paths[op.Path]; other != nil && other.Get != nil {
			return &topology.Invalid{Name: a.cfg.Plan.Name, Faults: []string{"list " + l.Name + " collides with the built-in route " + op.Path}}
		}
		for _, f := range l.Filters {
			value := &huma.Schema{Type: huma.TypeString}
			for _, v := range f.Values {
				value.Enum = append(value.Enum, v)
			}
			op.Parameters = append(op.Parameters, &huma.Param{Name: f.Name, In: "query", Description: f.Help + "; repeat it for any of several",
				Explode: new(true), Schema: &huma.Schema{Type: huma.TypeArray, Items: value}})
		}
		access, known := listRules[l.Name]
		if !known || !isShipped(l.NewItem()) {
			access = allRightsOnly
		}
		a.setRule("GET "+op.Path, access)
		addRoute(a, op, nil, describePage(&l), func(ctx context.Context, in *pageInput) (*rawResponse, error) {
			return a.answerPage(ctx, &l, access.Scope, in)
		})
	}
	return err
}

func describePage(l *operators.List) *huma.Schema {
	order := "the newest first"
	if l.ByID {
		order = "sorted by id"
	}
	return &huma.Schema{Type: huma.TypeObject, Required: []string{"items"}, AdditionalProperties: false, Properties: map[string]*huma.Schema{
		"items": {Type: huma.TypeArray, Items: contract.OutputSchema(l.NewItem()), Description: order},
		"next":  {Type: huma.TypeString, Description: "the value of after for the next page; absent on the last"},
		"since": {Type: huma.TypeString, Format: "date-time", Description: "older items are left out, because limits.index_memory is used up; absent if none is"},
	}}
}

// Page is the answer of a list.
type Page struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next,omitempty"`
	Since string            `json:"since,omitempty"`
}

const codeIndexOff = "index_off"

func (a *api) answerPage(ctx context.Context, l *operators.List, s scope, in *pageInput) (*rawResponse, error) {
	q, customers, err := a.readPageQuestion(ctx, l, s, in)
	if err != nil {
		return nil, err
	}
	page, err := connectors.Page{}, connectors.ErrNoIndex
	if lister, ok := a.cfg.Cluster.(connectors.Lister); ok {
		page, err = lister.ReadPage(ctx, q)
	}
	switch {
	case errors.Is(err, connectors.ErrBadCursor):
		return nil, newProblem(http.StatusUnprocessableEntity, codeBadParameter, err.Error())
	case errors.Is(err, connectors.ErrNoIndex):
		return nil, newProblem(http.StatusNotFound, codeIndexOff, err.Error())
	case err != nil:
		return nil, problemOf("list "+l.Name, err)
	}
	body, err := encodePage(&page)
	if err != nil {
		return nil, problemOf("list "+l.Name, err)
	}
	if err := a.auditTexts(ctx, []byte(strings.Join(customers, " ")), body); err != nil {
		return nil, err
	}
	return rawJSON(page.Positions[0].Index, body), nil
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
