package placeset

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"
)

// Set is a set of places. The place with the number n is bit n%64 of word n/64, and words that are missing at the end are empty.
//
// The methods that return a set work in the memory of their receiver, as append does.
type Set []uint64

// Has reports whether a place is in the set.
func (s Set) Has(place int) bool { return place>>6 < len(s) && s[place>>6]>>(place&63)&1 != 0 }

// With adds a place.
func (s Set) With(place int) Set {
	s = s.Extend(place>>6 + 1)
	s[place>>6] |= 1 << (place & 63)
	return s
}

// Drop removes a place.
func (s Set) Drop(place int) Set {
	if place>>6 < len(s) {
		s[place>>6] &^= 1 << (place & 63)
	}
	return s
}

// Extend appends empty words until there are at least so many.
func (s Set) Extend(words int) Set {
	if n := len(s); n < words {
		s = slices.Grow(s, words-n)[:words]
		clear(s[n:])
	}
	return s
}

// CopyOf replaces the places by those of another set.
func (s Set) CopyOf(other Set) Set { return append(s[:0], other...) }

// And keeps the places that another set has too.
func (s Set) And(other Set) Set {
	s = s[:min(len(s), len(other))]
	for i := range s {
		s[i] &= other[i]
	}
	return s
}

// Or adds the places of another set.
func (s Set) Or(other Set) Set {
	s = s.Extend(len(other))
	for i, word := range other {
		s[i] |= word
	}
	return s
}

// Without removes the places of another set.
func (s Set) Without(other Set) Set {
	for i := range min(len(s), len(other)) {
		s[i] &^= other[i]
	}
	return s
}

// Overlaps reports whether two sets have a place in common.
func (s Set) Overlaps(other Set) bool {
	for i := range min(len(s), len(other)) {
		if s[i]&other[i] != 0 {
			return true
		}
	}
	return false
}

// Count returns how many places there are.
func (s Set) Count() (places int) {
	for _, word := range s {
		places += bits.OnesCount64(word)
	}
	return places
}

// End returns the number after the highest, or 0 for an empty set.
func (s Set) End() int {
	for i, word := range slices.Backward(s) {
		if word != 0 {
			return i<<6 + bits.Len64(word)
		}
	}
	return 0
}

// All visits the places in order of number.
func (s Set) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i, word := range s {
			for ; word != 0; word &= word - 1 {
				if !yield(i<<6 + bits.TrailingZeros64(word)) {
					return
				}
			}
		}
	}
}

// Pack returns the set as it is stored and sent, in new memory: its words up to the last place, little endian.
func (s Set) Pack() []byte {
	words := s[:(s.End()+63)>>6]
	if len(words) == 0 {
		return nil
	}
	packed := make([]byte, 8*len(words))
	for i, word := range words {
		binary.LittleEndian.PutUint64(packed[8*i:], word)
	}
	return packed
}

// Unpack replaces the places by those of a packed set.
func (s Set) Unpack(packed []byte) Set {
	s = slices.Grow(s[:0], len(packed)/8)[:len(packed)/8]
	for i := 0; i < len(s) && len(packed) >= 8; i++ { // which spares the checks of bounds
		s[i], packed = binary.LittleEndian.Uint64(packed), packed[8:]
	}
	return s
}

// IsInPacked is [Set.Has] for a packed set.
func IsInPacked(packed []byte, place int) bool {
	return place>>3 < len(packed) && packed[place>>3]>>(place&7)&1 != 0
}

// FindPackedEnd is [Set.End] for a packed set.
func FindPackedEnd(packed []byte) int {
	if len(packed) == 0 {
		return 0
	}
	last := len(packed) - 8
	return 8*last + bits.Len64(binary.LittleEndian.Uint64(packed[last:]))
}
