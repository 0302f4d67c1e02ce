package intergroup

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// Lanes carries messages between groups, and their acknowledgements, to the node that leads the
// receiving group.
//
// Each node gets one call at a time, with all that has queued up, so a lane's messages arrive in
// order. Sending never blocks and may drop: a group resends whatever is not acknowledged.
type Lanes struct {
	cfg        *config.Config
	dir        *datadir.Directory
	changes    *wait.Notifier
	placements *replica.Placements
	replicas   *replica.Set
	transport  *rpc.Transport
	router     *rpc.Router

	senders atomic.Pointer[map[string]*peerSender] // by node; nil before run
}

// NewLanes returns lanes that drop what is meant for other nodes until [Lanes.Run] is called.
func NewLanes(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, placements *replica.Placements,
	replicas *replica.Set, transport *rpc.Transport, router *rpc.Router,
) *Lanes {
	return &Lanes{cfg: cfg, dir: dir, changes: changes, placements: placements, replicas: replicas,
		transport: transport, router: router}
}

const (
	maxLaneBatchBytes = 4 << 20         // in one call
	maxLaneQueueBytes = 16 << 20        // queued for one node
	laneTimeout       = 2 * time.Second // for one call, which holds up the queue
	laneAckBytes      = 16              // about
)

// ackDelay is how long an acknowledgement waits for a message to the same node. Mostly that is the reply, which a call
// for the acknowledgement alone would hold up. Groups that replay advance in lockstep, and so don't wait.
const ackDelay = 2 * time.Millisecond

// Run keeps one sender running for each other member until ctx ends.
func (l *Lanes) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	senders := map[string]*peerSender{}
	for ctx.Err() == nil {
		change := l.changes.NextChange()
		id := l.dir.Identity()
		next := map[string]*peerSender{}
		for _, m := range id.Members {
			if m.ID == l.cfg.ID {
				continue
			}
			c := senders[m.ID]
			if c == nil {
				c = l.newSender()
				var own context.Context
				own, c.stop = context.WithCancel(ctx)
				wg.Go(func() { l.runSender(own, m.ID, c) })
			}
			next[m.ID] = c
		}
		for node, c := range senders {
			if next[node] == nil {
				c.stop()
			}
		}
		senders = next
		l.senders.Store(&next)
		select {
		case <-ctx.Done():
		case <-change:
		}
	}
	for _, c := range senders {
		c.stop()
	}
}

func (l *Lanes) newSender() *peerSender {
	c := &peerSender{wake: make(chan struct{}, 1)}
	if l.cfg.Clock != config.ClockReplay {
		c.ackDelay = ackDelay
	}
	return c
}

// SendMessages sends m to the leader of the group that has its target shard. m.Bytes must be set.
func (l *Lanes) SendMessages(m *core.Lane) {
	id := l.placements.GroupOf(state.Shard(m.To))
	if g := l.replicas.Group(id); g != nil && g.Leading() {
		g.HandleLane(m)
		return
	}
	l.enqueueForLeader(id, laneItem{lane: m, bytes: m.Bytes})
}

// SendAck sends a to the leader of the group that sent the messages.
func (l *Lanes) SendAck(a core.LaneAck) {
	id := l.placements.GroupOf(state.Shard(a.From))
	if g := l.replicas.Group(id); g != nil && g.Leading() {
		g.HandleLaneAck(a)
		return
	}
	l.enqueueForLeader(id, laneItem{ack: a, bytes: laneAckBytes})
}

// enqueueForLeader queues an item for the node that leads a group, or drops it if none does.
func (l *Lanes) enqueueForLeader(id int, it laneItem) {
	senders := l.senders.Load()
	if senders == nil {
		return
	}
	if c := (*senders)[l.router.LeaderOf(id)]; c != nil {
		c.enqueueItem(it)
	}
}

func (l *Lanes) runSender(ctx context.Context, node string, c *peerSender) {
	for {
		q := c.takeBatch()
		if q == nil {
			select {
			case <-ctx.Done():
				return
			case <-c.wake:
			}
			continue
		}
		if err := l.sendBatch(ctx, node, q); err != nil {
			if ctx.Err() != nil {
				return
			}
			// The groups resend the lost batch. Drop the queue too, so that a node that comes
			// back does not start with stale items.
			l.cfg.Log.Debug("lane messages not delivered", "node", node, "err", err)
			c.dropQueue()
		}
	}
}

func (l *Lanes) sendBatch(ctx context.Context, node string, q *lanesRequest) error {
	ctx, cancel := context.WithTimeout(ctx, laneTimeout)
	defer cancel()
	_, err := rpc.CallNode[rpc.Empty](ctx, l.transport, node, callLanes, q)
	return err
}

// serveBatch hands another node's batch to the groups. A group that is no longer led here
// drops its share.
func (l *Lanes) serveBatch(_ context.Context, q *lanesRequest) error {
	for i := range q.Lanes {
		if g := l.localGroupOf(state.Shard(q.Lanes[i].To)); g != nil {
			g.HandleLane(&q.Lanes[i])
		}
	}
	for _, a := range q.Acks {
		if g := l.localGroupOf(state.Shard(a.From)); g != nil {
			g.HandleLaneAck(a)
		}
	}
	return nil
}

// localGroupOf returns the local replica for a shard that another node has named, or nil.
func (l *Lanes) localGroupOf(s state.Shard) *group.Group {
	if id := l.placements.GroupOf(s); id < l.cfg.Groups {
		return l.replicas.Group(id)
	}
	return nil
}

// peerSender is the queue for one node.
type peerSender struct {
	wake     chan struct{}
	ackDelay time.Duration
	stop     context.CancelFunc // called when the node leaves the cluster

	mu      sync.Mutex // guards what follows
	items   []laneItem
	bytes   int
	delayed *time.Timer // wakes the sender for acknowledgements; nil until it is first needed
}

type laneItem struct {
	lane  *core.Lane // nil: an acknowledgement
	ack   core.LaneAck
	bytes int
}

// enqueueItem queues an item, or drops it if the queue is full.
func (c *peerSender) enqueueItem(it laneItem) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.bytes > 0 && c.bytes+it.bytes > maxLaneQueueBytes {
		return
	}
	c.items, c.bytes = append(c.items, it), c.bytes+it.bytes
	switch {
	case it.lane != nil || c.ackDelay == 0:
		c.wakeSender()
	case len(c.items) > 1: // it goes with those before it
	case c.delayed == nil:
		c.delayed = time.AfterFunc(c.ackDelay, c.wakeSender)
	default:
		c.delayed.Reset(c.ackDelay)
	}
}

func (c *peerSender) wakeSender() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// takeBatch dequeues the items for one call, or returns nil.
func (c *peerSender) takeBatch() *lanesRequest {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.items) == 0 {
		return nil
	}
	if c.delayed != nil {
		c.delayed.Stop() // the sender comes back for what this call leaves
	}
	q := &lanesRequest{}
	bytes, n := 0, 0
	for _, it := range c.items {
		if n > 0 && bytes+it.bytes > maxLaneBatchBytes {
			break
		}
		if it.lane != nil {
			q.Lanes = append(q.Lanes, *it.lane)
		} else {
			q.Acks = append(q.Acks, it.ack)
		}
		bytes, n = bytes+it.bytes, n+1
	}
	clear(c.items[:n])
	c.items, c.bytes = c.items[n:], c.bytes-bytes
	return q
}

func (c *peerSender) dropQueue() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.items, c.bytes = nil, 0
}

type lanesRequest struct {
	Lanes []core.Lane    `v:"lanes"`
	Acks  []core.LaneAck `v:"acks"`
}
