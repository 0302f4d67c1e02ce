package raftlog

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestZerosGoAheadOfSmallAppends(t *testing.T) {
	const size = 2*zeroBytes + 100
	file := &memFile{fs: newMemFS()}
	f, end := &zeroingFile{WritableFile: file, size: size}, 0
	for _, step := range []struct{ bytes, fileSize int }{
		{100, zeroBytes},
		{smallAppend, zeroBytes},                     // into the zeros
		{zeroBytes, 100 + smallAppend + zeroBytes},   // large, and beyond them
		{100, size},                                  // they end with the reserved space
		{zeroBytes, 200 + smallAppend + 2*zeroBytes}, // the last append may exceed that
		{100, 300 + smallAppend + 2*zeroBytes},       // as may the index
	} {
		if n, err := f.WriteAt(bytes.Repeat([]byte{1}, step.bytes), int64(end)); err != nil || n != step.bytes {
			t.Fatalf("append of %d bytes at %d = %d, %v", step.bytes, end, n, err)
		}
		end += step.bytes
		if len(file.data) != step.fileSize || bytes.Count(file.data[:end], []byte{1}) != end || !allZero(file.data[end:]) {
			t.Fatalf("after %d bytes, the file has %d; want those and then zeros, %d in all",
				end, len(file.data), step.fileSize)
		}
	}
}

// The power fails before each write and sync, also of the log that is recovered from that.
func TestZerosNeverCostARecord(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	fs, meta, last := newMemFS(), newMemMeta(), uint64(0)
	for range 300 {
		var leftFS *memFS
		var leftMeta *memMeta
		accesses := -1 // until the power fails
		cutPower := func(op Op, _ string) error {
			if op == OpWrite || op == OpSync {
				accesses--
				if accesses == 0 {
					leftFS, leftMeta = fs.clone(torn, rnd), meta.clone()
				}
			}
			return nil
		}
		l := open(t, Options{Dir: "d", FS: fs, Meta: meta, Boot: someBoot, SegmentBytes: 4 * zeroBytes, Fault: cutPower})
		checkEntries(t, l, 1, last)
		_, last, _ = l.Bounds()
		for accesses = 1 + rnd.IntN(12); ; last++ {
			appendEntries(t, l, last+1, last+1)
			if leftFS != nil {
				break
			}
		}
		if err := l.Close(0); err != nil {
			t.Fatal(err)
		}
		fs, meta = leftFS, leftMeta
	}
}
