package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// InitCluster runs `cluster init`: this node coordinates both phases of [Formation] among the
// nodes at the join addresses. Repeating it is safe.
func (fm *Formation) InitCluster(ctx context.Context) error {
	fm.initMu.Lock()
	defer fm.initMu.Unlock()
	for range formTries {
		err := fm.tryInit(ctx)
		if !errors.Is(err, rpc.ErrForming) {
			return err
		}
		if !wait.Sleep(ctx, formPause) {
			return fmt.Errorf("cluster init: %w", ctx.Err())
		}
	}
	return fmt.Errorf("cluster init: %w: %w", connectors.ErrUnavailable, rpc.ErrForming)
}

// Retries of an init that collides with another.
const (
	formPause = 20 * time.Millisecond
	formTries = 50
)

// tryInit makes one attempt. After rpc.ErrForming, the next attempt continues with the cluster of
// the competing init.
func (fm *Formation) tryInit(ctx context.Context) error {
	if fm.gate.IsOpen() {
		return nil
	}
	all := fm.prober.discoverNodes(ctx)
	for _, f := range all {
		if f.hello != nil && f.hello.Stage == string(datadir.StageFormed) {
			return fm.joinClusterOf(ctx, f)
		}
	}
	id := fm.dir.Identity() // once: another init may form this node at any moment
	if id.Stage == datadir.StageFormed {
		return rpc.ErrForming
	}
	if err := fm.checkCandidates(&id, all); err != nil {
		return err
	}
	q := fm.proposeCluster(&id, all)
	if err := fm.proposeLayout(ctx, q, all); err != nil {
		return fmt.Errorf("cannot create the cluster: %w", err)
	}
	if err := fm.callFounders(ctx, rpc.CallForm, q, fm.servePromise); err != nil {
		return fmt.Errorf("cluster init: %w: %w", connectors.ErrUnavailable, err)
	}
	if err := fm.commitCluster(q); err != nil {
		return err
	}
	if err := fm.callFounders(ctx, rpc.CallFormed, q, fm.serveFormed); err != nil {
		fm.cfg.Log.Warn("some nodes were not notified that the cluster was created; they will find out by polling",
			"err", err)
	}
	return nil
}

// checkCandidates reports everything that keeps the nodes from forming a cluster.
func (fm *Formation) checkCandidates(id *datadir.Identity, all []discovery) error {
	var faults []string
	fault := func(format string, args ...any) { faults = append(faults, fmt.Sprintf(format, args...)) }
	silent := 0
	seen := map[string]discovery{}
	ours := roster.SettingsOf(fm.cfg)
	own := id.Lineage()
	for _, f := range all {
		if f.err != nil {
			silent++
			fault("%s does not respond: %v", f.address, f.err)
			continue
		}
		if other, twice := seen[f.hello.Node]; twice {
			if other.hello.Instance == f.hello.Instance {
				fault("%s and %s are both node %s", other.address, f.address, f.hello.Node)
			} else {
				fault("the nodes at %s and %s both have the id %s", other.address, f.address, f.hello.Node)
			}
			continue
		}
		seen[f.hello.Node] = f
		if d := ours.ListDifferences(&f.hello.Settings); len(d) > 0 {
			fault("node %s at %s: %s", f.hello.Node, f.address, strings.Join(d, ", "))
		}
		if theirs := (datadir.Lineage{Incarnation: f.hello.Incarnation, Snapshot: f.hello.Snapshot}); theirs != own {
			fault("node %s at %s is %s, but this node is %s: "+
				"restore all nodes from the same snapshot, or start them all empty", f.hello.Node, f.address, theirs, own)
		}
	}
	if here, ok := seen[fm.cfg.ID]; silent == 0 && (!ok || here.hello.Instance != fm.prober.instance) {
		fault("cluster.join does not include the address of this node, %s", fm.cfg.ID)
	}
	switch {
	case len(faults) == 0:
		return checkInterruptedInit(all)
	case silent == len(faults):
		return fmt.Errorf("cannot create the cluster: %w: %s", connectors.ErrUnavailable, strings.Join(faults, "; "))
	}
	return fmt.Errorf("cannot create the cluster: %s", strings.Join(faults, "; "))
}

// checkInterruptedInit refuses to continue an init that was begun with other nodes.
func checkInterruptedInit(all []discovery) error {
	ids := datadir.MemberIDs(membersOf(all))
	for _, f := range all {
		if f.hello.Stage != string(datadir.StageForming) {
			continue
		}
		if promised := datadir.MemberIDs(f.hello.Members); !slices.Equal(promised, ids) {
			return fmt.Errorf("cannot create the cluster: an earlier init with nodes %s was interrupted on node %s, "+
				"but cluster.join now lists %s; start new nodes on empty directories",
				strings.Join(promised, ", "), f.hello.Node, strings.Join(ids, ", "))
		}
	}
	return nil
}

// membersOf returns the discovered nodes as members, sorted by id.
func membersOf(all []discovery) (members []datadir.Member) {
	for _, f := range all {
		members = append(members, datadir.Member{ID: f.hello.Node, Peer: f.address, HTTP: f.hello.HTTP})
	}
	slices.SortFunc(members, func(a, b datadir.Member) int { return strings.Compare(a.ID, b.ID) })
	return members
}

// proposeCluster chooses the cluster to form: the one with the smallest id among those under
// way, or a new one. It starts at the highest feature level that all nodes know.
func (fm *Formation) proposeCluster(id *datadir.Identity, all []discovery) *formRequest {
	q := &formRequest{Members: membersOf(all), Settings: roster.SettingsOf(fm.cfg), Incarnation: id.Lineage().Incarnation, Snapshot: id.Lineage().Snapshot}
	knows := fm.cfg.MaxLevel
	for _, f := range all {
		knows = min(knows, f.hello.Knows)
		if id := f.hello.ClusterID; f.hello.Stage == string(datadir.StageForming) && (q.ClusterID == "" || id < q.ClusterID) {
			q.ClusterID = id
		}
	}
	q.Level = id.FoundingLevel(knows)
	if q.ClusterID == "" {
		q.ClusterID = datadir.FoundClusterID(fm.cfg, id, q.Level)
	}
	q.InForce = q.Level
	if datadir.ShardingOf(q.ClusterID, fm.cfg.Shards).Reserved > 0 {
		q.InForce = max(q.InForce, feature.ReservedShards) // an interrupted init may meet an older build now
	}
	return q
}

// callFounders calls all members of a proposed cluster in parallel. This node answers by
// serve.
func (fm *Formation) callFounders(ctx context.Context, method string, q *formRequest, serve func(context.Context, *formRequest) error) error {
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	errs := make([]error, len(q.Members))
	var wg sync.WaitGroup
	for i, m := range q.Members {
		wg.Go(func() {
			if m.ID == fm.cfg.ID {
				errs[i] = serve(ctx, q)
				return
			}
			if _, err := rpc.CallAddressAt[rpc.Empty](ctx, fm.transport, m.Peer, q.encodingLevel(), method, q); err != nil {
				errs[i] = fmt.Errorf("node %s at %s: %w", m.ID, m.Peer, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}
