package textfile

import (
	"errors"
	"fmt"
	"strings"
)

// rowShape is what the rows of a table look like. It tells a harmless difference in length from cells that have moved.
type rowShape struct {
	width          int
	named          int      // the width without the header's trailing separators
	example        []string // an early row that is not short
	lastMayBeEmpty bool     // in a row of exactly the width
	shortest       int      // of the rows so far
	previous       int      // the length of the row before
	isUnnamedNoted bool
}

func newRowShape(header []string, columns int, sample []record) rowShape {
	s := rowShape{width: max(len(header), columns), named: max(len(trimRow(header)), columns)}
	s.shortest = s.named
	for _, r := range sample {
		if len(r.cells) < s.named || 2*countFilled(r.cells) <= min(s.named, 4) {
			continue
		}
		if s.example == nil {
			s.example = r.cells
		}
		s.observeRow(r.cells)
	}
	return s
}

func (s *rowShape) observeRow(cells []string) {
	if len(cells) == s.width && len(trimRow(cells)) < s.width {
		s.lastMayBeEmpty = true
	}
}

// fitRow pads the current row to the table's width, or says why its cells cannot be trusted.
func (t *Table) fitRow(isEnded bool) error {
	s := &t.shape
	length, filled := len(t.row), len(trimRow(t.row))
	// A separator within a cell pushes an empty last cell out, where it looks like a trailing separator.
	mayHaveMoved := length > s.width && filled == s.width && (s.lastMayBeEmpty || s.named < s.width)
	if filled > s.width || mayHaveMoved || length < s.named && !t.isExport {
		return fmt.Errorf("%d columns; want %d, separated by %q", length, s.width, t.separator)
	}
	if filled > s.named && len(s.example) == s.named {
		// Only the header has a trailing separator.
		return fmt.Errorf("%d columns; want %d, separated by %q", length, s.named, t.separator)
	}
	if length < s.named {
		if err := t.checkShortRow(isEnded); err != nil && ReadTotalLabel(t.row[0]) == NoTotal {
			return err
		}
		s.shortest = min(s.shortest, length)
	}
	if filled > s.named && !s.isUnnamedNoted {
		s.isUnnamedNoted = true
		t.text.addNote(t.line, "a column without a name is skipped")
	}
	s.observeRow(t.row)
	s.previous = length
	for len(t.row) < s.width {
		t.row = append(t.row, "")
	}
	return nil
}

func (t *Table) checkShortRow(isEnded bool) error {
	s, length := &t.shape, len(t.row)
	if !isEnded && length < s.shortest {
		return fmt.Errorf("the file is truncated: its last row has %d of %d columns and no line end", length, s.named)
	}
	for _, other := range separators {
		if length == 1 && other != t.Separator() && strings.Count(t.row[0], string(other)) >= s.named-1 {
			return fmt.Errorf("the row is separated by %q; want %q", other, t.separator)
		}
	}
	if s.example == nil || s.previous+length-1 != s.named {
		return nil
	}
	// The two rows would make one, and this one ends in a value where other rows have a word.
	usual := strings.TrimSpace(s.example[length-1])
	if isValue(t.row[length-1]) && isValue(s.example[s.named-1]) && usual != "" && !isValue(usual) {
		return errors.New("the row seems to continue the one above; put quotes around a cell with a line break")
	}
	return nil
}
