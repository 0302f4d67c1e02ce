package hold

import (
	"encoding/binary"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

// Claims is the row that a resource's first claims share. They are packed, so that neither finding
// nor adding one has to look at the others.
type Claims struct {
	Tags   string `v:"tags"`   // of each claim, a byte that its key hashes to
	Packed string `v:"packed"` // of each, its key and its fields, both behind their length
}

// maxPackedBytes bounds the row, which each change copies. It holds about 32 claims.
const maxPackedBytes = 1280

// KeyedClaim is a claim with its key in the book.
type KeyedClaim struct {
	Key string
	Claim
}

// List returns the claims by key.
func (c Claims) List() (list []KeyedClaim) {
	for u := unpacker(c.Packed); u != ""; {
		key := u.readString()
		list = append(list, KeyedClaim{key, unpackClaim(key, u.readString())})
	}
	slices.SortFunc(list, func(a, b KeyedClaim) int { return strings.Compare(a.Key, b.Key) })
	return list
}

func (c Claims) count() int { return len(c.Tags) }

func tagOf(key string) (tag byte) {
	for i := range len(key) {
		tag = tag*37 + key[i]
	}
	return tag
}

// locate returns the position of the claim with a key, or -1, and where it begins and ends in Packed.
func (c Claims) locate(key string) (at, from, to int) {
	tag, u := tagOf(key), unpacker(c.Packed)
	if strings.IndexByte(c.Tags, tag) < 0 {
		return -1, 0, 0
	}
	for at := range len(c.Tags) {
		from = len(c.Packed) - len(u)
		if found, _ := u.readString(), u.readString(); c.Tags[at] == tag && found == key {
			return at, from, len(c.Packed) - len(u)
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
	return u.readString(), true
}

func (c Claims) without(key string) (rest Claims, removed bool) {
	at, from, to := c.locate(key)
	if at < 0 {
		return c, false
	}
	return Claims{c.Tags[:at] + c.Tags[at+1:], c.Packed[:from] + c.Packed[to:]}, true
}

func (c Claims) hasRoom(key string, claim *Claim) bool {
	return len(c.Packed)+len(key)+claim.MostBytes() <= maxPackedBytes
}

// with adds a claim whose key is new.
func (c Claims) with(key string, claim *Claim) Claims {
	fields, final := appendString(appendString(make([]byte, 0, 128), claim.Order), claim.State), int64(0)
	if claim.Final {
		final = 1
	}
	fields = appendInt(appendInt(appendInt(fields, claim.Attempt), claim.Round<<1|final), claim.Number)
	for i := range claim.Parts {
		p := &claim.Parts[i]
		fields = appendInt(appendString(appendString(appendInt(fields, p.Line), p.Location), p.Pool), p.Quantity)
	}
	head := appendInt(appendString(make([]byte, 0, keyBufferBytes), key), int64(len(fields)))
	both, n := c.Tags+string([]byte{tagOf(key)})+c.Packed+string(head)+string(fields), c.count()+1 // one allocation
	return Claims{both[:n], both[n:]}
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
