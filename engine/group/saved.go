package group

import (
	"context"
	"errors"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// ReadSaved opens the copy of a saved state in dir, and calls read with its core and a view of its rows.
// It refuses a state that [MakeSeed] would refuse. read must apply nothing.
func ReadSaved(ctx context.Context, cfg core.Config, open func(dir string, copy bool) (Store, error), dir string, read func(*core.Core, state.Reader) error) error {
	return UseSaved(cfg, open, dir, func(c *core.Core, store Store) (err error) {
		rows, err := store.View(ctx)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, rows.Close()) }()
		return read(c, interruptible{rows, ctx})
	})
}

// UseSaved is like [ReadSaved], but use may change the state. What it has committed is in dir afterwards.
func UseSaved(cfg core.Config, open func(dir string, copy bool) (Store, error), dir string, use func(*core.Core, Store) error) error {
	return useCopy(context.Background(), open, dir, func(store Store) (err error) {
		defer func() {
			if r := recover(); r != nil { // the store panics on a fault
				err = panicToError(store.Applied(), r)
			}
		}()
		c, err := core.New(cfg, store)
		if err != nil {
			return err
		}
		if err := refuseUnknownRows(store, &cfg, nil); err != nil {
			return err
		}
		return use(c, store)
	})
}

// CheckpointSaved makes the files of a backup from the state in dir. With sweep, they hold no deleted row.
// It opens no core, because a sweep would wait for that core's next entry.
func CheckpointSaved(ctx context.Context, open func(dir string, copy bool) (Store, error), dir, to string, sweep bool) error {
	return useCopy(context.Background(), open, dir, func(store Store) error {
		if sweep {
			if err := store.Sweep(ctx); err != nil {
				return err
			}
		}
		wait, err := store.BeginCheckpoint(to)
		if err != nil {
			return err
		}
		_, err = wait(ctx)
		return err
	})
}

// interruptible ends the reading of a shard with its context.
type interruptible struct {
	state.Reader
	ctx context.Context
}

func (r interruptible) Stored(shard state.Shard, fn func(state.StoredRow) bool) error {
	err := r.Reader.Stored(shard, func(row state.StoredRow) bool { return r.ctx.Err() == nil && fn(row) })
	return errors.Join(err, r.ctx.Err())
}
