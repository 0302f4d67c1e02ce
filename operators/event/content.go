package event

import (
	"crypto/sha256"
	"encoding/binary"
	"math"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// HashContent hashes what a document says, to tell a retry from another event under the same
// number. It is never 0, which rows from before feature.DocumentContent have in its place.
//
// The hash is the first 8 bytes, big endian, of the SHA-256 of:
//
//	each number (signed varint) | of each text: length in bytes (uvarint) | its bytes
//
// Hashes are stored in rows and their keys, so these bytes must never change. Packing them by hand keeps them
// independent of any codec. The lengths keep "ab", "c" apart from "a", "bc". Nothing marks where the numbers
// end and the texts begin.
func HashContent(numbers []int64, texts ...string) uint64 {
	b := make([]byte, 0, 128)
	for _, n := range numbers {
		b = binary.AppendVarint(b, n)
	}
	for _, text := range texts {
		b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
	}
	sum := sha256.Sum256(b)
	return max(1, binary.BigEndian.Uint64(sum[:]))
}

// MinPrice is the lowest unit price of an order or sale at a feature level.
func MinPrice(level uint8) state.Decimal {
	switch {
	case level >= feature.TillReceipts:
		return math.MinInt64 // a discount is bounded by its amount
	case level >= feature.FreeLines:
		return 0
	}
	return 1
}

// MinNamedPrice is [MinPrice] for the later events of an order or sale, in which 0 stands for a price that is left out.
func MinNamedPrice(level uint8) state.Decimal { return min(MinPrice(level), 0) }
