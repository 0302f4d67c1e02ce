package explanation

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// factWriter packs the facts of an explanation as a sequence of numbers and strings, much smaller than
// their expanded form. The package comment has their layout; [factReader] reads them on query.
type factWriter struct {
	b      []byte
	layout int64
	last   termList // of the list's last item
	named  []*sourcing.Site
	names  []byte // of those, packed
}

// layoutCompact starts facts from feature.CompactOrders on. The earlier layouts are in legacy_facts.go.
const layoutCompact = -2

// Notes on a plan. They are subtracted from layoutCompact, so that they take no byte of their own.
const (
	noteProven = 1 << iota
	noteNotProven
	noteLaterParcel
)

// begin starts new facts in the memory of the last. Levels with an earlier layout have no notes.
func (f *factWriter) begin(level uint8, notes int64) {
	f.b, f.layout = f.b[:0], layoutCompact
	if level < feature.CompactOrders {
		f.layout = legacyLayout(level)
	}
	if f.layout != layoutFull {
		f.writeInt(f.layout - notes)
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

// Reasons of decisions that are so frequent that one byte stands for each.
const (
	BecauseNearest  = "nearest with stock, no split"
	BecauseCheapest = "cheapest with stock, no split"
	BecauseScarce   = "spares scarce stock at a cheaper place"
)

// words are stored by their position, so new ones go at the end.
var words = [16]string{"", event.Allocated, "store", BecauseNearest, BecauseCheapest, event.Backordered, event.Failed, sourcing.WhyShort, BecauseScarce}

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
func (f *factWriter) writeNames(places []sourcing.Place, listed []int) {
	if f.layout != layoutCompact {
		f.writeLegacyNames(places, listed)
		return
	}
	same := len(listed) == len(f.named)
	for i := 0; same && i < len(listed); i++ {
		same = places[listed[i]].Site == f.named[i]
	}
	if !same {
		f.packNames(places, listed)
	}
	f.b = append(f.b, f.names...)
}

func (f *factWriter) packNames(places []sourcing.Place, listed []int) {
	b, before := f.names[:0], &noSite
	f.named = slices.Grow(f.named[:0], len(listed))[:len(listed)]
	for i, k := range listed {
		s := places[k].Site
		shared := min(bits.LeadingZeros64(s.Initials^before.Initials)/8, len(s.Location), len(before.Location), maxSharedBytes)
		rest := s.Location[shared:]
		b = append(b, byte(shared<<nameLengthBits|min(len(rest), longName)))
		if len(rest) >= longName {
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
	noSite      sourcing.Site
	noAvailable event.Available
)

// writePlaceRef writes a place's index among those listed, or else -1 and its name.
func (f *factWriter) writePlaceRef(listed int64, location string) {
	f.writeInt(listed - 1)
	if listed == 0 {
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

	flagJoins = flagUnlisted // of a place: it has an open parcel
)

func flagIf(set bool, flag int64) int64 {
	if set {
		return flag
	}
	return 0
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

// writeDecision writes all of a decision but the facts of its lines, which must follow. It relies on
// the order's currency and time, which never change. A home currency shares its term with the failure.
func (f *factWriter) writeDecision(d *Decision, h *Subject) {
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
func packCurrency(currency string, h *Subject) int64 {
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
