package pebblestate

import (
	"encoding/binary"
	"slices"
	"sort"
)

// keySet is an ordered set of row keys with one pointer per page, not per key, for the garbage collector to
// follow. A page is never empty, and holds its keys in order:
//
//	length (uvarint) | key | length | key ...
type keySet struct {
	pages [][]byte
	bytes int64 // of all pages
}

const keyPageBytes = 512

func appendKey[K string | []byte](page []byte, key K) []byte {
	return append(binary.AppendUvarint(page, uint64(len(key))), key...)
}

// keyAt returns the key at an offset of a page, and the offset of the next.
func keyAt(page []byte, at int) (key []byte, next int) {
	n, size := uint64(page[at]), 1
	if n >= 0x80 {
		n, size = binary.Uvarint(page[at:])
	}
	next = at + size + int(n)
	return page[at+size : next], next
}

// appendKey adds a key that is above all others.
func (k *keySet) appendKey(key []byte) {
	if n := len(k.pages); n == 0 || len(k.pages[n-1])+len(key) >= keyPageBytes {
		k.pages = append(k.pages, make([]byte, 0, keyPageBytes))
	}
	last := len(k.pages) - 1
	k.setPage(last, appendKey(k.pages[last], key))
}

func (k *keySet) setPage(i int, page []byte) {
	k.bytes += int64(len(page) - len(k.pages[i]))
	k.pages[i] = page
}

// keyCursor is a position in a set. Changing the set invalidates it.
type keyCursor struct {
	set      *keySet
	page, at int
}

// seekKey returns the position of a key, or where it would be inserted.
func (k *keySet) seekKey(key string) (c keyCursor, found bool) {
	c.set = k
	if len(k.pages) == 0 {
		return c, false
	}
	c.page = sort.Search(len(k.pages)-1, func(i int) bool {
		first, _ := keyAt(k.pages[i+1], 0)
		return string(first) > key
	})
	for page := k.pages[c.page]; c.at < len(page); {
		other, next := keyAt(page, c.at)
		if string(other) >= key {
			return c, string(other) == key
		}
		c.at = next
	}
	return c, false
}

// nextKey returns the key at the cursor and moves on.
func (c *keyCursor) nextKey() (key []byte, ok bool) {
	for ; c.page < len(c.set.pages); c.page, c.at = c.page+1, 0 {
		if page := c.set.pages[c.page]; c.at < len(page) {
			key, c.at = keyAt(page, c.at)
			return key, true
		}
	}
	return nil, false
}

func (k *keySet) insertKey(key string) {
	c, found := k.seekKey(key)
	if found {
		return
	}
	if last := len(k.pages) - 1; last < 0 || c.page == last && c.at == len(k.pages[last]) {
		k.appendKey([]byte(key))
		return
	}
	var buf [64]byte
	page := slices.Insert(k.pages[c.page], c.at, appendKey(buf[:0], key)...)
	k.setPage(c.page, page)
	if len(page) > keyPageBytes {
		_, half := keyAt(page, 0)
		for next := half; next <= len(page)/2; _, next = keyAt(page, next) {
			half = next
		}
		k.pages = slices.Replace(k.pages, c.page, c.page+1, slices.Clone(page[:half]), slices.Clone(page[half:]))
	}
}

func (k *keySet) removeKey(key string) {
	c, found := k.seekKey(key)
	if !found {
		return
	}
	_, next := keyAt(k.pages[c.page], c.at)
	page := slices.Delete(k.pages[c.page], c.at, next)
	if len(page) < cap(page)/8 {
		page = slices.Clone(page)
	}
	if k.setPage(c.page, page); len(page) == 0 && c.page == 0 {
		k.pages = k.pages[1:] // so that draining a queue moves nothing
	} else if len(page) == 0 {
		k.pages = slices.Delete(k.pages, c.page, c.page+1)
	}
}
