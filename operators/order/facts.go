package order

import (
	"encoding/binary"
	"math/bits"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// factWriter packs the facts of an explanation as a sequence of numbers and strings, much smaller than
// their expanded form. explain.go says in which order they come; [factReader] reads them on query.
type factWriter struct {
	b      []byte
	layout int64
	last   termList // of the list's last item
	named  []*site
	names  []byte // of those, packed
}

// layoutCompact starts facts from feature.CompactOrders on. The earlier layouts are in legacy_facts.go.
const layoutCompact = -2

// begin starts new facts in the memory of the last.
func (f *factWriter) begin(level uint8) {
	if f.b, f.layout = f.b[:0], layoutCompact; level < feature.CompactOrders {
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
var words = [16]string{"", event.Allocated, "store", becauseNearest, becauseCheapest, event.Backordered, event.Failed, whyShort, becauseScarce}

// writeWord writes a string that is often one of the words.
func (f *factWriter) writeWord(s string) {
	if f.layout != layoutCompact {
		f.writeString(s)
		return
	}
	for i := range words {
		if words[i] == s {
			f.b = append(f.b, byte(i))
			return
		}
	}
	f.writeUint(uint64(len(words) + len(s)))
	f.b = append(f.b, s...)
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
	noAvailable event.Available
)

// writePlaceRef writes a place's index among those listed, or else -1 and its name.
func (f *factWriter) writePlaceRef(listed int64, location string) {
	if f.writeInt(listed - 1); listed == 0 {
		f.writeString(location)
	}
}

// termList holds numbers of one item of a list, such as the costs of a place.
type termList [8]int64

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

// writePlaces writes which of the listed places are chosen. Then come runs of places with the same terms:
// how many, the terms, and of each place how many metres it is farther than the one before.
func (f *factWriter) writePlaces(places []placeInfo, candidates []candidate, listed, chosen []int) {
	if f.layout != layoutCompact {
		f.writeLegacyPlaces(places, candidates, listed, len(chosen))
		return
	}
	chosen = chosen[:min(len(chosen), len(listed))]
	f.writeInt(int64(len(chosen)))
	for _, k := range chosen {
		f.writeInt(places[k].listed - 1)
	}
	f.last = termList{}
	for metres := int64(0); len(listed) > 0; {
		p, fills, n := &places[listed[0]], candidates[listed[0]].fills, countLikePlaces(places, candidates, listed)
		f.writeInt(int64(n))
		f.writeTerms(flagIf(p.why != "", flagWhy), shorten(p.shipping), int64(p.capacityPrice), shorten(p.handling), int64(p.risk), fills, p.free)
		if p.why != "" {
			f.writeWord(p.why)
		}
		b := f.b
		for _, k := range listed[:n] {
			b, metres = binary.AppendVarint(b, places[k].metres-metres), places[k].metres
		}
		f.b, listed = b, listed[n:]
	}
}

// countLikePlaces returns the length of the first run. A place that is out is a run of its own.
func countLikePlaces(places []placeInfo, candidates []candidate, listed []int) int {
	p, fills := &places[listed[0]], candidates[listed[0]].fills
	for n, k := range listed {
		if q := &places[k]; q.why != "" || candidates[k].fills != fills || q.shipping != p.shipping || q.handling != p.handling ||
			q.capacityPrice != p.capacityPrice || q.risk != p.risk || q.free != p.free {
			return max(n, 1)
		}
	}
	return len(listed)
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

// writeOffers writes whether the offers are yet to be sorted, and what is taken from which. Then come
// runs of offers with the same terms: how many, the terms, and of each offer how much more is on hand
// and reserved than of the one before. Offers mostly come in the order of the listed places, and ATP
// is mostly what the other numbers leave, so the terms say how far these two deviate.
func (f *factWriter) writeOffers(places []placeInfo, offers []offer, taken []takenUnits, unsorted bool) {
	if f.layout != layoutCompact {
		f.writeLegacyOffers(places, offers, taken)
		return
	}
	f.writeInt(int64(len(taken))<<1 | flagIf(unsorted, 1))
	for _, t := range taken {
		f.writeInts(int64(t.offer), t.units)
	}
	f.last = termList{}
	for before, position := &noAvailable, int64(1); len(offers) > 0; {
		o, n := &offers[0], countLikeOffers(places, offers)
		at, listed := o.at, places[o.place].listed
		flags := flagIf(o.why != "", flagWhy) | flagIf(listed == 0, flagUnlisted) | flagIf(at.Pool != before.Pool, flagNewPool)
		f.writeInt(int64(n))
		f.writeTerms(flags, listed-position, unexplainedATP(at), at.Withheld, at.SafetyStock, doubtOf(at))
		if flags&flagUnlisted != 0 {
			f.writeString(at.Location)
		}
		if flags&flagNewPool != 0 {
			f.writeWord(at.Pool)
		}
		if flags&flagWhy != 0 {
			f.writeWord(o.why)
		}
		b := f.b
		for i := range offers[:n] {
			at := offers[i].at
			b, before = binary.AppendVarint(binary.AppendVarint(b, at.OnHand-before.OnHand), at.Reserved-before.Reserved), at
		}
		f.b, offers, position = b, offers[n:], position+int64(n)
	}
}

func unexplainedATP(at *event.Available) int64 {
	return at.ATP - (at.OnHand - at.Reserved - at.Withheld - at.SafetyStock)
}

// countLikeOffers returns the length of the first run. An offer that is out or not listed is a run of its own.
func countLikeOffers(places []placeInfo, offers []offer) int {
	first, listed := offers[0].at, places[offers[0].place].listed
	for n, rest := 0, unexplainedATP(first); n < len(offers); n++ {
		if at := offers[n].at; offers[n].why != "" || listed == 0 || places[offers[n].place].listed != listed+int64(n) || unexplainedATP(at) != rest ||
			at.Withheld != first.Withheld || at.SafetyStock != first.SafetyStock || at.Confidence != first.Confidence || at.Pool != first.Pool {
			return max(n, 1)
		}
	}
	return len(offers)
}

// writeDecision writes all of a decision but the facts of its lines, which must follow. It relies on
// the order's currency and time, which never change. A home currency shares its term with the failure.
func (f *factWriter) writeDecision(d *Decision, h *Head) {
	t := &d.Cost.Terms
	f.writeID(d.ID)
	f.writeWord(d.Because)
	f.last = termList{}
	f.writeTerms(0, d.Attempt, d.Round, int64(d.Time-h.Placed), flagIf(d.Failed, 1)|packCurrency(d.Cost.Currency, h)<<1, d.Policy, d.Decimals)
	f.last = termList{}
	f.writeTerms(0, int64(t.Shipping), shorten(t.Handling), shorten(t.Split), int64(t.Capacity),
		int64(t.Acceptance), int64(t.Rules), int64(t.Opportunity), int64(t.Markdown))
	f.writeUint(uint64(len(d.Plan)))
	f.b = append(f.b, d.Plan...)
}

// packCurrency makes a number of a currency's three letters, or 0 of the order's.
func packCurrency(currency string, h *Head) int64 {
	if currency == h.Currency {
		return 0
	}
	return int64(currency[0])<<16 | int64(currency[1])<<8 | int64(currency[2])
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
