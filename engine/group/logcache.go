package group

import (
	"sync"

	"github.com/hashicorp/raft"
)

// The newest entries stay in memory, so that replicating and applying them reads no disk. A backlog has entries
// of a megabyte. Reading one again takes far less time than applying it, so only a few of those are kept.
const (
	cachedEntries = 256
	cachedBytes   = 8 << 20
)

// logCache keeps the newest entries of a log in memory. Unlike [raft.LogCache], it also limits their size.
// It is safe for any goroutine.
type logCache struct {
	raft.LogStore

	mu         sync.RWMutex // guards what follows
	ring       [cachedEntries]*raft.Log
	first, end uint64 // the ring has the entries in [first, end)
	bytes      int
}

// GetLog implements raft.LogStore.
func (c *logCache) GetLog(index uint64, l *raft.Log) error {
	if cached := c.findEntry(index); cached != nil {
		*l = *cached
		return nil
	}
	return c.LogStore.GetLog(index, l)
}

func (c *logCache) findEntry(index uint64) *raft.Log {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if index < c.first || index >= c.end {
		return nil
	}
	return c.ring[index%cachedEntries]
}

// StoreLog implements raft.LogStore.
func (c *logCache) StoreLog(l *raft.Log) error { return c.StoreLogs([]*raft.Log{l}) }

// StoreLogs implements raft.LogStore. The last entry is always kept, because each request to a follower needs its term.
func (c *logCache) StoreLogs(logs []*raft.Log) error {
	if err := c.LogStore.StoreLogs(logs); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, l := range logs {
		if l.Index != c.end {
			c.restartAt(l.Index)
		}
		for c.first < c.end && (c.end-c.first == cachedEntries || c.bytes+len(l.Data) > cachedBytes) {
			c.dropOldest()
		}
		c.ring[l.Index%cachedEntries] = l
		c.bytes += len(l.Data)
		c.end++
	}
	return nil
}

// DeleteRange implements raft.LogStore.
func (c *logCache) DeleteRange(low, high uint64) error {
	c.mu.Lock()
	c.restartAt(0)
	c.mu.Unlock()
	return c.LogStore.DeleteRange(low, high)
}

func (c *logCache) restartAt(index uint64) {
	clear(c.ring[:])
	c.first, c.end, c.bytes = index, index, 0
}

func (c *logCache) dropOldest() {
	oldest := &c.ring[c.first%cachedEntries]
	c.bytes -= len((*oldest).Data)
	*oldest = nil
	c.first++
}
