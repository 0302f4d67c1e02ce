package pebblestate

import (
	"errors"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// What is behind the end that was synced last may be anything: a crash left it.
func TestTornManifest(t *testing.T) {
	all, states := damagedStore(t, false)
	for name, b := range all {
		if !strings.HasPrefix(name, manifestPrefix) {
			continue
		}
		torn := append(append([]byte(nil), b...), "half a record"...)
		got, index, err := examine(t, all.with(name, torn))
		if err != nil || got != states[index] || index == 0 {
			t.Errorf("%s with a torn end: %v at %d; want the state before", name, err, index)
		}
	}
}

// A snapshot's files are linked into the place of a state: opening that must not
// change them.
func TestOpeningLeavesLinkedFiles(t *testing.T) {
	all, _ := damagedStore(t, false)
	fs := all.write(t)
	if err := fs.MkdirAll("snapshot", 0o755); err != nil {
		t.Fatal(err)
	}
	for name := range all {
		if err := fs.Link(fs.PathJoin(damagedDir, name), fs.PathJoin("snapshot", name)); err != nil {
			t.Fatal(err)
		}
	}
	s := start(t, Options{Dir: damagedDir, FS: fs})
	s.Cell(state.CellID{Shard: 7, Key: "more"}).Set(testTables[0], "", &item{Number: 1}, 0)
	s.Commit(s.Applied() + 1)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	for name, b := range all {
		got, err := readFile(fs, fs.PathJoin("snapshot", name), 1<<30)
		if err != nil || string(got) != string(b) {
			t.Errorf("linked file %s has changed (%v)", name, err)
		}
	}
}

// A compaction may outlast a failed opening, and the directory may then be the next store's.
func TestClosedMarksWriteNothing(t *testing.T) {
	marks := &manifestMarks{fs: vfs.Default, dir: t.TempDir()}
	if err := marks.close(); err != nil {
		t.Fatal(err)
	}
	if err := marks.recordMark(manifestMark{number: 1}); !errors.Is(err, errFenced) {
		t.Errorf("recordMark = %v; want %v", err, errFenced)
	}
}
