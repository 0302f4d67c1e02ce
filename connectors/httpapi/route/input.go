package route

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// ReadInput has the parameter of every route that runs a query.
type ReadInput struct {
	Consistency connectors.Consistency `query:"consistency" enum:"linearizable,stale" default:"linearizable" doc:"linearizable: includes every acknowledged write; stale: reads this node's replica, which may lag"`
}

// ReadTimeBound reads a parameter that is a date or a time into bound, which an empty text leaves as it is.
func ReadTimeBound(name, text string, bound *state.Time) error {
	if text == "" {
		return nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		// The + of an offset that was not escaped arrives as a space.
		if at, err := time.Parse(layout, strings.Replace(text, " ", "+", 1)); err == nil {
			*bound = cmp.Or(state.TimeOf(at), -1) // 0 would be no bound
			return nil
		}
	}
	return fmt.Errorf("%s must be a date, or a time with its zone such as 2026-11-20T18:30:00Z; got %q", name, text)
}
