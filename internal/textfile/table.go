package textfile

import (
	"bufio"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"
)

// Table reads the rows of a CSV file. It detects the separator, and skips titles, empty
// rows and repeated headers. The first error, also that of a cell, ends [Table.Next] and is
// returned by [Table.Err].
type Table struct {
	// Columns are the names that the methods for cells index.
	Columns []string
	// Zone is that of times without an offset; nil is UTC.
	Zone *time.Location
	// TimeLayouts are further forms of times, from [ListTimeLayouts].
	TimeLayouts []string
	// DateOrderHint tells the user how to set TimeLayouts, if they can.
	DateOrderHint string

	file      *os.File
	text      *Reader
	rows      *csv.Reader
	above     int   // lines before the table
	width     int   // cells in a row
	positions []int // of Columns in a row
	header    []string
	row       []string
	mark      string // the decimal mark, once a number has shown it
	err       error
}

const (
	separators = ",;\t|"
	headLines  = 50 // in which the table must begin
)

// OpenTable opens a file whose header has the columns, in any order and letter case.
// Without columns, it takes all of the first row that is mostly filled.
func OpenTable(path string, columns ...string) (*Table, error) {
	return openFile(path, columns, (*Table).findHeader)
}

// OpenNumbers opens a file of exactly these columns of numbers. It needs no header, and
// blanks may separate the cells.
func OpenNumbers(path string, columns ...string) (*Table, error) {
	return openFile(path, columns, (*Table).findNumbers)
}

func openFile(path string, columns []string, findStart func(t *Table, head []string) (separator rune, err error)) (_ *Table, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			f.Close()
		}
	}()
	t := &Table{Columns: columns, file: f, text: NewReader(path, f)}
	rest := bufio.NewReader(t.text)
	head := make([]string, headLines)
	for i := range head {
		if head[i], err = rest.ReadString('\n'); err != nil && err != io.EOF {
			return nil, err
		}
	}
	if countFilled(head) == 0 {
		return nil, fmt.Errorf("%s: is empty", path)
	}
	separator, err := findStart(t, head)
	if err != nil {
		return nil, fmt.Errorf("%s:%d: %w", path, t.above+1, err)
	}
	if countFilled(head[:t.above]) > 0 {
		t.text.Notes = append(t.text.Notes, fmt.Sprintf("%s:%d: the table begins here; the lines above are left out", path, t.above+1))
	}
	t.rows = newCSVReader(io.MultiReader(strings.NewReader(strings.Join(head[t.above:], "")), rest), separator)
	return t, nil
}

func newCSVReader(in io.Reader, separator rune) *csv.Reader {
	r := csv.NewReader(in)
	r.Comma, r.FieldsPerRecord, r.ReuseRecord = separator, -1, true
	r.TrimLeadingSpace = separator != '\t' // it would swallow empty cells
	return r
}

