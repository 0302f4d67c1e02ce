package raftlog

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
)

// entry makes the log entry of an index, so that any reader knows its content.
func entry(index uint64) *raft.Log {
	return &raft.Log{Index: index, Term: index/7 + 1, Type: raft.LogCommand,
		Data: bytes.Repeat([]byte{byte(index)}, int(index*13%90)+1), Extensions: []byte("x")}
}

func appendEntries(t *testing.T, l *Log, from, to uint64) {
	t.Helper()
	for i := from; i <= to; i++ {
		if err := l.StoreLog(entry(i)); err != nil {
			t.Fatalf("StoreLog(%d): %v", i, err)
		}
	}
}

// checkEntries fails unless the log holds exactly first to at least last, as
// written.
func checkEntries(t *testing.T, l *Log, first, last uint64) {
	t.Helper()
	for i := first; i <= last; i++ {
		var got raft.Log
		if err := l.GetLog(i, &got); err != nil {
			t.Fatalf("GetLog(%d): %v", i, err)
		}
		want := entry(i)
		if got.Index != i || got.Term != want.Term || !bytes.Equal(got.Data, want.Data) || !bytes.Equal(got.Extensions, want.Extensions) {
			t.Fatalf("GetLog(%d) = %+v; want %+v", i, got, want)
		}
	}
	if end, err := l.LastIndex(); err != nil || end < last {
		t.Fatalf("LastIndex() = %d, %v; want %d or more", end, err, last)
	}
}

