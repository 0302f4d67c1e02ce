package cluster

import (
	"context"
	"time"
)

// The tests of whole nodes, in package node, reach into this package through these methods. Nothing else calls them.

// TestingProposeCluster returns the cluster that an init on this node would propose now.
func (fm *Formation) TestingProposeCluster(ctx context.Context) *formRequest {
	return fm.proposeCluster(new(fm.dir.Identity()), fm.prober.discoverNodes(ctx))
}

// TestingPromise takes the first phase of an init on this node.
func (fm *Formation) TestingPromise(ctx context.Context, q *formRequest) error {
	return fm.servePromise(ctx, q)
}

// TestingCommit forms the cluster on this node, and tells no other.
func (fm *Formation) TestingCommit(q *formRequest) error { return fm.commitCluster(q) }

// TestingCheckCandidates takes an init up to the check of the nodes. The function that it returns takes the next step.
func (fm *Formation) TestingCheckCandidates(ctx context.Context) (proposeLayout func(context.Context) error, err error) {
	id, all := fm.dir.Identity(), fm.prober.discoverNodes(ctx)
	proposeLayout = func(ctx context.Context) error { return fm.proposeLayout(ctx, fm.proposeCluster(&id, all), all) }
	return proposeLayout, fm.checkCandidates(&id, all)
}

// TestingIsHealthyVoter reports whether a change of the members would count on a node.
func (ms *Membership) TestingIsHealthyVoter(node string) bool { return ms.isHealthyVoter(node) }

// TestingSetStallAfter changes how long a copy may stand still.
func (lc *LayoutController) TestingSetStallAfter(d time.Duration) {
	lc.copies.mu.Lock()
	defer lc.copies.mu.Unlock()
	lc.copies.stallAfter = d
}
