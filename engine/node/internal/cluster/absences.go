package cluster

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
)

// Absences tells a member's orderly stop from its failure, for the log alone. A node says goodbye
// before it stops. Silence without that, or for long, is logged as one error.
type Absences struct {
	log      *slog.Logger
	now      func() time.Time
	stopping atomic.Bool // this node has begun to say goodbye

	mu      sync.Mutex // guards members
	members map[string]*presence
}

// NewAbsences returns absences that have heard of no member.
func NewAbsences(log *slog.Logger) *Absences {
	return &Absences{log: log, now: time.Now, members: map[string]*presence{}}
}

// presence is what was last heard of a member.
type presence struct {
	at       time.Time
	instance string // the process
	left     bool   // it has said goodbye
	excused  bool   // it has left, or would not say so, or was not heard yet
	reported bool
}

const (
	excuseFor      = 5 * time.Minute
	goodbyeTimeout = time.Second
)

func (ab *Absences) findLocked(node string) *presence {
	if ab.members[node] == nil {
		ab.members[node] = &presence{at: ab.now(), excused: true}
	}
	return ab.members[node]
}

// IsExcused reports whether a member's silence is no sign of a fault.
func (ab *Absences) IsExcused(node string) bool {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	p := ab.findLocked(node)
	return ab.stopping.Load() || p.excused && ab.now().Sub(p.at) < excuseFor
}

// IsStopping reports whether this node has begun to say goodbye.
func (ab *Absences) IsStopping() bool { return ab.stopping.Load() }

// RecordGoodbye notes that a process of a member stops on purpose.
func (ab *Absences) RecordGoodbye(node, instance string) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	ab.members[node] = &presence{at: ab.now(), instance: instance, left: true, excused: true}
	ab.log.Info("node is stopping", "node", node)
}

func (ab *Absences) recordAnswer(h *roster.Hello) {
	ab.mu.Lock()
	defer ab.mu.Unlock()
	p := ab.findLocked(h.Node)
	if p.instance == h.Instance && p.left {
		return // its goodbye has overtaken this answer
	}
	if p.instance != h.Instance && !p.excused && !p.reported {
		ab.log.Error("node has restarted without a graceful shutdown", "node", h.Node)
	}
	*p = presence{at: ab.now(), instance: h.Instance, excused: h.Knows < feature.Goodbyes}
}

// recordSilence gives a slow member some time. One that refuses connections is dead.
func (ab *Absences) recordSilence(node string, err error) {
	if ab.IsExcused(node) {
		return
	}
	ab.mu.Lock()
	defer ab.mu.Unlock()
	p := ab.findLocked(node)
	if silent := ab.now().Sub(p.at); !p.reported && (silent > roster.ViewTTL || errors.Is(err, syscall.ECONNREFUSED)) {
		p.reported = true
		ab.log.Error("node is down or unreachable",
			"node", node, "silent_for", silent.Round(time.Second).String(), "err", err)
	}
}

// SayGoodbye tells the other members that this process stops on purpose.
func (pr *Prober) SayGoodbye() {
	pr.absences.stopping.Store(true)
	ctx, cancel := context.WithTimeout(context.Background(), goodbyeTimeout)
	defer cancel()
	var calls sync.WaitGroup
	for _, m := range pr.peers.ListFreshFirst() {
		calls.Go(func() {
			if _, err := rpc.CallNode[rpc.Empty](ctx, pr.transport, m.ID, rpc.CallGoodbye, &rpc.IDRequest{ID: pr.instance}); err != nil {
				pr.cfg.Log.Debug("goodbye not delivered", "node", m.ID, "err", err) // it is down, or an older build
			}
		})
	}
	calls.Wait()
}
