package retailapi

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory/journal"
)

// Limit (api): Inventory positions in an SKU's stock history.
// Beyond (refusal): The response has the first positions by name, and sets `more_shelves`. Specify `location` to see
// others.
const maxHistoryShelves = 50

func addStockHistoryRoutes(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "inventory", "history") == nil {
		return
	}
	a := &stockAPI{parts}
	route.Add(r, route.Route{Pattern: "GET /v1/stock/{sku}/history", Rule: allowOwn(access.RoleStock),
		ID: "get-stock-history", Summary: "List an SKU's recent stock movements per inventory position, " +
			"each with its cause, document and source",
		Response: r.Schemas.RegisterSchema("StockHistory", r.Schemas.DescribeOutput(new(journal.Statements)))}, a.getHistory)
}

type stockHistoryInput struct {
	route.ReadInput
	SKU      string `path:"sku"`
	Location string `query:"location" doc:"only inventory positions at this location"`
	Pool     string `query:"pool" doc:"only this pool of the location"`
	Limit    int64  `query:"limit" minimum:"1" maximum:"100" default:"20" doc:"maximum number of movements per inventory position, the newest first"`
	After    string `query:"after" doc:"cursor for older movements: the value of next from an inventory position's history; requires location and pool"`
}

func (in *stockHistoryInput) check() error {
	switch {
	case in.Pool != "" && in.Location == "":
		return problem.New(http.StatusBadRequest, problem.CodeBadParameter, "pool needs a location")
	case in.After != "" && in.Pool == "":
		return problem.New(http.StatusBadRequest, problem.CodeBadParameter,
			"the parameter 'after' needs the location and the pool for which the cursor was returned")
	}
	return backend.CheckKey("stock", in.SKU)
}

// listPrefixes returns the prefixes of the row keys of the shelves that the caller wants and may see.
func (in *stockHistoryInput) listPrefixes(caller *access.Caller) (prefixes []string, err error) {
	switch {
	case in.Location != "" && !caller.HasLocation(in.Location):
		return nil, caller.RequireLocation("this stock history", in.Location)
	case in.Pool != "":
		return []string{hold.Place{Location: in.Location, Pool: in.Pool}.Key()}, nil
	case in.Location != "":
		return []string{operators.RowKey(in.Location)}, nil
	case !caller.IsLimited():
		return []string{""}, nil
	}
	for _, location := range caller.Locations {
		prefixes = append(prefixes, operators.RowKey(location))
	}
	slices.Sort(prefixes)
	return slices.Compact(prefixes), nil
}

func (a *stockAPI) getHistory(ctx context.Context, in *stockHistoryInput) (*route.RawResponse, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if err := tenancy.Of(ctx, a.Stages).ResolveSKUs(ctx, &in.SKU); err != nil {
		return nil, problem.Of("stock "+in.SKU, err)
	}
	prefixes, err := in.listPrefixes(access.CallerOf(ctx))
	if err != nil {
		return nil, err
	}
	if err := requireLevel(a.Stages, feature.ShelfHistory, "stock history needs"); err != nil {
		return nil, err
	}
	all, index, err := a.askStatements(ctx, in, prefixes)
	if err != nil {
		return nil, err
	}
	if !access.CallerOf(ctx).HasRole(access.RoleOrders) {
		all.HideOrders()
	}
	return route.EncodeAnswer("stock "+in.SKU, all, index, nil)
}

// askStatements asks for one shelf after the other. Its index is that of the first.
func (a *stockAPI) askStatements(ctx context.Context, in *stockHistoryInput, prefixes []string) (all *journal.Statements, firstIndex uint64, err error) {
	all = &journal.Statements{SKU: in.SKU}
	for from := ""; len(prefixes) > 0 && !all.HasMore; {
		question := &journal.Question{Prefix: prefixes[0], From: from, Cursor: in.After, Limit: in.Limit}
		answer, index, err := backend.Query[journal.Answer](ctx, a.Stages, "inventory", "history", in.SKU, question, in.Consistency)
		switch {
		case err != nil:
			return nil, 0, problem.Of("stock "+in.SKU, err)
		case answer.IsBadCursor:
			return nil, 0, problem.New(http.StatusBadRequest, problem.CodeBadParameter,
				"invalid cursor: set after to the value of next from the history of the same SKU, location and pool")
		case answer.Shelf == nil:
		case len(all.Shelves) == maxHistoryShelves:
			all.HasMore = true
		default:
			all.Shelves = append(all.Shelves, *answer.Shelf)
		}
		firstIndex = cmp.Or(firstIndex, index)
		from = answer.NextShelf
		if from == "" {
			prefixes = prefixes[1:]
		}
	}
	return all, firstIndex, nil
}
