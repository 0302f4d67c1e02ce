package hold

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// claimStore hides how a resource's claims are stored. Most resources have few open ones, and these
// share a row. Those that don't fit there have a row each.
//
// Invariant: a claim is in at most one of the two places.
type claimStore struct {
	few  operators.Table[Claims] `name:"few_claims" rows:"1"`
	many operators.Table[Claim]  `name:"claims" rows:"MaxClaims"` // by order and attempt
}

// ExpandClaim returns the claim that a row of a book stands for.
func ExpandClaim(key string, row *Claim) Claim {
	claim := *row
	if claim.State = cmp.Or(claim.State, Decided); claim.Order == "" {
		claim.Order, _, _ = strings.Cut(key, "\x00")
	}
	if len(claim.Parts) > maxPlainParts {
		claim.Parts = restorePlaces(claim.Parts)
	}
	return claim
}

func (s *claimStore) readFew(r operators.Reader) Claims {
	few, _ := s.few.Get(r, "")
	return few
}

func (s *claimStore) read(r operators.Reader, key string) (claim Claim, open bool) {
	if fields, found := s.readFew(r).find(key); found {
		return unpackClaim(key, fields), true
	}
	if row := s.many.Stored(r, key); row != nil {
		return ExpandClaim(key, row), true
	}
	return Claim{}, false
}

func (s *claimStore) count(r operators.Reader) int { return s.readFew(r).count() + s.many.Count(r) }

// scan visits the claims from a key on, in order, until fn returns false.
func (s *claimStore) scan(r operators.Reader, from string, fn func(key string, claim Claim) bool) {
	few, more := slices.DeleteFunc(s.readFew(r).List(), func(k KeyedClaim) bool { return k.Key < from }), true
	s.many.ScanFrom(r, "", from, func(key string, row *Claim) bool {
		for ; more && len(few) > 0 && few[0].Key < key; few = few[1:] {
			more = fn(few[0].Key, few[0].Claim)
		}
		more = more && fn(key, ExpandClaim(key, row))
		return more
	})
	for ; more && len(few) > 0; few = few[1:] {
		more = fn(few[0].Key, few[0].Claim)
	}
}

// write stores a claim. From feature.FewClaims on it leaves out the usual state, and the order, which is in the key.
func (s *claimStore) write(c operators.Context, key string, claim *Claim) {
	row, stored := *claim, s.readFew(c)
	if c.Level() >= feature.FewClaims || stored.count() > 0 {
		if strings.IndexByte(row.Order, 0) < 0 { // else the key has it escaped
			row.Order = ""
		}
		if row.State == Decided {
			row.State = ""
		}
		few, removed := stored.without(key)
		if removed || few.hasRoom() && s.many.Stored(c, key) == nil {
			if all, fits := few.with(key, &row); fits {
				s.few.Set(c, "", all)
				return
			}
		}
		if removed {
			s.storeFew(c, few)
		}
	}
	if len(row.Parts) > maxPlainParts && c.Level() >= feature.LargeShipments {
		row.Parts = omitRepeatedPlaces(row.Parts)
	}
	s.many.Set(c, key, row)
}

// maxPlainParts is how many parts a claim stores with their names. An order may have thousands of lines of one SKU.
const maxPlainParts = 32

// omitRepeatedPlaces returns a copy of parts in which one without a location is at the place of the one before.
func omitRepeatedPlaces(parts []event.HoldPart) []event.HoldPart {
	short := slices.Clone(parts)
	for i := 1; i < len(parts); i++ {
		if parts[i].Location == parts[i-1].Location && parts[i].Pool == parts[i-1].Pool {
			short[i].Location, short[i].Pool = "", ""
		}
	}
	return short
}

// restorePlaces undoes omitRepeatedPlaces. No part of a claim on stock lacks a location, and one on a capacity has one part.
func restorePlaces(short []event.HoldPart) []event.HoldPart {
	parts := slices.Clone(short)
	for i := 1; i < len(parts); i++ {
		if parts[i].Location == "" {
			parts[i].Location, parts[i].Pool = parts[i-1].Location, parts[i-1].Pool
		}
	}
	return parts
}

func (s *claimStore) delete(c operators.Context, key string) {
	if few, removed := s.readFew(c).without(key); removed {
		s.storeFew(c, few)
	} else {
		s.many.Delete(c, key)
	}
}

func (s *claimStore) storeFew(c operators.Context, few Claims) {
	if few.count() == 0 {
		s.few.Delete(c, "")
	} else {
		s.few.Set(c, "", few)
	}
}

