package textfile

import (
	"errors"
	"slices"
	"strings"
	"unicode"
)

// record is the cells of one or several lines.
type record struct {
	cells        []string
	separator    byte
	start, lines int // in the queue
}

// quoting is a way to write a quote within a cell that begins with one.
type quoting int

const (
	quotesDoubled   quoting = iota // "12"" pan", as in RFC 4180
	quotesEscaped                  // "12\" pan"
	quotesUndoubled                // "12" pan"
	quotesLiteral                  // "Best" pan, where the first quote is text too
)

// maxCells bounds the memory of a line of separators. A spreadsheet has at most a quarter as many columns.
const maxCells = 1 << 16

var (
	errOpenQuote = errors.New("a quote is not closed, or the file is truncated; close the quote, " +
		"and double the quotes within a cell")
	errStrayQuote   = errors.New("a quote does not close at the end of its cell; close it, and double the quotes within a cell")
	errSwallowedRow = errors.New("an open quote makes the following rows part of one cell; close the quote, " +
		"and double the quotes within a cell")
	errManyCells = errors.New("the row has too many cells")

	backslashes = strings.NewReplacer(`\"`, `"`, `\\`, `\`)
)

// splitRecord splits the record that begins at a line of the queue, reusing cells. A quoting other than the standard
// one counts only if it gives the table's width, which is 0 while unknown.
func (q *lineQueue) splitRecord(start int, separator byte, width int, cells []string) (record, error) {
	standard := record{cells: cells[:0], separator: separator, start: start}
	err := q.splitCells(&standard, quotesDoubled, width)
	if err == nil && (width == 0 || len(standard.cells) <= width || !strings.Contains(q.lines[start].text, `\"`)) {
		return standard, nil
	}
	for _, style := range []quoting{quotesEscaped, quotesUndoubled, quotesLiteral} {
		other := record{separator: separator, start: start}
		if q.splitCells(&other, style, width) != nil {
			continue
		}
		// A short row is safe only if no separator may have been taken for text.
		isComplete := len(other.cells) >= width || other.lines == 1 && len(other.cells) > strings.Count(q.lines[start].text, string(separator))
		if width == 0 || isComplete && len(trimRow(other.cells)) <= width {
			return other, nil
		}
	}
	return standard, err
}

func (q *lineQueue) splitCells(r *record, style quoting, width int) (err error) {
	rest := q.lines[r.start].text
	r.lines = 1
	mayQuote := r.separator == ' ' || strings.Contains(rest, `"`)
	for len(r.cells) < maxCells {
		if mayQuote && r.separator != '\t' {
			rest = strings.TrimLeftFunc(rest, unicode.IsSpace)
		}
		end := strings.IndexByte(rest, r.separator)
		if end < 0 {
			end = len(rest)
		}
		cell := rest[:end]
		if mayQuote && q.opensQuote(r, cell, style) {
			_, rest, _ = strings.Cut(rest, `"`)
			if cell, rest, err = q.cutQuoted(r, rest, style); err != nil {
				return err
			}
			if r.lines > 1 && holdsRows(cell, r.separator, r.cells, width) {
				return errSwallowedRow
			}
		} else {
			rest = rest[end:]
		}
		r.cells = append(r.cells, cell)
		if rest == "" {
			return nil
		}
		rest = rest[1:]
	}
	return errManyCells
}

// opensQuote reports whether the text up to the next separator begins a quoted cell.
func (q *lineQueue) opensQuote(r *record, text string, style quoting) bool {
	if !strings.HasPrefix(text, `"`) && !strings.HasPrefix(text, `="`) {
		return false
	}
	if style != quotesLiteral || len(text) > 1 && strings.HasSuffix(text, `"`) {
		return true
	}
	if strings.Count(text, `"`)%2 == 0 {
		return false
	}
	// Many writers of tabs quote nothing. But an open quote in the file's last cell may be where it was cut off.
	l := q.lines[r.start+r.lines-1]
	return r.separator != '\t' || !l.isEnded && strings.HasSuffix(l.text, text)
}