func open(t *testing.T, o Options) *Log {
	t.Helper()
	l, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestReopen(t *testing.T) {
	for _, d := range []Durability{Disk, Memory} {
		t.Run(string(d), func(t *testing.T) {
			o := Options{Dir: t.TempDir(), Group: 3, Durability: d, SegmentBytes: 4 << 10}
			l := open(t, o)
			appendEntries(t, l, 1, 200)
			if err := l.SetUint64([]byte("term"), 9); err != nil {
				t.Fatal(err)
			}
			if err := l.DeleteRange(1, 120); err != nil {
				t.Fatal(err)
			}
			if err := l.DeleteRange(191, 200); err != nil {
				t.Fatal(err)
			}
			if err := l.Close(190); err != nil {
				t.Fatal(err)
			}
			l = open(t, o)
			checkEntries(t, l, 121, 190)
			if err := l.GetLog(120, new(raft.Log)); err != raft.ErrLogNotFound {
				t.Errorf("GetLog(120) = %v; want %v", err, raft.ErrLogNotFound)
			}
			if term, err := l.GetUint64([]byte("term")); err != nil || term != 9 {
				t.Errorf("GetUint64(term) = %d, %v; want 9", term, err)
			}
			appendEntries(t, l, 191, 220)
			if err := l.Close(220); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// image is what a crash left behind.
type image struct {
	fs    *memFS
	meta  *memMeta
	how   crash
	acked uint64
	at    string
}

// TestCrashAnywhere crashes at every access to the disk, in every way, and
// finds everything acknowledged, in a log that takes further entries.
func TestCrashAnywhere(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	var mu sync.Mutex // guards images and rnd: segments are rotated in the background
	var images []image
	fs, meta := newMemFS(), newMemMeta()
	var acked atomic.Uint64
	mended, sealedTails := 0, 0
	o := Options{Dir: "d", FS: fs, Meta: meta, SegmentBytes: 1 << 10, Boot: someBoot,
		Fault: func(op Op, name string) error {
			if op == OpRead || op == OpOpen {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			crashes := []crash{killed, powerLost, torn}
			if op == OpSync { // few ways to tear a seal leave its index behind
				crashes = append(crashes, slices.Repeat([]crash{torn}, 8)...)
			}
			for _, how := range crashes {
				images = append(images, image{fs.clone(how, rnd), meta.clone(), how, acked.Load(), fmt.Sprintf("%s %s", op, name)})
			}
			return nil
		}}
	l := open(t, o)
	for i := uint64(1); i <= 120; i += 3 {
		if err := l.StoreLogs([]*raft.Log{entry(i), entry(i + 1), entry(i + 2)}); err != nil {
			t.Fatal(err)
		}
		acked.Store(i + 2)
		if i%10 == 0 {
			if err := l.MarkCommitted(i); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := l.Close(120); err != nil {
		t.Fatal(err)
	}
	for n, im := range images {
		st, _ := im.meta.Load("")
		before := len(st.Segments)
		var opening atomic.Bool
		opening.Store(true)
		o := Options{Dir: "d", FS: im.fs, Meta: im.meta, SegmentBytes: 1 << 10, Boot: otherBoot,
			Fault: func(op Op, name string) error {
				if opening.Load() && op == OpWrite && strings.HasSuffix(name, ".wal") {
					mended++
				}
				return nil
			}}
		l, err := Open(o)
		if err != nil {
			t.Fatalf("image %d, %s at %s, %d acknowledged: %v", n, im.how, im.at, im.acked, err)
		}
		if st, _ = im.meta.Load(""); before > 0 && len(st.Segments) > before {
			sealedTails++
		}
		opening.Store(false)
		o.Fault = nil
		checkEntries(t, l, 1, im.acked)
		last, _ := l.LastIndex()
		appendEntries(t, l, last+1, last+20)
		if err := l.Close(last + 20); err != nil {
			t.Fatal(err)
		}
		l = open(t, o)
		checkEntries(t, l, 1, last+20)
		if err := l.Close(last + 20); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("%d images, %d tails wiped, %d seals finished", len(images), mended, sealedTails)
	if mended == 0 || sealedTails == 0 {
		t.Error("no crash hit the sealing of a segment; the test does not test it")
	}
}

// TestPowerLostAfterKill kills the process between a write and its sync. The next one
// finds the records, and others will count on it: they must be on the disk by then.
func TestPowerLostAfterKill(t *testing.T) {
	for _, d := range []Durability{Disk, Memory} {
		t.Run(string(d), func(t *testing.T) {
			fs, meta := newMemFS(), newMemMeta()
			var left *memFS
			l := open(t, Options{Dir: "d", FS: fs, Meta: meta, Durability: d, Boot: someBoot,
				Fault: func(op Op, name string) error {
					if op == OpSync && strings.HasSuffix(name, ".wal") {
						left = fs.clone(killed, nil)
					}
					return nil
				}})
			appendEntries(t, l, 1, 5)
			if err := l.Close(0); err != nil {
				t.Fatal(err)
			}
			o := Options{Dir: "d", FS: left, Meta: meta, Durability: d, Boot: someBoot}
			l = open(t, o)
			checkEntries(t, l, 1, 5)
			if err := l.Close(0); err != nil {
				t.Fatal(err)
			}
			o.FS, o.Boot = left.clone(powerLost, nil), otherBoot
			l = open(t, o)
			checkEntries(t, l, 1, 5)
			if err := l.Close(5); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// TestDamage changes files on a real disk.
func TestDamage(t *testing.T) {
	prepare := func(t *testing.T) (Options, string) {
		o := Options{Dir: t.TempDir(), SegmentBytes: 64 << 10, Group: 1}
		l := open(t, o)
		appendEntries(t, l, 1, 100)
		if err := l.Close(100); err != nil {
			t.Fatal(err)
		}
		files, err := filepath.Glob(filepath.Join(o.Dir, "*.wal"))
		if err != nil || len(files) != 1 {
			t.Fatalf("segments %v, %v; want one", files, err)
		}
		return o, files[0]
	}
	change := func(t *testing.T, path string, fn func(b []byte) []byte) {
		t.Helper()
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, fn(b), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("cut", func(t *testing.T) {
		o, file := prepare(t)
		change(t, file, func(b []byte) []byte { return b[:2000] })
		if _, err := Open(o); !errors.Is(err, ErrBehind) {
			t.Errorf("Open of a cut log = %v; want %v", err, ErrBehind)
		}
	})
	t.Run("another group's", func(t *testing.T) {
		o, _ := prepare(t)
		o.Group = 2
		if _, err := Open(o); !errors.Is(err, ErrCorrupt) {
			t.Errorf("Open of another group's log = %v; want %v", err, ErrCorrupt)
		}
	})
	t.Run("mark gone bad", func(t *testing.T) {
		o, _ := prepare(t)
		change(t, filepath.Join(o.Dir, markName), func(b []byte) []byte { b[20]++; b[markSpace+20]++; return b })
		if _, err := Open(o); !errors.Is(err, ErrCorrupt) {
			t.Errorf("Open with a bad mark = %v; want %v", err, ErrCorrupt)
		}
	})
	t.Run("flipped bits", func(t *testing.T) {
		rnd := rand.New(rand.NewPCG(7, 7))
		o, file := prepare(t)
		good, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		end := len(bytes.TrimRight(good, "\x00"))
		for range 60 {
			at, bit := segmentHeader+rnd.IntN(end-segmentHeader), rnd.IntN(8)
			change(t, file, func([]byte) []byte {
				b := bytes.Clone(good)
				b[at] ^= 1 << bit
				return b
			})
			l, err := Open(o)
			if err == nil { // the bit stood where nothing is read: the log must still be whole
				checkEntries(t, l, 1, 100)
				if err := l.Close(100); err != nil {
					t.Fatal(err)
				}
			} else if !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrBehind) {
				t.Errorf("Open with bit %d of byte %d flipped = %v; want %v or %v", bit, at, err, ErrCorrupt, ErrBehind)
			}
		}
	})
}

// Synced is the last index known to be on the disk.
func (l *Log) Synced() uint64 { return l.synced.Load() }

// TestTruncatedRecordsAreGone reads what DeleteRange took from a segment that
// is still there.
func TestTruncatedRecordsAreGone(t *testing.T) {
	l, err := Open(Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	for i := range uint64(10) {
		if err := l.StoreLog(&raft.Log{Index: i + 1, Term: 1}); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.DeleteRange(1, 6); err != nil {
		t.Fatal(err)
	}
	for i := range uint64(10) {
		err := l.GetLog(i+1, new(raft.Log))
		if gone := i+1 <= 6; gone != errors.Is(err, raft.ErrLogNotFound) || !gone && err != nil {
			t.Errorf("GetLog(%d) = %v; want it gone %v", i+1, err, gone)
		}
	}
	if err := l.Close(0); err != nil {
		t.Fatal(err)
	}
}
