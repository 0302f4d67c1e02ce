package node

import (
	"context"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// erasures reports how far every replica of the cluster has got in removing erased personal
// data from its files, and can hurry that up. It has no state. A replica that can't be asked is
// listed as unknown, never left out.
type erasures struct {
	cfg       *Config
	dir       *directory
	gate      *gate
	replicas  *replicas
	transport *transport
}

func (er *erasures) listProgress(ctx context.Context, now bool) ([]connectors.Erasure, error) {
	if !er.gate.isOpen() {
		return nil, errNotFormed
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	q := &erasuresRequest{Now: now}
	members := er.dir.identity().Members
	byMember := make([][]connectors.Erasure, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			a, err := er.serveProgress(ctx, q)
			if m.ID != er.cfg.ID {
				a, err = callNode[erasuresAnswer](ctx, er.transport, m.ID, callErasures, q)
			}
			if err != nil {
				for g := range er.cfg.Groups {
					if l := er.dir.layout(); !l.Holds(m.ID, g) && l.CountReplicas(m.ID) > 0 {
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

func (er *erasures) serveProgress(_ context.Context, q *erasuresRequest) (*erasuresAnswer, error) {
	a := &erasuresAnswer{}
	for s := range er.replicas.listHeldSlots() {
		r := replicaErasure{Group: int64(s.id), Replica: s.replicaID(), State: connectors.ErasureUnknown}
		g := s.group()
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
