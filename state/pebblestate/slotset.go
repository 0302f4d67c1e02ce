package pebblestate

import (
	"slices"
	"strings"
)

// slotSet is the slots of a table: a list, and a chained hash table once there are many.
type slotSet struct {
	list    []hashedSlot
	buckets []*slot // the length is a power of two; nil for few slots
	sorted  bool
}

type hashedSlot struct {
	hash uint64
	*slot
}

const (
	fewSlots    = 3   // the most slots that are searched by their rows
	linearSlots = 16  // the most slots that are searched linearly
	sortedSlots = 128 // the most slots that a scan sorts
)

func (s *slotSet) bucketOf(hash uint64) **slot { return &s.buckets[int(hash)&(len(s.buckets)-1)] }

func (s *slotSet) findByRow(hash uint64, row string) *slot {
	if s.buckets != nil {
		sl := *s.bucketOf(hash)
		for sl != nil && (sl.hash != hash || sl.row != row) {
			sl = sl.next
		}
		return sl
	}
	for _, h := range s.list {
		if h.hash == hash && h.row == row {
			return h.slot
		}
	}
	return nil
}

// findAmongFew spares the hash. It finds nothing in a larger set.
func (s *slotSet) findAmongFew(row string) *slot {
	if len(s.list) <= fewSlots {
		for _, h := range s.list {
			if len(h.row) == len(row) && (row == "" || h.row == row) {
				return h.slot
			}
		}
	}
	return nil
}

func (s *slotSet) add(sl *slot) {
	sl.position, s.sorted = int32(len(s.list)), len(s.list) == 0
	s.list = append(s.list, hashedSlot{sl.hash, sl})
	if len(s.list) > max(linearSlots, len(s.buckets)/2) {
		s.buildBuckets()
	} else if s.buckets != nil {
		s.linkSlot(sl)
	}
}

func (s *slotSet) linkSlot(sl *slot) {
	head := s.bucketOf(sl.hash)
	sl.next, *head = *head, sl
}

func (s *slotSet) buildBuckets() {
	size := linearSlots
	for size < 3*len(s.list) {
		size *= 2
	}
	s.buckets = make([]*slot, size)
	for _, h := range s.list {
		s.linkSlot(h.slot)
	}
}

func (s *slotSet) remove(sl *slot) {
	last := len(s.list) - 1
	if int(sl.position) != last {
		s.list[sl.position], s.sorted = s.list[last], false
		s.list[last].position = sl.position
	}
	s.list[last] = hashedSlot{}
	s.list = s.list[:last]
	if s.buckets == nil {
		return
	}
	link := s.bucketOf(sl.hash)
	for *link != sl {
		link = &(*link).next
	}
	*link = sl.next
	if last < cap(s.list)/16 { // slices don't shrink by themselves
		if s.list, s.buckets = slices.Clone(s.list), nil; last > linearSlots {
			s.buildBuckets()
		}
	}
}

// sortedFrom lists the slots that are not before a row, in order.
func (s *slotSet) sortedFrom(row string) []hashedSlot {
	if !s.sorted {
		slices.SortFunc(s.list, func(a, b hashedSlot) int { return strings.Compare(a.row, b.row) })
		for i, h := range s.list {
			h.position = int32(i)
		}
		s.sorted = true
	}
	if row == "" {
		return s.list
	}
	at, _ := slices.BinarySearchFunc(s.list, row, func(h hashedSlot, row string) int { return strings.Compare(h.row, row) })
	return s.list[at:]
}