// cutQuoted reads a cell from after its opening quote, and adds further lines to the record. rest is empty or begins
// with the separator.
func (q *lineQueue) cutQuoted(r *record, text string, style quoting) (cell, rest string, err error) {
	var above []string
	end := findClosingQuote(text, r.separator, style)
	for end < 0 {
		next := q.peekLine(r.start + r.lines)
		if next == nil || style == quotesLiteral {
			return "", "", errOpenQuote
		}
		if style == quotesUndoubled && !hasOnlyInchMarks(text) {
			return "", "", errStrayQuote
		}
		above, text = append(above, text), next.text
		r.lines++
		end = findClosingQuote(text, r.separator, style)
	}
	cell = text[:end]
	rest, isEnd := skipToSeparator(text[end+1:], r.separator)
	if !isEnd || above != nil && style == quotesUndoubled && !hasOnlyInchMarks(cell) {
		return "", "", errStrayQuote
	}
	if above != nil {
		cell = strings.Join(append(above, cell), "\n")
	}
	if style == quotesEscaped {
		return backslashes.Replace(cell), rest, nil
	}
	return strings.ReplaceAll(cell, `""`, `"`), rest, nil
}

func findClosingQuote(text string, separator byte, style quoting) int {
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' && style == quotesEscaped:
			i++
		case text[i] != '"':
		case style == quotesUndoubled:
			if _, isEnd := skipToSeparator(text[i+1:], separator); isEnd {
				return i
			}
		case strings.HasPrefix(text[i+1:], `"`):
			i++
		default:
			return i
		}
	}
	return -1
}

func skipToSeparator(text string, separator byte) (rest string, isEnd bool) {
	if separator != ' ' {
		text = strings.TrimLeft(text, " ")
	}
	return text, text == "" || text[0] == separator
}

// hasOnlyInchMarks reports whether each quote follows a digit. Another may open a cell of a later row.
func hasOnlyInchMarks(text string) bool {
	for i := range len(text) {
		if text[i] == '"' && (i == 0 || !isDigit(text[i-1])) {
			return false
		}
	}
	return true
}

// holdsRows tells a description of several lines from the rows between two stray quotes. With those, the cell's first
// line completes its row, and most others have a row's separators.
func holdsRows(cell string, separator byte, before []string, width int) bool {
	column := len(before)
	lines := strings.Split(cell, "\n")
	if width == 0 || len(lines) == 1 {
		return false
	}
	count := func(text string) int {
		if separator == '\t' {
			return strings.Count(text, "\t")
		}
		// In prose, a blank follows a comma.
		return strings.Count(text, string(separator)) - strings.Count(text, string(separator)+" ")
	}
	last := lines[len(lines)-1]
	between := slices.DeleteFunc(lines[1:len(lines)-1], func(text string) bool { return text == "" })
	rows := 0
	for _, text := range between {
		if count(text) == width-1 || count(text) == width && text[len(text)-1] == separator {
			rows++
		}
	}
	endsInInches := last != "" && isDigit(last[len(last)-1])
	if width > 2 && rows > 0 && 2*rows >= len(between) && endsInInches && count(last) == column {
		return true // even if the first row is short
	}
	completesRow := count(lines[0]) == width-1-column || count(lines[0]) == width-column && strings.HasSuffix(lines[0], string(separator))
	if !completesRow || 2*rows < len(between) || column > 0 && count(last) == 0 {
		return false
	}
	if width <= 2 {
		return endsInInches || width == 2 && rows > 0 && count(last) == column
	}
	// A list such as red,green,blue may have a row's separators by chance, but hardly its numbers too.
	first := slices.Concat(before, strings.Split(lines[0], string(separator)))
	beginsAlike := count(last) == column && slices.EqualFunc(before, strings.Split(last, string(separator))[:column], areAlike)
	hasTwin := slices.ContainsFunc(between, func(text string) bool {
		return slices.EqualFunc(first, strings.Split(text, string(separator)), areAlike)
	})
	isRowLike := separator == '\t' || hasValue(first)
	return rows > 1 || endsInInches && count(last) > 0 || isRowLike && (beginsAlike || hasTwin)
}

func areAlike(a, b string) bool { return a == "" || b == "" || isValue(a) == isValue(b) }

// trimRow cuts off the empty cells at the end.
func trimRow(cells []string) []string {
	for len(cells) > 0 && strings.TrimSpace(cells[len(cells)-1]) == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

func countFilled(cells []string) (n int) {
	for _, cell := range cells {
		if strings.TrimSpace(cell) != "" {
			n++
		}
	}
	return n
}
