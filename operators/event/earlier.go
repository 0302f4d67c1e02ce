package event

import (
	"encoding/binary"
	"math"
	"sort"

	"anabranch.dev/state"
)

// A regular buys thousands of SKUs, and a profile with all their names would not fit into a row. To keep
// from offering one again, it is enough to know when it was bought. So a list of earlier purchases has
// these entries, sorted by their hashes, of which no two are equal:
//
//	4 bytes  a hash of the SKU, big-endian
//	4 bytes  the time of its last purchase in seconds, big-endian
//
// In a list of 2,000, one SKU in two million is taken for another, and rests although it was not bought.

// EarlierPurchaseBytes is the size of an entry.
const EarlierPurchaseBytes = 8

// EarlierPurchase is an entry as a number.
type EarlierPurchase uint64

// NewEarlierPurchase rounds the time up, so that what was put into the cart before the purchase stays before it.
func NewEarlierPurchase(sku string, bought state.Time) EarlierPurchase {
	hash := uint64(14695981039346656037) // FNV-1a
	for i := range len(sku) {
		hash = (hash ^ uint64(sku[i])) * 1099511628211
	}
	seconds := min(max(1, (bought-1)/state.Second+1), math.MaxUint32)
	return EarlierPurchase((hash^hash>>32)<<32 | uint64(seconds))
}

// ReadEarlierPurchase returns an entry of a list by its index.
func ReadEarlierPurchase(list []byte, i int) EarlierPurchase {
	return EarlierPurchase(binary.BigEndian.Uint64(list[i*EarlierPurchaseBytes:]))
}

// AppendTo adds the entry to the end of a list.
func (p EarlierPurchase) AppendTo(list []byte) []byte {
	return binary.BigEndian.AppendUint64(list, uint64(p))
}

// Hash stands for the SKU.
func (p EarlierPurchase) Hash() uint32 { return uint32(p >> 32) }

// Time is when the SKU was last bought.
func (p EarlierPurchase) Time() state.Time { return state.Time(uint32(p)) * state.Second }

// FindEarlierPurchase returns when a list says that an SKU was last bought, or 0.
func FindEarlierPurchase(list []byte, sku string) state.Time {
	n := len(list) / EarlierPurchaseBytes
	if n == 0 {
		return 0
	}
	hash := NewEarlierPurchase(sku, 0).Hash()
	i := sort.Search(n, func(i int) bool { return ReadEarlierPurchase(list, i).Hash() >= hash })
	if i == n || ReadEarlierPurchase(list, i).Hash() != hash {
		return 0
	}
	return ReadEarlierPurchase(list, i).Time()
}
