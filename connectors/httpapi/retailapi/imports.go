package retailapi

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
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// importAPI takes in events of the past.
type importAPI struct{ backend.Parts }

func addImportRoutes(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "allocation", "import") == nil {
		return
	}
	a := &importAPI{parts}
	// The rule joins those of all event types that can be imported.
	rule := access.Rule{Roles: []access.Role{access.RoleOperate}, Also: []access.Role{access.RoleOrders, access.RoleAct}, Scope: access.ScopeNone}
	batch := r.Schemas.DescribeType(reflect.TypeFor[importbody.ImportBatch]())
	route.Add(r, route.Route{Pattern: "POST /v1/imports", Rule: rule,
		ID: "import-rows", Summary: "Import history, stock and open orders of any age; safe to retry", Request: batch},
		func(ctx context.Context, in *backend.EventBody) (*route.Response[importbody.ImportAnswer], error) {
			return a.importRows(ctx, in, true)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/imports/check", Rule: rule,
		ID: "check-import", Summary: "Validate rows or dry-run their import, without changing anything", Request: batch},
		func(ctx context.Context, in *backend.EventBody) (*route.Response[importbody.ImportAnswer], error) {
			return a.importRows(ctx, in, false)
		})
	route.Add(r, route.Route{Pattern: "GET /v1/imports/weighed", Rule: rule,
		ID: "list-weighed-products", Summary: "The products whose quantities have decimals"}, a.listWeighed)
}

// importWorkers is how many rows of a batch are under way. Each takes a connection if another node leads, and they
// must leave room for the requests of a live cluster.
const importWorkers = 200

func (a *importAPI) importRows(ctx context.Context, in *backend.EventBody, submits bool) (*route.Response[importbody.ImportAnswer], error) {
	var batch importbody.ImportBatch
	body := json.NewDecoder(bytes.NewReader(in.RawBody))
	body.DisallowUnknownFields() // such as dry_run
	// The error is not shown, since it may quote a person's data.
	if err := body.Decode(&batch); err != nil || body.More() || len(batch.Rows) > importbody.MaxImportRows {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			fmt.Sprintf("the body must be an ImportBatch (see /openapi.json) with at most %d rows", importbody.MaxImportRows))
	}
	if batch.Rehearse {
		if submits { // its sender expects that nothing is written
			return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
				"rehearse is only for /v1/imports/check, the dry-run endpoint; nothing was imported")
		}
		if err := a.requireRehearsals(); err != nil {
			return nil, err
		}
	}
	rows, err := a.decodeRows(batch.Rows)
	if err != nil {
		return nil, err
	}
	now := state.TimeOf(time.Now())
	if !batch.LogTime.IsZero() {
		now = min(now, state.TimeOf(batch.LogTime))
	}
	if submits && !batch.LogTime.IsZero() {
		if err := a.moveReplayClock(ctx, now); err != nil {
			return nil, problem.OfCommand("move the clock", err)
		}
	}
	if submits {
		if err := a.addBundleSubjects(ctx, rows); err != nil {
			return nil, problem.Of("read the products of open orders", err)
		}
		a.submitRows(ctx, rows)
	} else if batch.Rehearse {
		a.rehearseRows(ctx, rows, now)
	}
	answer := &route.Response[importbody.ImportAnswer]{Body: importbody.ImportAnswer{Rows: make([]importbody.ImportOutcome, len(rows))}}
	for i, row := range rows {
		answer.Body.Rows[i], answer.Index = row.ImportOutcome, max(answer.Index, row.index)
	}
	if answer.Index == 0 {
		return backend.RespondWithIndex(ctx, a.Cluster, "status", answer.Body)
	}
	return answer, nil
}

// maxSurplusEvents bounds the work for rows that are batches themselves. Such a row is decoded before it is rejected.
//
// Limit (api): Surplus events per import request. Each row must contain one event, so a row with three events has two
// surplus events.
// Beyond (refusal): The request gets 422 `not_one_event`, and no row is imported.
const maxSurplusEvents = 10_000

