//go:build faults

package group

import (
	"context"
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
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/internal/testing/tier"
)

// copied is a broker as it stands now, for another life.
func (b *broker) copied() *broker {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := &broker{records: slices.Clone(b.records), through: map[uint16]uint64{}}
	for shard, n := range b.through {
		c.through[shard] = n
	}
	return c
}

// crashClone is the disk as a crash would leave it, and what was known then.
type crashClone struct {
	op           faultdisk.Op
	path, dir    string
	loss         faultdisk.Loss
	at           time.Time
	asked, acked int64
	old          int64 // of those acknowledged, how many more than 10 ms ago
	b            *broker
}

func (c crashClone) String() string {
	if c.op == "" {
		return fmt.Sprintf("%s, %d events acknowledged", c.loss, c.acked)
	}
	return fmt.Sprintf("%s before %s of %s, %d events acknowledged", c.loss, c.op, c.path, c.acked)
}

// crashes plays a script and hands a clone of its disk to check at accesses that
// pick chooses. It returns what check found wrong.
func crashes(t *testing.T, durability raftlog.Durability, pick func() bool, check func(t *testing.T, s *script, c crashClone) error) (clones int64, faults []error) {
	base := t.TempDir()
	// Made outside of the bubbles: the run waits for the checks, its clock does not.
	queue, checked := make(chan crashClone), make(chan error)
	var s *script
	var working sync.WaitGroup
	for range 2 {
		working.Go(func() {
			for c := range queue {
				checked <- c.check(t, s, check)
			}
		})
	}
	go func() { working.Wait(); close(checked) }()
	go func() {
		defer close(queue)
		inBubble(t, func(t *testing.T) {
			s = newScript(t, durability)
			s.lives = part(3, 5)
			if durability == raftlog.Memory {
				s.pause = 700 * time.Microsecond // else all is acknowledged before the first sync
			}
			s.disk.Before = s.clones(base, pick, queue)
			if err := s.play(); err != nil {
				t.Errorf("the run itself: %v", err)
			}
		})
	}()
	for err := range checked {
		clones++
		if err != nil {
			faults = append(faults, err)
		}
	}
	return clones, faults
}

// check has a clone checked in a bubble of its own, whose clock goes on from there.
func (c crashClone) check(t *testing.T, s *script, check func(t *testing.T, s *script, c crashClone) error) (err error) {
	inBubble(t, func(t *testing.T) {
		<-time.After(time.Until(c.at))
		err = errors.Join(check(t, s, c), os.RemoveAll(c.dir))
	})
	if err != nil {
		err = fmt.Errorf("%s: %w", c, err)
	}
	return err
}

// clones puts clones of the disk into a queue before accesses that pick chooses.
func (s *script) clones(base string, pick func() bool, queue chan<- crashClone) func(op faultdisk.Op, path string) error {
	var number atomic.Int64
	return func(op faultdisk.Op, path string) error {
		if op == faultdisk.OpRead {
			return nil
		}
		for _, loss := range faultdisk.Losses {
			if !pick() {
				continue
			}
			n := number.Add(1)
			// What was acknowledged before is on the disk, and what the broker has
			// was applied before.
			c := crashClone{op: op, path: strings.TrimPrefix(path, s.dir), dir: filepath.Join(base, fmt.Sprint(n)), loss: loss,
				at: time.Now(), acked: s.acked.Load(), old: s.ackedBy(time.Now().Add(-10 * time.Millisecond)), b: s.b.copied()}
			if err := s.disk.Image(c.dir, loss, uint64(n)); err != nil {
				return fmt.Errorf("image: %w", err)
			}
			c.asked = s.asked.Load()
			queue <- c
		}
		return nil
	}
}