// splitCells returns nil for a line that is no row, such as a title with quotes.
func splitCells(line string, separator rune) []string {
	cells, err := newCSVReader(strings.NewReader(line), separator).Read()
	if err != nil {
		return nil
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

// findHeader chooses the first line with the most of the wanted columns.
func (t *Table) findHeader(head []string) (separator rune, err error) {
	if len(t.Columns) == 0 {
		return t.findAnyHeader(head)
	}
	missing := t.Columns
	for i, line := range head {
		for _, s := range separators {
			cells := splitCells(line, s)
			absent := slices.DeleteFunc(slices.Clone(t.Columns), func(name string) bool { return findColumn(cells, name) >= 0 })
			if len(absent) < len(missing) {
				missing, separator, t.above, t.header, t.width = absent, s, i, cells, len(cells)
			}
		}
	}
	if len(missing) > 0 {
		return 0, fmt.Errorf("has no column %q; want the header %s", missing[0], strings.Join(t.Columns, ","))
	}
	for _, name := range t.Columns {
		at := findColumn(t.header, name)
		if findColumn(t.header[at+1:], name) >= 0 {
			return 0, fmt.Errorf("has two columns %q", name)
		}
		t.positions = append(t.positions, at)
	}
	return separator, nil
}

var wordBreaks = strings.NewReplacer(" ", "", "\u00a0", "", "_", "", "-", "")

func findColumn(header []string, name string) int {
	name = wordBreaks.Replace(name)
	return slices.IndexFunc(header, func(cell string) bool { return strings.EqualFold(wordBreaks.Replace(cell), name) })
}

// findAnyHeader takes the separator that gives the most cells. Titles fill few of them.
func (t *Table) findAnyHeader(head []string) (separator rune, err error) {
	most, fullest := -1, 0
	for _, s := range separators {
		sum, filled := 0, 0
		for _, line := range head {
			cells := splitCells(line, s)
			sum, filled = sum+len(cells), max(filled, countFilled(cells))
		}
		if sum > most {
			separator, most, fullest = s, sum, filled
		}
	}
	for i, line := range head {
		cells := splitCells(line, separator)
		// The first cell does not count: a column of row numbers often has no name.
		if len(cells) < max(fullest, 2) || 2*countFilled(cells[1:]) < fullest {
			continue
		}
		t.above, t.header, t.width = i, cells, len(cells)
		for at, cell := range cells {
			if name := strings.TrimSpace(cell); name != "" || at == 0 {
				t.Columns, t.positions = append(t.Columns, name), append(t.positions, at)
			}
		}
		return separator, nil
	}
	return 0, errors.New("want a header of names separated by commas, semicolons or tabs")
}

// findNumbers chooses the first line that begins with a digit.
func (t *Table) findNumbers(head []string) (rune, error) {
	t.width = len(t.Columns)
	for at := range t.width {
		t.positions = append(t.positions, at)
	}
	for i, line := range head {
		if strings.IndexAny(strings.TrimLeft(line, " \t\""), digits) != 0 {
			continue
		}
		t.above = i
		for _, s := range separators {
			if len(splitCells(line, s)) >= t.width {
				return s, nil
			}
		}
		return ' ', nil
	}
	return 0, fmt.Errorf("want rows of numbers: %s", strings.Join(t.Columns, ", "))
}

// Next advances to the next row, and reports whether there is one.
func (t *Table) Next() bool {
	for t.err == nil {
		row, err := t.rows.Read()
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			err = fmt.Errorf("%s:%d: %w", t.text.name, t.above+syntax.StartLine, syntax.Err)
		}
		if t.header == nil && len(row) > t.width && countFilled(row[t.width:]) == 0 {
			row = row[:t.width]
		}
		switch {
		case err == io.EOF:
			return false
		case err != nil:
			t.err = err
		case countFilled(row) == 0, slices.Equal(row, t.header):
		case len(row) != t.width:
			t.failRow(fmt.Errorf("%d columns; want %d, separated by %q", len(row), t.width, t.rows.Comma))
		default:
			t.row = row
			return true
		}
	}
	return false
}

func (t *Table) failRow(err error) {
	if t.err == nil {
		t.err = fmt.Errorf("%s:%d: %w", t.text.name, t.Line(), err)
	}
}

// Line returns the line of the file on which the current row begins.
func (t *Table) Line() int {
	line, _ := t.rows.FieldPos(0)
	return t.above + line
}

// Notes say what was assumed or skipped so far, for the user.
func (t *Table) Notes() []string { return t.text.Notes }

// Err returns the first error.
func (t *Table) Err() error { return t.err }

// TakeCellError returns and forgets what is wrong with the cells of the current row, so that the reading can go on.
func (t *Table) TakeCellError() error {
	err := errors.Unwrap(t.err)
	t.err = nil
	return err
}

// Close closes the file.
func (t *Table) Close() error { return t.file.Close() }
