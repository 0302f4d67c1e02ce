package intake

import (
	"hash/fnv"
	"slices"
	"strconv"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Document is a business key that has been used: a cancellation, a shipment, a
// rejection or a return.
type Document struct {
	Time    state.Time `v:"time"`
	Content uint64     `v:"content" since:"feature.DocumentContent"` // see [event.HashContent]
}

// DocumentLifetime is how long a document's number is known.
//
// Limit (retention): An order's document numbers, such as shipment numbers.
// Beyond: Duplicates are no longer detected, and the shipment cannot be voided.
const DocumentLifetime = 31 * state.Day

// PlaceBits of a document's hash stand for its place. All are set if it names none.
const PlaceBits = 1<<24 - 1

// HashGoods hashes which goods an event moves and where, in any order of its lines. The upper 40 bits
// stand for the goods, and the lower 24 for the place, so that either can be compared without the other.
func HashGoods(lines []event.Line, substitutes []event.Substitute, location, pool string) uint64 {
	var sum uint64
	for _, l := range lines {
		sum += event.HashContent([]int64{l.Line, l.Quantity}, l.SKU)
	}
	for _, s := range substitutes {
		sum += event.HashContent([]int64{s.Quantity, s.ReplacesQuantity}, s.SKU, s.Replaces)
	}
	goods := noGoodsHash
	if sum != 0 {
		goods = event.HashContent([]int64{int64(sum)}) | PlaceBits
	}
	if location == "" {
		return goods
	}
	return goods&^PlaceBits | event.HashContent(nil, location, pool)%PlaceBits
}

// noGoodsHash is that of a document without lines, as most shipments and cancellations are.
var noGoodsHash = event.HashContent([]int64{0}) | PlaceBits

// DropLineNumbers returns a copy of lines for [HashGoods], of a return whose numbers refer to no order.
func DropLineNumbers(lines []event.Line) []event.Line {
	lines = slices.Clone(lines)
	for i := range lines {
		lines[i].Line = 0
	}
	return lines
}

// isSameContent reports whether two hashes are of the same goods, and of the same place unless one names none.
func isSameContent(a, b uint64) bool { return a == b || a|PlaceBits == b || a == b|PlaceBits }

// HashID hashes an id or a key. It is short, since every order stores it and it tells only that order's events apart.
func HashID(id string) uint64 {
	h := fnv.New32a()
	h.Write([]byte(id))
	return uint64(h.Sum32())
}

// ZeroPad returns n with leading zeros up to width digits.
func ZeroPad(n int64, width int) string {
	var b [20]byte
	s := strconv.AppendInt(b[:0], n, 10)
	if len(s) >= width {
		return string(s)
	}
	return "00000000000000000000"[:width-len(s)] + string(s)
}
