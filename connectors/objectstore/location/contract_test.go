package location_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/internal/testing/minioserver"
	"anabranch.dev/internal/testing/tier"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openStore(t *testing.T, c location.Config) objectstore.Store {
	t.Helper()
	store, err := location.Open(c)
	check(t, err)
	return store
}

func listNames(t *testing.T, s objectstore.Store, prefix, after string, limit int) (names []string) {
	t.Helper()
	page, err := s.List(t.Context(), prefix, after, limit)
	check(t, err)
	for _, object := range page {
		names = append(names, object.Name)
	}
	return names
}

func TestContract(t *testing.T) {
	t.Run("memory", func(t *testing.T) {
		checkContract(t, 5100, func(string) objectstore.Store { return new(objectstore.Memory) })
	})
	t.Run("folder", func(t *testing.T) {
		dir := t.TempDir()
		checkContract(t, tier.Pick(t, 20, 20, 5100), func(name string) objectstore.Store {
			return openStore(t, location.Config{URL: "file://" + dir + "/new/" + name})
		})
	})
	t.Run("s3", func(t *testing.T) {
		server := minioserver.Start(t)
		checkContract(t, 5100, func(name string) objectstore.Store { return openStore(t, server.Location(name)) })
	})
}

// checkContract uses stores whose names begin alike, which must not see each other's objects.
func checkContract(t *testing.T, many int, open func(name string) objectstore.Store) {
	checkObjects(t, open("store-2"))
	checkListings(t, open("store"))
	checkReplacementIsAtomic(t, open("store-3"))
	checkWalk(t, open("store-4/deep/"), many)
}

func checkObjects(t *testing.T, s objectstore.Store) {
	ctx := t.Context()
	if names := listNames(t, s, "", "", 10); names != nil {
		t.Errorf("a new store lists %v", names)
	}
	for _, data := range [][]byte{bytes.Repeat([]byte("large"), 1<<20), {}, []byte("small")} {
		check(t, s.Put(ctx, "a/b", data))
		got, err := s.Get(ctx, "a/b")
		check(t, err)
		page, err := s.List(ctx, "", "", 10)
		check(t, err)
		if !bytes.Equal(got, data) || len(page) != 1 || page[0].Size != int64(len(data)) || time.Since(page[0].Modified).Abs() > time.Minute {
			t.Errorf("after a Put of %d bytes, Get has %d and List = %v", len(data), len(got), page)
		}
	}
	check(t, s.Delete(ctx, "a/b", "never/there"))
	if _, err := s.Get(ctx, "a/b"); !errors.Is(err, objectstore.ErrNotFound) {
		t.Errorf("Get(deleted) = %v; want ErrNotFound", err)
	}
	check(t, s.Put(ctx, "a/b", nil))

	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	_, getErr := s.Get(cancelled, "a/b")
	_, listErr := s.List(cancelled, "", "", 1)
	for i, err := range []error{getErr, listErr, s.Put(cancelled, "c", nil), s.Delete(cancelled, "a/b")} {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("cancelled call %d = %v", i, err)
		}
	}
}

func checkListings(t *testing.T, s objectstore.Store) {
	all := []string{"a-1", "a/0/x", "a/0/y", "a/1/x-1", "a/1/y", "a/2", "a0", "b/c/d/e"}
	for _, name := range slices.Backward(all) {
		check(t, s.Put(t.Context(), name, []byte(name)))
	}
	for _, prefix := range []string{"", "a", "a/", "a/1/", "a/1/x", "b/", "c/"} {
		for _, after := range append([]string{"", "a/0/~", "a/00/x~", "a/1/x~", "z"}, all...) {
			want := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return !strings.HasPrefix(name, prefix) || name <= after })
			for _, limit := range []int{1, 3, 100} {
				want := want[:min(limit, len(want))]
				if got := listNames(t, s, prefix, after, limit); !slices.Equal(got, want) {
					t.Errorf("List(%q, %q, %d) = %v; want %v", prefix, after, limit, got, want)
				}
			}
		}
	}
}

func checkReplacementIsAtomic(t *testing.T, s objectstore.Store) {
	const size = 100_000
	var writers errgroup.Group
	for writer := range byte(4) {
		writers.Go(func() error {
			for range 5 {
				putErr := s.Put(t.Context(), "heads/one", bytes.Repeat([]byte{writer}, size))
				got, getErr := s.Get(t.Context(), "heads/one")
				if putErr != nil || len(got) != size || bytes.Count(got, got[:1]) != size {
					return errors.Join(errors.New("the object is not whole"), putErr, getErr)
				}
			}
			return nil
		})
	}
	check(t, writers.Wait())
}

func checkWalk(t *testing.T, s objectstore.Store, count int) {
	var want, got []string
	for i := range count {
		want = append(want, fmt.Sprintf("log/%02d/%04d", i/300, i))
		check(t, s.Put(t.Context(), want[i], nil))
	}
	for object, err := range objectstore.Walk(t.Context(), s, "log/", want[0]) {
		check(t, err)
		got = append(got, object.Name)
	}
	if !slices.Equal(got, want[1:]) {
		t.Errorf("Walk lists %d objects; want %d, in order", len(got), count-1)
	}
}
