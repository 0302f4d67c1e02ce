package admin

import (
	"context"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// Erasures reports how far every replica of the cluster has got in removing erased personal
// data from its files, and can hurry that up. It has no state. A replica that can't be asked is
// listed as unknown, never left out.
type Erasures struct {
	cfg       *config.Config
	dir       *datadir.Directory
	gate      *roster.Gate
	replicas  *replica.Set
	transport *rpc.Transport
}

// NewErasures returns the reporter of erasures.
func NewErasures(cfg *config.Config, dir *datadir.Directory, gate *roster.Gate, replicas *replica.Set, transport *rpc.Transport) *Erasures {
	return &Erasures{cfg: cfg, dir: dir, gate: gate, replicas: replicas, transport: transport}
}

// ListProgress asks all members how far their replicas are. With now, they finish at once
// instead of batching the erasure with later ones.
func (er *Erasures) ListProgress(ctx context.Context, now bool) ([]connectors.Erasure, error) {
	if !er.gate.IsOpen() {
		return nil, roster.ErrNotFormed
	}
	ctx, cancel := context.WithTimeout(ctx, rpc.StatusTimeout)
	defer cancel()
	q := &erasuresRequest{Now: now}
	members := er.dir.Identity().Members
	byMember := make([][]connectors.Erasure, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			a, err := er.serveProgress(ctx, q)
			if m.ID != er.cfg.ID {
				a, err = rpc.CallNode[erasuresAnswer](ctx, er.transport, m.ID, callErasures, q)
			}
			if err != nil {
				for g := range er.cfg.Groups {
					if l := er.dir.Layout(); !l.Holds(m.ID, g) && l.CountReplicas(m.ID) > 0 {
						continue // but one that holds nothing may not have deleted its last replica yet
					}
					byMember[i] = append(byMember[i], connectors.Erasure{Node: m.ID, Group: g, State: connectors.ErasureUnknown, Unreachable: err.Error()})
				}
				return
			}
			for _, r := range a.Replicas {
				byMember[i] = append(byMember[i], connectors.Erasure{Node: m.ID, Group: int(r.Group), Replica: r.Replica, Index: r.Index,
					Erased: r.Erased, State: r.State, Done: r.Done, Unreachable: r.Unreachable})
			}
		})
	}
	wg.Wait()
	return slices.Concat(byMember...), nil
}

func (er *Erasures) serveProgress(_ context.Context, q *erasuresRequest) (*erasuresAnswer, error) {
	a := &erasuresAnswer{}
	for s := range er.replicas.ListHeldSlots() {
		r := replicaErasure{Group: int64(s.GroupID()), Replica: s.ReplicaID(), State: connectors.ErasureUnknown}
		g := s.Group()
		if g == nil {
			r.Unreachable = "the replica is damaged, or being opened"
			a.Replicas = append(a.Replicas, r)
			continue
		}
		if q.Now {
			g.SweepSoon()
		}
		if e, err := g.ErasureStatus(); err != nil {
			r.Unreachable = err.Error()
		} else {
			r.Index, r.Erased, r.State, r.Done = e.Index, e.Erased, e.State, e.Done
			r.Unreachable = e.Unreachable
		}
		a.Replicas = append(a.Replicas, r)
	}
	return a, nil
}

type erasuresRequest struct {
	Now bool `v:"now"` // finish the erasure now instead of batching it with later ones
}

type erasuresAnswer struct {
	Replicas []replicaErasure `v:"replicas"`
}

// replicaErasure is a [connectors.Erasure] on the wire.
type replicaErasure struct {
	Group       int64      `v:"group"`
	Replica     string     `v:"replica"`
	Index       uint64     `v:"index"`
	Erased      state.Time `v:"erased"`
	State       string     `v:"state"`
	Done        state.Time `v:"done"`
	Unreachable string     `v:"unreachable"`
}
