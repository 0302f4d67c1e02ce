//go:build faults

package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"anabranch.dev/internal/lib/faultdisk"
)

// TestMadeDirsStay loses the power just after directories were made.
func TestMadeDirsStay(t *testing.T) {
	root, after := t.TempDir(), filepath.Join(t.TempDir(), "after")
	disk, err := faultdisk.Attach(root)
	if err != nil {
		t.Fatal(err)
	}
	if err := MakeDir(filepath.Join(root, "node", "group-0", "log")); err != nil {
		t.Fatal(err)
	}
	if err := disk.Image(after, faultdisk.All, 1); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(after, "node", "group-0", "log")); err != nil {
		t.Errorf("after a loss of power: %v", err)
	}
	if err := disk.Detach(); err != nil {
		t.Fatal(err)
	}
}

// TestNewSegmentStays ends the log just when it has begun a new segment, opens it
// again, and loses the power after one more record.
func TestNewSegmentStays(t *testing.T) { synctest.Test(t, newSegmentStays) }

func newSegmentStays(t *testing.T) {
	root, after := t.TempDir(), filepath.Join(t.TempDir(), "after")
	disk, err := faultdisk.Attach(root)
	if err != nil {
		t.Fatal(err)
	}
	var segments atomic.Int64
	disk.Before = func(op faultdisk.Op, path string) error {
		if op == faultdisk.OpCreate && strings.HasSuffix(path, ".wal") {
			segments.Add(1)
		}
		return nil
	}
	options := func(dir string) Options {
		return Options{Dir: filepath.Join(dir, "log"), Durability: Disk, SegmentBytes: 4 << 10}
	}
	l, last := open(t, options(root)), uint64(0)
	for segments.Load() < 2 {
		last++
		appendEntries(t, l, last, last)
		synctest.Wait() // raft-wal makes segments beside
	}
	if err := l.Close(last); err != nil {
		t.Fatal(err)
	}
	l = open(t, options(root))
	appendEntries(t, l, last+1, last+1)
	if err := disk.Image(after, faultdisk.All, 1); err != nil {
		t.Fatal(err)
	}
	left := open(t, options(after))
	checkEntries(t, left, 1, last+1)
	if err := errors.Join(l.Close(last+1), left.Close(last+1), disk.Detach()); err != nil {
		t.Fatal(err)
	}
}
