// Package triage chooses the dead letter that a full shard gives up: the oldest of the commonest code and,
// within that, type. One faulty tracker or beacon must not push out a refused order.
//
// The simple way reads all of the shard's letters for each choice. An [Index] keeps their ids in memory instead.
//
// Invariant: a choice depends only on which letters the index has, not on the order in which they came and went.
// Otherwise a replica that has restarted would choose another.
package triage

import (
	"cmp"
	"slices"
)

// Index has the ids of one shard's letters, which sort by age. The zero Index is empty.
type Index struct{ codes []*codeLetters }

// codeLetters has the letters of one code. Neither it nor any of its types is empty.
type codeLetters struct {
	code  string
	count int
	types []*typeLetters
}

type typeLetters struct {
	eventType string
	ids       []string // sorted
}

// AddLetter adds a letter that the index does not have.
func (x *Index) AddLetter(code, eventType, id string) {
	c, t := x.findKind(code, eventType)
	if c == nil {
		c = &codeLetters{code: code}
		x.codes = append(x.codes, c)
	}
	if t == nil {
		t = &typeLetters{eventType: eventType}
		c.types = append(c.types, t)
	}
	at, _ := slices.BinarySearch(t.ids, id)
	t.ids = slices.Insert(t.ids, at, id)
	c.count++
}

// RemoveLetter removes a letter that the index has.
func (x *Index) RemoveLetter(code, eventType, id string) {
	c, t := x.findKind(code, eventType)
	if at, _ := slices.BinarySearch(t.ids, id); at == 0 {
		t.ids = t.ids[1:] // most letters leave as the oldest, and then no other is moved
	} else {
		t.ids = slices.Delete(t.ids, at, at+1)
	}
	c.count--
	if len(t.ids) == 0 {
		c.types = slices.DeleteFunc(c.types, func(other *typeLetters) bool { return other == t })
	}
	if c.count == 0 {
		x.codes = slices.DeleteFunc(x.codes, func(other *codeLetters) bool { return other == c })
	}
}

// ChooseLetter returns the id of the letter to give up. The index must not be empty.
func (x *Index) ChooseLetter() string {
	c := slices.MinFunc(x.codes, func(a, b *codeLetters) int { return cmp.Or(b.count-a.count, cmp.Compare(a.code, b.code)) })
	t := slices.MinFunc(c.types, func(a, b *typeLetters) int { return cmp.Or(len(b.ids)-len(a.ids), cmp.Compare(a.ids[0], b.ids[0])) })
	return t.ids[0]
}

// findKind returns nil for a code or type that has no letters.
func (x *Index) findKind(code, eventType string) (*codeLetters, *typeLetters) {
	i := slices.IndexFunc(x.codes, func(c *codeLetters) bool { return c.code == code })
	if i < 0 {
		return nil, nil
	}
	c := x.codes[i]
	if j := slices.IndexFunc(c.types, func(t *typeLetters) bool { return t.eventType == eventType }); j >= 0 {
		return c, c.types[j]
	}
	return c, nil
}
