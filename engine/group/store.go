package group

import (
	"context"
	"errors"

	"anabranch.dev/state"
)

// Store is a group's state on this node: what the core applies to, backed by a disk.
// Production uses state/pebblestate.
type Store interface {
	state.Store
	state.KeyLister
	// Run writes behind until ctx ends, then brings everything committed so
	// far to disk and returns.
	Run(ctx context.Context) error
	// Written returns the index up to which rows were handed to the disk. It is safe for any
	// goroutine.
	Written() uint64
	// View returns the whole store as it was after the last entry committed
	// before the call. It is safe for any goroutine.
	View(ctx context.Context) (state.Reader, error)
	// Browse is like View. Unless fresh, it shows what was last handed to the disk.
	Browse(ctx context.Context, fresh bool) (state.Browser, error)
	// ReportChanges has report called with the changed keys of some stages, once Browse shows them. It must precede Run.
	ReportChanges(stages []state.StageID, report func([]state.ChangedKeys))
	// ScanKeys reports the cell and table of every row on disk. It also works before Run.
	ScanKeys(fn func(state.CellID, state.TableID)) error
	// BeginCheckpoint starts copying the state as of the last committed index to dir, which
	// must not exist. No entry may be applied during the call. wait must be called; it returns
	// once the copy is on disk and does not block later entries.
	BeginCheckpoint(dir string) (wait func(ctx context.Context) (index uint64, err error), err error)
	// Scrub verifies all checksums and digests on disk; a rate of 0 is unlimited. A mismatch
	// wraps [state.ErrDamaged]. It needs Run.
	Scrub(ctx context.Context, bytesPerSecond int64) error
	// Sweep rewrites all files, so that no deleted row remains in them. It needs Run and
	// further entries. Swept describes the last sweep, also in a copy.
	Sweep(ctx context.Context) error
	Swept() state.Swept
	// Failed is closed when the disk has failed; Err then says why.
	Failed() <-chan struct{}
	Err() error
	// Close releases the files, after Run has returned.
	Close() error
}

// useCopy opens the copy of a state in dir, runs it while use runs, and closes it.
func useCopy(ctx context.Context, open func(dir string, copy bool) (Store, error), dir string, use func(Store) error) error {
	store, err := open(dir, true)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- store.Run(ctx) }()
	err = use(store)
	stop()
	return errors.Join(err, <-done, store.Close())
}