// Claims is the row that a resource's first claims share. They are packed, so that neither finding
// nor adding one has to look at the others. Both fields have them in one order, the one written last at the end:
//
//	in Tags     a hash of the key (1 byte) | the claim's size in Packed (1)
//	in Packed   key | Order | State | Attempt | 2 × Round, plus 1 if Final | Number | parts, up to that size
//	part        Line | Location | Pool | Quantity
//
// A number is a uvarint of its 64 bits, and a string follows its length. Order and State are mostly empty; see [ExpandClaim].
type Claims struct {
	Tags   string `v:"tags"`
	Packed string `v:"packed"`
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
		claim := c.Packed[from:][:c.Tags[at+1]]
		from += len(claim)
		key, fieldsAt := packing.StringAt(claim, 0)
		list = append(list, KeyedClaim{key, unpackClaim(key, claim[fieldsAt:])})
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
			if stored, _ := packing.StringAt(c.Packed[from:to], 0); stored == key {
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
	_, fieldsAt := packing.StringAt(c.Packed, from)
	return c.Packed[fieldsAt:to], true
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

// with adds a claim whose key is new, unless that is too large or has ranks.
func (c Claims) with(key string, claim *Claim) (all Claims, fits bool) {
	if len(claim.Ranks) > 0 {
		return c, false
	}
	b, final := packing.AppendString(make([]byte, 0, 128), key), int64(0)
	b = packing.AppendString(packing.AppendString(b, claim.Order), claim.State)
	if claim.Final {
		final = 1
	}
	b = appendInt(appendInt(appendInt(b, claim.Attempt), claim.Round<<1|final), claim.Number)
	for i := range claim.Parts {
		p := &claim.Parts[i]
		b = appendInt(packing.AppendString(packing.AppendString(appendInt(b, p.Line), p.Location), p.Pool), p.Quantity)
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
	r := packing.NewOperatorReader(fields)
	c := Claim{Order: r.ReadString(), State: r.ReadString(),
		Attempt: int64(r.ReadUint()), Round: int64(r.ReadUint()), Number: int64(r.ReadUint())}
	c.Round, c.Final = c.Round>>1, c.Round&1 == 1
	for r.HasMore() {
		c.Parts = append(c.Parts, event.HoldPart{Line: int64(r.ReadUint()), Location: r.ReadString(), Pool: r.ReadString(),
			Quantity: int64(r.ReadUint())})
	}
	return ExpandClaim(key, &c)
}

func appendInt(b []byte, n int64) []byte { return binary.AppendUvarint(b, uint64(n)) }

// Tombstones remembers that keys were used, such as those of ended claims, in one row of a
// resource. Each shipped line leaves two, and a row of its own would cost more than the booking.
// Their number is bounded, so the caller needs a table for those that don't fit.
//
// A key is known by its 64-bit hash. Keys with different lifetimes are different keys.
type Tombstones struct {
	table operators.Table[TombstoneList] `name:"tombstones" rows:"1" lifetime:"MaxTombstoneLifetime+TombstoneGrace"`
}

// TombstoneList is the row of [Tombstones]. Expired ones stay until it is next pruned.
type TombstoneList struct {
	// Packed has the keys in the order of arrival, in little endian. Items of one size are appended in
	// place, and searched without being decoded.
	//
	//	hash of key and lifetime (8 bytes) | minute of log time at which it expires (4)
	Packed []byte `v:"packed"`
}

// MostBytes implements [operators.Sized].
func (l *TombstoneList) MostBytes() int { return len(l.Packed) + 16 }

const (
	MaxTombstones  = 128
	pruneEvery     = 16 // tombstones in the row; it divides MaxTombstones
	hashBytes      = 8
	tombstoneBytes = hashBytes + 4
	// MaxTombstoneLifetime is the longest that a tombstone can be kept.
	MaxTombstoneLifetime = 31 * state.Day
	// TombstoneGrace is added to each lifetime, because an event that was stamped ahead of log time
	// stays within an age limit for longer.
	TombstoneGrace = state.Hour
)

// Has reports whether a key was added with this lifetime, and has not expired.
func (t *Tombstones) Has(r operators.Reader, key string, lifetime state.Time) bool {
	row := t.table.Stored(r, "")
	if row == nil {
		return false
	}
	hash := hashTombstone(key, lifetime)
	for rest := row.Packed; len(rest) >= tombstoneBytes; rest = rest[tombstoneBytes:] {
		if binary.LittleEndian.Uint64(rest) == hash && expiryOf(rest) > r.LogTime() {
			return true
		}
	}
	return false
}

// Add remembers a key, and returns false if it can't. It extends the list in place: the row that it
// replaces ends before the new key, so nobody sees that one change.
func (t *Tombstones) Add(c operators.Context, key string, lifetime state.Time) bool {
	if c.Level() < feature.Tombstones {
		return false
	}
	row, _ := t.table.Get(c, "")
	now, live := c.LogTime(), row.Packed
	if len(live)%(pruneEvery*tombstoneBytes) == 0 {
		live = dropExpired(live, now)
	}
	if len(live) >= MaxTombstones*tombstoneBytes {
		return false
	}
	live = binary.LittleEndian.AppendUint64(slices.Grow(live, tombstoneBytes), hashTombstone(key, lifetime))
	t.table.Set(c, "", TombstoneList{binary.LittleEndian.AppendUint32(live, uint32((now+lifetime+TombstoneGrace)/state.Minute))})
	return true
}

// dropExpired returns a copy of the tombstones if any has expired.
func dropExpired(packed []byte, now state.Time) []byte {
	live := make([]byte, 0, MaxTombstones*tombstoneBytes)
	for one := range slices.Chunk(packed, tombstoneBytes) {
		if expiryOf(one) > now {
			live = append(live, one...)
		}
	}
	if len(live) == len(packed) {
		return packed
	}
	return slices.Clone(live)
}

func hashTombstone(key string, lifetime state.Time) uint64 {
	return xxh3.HashStringSeed(key, uint64(lifetime))
}

// expiryOf reads the expiry of the first of some packed tombstones.
func expiryOf(packed []byte) state.Time {
	return state.Time(binary.LittleEndian.Uint32(packed[hashBytes:])) * state.Minute
}
