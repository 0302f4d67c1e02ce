package archive

import (
	"context"
	"encoding/binary"
	"fmt"
	"iter"
	"strings"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Entry is an archived entry of a group's log. Raft's own entries are left out, so indexes may leap.
type Entry struct {
	Index  uint64
	Data   []byte        // an encoded [core.Entry]
	Digest *state.Digest // of the group's state after the entry, if the replica took one
}

// Digest is the sum of the digests of a group's shards after an entry.
type Digest struct {
	Index uint64
	Sum   state.Digest
}

// MomentOf returns when an entry was made, or 0 if it does not say. Log time alone lags during a backlog.
func MomentOf(e *core.Entry) state.Time {
	moment := max(e.Time, e.Present)
	for i := range e.Items {
		if r := e.Items[i].Range; r != nil {
			moment = max(moment, r.Time)
		}
	}
	return moment
}

// A piece holds two byte strings for each index that its name covers, each after its length as a varint:
// the entry, which is empty for one of Raft's own, and the digest, which is mostly empty.
const digestBytes = 16

func appendEntry(content, data []byte, digest *state.Digest) []byte {
	content = appendBytes(content, data)
	if digest == nil {
		return append(content, 0)
	}
	content = append(content, digestBytes)
	content = binary.BigEndian.AppendUint64(content, digest.Hi)
	return binary.BigEndian.AppendUint64(content, digest.Lo)
}

// decodePiece returns entries that point into content.
func decodePiece(s Span, content []byte) ([]Entry, error) {
	fields, err := splitBytes(content)
	if err != nil {
		return nil, err
	}
	if len(fields)%2 != 0 || uint64(len(fields)/2) != s.Last-s.First+1 {
		return nil, fmt.Errorf("%w: the log segment does not contain entries %d to %d", ErrDamaged, s.First, s.Last)
	}
	entries := make([]Entry, 0, len(fields)/2)
	for i := 0; i < len(fields); i += 2 {
		entry := Entry{Index: s.First + uint64(i/2), Data: fields[i]}
		if digest := fields[i+1]; len(digest) == digestBytes {
			entry.Digest = &state.Digest{Hi: binary.BigEndian.Uint64(digest), Lo: binary.BigEndian.Uint64(digest[8:])}
		}
		if len(entry.Data) > 0 {
			entries = append(entries, entry)
		}
	}
	return entries, nil
}

func appendBytes(content, field []byte) []byte {
	return append(binary.AppendUvarint(content, uint64(len(field))), field...)
}

// splitBytes undoes a series of appendBytes.
func splitBytes(content []byte) ([][]byte, error) {
	var fields [][]byte
	for len(content) > 0 {
		size, n := binary.Uvarint(content)
		if n <= 0 || size > uint64(len(content)-n) {
			return nil, fmt.Errorf("%w: a record is truncated", ErrDamaged)
		}
		end := n + int(size)
		fields = append(fields, content[n:end:end])
		content = content[end:]
	}
	return fields, nil
}

// piece is what a listing tells of a piece.
type piece struct {
	Span
	name string
}

// listPieces lists the pieces that end after an index, in the order of their ends.
func (s *sealedStore) listPieces(ctx context.Context, id logID, after uint64) iter.Seq2[piece, error] {
	dir := id.pieceDir()
	return func(yield func(piece, error) bool) {
		for object, err := range objectstore.Walk(ctx, s.store, dir, id.indexPrefix(after)+afterAll) {
			if err != nil {
				yield(piece{}, err)
				return
			}
			span, ok := parsePieceName(strings.TrimPrefix(object.Name, dir))
			if ok && !yield(piece{span, object.Name}, nil) {
				return
			}
		}
	}
}
