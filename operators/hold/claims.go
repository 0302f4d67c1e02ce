package hold

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// Claims is the row that a resource's first claims share. They are packed, so that neither finding
// nor adding one has to look at the others.
type Claims struct {
	Tags   string `v:"tags"`   // of each claim, a byte that its key hashes to and a byte with its packed size
	Packed string `v:"packed"` // of each, its key behind its length, and its fields
}

const (
	// maxPackedBytes is the size at which the row, which each change copies, takes no more claims.
	// It then holds about 32.
	maxPackedBytes = 1152
	tagBytes       = 2
)

// KeyedClaim is a claim with its key in the book.
type KeyedClaim struct {
	Key string
	Claim
}

// List returns the claims by key.
func (c Claims) List() (list []KeyedClaim) {
	for at, from := 0, 0; at < len(c.Tags); at += tagBytes {
		u := unpacker(c.Packed[from:][:c.Tags[at+1]])
		from += len(u)
		key := u.readString()
		list = append(list, KeyedClaim{key, unpackClaim(key, string(u))})
	}
	slices.SortFunc(list, func(a, b KeyedClaim) int { return strings.Compare(a.Key, b.Key) })
	return list
}

func (c Claims) count() int { return len(c.Tags) / tagBytes }

func tagOf(key string) (tag byte) {
	for i := range len(key) {
		tag = tag*37 + key[i]
	}
	return tag
}

// locate returns where the claim with a key is in Tags, or -1, and where it begins and ends in Packed.
// It begins with the newest, which is most often asked for.
func (c Claims) locate(key string) (at, from, to int) {
	tag := tagOf(key)
	if strings.IndexByte(c.Tags, tag) < 0 {
		return -1, 0, 0
	}
	for at, to = len(c.Tags)-tagBytes, len(c.Packed); at >= 0; at, to = at-tagBytes, from {
		if from = to - int(c.Tags[at+1]); c.Tags[at] == tag {
			if u := unpacker(c.Packed[from:to]); u.readString() == key {
				return at, from, to
			}
		}
	}
	return -1, 0, 0
}

// find returns the packed fields of the claim with a key.
func (c Claims) find(key string) (fields string, found bool) {
	at, from, to := c.locate(key)
	if at < 0 {
		return "", false
	}
	u := unpacker(c.Packed[from:to])
	u.readString()
	return string(u), true
}

func (c Claims) without(key string) (rest Claims, removed bool) {
	switch at, from, to := c.locate(key); {
	case at < 0:
		return c, false
	case to == len(c.Packed):
		return Claims{c.Tags[:at], c.Packed[:from]}, true
	default:
		both, n := c.Tags[:at]+c.Tags[at+tagBytes:]+c.Packed[:from]+c.Packed[to:], len(c.Tags)-tagBytes // one allocation
		return Claims{both[:n], both[n:]}, true
	}
}

func (c Claims) hasRoom() bool { return len(c.Packed) < maxPackedBytes }

// with adds a claim whose key is new, unless that is too large.
func (c Claims) with(key string, claim *Claim) (all Claims, fits bool) {
	b, final := appendString(appendString(appendString(make([]byte, 0, 128), key), claim.Order), claim.State), int64(0)
	if claim.Final {
		final = 1
	}
	b = appendInt(appendInt(appendInt(b, claim.Attempt), claim.Round<<1|final), claim.Number)
	for i := range claim.Parts {
		p := &claim.Parts[i]
		b = appendInt(appendString(appendString(appendInt(b, p.Line), p.Location), p.Pool), p.Quantity)
	}
	if len(b) > math.MaxUint8 {
		return c, false
	}
	n := len(c.Tags) + tagBytes
	var both strings.Builder // one allocation
	both.Grow(n + len(c.Packed) + len(b))
	both.WriteString(c.Tags)
	both.Write([]byte{tagOf(key), byte(len(b))})
	both.WriteString(c.Packed)
	both.Write(b)
	return Claims{both.String()[:n], both.String()[n:]}, true
}

func unpackClaim(key, fields string) Claim {
	u := unpacker(fields)
	c := Claim{Order: u.readString(), State: u.readString(), Attempt: u.readInt(), Round: u.readInt(), Number: u.readInt()}
	for c.Round, c.Final = c.Round>>1, c.Round&1 == 1; u != ""; {
		c.Parts = append(c.Parts, event.HoldPart{Line: u.readInt(), Location: u.readString(), Pool: u.readString(), Quantity: u.readInt()})
	}
	return ExpandClaim(key, &c)
}

func appendInt(b []byte, n int64) []byte { return binary.AppendUvarint(b, uint64(n)) }

func appendString(b []byte, s string) []byte { return append(appendInt(b, int64(len(s))), s...) }

// unpacker is the rest of what is being read. Reading beyond its end panics, which fails the call.
type unpacker string

func (u *unpacker) readInt() (n int64) {
	for shift := 0; ; shift += 7 {
		b := (*u)[0]
		if *u, n = (*u)[1:], n|int64(b&0x7f)<<shift; b < 0x80 {
			return n
		}
	}
}

func (u *unpacker) readString() string {
	n := u.readInt()
	s := (*u)[:n]
	*u = (*u)[n:]
	return string(s)
}
