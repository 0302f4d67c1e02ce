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
	maxRuns = 24 // that wait, scan or keep their answer
	// Limit (api): Reports that one node runs or keeps for one brand's tokens, in addition to the retailer's reports.
	// Beyond (refusal): The request gets 429 `overloaded`.
	maxRunsOfTenant = 4
	// Limit (api): Reports that one node runs or keeps for all brand-limited tokens. A brand with no report may always
	// start one.
	// Beyond (refusal): The request gets 429 `overloaded`.
	maxRunsOfTenants = 256
	idleTimeout      = time.Minute // after which a run that nobody asks for is stopped and forgotten
)

// Runs computes reports in the background. One report scans customers at a time, and one anything else, so that
// a quick report does not wait for a slow one. The others wait their turn.
//
// Tenants have two such turns of their own, so the retailer never waits for them. Only one run of each tenant
// waits for a turn, so they take it one after the other however many reports one asks for.
type Runs struct {
	retailer, tenants turns
	workers           sync.WaitGroup

	mu     sync.Mutex // guards what follows
	runs   []*Run     // oldest first
	closed bool
}

// turns are each held by the run that scans.
type turns struct{ customers, other chan struct{} }

func newTurns() turns { return turns{make(chan struct{}, 1), make(chan struct{}, 1)} }

func (t turns) choose(q *query) chan struct{} {
	if q.findStage() == stageOfHomes {
		return t.customers
	}
	return t.other
}

// Run is one report in the background.
type Run struct {
	ID string

	question  Question
	tenant    string // the first brand of the question; empty for the retailer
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
	return &Runs{retailer: newTurns(), tenants: newTurns()}
}

var errStopped = fmt.Errorf("%w: the report was stopped before it finished; request it again",
	connectors.ErrUnavailable)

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
	r := &Run{ID: rand.Text(), question: asked, ended: make(chan struct{})}
	turn := rs.retailer.choose(q)
	if len(asked.Brands) > 0 {
		r.tenant, turn = asked.Brands[0], rs.tenants.choose(q)
	}
	if err := rs.makeRoomLocked(r.tenant); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	r.stop = stop
	r.idle = time.AfterFunc(idleTimeout, func() {
		rs.mu.Lock()
		defer rs.mu.Unlock()
		rs.forgetLocked(r)
	})
	earlier := rs.listEarlierLocked(r.tenant)
	rs.runs = append(rs.runs, r)
	rs.workers.Go(func() { r.computeInTurn(ctx, from, earlier, turn) })
	return r, nil
}

func (rs *Runs) makeRoomLocked(tenant string) error {
	if tenant == "" {
		return rs.limitLocked(maxRuns, "", func(r *Run) bool { return r.tenant == "" })
	}
	if err := rs.limitLocked(maxRunsOfTenant, " of the brand "+tenant, func(r *Run) bool { return r.tenant == tenant }); err != nil {
		return err
	}
	err := rs.limitLocked(maxRunsOfTenants, " of brands", func(r *Run) bool { return r.tenant != "" })
	if len(rs.listEarlierLocked(tenant)) == 0 {
		return nil // the others can't take a tenant's first
	}
	return err
}

// limitLocked leaves room for one more run among those that count.
func (rs *Runs) limitLocked(limit int, whose string, counts func(*Run) bool) error {
	counted := slices.DeleteFunc(slices.Clone(rs.runs), func(r *Run) bool { return !counts(r) })
	if len(counted) < limit {
		return nil
	}
	oldest := slices.IndexFunc(counted, func(r *Run) bool { return r.delivered.Load() })
	if oldest < 0 {
		return fmt.Errorf("%w: %d reports%s are in progress; retry later", connectors.ErrOverloaded, limit, whose)
	}
	rs.forgetLocked(counted[oldest])
	return nil
}

// listEarlierLocked returns the ends of the runs that a tenant's next one waits for.
func (rs *Runs) listEarlierLocked(tenant string) (ends []chan struct{}) {
	for _, r := range rs.runs {
		if tenant != "" && r.tenant == tenant {
			ends = append(ends, r.ended)
		}
	}
	return ends
}

func (r *Run) computeInTurn(ctx context.Context, from Source, earlier []chan struct{}, turn chan struct{}) {
	defer close(r.ended)
	for _, ended := range earlier {
		select {
		case <-ended:
		case <-ctx.Done():
		}
	}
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
	return nil, fmt.Errorf("%w: this node has no such run of this report, or the run has expired; "+
		"repeat the request without the run parameter", connectors.ErrNotFound)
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
