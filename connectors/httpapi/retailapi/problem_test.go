package retailapi_test

import (
	"errors"
	"fmt"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Every failure is a problem document with a stable code.
func TestProblems(t *testing.T) {
	tests := []struct {
		name, method, path string
		err                error
		status             int
		code               string
	}{
		{"nothing there", "GET", "/v1/orders/1", connectors.ErrNotFound, 404, "not_found"},
		{"no leader", "GET", "/v1/orders/1", fmt.Errorf("group 0: %w", connectors.ErrUnavailable), 503, "unavailable"},
		{"overload", "GET", "/v1/orders/1", connectors.ErrOverloaded, 429, "overloaded"},
		{"outcome unknown", "GET", "/v1/orders/1", connectors.ErrUnknown, 504, "outcome_unknown"},
		{"broken", "GET", "/v1/orders/1", errors.New("disk on fire"), 500, "internal"},
		{"position", "GET", "/v1/stock/x?near=north", nil, 400, "bad_parameter"},
		{"position out of range", "GET", "/v1/stock/x?near=91,0", nil, 400, "bad_parameter"},
		{"position not a number", "GET", "/v1/stock/x?near=NaN,0", nil, 400, "bad_parameter"},
		{"consistency", "GET", "/v1/stock/x?consistency=eventual", nil, 422, "bad_parameter"},
		{"path", "GET", "/v1/nothing", nil, 404, "unknown_path"},
		{"method", "DELETE", "/v1/stock/x", nil, 405, "method_not_allowed"},
		{"method of a command", "GET", "/v1/events", nil, 405, "method_not_allowed"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := &fake{OnAsk: func(string, string, string, state.Visitable, connectors.Consistency) (state.Visitable, uint64, error) {
				return nil, 0, tt.err
			}}
			w := call(t, newHandler(t, f, nil), tt.method, tt.path, "")
			wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), tt.status, tt.code)
			if again := w.Header().Get("Retry-After"); (tt.status == 503 || tt.status == 429) != (again != "") {
				t.Errorf("Retry-After = %q at status %d", again, tt.status)
			}
		})
	}
}
