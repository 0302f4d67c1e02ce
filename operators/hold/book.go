package hold

import (
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Book keeps the claims on one resource. It writes only its own tables and the resource's [Marks].
type Book struct {
	Tombstones Tombstones `opts:"part"` // of ended claims; the operator may add its own

	claims  claimStore               `opts:"part"`
	closed  operators.Table[Closed]  `name:"closed_claims" lifetime:"ClosedLifetime"` // by order, attempt and round
	queue   operators.Table[Pointer] `name:"claim_queue" rows:"MaxClaims"`            // by place and number, oldest first
	decided operators.Table[Pointer] `name:"decided_claims" rows:"MaxClaims"`         // by place, rank and number; see rank.go

	indexing operators.Table[IndexProgress] `name:"index_progress" rows:"1"`
}

// No limit: it allows for a claim of the most lines and places, each of which may be reported.
const maxEffects = 8 * event.MaxLines

// FindRaisedLimit makes room for the claim of an order that has all its lines of one SKU, or one line at very many places.
// The core asks the operator, which may ask its book.
func (b *Book) FindRaisedLimit(level uint8, code string, t *state.Table) int {
	switch {
	case level < feature.LargeShipments:
	case code == operators.CodeTooManyEmits:
		return maxEffects
	case code == operators.CodeRowTooLarge && t == b.claims.many.Spec:
		return state.MaxOutboxBytes
	}
	return 0
}

// Place is one place of a resource.
type Place struct{ Location, Pool string }

// Marks are the claim counters of one place. The operator stores them in its row of the place.
type Marks struct {
	Reserved  int64 `v:"reserved"`  // units granted, decided or not
	Undecided int64 `v:"undecided"` // units of these that are not decided yet
	Queued    int64 `v:"queued"`    // claims that wait here
	Last      int64 `v:"last"`      // number given last to a claim on this place
}

// Resource is the operator's side of a [Book] during one call.
type Resource interface {
	// Limit is how many units of a place may be reserved at all.
	Limit(p Place) int64
	// Marks gives the place's marks to read and to change, for the whole call.
	Marks(p Place) *Marks
	// Answer sends the result of a claim to its order.
	Answer(claim Claim, granted bool, reason string)
}

// Claim states.
const (
	Queued  = "queued"
	Granted = "granted" // reserved, the order has not decided yet
	Decided = "decided" // reserved until released or settled
)

// Reasons of a refusal.
const (
	Short    = "short"    // not enough to promise
	Busy     = "busy"     // others wait for it: ask again in the next round
	Released = "released" // the order has given this claim back
)

// Claim is what one attempt of an order asks for or holds.
type Claim struct {
	Order   string           `v:"order"`
	Attempt int64            `v:"attempt"`
	Round   int64            `v:"round"`
	State   string           `v:"state"`
	Final   bool             `v:"final"`  // decided when it is granted
	Number  int64            `v:"number"` // position in the queues, or in the order of decisions, at its places
	Parts   []event.HoldPart `v:"parts"`

	Searches bool `v:"searches" since:"feature.PlaceSearch" rare:"true"` // until it is granted; see [event.HoldRequested]

	Ranks []event.HoldRank `v:"ranks" since:"feature.ShortfallRanks" rare:"true"` // that its order has sent; see rank.go
}

// MostBytes implements [operators.Sized].
func (c *Claim) MostBytes() int {
	n := 64 + len(c.Order) + len(c.State)
	for i := range c.Parts {
		n += 40 + len(c.Parts[i].Location) + len(c.Parts[i].Pool)
	}
	for i := range c.Ranks {
		n += 16 + len(c.Ranks[i].Location)
	}
	return n
}

// Closed remembers a claim that was refused or has ended.
type Closed struct {
	Reason string `v:"reason"`
}

// Pointer is an index entry: the key of a claim.
type Pointer struct {
	Claim string `v:"claim"`
}

// Limits of a book.
const (
	// MaxClaims is how many claims can be open on one resource, beside those that share a row.
	//
	// Limit (stock): Open reservation requests per SKU or per location's daily capacity.
	// Beyond (refusal): A further request fails with `too_many_rows`.
	MaxClaims = 1 << 20
	// MaxAnswers is how many waiting claims one call answers, and from how
	// many orders it takes reservations back at most.
	//
	// Limit (stock): Queued reservation requests processed per event.
	// Beyond (steps): A timer processes the rest.
	MaxAnswers = 256
	// MaxGrantScan bounds the claims that one call scans for grants to repeat.
	MaxGrantScan = 256
	// ClosedLifetime is how long a refused or ended claim is known, so that it
	// is never granted again.
	ClosedLifetime = 2 * state.Day
)

// Codes of rejected events.
const (
	// Bug: An internal request to reserve stock is invalid.
	CodePartInvalid = "part_invalid" // no parts, or a quantity that makes no sense
	// Bug: An order tried to confirm a reservation that was never granted.
	CodeHoldUnknown = "hold_unknown"
	// Bug: A reservation request belongs to a sourcing round that the order has abandoned.
	CodeRoundPassed = "round_passed"
)

// MaxQuantity is the largest quantity of one part.
const MaxQuantity = 1_000_000

// ListClaims returns up to limit open claims, in row order.
func (b *Book) ListClaims(r operators.Reader, limit int64) (claims []Claim) {
	b.claims.scan(r, "", func(_ string, claim Claim) bool {
		if int64(len(claims)) >= limit {
			return false
		}
		claim.Number &^= rankedFlag
		claims = append(claims, claim)
		return true
	})
	return claims
}

// HasQueue reports whether any claim waits.
func (b *Book) HasQueue(r operators.Reader) bool { return b.queue.HasRows(r) }

// CountClaims is the number of open claims.
func (b *Book) CountClaims(r operators.Reader) int { return b.claims.count(r) }

// RequestHold grants, queues or refuses a claim. Asking again with the same order,
// attempt and round repeats the answer, except that a claim given back since is
// refused: nothing is held for it. A later round replaces an earlier one.
func (b *Book) RequestHold(c operators.Context, r Resource, e *event.HoldRequested) error {
	if err := checkParts(e.Parts); err != nil {
		return err
	}
	claim := &Claim{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Final: e.Final, Parts: e.Parts,
		Searches: e.Searches && c.Level() >= feature.PlaceSearch}
	if e.Rank != 0 {
		claim.Ranks = rankParts(e.Parts, e.Rank)
	}
	closed := closedKey(e.Order, e.Attempt, e.Round)
	if reason := b.findClosed(c, closed); reason != "" {
		r.Answer(*claim, false, reason) // it was refused or has ended, and must not be granted now
		return nil
	}
	key := claimKeyIn(closed)
	if old, open := b.claims.read(c, key); open {
		switch {
		case old.Round == e.Round && old.State == Queued:
			return nil // the answer follows when its turn comes
		case old.Round == e.Round:
			r.Answer(old, true, "") // a repeat of a granted claim
			return nil
		case old.Round > e.Round || old.State == Decided:
			return operators.Rejectf(CodeRoundPassed, "order %s attempt %d: round %d after round %d", e.Order, e.Attempt, e.Round, old.Round)
		}
		b.closeClaim(c, r, &old) // the order has moved on to a later round
	}
	b.admitClaim(c, r, claim, key)
	return nil
}

// admitClaim grants, queues or refuses a new claim. It fits if its units are free now, and is possible
// if they would be free without the undecided holds. It never passes a claim that waits.
func (b *Book) admitClaim(c operators.Context, r Resource, claim *Claim, key string) {
	var buf [2]placeSum
	sums := findMarks(r, sumParts(buf[:0], claim.Parts))
	fits, possible, othersWait := true, true, false
	for _, s := range sums {
		m, limit := s.marks, r.Limit(s.at)
		fits = fits && s.units <= limit-m.Reserved
		possible = possible && s.units <= limit-(m.Reserved-m.Undecided)
		othersWait = othersWait || m.Queued > 0
	}
	switch {
	case claim.Round > 1 && !possible:
		b.refuseClaim(c, r, claim, Short)
	case claim.Round <= 1 && othersWait:
		b.refuseClaim(c, r, claim, Busy)
	case fits && !othersWait:
		b.grantClaim(c, r, claim, key, sums)
	case claim.Round > 1:
		b.enqueueClaim(c, claim, key, sums)
	default:
		b.refuseClaim(c, r, claim, Short)
	}
}

func (b *Book) grantClaim(c operators.Context, r Resource, claim *Claim, key string, sums []placeSum) {
	for _, s := range sums {
		m := s.marks
		m.Reserved += s.units
		m.Undecided += s.units
		if m.Reserved > r.Limit(s.at) {
			panic("hold: granted above the limit")
		}
	}
	claim.State, claim.Searches = Granted, false
	claim.Number |= findRankedFlag(c)
	if claim.Final {
		b.markDecided(c, claim, key, sums)
	}
	b.claims.write(c, key, claim)
	r.Answer(*claim, true, "")
}

// markDecided turns a granted claim into a reservation.
func (b *Book) markDecided(c operators.Context, claim *Claim, key string, sums []placeSum) {
	claim.State, claim.Number = Decided, claim.Number&rankedFlag|nextNumber(sums)
	for _, s := range sums {
		s.marks.Undecided -= s.units
	}
	if b.isIndexed(c) {
		b.indexClaim(c, key, claim, sums)
	}
}

// isIndexed reports whether a claim that is decided now must enter the index.
func (b *Book) isIndexed(c operators.Context) bool {
	return c.Level() < feature.LazyClaimIndex || b.decided.Count(c) > 0 || b.indexing.Count(c) > 0
}

func (b *Book) indexClaim(c operators.Context, key string, claim *Claim, sums []placeSum) {
	for _, s := range sums {
		b.decided.Set(c, indexKey(c, s.at, claim), Pointer{Claim: key})
	}
}

func (b *Book) refuseClaim(c operators.Context, r Resource, claim *Claim, reason string) {
	b.closed.Set(c, closedKey(claim.Order, claim.Attempt, claim.Round), Closed{Reason: reason})
	r.Answer(*claim, false, reason)
}

// findClosed returns why the claim with a closedKey was refused or has ended, or "".
func (b *Book) findClosed(r operators.Reader, key string) (reason string) {
	if b.Tombstones.Has(r, key, ClosedLifetime) {
		return Released
	}
	if old := b.closed.Stored(r, key); old != nil {
		return old.Reason
	}
	return ""
}

// DecideHold turns a grant into a reservation. Deciding twice does nothing, nor
// does deciding what has ended since.
func (b *Book) DecideHold(c operators.Context, r Resource, e *event.HoldDecided) error {
	key := claimKey(e.Order, e.Attempt)
	claim, open := b.claims.read(c, key)
	if open && claim.Round == e.Round && claim.State == Decided {
		return nil
	}
	if !open || claim.Round != e.Round || claim.State != Granted {
		if b.findClosed(c, closedKey(e.Order, e.Attempt, e.Round)) == Released {
			return nil
		}
		return operators.Rejectf(CodeHoldUnknown, "order %s attempt %d round %d: nothing granted", e.Order, e.Attempt, e.Round)
	}
	var buf [2]placeSum
	b.markDecided(c, &claim, key, findMarks(r, sumParts(buf[:0], claim.Parts)))
	b.claims.write(c, key, &claim)
	return nil
}

// nextNumber takes a number above all that were given at any of the places.
func nextNumber(sums []placeSum) int64 {
	last := int64(0)
	for _, s := range sums {
		last = max(last, s.marks.Last)
	}
	for _, s := range sums {
		s.marks.Last = last + 1
	}
	return last + 1
}

// placeSum is what a claim asks for at one place over all its lines.
type placeSum struct {
	at    Place
	units int64
	marks *Marks // see findMarks
}

// findMarks looks up the marks of each place once, for the functions that grant or queue the claim.
func findMarks(r Resource, sums []placeSum) []placeSum {
	for i := range sums {
		sums[i].marks = r.Marks(sums[i].at)
	}
	return sums
}

// sumParts sums parts by place into sums, which must be empty.
func sumParts(sums []placeSum, parts []event.HoldPart) []placeSum {
next:
	for _, p := range parts {
		at := Place{p.Location, p.Pool}
		for i := range sums {
			if sums[i].at == at {
				sums[i].units += p.Quantity
				continue next
			}
		}
		sums = append(sums, placeSum{at: at, units: p.Quantity})
	}
	return sums
}

func checkParts(parts []event.HoldPart) error {
	if len(parts) == 0 {
		return operators.Rejectf(CodePartInvalid, "a hold without parts")
	}
	for _, p := range parts {
		if p.Quantity <= 0 || p.Quantity > MaxQuantity {
			return operators.Rejectf(CodePartInvalid, "line %d: quantity %d", p.Line, p.Quantity)
		}
	}
	return nil
}

// Fault is the prefix of the reason for which a request was refused because it
// could not be processed; its code follows.
const Fault = "fault:"

// RefuseHold is the answer to a hold request that failed with code.
func RefuseHold(e *event.HoldRequested, code string) (key string, answer *event.HoldAnswered) {
	return e.Order, &event.HoldAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round,
		Resource: e.Resource, Reason: Fault + code}
}

