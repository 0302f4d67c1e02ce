package textfile

import (
	"fmt"
	"io"
)

// A row, and all that is read ahead, ends within these bounds.
const (
	maxRowBytes = 16 << 20
	maxRowLines = 100_000
)

type line struct {
	text      string
	isEnded   bool // only the file's last line may lack an end
	isAssumed bool // its encoding is not known
}

// lineQueue lets a table look ahead, for a closing quote or a header.
type lineQueue struct {
	text    *Reader
	lines   []line
	bytes   int // in lines
	dropped int
}

// peekLine returns the line that is so far ahead, or nil beyond the file's end, an error or the bounds.
func (q *lineQueue) peekLine(ahead int) *line {
	for ahead >= len(q.lines) {
		if q.bytes > maxRowBytes || len(q.lines) >= maxRowLines || !q.readLine() {
			return nil
		}
	}
	return &q.lines[ahead]
}

func (q *lineQueue) readLine() bool {
	r := q.text
	text, isAssumed := r.readPiece()
	if r.err != nil {
		return false
	}
	if r.inLine {
		text = append([]byte(nil), text...) // The next piece overwrites it.
	}
	for r.inLine && r.err == nil {
		piece, isPieceAssumed := r.readPiece()
		text, isAssumed = append(text, piece...), isAssumed || isPieceAssumed
		if len(text) > maxRowBytes {
			r.err = fmt.Errorf("%s:%d: the line is longer than %d MiB", r.name, r.line, maxRowBytes>>20)
		}
	}
	if r.err != nil && r.err != io.EOF {
		return false
	}
	q.lines = append(q.lines, line{text: string(text), isEnded: !r.inLine, isAssumed: isAssumed})
	q.bytes += len(text)
	return true
}

// dropLines consumes lines, and reports whether the encoding of any was assumed.
func (q *lineQueue) dropLines(n int) (isAssumed bool) {
	for _, l := range q.lines[:n] {
		q.bytes -= len(l.text)
		isAssumed = isAssumed || l.isAssumed
	}
	q.dropped += n
	clear(q.lines[:n])
	if n == len(q.lines) {
		q.lines = q.lines[:0]
	} else {
		q.lines = q.lines[n:]
	}
	return isAssumed
}
