package registry

import (
	"container/list"
	"time"
)

// entry is what the registry has said about an id. It does not change once it is cached.
type entry struct {
	id      schemaID
	decode  decodeFunc
	bytes   int // of the schema's text, with its references
	err     error
	expires time.Time // zero: never

	references map[reference]schema // that an unfinished download has got
}

// Limits of a cache.
const (
	maxEntries    = 4096
	maxCacheBytes = 16 << 20
)

// cache drops the entries that were used least recently. The zero value is empty.
type cache struct {
	byID   map[schemaID]*list.Element
	recent list.List
	bytes  int
}

func (c *cache) findEntry(id schemaID) *entry {
	at := c.byID[id]
	if at == nil {
		return nil
	}
	c.recent.MoveToFront(at)
	return at.Value.(*entry)
}

func (c *cache) addEntry(e *entry) {
	if c.byID == nil {
		c.byID = map[schemaID]*list.Element{}
	}
	if old := c.byID[e.id]; old != nil {
		c.removeEntry(old)
	}
	c.byID[e.id] = c.recent.PushFront(e)
	c.bytes += e.bytes
	for len(c.byID) > maxEntries || c.bytes > maxCacheBytes {
		c.removeEntry(c.recent.Back())
	}
}

func (c *cache) removeEntry(at *list.Element) {
	e := c.recent.Remove(at).(*entry)
	delete(c.byID, e.id)
	c.bytes -= e.bytes
}
