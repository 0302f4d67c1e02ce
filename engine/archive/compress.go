package archive

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
)

const (
	// blockBytes are compressed in a fraction of a millisecond.
	blockBytes = 64 << 10
	// windowBytes fit a processor's cache. An event resembles its neighbours as much as those far back.
	windowBytes     = 256 << 10
	maxContentBytes = 128 << 20
)

// encoders holds idle *zstd.Encoder, whose tables cost more to make than a small piece does to compress.
var encoders sync.Pool

var sharedDecoder = sync.OnceValues(func() (*zstd.Decoder, error) {
	return zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxContentBytes))
})

func acquireEncoder() (*zstd.Encoder, error) {
	if encoder, ok := encoders.Get().(*zstd.Encoder); ok {
		return encoder, nil
	}
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(windowBytes), zstd.WithEncoderCRC(false))
}

func compress(out io.Writer, content []byte) error {
	encoder, err := acquireEncoder()
	if err != nil {
		return err
	}
	defer encoders.Put(encoder)
	encoder.ResetContentSize(out, int64(len(content)))
	for block := range slices.Chunk(content, blockBytes) {
		if _, err := encoder.Write(block); err != nil {
			return err
		}
		// Go would let this run for 10 ms while a decision waits for the processor.
		runtime.Gosched()
	}
	return encoder.Close()
}

func decompress(payload []byte) ([]byte, error) {
	decoder, err := sharedDecoder()
	if err != nil {
		return nil, err
	}
	content, err := decoder.DecodeAll(payload, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return content, nil
}
