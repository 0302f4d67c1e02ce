package node

import (
	"context"
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/countertest"
)

func TestWatch(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	r := start(t, newConfig(t, t.TempDir(), b.Addr()))
	r.ready()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	watched, lazy := r.Watch(ctx), r.Watch(ctx)
	buffer := cap(lazy)
	n := buffer + 10
	for i := range n {
		if _, err := r.Submit(patient(t), countertest.Event(fmt.Sprint(i), "a", 1), false); err != nil {
			t.Fatal(err)
		}
		if w := <-watched; w.Lost != 0 || w.Record.Number != uint64(i+1) {
			t.Fatalf("watched number %d with %d lost; want %d, none lost", w.Record.Number, w.Lost, i+1)
		}
	}
	for range buffer {
		<-lazy
	}
	if _, err := r.Submit(patient(t), countertest.Event("last", "a", 1), false); err != nil {
		t.Fatal(err)
	}
	if w := <-lazy; w.Lost != n-buffer {
		t.Errorf("a slow watcher was told of %d lost; want %d", w.Lost, n-buffer)
	}
	cancel()
	eventually(t, "end of the watch", func() bool {
		_, open := <-watched
		return !open
	})
	r.mustEnd()
}
