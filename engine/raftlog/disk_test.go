package raftlog

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestWhatCountsAsFailedDisk tells a full disk from one that fails.
func TestWhatCountsAsFailedDisk(t *testing.T) {
	for _, tt := range []struct {
		fault error
		op    Op
		want  bool
	}{
		{syscall.EIO, OpWrite, true},
		{syscall.EIO, OpSync, true},
		{syscall.ENOSPC, OpWrite, false},
		{syscall.ENOSPC, OpSync, false},
	} {
		var armed atomic.Bool
		var reported error
		l, err := Open(Options{Dir: t.TempDir(), OnFault: func(err error) { reported = err }, Fault: func(op Op, _ string) error {
			if op == tt.op && armed.Load() {
				return tt.fault
			}
			return nil
		}})
		if err != nil {
			t.Fatal(err)
		}
		armed.Store(true)
		err = l.StoreLog(&raft.Log{Index: 1, Term: 1})
		if !errors.Is(reported, tt.fault) || !errors.Is(err, tt.fault) || errors.Is(reported, ErrDisk) != tt.want {
			t.Errorf("%v at a %s: StoreLog = %v, reported %v; want ErrDisk %v", tt.fault, tt.op, err, reported, tt.want)
		}
		if err := l.Close(0); err == nil {
			t.Error("Close after a fault = nil")
		}
	}
}

func TestMemoryDurability(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs, meta := newMemFS(), newMemMeta()
		var syncs atomic.Int64
		o := Options{Dir: "d", FS: fs, Meta: meta, Durability: Memory, Boot: someBoot,
			Fault: func(op Op, name string) error {
				if op == OpSync && strings.HasSuffix(name, ".wal") {
					syncs.Add(1)
				}
				return nil
			}}
		l := open(t, o)
		appendEntries(t, l, 1, 50)
		if l.Synced() != 0 || syncs.Load() != 0 {
			t.Fatalf("synced %d with %d syncs at once; want none", l.Synced(), syncs.Load())
		}
		synctest.Wait()
		pulse(t, leastSyncDelay)
		if l.Synced() != 50 || syncs.Load() != 1 {
			t.Fatalf("synced %d with %d syncs after the delay; want 50 with 1", l.Synced(), syncs.Load())
		}
		// The mark covers what is synced, not what is committed.
		appendEntries(t, l, 51, 60)
		if err := l.MarkCommitted(60); err != nil {
			t.Fatal(err)
		}
		if l.mark.last.index != 50 {
			t.Errorf("mark is %d; want 50", l.mark.last.index)
		}
		lost := fs.clone(powerLost, nil)
		o2 := Options{Dir: "d", FS: lost, Meta: meta.clone(), Durability: Memory, Boot: otherBoot}
		if _, err := Open(o2); !errors.Is(err, ErrUnclean) {
			t.Errorf("Open after a power loss = %v; want %v", err, ErrUnclean)
		}
		o3 := Options{Dir: "d", FS: fs.clone(killed, nil), Meta: meta.clone(), Durability: Memory, Boot: someBoot}
		l3 := open(t, o3)
		checkEntries(t, l3, 1, 60)
		if err := errors.Join(l3.Close(60), l.Close(60)); err != nil {
			t.Fatal(err)
		}
		// After an orderly stop another boot is welcome.
		o.Boot = otherBoot
		l = open(t, o)
		checkEntries(t, l, 1, 60)
		if err := l.Close(60); err != nil {
			t.Fatal(err)
		}
	})
}

func TestFaultStopsTheLog(t *testing.T) {
	for _, d := range []Durability{Disk, Memory} {
		for _, bad := range []Op{OpWrite, OpSync} {
			t.Run(fmt.Sprintf("%s %s", d, bad), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					fs, meta := newMemFS(), newMemMeta()
					var full bool
					var reported []error
					o := Options{Dir: "d", FS: fs, Meta: meta, Durability: d, Boot: someBoot,
						OnFault: func(err error) { reported = append(reported, err) },
						Fault: func(op Op, name string) error {
							if full && op == bad {
								return syscall.ENOSPC
							}
							return nil
						}}
					l := open(t, o)
					appendEntries(t, l, 1, 10)
					full = true
					err := l.StoreLog(entry(11))
					pulse(t, leastSyncDelay)
					if late := d == Memory && bad == OpSync; late != (err == nil) {
						t.Fatalf("StoreLog on a full disk = %v; want an error only if it is noticed at once", err)
					}
					if !errors.Is(l.Err(), syscall.ENOSPC) || len(reported) != 1 {
						t.Fatalf("Err() = %v, reported %v; want the full disk, once", l.Err(), reported)
					}
					full = false
					if err := l.StoreLog(entry(11)); !errors.Is(err, syscall.ENOSPC) {
						t.Errorf("StoreLog after a fault = %v; want the fault again", err)
					}
					if err := l.Close(10); !errors.Is(err, syscall.ENOSPC) {
						t.Errorf("Close after a fault = %v; want the fault", err)
					}
					o.Fault = nil
					l = open(t, o)
					checkEntries(t, l, 1, 10)
					if err := l.Close(10); err != nil {
						t.Fatal(err)
					}
				})
			})
		}
	}
}

func TestQuickSyncsComeLessOftenAndStillInTime(t *testing.T) {
	const ms = time.Millisecond
	for took, want := range map[time.Duration]time.Duration{ms / 2: 5 * ms, 2 * ms: 4 * ms, 3 * ms: 3 * ms, syncWithin: 3 * ms} {
		if got := chooseSyncDelay(took); got != want {
			t.Errorf("delay after a sync of %v = %v; want %v", took, got, want)
		}
	}
}
