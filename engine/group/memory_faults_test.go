//go:build faults

package group

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// TestCrashInMemory stops the process alone, or the whole machine, before accesses
// to its disk in durability memory. The first loses nothing. After the second the
// replica opens only if nothing is missing; else it says that it is damaged, and
// what is on its disk lacks at most what was acknowledged in the last 10 ms.
func TestCrashInMemory(t *testing.T) {
	var later atRest
	var noticed, short, torn atomic.Int64
	clones, faults := crashes(t, raftlog.Memory, share(part(10, 1)), func(t *testing.T, s *script, c crashClone) error {
		err := s.survives(t, c, later.add)
		if err == nil || c.loss == faultdisk.Nothing || !errors.Is(err, raftlog.ErrUnclean) {
			return err
		}
		noticed.Add(1)
		has, err := s.holds(t, c)
		switch {
		case errors.Is(err, ErrDamaged): // the state is ahead of the log, or a batch is torn
			torn.Add(1)
			return nil
		case err == nil && has < c.old:
			return fmt.Errorf("its disk has %d events; want the %d that are older than 10 ms", has, c.old)
		case has < c.acked:
			short.Add(1)
		}
		return err
	})
	report(t, append(faults, later.faults()...))
	t.Logf("%d crash clones: %d noticed that the machine had stopped; of these %d lacked something, %d could not be read", clones, noticed.Load(), short.Load(), torn.Load())
	if least := int64(part(100, 5000)); clones < least || short.Load() == 0 {
		t.Errorf("want %d crash clones or more, some that lack something", least)
	}
}

// holds counts the events on a clone's disk, as if its machine had not stopped.
func (s *script) holds(t *testing.T, c crashClone) (events int64, err error) {
	l, err := s.open(t, c.dir, c.b, &digestLog{}, "")
	if err != nil {
		return 0, err
	}
	err = l.awaitLeader()
	for _, name := range scriptNames {
		if err == nil {
			var sum int64
			sum, err = l.total(name)
			events += sum
		}
	}
	return events, errors.Join(err, l.end())
}
