package comparison

import (
	"context"
	"errors"
	"strings"
	"testing"

	"anabranch.dev/connectors"
)

func startJob(t *testing.T, r *Runner, job Job) string {
	t.Helper()
	status, err := r.Start("n1", job)
	if err != nil {
		t.Fatal(err)
	}
	return status.ID
}

func wantEnd(t *testing.T, r *Runner, id, state, cause string) {
	t.Helper()
	if s, err := r.Await(t.Context(), id); err != nil || s.State != state || !strings.Contains(s.Error, cause) {
		t.Errorf("Await = %+v, %v; want %s %s", s, err, state, cause)
	}
}

func finishAtOnce(context.Context, func(string, float64)) (*Result, error) { return &Result{}, nil }

func TestRunnerIsBusyUntilACancelledJobHasCleanedUp(t *testing.T) {
	var r Runner
	defer r.Close()
	reported, cleaned := make(chan struct{}), make(chan struct{})
	id := startJob(t, &r, func(ctx context.Context, report func(string, float64)) (*Result, error) {
		report("comparing", 0.4)
		close(reported)
		<-ctx.Done()
		<-cleaned
		return nil, ctx.Err()
	})
	<-reported
	if err := r.Cancel(id); err != nil {
		t.Error(err)
	}
	if _, err := r.Start("n1", finishAtOnce); !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), "40 %") {
		t.Errorf("second Start = %v; want ErrBusy at 40 %%", err)
	}
	close(cleaned)
	wantEnd(t, &r, id, StateCancelled, "")
	for range maxKept {
		wantEnd(t, &r, startJob(t, &r, finishAtOnce), StateDone, "")
	}
	if err := r.Cancel(id); !errors.Is(err, connectors.ErrNotFound) || len(r.List()) != maxKept {
		t.Errorf("Cancel(oldest) = %v, with %d kept; want it unknown, and %d", err, len(r.List()), maxKept)
	}
}

func TestRunnerOutlivesAPanicAndEndsItsJob(t *testing.T) {
	var r Runner
	wantEnd(t, &r, startJob(t, &r, func(context.Context, func(string, float64)) (*Result, error) { panic("broken") }), StateFailed, "broken")
	startJob(t, &r, func(ctx context.Context, _ func(string, float64)) (*Result, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	})
	r.Close()
	if _, err := r.Start("n1", finishAtOnce); !errors.Is(err, connectors.ErrUnavailable) || r.List()[0].State != StateCancelled {
		t.Errorf("Start after Close = %v, with %+v; want a refusal, and the last job cancelled", err, r.List())
	}
}
