package replica

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Set gives access to this node's replica of each group. The slots are fixed, but a slot
// may be empty and its replica may be replaced at any time: look it up for each use.
type Set struct {
	cfg   *config.Config
	slots []*Slot // by group
	// knownLevel is a feature level known to be in force in a cluster with a layout, where this
	// node may have no replica to tell it; else 0.
	knownLevel atomic.Uint64
	// rememberedLevel stands in for the level of suspended replicas.
	rememberedLevel atomic.Uint64
}

// NewSet returns a set with an empty slot for each group.
func NewSet(cfg *config.Config, dir *datadir.Directory) *Set {
	rs := &Set{cfg: cfg}
	for id := range cfg.Groups {
		rs.slots = append(rs.slots, &Slot{id: id, dir: dir})
	}
	return rs
}

// Slots returns the slots of all groups, by group. The slice must not be modified.
func (rs *Set) Slots() []*Slot { return rs.slots }

// Group returns this node's replica of a group, or nil if there is none now.
func (rs *Set) Group(id int) *group.Group { return rs.slots[id].Group() }

// ListHeldSlots yields the slots of the groups that live on this node, whether their replicas run or not.
func (rs *Set) ListHeldSlots() iter.Seq[*Slot] {
	return func(yield func(*Slot) bool) {
		for _, s := range rs.slots {
			if !s.LoadRecord().Vacant && !yield(s) {
				return
			}
		}
	}
}

// All yields the open replicas with the numbers of their groups.
func (rs *Set) All() iter.Seq2[int, *group.Group] {
	return func(yield func(int, *group.Group) bool) {
		for id, s := range rs.slots {
			if g := s.Group(); g != nil && !yield(id, g) {
				return
			}
		}
	}
}

// HasSuspended reports whether a replica is closed because the disk is full.
func (rs *Set) HasSuspended() bool {
	return slices.ContainsFunc(rs.slots, func(s *Slot) bool { return s.LoadState().Suspended })
}

// HotMemory returns the part of the memory for rows that the groups on this node may fill. A node without groups counts one.
func (rs *Set) HotMemory() int64 {
	held := len(slices.Collect(rs.ListHeldSlots()))
	return rs.cfg.HotMemory / int64(rs.cfg.Groups) * int64(max(held, 1))
}

// CheckGroup returns [connectors.ErrNotFound] if the cluster has no such group.
func (rs *Set) CheckGroup(id int) error {
	if id < 0 || id >= rs.cfg.Groups {
		return fmt.Errorf("%w: group %d", connectors.ErrNotFound, id)
	}
	return nil
}

// RequireGroup returns the replica that a request names. If its slot is empty, the error wraps
// absent.
func (rs *Set) RequireGroup(id uint64, absent error) (*group.Group, error) {
	if err := rs.CheckGroup(int(id)); err != nil {
		return nil, err
	}
	g := rs.Group(int(id))
	if g == nil {
		return nil, fmt.Errorf("%w: group %d does not run on node %s", absent, id, rs.cfg.ID)
	}
	return g, nil
}

// ErrNotLeader means that another node leads the group, or none does. Nothing was done.
var ErrNotLeader = fmt.Errorf("%w: this node does not lead the group", connectors.ErrUnavailable)

// WithLeader calls fn with this node's replica of a group if it leads. Errors that mean
// "nothing was done" become ErrNotLeader, so that the router tries again.
func (rs *Set) WithLeader(id int, fn func(g *group.Group) error) error {
	if err := rs.CheckGroup(id); err != nil {
		return err
	}
	g := rs.Group(id)
	switch {
	case g == nil || g.Err() != nil:
		return ErrNotLeader
	case g.Halted():
		return fmt.Errorf("%w: group %d is halted", connectors.ErrUnavailable, id)
	case !g.Leading():
		return ErrNotLeader
	}
	err := fn(g)
	if errors.Is(err, connectors.ErrCatchingUp) { // it has waited already
		return err
	}
	if errors.Is(err, group.ErrReadOnly) { // another leader would say the same
		return err
	}
	if errors.Is(err, connectors.ErrUnavailable) || errors.Is(err, group.ErrNotLeader) || errors.Is(err, state.ErrClosed) {
		return fmt.Errorf("%w: %w", ErrNotLeader, err)
	}
	return err
}

// LearnLevel records that the cluster has a layout, and that a feature level is in force.
func (rs *Set) LearnLevel(level uint64) {
	raiseLevel(&rs.knownLevel, min(max(level, feature.ReplicaLayout), rs.cfg.MaxLevel))
}

// RememberLevel records that a feature level is in force, for the time in which no replica is open to tell it.
func (rs *Set) RememberLevel(level uint64) {
	raiseLevel(&rs.rememberedLevel, min(level, rs.cfg.MaxLevel))
}

func raiseLevel(stored *atomic.Uint64, level uint64) {
	for known := stored.Load(); known < level && !stored.CompareAndSwap(known, level); {
		known = stored.Load()
	}
}

// HighestLevel returns the highest feature level that this node knows to be in force.
func (rs *Set) HighestLevel() uint64 {
	level := max(core.FirstLevel, rs.knownLevel.Load(), rs.rememberedLevel.Load())
	for _, g := range rs.All() {
		level = max(level, g.Level())
	}
	return level
}

// LowestLevel returns the lowest feature level that a replica here has applied.
func (rs *Set) LowestLevel() uint64 {
	level := uint64(0)
	for _, g := range rs.All() {
		if l := g.Level(); level == 0 || l < level {
			level = l
		}
	}
	known := rs.knownLevel.Load()
	if level != 0 { // an arriving replica may be behind, but a layout implies its level
		known = min(known, feature.ReplicaLayout)
	} else {
		level = rs.rememberedLevel.Load()
	}
	return max(level, core.FirstLevel, known)
}

// MemberReplicas returns the replica ids in a group's Raft configuration, and its index.
func MemberReplicas(g *group.Group) (ids []string, index uint64) {
	members, index := g.Members()
	for _, m := range members {
		ids = append(ids, m.Replica)
	}
	return ids, index
}
