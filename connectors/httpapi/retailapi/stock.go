package retailapi

import (
	"context"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// stockAPI shows the stock of an SKU.
type stockAPI struct{ backend.Parts }

// addStockRoutes adds the route of stock. It is no lookup, because it reads a position.
func addStockRoutes(r *route.Router, parts backend.Parts) {
	a := &stockAPI{parts}
	bids := route.Lookup{Path: "/v1/bids/{sku}", Rule: access.Allow(access.ScopeNone, access.RoleStock)}
	if findShipped(parts.Plan, "inventory", "bids_page") != nil {
		bids.Ask = a.askBidPrices
	}
	r.AllowLookup(bids)
	r.AllowList("locations", access.AnyToken.ForBrands(access.ScopeAny))
	r.AllowList("products", access.AnyToken.ForBrands(access.ScopeOwn))
	r.AllowList("stock", allowOwn(access.RoleStock).OrJob(access.RoleGuide))
	r.AllowList("receipts", allowOwn(access.RoleStock))
	r.AllowList("transfers", allowOwn(access.RoleStock))
	q := findShipped(parts.Plan, "inventory", "stock")
	if q == nil {
		return
	}
	rule := access.Allow(access.ScopeAny, access.RoleStock).OrJob(access.RoleGuide).ForBrands(access.ScopeOwn)
	route.Add(r, route.Route{Pattern: "GET /v1/stock/{sku}", Rule: rule,
		ID: "get-stock", Summary: "Stock of an SKU per location and pool", Response: r.Schemas.DescribeAnswer(q, "Stock")}, a.getStock)
	a.addOverviewRoute(r, rule)
}

type stockInput struct {
	route.ReadInput
	SKU  string `path:"sku"`
	Near string `query:"near" doc:"LAT,LON in degrees; sorts locations by distance from that point" example:"39.93,116.45"`

	Open     bool   `query:"open" doc:"only open stores with stock available to promise"`
	Quantity int64  `query:"quantity" minimum:"1" doc:"only locations with at least this many units available to promise; in thousandths for weighed goods"`
	At       string `query:"at" doc:"the time at which opening hours are evaluated, in RFC 3339; default: now. Stock figures are always current" example:"2026-11-20T18:30:00Z"`

	LocationGroup string `query:"location_group" doc:"only the locations of this group"`
	Limit         int64  `query:"limit" minimum:"1" maximum:"100" doc:"maximum number of locations; returns only locations with stock available to promise, and the nearest if near is set"`
}

func (a *stockAPI) getStock(ctx context.Context, in *stockInput) (*route.RawResponse, error) {
	answer, index, err := a.readStock(ctx, in)
	if err != nil {
		return nil, err
	}
	return route.EncodeAnswer("stock "+in.SKU, viewOf(ctx).narrowStock(answer), index, nil)
}

// readStock returns an answer that is not yet narrowed to what the caller may see.
func (a *stockAPI) readStock(ctx context.Context, in *stockInput) (*inventory.StockAnswer, uint64, error) {
	if err := backend.CheckKey("stock", in.SKU); err != nil {
		return nil, 0, err
	}
	if err := tenancy.Of(ctx, a.Stages).ResolveSKUs(ctx, &in.SKU); err != nil {
		return nil, 0, problem.Of("stock "+in.SKU, err)
	}
	question, err := readStockQuestion(in)
	if err != nil {
		return nil, 0, err
	}
	if in.LocationGroup != "" || in.Limit > 0 {
		if err := requireLevel(a.Stages, feature.LocationGroups, "location_group and limit need"); err != nil {
			return nil, 0, err
		}
	}
	question.InPages = a.Stages.HasLevel(feature.LocationGroups)
	answer, index, err := a.askInPages(ctx, in, question)
	switch {
	case err != nil:
		return nil, 0, problem.Of("stock "+in.SKU, err)
	case answer.IsUnknownGroup:
		return nil, 0, refuseGroup(in.LocationGroup)
	case answer.At == 0 && question.NeedsTime():
		return nil, 0, problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded,
			"the parameters 'open', 'quantity' and 'at' need a newer feature level: run cluster upgrade first")
	}
	return answer, index, nil
}