// survives opens a clone as production would, and checks that nothing that was
// acknowledged is missing, that every state it goes through is one of the
// reference's, that what is on the disk is that state, and that the records that
// leave it make the broker's topic complete.
func (s *script) survives(t testing.TB, c crashClone, later func(check func() error)) error {
	disk, err := faultdisk.Attach(c.dir)
	if err != nil {
		return err
	}
	boot := ""
	if c.loss != faultdisk.Nothing {
		boot = "after"
	}
	var seen digestLog
	l, err := s.open(t, c.dir, c.b, &seen, boot)
	if err != nil {
		return errors.Join(err, disk.Detach())
	}
	err = s.checked(c, l)
	if err = errors.Join(err, l.end(), disk.Detach()); err != nil {
		return err
	}
	if len(seen.at) == 0 {
		return errors.New("no digest was noted")
	}
	last := l.last // and not all of the replica
	later(func() error {
		_, err := seen.differs(s.ref, last)
		if err != nil {
			return fmt.Errorf("%s: %w", c, err)
		}
		return nil
	})
	return nil
}

// checked checks a replica that was made of a clone.
func (s *script) checked(c crashClone, l *life) error {
	if err := l.awaitLeader(); err != nil {
		return err
	}
	if c.acked > 0 {
		reply, err := l.submit(eventOf(c.acked - 1))
		if err != nil || reply.Outcome != core.OutcomeDuplicate {
			return fmt.Errorf("the event acknowledged last, again: %+v, %v; want a duplicate", reply, err)
		}
	}
	if _, err := l.submit("after", "dora", 1); err != nil {
		return fmt.Errorf("an event after the crash: %w", err)
	}
	for i, name := range scriptNames {
		got, err := l.total(name)
		if low, high := sumOf(i, c.acked), sumOf(i, c.asked); err != nil || got < low || got > high {
			return fmt.Errorf("%s has %d, %v; want %d to %d", name, got, err, low, high)
		}
		if err := l.told(c.b, name, got); err != nil {
			return err
		}
	}
	return l.store.Scrub(context.Background(), 0)
}

func (l *life) total(name string) (int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	answer, _, err := l.QueryKey(ctx, countertest.Stage, countertest.Query, name, &countertest.Question{}, connectors.Linearizable)
	if errors.Is(err, connectors.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if t, ok := answer.(*countertest.Total); ok && t != nil {
		return t.Sum, nil
	}
	return 0, nil
}

// told waits until a broker has each sum of a name, once and in order.
func (l *life) told(b *broker, name string, sum int64) error {
	var got, want []string
	for n := range sum {
		want = append(want, fmt.Sprintf("%s=%d", name, n+1))
	}
	if !within(patience, func() bool {
		got = nil
		for _, r := range b.all() {
			if strings.HasPrefix(r, name+"=") {
				got = append(got, r)
			}
		}
		return len(got) >= len(want) || l.isStopped()
	}) || !slices.Equal(got, want) {
		return fmt.Errorf("records of %s are %v; want %v", name, got, want)
	}
	return nil
}

// share picks one of so many, by a seed.
func share(of int) func() bool {
	var mu sync.Mutex
	rng := rand.New(rand.NewPCG(1, uint64(of)))
	return func() bool {
		mu.Lock()
		defer mu.Unlock()
		return rng.IntN(of) == 0
	}
}

// part is a number for the lower tiers and one for the full tier.
func part(ci, long int) int {
	if tier.IsFull() {
		return long
	}
	return ci
}

// atRest are checks that wait for the end of the run.
type atRest struct {
	mu   sync.Mutex // guards list
	list []func() error
}

func (r *atRest) add(check func() error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, check)
}

func (r *atRest) faults() (faults []error) {
	for _, check := range r.list {
		if err := check(); err != nil {
			faults = append(faults, err)
		}
	}
	return faults
}

// TestCrashOfReplica stops the machine before accesses to its disk, and opens
// what is left of the replica as a whole.
func TestCrashOfReplica(t *testing.T) {
	var later atRest
	clones, faults := crashes(t, raftlog.Disk, share(part(10, 1)), func(t *testing.T, s *script, c crashClone) error {
		return s.survives(t, c, later.add)
	})
	report(t, append(faults, later.faults()...))
	t.Logf("%d crash clones", clones)
	if least := int64(part(100, 5000)); clones < least {
		t.Errorf("%d crash clones; want %d", clones, least)
	}
}

// report tells the first few of many faults.
func report(t testing.TB, faults []error) {
	t.Helper()
	for i, err := range faults {
		if i == 8 {
			t.Fatalf("and %d more", len(faults)-i)
		}
		t.Errorf("%v", err)
	}
}
