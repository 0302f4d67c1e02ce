package order

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// factReader unpacks what a [factWriter] has packed, method by method. Past the end it returns
// zeros and sets broken.
type factReader struct {
	b      []byte
	layout int64
	broken bool
	last   termList
}

func newFactReader(stored []byte) factReader {
	if n, size := binary.Varint(stored); n == layoutCompact || n == layoutSparse {
		return factReader{b: stored[size:], layout: n}
	}
	return factReader{b: stored}
}

func (k *factReader) fail() { k.broken, k.b = true, nil }

func (k *factReader) readInt() int64 {
	n, size := binary.Varint(k.b)
	if size <= 0 {
		k.fail()
		return 0
	}
	k.b = k.b[size:]
	return n
}

func (k *factReader) readUint() uint64 {
	n, size := binary.Uvarint(k.b)
	if size <= 0 {
		k.fail()
		return 0
	}
	k.b = k.b[size:]
	return n
}

func (k *factReader) readBytes(n uint64) (b []byte) {
	if n > uint64(len(k.b)) {
		k.fail()
		return nil
	}
	b, k.b = k.b[:n], k.b[n:]
	return b
}

func (k *factReader) readByte() int64 {
	for _, b := range k.readBytes(1) {
		return int64(b)
	}
	return 0
}

func (k *factReader) readString() string { return string(k.readBytes(k.readUint())) }

// readCount is the length of a list whose items take a byte or more each.
func (k *factReader) readCount() int {
	n := k.readInt()
	if n < 0 || n > int64(len(k.b)) {
		k.fail()
		return 0
	}
	return int(n)
}

// readIndex returns a position in a list, or -1 if the facts are broken.
func (k *factReader) readIndex(length int) int {
	at := k.readInt()
	if at < 0 || at >= int64(length) {
		k.fail()
		return -1
	}
	return int(at)
}

func (k *factReader) readWord() string {
	if k.layout != layoutCompact {
		return k.readString()
	}
	n := k.readUint()
	if n < uint64(len(words)) {
		return words[n]
	}
	return string(k.readBytes(n - uint64(len(words))))
}

func (k *factReader) readName(before string) string {
	if k.layout != layoutCompact {
		return k.readString()
	}
	first := k.readByte()
	shared, rest := int(first>>nameLengthBits), uint64(first&longName)
	if rest == longName {
		rest = k.readUint()
	}
	if shared > len(before) {
		k.fail()
		return ""
	}
	return before[:shared] + string(k.readBytes(rest))
}

func (k *factReader) readPlaceRef(places []PlaceTerms) string {
	if i := k.readInt(); i >= 0 && i < int64(len(places)) {
		return places[i].Location
	}
	return k.readString()
}

// readTerms updates the first count terms in k.last. It returns the mask, with its flags.
func (k *factReader) readTerms(count int) (mask int64) {
	mask = k.readByte()
	for i := range count {
		if mask>>i&1 == 1 {
			k.last[i] += k.readInt()
		}
	}
	return mask
}

// readRun returns the length of a run, of at most left items, and the mask of its terms.
func (k *factReader) readRun(left, terms int) (length int, mask int64) {
	if length = k.readIndex(left + 1); length < 1 {
		k.fail()
		return left, 0
	}
	return length, k.readTerms(terms)
}

func (k *factReader) readPlaces(places []PlaceTerms, pricePerKM state.Decimal) {
	if k.layout != layoutCompact {
		k.readLegacyPlaces(places)
		return
	}
	k.last = termList{}
	for range k.readCount() {
		if at := k.readIndex(len(places)); at >= 0 {
			places[at].Chosen = true
		}
	}
	for metres, n := int64(0), &k.last; len(places) > 0; {
		length, flags := k.readRun(len(places), 6)
		why := ""
		if flags&flagWhy != 0 {
			why = k.readWord()
		}
		for i := range length {
			metres += k.readInt()
			t := &places[i]
			t.Metres, t.Distance, t.Shipping = metres, perKM(pricePerKM, metres), lengthen(n[0])
			t.Capacity, t.Handling, t.Acceptance = state.Decimal(n[1]), lengthen(n[2]), state.Decimal(n[3])
			t.Fills, t.Free, t.Why = n[4], n[5], why
		}
		places = places[length:]
	}
}

