package report

import (
	"context"
	"crypto/rand"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
)

// Bounds of [Runs].
const (
	// Limit (api): Reports that one node runs or keeps at a time.
	// Beyond (refusal): The request gets 429 `overloaded`.
	maxRuns     = 24          // that wait, scan or keep their answer
	idleTimeout = time.Minute // after which a run that nobody asks for is stopped and forgotten
)

// Runs computes reports in the background. One report scans customers at a time, and one anything else, so that
// a quick report does not wait for a slow one. The others wait their turn.
type Runs struct {
	customerTurn, otherTurn chan struct{}
	workers                 sync.WaitGroup

	mu     sync.Mutex // guards what follows
	runs   []*Run     // oldest first
	closed bool
}

// Run is one report in the background.
type Run struct {
	ID string

	question  Question
	stop      context.CancelFunc
	idle      *time.Timer
	percent   atomic.Int64
	delivered atomic.Bool
	ended     chan struct{} // closed once answer and err are set
	answer    *Answer
	err       error
}

// NewRuns starts nothing. Its owner must call Close.
func NewRuns() *Runs {
	return &Runs{customerTurn: make(chan struct{}, 1), otherTurn: make(chan struct{}, 1)}
}

var errStopped = fmt.Errorf("%w: the report was stopped", connectors.ErrUnavailable)

// Start begins a report. To make room it forgets the oldest one that was delivered. If there is none, it
// returns [connectors.ErrOverloaded].
func (rs *Runs) Start(from Source, asked Question) (*Run, error) {
	q, err := checkQuestion(asked)
	if err != nil {
		return nil, err
	}
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.closed {
		return nil, errStopped
	}
	if len(rs.runs) == maxRuns {
		oldest := slices.IndexFunc(rs.runs, func(r *Run) bool { return r.delivered.Load() })
		if oldest < 0 {
			return nil, fmt.Errorf("%w: %d reports are under way", connectors.ErrOverloaded, maxRuns)
		}
		rs.forgetLocked(rs.runs[oldest])
	}
	ctx, stop := context.WithCancel(context.Background())
	r := &Run{ID: rand.Text(), question: asked, stop: stop, ended: make(chan struct{})}
	r.idle = time.AfterFunc(idleTimeout, func() {
		rs.mu.Lock()
		defer rs.mu.Unlock()
		rs.forgetLocked(r)
	})
	turn := rs.otherTurn
	if q.measure.stage == stageOfHomes {
		turn = rs.customerTurn
	}
	rs.runs = append(rs.runs, r)
	rs.workers.Go(func() { r.computeInTurn(ctx, from, turn) })
	return r, nil
}

func (r *Run) computeInTurn(ctx context.Context, from Source, turn chan struct{}) {
	defer close(r.ended)
	select {
	case turn <- struct{}{}:
		r.answer, r.err = Compute(ctx, from, r.question, func(done, shards int) { r.percent.Store(int64(100 * done / shards)) })
		<-turn
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		r.answer, r.err = nil, errStopped
	}
}

// Find returns a run and keeps it for longer. The question must be the run's own, so its id gives nobody
// an answer that they could not ask for.
func (rs *Runs) Find(id string, asked Question) (*Run, error) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for _, r := range rs.runs {
		if r.ID == id && reflect.DeepEqual(r.question, asked) {
			r.idle.Reset(idleTimeout)
			return r, nil
		}
	}
	return nil, fmt.Errorf("%w: this node has no such run of this question, or no longer; ask again without run", connectors.ErrNotFound)
}

func (rs *Runs) forgetLocked(r *Run) {
	r.stop()
	r.idle.Stop()
	rs.runs = slices.DeleteFunc(rs.runs, func(other *Run) bool { return other == r })
}

// Close stops all runs and waits for them.
func (rs *Runs) Close() {
	rs.mu.Lock()
	for rs.closed = true; len(rs.runs) > 0; {
		rs.forgetLocked(rs.runs[0])
	}
	rs.mu.Unlock()
	rs.workers.Wait()
}

// Await returns the report, which must not be changed. If ctx ends first it returns nil and no error, and the run goes on.
func (r *Run) Await(ctx context.Context) (*Answer, error) {
	select {
	case <-r.ended:
		r.delivered.Store(true)
		return r.answer, r.err
	case <-ctx.Done():
		return nil, nil
	}
}

// Percent says how much of the state has been read.
func (r *Run) Percent() int64 { return r.percent.Load() }
