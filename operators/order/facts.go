package order

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// factWriter packs the facts of an explanation as a sequence of numbers and strings, much smaller than
// their expanded form. explain.go says in which order they come; [factReader] reads them on query.
type factWriter struct {
	b      []byte
	layout int64
	last   terms // of the list's last item
	named  []*site
	names  []byte // of those, packed
}

// layoutCompact starts facts from [leanLevel] on. The earlier layouts are in legacy_facts.go.
const layoutCompact = -2

// begin starts new facts in the memory of the last.
func (f *factWriter) begin(level uint8) {
	if f.b, f.layout = f.b[:0], layoutCompact; level < leanLevel {
		f.layout = legacyLayout(level)
	}
	if f.layout != layoutFull {
		f.writeInt(f.layout)
	}
}

// writeInt writes a varint.
func (f *factWriter) writeInt(n int64) { f.writeUint(uint64(n<<1 ^ n>>63)) }

func (f *factWriter) writeInts(numbers ...int64) {
	b := f.b
	for _, n := range numbers {
		b = binary.AppendVarint(b, n)
	}
	f.b = b
}

func (f *factWriter) writeUint(u uint64) { f.b = binary.AppendUvarint(f.b, u) }

func (f *factWriter) writeString(s string) {
	f.writeUint(uint64(len(s)))
	f.b = append(f.b, s...)
}

// shorten makes a number of whole cents, as most prices are, a smaller one; lengthen undoes it.
func shorten(price state.Decimal) int64 {
	if price%cent == 0 {
		return int64(price / cent << 1)
	}
	return int64(price<<1 | 1)
}

func lengthen(n int64) state.Decimal {
	if n&1 == 0 {
		return state.Decimal(n>>1) * cent
	}
	return state.Decimal(n >> 1)
}

const cent = state.One / 100

// words are stored by their position, so new ones go at the end.
var words = [16]string{"", event.Allocated, "store", becauseNearest, becauseCheapest, event.Backordered, event.Failed, whyShort}

// writeWord writes a string that is often one of the words.
func (f *factWriter) writeWord(s string) {
	if f.layout != layoutCompact {
		f.writeString(s)
	} else if i := slices.Index(words[:], s); i >= 0 {
		f.b = append(f.b, byte(i))
	} else {
		f.writeUint(uint64(len(words) + len(s)))
		f.b = append(f.b, s...)
	}
}

// The first byte of a name has, from its highest bit down: how many bytes the name shares with the one
// before, at most maxSharedBytes, and how many follow. longName stands for a number after that byte.
const (
	maxSharedBytes = 7
	nameLengthBits = 5
	longName       = 1<<nameLengthBits - 1
)

// writeNames writes the names of the listed places, which are mostly those of the last plan.
func (f *factWriter) writeNames(places []placeInfo, listed []int) {
	if f.layout != layoutCompact {
		f.writeLegacyNames(places, listed)
		return
	}
	same := len(listed) == len(f.named)
	for i := 0; same && i < len(listed); i++ {
		same = places[listed[i]].site == f.named[i]
	}
	if !same {
		f.packNames(places, listed)
	}
	f.b = append(f.b, f.names...)
}

func (f *factWriter) packNames(places []placeInfo, listed []int) {
	b, before := f.names[:0], &noSite
	f.named = resizeBuffer(f.named, len(listed))
	for i, k := range listed {
		s := places[k].site
		shared := min(bits.LeadingZeros64(s.initials^before.initials)/8, len(s.location), len(before.location), maxSharedBytes)
		rest := s.location[shared:]
		if b = append(b, byte(shared<<nameLengthBits|min(len(rest), longName))); len(rest) >= longName {
			b = binary.AppendUvarint(b, uint64(len(rest)))
		}
		for i := range len(rest) { // mostly too few for a copy to pay
			b = append(b, rest[i])
		}
		before, f.named[i] = s, s
	}
	f.names = b
}

// What the first item of a list is compared with.
var (
	noSite      site
	noPlace     placeInfo
	noAvailable = event.Available{Confidence: state.One}
)

// writePlaceRef writes a place's index among those listed, or else -1 and its name.
func (f *factWriter) writePlaceRef(listed int64, location string) {
	if f.writeInt(listed - 1); listed == 0 {
		f.writeString(location)
	}
}

// terms are numbers of one item of a list, such as the costs of a place.
type terms [8]int64

// writeTerms writes a bit mask of the terms that differ from the last ones, then the differences.
// The bits of flags must be above those of the terms.
func (f *factWriter) writeTerms(flags int64, now ...int64) {
	at, b := len(f.b), append(f.b, byte(flags))
	for i, n := range now {
		if last := &f.last[i]; n != *last {
			b[at] |= 1 << i
			b, *last = binary.AppendVarint(b, n-*last), n
		}
	}
	f.b = b
}

// Flags of a place or an offer.
const (
	flagWhy      = 1 << (7 - iota) // why it is out follows
	flagUnlisted                   // of an offer: its location follows
	flagNewPool                    // of an offer: its pool follows
)

func flagIf(set bool, flag int64) int64 {
	if set {
		return flag
	}
	return 0
}

