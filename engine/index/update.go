package index

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// update is the keys that must be read again.
type update struct {
	rebuild map[int]bool // groups
	whole   map[stageShard]bool
	keys    map[stageShard][]byte // as in [state.ChangedKeys]
	bytes   int64                 // of keys
	awaited bool
	done    chan struct{}
}

type stageShard struct {
	stage state.StageID
	shard state.Shard
}

func newUpdate() *update {
	return &update{rebuild: map[int]bool{}, whole: map[stageShard]bool{}, keys: map[stageShard][]byte{}, done: make(chan struct{})}
}

const (
	// updateRest leaves an update about 3 % of a processor, while the node is deciding and nobody waits for a page.
	updateRest = 6 * time.Millisecond
	// longestRest keeps that share after a step of 2 ms, such as copying the shelves of an SKU in thousands of stores.
	longestRest = 10 * updateRest
	// viewLifetime bounds how long an update keeps deleted rows on disk.
	viewLifetime = 5 * time.Second
	// seekCost is how many keys a scan passes in the time of one seek. Many changed keys are found by a scan.
	seekCost, minScannedKeys = 10, 16
	// retryPause is the wait for a replica that is being opened or replaced.
	retryPause = 100 * time.Millisecond
	// restartPause leaves the processors to a restarted node's log and backlog, before all its rows are read.
	restartPause = 30 * time.Second
)

// updater is the state of [Index.Run].
type updater struct {
	*Index
	throttle *view.Throttle
	moves    []uint64  // by shard, when it was last read
	groups   []int     // that were last read
	fresh    []builder // by source of the stage that is being read
}

// Run keeps the index current until ctx ends.
func (x *Index) Run(ctx context.Context) {
	w := &updater{Index: x, throttle: view.NewThrottle(x.cfg.Applied), moves: make([]uint64, x.cfg.Shards)}
	if x.restarted.Load() {
		x.pauseAfterRestart(ctx)
	}
	for !x.isOff() && w.awaitWork(ctx) {
		x.mu.Lock()
		u := x.next
		x.next = newUpdate()
		x.hurried.Store(u.awaited)
		x.mu.Unlock()
		if !w.applyUpdate(ctx, u) {
			return
		}
		x.mu.Lock()
		x.unbuilt = maps.Clone(x.next.rebuild)
		x.mu.Unlock()
		close(u.done)
	}
}

// pauseAfterRestart waits for restartPause, or until somebody asks for a page.
func (x *Index) pauseAfterRestart(ctx context.Context) {
	defer x.wakeUpdater() // The signals that were taken here still mean work.
	over := time.After(restartPause)
	for !x.hurried.Load() {
		select {
		case <-ctx.Done():
			return
		case <-over:
			return
		case <-x.wake:
		}
	}
}

// awaitWork waits until rows have changed, or a group has come or left. It returns false if ctx has ended.
func (w *updater) awaitWork(ctx context.Context) bool {
	for change := w.cfg.NextChange(); ctx.Err() == nil && slices.Equal(w.groups, w.cfg.Groups()); change = w.cfg.NextChange() {
		select {
		case <-ctx.Done():
		case <-change:
		case <-w.wake:
			return true
		}
	}
	return ctx.Err() == nil
}

// applyUpdate tries again after an error, such as that of a replica that is being replaced. It returns false if ctx has ended.
func (w *updater) applyUpdate(ctx context.Context, u *update) bool {
	failures := 0
	for w.shards.Store(0); w.shards.Load() < int64(w.cfg.Shards); {
		if err := w.updateShards(ctx, u); err != nil {
			w.failure.Store(&err)
			if failures++; failures == int(time.Minute/retryPause) {
				w.cfg.Log.Warn("lists have not been updated for a minute; retrying", "error", err)
			}
			if !wait.Sleep(ctx, retryPause) {
				return false
			}
		}
	}
	return true
}

