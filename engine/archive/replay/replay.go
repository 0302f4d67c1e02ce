package replay

import (
	"errors"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Group is one group of a snapshot.
type Group struct {
	Config core.Config // with the snapshot's incarnation
	Store  state.Store
	// View opens a reader of the store as of its last commit.
	View func() (state.Reader, error)
	// Index is that of the snapshot in the group's log. It may be ahead of the store's, since Raft has entries of its own.
	Index uint64
}

// Replay holds the cores of all groups. It is not safe for concurrent use.
type Replay struct {
	// OnApplied, if set, sees the output of each entry of [Replay.ApplyLogs].
	OnApplied func(group int, out *core.Output)

	groups  groups
	lanes   map[lane]bool // those that the applied entries name
	last    stamp         // of the applied entry with the latest moment
	walked  []*cursor     // by group, during WalkLogs
	entries int
	digests int
}

// group is a [Group] with its core.
type group struct {
	Group
	core    *core.Core
	read    uint64 // the last entry that was taken from its log
	applied uint64 // the same, without the entries that a halt holds
}

type groups []*group

// New opens the cores of a snapshot's groups, which must be in order. The caller keeps the stores, and closes them.
func New(snapshot []Group) (r *Replay, err error) {
	defer CatchFault(&err)
	if len(snapshot) == 0 {
		return nil, errors.New("the snapshot has no groups")
	}
	r = &Replay{lanes: map[lane]bool{}}
	for id, part := range snapshot {
		if part.Config.Group != id || part.Config.Groups != len(snapshot) {
			return nil, fmt.Errorf("the snapshot's groups are incomplete or out of order: "+
				"part %d of %d is configured as group %d of %d",
				id, len(snapshot), part.Config.Group, part.Config.Groups)
		}
		if err := r.addGroup(part); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func (r *Replay) addGroup(part Group) error {
	index := max(part.Index, part.Store.Applied())
	g := &group{Group: part, read: index, applied: index}
	r.groups = append(r.groups, g)
	return g.openCore()
}

// Core returns a group's core, for reading. [Replay.Continue] replaces it.
func (r *Replay) Core(group int) *core.Core { return r.groups[group].core }

func (g *group) openCore() (err error) {
	g.core, err = core.New(g.Config, g.Store)
	if err != nil {
		return fmt.Errorf("group %d: %w", g.Config.Group, err)
	}
	return nil
}

func (g *group) readStore(read func(state.Reader) error) error {
	view, err := g.View()
	if err != nil {
		return fmt.Errorf("group %d: %w", g.Config.Group, err)
	}
	return errors.Join(read(view), view.Close())
}

// findPlacement returns the newest placement of a shard that any group knows.
func (gs groups) findPlacement(s state.Shard) core.Placement {
	newest := gs[0].core.Causes().PlacementOf(s)
	for _, g := range gs[1:] {
		if p := g.core.Causes().PlacementOf(s); p.Version > newest.Version {
			newest = p
		}
	}
	return newest
}

func (gs groups) findOwner(s state.Shard) *group { return gs[gs.findPlacement(s).Group] }

// countShards counts the group shards too.
func (gs groups) countShards() uint64 { return uint64(gs[0].Config.Shards + gs[0].Config.Groups) }

// listRead returns the last entry that was taken from each log.
func (gs groups) listRead() (indexes []uint64) {
	for _, g := range gs {
		indexes = append(indexes, g.read)
	}
	return indexes
}

// CatchFault turns a fault of a store or core into an error. It must be deferred.
func CatchFault(err *error) {
	switch cause := recover().(type) {
	case nil:
	case *state.Fault:
		*err = cause
	default:
		panic(cause)
	}
}
