package retailapi

import (
	"context"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// stockAPI shows the stock of an SKU.
type stockAPI struct {
	stages *backend.Stages
}

// addStockRoutes adds the route of stock. It is no lookup, because it reads a position.
func addStockRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/bids/{sku}", Rule: access.Allow(access.ScopeNone, access.RoleStock)})
	r.AllowList("locations", access.AnyToken)
	r.AllowList("products", access.AnyToken)
	r.AllowList("stock", access.Allow(access.ScopeOwn, access.RoleStock))
	r.AllowList("receipts", access.Allow(access.ScopeOwn, access.RoleStock))
	r.AllowList("transfers", access.Allow(access.ScopeOwn, access.RoleStock))
	q := findShipped(parts.Plan, "inventory", "stock")
	if q == nil {
		return
	}
	a := &stockAPI{stages: parts.Stages}
	route.Add(r, route.Route{Pattern: "GET /v1/stock/{sku}", Rule: access.Allow(access.ScopeAny, access.RoleStock),
		ID: "get-stock", Summary: "Stock of an SKU per location and pool", Response: r.Schemas.DescribeAnswer(q, "Stock")}, a.getStock)
}

type stockInput struct {
	route.ReadInput
	SKU  string `path:"sku"`
	Near string `query:"near" doc:"LAT,LON in degrees: places sorted by distance" example:"39.93,116.45"`

	Open     bool   `query:"open" doc:"only stores that are open and can promise something"`
	Quantity int64  `query:"quantity" minimum:"1" doc:"only places that can promise this many units; of weighed goods, thousandths"`
	At       string `query:"at" doc:"the time for which opening hours are told, in RFC 3339; default: now. The stock is always that of now" example:"2026-11-20T18:30:00Z"`
}

func (a *stockAPI) getStock(ctx context.Context, in *stockInput) (*route.RawResponse, error) {
	if err := backend.CheckKey("stock", in.SKU); err != nil {
		return nil, err
	}
	question, err := readStockQuestion(in)
	if err != nil {
		return nil, err
	}
	answer, index, err := a.stages.Ask(ctx, "inventory", "stock", in.SKU, question, in.Consistency)
	if stock, ok := answer.(*inventory.StockAnswer); ok && stock != nil && stock.At == 0 && question.NeedsTime() {
		return nil, problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, "open, quantity and at need a newer feature level: run cluster upgrade first")
	}
	return route.EncodeAnswer("stock "+in.SKU, answer, index, err)
}

func readStockQuestion(in *stockInput) (*inventory.StockQuestion, error) {
	question := &inventory.StockQuestion{Open: in.Open, Quantity: in.Quantity, Now: state.TimeOf(time.Now())}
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
