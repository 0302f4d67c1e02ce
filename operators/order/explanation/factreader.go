package explanation

import (
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// factReader unpacks what a [factWriter] has packed, method by method. Past the end it returns
// zeros and sets broken.
type factReader struct {
	b      []byte
	layout int64
	notes  int64
	broken bool
	last   termList
}

func newFactReader(stored []byte) factReader {
	k := factReader{b: stored}
	k.layout = k.readInt()
	if k.layout < layoutCompact {
		k.layout, k.notes = layoutCompact, layoutCompact-k.layout
	}
	if k.layout == layoutCompact || k.layout == layoutSparse {
		return k
	}
	return factReader{b: stored}
}

func (k *factReader) fail() { k.broken, k.b = true, nil }

func (k *factReader) readInt() int64 {
	if !packing.HasNumber(k.b) {
		k.fail()
		return 0
	}
	n, size := packing.IntAt(k.b, 0)
	k.b = k.b[size:]
	return n
}

func (k *factReader) readUint() uint64 {
	if !packing.HasNumber(k.b) {
		k.fail()
		return 0
	}
	n, size := packing.UintAt(k.b, 0)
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
	length = k.readIndex(left + 1)
	if length < 1 {
		k.fail()
		return left, 0
	}
	return length, k.readTerms(terms)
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

func (k *factReader) readID() string {
	if raw := k.readBytes(k.readUint()); len(raw) > 0 {
		return operators.DecisionIDPrefix + hex.EncodeToString(raw)
	}
	return k.readString()
}

// Unpack undoes [Writer.Pack].
func Unpack(stored []byte, h *Subject) *Decision {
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
	cost.Total = sourcing.SumTerms(&cost.Terms)
	d.Plan = k.readBytes(k.readUint())
	d.Lines = k.b
	return d
}
