package node

import (
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// replicas gives access to this node's replica of each group. The slots are fixed, but a slot
// may be empty and its replica may be replaced at any time: look it up for each use.
type replicas struct {
	cfg   *Config
	slots []*slot // by group
	// knownLevel is a feature level known to be in force in a cluster with a layout, where this
	// node may have no replica to tell it; else 0.
	knownLevel atomic.Uint64
}

func newReplicas(cfg *Config, dir *directory) *replicas {
	rs := &replicas{cfg: cfg}
	for id := range cfg.Groups {
		rs.slots = append(rs.slots, &slot{id: id, dir: dir})
	}
	return rs
}

// group returns this node's replica of a group, or nil if there is none now.
func (rs *replicas) group(id int) *group.Group { return rs.slots[id].group() }

// listHeldSlots yields the slots of the groups that live on this node, whether their replicas run or not.
func (rs *replicas) listHeldSlots() iter.Seq[*slot] {
	return func(yield func(*slot) bool) {
		for _, s := range rs.slots {
			if !s.loadRecord().Vacant && !yield(s) {
				return
			}
		}
	}
}

// all yields the open replicas with the numbers of their groups.
func (rs *replicas) all() iter.Seq2[int, *group.Group] {
	return func(yield func(int, *group.Group) bool) {
		for id, s := range rs.slots {
			if g := s.group(); g != nil && !yield(id, g) {
				return
			}
		}
	}
}

func (rs *replicas) checkGroup(id int) error {
	if id < 0 || id >= rs.cfg.Groups {
		return fmt.Errorf("%w: group %d", connectors.ErrNotFound, id)
	}
	return nil
}

// requireGroup returns the replica that a request names. If its slot is empty, the error wraps
// absent.
func (rs *replicas) requireGroup(id uint64, absent error) (*group.Group, error) {
	if err := rs.checkGroup(int(id)); err != nil {
		return nil, err
	}
	g := rs.group(int(id))
	if g == nil {
		return nil, fmt.Errorf("%w: group %d does not run on node %s", absent, id, rs.cfg.ID)
	}
	return g, nil
}

// errNotLeader means that another node leads the group, or none does. Nothing was done.
var errNotLeader = fmt.Errorf("%w: this node does not lead the group", connectors.ErrUnavailable)

// withLeader calls fn with this node's replica of a group if it leads. Errors that mean
// "nothing was done" become errNotLeader, so that the router tries again.
func (rs *replicas) withLeader(id int, fn func(g *group.Group) error) error {
	if err := rs.checkGroup(id); err != nil {
		return err
	}
	g := rs.group(id)
	switch {
	case g == nil || g.Err() != nil:
		return errNotLeader
	case g.Halted():
		return fmt.Errorf("%w: group %d is halted", connectors.ErrUnavailable, id)
	case !g.Leading():
		return errNotLeader
	}
	err := fn(g)
	if errors.Is(err, connectors.ErrCatchingUp) { // it has waited already
		return err
	}
	if errors.Is(err, connectors.ErrUnavailable) || errors.Is(err, group.ErrNotLeader) || errors.Is(err, state.ErrClosed) {
		return fmt.Errorf("%w: %w", errNotLeader, err)
	}
	return err
}

// learnLevel records that the cluster has a layout, and that a feature level is in force.
func (rs *replicas) learnLevel(level uint64) {
	level = min(max(level, feature.ReplicaLayout), rs.cfg.maxLevel)
	for known := rs.knownLevel.Load(); known < level && !rs.knownLevel.CompareAndSwap(known, level); {
		known = rs.knownLevel.Load()
	}
}

// highestLevel returns the highest feature level that this node knows to be in force.
func (rs *replicas) highestLevel() uint64 {
	level := max(core.FirstLevel, rs.knownLevel.Load())
	for _, g := range rs.all() {
		level = max(level, g.Level())
	}
	return level
}

// lowestLevel returns the lowest feature level that a replica here has applied.
func (rs *replicas) lowestLevel() uint64 {
	level := uint64(0)
	for _, g := range rs.all() {
		if l := g.Level(); level == 0 || l < level {
			level = l
		}
	}
	known := rs.knownLevel.Load()
	if level != 0 { // an arriving replica may be behind, but a layout implies its level
		known = min(known, feature.ReplicaLayout)
	}
	return max(level, core.FirstLevel, known)
}

// memberReplicas returns the replica ids in a group's Raft configuration, and its index.
func memberReplicas(g *group.Group) (ids []string, index uint64) {
	members, index := g.Members()
	for _, m := range members {
		ids = append(ids, m.Replica)
	}
	return ids, index
}

func replicaID(node string, generation uint64) string { return fmt.Sprintf("%s.%d", node, generation) }

// generationOf returns the generation in a replica id, or 0 if it has none.
func generationOf(replica string) (generation uint64) {
	if _, err := fmt.Sscanf(replica[strings.LastIndexByte(replica, '.')+1:], "%d", &generation); err != nil {
		return 0
	}
	return generation
}