// RefuseAvailability is the answer to a question that failed with code.
func RefuseAvailability(e *event.AvailabilityRequested, code string) (key string, answer *event.AvailabilityAnswered) {
	return e.Order, &event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round,
		Resource: e.Resource, Fault: code}
}

// Key is the place as a row key prefix.
func (p Place) Key() string { return string(p.appendKey(make([]byte, 0, operators.RowKeyBytes))) }

func (p Place) appendKey(b []byte) []byte {
	return operators.AppendRowKey(operators.AppendRowKey(b, p.Location), p.Pool)
}

func claimKey(order string, attempt int64) string {
	return string(appendClaimKey(make([]byte, 0, operators.RowKeyBytes), order, attempt))
}

func appendClaimKey(b []byte, order string, attempt int64) []byte {
	return append(strconv.AppendInt(operators.AppendRowKey(b, order), attempt, 10), 0)
}

func closedKey(order string, attempt, round int64) string {
	b := operators.AppendRowKey(make([]byte, 0, operators.RowKeyBytes), order)
	b = append(strconv.AppendInt(b, attempt, 10), 0)
	return string(append(strconv.AppendInt(b, round, 10), 0))
}

// claimKeyIn returns the claimKey with which a closedKey begins.
func claimKeyIn(closed string) string {
	return closed[:strings.LastIndexByte(closed[:len(closed)-1], 0)+1]
}

func queueKey(at Place, number int64) string {
	return string(operators.AppendRowNumber(at.appendKey(make([]byte, 0, operators.RowKeyBytes)), uint64(number)))
}
