package node

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/engine/node/internal/rpc"
)

// Nodes of different lives don't become one cluster.
func TestOnlyNodesOfOneSnapshotAreFormed(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	dir := r.save(0)
	for i := range r.nodes {
		r.stop(i)
	}
	r.restore(dir)
	r.cfgs[2].Dir = t.TempDir() // forgotten
	r.startAll()
	err := r.nodes[0].Init(patient(t))
	if err == nil || !strings.Contains(err.Error(), "node n3") || !strings.Contains(err.Error(), "restore all nodes from the same snapshot") {
		t.Fatalf("Init = %v; want n3 refused, which is new", err)
	}
	r.stop(2)
	r.cfgs[2].Dir = filepath.Join(t.TempDir(), "node")
	restoreNode(t, r.cfgs[2], dir)
	r.start(2)
	r.nodes[0].mustForm()
	r.ready()
}

// A node that another init has just formed no longer says which groups it was restored with.
func TestInitYieldsToOneThatHasFormedRestoredNodes(t *testing.T) {
	t.Parallel()
	r := newRig(t, 3, spread(2))
	r.foundOn(3)
	total, dir := r.submitEverywhere("saved"), r.save(0)
	for i := range r.nodes {
		r.stop(i)
	}
	r.restore(dir)
	r.startAll()
	var proposeLayout func(context.Context) error // of the init that comes late
	eventually(t, "all nodes answer", func() bool {
		var err error
		proposeLayout, err = r.nodes[1].formation.TestingCheckCandidates(patient(t))
		return err == nil
	})
	r.nodes[0].mustForm()
	if err := proposeLayout(patient(t)); !errors.Is(err, rpc.ErrForming) {
		t.Errorf("proposeLayout = %v; want %v", err, rpc.ErrForming)
	}
	r.awaitLayout(3, 2)
	r.expectEverywhere(total)
}
