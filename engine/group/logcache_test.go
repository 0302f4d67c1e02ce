package group

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"
)

// readCounter counts the reads that a cache passes on.
type readCounter struct {
	raft.LogStore
	reads int
}

func (r *readCounter) GetLog(index uint64, l *raft.Log) error {
	r.reads++
	return r.LogStore.GetLog(index, l)
}

func TestLogCacheLimitsEntriesAndBytes(t *testing.T) {
	tests := map[string]struct{ entries, entryBytes, wantCached int }{
		"few small entries":          {entries: 10, entryBytes: 100, wantCached: 10},
		"many small entries":         {entries: 3 * cachedEntries, entryBytes: 100, wantCached: cachedEntries},
		"entries of a backlog":       {entries: 20, entryBytes: cachedBytes / 8, wantCached: 8},
		"entries above the limit":    {entries: 3, entryBytes: cachedBytes + 1, wantCached: 1},
		"entries that carry no data": {entries: 2 * cachedEntries, wantCached: cachedEntries},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			const first = 1000
			store := &readCounter{LogStore: raft.NewInmemStore()}
			cache, data := &logCache{LogStore: store}, make([]byte, tt.entryBytes)
			for i := range uint64(tt.entries) {
				if err := cache.StoreLog(&raft.Log{Index: first + i, Data: data}); err != nil {
					t.Fatal(err)
				}
			}
			for age := range tt.entries {
				var l raft.Log
				index := uint64(first + tt.entries - 1 - age)
				if err := cache.GetLog(index, &l); err != nil || l.Index != index || len(l.Data) != tt.entryBytes {
					t.Fatalf("entry %d: got entry %d of %d bytes, error %v", index, l.Index, len(l.Data), err)
				}
				if want := max(0, age+1-tt.wantCached); store.reads != want {
					t.Fatalf("%d reads of the store for the newest %d entries, want %d", store.reads, age+1, want)
				}
			}
		})
	}
}

func TestLogCacheForgetsDeletedEntries(t *testing.T) {
	cache := &logCache{LogStore: raft.NewInmemStore()}
	if err := errors.Join(
		cache.StoreLogs([]*raft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 1}, {Index: 3, Term: 1}}),
		cache.DeleteRange(2, 3),
		cache.StoreLog(&raft.Log{Index: 2, Term: 2}),
	); err != nil {
		t.Fatal(err)
	}
	var l raft.Log
	if err := cache.GetLog(2, &l); err != nil || l.Term != 2 {
		t.Errorf("replaced entry has term %d, error %v; want term 2", l.Term, err)
	}
	if err := cache.GetLog(3, &l); !errors.Is(err, raft.ErrLogNotFound) {
		t.Errorf("deleted entry: error %v, want %v", err, raft.ErrLogNotFound)
	}
}
