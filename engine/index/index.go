// Package index finds the items of a plan's lists on one node. It is derived from the stored rows: it is in
// no log, digest or file, and is built again at each start. It holds only each item's key, id, time and
// hashes of its tags. A page reads the items themselves from the rows, so it never shows what was deleted or erased.
//
// The stores' writers name the keys that they have changed, and one goroutine, [Index.Run], reads those again. The
// goroutines that apply entries do nothing for it. When its memory is full, the largest list loses its oldest items.
//
// A node indexes only the groups that it holds. A page is merged from the parts that nodes read of their groups.
//
// Start at [Index.Run], [Index.ReadPart] and [Index.MergeParts].
package index

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Config of an index. All fields are required.
type Config struct {
	Plan       *topology.Plan
	Codec      state.Codec
	Shards     int
	MaxBytes   int64
	OpenView   func(ctx context.Context, c connectors.Consistency, groups []int) (*view.View, error)
	Groups     func() []int           // that the node has replicas of now
	NextChange func() <-chan struct{} // is closed when those may have changed
	Applied    func() uint64          // grows whenever the node applies an entry
	Log        *slog.Logger
}

// Index is safe for any goroutine.
type Index struct {
	cfg    Config
	lists  map[string]*list
	stages []*stage

	items   sync.RWMutex // guards the lists, their segments and indexed. Only Run writes them
	indexed []bool       // by shard: the segments have its items
	bytes   atomic.Int64

	mu      sync.Mutex   // guards what follows
	next    *update      // gathers changes until Run takes it
	unbuilt map[int]bool // groups of which not every key has been read since their store was opened

	restarted atomic.Bool // a store had rows when it was opened

	wake    chan struct{}
	hurried atomic.Bool  // somebody waits for an update
	shards  atomic.Int64 // that the running update has finished

	failure atomic.Pointer[error] // why the running update must try again, or nil
}

// list is the items of one name, of all stages.
type list struct {
	byID    bool
	newItem func() state.Visitable
	sources []*source
	since   state.Time // older items were dropped
	bytes   int64
}

// source is one stage's part of a list.
type source struct {
	list     *list
	stage    string
	read     func(operators.Reader, operators.Listing)
	segments []segment // by shard
}

// stage is a stage that has lists.
type stage struct {
	*topology.Stage
	mostKeys []int // that each shard can have
	sources  []*source
}

// New returns an empty index.
func New(cfg Config) *Index {
	x := &Index{cfg: cfg, lists: map[string]*list{}, indexed: make([]bool, cfg.Shards), unbuilt: map[int]bool{},
		next: newUpdate(), wake: make(chan struct{}, 1)}
	for _, s := range cfg.Plan.Stages {
		lister, ok := s.Operator.(operators.Lister)
		if !ok {
			continue
		}
		listed := &stage{Stage: s, mostKeys: make([]int, cfg.Shards)}
		for _, declared := range lister.Lists() {
			if x.lists[declared.Name] == nil {
				x.lists[declared.Name] = &list{byID: declared.ByID, newItem: declared.NewItem}
			}
			src := &source{x.lists[declared.Name], s.Name, declared.Read, make([]segment, cfg.Shards)}
			src.list.sources, listed.sources = append(src.list.sources, src), append(listed.sources, src)
		}
		x.stages = append(x.stages, listed)
	}
	return x
}

// Store is what an index needs of a group's store.
type Store interface {
	ReportChanges(stages []state.StageID, report func([]state.ChangedKeys))
	Written() uint64
}

// FollowStore is called with each store before it runs. Its rows are unknown, so all keys of its group are read again.
func (x *Index) FollowStore(group int, s Store) {
	if x.isOff() {
		return
	}
	if s.Written() > 0 {
		x.restarted.Store(true)
	}
	var ids []state.StageID
	for _, s := range x.stages {
		ids = append(ids, s.ID)
	}
	s.ReportChanges(ids, func(changes []state.ChangedKeys) { x.noteChanges(group, changes) })
	x.mu.Lock()
	defer x.mu.Unlock()
	x.next.rebuild[group], x.unbuilt[group] = true, true
	x.wakeUpdater()
}

func (x *Index) isOff() bool { return x.cfg.MaxBytes <= 0 || len(x.stages) == 0 }

// changedShare is the share of the memory that is kept for changed keys. Beyond it, their shards are read whole.
const changedShare = 8

func (x *Index) noteChanges(group int, changes []state.ChangedKeys) {
	x.mu.Lock()
	defer x.mu.Unlock()
	u := x.next
	for _, c := range changes {
		switch at := (stageShard{c.Stage, c.Shard}); {
		case u.rebuild[group] || u.whole[at]:
		case u.bytes+int64(len(c.Keys)) > x.cfg.MaxBytes/changedShare:
			u.whole[at], u.bytes = true, u.bytes-int64(len(u.keys[at]))
			delete(u.keys, at)
		default:
			u.keys[at], u.bytes = append(u.keys[at], c.Keys...), u.bytes+int64(len(c.Keys))
		}
	}
	x.wakeUpdater()
}

func (x *Index) wakeUpdater() {
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

// awaitChanges waits until the index has what a consistency demands of some groups.
func (x *Index) awaitChanges(ctx context.Context, c connectors.Consistency, groups []int) error {
	if c != connectors.Stale {
		v, err := x.cfg.OpenView(ctx, c, groups) // the stores write what they have, and report it
		if err != nil {
			return err
		}
		if err := v.Close(); err != nil {
			return err
		}
	}
	x.mu.Lock()
	u, waits := x.next, c != connectors.Stale || slices.ContainsFunc(groups, func(id int) bool { return x.unbuilt[id] })
	if waits {
		u.awaited = true
		x.hurried.Store(true)
		x.wakeUpdater()
	}
	x.mu.Unlock()
	if !waits {
		return nil
	}
	select {
	case <-u.done:
		return nil
	case <-ctx.Done():
		if cause := x.failure.Load(); cause != nil {
			return fmt.Errorf("%w: this node can't update its list index: %w", connectors.ErrUnavailable, *cause)
		}
		return fmt.Errorf("%w: this node is updating its list index, and has read %d of %d shards",
			connectors.ErrUnavailable, x.shards.Load(), x.cfg.Shards)
	}
}

// Bytes returns the memory that the items take.
func (x *Index) Bytes() int64 { return x.bytes.Load() }
