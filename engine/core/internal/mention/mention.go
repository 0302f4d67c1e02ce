// Package mention finds the names of erased people in dead letters.
//
// A [Set] looks for the few names that are being erased, in all bytes of a stored letter. All names that were ever
// erased are too many for that, and are kept only as hashes. So a [Finder] looks up the strings of a new message.
package mention

import (
	"bytes"
	"slices"
	"strings"
)

// Set finds any of many names in a text, in a time that hardly depends on how many they are.
type Set struct {
	few      [][]byte // nil if there are more than fewNames
	shortest int
	byStart  map[string][]string // by as many of their first bytes as the shortest name has
}

// fewNames is up to how many names a search for each is faster than a lookup for each byte.
const fewNames = 16

// NewSet needs at least one name, and none may be empty.
func NewSet(names []string) *Set {
	set := &Set{shortest: len(names[0]), byStart: map[string][]string{}}
	for _, name := range names {
		set.shortest = min(set.shortest, len(name))
	}
	for _, name := range names {
		start := name[:set.shortest]
		set.byStart[start] = append(set.byStart[start], name)
		if len(names) <= fewNames {
			set.few = append(set.few, []byte(name))
		}
	}
	return set
}

// OccursIn reports whether the bytes contain one of the names.
func (set *Set) OccursIn(encoded []byte) bool {
	if set.few != nil {
		return slices.ContainsFunc(set.few, func(name []byte) bool { return bytes.Contains(encoded, name) })
	}
	for text := string(encoded); len(text) >= set.shortest; text = text[1:] {
		for _, name := range set.byStart[text[:set.shortest]] {
			if strings.HasPrefix(text, name) {
				return true
			}
		}
	}
	return false
}
