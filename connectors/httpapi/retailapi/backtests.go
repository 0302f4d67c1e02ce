package retailapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/comparison"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/identity"
)

// Backtester prepares a backtest on a server's own node, and returns that node's name. Its error wraps
// [comparison.ErrRequest], or else says why the node can run no backtest.
type Backtester func(connectors.Cluster, *comparison.Request) (node string, job comparison.Job, err error)

// backtestAPI starts, shows and cancels backtests. Their results name no customer, so there is nothing to audit.
type backtestAPI struct {
	backend.Parts
	prepare Backtester // nil in a program without backtests
}

// BacktestRequest asks for a backtest.
type BacktestRequest struct{ comparison.Request }

// BacktestBody is a backtest, with its result once it is done.
type BacktestBody struct{ comparison.Status }

// BacktestsBody lists the backtests of one node.
type BacktestsBody struct {
	Backtests []BacktestBody `json:"backtests" doc:"newest first, without results"`
}

// How long a request waits for a backtest to end.
const (
	backtestWait = time.Second
	cancelWait   = 5 * time.Second
)

func (prepare Backtester) addRoutes(r *route.Router, parts backend.Parts) {
	if !hasStockAndOrders(parts.Plan) {
		return
	}
	a := &backtestAPI{Parts: parts, prepare: prepare}
	// The conditions of a policy can ask anything about orders, stock and customers. But a backtest acts on nobody.
	rule := access.OperatorsOnly
	rule.Also = []access.Role{access.RoleStock, access.RoleOrders, access.RoleCustomers}
	route.Add(r, route.Route{Pattern: "POST /v1/backtests", Rule: rule, Status: http.StatusAccepted,
		ID: "start-backtest", Summary: "Replay an archived period with different policies",
		Description: "The backtest runs on this node and does not change the cluster's state. " +
			"A node runs one backtest at a time.",
		Request: r.Schemas.DescribeType(reflect.TypeFor[BacktestRequest]())}, a.startBacktest)
	route.Add(r, route.Route{Pattern: "GET /v1/backtests", Rule: rule,
		ID: "list-backtests", Summary: "List this node's recent backtests"}, a.listBacktests)
	op := route.Add(r, route.Route{Pattern: "GET /v1/backtests/{id}", Rule: rule,
		ID: "get-backtest", Summary: "A backtest's progress, or its result as JSON or HTML",
		Description: "The request waits up to a second for the backtest to finish.",
		Response:    r.Schemas.DescribeType(reflect.TypeFor[BacktestBody]())}, a.getBacktest)
	op.Responses["200"].Content["text/html"] = &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString}}
	route.Add(r, route.Route{Pattern: "DELETE /v1/backtests/{id}", Rule: rule,
		ID: "cancel-backtest", Summary: "Cancel a backtest, unless it has ended"}, a.cancelBacktest)
}

// findRunner returns a closed one without [httpapi.Serve], since nobody would own a backtest that outlives its request.
func findRunner(ctx context.Context) *comparison.Runner {
	runner, isServed := route.Share(ctx, func() *comparison.Runner { return new(comparison.Runner) })
	if !isServed {
		runner = new(comparison.Runner)
		runner.Close()
	}
	return runner
}

// decodeBacktest refuses unknown fields. With a mistyped one, a node would spend an hour on another question.
func decodeBacktest(body []byte) (*comparison.Request, error) {
	var fields map[string]json.RawMessage
	err := json.Unmarshal(body, &fields)
	for name, value := range fields {
		if wire.IsDryRun(name, string(value)) {
			return nil, problem.New(http.StatusBadRequest, wire.CodeDryRun, "field "+name+": "+wire.DescribeCode(wire.CodeDryRun))
		}
	}
	request, strict := new(comparison.Request), json.NewDecoder(bytes.NewReader(body))
	strict.DisallowUnknownFields()
	if err == nil {
		err = strict.Decode(request)
	}
	if err != nil {
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadRequest, "read the body: "+err.Error())
	}
	return request, nil
}