// askInPages puts an answer together from pages, between which orders pass. Its index is that of the first.
func (a *stockAPI) askInPages(ctx context.Context, in *stockInput, question *inventory.StockQuestion) (*inventory.StockAnswer, uint64, error) {
	ctx = connectors.BeginRead(ctx)
	answer, index, err := backend.Query[inventory.StockAnswer](ctx, a.Stages, "inventory", "stock", in.SKU, question, in.Consistency)
	if err != nil || answer.Next == "" {
		return answer, index, err
	}
	pages, places := [][]inventory.StockPlace{answer.Places}, len(answer.Places)
	hasEnough := func() bool { return question.Near == nil && question.Limit > 0 && places >= int(question.Limit) }
	for next := *question; answer.Next != "" && !hasEnough(); {
		next.From = answer.Next
		page, _, err := backend.Query[inventory.StockAnswer](ctx, a.Stages, "inventory", "stock", in.SKU, &next, in.Consistency)
		if err != nil {
			return nil, 0, err
		}
		pages, places, answer.Next = append(pages, page.Places), places+len(page.Places), page.Next
	}
	answer.Places, answer.Next = slices.Concat(pages...), ""
	answer.ArrangePlaces(question)
	return answer, index, nil
}

// askBidPrices is askInPages for bid prices.
func (a *stockAPI) askBidPrices(ctx context.Context, sku string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	if !a.Stages.HasLevel(feature.PlaceSearch) {
		return a.Stages.Ask(ctx, "inventory", "bids", sku, &operators.NoQuestion{}, consistency)
	}
	ctx = connectors.BeginRead(ctx)
	askPage := func(from string) (*inventory.BidPricesAnswer, uint64, error) {
		return backend.Query[inventory.BidPricesAnswer](ctx, a.Stages, "inventory", "bids_page", sku, &inventory.BidPricesQuestion{From: from}, consistency)
	}
	answer, index, err := askPage("")
	if err != nil {
		return nil, index, err
	}
	for answer.Next != "" {
		page, _, err := askPage(answer.Next)
		if err != nil {
			return nil, 0, err
		}
		answer.Places, answer.Next = append(answer.Places, page.Places...), page.Next
	}
	return answer, index, nil
}

func readStockQuestion(in *stockInput) (*inventory.StockQuestion, error) {
	question := &inventory.StockQuestion{Open: in.Open, Quantity: in.Quantity, Now: state.TimeOf(time.Now()),
		LocationGroup: in.LocationGroup, Limit: in.Limit}
	if in.At != "" {
		// The + of an offset that was not escaped arrives as a space.
		at, err := time.Parse(time.RFC3339, strings.Replace(in.At, " ", "+", 1))
		if question.At = state.TimeOf(at); err != nil || question.At <= 0 || at.Year() > 9000 {
			return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter,
				"at must be a time with its zone, in the years 1970 to 9000, such as at=2026-11-20T18:30:00Z; got "+strconv.Quote(in.At))
		}
	}
	if in.Near != "" {
		lat, lon, _ := strings.Cut(in.Near, ",")
		question.Near = new(inventory.Position)
		if !readDegrees(lat, 90, &question.Near.Lat) || !readDegrees(lon, 180, &question.Near.Lon) {
			return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter,
				"near must be LAT,LON in degrees, such as near=39.93,116.45; got "+strconv.Quote(in.Near))
		}
	}
	return question, nil
}

func readDegrees(text string, limit float64, degrees *state.Decimal) bool {
	f, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	*degrees = state.Decimal(math.Round(f * float64(state.One)))
	return err == nil && math.Abs(f) <= limit // false for NaN too
}
