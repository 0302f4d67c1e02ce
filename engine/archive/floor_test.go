package archive

import (
	"context"
	"strings"
	"testing"

	"anabranch.dev/connectors/objectstore"
)

// versionedStore counts the deleted pieces and marks that listings pass. Like MinIO, it looks one object ahead.
type versionedStore struct {
	objectstore.Store
	deleted []string
	passed  int
}

func (s *versionedStore) Delete(ctx context.Context, names ...string) error {
	if strings.HasPrefix(names[0], logPrefix) || strings.HasPrefix(names[0], marksPrefix) {
		s.deleted = append(s.deleted, names...)
	}
	return s.Store.Delete(ctx, names...)
}

func (s *versionedStore) List(ctx context.Context, prefix, after string, limit int) ([]objectstore.Object, error) {
	page, err := s.Store.List(ctx, prefix, after, limit+1)
	for _, name := range s.deleted {
		if strings.HasPrefix(name, prefix) && name > after && (len(page) <= limit || name < page[limit].Name) {
			s.passed++
		}
	}
	return page[:min(len(page), limit)], err
}

func TestNoListingPassesPrunedPieces(t *testing.T) {
	store := &versionedStore{}
	c := newCluster(t, func(c *Config) { store.Store, c.Store, c.Parallel = c.Store, store, 1 })
	for incarnation := range uint64(2) {
		c.startNode("ORIGIN", incarnation+1)
		for range 3 {
			c.runDays(1).pruneArchive(day)
			c.wantRestorable(c.now)
			c.wantNoFaults()
		}
	}
	if floors := c.listNames(floorsPrefix); store.passed > 0 || len(floors) != 4 {
		t.Errorf("listings passed %d deleted objects, and the floors are %v; want 0, and one for each log",
			store.passed, floors)
	}
}

func TestPrunedSnapshotCanBePutBack(t *testing.T) {
	c := newCluster(t).runDays(3)
	copies := map[string][]byte{}
	for _, name := range c.listNames("") {
		copies[name] = c.getObject(name)
	}
	first := c.pruneArchive(day)
	for name, object := range copies {
		c.putObject(name, object)
	}
	c.wantRestorable(testStart.Add(day))
	c.store.Fault = func(op objectstore.Operation, name string) error {
		if op == objectstore.OpDelete && strings.HasPrefix(name, logPrefix) {
			return errOutage
		}
		return nil
	}
	_, err := c.writer.Prune(t.Context(), c.now, day)
	wantError(t, "Prune", err, errOutage)
	c.store.Fault = nil
	if again := c.pruneArchive(day); again.Pieces != first.Pieces {
		t.Errorf("%d pieces are pruned; want %d again", again.Pieces, first.Pieces)
	}
}

func TestFailedDeletionOfFloorIsReportedUnlessItIsLocked(t *testing.T) {
	c := newCluster(t).runDays(2)
	c.pruneArchive(day)
	failure := objectstore.ErrRejected
	c.store.Fault = func(op objectstore.Operation, name string) error {
		if op == objectstore.OpDelete && strings.HasPrefix(name, floorsPrefix) {
			return failure
		}
		return nil
	}
	c.runDays(1).pruneArchive(day)

	failure = errOutage
	c.runDays(1)
	_, err := c.writer.Prune(t.Context(), c.now, day)
	wantError(t, "Prune", err, errOutage)
}
