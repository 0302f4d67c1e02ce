package pebblestate

import (
	"iter"

	"anabranch.dev/state"
)

// cellSet is the open cells: per shard a hash table with chaining, which costs fewer cache
// misses than a map.
type cellSet struct {
	shards []cellBuckets
	count  int64
}

type cellBuckets struct {
	heads []*cell // a power of two
	count int
}

func (b *cellBuckets) head(hash uint64) **cell { return &b.heads[int(hash)&(len(b.heads)-1)] }

func (b *cellBuckets) link(c *cell) {
	head := b.head(c.hash)
	c.next, *head = *head, c
}

func (s *cellSet) bucketsOf(shard state.Shard) *cellBuckets {
	for int(shard) >= len(s.shards) {
		s.shards = append(s.shards, cellBuckets{heads: make([]*cell, 1)})
	}
	return &s.shards[shard]
}

func (s *cellSet) get(hash uint64, id state.CellID) *cell {
	c := *s.bucketsOf(id.Shard).head(hash)
	for c != nil && (c.hash != hash || c.id != id) {
		c = c.next
	}
	return c
}

func (s *cellSet) add(c *cell) {
	b := s.bucketsOf(c.id.Shard)
	s.count++
	if b.count++; 2*b.count > len(b.heads) {
		grown := cellBuckets{make([]*cell, 2*len(b.heads)), b.count}
		for other := range s.inShard(c.id.Shard) {
			grown.link(other)
		}
		*b = grown
	}
	b.link(c)
}

func (s *cellSet) remove(c *cell) {
	b := s.bucketsOf(c.id.Shard)
	link := b.head(c.hash)
	for *link != c {
		link = &(*link).next
	}
	*link, c.next = c.next, nil
	b.count--
	s.count--
}

// inShard visits a shard's cells, in no order.
func (s *cellSet) inShard(shard state.Shard) iter.Seq[*cell] {
	return func(yield func(*cell) bool) {
		for _, next := range s.bucketsOf(shard).heads {
			for c := next; c != nil; c = next {
				if next = c.next; !yield(c) {
					return
				}
			}
		}
	}
}
