package pebblestate

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"anabranch.dev/state"
)

// Sweep rewrites all sstables and the MANIFEST, so that no file holds anything deleted before
// the call. Otherwise deleted rows stay in old sstables until Pebble happens to compact them,
// and their first and last keys stay in the MANIFEST. It runs beside writes, and needs
// [Store.Run] and further commits to finish.
func (s *Store) Sweep(ctx context.Context) error {
	return s.runMaintenance(ctx, "sweep", s.rewriteFiles)
}

// sweptKey holds the last sweep. It sorts after all rows, so an sstable with it and
// [appliedKey] overlaps all others, and a compaction must rewrite them instead of moving them.
var sweptKey = []byte("swept")

// sweepPoll is how often a sweep checks whether old views and files are gone.
const sweepPoll = 50 * time.Millisecond

// Swept returns the last sweep of this store, or of the store it was copied from.
func (s *Store) Swept() state.Swept {
	if w := s.swept.Load(); w != nil {
		return *w
	}
	return state.Swept{}
}

func (s *Store) rewriteFiles(ctx context.Context) error {
	done := s.Swept()
	var old []string
	var from uint64
	if err := s.runAtBarrier(ctx, func() error { from = s.written.Load(); return nil }, nil); err != nil {
		return err
	}
	// The views must go first. A compaction beside them keeps the deleted rows, and might leave nothing to compact.
	if err := s.awaitViews(ctx); err != nil {
		return err
	}
	err := s.runAtBarrier(ctx, func() (err error) {
		// Two sstables, because a single one would only be moved. The second follows the listing: Pebble
		// may have compacted everything by itself, and then nothing else would replace the listed result.
		if err := s.writeSwept(done); err != nil {
			return err
		}
		old, err = listFiles(s.opts.FS, s.opts.Dir, isDataFile)
		if err != nil {
			return err
		}
		return s.writeSwept(done)
	}, nil)
	if err != nil {
		return err
	}
	if err := s.db.Compact(ctx, []byte{0}, []byte{0xff}, false); err != nil {
		return err
	}
	if err := s.awaitDeletion(ctx, old); err != nil {
		return err
	}
	return s.renewManifest(ctx, state.Swept{From: from})
}

// writeSwept stores a sweep's record in an sstable of its own. It runs in the writer.
func (s *Store) writeSwept(w state.Swept) error {
	b := s.db.NewBatch()
	value := binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(nil, w.From), w.To), uint64(w.At))
	err := cmp.Or(b.Set(appliedKey, binary.AppendUvarint(nil, s.written.Load()), nil), b.Set(sweptKey, value, nil))
	if err == nil {
		err = s.db.Apply(b, pebble.NoSync)
	}
	if err := cmp.Or(err, b.Close()); err != nil {
		return err
	}
	s.writer.inserted++
	return s.writer.flushAndWait()
}

func (s *Store) readSwept() error {
	return readValue(s.db, sweptKey, func(value []byte) error {
		var n [3]uint64
		rest := value
		for i := range n {
			size := 0
			if n[i], size = binary.Uvarint(rest); size <= 0 {
				return fmt.Errorf("%w: %s is %x", state.ErrDamaged, sweptKey, value)
			}
			rest = rest[size:]
		}
		s.swept.Store(&state.Swept{From: n[0], To: n[1], At: state.Time(n[2])})
		return nil
	})
}

// awaitViews waits until the views that are open now are closed: they keep deleted rows alive.
func (s *Store) awaitViews(ctx context.Context) error {
	s.mu.Lock()
	open := slices.Collect(maps.Keys(s.views))
	s.mu.Unlock()
	return s.pollUntil(ctx, func() (bool, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		return !slices.ContainsFunc(open, func(v *view) bool { _, ok := s.views[v]; return ok }), nil
	})
}

// awaitDeletion waits until files are deleted. Open iterators pin them, so it asks the apply
// goroutine to close its own at the next commit.
func (s *Store) awaitDeletion(ctx context.Context, files []string) error {
	s.disk.renew.Store(true)
	return s.pollUntil(ctx, func() (bool, error) {
		present, err := listFiles(s.opts.FS, s.opts.Dir, isDataFile)
		return !slices.ContainsFunc(files, func(name string) bool { return slices.Contains(present, name) }), err
	})
}

// renewManifest writes until Pebble has begun a new MANIFEST, deletes the older ones, of which
// Pebble would keep one, and records the sweep.
func (s *Store) renewManifest(ctx context.Context, w state.Swept) error {
	old, err := listFiles(s.opts.FS, s.opts.Dir, isManifestFile)
	if err != nil {
		return err
	}
	return s.pollUntil(ctx, func() (bool, error) {
		var renewed bool
		err := s.runAtBarrier(ctx, func() error {
			for range manifestBytes / 64 { // every edit takes more than 64 bytes
				if err := s.writeSwept(s.Swept()); err != nil {
					return err
				}
				now, err := listFiles(s.opts.FS, s.opts.Dir, isManifestFile)
				if err != nil {
					return err
				}
				// Names do not sort by age once their numbers gain a digit.
				if renewed = slices.ContainsFunc(now, func(name string) bool { return !slices.Contains(old, name) }); renewed {
					// A compaction may have created it without moving Pebble's marker yet. One more write waits for that.
					if err := s.writeSwept(s.Swept()); err != nil {
						return err
					}
					return s.endSweep(old, w)
				}
			}
			return nil
		}, nil)
		return err == nil && renewed, err // after an error the task may still be running
	})
}

// endSweep deletes the old MANIFESTs and records the sweep. It runs in the writer.
func (s *Store) endSweep(old []string, w state.Swept) error {
	for _, name := range old {
		if err := s.opts.FS.Remove(s.opts.FS.PathJoin(s.opts.Dir, name)); err != nil && !isNotExist(err) {
			return err
		}
	}
	w.To, w.At = s.written.Load(), state.TimeOf(time.Now())
	if err := s.writeSwept(w); err != nil {
		return err
	}
	s.swept.Store(&w)
	return nil
}

// pollUntil calls done until it returns true, the store stops or ctx ends.
func (s *Store) pollUntil(ctx context.Context, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-time.After(sweepPoll):
		case <-ctx.Done():
			return ctx.Err()
		case <-s.failed:
			return s.failure
		case <-s.stopped:
			return state.ErrClosed
		}
	}
}
