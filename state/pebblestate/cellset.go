package pebblestate

import (
	"iter"

	"anabranch.dev/state"
)

// cellSet holds the open cells in one chained hash table per shard, which costs fewer cache
// misses than a map.
type cellSet struct {
	shards []cellBuckets
}

type cellBuckets struct {
	heads []*cell // the length is a power of two
	count int
}

func (b *cellBuckets) headOf(hash uint64) **cell { return &b.heads[int(hash)&(len(b.heads)-1)] }

func (b *cellBuckets) linkCell(c *cell) {
	head := b.headOf(c.hash)
	c.next, *head = *head, c
}

func (s *cellSet) bucketsOf(shard state.Shard) *cellBuckets {
	for int(shard) >= len(s.shards) {
		s.shards = append(s.shards, cellBuckets{heads: make([]*cell, 1)})
	}
	return &s.shards[shard]
}

func (s *cellSet) findCell(hash uint64, id state.CellID) *cell {
	c := *s.bucketsOf(id.Shard).headOf(hash)
	for c != nil && (c.hash != hash || c.id != id) {
		c = c.next
	}
	return c
}

func (s *cellSet) addCell(c *cell) {
	b := s.bucketsOf(c.id.Shard)
	if b.count++; 2*b.count > len(b.heads) {
		grown := cellBuckets{make([]*cell, 2*len(b.heads)), b.count}
		for other := range s.inShard(c.id.Shard) {
			grown.linkCell(other)
		}
		*b = grown
	}
	b.linkCell(c)
}

func (s *cellSet) removeCell(c *cell) {
	b := s.bucketsOf(c.id.Shard)
	link := b.headOf(c.hash)
	for *link != c {
		link = &(*link).next
	}
	*link, c.next = c.next, nil
	b.count--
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
