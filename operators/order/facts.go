package order

import (
	"encoding/hex"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// factWriter packs the facts of an explanation as a sequence of numbers and strings, much smaller than
// their expanded form. explain.go says in which order they come; [factReader] reads them on query.
type factWriter struct {
	b      []byte
	layout int64
	last   terms  // of the list's last item
	pool   string // of the list's last offer
	legacy legacyTerms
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

func (f *factWriter) writeUint(u uint64) {
	for ; u >= 0x80; u >>= 7 {
		f.b = append(f.b, byte(u)|0x80)
	}
	f.b = append(f.b, byte(u))
}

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

// writeName writes how many bytes a name shares with the one before, then the rest.
func (f *factWriter) writeName(before, name string) {
	if f.layout == layoutCompact {
		same := 0
		for n := min(len(before), len(name)); same < n && before[same] == name[same]; {
			same++
		}
		f.writeInt(int64(same))
		name = name[same:]
	}
	f.writeString(name)
}

// writePlaceRef writes a place's index among those listed, or else -1 and its name.
func (f *factWriter) writePlaceRef(listed int64, location string) {
	if f.writeInt(listed - 1); listed == 0 {
		f.writeString(location)
	}
}

// terms are the numbers of one item of a list, such as the costs of a place.
type terms [8]int64

func (f *factWriter) beginList() { f.last, f.legacy, f.pool = terms{}, legacyTerms{}, "" }

// writeTerms writes a bit mask of the terms that differ from the last item's, then the differences.
func (f *factWriter) writeTerms(t0, t1, t2, t3, t4, t5, t6, t7 int64) {
	at, last := len(f.b), &f.last
	f.b = append(f.b, 0)
	write := func(i int, n int64) {
		if n != last[i] {
			f.writeDifference(at, i, n)
		}
	}
	write(0, t0) // a loop would cost twice as much
	write(1, t1)
	write(2, t2)
	write(3, t3)
	write(4, t4)
	write(5, t5)
	write(6, t6)
	write(7, t7)
}

func (f *factWriter) writeDifference(maskAt, i int, n int64) {
	i &= len(f.last) - 1
	f.b[maskAt] |= 1 << i
	f.writeInt(n - f.last[i])
	f.last[i] = n
}

// Flags in the last term of a place or an offer.
const (
	flagWhy      = 1 << iota // why it is out follows
	flagChosen               // of a place
	flagUnlisted             // of an offer: its location follows
	flagNewPool              // of an offer: its pool follows
	flagBits     = iota      // above them, an offer has the units taken
)

func flagIf(set bool, flag int64) int64 {
	if set {
		return flag
	}
	return 0
}

// writePlace writes a listed place. The cost of its distance follows from the metres.
func (f *factWriter) writePlace(p *placeInfo, fills int64, chosen bool) {
	if f.layout != layoutCompact {
		f.writeLegacyPlace(p, fills, chosen)
		return
	}
	f.writeTerms(p.metres, shorten(p.shipping), int64(p.capacityPrice), shorten(p.handling), int64(p.risk), fills, p.free,
		flagIf(p.why != "", flagWhy)|flagIf(chosen, flagChosen))
	if p.why != "" {
		f.writeWord(p.why)
	}
}

// writePlans writes how many of the plans are the first listed places, each alone: their terms say the
// rest. Then come the other plans: how many, and of each the units filled, the cost and the places.
func (f *factWriter) writePlans(plans []plan, places []placeInfo) {
	if f.layout == layoutCompact {
		n := 0
		for n < len(plans) && len(plans[n].places) == 1 && places[plans[n].places[0]].listed == int64(n+1) {
			n++
		}
		f.writeInt(int64(n))
		plans = plans[n:]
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

// writeOffer writes a line's offer number i. Offers mostly come in the order of the listed places,
// and ATP is mostly what the other numbers leave, so it writes how far these two deviate.
func (f *factWriter) writeOffer(i int, o *offer, listed, taken int64) {
	if f.layout != layoutCompact {
		f.writeLegacyOffer(o, listed, taken)
		return
	}
	at := o.at
	flags := taken<<flagBits | flagIf(o.why != "", flagWhy) | flagIf(listed == 0, flagUnlisted) | flagIf(at.Pool != f.pool, flagNewPool)
	f.writeTerms(listed-int64(i+1), at.OnHand, at.Reserved, at.Withheld, at.SafetyStock,
		at.ATP-(at.OnHand-at.Reserved-at.Withheld-at.SafetyStock), doubtOf(at), flags)
	if flags&flagUnlisted != 0 {
		f.writeString(at.Location)
	}
	if flags&flagNewPool != 0 {
		f.writeWord(at.Pool)
		f.pool = at.Pool
	}
	if flags&flagWhy != 0 {
		f.writeWord(o.why)
	}
}

// writeSummary writes the fields of a decision that have no place of their own from [leanLevel] on.
func (f *factWriter) writeSummary(d *Decision) {
	t := &d.Cost.Terms
	f.writeID(d.ID)
	f.writeWord(d.Because)
	f.writeString(d.Cost.Currency)
	f.beginList()
	f.writeTerms(int64(t.Shipping), int64(t.Handling), shorten(t.Split), int64(t.Capacity),
		int64(t.Acceptance), int64(t.Rules), int64(t.Opportunity), int64(t.Markdown))
}

const idPrefix = "d-"

// writeID writes the bytes that a decision id spells in hex, or else none and the id.
func (f *factWriter) writeID(id string) {
	var buffer [16]byte
	digits, _ := strings.CutPrefix(id, idPrefix)
	raw, err := hex.AppendDecode(buffer[:0], []byte(digits))
	if err != nil || len(raw) == 0 || len(digits) == len(id) {
		f.writeUint(0)
		f.writeString(id)
		return
	}
	f.writeUint(uint64(len(raw)))
	f.b = append(f.b, raw...)
}
