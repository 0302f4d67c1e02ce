package apitest

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Skip implements [connectors.Cluster].
func (f *Cluster) Skip(_ context.Context, group int, index, message uint64) error {
	f.Skipped = append(f.Skipped, uint64(group), index, message)
	return f.Err
}

// TakeSnapshot returns the only snapshot, s1, which has one file.
func (f *Cluster) TakeSnapshot(context.Context) (connectors.Snapshot, error) {
	return connectors.Snapshot{ID: "s1", Cluster: "test", Incarnation: 3, Shards: 256, Groups: 1, Clock: "wall", Lateness: 10 * time.Second,
		Parts: []connectors.SnapshotPart{{Node: "n2", Index: 29, Term: 4, LogTime: 1_000_000}}}, f.Err
}

// DescribeSnapshot implements [connectors.Cluster].
func (f *Cluster) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	s, err := f.TakeSnapshot(ctx)
	if id != s.ID {
		return s, connectors.ErrNotFound
	}
	s.Parts[0].Files = []connectors.SnapshotFile{{Name: "000012.sst", Size: int64(len(fakeFile))}}
	return s, err
}

const fakeFile = "rows and rows"

// ReadSnapshot implements [connectors.Cluster].
func (f *Cluster) ReadSnapshot(_ context.Context, id string, group int, file string, offset int64) ([]byte, error) {
	if id != "s1" || group != 0 || file != "000012.sst" || offset > int64(len(fakeFile)) {
		return nil, connectors.ErrNotFound
	}
	return []byte(fakeFile[offset:]), f.Err
}

// DropSnapshot implements [connectors.Cluster].
func (f *Cluster) DropSnapshot(context.Context, string) error { return f.Err }

// Init implements [connectors.Cluster].
func (f *Cluster) Init(context.Context) error { return f.MembersErr }

// Move knows two shards.
func (f *Cluster) Move(_ context.Context, shard, _ int) error {
	if shard > 1 {
		return fmt.Errorf("%w: shard %d", connectors.ErrNotFound, shard)
	}
	return f.Err
}

// Transfer makes the node the leader at once.
func (f *Cluster) Transfer(_ context.Context, group int, node string) error {
	if f.MembersErr == nil {
		f.Reported.Groups[group].Leader = cmp.Or(node, "n3")
	}
	return f.MembersErr
}

// Nodes implements [connectors.Cluster].
func (f *Cluster) Nodes(context.Context) ([]connectors.NodeStatus, error) {
	return f.Members, f.MembersErr
}

// AddNode implements [connectors.Cluster].
func (f *Cluster) AddNode(_ context.Context, node, peer string) (connectors.Membership, error) {
	return connectors.Membership{Node: node + " at " + peer, State: "joining", Members: 4, Version: 1}, f.MembersErr
}

// DrainNode implements [connectors.Cluster].
func (f *Cluster) DrainNode(_ context.Context, node string, undo bool) (connectors.Membership, error) {
	state := "draining"
	if undo {
		state = "member"
	}
	return connectors.Membership{Node: node, State: state, Members: 3, Version: 2}, f.MembersErr
}

// RemoveNode implements [connectors.Cluster].
func (f *Cluster) RemoveNode(_ context.Context, node string, force bool) (connectors.Membership, error) {
	return connectors.Membership{Node: fmt.Sprint(node, " ", force), State: "leaving", Members: 3, Version: 3}, f.MembersErr
}

// Upgrade implements [connectors.Cluster].
func (f *Cluster) Upgrade(context.Context) (connectors.Upgraded, error) {
	return connectors.Upgraded{Before: 1, Level: 2}, f.MembersErr
}

// Erasures says that the second replica has done it only when it was asked to.
func (f *Cluster) Erasures(_ context.Context, now bool) ([]connectors.Erasure, error) {
	list := []connectors.Erasure{
		{Node: "n1", Replica: "n1.1", State: connectors.ErasureNone},
		{Node: "n2", Replica: "n2.1", Index: 7, Erased: state.Second, State: connectors.ErasurePending},
	}
	if now {
		list[1].State, list[1].Done = connectors.ErasureDone, 2*state.Second
	}
	return list, f.MembersErr
}
