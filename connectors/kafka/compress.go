package kafka

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Compression names the codec of the batches that are written. All codecs are read.
type Compression string

// DefaultCompression costs the least time, and no consumer needs a library for it.
const DefaultCompression Compression = "none"

var codecs = map[Compression]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(), "snappy": kgo.SnappyCompression(),
	"lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

// String, Type and Set make a Compression a flag.
func (c *Compression) String() string { return string(cmp.Or(*c, DefaultCompression)) }
func (c *Compression) Type() string   { return "codec" }

func (c *Compression) Set(name string) error {
	if _, ok := codecs[Compression(name)]; !ok {
		return fmt.Errorf("%q is not one of none, gzip, snappy, lz4, zstd", name)
	}
	*c = Compression(name)
	return nil
}

// compressor uses the chosen codec, and gzip for a batch that would still be too large for the
// broker. Clients read gzip without further libraries.
//
// The core bounds a record's size in its compact encoding. JSON adds field names, which any
// codec removes again, and escapes in user text, which the quick ones don't. A record that the
// broker refuses holds all later ones back.
type compressor struct {
	chosen kgo.Compressor // nil for none
	gzip   kgo.Compressor
}

// gzipAboveBytes leaves room for the batch's framing, also where the limit is a decimal megabyte.
const gzipAboveBytes = 1_000_000 - 1<<10

func newCompressor(name Compression) (*compressor, error) {
	chosen, err := kgo.DefaultCompressor(codecs[name])
	if err != nil {
		return nil, err
	}
	thorough, err := kgo.DefaultCompressor(kgo.GzipCompression())
	return &compressor{chosen, thorough}, err
}

// Compress implements [kgo.Compressor].
func (c *compressor) Compress(dst *bytes.Buffer, src []byte, flags ...kgo.CompressFlag) ([]byte, kgo.CompressionCodecType) {
	out, codec := src, kgo.CodecNone
	if c.chosen != nil {
		out, codec = c.chosen.Compress(dst, src, flags...)
	}
	if len(out) <= gzipAboveBytes || codec == kgo.CodecGzip {
		return out, codec
	}
	dst.Reset()
	return c.gzip.Compress(dst, src, flags...)
}

// maxDecompressedBytes bounds one decompressed batch. Producers normally put 1 MiB into a batch, but a
// broker limits only the compressed size, and zeros compress ten thousandfold.
//
// Limit (events): A Kafka batch when it is decompressed.
// Beyond (refusal): The batch becomes one dead letter, with `too_large`.
const maxDecompressedBytes = 128 << 20

// budgetDecompressor decompresses one partition's share of a response until a budget is spent. The
// remaining batches are fetched again.
type budgetDecompressor struct {
	decompressor kgo.Decompressor
	left         int
}

// Decompress implements [kgo.Decompressor].
func (r *budgetDecompressor) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if r.left <= 0 {
		return nil, kgo.ErrMaxDecompress
	}
	out, err := r.decompressor.Decompress(src, codec)
	r.left -= len(out)
	return out, err
}
