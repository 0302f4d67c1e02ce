package pebblestate

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestWriterRestsUntilSomebodyWaits(t *testing.T) {
	const slices = 100
	for name, c := range map[string]struct {
		within            time.Duration
		awaitedAt, wanted int
	}{
		"nobody waits":   {time.Hour, slices, slices},
		"somebody waits": {time.Hour, 30, 30},
		"time is up":     {10*restTime - 1, slices, 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := newStore(Options{FlushEvery: 2 * c.within}.withDefaults())
			began, s := time.Now(), store.writer.planRests(t.Context(), nil)
			for done := range slices {
				if done == c.awaitedAt {
					store.queue.requestRun(1)
				}
				s.began = s.began.Add(-sliceTime) // the work of a slice
				for range 64 {
					s.countStep()
				}
			}
			if rests := int(time.Since(began) / restTime); rests != c.wanted {
				t.Errorf("%s: %d rests; want %d", name, rests, c.wanted)
			}
		})
	}
}

func TestOnlyBackgroundWorkIsNotAwaited(t *testing.T) {
	for name, c := range map[string]struct {
		act     func(q *queue)
		awaited bool
	}{
		"a digest":        {func(q *queue) { q.addBarrierLocked(&barrier{digestsOnly: true}) }, false},
		"a checkpoint":    {func(q *queue) { q.addBarrierLocked(&barrier{patient: true}) }, false},
		"a view":          {func(q *queue) { q.addBarrierLocked(&barrier{}) }, true},
		"a requested run": {func(q *queue) { q.requestRun(1) }, true},
		"a full run":      {func(q *queue) { q.unwritten.bytes = q.runBytes }, true},
	} {
		q := newQueue(&Options{FlushBytes: 1 << 20, QueueBytes: 2 << 20})
		if err := q.commitEntry(1, func() {}); err != nil {
			t.Fatal(err)
		}
		if c.act(q); q.isAwaited(0) != c.awaited {
			t.Errorf("with %s the writer is awaited = %t; want %t", name, q.isAwaited(0), c.awaited)
		}
	}
}
