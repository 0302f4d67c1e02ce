package hold

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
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

// raiseRank raises a rank of a claim in the shared row, without unpacking the claim. The rank must be at least
// [event.RankPicking], and the book must have no index. It reports false if the claim is not in that row, or would
// outgrow it.
func (s *claimStore) raiseRank(c operators.Context, order string, attempt int64, r event.HoldRank) (isDone bool) {
	few := s.readFew(c)
	at, from, to := few.locate(string(appendClaimKey(make([]byte, 0, operators.RowKeyBytes), order, attempt)))
	if at < 0 {
		return false
	}
	claim := few.Packed[from:to]
	start, end, old := locatePackedRank(claim, r.Location)
	if old >= r.Rank {
		return true
	}
	entry := appendRank(make([]byte, 0, 64), r)
	size := len(claim) - (end - start) + len(entry)
	if size > math.MaxUint8 {
		return false
	}
	var b strings.Builder // one allocation
	b.Grow(len(few.Tags) + len(few.Packed) + len(entry))
	b.WriteString(few.Tags[:at+1])
	b.WriteByte(byte(size))
	b.WriteString(few.Tags[at+tagBytes:])
	b.WriteString(few.Packed[:from+start])
	b.Write(entry)
	b.WriteString(few.Packed[from+end:])
	both := b.String()
	s.few.Set(c, "", Claims{both[:len(few.Tags)], both[len(few.Tags):]})
	return true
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
// nor adding one has to look at the others. Both fields have them in one order, the one added last at the end:
//
//	in Tags     a hash of the key (1 byte) | the claim's size in Packed (1)
//	in Packed   key | Order | State | Attempt | 2 × Round, plus 1 if Final | Number | parts and ranks, up to that size
//	part        Line | Location | Pool | Quantity, which is never 0
//	rank        Rank | Location | empty string | 0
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

// with adds a claim whose key is new, unless that is too large.
func (c Claims) with(key string, claim *Claim) (all Claims, fits bool) {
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
	for _, r := range claim.Ranks {
		b = appendRank(b, r)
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
	room := new(struct { // one allocation for most claims
		parts [1]event.HoldPart
		ranks [1]event.HoldRank
	})
	c.Parts, c.Ranks = room.parts[:0], room.ranks[:0]
	for r.HasMore() {
		number, location, pool, quantity := int64(r.ReadUint()), r.ReadString(), r.ReadString(), int64(r.ReadUint())
		if quantity == 0 {
			c.Ranks = append(c.Ranks, event.HoldRank{Location: location, Rank: number})
		} else {
			c.Parts = append(c.Parts, event.HoldPart{Line: number, Location: location, Pool: pool, Quantity: quantity})
		}
	}
	if len(c.Ranks) == 0 {
		c.Ranks = nil
	}
	return ExpandClaim(key, &c)
}

func appendRank(b []byte, r event.HoldRank) []byte {
	return append(packing.AppendString(appendInt(b, r.Rank), r.Location), 0, 0)
}

// locatePackedRank returns a packed claim's rank at a location, and where that begins and ends. If there is none, it
// returns the claim's end and 0.
func locatePackedRank(claim, location string) (start, end int, rank int64) {
	if claim[len(claim)-1] != 0 { // it ends with a quantity, so it has no rank
		return len(claim), len(claim), 0
	}
	for range 3 { // key, order and state
		_, end = packing.StringAt(claim, end)
	}
	for range 3 { // attempt, round and number
		_, end = packing.UintAt(claim, end)
	}
	for end < len(claim) {
		start = end
		number, at := packing.UintAt(claim, start)
		name, at := packing.StringAt(claim, at)
		_, at = packing.StringAt(claim, at)
		quantity, at := packing.UintAt(claim, at)
		if end = at; quantity == 0 && name == location {
			return start, end, int64(number)
		}
	}
	return end, end, 0
}

func appendInt(b []byte, n int64) []byte { return binary.AppendUvarint(b, uint64(n)) }
