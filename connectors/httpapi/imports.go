package httpapi

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// MaxImportRows bounds a batch.
const MaxImportRows = 5_000

// importWorkers is how many rows of a batch are under way. Each takes a connection if another node leads, and they
// must leave room for the requests of a live cluster.
const importWorkers = 200

// ImportBatch is the body of an import's request.
type ImportBatch struct {
	LogTime time.Time   `json:"log_time,omitzero" required:"false" doc:"to which a replay clock moves first; not after the present"`
	Rows    []ImportRow `json:"rows,omitempty" maxItems:"5000" doc:"those of one order, shelf or person take effect in this order"`
}

// ImportRow is one event of the past.
type ImportRow struct {
	Event json.RawMessage `json:"event" doc:"as on a topic; id and source are not used"`
	Open  []ImportLine    `json:"open,omitempty" doc:"of an order.placed that is still open: one for each of its lines"`
	Buyer int             `json:"buyer,omitempty" doc:"any number; rows with the same one take effect in order too"`
}

// ImportLine says what has become of a line of an open order.
type ImportLine struct {
	Reserved  []ImportPart `json:"reserved,omitempty"`
	Shipped   []ImportPart `json:"shipped,omitempty"`
	Cancelled int64        `json:"cancelled,omitempty"`
}

// ImportPart is a quantity at one place.
type ImportPart struct {
	Location string `json:"location,omitempty"`
	Pool     string `json:"pool,omitempty"`
	Quantity int64  `json:"quantity"`
}

// ImportAnswer has the outcome of each row of a batch.
type ImportAnswer struct {
	Rows []ImportOutcome `json:"rows"`
}

// ImportOutcome is what became of a row.
type ImportOutcome struct {
	Outcome   string           `json:"outcome" enum:"applied,duplicate,refused,valid,again" doc:"valid: of a check; again: the row must be sent again"`
	Code      string           `json:"code,omitempty"`
	Detail    string           `json:"detail,omitempty"`
	Unknown   []string         `json:"unknown_fields,omitempty" doc:"that were ignored"`
	Shortages []ImportShortage `json:"shortages,omitempty" doc:"reservations that the stock did not cover"`
}

// ImportShortage is the JSON form of [order.Shortage].
type ImportShortage struct {
	Line     int64  `json:"line"`
	SKU      string `json:"sku"`
	Location string `json:"location"`
	Pool     string `json:"pool"`
	Wanted   int64  `json:"wanted"`
	Held     int64  `json:"held"`
}

// Outcomes of a row.
const (
	ImportApplied   = core.OutcomeApplied
	ImportDuplicate = core.OutcomeDuplicate
	ImportRefused   = core.OutcomeRefused
	ImportValid     = "valid"
	ImportAgain     = "again"
)

func (a *api) registerImports() {
	if findShipped(a.cfg.Plan, "allocation", "import") == nil {
		return
	}
	batch := a.schemas.registry.Schema(reflect.TypeFor[ImportBatch](), true, "ImportBatch")
	addCommandRoute(a, "/v1/imports", "import-rows", "Take in history, stock and open orders of any age; a repeat changes nothing", batch, nil,
		func(ctx context.Context, in *eventBody) (*response[ImportAnswer], error) {
			return a.importRows(ctx, in, true)
		})
	addCommandRoute(a, "/v1/imports/check", "check-import", "Check the fields of rows to be imported, and change nothing", batch, nil,
		func(ctx context.Context, in *eventBody) (*response[ImportAnswer], error) {
			return a.importRows(ctx, in, false)
		})
}

func (a *api) importRows(ctx context.Context, in *eventBody, submits bool) (*response[ImportAnswer], error) {
	var batch ImportBatch
	body := json.NewDecoder(bytes.NewReader(in.RawBody))
	body.DisallowUnknownFields() // such as dry_run
	// The error is not shown, since it may quote a person's data.
	if err := body.Decode(&batch); err != nil || body.More() || len(batch.Rows) > MaxImportRows {
		return nil, newProblem(http.StatusUnprocessableEntity, codeWrongType, fmt.Sprintf("want an ImportBatch of /openapi.json, with at most %d rows", MaxImportRows))
	}
	if submits && !batch.LogTime.IsZero() {
		if err := a.moveReplayClock(ctx, min(state.TimeOf(batch.LogTime), state.TimeOf(time.Now()))); err != nil {
			return nil, problemOfCommand("move the clock", err)
		}
	}
	rows := make([]*pastRow, len(batch.Rows))
	for i := range rows {
		rows[i] = a.decodeRow(&batch.Rows[i])
	}
	if submits {
		a.submitRows(ctx, rows)
	}
	answer := &response[ImportAnswer]{Body: ImportAnswer{Rows: make([]ImportOutcome, len(rows))}}
	for i, row := range rows {
		answer.Body.Rows[i], answer.Index = row.ImportOutcome, max(answer.Index, row.index)
	}
	if answer.Index == 0 {
		return respondWithIndex(ctx, a, "status", answer.Body)
	}
	return answer, nil
}

