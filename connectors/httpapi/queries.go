package httpapi

import (
	"context"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// ReadInput has the parameter of every route that runs a query. It is exported because huma skips
// embedded fields that are not.
type ReadInput struct {
	Consistency connectors.Consistency `query:"consistency" enum:"linearizable,stale" default:"linearizable" doc:"linearizable: after everything acknowledged; stale: this node's replica, which may be behind"`
}

// registerQueries adds the routes of stock and decisions. They are no lookups, because one reads a
// position and the other must first find its key.
func (a *api) registerQueries() {
	if q := findShipped(a.cfg.Plan, "inventory", "stock"); q != nil {
		addQueryRoute(a, "/v1/stock/{sku}", "get-stock", "Stock of an SKU per location and pool", a.schemas.describeAnswer(q, "Stock"), a.getStock)
	}
	if q := findShipped(a.cfg.Plan, "allocation", "decision"); q != nil {
		addQueryRoute(a, "/v1/decisions/{id}", "get-decision", "A decision with its full explanation", a.schemas.describeAnswer(q, "Decision"),
			func(ctx context.Context, in *decisionInput) (*rawResponse, error) {
				return a.queryDecision(ctx, in.ID, in.Consistency)
			})
	}
}

type stockInput struct {
	ReadInput
	SKU  string `path:"sku"`
	Near string `query:"near" doc:"LAT,LON in degrees: places sorted by distance" example:"39.93,116.45"`

	Open     bool   `query:"open" doc:"only stores that are open and can promise something"`
	Quantity int64  `query:"quantity" minimum:"1" doc:"only places that can promise this many units; of weighed goods, thousandths"`
	At       string `query:"at" doc:"the time for which opening hours are told, in RFC 3339; default: now. The stock is always that of now" example:"2026-11-20T18:30:00Z"`
}

type decisionInput struct {
	ReadInput
	ID string `path:"id" doc:"decision id"`
}

// queryJSON runs a query and encodes the answer.
func (a *api) queryJSON(ctx context.Context, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (*rawResponse, error) {
	if err := checkKey(query, key); err != nil {
		return nil, err
	}
	answer, index, err := a.askStage(ctx, stage, query, key, question, consistency)
	return a.revealAnswer(ctx, query+" "+key, answer, index, err)
}

// queryStage runs a query whose answer has type A.
func queryStage[A any](ctx context.Context, a *api, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (*A, uint64, error) {
	answer, index, err := a.askStage(ctx, stage, query, key, question, consistency)
	if err != nil {
		return nil, 0, err
	}
	return any(answer).(*A), index, nil
}

func (a *api) askStage(ctx context.Context, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	if a.cfg.Plan.Query(stage, query) == nil {
		return nil, 0, newProblem(http.StatusNotFound, codeNotFound, "this topology has no query "+stage+"?"+query)
	}
	return a.cfg.Cluster.Ask(ctx, stage, query, key, question, consistency)
}

// askByID asks the stage that made a decision about it. The stage may be a user's, with a question of its own type.
func (a *api) askByID(ctx context.Context, stage, query, key, id string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	var question state.Visitable
	if q := a.cfg.Plan.Query(stage, query); q != nil {
		question = q.NewQuestion()
		if err := setFields(question, map[string]any{"id": id}); err != nil {
			return nil, 0, err
		}
	}
	return a.askStage(ctx, stage, query, key, question, consistency)
}

// checkKey refuses an invalid key.
func checkKey(what, key string) error {
	if key == "" || len(key) > state.MaxKeyBytes || strings.IndexByte(key, 0) >= 0 {
		return newProblem(http.StatusBadRequest, operators.CodeKeyInvalid, what+": a key has 1 to "+strconv.Itoa(state.MaxKeyBytes)+" bytes and no NUL")
	}
	return nil
}

func (a *api) getStock(ctx context.Context, in *stockInput) (*rawResponse, error) {
	if err := checkKey("stock", in.SKU); err != nil {
		return nil, err
	}
	question, err := readStockQuestion(in)
	if err != nil {
		return nil, err
	}
	answer, index, err := a.askStage(ctx, "inventory", "stock", in.SKU, question, in.Consistency)
	if stock, ok := answer.(*inventory.StockAnswer); ok && stock != nil && stock.At == 0 && question.NeedsTime() {
		return nil, newProblem(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, "open, quantity and at need a newer feature level: run cluster upgrade first")
	}
	return encodeAnswer("stock "+in.SKU, answer, index, err)
}

func readStockQuestion(in *stockInput) (*inventory.StockQuestion, error) {
	question := &inventory.StockQuestion{Open: in.Open, Quantity: in.Quantity, Now: state.TimeOf(time.Now())}
	if in.At != "" {
		// The + of an offset that was not escaped arrives as a space.
		at, err := time.Parse(time.RFC3339, strings.Replace(in.At, " ", "+", 1))
		if question.At = state.TimeOf(at); err != nil || question.At <= 0 || at.Year() > 9000 {
			return nil, newProblem(http.StatusBadRequest, codeBadParameter,
				"at must be a time with its zone, in the years 1970 to 9000, such as at=2026-11-20T18:30:00Z; got "+strconv.Quote(in.At))
		}
	}
	if in.Near != "" {
		lat, lon, _ := strings.Cut(in.Near, ",")
		question.Near = new(inventory.Position)
		if !readDegrees(lat, 90, &question.Near.Lat) || !readDegrees(lon, 180, &question.Near.Lon) {
			return nil, newProblem(http.StatusBadRequest, codeBadParameter,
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

// queryDecision finds the key that made a decision, and queries the decision there.
func (a *api) queryDecision(ctx context.Context, id string, consistency connectors.Consistency) (*rawResponse, error) {
	stage, key, err := a.cfg.Cluster.FindDecision(ctx, id)
	if err != nil {
		return nil, problemOf("decision "+id, err)
	}
	if a.cfg.Plan.Query(stage, "alert") != nil {
		return nil, newProblem(http.StatusNotFound, codeNotFound, id+" is an alert: see /v1/alerts/"+id)
	}
	answer, index, err := a.askByID(ctx, stage, "decision", key, id, consistency)
	return a.revealAnswer(ctx, "decision "+id, answer, index, err)
}
