package archive

import (
	"context"
	"fmt"
	"iter"

	"anabranch.dev/state"
)

// Log is what the archive has of one group's log in one timeline.
type Log struct {
	Spans []Span // in order; entries are absent between any two

	id        logID
	head      head
	headFault error  // why there is no head to go by
	floor     uint64 // no piece ends at or before this index
}

// Span is an unbroken run of entries.
type Span struct {
	First, Last uint64
	Time        state.Time // the moment of Last

	// previous is where the archived log ended when First was shipped. The entries between the two are a
	// declared gap. Those up to previous were there once.
	previous uint64
}

// listSpans joins the pieces after an index. Its memory does not grow with their number.
func (s *sealedStore) listSpans(ctx context.Context, id logID, after uint64) ([]Span, error) {
	var spans []Span
	for p, err := range s.listPieces(ctx, id, after) {
		if err != nil {
			return nil, err
		}
		// Pieces come in the order of their ends, so one may reach back over several spans.
		joined := p.Span
		for len(spans) > 0 && joined.First <= spans[len(spans)-1].Last+1 {
			before := spans[len(spans)-1]
			spans = spans[:len(spans)-1]
			if before.First <= joined.First {
				joined.First, joined.previous = before.First, before.previous
			}
		}
		spans = append(spans, joined)
	}
	return spans, nil
}

// Reach says how far a log goes on without a break, and what comes then.
type Reach struct {
	Last    uint64
	Time    state.Time // the moment of Last, or 0 if the archive does not tell
	Resumes uint64     // the first index after the break, or 0 if the log ends here
	Fault   error      // set unless Last is followed by a declared gap, or is the true end
}

// FindReach follows the log from the entry after an index.
func (l *Log) FindReach(after uint64) Reach {
	reach := Reach{Last: after}
	expected := l.head.Last
	for _, span := range l.Spans {
		if span.First > reach.Last+1 {
			reach.Resumes, expected = span.First, span.previous
			break
		}
		if span.Last >= reach.Last {
			reach.Last, reach.Time = span.Last, span.Time
		}
	}
	switch {
	case l.head.IsExpired:
	case reach.Last < expected:
		reach.Fault = l.describeMissing(reach.Last+1, expected)
	case reach.Resumes == 0:
		reach.Fault = l.headFault
	}
	return reach
}

func (l *Log) describeMissing(first, last uint64) error {
	return fmt.Errorf("%s: %w: no log segment has entries %d to %d of group %d",
		l.id.pieceDir(), ErrMissing, first, last, l.id.group)
}

// ReadLog returns the entries after an index, up to a declared gap or the end that the catalog saw. Where a piece
// is missing or damaged, it ends with an error, but only after all entries before that. It holds at most
// [Config.Parallel] pieces ahead of the caller.
func (r *Reader) ReadLog(ctx context.Context, l *Log, after uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		reach := l.FindReach(after)
		done := after
		for entries, err := range fetchAhead(ctx, r.parallel, r.choosePieces(ctx, l, after, reach.Last), r.readPiece) {
			if err != nil {
				yield(Entry{}, err)
				return
			}
			for _, entry := range entries {
				if entry.Index <= done || entry.Index > reach.Last {
					continue // pieces may overlap
				}
				done = entry.Index
				if !yield(entry, nil) {
					return
				}
			}
		}
		if reach.Fault != nil {
			yield(Entry{}, reach.Fault)
		}
	}
}

// ReadLogAcrossGaps is [Reader.ReadLog], but goes on after declared gaps.
func (r *Reader) ReadLogAcrossGaps(ctx context.Context, l *Log, after uint64) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		for next := after + 1; next != 0; next = l.FindReach(next - 1).Resumes {
			for entry, err := range r.ReadLog(ctx, l, next-1) {
				if !yield(entry, err) || err != nil {
					return
				}
			}
		}
	}
}

// choosePieces lists pieces that cover the indexes (after, last].
func (r *Reader) choosePieces(ctx context.Context, l *Log, after, last uint64) iter.Seq2[piece, error] {
	return func(yield func(piece, error) bool) {
		if after == last {
			return
		}
		next := after + 1
		for p, err := range r.objects.listPieces(ctx, l.id, after) {
			if err == nil && (next < p.First || p.Last < next) {
				continue
			}
			if !yield(p, err) || err != nil || p.Last >= last {
				return
			}
			next = p.Last + 1
		}
		yield(piece{}, l.describeMissing(next, last)) // deleted since the catalog was read
	}
}

func (r *Reader) readPiece(ctx context.Context, p piece) ([]Entry, error) {
	content, err := r.objects.readContent(ctx, p.name)
	if err != nil {
		return nil, err
	}
	entries, err := decodePiece(p.Span, content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.name, err)
	}
	return entries, nil
}
