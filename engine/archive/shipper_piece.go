package archive

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// pieceBuilder copies entries from a replica's log into pieces. It decodes as few as it can, mostly one
// for each piece, since decoding costs more than all else that the archive does.
type pieceBuilder struct {
	log   ReplicaLog
	limit int
	codec state.Codec

	content []byte // reused for every piece
}

// yieldEvery is the number of entries after which the builder lets decisions have the processor.
const yieldEvery = 256

// buildPiece returns the piece that follows h, and moves h to its end. The content lasts until the next call.
func (b *pieceBuilder) buildPiece(h *head, first, last uint64) (Span, []byte, error) {
	digests := map[uint64]*state.Digest{}
	for _, digest := range b.log.Digests() {
		digests[digest.Index] = &digest.Sum
	}
	span := Span{First: first, previous: h.Last}
	b.content = b.content[:0]
	for index := first; index <= last && len(b.content) < b.limit; index++ {
		data, err := b.log.ReadEntry(index)
		if err != nil {
			return Span{}, nil, fmt.Errorf("read entry %d: %w", index, err)
		}
		b.content = appendEntry(b.content, data, digests[index])
		span.Last = index
		if index%yieldEvery == 0 {
			runtime.Gosched()
		}
	}
	entries, err := decodePiece(span, b.content)
	if err != nil {
		return Span{}, nil, err
	}
	moment, err := b.findLastMoment(entries)
	if err != nil {
		return Span{}, nil, err
	}
	span.Time = cmp.Or(moment, h.Time)
	h.advanceOver(span)
	if len(entries) > 0 {
		checked := entries[len(entries)-1]
		h.CheckedIndex, h.Checksum = checked.Index, computeChecksum(checked.Data)
	}
	return span, b.content, nil
}

func (b *pieceBuilder) findLastMoment(entries []Entry) (state.Time, error) {
	for _, entry := range slices.Backward(entries) {
		var decoded core.Entry
		if err := b.codec.Decode(entry.Data, &decoded); err != nil {
			return 0, fmt.Errorf("decode entry %d: %w", entry.Index, err)
		}
		if moment := MomentOf(&decoded); moment != 0 {
			return moment, nil
		}
	}
	return 0, nil
}
