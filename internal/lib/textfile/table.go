package textfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
)

// Table reads the rows of a CSV file. It detects the separator, and skips titles, empty
// rows, rulers, footers and repeated headers. The first error, also that of a cell, ends [Table.Next] and is
// returned by [Table.Err].
type Table struct {
	// Columns are the names that the methods for cells index.
	Columns []string

	file     *os.File
	text     *Reader
	lines    lineQueue
	isExport bool // rows may be short, and there may be only one column
	isColumn func(name string) bool

	separator byte
	header    []string        // of the current section
	names     map[string]bool // of the header, folded
	positions []int           // of Columns in a row
	titles    map[string]bool // how the lines above the first header begin
	shape     rowShape
	section   int

	line      int
	row       []string // as written
	cells     []string
	isAssumed bool // the encoding of the row is not known
	mark      byte // the decimal mark, once a number has shown it
	err       error
}

// Options say how [OpenExport] reads a file.
type Options struct {
	// Encoding is that of a file which is neither UTF-8 nor UTF-16. Without it, see [Table.IsGuess].
	Encoding string
	// IsColumn reports whether the caller knows a name, which helps to find the header. It may be nil.
	IsColumn func(name string) bool
}

// OpenExport opens a table that another system wrote, with all its named columns. Short rows are padded.
func OpenExport(path string, o Options) (*Table, error) {
	t := &Table{isExport: true, isColumn: o.IsColumn}
	return t.openFile(path, o.Encoding, t.findAnyHeader)
}

// OpenTable opens a file whose header has the columns, in any order and letter case.
// Without columns, it takes all of the first row that is mostly filled.
func OpenTable(path string, columns ...string) (*Table, error) {
	t := &Table{Columns: columns}
	if len(columns) == 0 {
		return t.openFile(path, "", t.findAnyHeader)
	}
	return t.openFile(path, "", t.findHeader)
}

// OpenNumbers opens a file of exactly these columns of numbers. It needs no header, and
// blanks may separate the cells.
func OpenNumbers(path string, columns ...string) (*Table, error) {
	t := &Table{Columns: columns}
	return t.openFile(path, "", t.findNumbers)
}

func (t *Table) openFile(path, encoding string, findStart func() (record, error)) (_ *Table, err error) {
	if t.file, err = os.Open(path); err != nil {
		return nil, err
	}
	t.text = NewReaderIn(path, t.file, encoding)
	t.text.refusesGuess = !t.isExport
	t.lines.text = t.text
	if err := t.readHead(findStart); err != nil {
		t.file.Close()
		return nil, err
	}
	return t, nil
}

// readHead consumes the titles and the header.
func (t *Table) readHead(findStart func() (record, error)) error {
	if t.lines.peekLine(headRows-1) == nil && t.text.err != nil && t.text.err != io.EOF {
		return t.text.err
	}
	if len(t.sampleRecords(',')) == 0 {
		return fmt.Errorf("%s: is empty", t.text.name)
	}
	header, err := findStart()
	t.line = header.start + 1
	if err != nil {
		t.failRow(err)
		return t.err
	}
	t.separator = header.separator
	t.rememberTitles(header.start)
	t.setHeader(header.cells)
	t.isAssumed = t.lines.dropLines(header.start + header.lines)
	t.shape = newRowShape(t.header, len(t.Columns), t.sampleRecords(t.separator))
	return nil
}

// Next advances to the next row, and reports whether there is one.
func (t *Table) Next() bool {
	for skipped := 0; t.err == nil; skipped++ {
		first := t.lines.peekLine(0)
		if first == nil {
			if t.text.err != io.EOF {
				t.err = t.text.err
			}
			return false
		}
		text := first.text
		t.line = t.lines.dropped + 1
		row, err := t.lines.splitRecord(0, t.separator, t.shape.width, t.row)
		isEnded := t.lines.peekLine(row.lines - 1).isEnded
		t.row, t.isAssumed = row.cells, t.lines.dropLines(row.lines)
		switch {
		case errors.Is(err, errOpenQuote) && t.text.err != nil && t.text.err != io.EOF:
			t.err = t.text.err
		case err != nil:
			t.failRow(err)
		case len(trimRow(t.row)) == 0, isRuler(text), t.followHeader():
		case t.isRemark(text, skipped > 0):
			t.text.addNote(t.line, "a title or footer is skipped")
		default:
			t.failRow(t.fitRow(isEnded))
			return t.err == nil
		}
	}
	return false
}

func (t *Table) failRow(err error) {
	if t.err == nil && err != nil {
		t.err = fmt.Errorf("%s:%d: %w", t.text.name, t.line, err)
	}
}

// Line returns the line of the file on which the current row begins.
func (t *Table) Line() int { return t.line }

// Separator returns what stands between cells. For a table of one column it is a comma.
func (t *Table) Separator() rune { return rune(t.separator) }

// Encoding returns "UTF-8", "UTF-16", "Windows-1252" or the name in [Options], by what was read so far.
func (t *Table) Encoding() string { return cmp.Or(t.text.encoding, nameUTF8) }

// Section returns how often the header was repeated above the current row.
func (t *Table) Section() int { return t.section }

// Notes say what was assumed or skipped so far, for the user.
func (t *Table) Notes() []string { return t.text.Notes }

// Err returns the first error.
func (t *Table) Err() error { return t.err }

// Close closes the file.
func (t *Table) Close() error { return t.file.Close() }
