package pebblestate

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"

	"anabranch.dev/state"
)

// The hashes that find cells and rows in memory. They are never stored, and differ between
// processes so that nobody can choose keys that collide.
var hashSeed, hashFactor = drawHashSeeds()

// fixedHashes is set by the linker for bench/cost. The seeds decide when each part of the row index grows, and with that
// what a run allocates.
var fixedHashes string

func drawHashSeeds() (seed, factor uint64) {
	draw := rand.Uint64
	if fixedHashes != "" {
		draw = rand.NewPCG(1, 2).Uint64
	}
	return draw(), draw()&0x7ffffffe_7ffffffe ^ goldenRatio
}

func hashCell(id state.CellID) uint64 {
	return hashString(mixHash(hashSeed, stageKey(id.Shard, id.Stage)), id.Key)
}

// mixHash derives a hash from another and a number, by a folded multiplication as in wyhash.
func mixHash(hash, n uint64) uint64 {
	hi, lo := bits.Mul64(hash^n, hashFactor)
	return hi ^ lo
}

// hashString takes a third of the instructions of maphash or XXH3 for short keys, which most are.
func hashString(hash uint64, s string) uint64 {
	var last uint64
	if len(s) < 4 {
		for i := range len(s) {
			last = last<<8 | uint64(s[i])
		}
	} else if len(s) < 8 {
		last = uint64(binary.LittleEndian.Uint32([]byte(s[:4])))<<32 | uint64(binary.LittleEndian.Uint32([]byte(s[len(s)-4:])))
	} else {
		last = binary.LittleEndian.Uint64([]byte(s[len(s)-8:]))
		for at := 0; at+8 < len(s); at += 8 {
			hash = mixHash(hash, binary.LittleEndian.Uint64([]byte(s[at:at+8])))
		}
	}
	return mixHash(mixHash(hash, last), uint64(len(s)))
}
