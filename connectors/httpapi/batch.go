package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// maxBatchEvents is lower than on a topic: to keep their order, events are replicated one by one,
// within the request's time.
//
// Limit (api): Events in one request to `/v1/events`. Up to 64 single tag reads in sequence count as one.
// Beyond (refusal): The request gets 413 `too_large`, and no event is applied.
const maxBatchEvents = 1_000

// maxConcurrentReads is how many single reads of a larger batch are replicated together. They bear their
// times, so their order matters little.
const maxConcurrentReads = 64

// isSingleRead reports whether a member of a batch is a tag.read, or a bad read of a report.
func isSingleRead(events []operators.Event) bool {
	return events[0].Type == "tag.read" || events[0].Type == "tags.read" && events[0].Reject != nil
}

// submitBatch applies a body's events in order. One that can't be read becomes a dead letter, as on a
// topic, because senders of batches seldom look beyond the status.
func (a *eventAPI) submitBatch(ctx context.Context, members [][]operators.Event) (*route.Response[outcomeBody], error) {
	runs := cutRuns(members)
	if len(runs) > maxBatchEvents {
		return nil, problem.New(http.StatusRequestEntityTooLarge, problem.CodeTooLarge,
			fmt.Sprintf("the batch has %d events, but the limit is %d; no event was applied, "+
				"so split the batch and resend it", len(members), maxBatchEvents))
	}
	all, forecastTime := &route.Response[outcomeBody]{}, new(atomic.Int64)
	for _, run := range runs {
		taken := len(all.Body.Events)
		answers, err := a.submitRun(ctx, run, forecastTime)
		switch {
		case err != nil && taken == 0 && len(run) == 1:
			return nil, err
		case err != nil:
			return nil, problem.New(http.StatusGatewayTimeout, problem.CodeUnknown,
				fmt.Sprintf("only the first %d of %d events are confirmed; "+
					"resend the remaining events or the whole batch: %v", taken, len(members), err))
		}
		for _, one := range answers {
			addOutcome(all, one)
		}
	}
	return all, nil
}

// cutRuns groups the members that are submitted together: none, unless the batch is too large for that.
func cutRuns(members [][]operators.Event) (runs [][][]operators.Event) {
	for rest := members; len(rest) > 0; {
		n := 1
		for len(members) > maxBatchEvents && n < min(len(rest), maxConcurrentReads) && isSingleRead(rest[0]) && isSingleRead(rest[n]) {
			n++
		}
		runs, rest = append(runs, rest[:n]), rest[n:]
	}
	return runs
}

func (a *eventAPI) submitRun(
	ctx context.Context, run [][]operators.Event, forecastTime *atomic.Int64,
) ([]*route.Response[outcomeBody], error) {
	answers, errs := make([]*route.Response[outcomeBody], len(run)), make([]error, len(run))
	submit := func(i int) {
		if e := &run[i][0]; e.Reject != nil {
			e.Source, e.ID = cmp.Or(e.Source, backend.APISource), cmp.Or(e.ID, rand.Text()) // replies are found by them
		}
		answers[i], errs[i] = a.submitWithVariants(ctx, run[i], forecastTime)
	}
	var others sync.WaitGroup
	for i := 1; i < len(run); i++ {
		others.Go(func() { submit(i) })
	}
	submit(0)
	others.Wait()
	return answers, cmp.Or(errs...)
}

func addOutcome(all, one *route.Response[outcomeBody]) {
	outcomes := append(all.Body.Events, one.Body)
	off := slices.Clone(all.Body.Off)
	for _, feature := range one.Body.Off {
		if !slices.Contains(off, feature) {
			off = append(off, feature)
		}
	}
	if len(outcomes) == 1 || outcomeRank[one.Body.Outcome] > outcomeRank[all.Body.Outcome] {
		all.Body = one.Body
	}
	all.Index, all.Body.Events = max(all.Index, one.Index), outcomes
	all.Body.Off = off
}

// outcomeRank says whose outcome stands for a batch: that of the first member of the highest rank.
var outcomeRank = map[string]int{core.OutcomeDuplicate: 1, core.OutcomeApplied: 2, core.OutcomeDeadLetter: 3, core.OutcomeRefused: 4}
