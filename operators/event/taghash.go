package event

import (
	"encoding/binary"
	"hash/fnv"
	"slices"
)

// MaxHashedTags bounds a list of tag hashes. A list has four bytes for each tag, big endian, in any order.
//
// No limit: every tag is still counted. With more tags per SKU and location, counts are compared by their totals, so a
// small loss may stay unconfirmed.
const MaxHashedTags = 1024

const hashBytes = 4

// HashTag tells apart the tags of one item.
func HashTag(epc string) uint32 {
	hash := fnv.New32a()
	hash.Write([]byte(epc))
	return hash.Sum32()
}

// AppendTagHash adds a tag to a list of hashes, unless the list is full.
func AppendTagHash(hashes []byte, hash uint32) []byte {
	if CountTagHashes(hashes) >= MaxHashedTags {
		return hashes
	}
	return binary.BigEndian.AppendUint32(hashes, hash)
}

// RemoveTagHash returns a list without a tag. It does not change its argument.
func RemoveTagHash(hashes []byte, hash uint32) []byte {
	for i := range CountTagHashes(hashes) {
		if TagHashAt(hashes, i) == hash {
			return slices.Concat(hashes[:i*hashBytes], hashes[(i+1)*hashBytes:])
		}
	}
	return hashes
}

// CountTagHashes returns the length of a list of hashes.
func CountTagHashes(hashes []byte) int { return len(hashes) / hashBytes }

// TagHashAt returns a list's hash at an index.
func TagHashAt(hashes []byte, i int) uint32 { return binary.BigEndian.Uint32(hashes[i*hashBytes:]) }
