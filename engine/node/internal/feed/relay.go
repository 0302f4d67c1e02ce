package feed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Relay brings the records of all groups to this node's [Watchers], while there are any and some node lacks some group.
// It has no state.
//
// All members keep their [tails] meanwhile, but a group's records are fetched from one of them. A call waits there
// until a record is applied, and names the position to go on from, so that any replica can answer the next one.
type Relay struct {
	cfg       *config.Config
	changes   *wait.Notifier
	tails     *tails // of the watchers
	watchers  *Watchers
	replicas  *replica.Set
	peers     *roster.Peers
	transport *rpc.Transport
	suppliers *rpc.Suppliers
}

// NewRelay returns the relay that supplies the watchers. Nothing runs before [Relay.Run].
func NewRelay(
	cfg *config.Config, changes *wait.Notifier, watchers *Watchers, replicas *replica.Set, peers *roster.Peers,
	transport *rpc.Transport, suppliers *rpc.Suppliers,
) *Relay {
	return &Relay{cfg: cfg, changes: changes, watchers: watchers, replicas: replicas, peers: peers,
		transport: transport, suppliers: suppliers, tails: watchers.tails}
}

const (
	recordsWait  = 500 * time.Millisecond // for a record, before a call is answered without one
	relayTimeout = time.Second            // for a call, beyond that
)

// WatchCluster returns once no later record can be missed unnoticed.
func (rl *Relay) WatchCluster(ctx context.Context) <-chan connectors.Watched {
	spread := rl.suppliers.IsSpread()
	watched := rl.watchers.addWatcher(ctx, spread)
	if !spread {
		for id, g := range rl.replicas.All() {
			if last, err := g.LastPosition(); err == nil { // else the first record tells
				rl.watchers.startAt(id, last+1)
			}
		}
		return watched
	}
	rl.changes.NotifyAll()
	bounded, cancel := context.WithTimeout(ctx, rpc.LeaderTimeout) // the node may not be running
	defer cancel()
	for !rl.watchers.hasBegun() && rl.changes.WaitBriefly(bounded) {
	}
	return watched
}

// Run relays whenever the watchers need that, until ctx ends.
func (rl *Relay) Run(ctx context.Context) {
	for ctx.Err() == nil {
		change := rl.changes.NextChange()
		if rl.watchers.needsRelay(rl.suppliers.IsSpread()) {
			rl.relayWhileWatched(ctx)
		} else {
			wait.SleepOrWake(ctx, keepEvery, change)
		}
	}
}

func (rl *Relay) relayWhileWatched(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var loops sync.WaitGroup
	defer loops.Wait()
	defer cancel()
	rl.watchers.beginRelay(rl.keepEverywhere(ctx))
	rl.changes.NotifyAll()
	for id := range rl.cfg.Groups {
		loops.Go(func() { rl.followGroup(ctx, id) })
	}
	for wait.Sleep(ctx, keepEvery) && !rl.watchers.endRelayIfIdle() {
		rl.keepEverywhere(ctx)
	}
}

// keepEverywhere has all members keep their tails. It returns the next position of each group, or 0 if no replica has answered.
func (rl *Relay) keepEverywhere(ctx context.Context) (next []uint64) {
	ctx, cancel := context.WithTimeout(ctx, relayTimeout)
	defer cancel()
	members := append(rl.peers.ListFreshFirst(), datadir.Member{ID: rl.cfg.ID})
	answers := make([]*keepAnswer, len(members))
	var calls sync.WaitGroup
	for i, m := range members {
		calls.Go(func() {
			answers[i], _ = rpc.CallSupplier(ctx, rl.suppliers, m.ID, callKeepRecords, &rpc.Empty{}, rl.serveKeep)
		}) // what a silent node lacks counts as lost
	}
	calls.Wait()
	next = make([]uint64, rl.cfg.Groups)
	for _, a := range answers {
		for _, at := range cmp.Or(a, &keepAnswer{}).Groups {
			next[at.Group] = max(next[at.Group], at.From)
		}
	}
	return next
}

