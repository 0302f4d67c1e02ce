package comparison

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/contain"
)

// Limit (retention, backtests): The latest backtest results on a node. They are lost when the node stops.
// Beyond: The oldest result is deleted.
const maxKept = 4

// ErrBusy says that a node can't start a backtest now.
var ErrBusy = errors.New("a node runs one backtest at a time")

// Runner runs the backtests of one node, one at a time, and keeps their results. Its zero value is ready, and its
// owner must call Close.
type Runner struct {
	workers sync.WaitGroup

	mu     sync.Mutex // guards what follows, and each status
	kept   []*keptJob // newest first
	closed bool
}

type keptJob struct {
	status Status
	stop   context.CancelFunc
	ended  chan struct{}
}

// Start runs a job in the background. Its id begins with the node's name.
func (r *Runner) Start(node string, job Job) (Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.closed:
		return Status{}, fmt.Errorf("%w: the node is stopping", connectors.ErrUnavailable)
	case len(r.kept) > 0 && r.kept[0].status.State == StateRunning:
		other := &r.kept[0].status
		return Status{}, fmt.Errorf("%w, and the current backtest is at %d %%; wait, "+
			"or cancel it with DELETE /v1/backtests/%s", ErrBusy, other.Percent, other.ID)
	}
	ctx, stop := context.WithCancel(context.Background())
	k := &keptJob{stop: stop, ended: make(chan struct{}),
		status: Status{ID: node + "." + strings.ToLower(rand.Text()[:12]), Node: node, Started: time.Now().UTC(), State: StateRunning}}
	r.kept = slices.Insert(r.kept[:min(len(r.kept), maxKept-1)], 0, k)
	r.workers.Go(func() { r.runJob(ctx, k, job) })
	return k.status, nil
}

func (r *Runner) runJob(ctx context.Context, k *keptJob, job Job) {
	defer close(k.ended)
	defer k.stop()
	s := &k.status
	report := func(activity string, done float64) {
		r.mu.Lock()
		defer r.mu.Unlock()
		s.Activity, s.Percent = activity, min(int64(100*done), 99)
	}
	result, err := contain.Panic(func() (*Result, error) { return job(ctx, report) })
	r.mu.Lock()
	defer r.mu.Unlock()
	s.Activity = ""
	switch {
	case err == nil:
		s.State, s.Percent, s.Result = StateDone, 100, result
	case ctx.Err() != nil:
		s.State = StateCancelled
	default:
		s.State, s.Error = StateFailed, err.Error()
	}
}

// List returns the backtests without their results, newest first.
func (r *Runner) List() []Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := make([]Status, len(r.kept))
	for i, k := range r.kept {
		list[i] = k.status
		list[i].Result = nil
	}
	return list
}

func (r *Runner) findJob(id string) (*keptJob, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, k := range r.kept {
		if k.status.ID == id {
			return k, nil
		}
	}
	return nil, fmt.Errorf("%w: this node has no backtest with this id; only the node whose name begins the id "+
		"keeps a backtest, until that node restarts or has run %d more backtests", connectors.ErrNotFound, maxKept)
}

// Await returns a backtest's status when it has ended, or when ctx has. The result must not be changed.
func (r *Runner) Await(ctx context.Context, id string) (Status, error) {
	k, err := r.findJob(id)
	if err != nil {
		return Status{}, err
	}
	select {
	case <-k.ended:
	case <-ctx.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return k.status, nil
}

// Cancel tells a backtest to stop. It counts as running until it has cleaned up.
func (r *Runner) Cancel(id string) error {
	k, err := r.findJob(id)
	if err == nil {
		k.stop()
	}
	return err
}

// Close cancels what runs, and waits for it.
func (r *Runner) Close() {
	r.mu.Lock()
	r.closed = true
	for _, k := range r.kept {
		k.stop()
	}
	r.mu.Unlock()
	r.workers.Wait()
}