// moveReplayClock sends the time to every group, since the consequences of a row may reach any.
func (a *api) moveReplayClock(ctx context.Context, to state.Time) error {
	cluster, ok := a.cfg.Cluster.(interface{ ListGroupKeys() []string })
	if !ok {
		return newProblem(http.StatusConflict, codeRefused, "this cluster's clock can't be moved")
	}
	for _, key := range cluster.ListGroupKeys() {
		reply, err := a.cfg.Cluster.Submit(ctx, operators.Event{Type: operators.TypeImportClock, Source: operators.ImportSource,
			ID: rand.Text(), Time: to, Payload: state.Nested{Value: &event.ClockMoved{Key: key}}}, false)
		if err != nil {
			return err
		}
		if !isAccepted(reply) {
			return problemOfReply(reply)
		}
	}
	return nil
}

// submitRows submits many rows at once, so that they share entries, but each only after the one before it
// with the same subject. Rows that can't begin in half of the request's time are left to be sent again.
func (a *api) submitRows(ctx context.Context, rows []*pastRow) {
	latest, queue := make(map[string]*pastRow, len(rows)), make(chan *pastRow, len(rows))
	for _, row := range rows {
		if row.Outcome == ImportRefused {
			continue
		}
		for _, subject := range row.subjects {
			if other := latest[subject]; other != nil && other != row {
				row.before = append(row.before, other)
			}
			latest[subject] = row
		}
		row.Outcome, row.done = ImportAgain, make(chan struct{})
		queue <- row
	}
	close(queue)
	var workers sync.WaitGroup
	lastStart := time.Now().Add(a.cfg.Timeout / 2)
	for range min(len(queue), importWorkers) {
		workers.Go(func() {
			for row := range queue {
				if row.awaitTurn() && time.Now().Before(lastStart) {
					if err := a.submitRow(ctx, row); err != nil {
						row.Outcome, row.Detail = ImportAgain, err.Error()
					}
				}
				close(row.done)
			}
		})
	}
	workers.Wait()
}

// awaitTurn reports whether all rows that must precede this one have taken effect or were refused.
func (r *pastRow) awaitTurn() bool {
	for _, other := range r.before {
		if <-other.done; other.Outcome == ImportAgain {
			return false
		}
	}
	return true
}

func (a *api) submitRow(ctx context.Context, row *pastRow) error {
	for i, e := range row.events {
		reply, err := a.cfg.Cluster.Submit(ctx, e, false)
		if err != nil {
			return err
		}
		if row.index = reply.Index; !isAccepted(reply) {
			row.refuse(reply.Code, reply.Detail)
			return nil
		}
		if i == 0 {
			row.Outcome = reply.Outcome
		}
	}
	if e, ok := row.events[0].Payload.Value.(*event.OrderImported); ok && len(e.Open) > 0 {
		return a.awaitHolds(ctx, e.Order, row)
	}
	return nil
}

// awaitHolds waits until the SKUs of an open order have answered, and notes what they lack.
func (a *api) awaitHolds(ctx context.Context, key string, row *pastRow) error {
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		s, _, err := queryStage[order.ImportState](ctx, a, "allocation", "import", key, &operators.NoQuestion{}, connectors.Linearizable)
		if err != nil {
			return err
		}
		if !s.Waiting {
			row.Shortages = bodiesOf(s.Shortages, func(s order.Shortage) ImportShortage { return ImportShortage(s) })
			return nil
		}
		select {
		case <-ctx.Done():
			return errors.Join(errors.New("the order's SKUs have not answered yet"), ctx.Err())
		case <-time.After(pause):
		}
	}
}

func problemOfImportSource() *Problem {
	return newProblem(http.StatusUnprocessableEntity, codeWrongType, "the source "+operators.ImportSource+" is reserved for /v1/imports")
}
