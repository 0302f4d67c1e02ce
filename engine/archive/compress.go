package archive

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"

	"github.com/klauspost/compress/s2"
)

// blockBytes of content become one block of Snappy, after its length as a varint.
// docs/internals/archive.md says why it is not zstd.
const blockBytes = 64 << 10

// yieldBytes take half a millisecond to compress or hash. Then decisions get the processor, for which Go would
// let them wait 10 ms. Smaller steps would starve the archive on a busy node, where each costs it a turn.
const yieldBytes = 8 * blockBytes

func compress(out io.Writer, content []byte) error {
	scratch := make([]byte, s2.MaxEncodedLen(min(len(content), blockBytes)))
	done := 0
	for part := range slices.Chunk(content, blockBytes) {
		block := s2.EncodeSnappy(scratch, part)
		_, lengthErr := out.Write(binary.AppendUvarint(nil, uint64(len(block))))
		_, blockErr := out.Write(block)
		if err := errors.Join(lengthErr, blockErr); err != nil {
			return err
		}
		done += len(part)
		if done%yieldBytes == 0 {
			runtime.Gosched()
		}
	}
	return nil
}

func decompress(payload []byte) ([]byte, error) {
	blocks, err := splitBytes(payload)
	if err != nil {
		return nil, err
	}
	size := 0
	for _, block := range blocks {
		n, err := s2.DecodedLen(block)
		if err != nil || n > blockBytes {
			return nil, fmt.Errorf("%w: a compressed block has no valid length", ErrDamaged)
		}
		size += n
	}
	content := make([]byte, size)
	rest := content
	for _, block := range blocks {
		part, err := s2.Decode(rest, block) // in place, since it fits
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
		}
		rest = rest[len(part):]
	}
	return content, nil
}