// writePlaces writes which of the listed places are chosen, and of each place how many metres it
// is farther than the one before. That number is doubled, and odd if the place's terms follow.
func (f *factWriter) writePlaces(places []placeInfo, candidates []candidate, listed, chosen []int) {
	if f.layout != layoutCompact {
		f.writeLegacyPlaces(places, candidates, listed, len(chosen))
		return
	}
	f.last = terms{}
	chosen = chosen[:min(len(chosen), len(listed))]
	f.writeInt(int64(len(chosen)))
	for _, k := range chosen {
		f.writeInt(places[k].listed - 1)
	}
	b, before, filled := f.b, &noPlace, int64(0)
	for _, k := range listed {
		p, fills := &places[k], candidates[k].fills
		farther := (p.metres - before.metres) << 1
		if p.why == "" && fills == filled && p.shipping == before.shipping && p.handling == before.handling &&
			p.capacityPrice == before.capacityPrice && p.risk == before.risk && p.free == before.free {
			b, before = binary.AppendVarint(b, farther), p
			continue
		}
		f.b = binary.AppendVarint(b, farther|1)
		f.writeTerms(flagIf(p.why != "", flagWhy), shorten(p.shipping), int64(p.capacityPrice), shorten(p.handling), int64(p.risk), fills, p.free)
		if p.why != "" {
			f.writeWord(p.why)
		}
		b, before, filled = f.b, p, fills
	}
	f.b = b
}

// writePlans writes how many of the plans are the best candidates, each alone: their terms say the
// rest. Then come the other plans: how many, and of each the units filled, the cost and the places.
func (f *factWriter) writePlans(result *choice, places []placeInfo) {
	plans := result.plans
	if f.layout == layoutCompact {
		n := 0
		for n < len(plans) && len(plans[n].places) == 1 && places[plans[n].places[0]].listed != 0 {
			n++
		}
		if plans = plans[n:]; len(result.plans) == 0 { // they were never ranked
			n = len(result.candidates)
		}
		f.writeInt(int64(n))
	}
	f.writeInt(int64(len(plans)))
	for i := range plans {
		pl := &plans[i]
		f.writeInt(pl.filled)
		f.writeInt(int64(pl.cost))
		f.writeInt(int64(len(pl.places)))
		for _, k := range pl.places {
			f.writePlaceRef(places[k].listed, places[k].location)
		}
	}
}

func (f *factWriter) writePart(p *event.Part, listed int64) {
	if f.layout == layoutCompact {
		f.writePlaceRef(listed, p.Location)
	} else {
		f.writeString(p.Location)
	}
	f.writeWord(p.Pool)
	f.writeInt(p.Quantity)
}

// writeOffers writes whether they are yet to be sorted, what is taken from which, and of each offer how much more is reserved
// and on hand than of the one before. The last number is doubled, and odd if the offer's terms follow.
// Offers mostly come in the order of the listed places, and ATP is mostly what the other numbers
// leave, so the terms say how far these two deviate.
func (f *factWriter) writeOffers(places []placeInfo, offers []offer, taken []takenUnits, unsorted bool) {
	if f.layout != layoutCompact {
		f.writeLegacyOffers(places, offers, taken)
		return
	}
	f.last = terms{}
	f.writeInt(int64(len(taken))<<1 | flagIf(unsorted, 1))
	for _, t := range taken {
		f.writeInts(int64(t.offer), t.units)
	}
	b, before := f.b, &noAvailable
	for i := range offers {
		o := &offers[i]
		at, listed, samePool := o.at, places[o.place].listed, o.at.Pool == before.Pool
		b = binary.AppendVarint(b, at.Reserved-before.Reserved)
		more, moved, rest := (at.OnHand-before.OnHand)<<1, listed-int64(i+1), at.ATP-(at.OnHand-at.Reserved-at.Withheld-at.SafetyStock)
		if samePool && o.why == "" && listed != 0 && moved == f.last[0] && rest == f.last[1] &&
			at.Withheld == before.Withheld && at.SafetyStock == before.SafetyStock && at.Confidence == before.Confidence {
			b, before = binary.AppendVarint(b, more), at
			continue
		}
		f.b = binary.AppendVarint(b, more|1)
		f.writeTerms(flagIf(o.why != "", flagWhy)|flagIf(listed == 0, flagUnlisted)|flagIf(!samePool, flagNewPool),
			moved, rest, at.Withheld, at.SafetyStock, doubtOf(at))
		if listed == 0 {
			f.writeString(at.Location)
		}
		if !samePool {
			f.writeWord(at.Pool)
		}
		if o.why != "" {
			f.writeWord(o.why)
		}
		b, before = f.b, at
	}
	f.b = b
}

// writeDecision writes all of a decision but the facts of its lines, which must follow. It relies on
// the order's currency and time, which never change.
func (f *factWriter) writeDecision(d *Decision, h *Head) {
	t := &d.Cost.Terms
	f.writeID(d.ID)
	f.writeWord(d.Because)
	f.last = terms{}
	f.writeTerms(0, d.Attempt, d.Round, int64(d.Time-h.Placed), flagIf(d.Failed, 1), d.Policy, d.Decimals)
	f.last = terms{}
	f.writeTerms(0, int64(t.Shipping), shorten(t.Handling), shorten(t.Split), int64(t.Capacity),
		int64(t.Acceptance), int64(t.Rules), int64(t.Opportunity), int64(t.Markdown))
	f.writeUint(uint64(len(d.Plan)))
	f.b = append(f.b, d.Plan...)
}

// writeID writes the bytes that a decision id spells in hex, or else none and the id.
func (f *factWriter) writeID(id string) {
	if packed, ok := operators.PackDecisionID(id); ok {
		f.b = append(append(f.b, byte(len(packed))), packed[:]...)
		return
	}
	f.writeUint(0)
	f.writeString(id)
}
