package group

import (
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
)

// ErrReadOnly refuses a request while [Group.SetReadOnly] holds. Nothing was proposed.
var ErrReadOnly = fmt.Errorf("%w: a disk is full, and no events are processed until space is freed",
	connectors.ErrUnavailable)

// errWritableAgain ends a leadership that was read-only. A backlog has built up meanwhile, and a new leadership
// reads that in order, as after any outage.
var errWritableAgain = errors.New("the disks have free space again")

// readOnlyStepEvery replaces the timers of a read-only leadership, which would always be due.
const readOnlyStepEvery = 100 * time.Millisecond

// SetReadOnly keeps this replica from proposing entries while it leads, or lets it again. It still answers reads,
// and delivers what was decided.
func (lp *leadLoop) SetReadOnly(readOnly bool) { lp.readOnly.Store(readOnly) }

// IsReadOnly returns what [Group.SetReadOnly] has last set.
func (lp *leadLoop) IsReadOnly() bool { return lp.readOnly.Load() }

// followReadOnly takes over what was set, or returns why the leadership must end.
func (l *leadership) followReadOnly() error {
	wanted := l.readOnlyWanted.Load()
	if l.readOnly && !wanted {
		return errWritableAgain
	}
	l.readOnly = wanted
	return nil
}