// updateShards reads the next shards, for as long as one view may stay open.
func (w *updater) updateShards(ctx context.Context, u *update) (err error) {
	groups := w.cfg.Groups()
	v, err := w.cfg.OpenView(ctx, connectors.Stale, groups)
	if err != nil {
		return err
	}
	if w.shards.Load() == 0 {
		w.groups = groups
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	for opened := time.Now(); w.shards.Load() < int64(w.cfg.Shards) && time.Since(opened) < viewLifetime; w.shards.Add(1) {
		shard := state.Shard(w.shards.Load())
		if !v.HasShard(shard) {
			w.dropShard(shard)
			continue
		}
		for _, s := range w.stages {
			at := stageShard{s.ID, shard}
			whole := !w.indexed[shard] || u.rebuild[v.GroupOf(shard)] || u.whole[at] || v.CountMoves(shard) != w.moves[shard]
			if keys := s.listOutdated(shard, u.keys[at], v.LogTimeOf(shard)); whole || len(keys) > 0 {
				if err := w.updateSegments(ctx, v, s, shard, keys, whole || s.sources[0].segments[shard].err != nil); err != nil {
					return err
				}
			}
		}
		w.moves[shard] = v.CountMoves(shard)
		w.setIndexed(shard, true)
		w.failure.Store(nil)
		w.dropOldest()
	}
	return nil
}

func (w *updater) setIndexed(shard state.Shard, indexed bool) {
	if w.indexed[shard] != indexed {
		w.items.Lock()
		defer w.items.Unlock()
		w.indexed[shard] = indexed
	}
}

// dropShard forgets a shard that is not on this node.
func (w *updater) dropShard(shard state.Shard) {
	w.setIndexed(shard, false)
	for _, s := range w.stages {
		for _, src := range s.sources {
			if src.segments[shard].countBytes() > 0 {
				w.editSegment(src, shard, func(g *segment) {
					clear(g.records) // erasures no longer reach them
					*g = segment{}
				})
			}
		}
	}
}

// listOutdated returns the keys that have changed or have asked to be read again by now, sorted.
func (s *stage) listOutdated(shard state.Shard, changed []byte, now state.Time) (keys []string) {
	if len(changed) > 0 {
		keys = strings.Split(string(changed[:len(changed)-1]), "\x00")
	}
	for _, src := range s.sources {
		keys = src.segments[shard].appendDue(keys, now)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// updateSegments replaces the items of some keys, or of a whole shard. An operator's fault is kept for the
// readers of its lists, and holds up no other list.
func (w *updater) updateSegments(ctx context.Context, v *view.View, s *stage, shard state.Shard, keys []string, whole bool) (err error) {
	w.fresh = w.fresh[:0]
	for _, src := range s.sources {
		b := builder{since: src.list.since, rest: w.rest}
		if !whole {
			b.known = src.segments[shard].editions
		}
		w.fresh = append(w.fresh, b)
	}
	readItems := func(r operators.Reader) error {
		for i, src := range s.sources {
			w.fresh[i].readKey(r, src.read)
		}
		w.rest()
		return ctx.Err()
	}
	if whole || len(keys) >= minScannedKeys && len(keys)*seekCost > s.mostKeys[shard] {
		s.mostKeys[shard] = 0
		err = v.ScanShard(s.Name, shard, func(r operators.Reader) error {
			s.mostKeys[shard]++
			if _, changed := slices.BinarySearch(keys, r.Key()); changed || whole {
				return readItems(r)
			}
			w.rest()
			return ctx.Err()
		})
	} else {
		s.mostKeys[shard] += len(keys)
		for i := 0; err == nil && i < len(keys); i++ {
			err = v.ReadKey(s.Name, keys[i], readItems)
		}
	}
	if errors.Is(err, connectors.ErrUnavailable) || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	for i, src := range s.sources {
		w.editSegment(src, shard, func(g *segment) {
			if whole || err != nil {
				*g = segment{err: err}
			}
			g.replaceKeys(keys, &w.fresh[i])
		})
	}
	clear(w.fresh)
	return nil
}

func (w *updater) rest() {
	if w.hurried.Load() {
		w.throttle.RestIfDue(0, 0)
	} else {
		w.throttle.RestIfDue(updateRest, longestRest)
	}
}

func (w *updater) editSegment(src *source, shard state.Shard, edit func(*segment)) {
	defer w.rest()
	w.items.Lock()
	defer w.items.Unlock()
	g := &src.segments[shard]
	before := g.countBytes()
	edit(g)
	src.list.bytes += g.countBytes() - before
	w.bytes.Add(g.countBytes() - before)
}

// dropOldest takes the oldest eighth from the largest list, until the items fit.
func (w *updater) dropOldest() {
	for w.bytes.Load() > w.cfg.MaxBytes-w.cfg.MaxBytes/changedShare {
		var largest *list
		for _, l := range w.lists {
			if largest == nil || l.weighBytes() > largest.weighBytes() {
				largest = l
			}
		}
		times := largest.sampleTimes()
		w.items.Lock()
		largest.since = max(times[len(times)/8]+1, 1)
		w.items.Unlock()
		for _, src := range largest.sources {
			for shard := range src.segments {
				w.editSegment(src, state.Shard(shard), func(g *segment) {
					g.deleteEntries(func(e *entry) bool { return e.time < largest.since })
					g.compact()
				})
			}
		}
	}
}

// weighBytes spares catalogues, whose old items are as useful as their new ones.
func (l *list) weighBytes() int64 {
	if l.byID {
		return l.bytes / 4
	}
	return l.bytes
}

// sampleTimes returns the times of about a thousand items and at least one of each segment, sorted.
func (l *list) sampleTimes() (times []state.Time) {
	step := int(l.bytes>>16) + 1
	for _, src := range l.sources {
		for _, g := range src.segments {
			for i := min(step, len(g.entries)) / 2; i < len(g.entries); i += step {
				times = append(times, g.entries[i].time)
			}
		}
	}
	slices.Sort(times)
	return times
}