func (a *importAPI) decodeRows(sent []importbody.ImportRow) ([]*pastRow, error) {
	rows, surplus := make([]*pastRow, len(sent)), 0
	for i := range rows {
		rows[i] = a.decodeRow(&sent[i], false)
		for k := 1; k < len(rows[i].events); k++ {
			if !connectors.IsVariant(&rows[i].events[k]) {
				surplus++
			}
		}
		if surplus > maxSurplusEvents {
			return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeManyEvents,
				fmt.Sprintf("the first %d rows contain %d events too many; put exactly one event in each row", i+1, surplus))
		}
	}
	return rows, nil
}

// moveReplayClock sends the time to every group, since the consequences of a row may reach any.
func (a *importAPI) moveReplayClock(ctx context.Context, to state.Time) error {
	cluster, ok := a.Cluster.(interface{ ListGroupKeys() []string })
	if !ok {
		return problem.New(http.StatusConflict, problem.CodeRefused, "this cluster's clock can't be moved, "+
			"so an import can't set log_time")
	}
	for _, key := range cluster.ListGroupKeys() {
		reply, err := a.Cluster.Submit(ctx, operators.Event{Type: operators.TypeImportClock, Source: operators.ImportSource,
			ID: rand.Text(), Time: to, Payload: state.Nested{Value: &event.ClockMoved{Key: key}}}, false)
		if err != nil {
			return err
		}
		if !backend.IsAccepted(reply) {
			return problem.OfReply(reply)
		}
	}
	return nil
}

// submitRows submits many rows at once, so that they share entries, but each only after the one before it
// with the same subject. Rows that can't begin in half of the request's time are left to be sent again.
func (a *importAPI) submitRows(ctx context.Context, rows []*pastRow) {
	latest, queue := make(map[string]*pastRow, len(rows)), make(chan *pastRow, len(rows))
	for _, row := range rows {
		if row.Outcome == importbody.ImportRefused {
			continue
		}
		for _, subject := range row.subjects {
			if other := latest[subject]; other != nil && other != row {
				row.before = append(row.before, other)
			}
			latest[subject] = row
		}
		row.Outcome, row.done = importbody.ImportAgain, make(chan struct{})
		queue <- row
	}
	close(queue)
	var workers sync.WaitGroup
	lastStart := time.Now().Add(a.Timeout / 2)
	for range min(len(queue), importWorkers) {
		workers.Go(func() {
			for row := range queue {
				if row.awaitTurn() && time.Now().Before(lastStart) {
					if err := a.submitRow(ctx, row); err != nil {
						row.Outcome, row.Detail = importbody.ImportAgain, err.Error()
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
		if <-other.done; other.Outcome == importbody.ImportAgain {
			return false
		}
	}
	return true
}

func (a *importAPI) submitRow(ctx context.Context, row *pastRow) error {
	for i, e := range row.events {
		reply, err := a.Cluster.Submit(ctx, e, false)
		if former := a.findFormerEvent(row, reply.Code); err == nil && former != nil {
			reply, err = a.Cluster.Submit(ctx, *former, false)
		}
		if err != nil {
			return err
		}
		row.index = reply.Index
		if !backend.IsAccepted(reply) {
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
func (a *importAPI) awaitHolds(ctx context.Context, key string, row *pastRow) error {
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		s, _, err := backend.Query[order.ImportState](ctx, a.Stages, "allocation", "import", key, &operators.NoQuestion{}, connectors.Linearizable)
		if err != nil {
			return err
		}
		if !s.Waiting {
			row.Shortages = route.MapBodies(s.Shortages, func(s order.Shortage) importbody.ImportShortage { return importbody.ImportShortage(s) })
			return nil
		}
		if !wait.Sleep(ctx, pause) {
			return errors.Join(errors.New("the order's stock reservations are not confirmed yet"), ctx.Err())
		}
	}
}
