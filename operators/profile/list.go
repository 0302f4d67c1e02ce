package profile

import (
	"slices"

	"anabranch.dev/state"
)

// item is an entry of a list that is sorted by name and has each name once.
type item[T any] interface {
	*T
	// compare compares the names.
	compare(*T) int
	// add adds what another entry of the same name knows.
	add(*T)
}

// with is a list with one more entry, or more in the one of its name. The list
// itself stays as it is: a stored row is never changed.
func with[T any, P item[T]](list []T, one T) []T {
	i, found := slices.BinarySearchFunc(list, &one, func(t T, one *T) int { return P(&t).compare(one) })
	if found {
		list = slices.Clone(list)
		P(&list[i]).add(&one)
		return list
	}
	longer := make([]T, 0, len(list)+1)
	return append(append(append(longer, list[:i]...), one), list[i:]...)
}

// union adds up two lists, and changes neither.
func union[T any, P item[T]](a, b []T) []T {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	case len(b) == 1:
		return with[T, P](a, b[0])
	}
	all := make([]T, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		switch P(&a[0]).compare(&b[0]) {
		case -1:
			all, a = append(all, a[0]), a[1:]
		case 1:
			all, b = append(all, b[0]), b[1:]
		default:
			one := a[0]
			P(&one).add(&b[0])
			all, a, b = append(all, one), a[1:], b[1:]
		}
	}
	return append(append(all, a...), b...)
}

// gathered sorts a list and makes one entry of those of one name.
func gathered[T any, P item[T]](list []T) []T {
	slices.SortFunc(list, func(a, b T) int { return P(&a).compare(&b) })
	n := 0
	for i := range list {
		if n > 0 && P(&list[n-1]).compare(&list[i]) == 0 {
			P(&list[n-1]).add(&list[i])
			continue
		}
		list[n] = list[i]
		n++
	}
	return list[:n]
}

// limit is how much of a list is kept: so many entries, and so many bytes of names,
// which together keep a row below [state.MaxRowBytes].
type limit struct{ entries, bytes int }

// kept says until when an entry is worth keeping, and how many bytes its names are.
type kept interface{ keep() (state.Time, int) }

// within forgets the oldest entries of a list that has become too long, which is no
// stored row's then. What remains depends on the entries, not on the order in which they
// came.
func within[T any, P interface {
	item[T]
	kept
}](list []T, l limit) []T {
	return evict[T, P](list, l, func(T) {})
}

// evict is [within] for a caller who wants what is forgotten.
func evict[T any, P interface {
	item[T]
	kept
}](list []T, l limit, evicted func(T)) []T {
	size := 0
	for i := range list {
		_, n := P(&list[i]).keep()
		size += n
	}
	for len(list) > l.entries || size > l.bytes {
		oldest, least, length := 0, state.Time(0), 0
		for i := range list {
			if t, n := P(&list[i]).keep(); i == 0 || t < least {
				oldest, least, length = i, t, n
			}
		}
		size -= length
		evicted(list[oldest])
		list = slices.Delete(list, oldest, oldest+1)
	}
	return list
}
