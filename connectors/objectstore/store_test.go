package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

func TestHangingStoreTimesOutWithFewGoroutines(t *testing.T) {
	var calls atomic.Int64
	store := WithTimeout(hangingStore{calls: &calls, until: t.Context().Done()}, time.Millisecond)
	for range 2 * maxCalls {
		if _, err := store.Get(t.Context(), "a"); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("Get = %v; want a timeout", err)
		}
	}
	if n := calls.Load(); n > maxCalls {
		t.Errorf("%d calls hang; want at most %d", n, maxCalls)
	}
}

// hangingStore ignores its context, as a dead network mount does.
type hangingStore struct {
	Store
	calls *atomic.Int64
	until <-chan struct{}
}

func (s hangingStore) Get(context.Context, string) ([]byte, error) {
	s.calls.Add(1)
	<-s.until
	return nil, nil
}

func TestFolderIsPrivateAndLeavesNothingBehind(t *testing.T) {
	ctx, dir := t.Context(), filepath.Join(t.TempDir(), "archive")
	abandoned, yesterday := filepath.Join(dir, partialDir, "1"), time.Now().Add(-24*time.Hour)
	restarted := NewFolder(dir)
	err := errors.Join(
		NewFolder(dir).Put(ctx, "log/old/a", nil),
		os.WriteFile(abandoned, nil, 0o600),
		os.Chtimes(abandoned, yesterday, yesterday),
		restarted.Put(ctx, "log/new/b", nil),
		restarted.Delete(ctx, "log/old/a"),
	)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	err = filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil {
			got = append(got, fmt.Sprintf("%s %o", filepath.Base(name), info.Mode().Perm()))
		}
		return err
	})
	if want := []string{"archive 700", ".partial 700", "log 700", "new 700", "b 600"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the folder has %v, %v; want %v", got, err, want)
	}
	if err := restarted.Put(ctx, "log/../../outside", nil); err == nil {
		t.Error("Put wrote outside the folder")
	}
}
