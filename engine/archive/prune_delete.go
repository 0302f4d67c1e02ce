package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"anabranch.dev/connectors/objectstore"
)

// deleteBatch is how many names one call of the store gets. The store may delete them in parallel.
const deleteBatch = 100

// deleter deletes objects in batches. It continues after a batch has failed, so that one locked or broken object
// does not keep the personal data in all the others. Its methods return only timeouts and cancellations.
type deleter struct {
	store    objectstore.Store
	batch    []string
	count    int   // objects of the batches that succeeded
	rejected error // of the first batch that failed
	fault    error // of the first batch that failed for a reason other than a lock or a permission
}

func (d *deleter) addObject(ctx context.Context, name string) error {
	d.batch = append(d.batch, name)
	if len(d.batch) < deleteBatch {
		return nil
	}
	return d.flushBatch(ctx)
}

func (d *deleter) flushBatch(ctx context.Context) error {
	if len(d.batch) == 0 {
		return nil
	}
	batch := d.batch
	d.batch = nil
	err := d.store.Delete(ctx, batch...)
	if err == nil {
		d.count += len(batch)
		return nil
	}
	err = fmt.Errorf("delete expired objects, starting at %s: %w", batch[0], err)
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return err
	}
	d.rejected = cmp.Or(d.rejected, err)
	if !errors.Is(err, objectstore.ErrRejected) {
		d.fault = cmp.Or(d.fault, err)
	}
	return nil
}

// deleteNow reports whether the object is gone.
func (d *deleter) deleteNow(ctx context.Context, name string) (bool, error) {
	before := d.count
	d.batch = append(d.batch, name)
	err := d.flushBatch(ctx)
	return d.count > before, err
}