func (rl *Relay) serveKeep(context.Context, *rpc.Empty) (*keepAnswer, error) {
	rl.tails.keepRecords()
	a := &keepAnswer{}
	for id, g := range rl.replicas.All() {
		if last, err := g.LastPosition(); err == nil && g.IsVoter() {
			a.Groups = append(a.Groups, recordsRequest{uint64(id), last + 1})
		}
	}
	return a, nil
}

// followGroup takes a group's records from the first node that has the next one. If none has, it skips the fewest.
func (rl *Relay) followGroup(ctx context.Context, id int) {
	var failed string // asked last, because it may hang
	for ctx.Err() == nil {
		q := &recordsRequest{Group: uint64(id), From: rl.watchers.nextOf(id)}
		nodes := rl.suppliers.ListNodes(id)
		if at := slices.Index(nodes, failed); at >= 0 {
			nodes = append(slices.Delete(nodes, at, at+1), failed)
		}
		var best *recordsAnswer
		for _, node := range nodes {
			a, err := rl.fetchRecords(ctx, node, q)
			if err != nil {
				failed = node
			} else if best == nil || a.From < best.From {
				best = a
			}
			if best != nil && best.From == q.From {
				break
			}
		}
		if best == nil {
			rl.changes.WaitBriefly(ctx)
			continue
		}
		if len(best.Records) == 0 { // it may be cut off from its group, so the first choice gets another try
			failed = ""
		}
		rl.watchers.relayRecords(id, best.From, best.Records)
	}
}

func (rl *Relay) fetchRecords(ctx context.Context, node string, q *recordsRequest) (*recordsAnswer, error) {
	if node == rl.cfg.ID {
		return rl.serveRecords(ctx, q)
	}
	ctx, cancel := context.WithTimeout(ctx, recordsWait+relayTimeout)
	defer cancel()
	a, err := rpc.CallNode[recordsAnswer](ctx, rl.transport, node, callRecords, q)
	if err != nil {
		return nil, err
	}
	for i, r := range a.Records {
		if err := rl.decodePayload(r); err != nil {
			rl.cfg.Log.Warn("live feed dropped a record", "group", q.Group, "node", node, "err", err)
			a.Records = a.Records[:i]
			if i == 0 {
				a.From++
			}
			break
		}
	}
	return a, nil
}

func (rl *Relay) decodePayload(r *operators.Record) error {
	value := core.NewPayload(rl.cfg.Plan, r)
	if value == nil {
		return fmt.Errorf("this build has no output of the type %s", r.Type)
	}
	err := rl.cfg.Codec.Decode(r.Payload.Raw, value)
	r.Payload = state.Nested{Value: value}
	return err
}

func (rl *Relay) serveRecords(ctx context.Context, q *recordsRequest) (*recordsAnswer, error) {
	g, err := rl.suppliers.RequireLocal(q.Group)
	if err != nil {
		return nil, err
	}
	rl.tails.keepRecords() // it may have started since the last call of keepEverywhere
	id, from := int(q.Group), q.From
	if from == 0 { // the tail may be older than the watch
		last, err := g.LastPosition()
		return &recordsAnswer{From: last + 1}, err
	}
	batch, grown := rl.tails.readRecords(id, from)
	if batch == nil && wait.SleepOrWake(ctx, recordsWait, grown) {
		batch, _ = rl.tails.readRecords(id, from)
	}
	if batch == nil { // is the group idle, or were its records applied while none was kept?
		last, err := g.LastPosition()
		if err != nil {
			return nil, err
		}
		batch, _ = rl.tails.readRecords(id, from)
		if batch == nil {
			return &recordsAnswer{From: max(from, last+1)}, nil
		}
	}
	return &recordsAnswer{From: batch[0].Position, Records: batch}, nil
}

type keepAnswer struct {
	Groups []recordsRequest `v:"groups"` // for the next record of each voting replica
}

type recordsRequest struct {
	Group uint64 `v:"group"`
	From  uint64 `v:"from"` // a position, or 0 to learn the next one
}

type recordsAnswer struct {
	From    uint64 // the position of the first record, also if that is yet to come
	Records []*operators.Record
}

// Visit is written by hand, because the records are shared with the group.
func (a *recordsAnswer) Visit(v state.Visitor) {
	v.Uint("from", &a.From)
	state.VisitPointers(v, "records", &a.Records)
}