// readPlans returns how many of the best candidates are a plan alone, and the plans after these.
func (k *factReader) readPlans(wanted int64, places []PlaceTerms) (alone int64, plans []PlanCost) {
	if k.layout == layoutCompact {
		alone = k.readInt()
	}
	for range k.readCount() {
		p := PlanCost{Unfilled: wanted - k.readInt(), Total: state.Decimal(k.readInt())}
		for range k.readCount() {
			p.Locations = append(p.Locations, k.readPlaceRef(places))
		}
		plans = append(plans, p)
	}
	return alone, plans
}

func (k *factReader) readPart(places []PlaceTerms) (p event.Part) {
	if k.layout == layoutCompact {
		p.Location = k.readPlaceRef(places)
	} else {
		p.Location = k.readString()
	}
	p.Pool, p.Quantity = k.readWord(), k.readInt()
	return p
}

func (k *factReader) readOffers(offers []LineOffered, places []PlaceTerms) {
	if k.layout != layoutCompact {
		k.readLegacyOffers(offers, places)
		return
	}
	k.last = termList{}
	header := k.readInt()
	for range min(header>>1, int64(len(offers))) {
		if at := k.readIndex(len(offers)); at >= 0 {
			offers[at].Taken = k.readInt()
		}
	}
	o, n, metres := LineOffered{}, &k.last, map[string]int64{}
	for i := 0; i < len(offers); {
		length, flags := k.readRun(len(offers)-i, 5)
		o.Withheld, o.Safety, o.Confidence, o.Why = n[2], n[3], state.One-state.Decimal(n[4]), ""
		if flags&flagUnlisted != 0 {
			o.Location = k.readString()
		}
		if flags&flagNewPool != 0 {
			o.Pool = k.readWord()
		}
		if flags&flagWhy != 0 {
			o.Why = k.readWord()
		}
		for end := i + length; i < end; i++ {
			if at := n[0] + int64(i); at >= 0 && at < int64(len(places)) {
				o.Location, metres[places[at].Location] = places[at].Location, places[at].Metres
			} else if flags&flagUnlisted == 0 {
				k.fail()
			}
			o.OnHand, o.Reserved, o.Taken = o.OnHand+k.readInt(), o.Reserved+k.readInt(), offers[i].Taken
			o.ATP, o.BidPrice = n[1]+o.OnHand-o.Reserved-o.Withheld-o.Safety, offers[i].BidPrice
			offers[i] = o
		}
	}
	if header&1 == 1 {
		slices.SortStableFunc(offers, func(a, b LineOffered) int {
			return cmp.Or(cmp.Compare(flagIf(a.Taken == 0, 1), flagIf(b.Taken == 0, 1)), cmp.Compare(metres[a.Location], metres[b.Location]))
		})
	}
}

func doubtOf(at *event.Available) int64 { return int64(state.One - at.Confidence) }

func (k *factReader) readID() string {
	if raw := k.readBytes(k.readUint()); len(raw) > 0 {
		return operators.DecisionIDPrefix + hex.EncodeToString(raw)
	}
	return k.readString()
}

// readDecision reads what [factWriter.writeDecision] wrote, and the facts that follow.
func readDecision(stored []byte, h *Head) *Decision {
	k, d := factReader{b: stored, layout: layoutCompact}, new(Decision)
	cost, n := &d.Cost, &k.last
	d.ID, d.Because, cost.Currency = k.readID(), k.readWord(), h.Currency
	k.readTerms(6)
	d.Attempt, d.Round, d.Time, d.Failed, d.Policy, d.Decimals = n[0], n[1], h.Placed+state.Time(n[2]), n[3]&1 == 1, n[4], n[5]
	if home := n[3] >> 1; home != 0 {
		cost.Currency = string([]byte{byte(home >> 16), byte(home >> 8), byte(home)})
	}
	k.last = termList{}
	k.readTerms(8)
	cost.Terms = event.CostTerms{Shipping: state.Decimal(n[0]), Handling: lengthen(n[1]), Split: lengthen(n[2]), Capacity: state.Decimal(n[3]),
		Acceptance: state.Decimal(n[4]), Rules: state.Decimal(n[5]), Opportunity: state.Decimal(n[6]), Markdown: state.Decimal(n[7])}
	cost.Total = sumTerms(&cost.Terms)
	d.Plan = k.readBytes(k.readUint())
	d.Lines = k.b
	return d
}
