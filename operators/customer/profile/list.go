package profile

import (
	"slices"

	"anabranch.dev/state"
)

// entry is an element of a profile's list, which is sorted by a unique key. Merging is
// commutative, so a list does not depend on the order of facts.
type entry[T any] interface {
	*T
	compareKey(*T) int
	// mergeFrom adds another entry with the same key.
	mergeFrom(*T)
}

// findEntry is a binary search that, unlike slices.BinarySearchFunc, copies no entry to the
// heap.
func findEntry[T any, P entry[T]](list []T, one *T) (int, bool) {
	from, to := 0, len(list)
	for from < to {
		switch at := (from + to) / 2; P(one).compareKey(&list[at]) {
		case 0:
			return at, true
		case 1:
			from = at + 1
		default:
			to = at
		}
	}
	return from, false
}

// mergeInto merges entries into a list, in place.
func mergeInto[T any, P entry[T]](list, more []T) []T {
	if len(more) == 0 { // most lists of a fact are, and this is inlined
		return list
	}
	return mergeSome[T, P](list, more)
}

func mergeSome[T any, P entry[T]](list, more []T) []T {
	for i := range more {
		if at, found := findEntry[T, P](list, &more[i]); found {
			P(&list[at]).mergeFrom(&more[i])
		} else {
			one := more[i] // it may be right behind the list
			list = append(list, one)
			copy(list[at+1:], list[at:])
			list[at] = one
		}
	}
	return list
}

// cloneToGrow copies a list that is about to change, with room for more entries.
func cloneToGrow[T any](list []T, more int) []T { return append(make([]T, 0, len(list)+more), list...) }

// mergeLists merges two lists. It modifies neither and does not retain b.
func mergeLists[T any, P entry[T]](a, b []T) []T {
	if len(b) == 0 {
		return a
	}
	return mergeInto[T, P](copyToMerge(a, b), b)
}

// copyToMerge returns a, or a copy if merging b will change it.
func copyToMerge[T any](a, b []T) []T {
	if len(b) == 0 {
		return a
	}
	return cloneToGrow(a, len(b))
}

// addEntry is [mergeInto] for one entry, staged behind the list to keep it off the heap.
func addEntry[T any, P entry[T]](list []T, one T) []T {
	n := len(list)
	list = append(list, one)
	if n == 0 {
		return list
	}
	return mergeInto[T, P](list[:n], list[n:])
}

// limit bounds a list's entries and the bytes of its names, to keep a row below
// [state.MaxRowBytes].
type limit struct{ entries, bytes int }

// evictable is an entry with a time, by which the oldest is evicted, and its names' bytes.
type evictable[T any] interface {
	entry[T]
	ageAndSize() (state.Time, int)
}

func nameBytes[T any, P evictable[T]](list []T) (size int) {
	for i := range list {
		_, n := P(&list[i]).ageAndSize()
		size += n
	}
	return size
}

// keepCounting evicts the oldest entries beyond a limit, and adds their number to lost. It works in place: a
// list above its limit is never a stored row's.
func keepCounting[T any, P evictable[T]](list []T, l limit, lost *int) []T {
	if len(list) == 0 { // most are
		return list
	}
	kept := evictOldest[T, P](list, l, nil)
	*lost += len(list) - len(kept)
	return kept
}

// evictOldest is [keepCounting] with a callback for each evicted entry.
func evictOldest[T any, P evictable[T]](list []T, l limit, evicted func(T)) []T {
	size := nameBytes[T, P](list)
	for len(list) > l.entries || size > l.bytes {
		oldest, least, length := 0, state.Time(0), 0
		for i := range list {
			if t, n := P(&list[i]).ageAndSize(); i == 0 || t < least {
				oldest, least, length = i, t, n
			}
		}
		size -= length
		if evicted != nil {
			evicted(list[oldest])
		}
		list = slices.Delete(list, oldest, oldest+1)
	}
	return list
}