func (a *backtestAPI) startBacktest(ctx context.Context, in *backend.EventBody) (*route.Response[BacktestBody], error) {
	request, err := decodeBacktest(in.RawBody)
	if err != nil {
		return nil, err
	}
	if a.prepare == nil {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused,
			"backtests are not supported, because this program has a custom topology")
	}
	node, job, err := a.prepare(a.Cluster, request)
	if errors.Is(err, comparison.ErrRequest) {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	}
	if err != nil {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, err.Error())
	}
	// The index is read first, so that no backtest runs whose id nobody was told.
	out, err := backend.RespondWithIndex(ctx, a.Cluster, "backtest", BacktestBody{})
	if err != nil {
		return nil, err
	}
	out.Body.Status, err = findRunner(ctx).Start(node, job)
	if errors.Is(err, comparison.ErrBusy) {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused, err.Error())
	}
	if err != nil {
		return nil, problem.Of("backtest", err)
	}
	return out, nil
}

func (a *backtestAPI) listBacktests(ctx context.Context, _ *struct{}) (*route.Response[BacktestsBody], error) {
	list := route.MapBodies(findRunner(ctx).List(), func(s comparison.Status) BacktestBody { return BacktestBody{s} })
	return backend.RespondWithIndex(ctx, a.Cluster, "backtests", BacktestsBody{list})
}

type backtestLookup struct {
	ID     string `path:"id"`
	Format string `query:"format" enum:"json,html" default:"json" doc:"format of the result; the response is JSON while there is no result"`
}

func (a *backtestAPI) getBacktest(ctx context.Context, in *backtestLookup) (*route.RawResponse, error) {
	found, err := a.awaitBacktest(ctx, in.ID, backtestWait)
	if err != nil {
		return nil, err
	}
	out := route.RawJSON(found.Index, nil)
	if result := found.Body.Result; result != nil && in.Format == "html" {
		out.ContentType = "text/html; charset=utf-8"
		out.Body, err = result.MarshalHTML()
	} else {
		out.Body, err = json.Marshal(found.Body)
	}
	if err != nil {
		return nil, problem.Of("backtest", err)
	}
	return out, nil
}

func (a *backtestAPI) cancelBacktest(ctx context.Context, in *idInput) (*route.Response[BacktestBody], error) {
	if err := findRunner(ctx).Cancel(in.ID); err != nil {
		return nil, problem.Of("backtest", err)
	}
	return a.awaitBacktest(ctx, in.ID, cancelWait)
}

func (a *backtestAPI) awaitBacktest(ctx context.Context, id string, wait time.Duration) (*route.Response[BacktestBody], error) {
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	status, err := findRunner(ctx).Await(limited, id)
	if err == nil && status.Result != nil {
		status.Result, err = a.dropErased(ctx, *status.Result)
	}
	if err != nil {
		return nil, problem.Of("backtest", err)
	}
	return backend.RespondWithIndex(ctx, a.Cluster, "backtest", BacktestBody{status})
}

// dropErased leaves out the differences of those who were erased after the backtest has read the archive.
func (a *backtestAPI) dropErased(ctx context.Context, result comparison.Result) (*comparison.Result, error) {
	result.Runs = slices.Clone(result.Runs)
	for i := range result.Runs {
		kept := []comparison.Difference{}
		for _, d := range result.Runs[i].Differences {
			isErased, err := a.isErased(ctx, &d)
			if err != nil && !errors.Is(err, connectors.ErrNotFound) { // an erasure leaves a tombstone
				return nil, err
			}
			if !isErased {
				kept = append(kept, d)
			}
		}
		result.Runs[i].Differences = kept
	}
	return &result, nil
}

func (a *backtestAPI) isErased(ctx context.Context, d *comparison.Difference) (bool, error) {
	switch {
	case d.BuyerKey != "":
		status, _, err := backend.Query[identity.Status](ctx, a.Stages, "identifier", "place", d.BuyerKey, &operators.NoQuestion{}, connectors.Linearizable)
		return err == nil && status.Erased != 0, err
	case d.Customer != "":
		question := &customer.DirectoryQuestion{Customer: d.Customer}
		entry, _, err := backend.Query[customer.DirectoryEntry](ctx, a.Stages, "directory", "entry", d.Customer, question, connectors.Linearizable)
		return err == nil && entry.Identifier == "", err
	}
	return false, nil
}
