package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/feature"
)

// initCluster runs `cluster init`: this node coordinates both phases of [formation] among the
// nodes at the join addresses. Repeating it is safe.
func (fm *formation) initCluster(ctx context.Context) error {
	fm.initMu.Lock()
	defer fm.initMu.Unlock()
	for range formTries {
		err := fm.tryInit(ctx)
		if !errors.Is(err, errForming) {
			return err
		}
		if !sleep(ctx, formPause) {
			return fmt.Errorf("cluster init: %w", ctx.Err())
		}
	}
	return fmt.Errorf("cluster init: %w: %w", connectors.ErrUnavailable, errForming)
}

// Retries of an init that collides with another.
const (
	formPause = 20 * time.Millisecond
	formTries = 50
)

// tryInit makes one attempt. After errForming, the next attempt continues with the cluster of
// the competing init.
func (fm *formation) tryInit(ctx context.Context) error {
	if fm.gate.isOpen() {
		return nil
	}
	all := fm.prober.discoverNodes(ctx)
	for _, f := range all {
		if f.hello != nil && f.hello.Stage == string(stageFormed) {
			return fm.joinClusterOf(ctx, f)
		}
	}
	id := fm.dir.identity() // once: another init may form this node at any moment
	if id.Stage == stageFormed {
		return errForming
	}
	if err := fm.checkCandidates(&id, all); err != nil {
		return err
	}
	q := fm.proposeCluster(&id, all)
	if err := fm.proposeLayout(ctx, q, all); err != nil {
		return fmt.Errorf("cluster can't be formed: %w", err)
	}
	if err := fm.callFounders(ctx, callForm, q, fm.servePromise); err != nil {
		return fmt.Errorf("cluster init: %w: %w", connectors.ErrUnavailable, err)
	}
	if err := fm.commitCluster(q); err != nil {
		return err
	}
	if err := fm.callFounders(ctx, callFormed, q, fm.serveFormed); err != nil {
		fm.cfg.Log.Warn("not all nodes know yet that the cluster is formed; they will ask", "err", err)
	}
	return nil
}

// checkCandidates reports everything that keeps the nodes from forming a cluster.
func (fm *formation) checkCandidates(id *identity, all []discovery) error {
	var faults []string
	fault := func(format string, args ...any) { faults = append(faults, fmt.Sprintf(format, args...)) }
	silent := 0
	seen := map[string]discovery{}
	ours := settingsOf(fm.cfg)
	own := id.lineage()
	for _, f := range all {
		if f.err != nil {
			silent++
			fault("%s does not answer: %v", f.address, f.err)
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
		if d := ours.listDifferences(&f.hello.Settings); len(d) > 0 {
			fault("node %s at %s: %s", f.hello.Node, f.address, strings.Join(d, ", "))
		}
		if theirs := (lineage{f.hello.Incarnation, f.hello.Snapshot}); theirs != own {
			fault("node %s at %s is %s, this one is %s: restore all nodes from one snapshot, or none", f.hello.Node, f.address, theirs, own)
		}
	}
	if here, ok := seen[fm.cfg.ID]; silent == 0 && (!ok || here.hello.Instance != fm.prober.instance) {
		fault("this node %s is at none of the addresses to join", fm.cfg.ID)
	}
	switch {
	case len(faults) == 0:
		return checkInterruptedInit(all)
	case silent == len(faults):
		return fmt.Errorf("cluster can't be formed: %w: %s", connectors.ErrUnavailable, strings.Join(faults, "; "))
	}
	return fmt.Errorf("cluster can't be formed: %s", strings.Join(faults, "; "))
}

// checkInterruptedInit refuses to continue an init that was begun with other nodes.
func checkInterruptedInit(all []discovery) error {
	ids := memberIDs(membersOf(all))
	for _, f := range all {
		if f.hello.Stage != string(stageForming) {
			continue
		}
		if promised := memberIDs(f.hello.Members); !slices.Equal(promised, ids) {
			return fmt.Errorf("cluster can't be formed: an init of %s was interrupted, at %s, but %s are to join; start new nodes on empty directories",
				strings.Join(promised, ", "), f.hello.Node, strings.Join(ids, ", "))
		}
	}
	return nil
}

// membersOf returns the discovered nodes as members, sorted by id.
func membersOf(all []discovery) (members []member) {
	for _, f := range all {
		members = append(members, member{ID: f.hello.Node, Peer: f.address, HTTP: f.hello.HTTP})
	}
	slices.SortFunc(members, func(a, b member) int { return strings.Compare(a.ID, b.ID) })
	return members
}

// proposeCluster chooses the cluster to form: the one with the smallest id among those under
// way, or a new one. It starts at the highest feature level that all nodes know.
func (fm *formation) proposeCluster(id *identity, all []discovery) *formRequest {
	q := &formRequest{Members: membersOf(all), Settings: settingsOf(fm.cfg), Incarnation: id.lineage().incarnation, Snapshot: id.lineage().snapshot}
	knows := fm.cfg.maxLevel
	for _, f := range all {
		knows = min(knows, f.hello.Knows)
		if id := f.hello.ClusterID; f.hello.Stage == string(stageForming) && (q.ClusterID == "" || id < q.ClusterID) {
			q.ClusterID = id
		}
	}
	q.Level = id.foundingLevel(knows)
	if q.ClusterID == "" {
		q.ClusterID = fm.cfg.foundClusterID(id, q.Level)
	}
	if q.InForce = q.Level; shardingOf(q.ClusterID, fm.cfg.Shards).Reserved > 0 {
		q.InForce = max(q.InForce, feature.ReservedShards) // an interrupted init may meet an older build now
	}
	return q
}

// callFounders calls all members of a proposed cluster in parallel. This node answers by
// serve.
func (fm *formation) callFounders(ctx context.Context, method string, q *formRequest, serve func(context.Context, *formRequest) error) error {
	ctx, cancel := context.WithTimeout(ctx, contactTimeout)
	defer cancel()
	errs := make([]error, len(q.Members))
	var wg sync.WaitGroup
	for i, m := range q.Members {
		wg.Go(func() {
			if m.ID == fm.cfg.ID {
				errs[i] = serve(ctx, q)
				return
			}
			if _, err := callAddressAt[empty](ctx, fm.transport, m.Peer, q.encodingLevel(), method, q); err != nil {
				errs[i] = fmt.Errorf("node %s at %s: %w", m.ID, m.Peer, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}
