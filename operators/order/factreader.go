package order

import (
	"encoding/binary"
	"encoding/hex"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// factReader unpacks what a [factWriter] has packed, method by method. Past the end it returns
// zeros and sets broken.
type factReader struct {
	b      []byte
	layout int64
	broken bool
	last   terms
	pool   string
	legacy legacyTerms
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
	same := k.readInt()
	if same < 0 || same > int64(len(before)) {
		k.fail()
		return ""
	}
	return before[:same] + k.readString()
}

func (k *factReader) readPlaceRef(places []PlaceTerms) string {
	if i := k.readInt(); i >= 0 && i < int64(len(places)) {
		return places[i].Location
	}
	return k.readString()
}

func (k *factReader) beginList() { k.last, k.legacy, k.pool = terms{}, legacyTerms{}, "" }

func (k *factReader) readTerms() *terms {
	for _, changed := range k.readBytes(1) {
		for i := range k.last {
			if changed>>i&1 == 1 {
				k.last[i] += k.readInt()
			}
		}
	}
	return &k.last
}

func (k *factReader) readPlace(t *PlaceTerms, pricePerKM state.Decimal) {
	if k.layout != layoutCompact {
		k.readLegacyPlace(t)
		return
	}
	n := k.readTerms()
	t.Metres, t.Distance, t.Shipping = n[0], perKM(pricePerKM, n[0]), lengthen(n[1])
	t.Capacity, t.Handling, t.Acceptance = state.Decimal(n[2]), lengthen(n[3]), state.Decimal(n[4])
	t.Fills, t.Free, t.Chosen = n[5], n[6], n[7]&flagChosen != 0
	if n[7]&flagWhy != 0 {
		t.Why = k.readWord()
	}
}

// readPlans leaves a plan empty if the terms of its one place say it all, and returns that place.
func (k *factReader) readPlans(wanted int64, places []PlaceTerms) (plans []PlanCost, alone []*PlaceTerms) {
	if k.layout == layoutCompact {
		for i := range min(k.readInt(), int64(len(places))) {
			plans, alone = append(plans, PlanCost{}), append(alone, &places[i])
		}
	}
	for range k.readCount() {
		p := PlanCost{Unfilled: wanted - k.readInt(), Total: state.Decimal(k.readInt())}
		for range k.readCount() {
			p.Locations = append(p.Locations, k.readPlaceRef(places))
		}
		plans, alone = append(plans, p), append(alone, nil)
	}
	return plans, alone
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

func (k *factReader) readOffer(i int, places []PlaceTerms) LineOffered {
	if k.layout != layoutCompact {
		return k.readLegacyOffer(places)
	}
	n := k.readTerms()
	o := LineOffered{OnHand: n[1], Reserved: n[2], Withheld: n[3], Safety: n[4], ATP: n[5] + n[1] - n[2] - n[3] - n[4],
		Confidence: state.One - state.Decimal(n[6]), Taken: n[7] >> flagBits}
	switch at := n[0] + int64(i); {
	case n[7]&flagUnlisted != 0:
		o.Location = k.readString()
	case at >= 0 && at < int64(len(places)):
		o.Location = places[at].Location
	default:
		k.fail()
	}
	if n[7]&flagNewPool != 0 {
		k.pool = k.readWord()
	}
	if o.Pool = k.pool; n[7]&flagWhy != 0 {
		o.Why = k.readWord()
	}
	return o
}

func doubtOf(at *event.Available) int64 { return int64(state.One - at.Confidence) }

func (k *factReader) readID() string {
	if raw := k.readBytes(k.readUint()); len(raw) > 0 {
		return idPrefix + hex.EncodeToString(raw)
	}
	return k.readString()
}

// expandSummary returns the decision with the fields that its summary holds.
func (d *Decision) expandSummary() *Decision {
	if len(d.Summary) == 0 {
		return d
	}
	d = new(*d)
	k, cost := factReader{b: d.Summary, layout: layoutCompact}, &d.Cost
	d.ID, d.Because, cost.Currency = k.readID(), k.readWord(), k.readString()
	n := k.readTerms()
	cost.Terms = event.CostTerms{Shipping: state.Decimal(n[0]), Handling: state.Decimal(n[1]), Split: lengthen(n[2]), Capacity: state.Decimal(n[3]),
		Acceptance: state.Decimal(n[4]), Rules: state.Decimal(n[5]), Opportunity: state.Decimal(n[6]), Markdown: state.Decimal(n[7])}
	cost.Total = sumTerms(&cost.Terms)
	return d
}
