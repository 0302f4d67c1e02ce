//go:build faults

package group

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// fileKinds are the kinds of files of a replica.
var fileKinds = map[string]string{
	"log segment":          "log/*.wal",
	"mark":                 "log/mark",
	"votes and segments":   "log/wal-meta.db",
	"table":                "state/*.sst",
	"MANIFEST":             "state/MANIFEST-*",
	"OPTIONS":              "state/OPTIONS-*",
	"mark of the MANIFEST": "state/manifest-mark",
	"snapshot description": "snapshots/*/meta.json",
	"snapshot table":       "snapshots/*/state/*.sst",
	"snapshot MANIFEST":    "snapshots/*/state/MANIFEST-*",
	"snapshot OPTIONS":     "snapshots/*/state/OPTIONS-*",
	"snapshot's own mark":  "snapshots/*/state/manifest-mark",
}

// flipped turns one bit over in a file of a clone, and says which.
func flipped(dir, pattern string, rng *rand.Rand) (string, error) {
	list, err := filepath.Glob(filepath.Join(dir, pattern))
	list = slices.DeleteFunc(list, func(path string) bool { // a segment that was just begun has nothing to turn over
		info, err := os.Stat(path)
		return err == nil && info.Size() == 0
	})
	if err != nil || len(list) == 0 {
		return "", fmt.Errorf("files %s: %w; want some", pattern, err)
	}
	slices.Sort(list)
	path := list[rng.IntN(len(list))]
	b, err := os.ReadFile(path)
	if err != nil || len(b) == 0 {
		return "", fmt.Errorf("%s: %d bytes, %w", path, len(b), err)
	}
	used := len(b)
	if strings.HasSuffix(path, ".wal") { // nothing reads the zeros ahead of the last record
		used = max(1, len(bytes.TrimRight(b, "\x00")))
	}
	at, bit := rng.IntN(used), rng.IntN(8)
	b[at] ^= 1 << bit
	// It may be linked.
	return fmt.Sprintf("bit %d of byte %d of %d of %s", bit, at, len(b), filepath.Base(path)), errors.Join(os.Remove(path), os.WriteFile(path, b, 0o644))
}

// killed plays a script, and returns what a kill shortly before its end would have
// left: a log that is ahead of the state, just after its mark was written. A bit
// turned over in a batch above the mark, if it is the last one, can't be told from
// a write that a loss of power has torn: there what was acknowledged is lost.
func killed(t *testing.T) (s *script, left crashClone) {
	t.Helper()
	outer := t // whose folders stay
	inBubble(t, func(t *testing.T) {
		s = newScript(t, raftlog.Disk)
		var mu sync.Mutex // guards left
		s.disk.Before = func(faultdisk.Op, string) (err error) {
			mu.Lock()
			defer mu.Unlock()
			acked := s.acked.Load()
			if left.dir == "" && acked >= int64(s.lives*s.perLife-15) && s.marked.Load() == acked {
				left, err = s.left(outer, faultdisk.Nothing)
			}
			return err
		}
		if err := s.play(); err != nil {
			t.Fatal(err)
		}
	})
	return s, left
}

// flips turns over one bit after the other of a kind of file, and opens what is
// left. It returns how many were found, and which went wrong unseen.
func (s *script) flips(t *testing.T, left crashClone, pattern string, count int) (found int, faults []error) {
	rng := rand.New(rand.NewPCG(7, uint64(len(pattern))))
	base := t.TempDir()
	for n := range count {
		c := left
		c.dir, c.b = filepath.Join(base, fmt.Sprint(n)), left.b.copied()
		err := os.CopyFS(c.dir, os.DirFS(left.dir))
		var what string
		if err == nil {
			what, err = flipped(c.dir, pattern, rng)
		}
		if err != nil {
			t.Fatal(err)
		}
		later := func() error { return nil }
		err = c.check(t, s, func(t *testing.T, s *script, c crashClone) error {
			if strings.HasPrefix(pattern, "snapshots/") { // which a lone replica never reads
				if err := s.installs(t, c); err != nil {
					return err
				}
			}
			return s.survives(t, c, func(check func() error) { later = check })
		})
		if errors.Is(err, ErrDamaged) {
			found++
		} else if err = errors.Join(err, later()); err != nil {
			return found, append(faults, fmt.Errorf("%s: %w", what, err))
		}
	}
	return found, nil
}

// installs has a follower take a clone's snapshot, as it would from its leader, and
// compares the state that it comes to with the reference.
func (s *script) installs(t *testing.T, c crashClone) (err error) {
	sender, err := raftlog.OpenSnapshots(filepath.Join(c.dir, "snapshots"))
	if err != nil {
		return classifyFault(err)
	}
	list, err := sender.List()
	if err != nil || len(list) == 0 {
		return fmt.Errorf("snapshots %v, %w; want one", list, err)
	}
	meta, stream, err := sender.Open(list[0].ID)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stream.Close()) }()
	var seen digestLog
	g, err := Open(s.config(t, filepath.Join(t.TempDir(), "follower"), c.b, &seen, ""))
	if err != nil {
		return err
	}
	sink, err := g.storage.snapshots.Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, nil)
	if err != nil {
		return errors.Join(err, g.Close())
	}
	if _, err = io.Copy(sink, stream); err == nil {
		err = sink.Close()
	}
	if err != nil {
		return errors.Join(classifyFault(err), sink.Cancel(), g.Close())
	}
	if err := errors.Join(g.fsm.Restore(io.NopCloser(nil)), g.Close()); err != nil {
		return fmt.Errorf("a snapshot that was found good: %v", err) // not found in time
	}
	if compared, err := seen.differs(s.ref, meta.Index); compared == 0 || err != nil {
		return fmt.Errorf("%d digests of the follower compared: %w", compared, err)
	}
	return nil
}

// TestFlippedBits turns bits of a killed replica's files over: each is found
// when the replica is opened, runs or is read through, or does no harm.
func TestFlippedBits(t *testing.T) {
	s, left := killed(t)
	for kind, pattern := range fileKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			count := part(6, 200)
			found, faults := s.flips(t, left, pattern, count)
			report(t, faults)
			t.Logf("%d flips in %s: %d found, %d harmless, %d wrong", count, kind, found, count-found-len(faults), len(faults))
		})
	}
}
