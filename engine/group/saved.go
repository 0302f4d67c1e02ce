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
		rows, err := store.View(ctx)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, rows.Close()) }()
		return read(c, interruptible{rows, ctx})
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
