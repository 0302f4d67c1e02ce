package bulkread

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
	"anabranch.dev/state/pebblestate"
)

// LentRows keeps views of this node's replicas open for the reports of other nodes, which read them range by range.
//
// An open view keeps deleted rows on disk and holds up an erasure's sweep. So a loan ends unless its borrower renews it.
type LentRows struct {
	cfg       *config.Config
	suppliers *rpc.Suppliers
	views     *Views

	mu    sync.Mutex       // guards loans
	loans map[string]*loan // by id
}

// NewLentRows returns a lender without loans.
func NewLentRows(cfg *config.Config, suppliers *rpc.Suppliers, views *Views) *LentRows {
	return &LentRows{cfg: cfg, suppliers: suppliers, views: views, loans: map[string]*loan{}}
}

type loan struct {
	rows     state.Browser
	ranges   pebblestate.RangeReader
	throttle *view.Throttle // for the one read at a time that a view allows
	expiry   *time.Timer
}

const (
	loanRenewEvery = 5 * time.Second
	loanLifetime   = 4 * loanRenewEvery
)

func (lr *LentRows) serveOpen(ctx context.Context, q *borrowRequest) (*loanAnswer, error) {
	if _, err := lr.suppliers.RequireLocal(q.Group); err != nil {
		return nil, err
	}
	rows, err := lr.views.browseReplica(ctx, int(q.Group), connectors.Consistency(q.Consistency), q.Fresh)
	if err != nil {
		return nil, err
	}
	ranges, ok := rows.(pebblestate.RangeReader)
	if !ok {
		return nil, errors.Join(fmt.Errorf("group %d: the state store of node %s can't be read by other nodes",
			q.Group, lr.cfg.ID), rows.Close())
	}
	id := rand.Text()
	lr.mu.Lock()
	defer lr.mu.Unlock()
	lr.loans[id] = &loan{rows, ranges, view.NewThrottle(lr.views.sumApplied), time.AfterFunc(loanLifetime, func() {
		if err := lr.serveClose(context.Background(), &rpc.IDRequest{ID: id}); err != nil {
			lr.cfg.Log.Warn("abandoned view was not closed", "group", q.Group, "err", err)
		}
	})}
	return &loanAnswer{ID: id, Index: rows.Index()}, nil
}

// serveRead renews a loan, and reads a range if one is asked for. It rests as a scan of this node's would.
func (lr *LentRows) serveRead(_ context.Context, q *rangeRequest) (*rangeAnswer, error) {
	lr.mu.Lock()
	l := lr.loans[q.ID]
	lr.mu.Unlock()
	if l == nil {
		return nil, fmt.Errorf("%w: node %s no longer has the temporary state snapshot that this request was "+
			"reading; retry the request", connectors.ErrUnavailable, lr.cfg.ID)
	}
	a := &rangeAnswer{}
	l.expiry.Reset(loanLifetime)
	if q.From == nil {
		return a, nil
	}
	var err error
	a.Rows, a.More, err = l.ranges.ReadRange(q.From, int(min(q.Bytes, peer.MaxMessage/2)), l.throttle.RestInScan)
	return a, err
}

func (lr *LentRows) serveClose(_ context.Context, q *rpc.IDRequest) error {
	lr.mu.Lock()
	l := lr.loans[q.ID]
	delete(lr.loans, q.ID)
	lr.mu.Unlock()
	if l == nil {
		return nil
	}
	l.expiry.Stop()
	return l.rows.Close()
}

// borrowedRows is the other end of a loan. It implements [pebblestate.Remote], and owns the goroutine that renews the loan.
type borrowedRows struct {
	transport *rpc.Transport
	node      string
	group     uint64
	loan      *loanAnswer

	stopRenewing context.CancelFunc
	renewer      sync.WaitGroup
}

// borrowRows opens a view of a group on another node.
func (vs *Views) borrowRows(ctx context.Context, node string, q *borrowRequest, cache *pebblestate.RangeCache) (state.Browser, error) {
	a, err := rpc.CallWhileFresh[loanAnswer](ctx, vs.suppliers, node, callOpenRows, q)
	if err != nil {
		return nil, err
	}
	b := &borrowedRows{transport: vs.transport, node: node, group: q.Group, loan: a}
	ctx, b.stopRenewing = context.WithCancel(context.Background())
	b.renewer.Go(func() {
		for wait.Sleep(ctx, loanRenewEvery) {
			_, _ = b.callLender(ctx, &rangeRequest{ID: a.ID}) // if the loan is lost, the next read says so
		}
	})
	return pebblestate.BrowseRemote(b, vs.cfg.Codec, cache), nil
}

func (b *borrowedRows) callLender(ctx context.Context, q *rangeRequest) (*rangeAnswer, error) {
	ctx, cancel := context.WithTimeout(ctx, loanLifetime/2)
	defer cancel()
	return rpc.CallNode[rangeAnswer](ctx, b.transport, b.node, callReadRows, q)
}

func (b *borrowedRows) Index() uint64 { return b.loan.Index }

func (b *borrowedRows) FetchRange(from []byte, maxBytes int) (rows []byte, more bool, err error) {
	a, err := b.callLender(context.Background(), &rangeRequest{b.loan.ID, from, uint64(maxBytes)})
	if err != nil {
		return nil, false, fmt.Errorf("group %d: %w", b.group, err)
	}
	return a.Rows, a.More, nil
}

// Close never fails: what was read is right, and a loan that is not given back expires.
func (b *borrowedRows) Close() error {
	b.stopRenewing()
	b.renewer.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), rpc.StatusTimeout)
	defer cancel()
	_, _ = rpc.CallNode[rpc.Empty](ctx, b.transport, b.node, callCloseRows, &rpc.IDRequest{ID: b.loan.ID})
	return nil
}

type borrowRequest struct {
	Group       uint64 `v:"group"`
	Consistency string `v:"consistency"`
	Fresh       bool   `v:"fresh"`
}

type loanAnswer struct {
	ID    string `v:"id"`
	Index uint64 `v:"index"`
}

type rangeRequest struct {
	ID    string `v:"id"`
	From  []byte `v:"from"` // nil only renews the loan
	Bytes uint64 `v:"bytes"`
}

type rangeAnswer struct {
	Rows []byte `v:"rows"`
	More bool   `v:"more"`
}
