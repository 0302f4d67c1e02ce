package comparison

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

// Bounds of a request.
const (
	// Limit (api): Policies that one backtest compares with history.
	// Beyond (refusal): The request gets 422 `bad_parameter`.
	MaxPolicies = 8
	// Limit (api): Differences that a backtest lists per policy, counted separately for orders and actions.
	// Beyond (refusal): The request gets 422 `bad_parameter`.
	MaxDifferences     = 200
	DefaultDifferences = 10
)

// Request asks for a backtest.
type Request struct {
	Policies    []TestedPolicy    `json:"policies,omitempty" doc:"policies to test, one run each; may be empty if events is set"`
	Events      []json.RawMessage `json:"events,omitempty" doc:"events to add to every run except history, as for POST /v1/events; their time defaults to from"`
	From        time.Time         `json:"from,omitzero" required:"false" doc:"start of the period; default: the archive's first event plus warm_up"`
	To          time.Time         `json:"to,omitzero" required:"false" doc:"end of the period; default: the end of the archive"`
	WarmUp      string            `json:"warm_up,omitempty" doc:"how long allocation policies learn demand in shadow mode before the period, such as 12h or 30d"`
	PriceBy     string            `json:"price_by,omitempty" doc:"the name of the tested policy whose tariffs price all runs; default: history"`
	Differences *int              `json:"differences,omitempty" doc:"number of differing decisions to list per run; default: 10"`
}

// TestedPolicy is one of the policies of a backtest.
type TestedPolicy struct {
	Name   string          `json:"name" doc:"name of this policy's run in the result"`
	Policy json.RawMessage `json:"policy" doc:"as for POST /v1/policies; allocation or actions"`
}

// ErrRequest is wrapped by the errors that another request would avoid.
var ErrRequest = errors.New("invalid backtest request")

// Job runs a backtest whose request was accepted. It reports often what it does, and which share of its work is done.
type Job func(ctx context.Context, report func(activity string, done float64)) (*Result, error)

// States of a backtest on a node.
const (
	StateRunning   = "running"
	StateDone      = "done"
	StateFailed    = "failed"
	StateCancelled = "cancelled"
)

// Status is what a node says of a backtest.
type Status struct {
	ID       string    `json:"id"` // the backtest's id
	Node     string    `json:"node" doc:"the node that runs the backtest; other nodes cannot report on it"`
	Started  time.Time `json:"started"`                                    // when the backtest started
	State    string    `json:"state" enum:"running,done,failed,cancelled"` // how far the backtest has progressed
	Activity string    `json:"activity,omitempty"`                         // what the backtest is doing
	Percent  int64     `json:"percent"`                                    // the progress, from 0 to 100
	Error    string    `json:"error,omitempty" doc:"why the backtest failed"`
	Result   *Result   `json:"result,omitempty"` // the result, once the backtest is done
}
