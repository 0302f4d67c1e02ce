package group

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
	"time"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/state"
)

// failure records the fault that stops the replica. Only the first fault counts, and it is
// never cleared. Any goroutine may report one, under any lock.
type failure struct {
	cfg  *Config
	once sync.Once
	done chan struct{} // closed by the first fault
	err  error         // set before done is closed
}

// ErrDamaged is wrapped by every fault after which this replica's files can't be trusted: a
// bad record, file or digest, a log that lacks acknowledged entries, a failed write or sync.
// A replica with a new id must replace it. A full disk or a bug of the core is not damage.
var ErrDamaged = errors.New("replica is damaged")

func newFailure(cfg *Config) *failure { return &failure{cfg: cfg, done: make(chan struct{})} }

// stopReplica reports a fault of a part. It never blocks.
func (f *failure) stopReplica(part string, err error) {
	f.once.Do(func() {
		f.cfg.Metrics.CountFault(part)
		f.err = classifyFault(err)
		if errors.Is(f.err, ErrDamaged) { // the process may go on; Run's caller reports other faults
			f.cfg.Log.Error("replica stops", "err", f.err)
		}
		close(f.done)
	})
}

// MarkDamaged stops the replica for damage found elsewhere, such as a digest that differs from
// the majority's.
func (f *failure) MarkDamaged(err error) {
	f.stopReplica("digest", fmt.Errorf("%w: %w", ErrDamaged, err))
}

// Err returns the fault that stopped the replica, or nil.
func (f *failure) Err() error {
	select {
	case <-f.done:
		return f.err
	default:
		return nil
	}
}

func (f *failure) isStopped() bool { return f.Err() != nil }

// warnUnlessStopping logs the error of a background job, unless the stop may have caused it.
func (f *failure) warnUnlessStopping(ctx context.Context, msg string, err error) {
	if err != nil && ctx.Err() == nil && !f.isStopped() {
		f.cfg.Log.Warn(msg, "err", err)
	}
}

// receiveOne receives from ch, unless ctx ends or the replica stops first.
func receiveOne[T any](ctx context.Context, f *failure, ch <-chan T) (v T, err error) {
	select {
	case v = <-ch:
		return v, nil
	case <-ctx.Done():
		return v, ctx.Err()
	case <-f.done:
		return v, f.err
	}
}

// receiveAll yields from ch until ctx ends or the replica stops.
func receiveAll[T any](ctx context.Context, f *failure, ch <-chan T) iter.Seq[T] {
	return func(yield func(T) bool) {
		for {
			if v, err := receiveOne(ctx, f, ch); err != nil || !yield(v) {
				return
			}
		}
	}
}

// sleepFor waits, unless ctx ends or the replica stops first.
func (f *failure) sleepFor(ctx context.Context, d time.Duration) error {
	_, err := receiveOne(ctx, f, time.After(d))
	return err
}

// pollUntil calls done until it returns true or an error, ctx ends or the replica stops.
func (f *failure) pollUntil(ctx context.Context, every time.Duration, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if err := f.sleepFor(ctx, every); err != nil {
			return err
		}
	}
}

// panicToError converts a panic of core or store. The store reports its faults that way;
// any other panic is a bug and keeps its stack trace.
func panicToError(index uint64, raised any) error {
	var fault *state.Fault
	if err, ok := raised.(error); ok && errors.As(err, &fault) {
		return fmt.Errorf("apply entry %d: %w", index, fault.Err)
	}
	return fmt.Errorf("apply entry %d: panic: %v\n%s", index, raised, debug.Stack())
}

// IsDiskFull reports whether an error says only that the disk or a quota has no room. The files are intact then.
// It also reads the text, because Raft and Pebble pass some causes on in no other form.
func IsDiskFull(err error) bool {
	if err == nil || errors.Is(err, ErrDamaged) {
		return false
	}
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) ||
		strings.Contains(err.Error(), syscall.ENOSPC.Error()) || strings.Contains(err.Error(), syscall.EDQUOT.Error())
}

// classifyFault wraps a fault in [ErrDamaged] if it means damage.
func classifyFault(err error) error {
	if errors.Is(err, ErrDamaged) || IsDiskFull(err) {
		return err
	}
	for _, kind := range []error{raftlog.ErrCorrupt, raftlog.ErrBehind, raftlog.ErrUnclean, raftlog.ErrDisk, state.ErrDamaged} {
		if errors.Is(err, kind) {
			return fmt.Errorf("%w: %w", ErrDamaged, err)
		}
	}
	return err
}

// damageName is the note that a damaged replica leaves in its directory, so that it stays
// damaged even if the bad record is never read again.
const damageName = "damaged"

// ReadDamageNote returns the damage that an earlier run noted in a replica's directory, or nil.
func ReadDamageNote(dir string) error {
	reason, err := faultdisk.ReadFile(filepath.Join(dir, damageName))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("%w: found earlier: %s", ErrDamaged, strings.TrimSpace(string(reason)))
}

// writeDamageNote leaves the note if the fault is damage, as durably as the disk allows.
func (f *failure) writeDamageNote(fault error) {
	if !errors.Is(fault, ErrDamaged) {
		return
	}
	note, err := faultdisk.OpenFile(filepath.Join(f.cfg.Dir, damageName), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return // keep the first reason
	}
	if err == nil {
		_, err = fmt.Fprintln(note, fault)
		err = errors.Join(err, note.Sync(), note.Close(), faultdisk.SyncDir(f.cfg.Dir))
	}
	if err != nil {
		f.cfg.Log.Warn("cannot record that the replica is damaged", "err", err)
	}
}
