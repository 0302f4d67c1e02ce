package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/reclaim"
	"anabranch.dev/state"
)

// scrubber verifies the state and the newest snapshot in the background, so that a bad block is
// found while other replicas still have a good one. A bad state stops the replica as damaged;
// a bad snapshot of a good state is replaced.
type scrubber struct {
	cfg         *Config
	failure     *failure
	storage     *storage
	replica     *replica
	snapshotter *snapshotter

	mu sync.Mutex // held during a scrub, and by the eraser during a sweep
}

const (
	scrubFirst = 30 * time.Second // after the start, and after an incomplete scrub
	scrubEvery = 24 * time.Hour
	scrubRate  = 32 << 20 // bytes a second
)

func (s *scrubber) scrubPeriodically(ctx context.Context) {
	for delay := s.cfg.scrubFirst; s.failure.sleepFor(ctx, delay) == nil; {
		delay = s.cfg.scrubFirst
		if s.scrubAll(ctx, scrubRate) {
			delay = scrubEvery
		}
	}
}

// scrubOnFailedInstall scrubs when a follower could not install a snapshot, since the fault may
// be the sender's. It does so once per snapshot.
func (s *scrubber) scrubOnFailedInstall(ctx context.Context, failed <-chan struct{}) {
	var checked uint64
	for range receiveAll(ctx, s.failure, failed) {
		if newest := s.storage.snapshotIndex(); newest != checked {
			checked = newest
			s.scrubAll(ctx, scrubRate)
		}
	}
}

// scrubAll scrubs the state and the newest snapshot, and reports whether it came to a result.
func (s *scrubber) scrubAll(ctx context.Context, bytesPerSecond int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	store := s.replica.currentStore()
	if store == nil {
		return false // a snapshot is being installed
	}
	err := store.Scrub(ctx, bytesPerSecond)
	if errors.Is(err, state.ErrDamaged) {
		s.failure.stopReplica("scrub", fmt.Errorf("state: %w", err))
		return true
	}
	if err == nil {
		if err = s.scrubSnapshot(ctx, bytesPerSecond); errors.Is(err, state.ErrDamaged) {
			s.cfg.Metrics.CountFault("snapshot")
			s.cfg.Log.Error("snapshot is corrupt; taking a new snapshot", "err", err)
			err = s.snapshotter.replaceSnapshot(ctx)
		}
	}
	// The store may have been replaced meanwhile. If it has failed, it reports that itself.
	s.failure.warnUnlessStopping(ctx, "background check of the state did not finish", err)
	return err == nil
}

// scrubSnapshot scrubs a hard-linked copy of the newest snapshot.
func (s *scrubber) scrubSnapshot(ctx context.Context, bytesPerSecond int64) (err error) {
	if s.storage.snapshotIndex() == 0 {
		return nil
	}
	dir := s.storage.pathOf(recheckDir)
	if err := faultdisk.RemoveAll(dir); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, reclaim.Remove(dir, faultdisk.RemoveAll)) }()
	if err := s.storage.snapshots.ExtractNewest(dir); err != nil {
		return err
	}
	return s.scrubCopy(ctx, dir, bytesPerSecond)
}

func (s *scrubber) scrubCopy(ctx context.Context, dir string, bytesPerSecond int64) error {
	return useCopy(ctx, s.cfg.OpenStore, dir, func(store Store) error { return store.Scrub(ctx, bytesPerSecond) })
}
