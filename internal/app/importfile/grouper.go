package importfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/extsort"
)

// tableRow is a row of a CSV file on its way into a record.
type tableRow struct {
	cells             []string // after a sort, only the used ones are filled
	within            []string // see [mapping.GroupKey]
	line              int
	ordinal           int    // among the rows; neighbours differ by 1
	section           int    // counts the headers above it
	unusedHash        uint64 // of the other cells
	cancelled, stated int    // see [cancelMarks.readMarks]
	isScoped          bool   // its number is unique only within a location or day, as that of a receipt
	isStray           bool   // it has no number, and is more than a line
}

// maxRecordRows bounds what is in memory at once. It is above the lines that an event may have.
//
// Limit (api): Rows for one order, receipt or inventory position in an import.
// Beyond (refusal): Nothing is imported.
const maxRecordRows = 20_000

// grouper brings the rows of each record together, wherever they stand in the file.
//
// It sorts them by their numbers. If a number is unique only within a location or day, a row that lacks these
// takes them from its neighbour with that number, and a second sort follows.
type grouper struct {
	key mapping.GroupKey // of the row at hand

	path           string
	width          int
	used, shared   []int
	byNumber, byID *extsort.Sorter
	above          mapping.GroupKey // of the row before
	encoded        encoder
}

func newGrouper(path string, width int, uses []*mapping.Use) *grouper {
	g := &grouper{path: path, width: width, byNumber: extsort.New(sortBytes), byID: extsort.New(sortBytes)}
	g.used = listColumns(uses, func(*mapping.Use) bool { return true })
	g.shared = listColumns(uses, func(use *mapping.Use) bool { return use.IsShared && use.Field != "" })
	return g
}

func (g *grouper) close() error { return errors.Join(g.byNumber.Close(), g.byID.Close()) }

// endSequence says that the next row cannot continue the last one that was added.
func (g *grouper) endSequence() { g.above.Number = g.above.Number[:0] }

// addRow takes a row with the key g.key, unless it has no number and follows none.
func (g *grouper) addRow(row *tableRow) (isTaken bool) {
	switch {
	case len(g.key.Number) > 0:
		g.above.Number, g.above.Within = append(g.above.Number[:0], g.key.Number...), append(g.above.Within[:0], g.key.Within...)
	case len(g.above.Number) == 0:
		return false
	default:
		row.isStray = slices.ContainsFunc(g.shared, func(column int) bool { return row.cells[column] != "" && !isFalse(row.cells[column]) })
	}
	row.within = g.above.Within
	g.byNumber.Add(g.above.Number, g.encodeRow(row))
	return true
}

// visitRecords calls visit with the rows of each record, in the file's order.
func (g *grouper) visitRecords(visit func([]tableRow) error) error {
	var lastNumber []byte
	var lastScope []string
	err := g.visitRuns(g.byNumber, func(number []byte, scope []string, rows []tableRow) error {
		if len(scope) == 0 {
			return visit(rows)
		}
		if bytes.Equal(number, lastNumber) {
			fillScope(scope, lastScope)
		}
		lastNumber, lastScope = append(lastNumber[:0], number...), scope
		id := encoder(slices.Clone(number))
		for _, part := range scope {
			id.addText(part)
		}
		for i := range rows {
			rows[i].within = nil
			g.byID.Add(id, g.encodeRow(&rows[i]))
		}
		return nil
	})
	if err = errors.Join(err, g.byNumber.Close()); err != nil {
		return err
	}
	return g.visitRuns(g.byID, func(_ []byte, _ []string, rows []tableRow) error {
		rows[0].isScoped = true
		return visit(rows)
	})
}

// visitRuns calls visit with each run of rows that have one key, and whose scopes do not contradict each other.
func (g *grouper) visitRuns(sorter *extsort.Sorter, visit func(key []byte, scope []string, rows []tableRow) error) error {
	var runKey []byte
	var scope []string
	var rows []tableRow
	err := sorter.Visit(func(key, value []byte) error {
		row := g.decodeRow(value)
		if len(rows) > 0 && (!bytes.Equal(key, runKey) || !isSameScope(scope, row.within)) {
			if err := visit(runKey, scope, rows); err != nil {
				return err
			}
			rows = rows[:0]
		}
		if len(rows) == 0 {
			runKey, scope = append(runKey[:0], key...), row.within
		} else if len(rows) == maxRecordRows {
			return fmt.Errorf("%s:%d: more than %d rows have the same order or receipt number; "+
				"check that the number is read from the right column", g.path, rows[0].line, maxRecordRows)
		}
		fillScope(scope, row.within)
		rows = append(rows, row)
		return nil
	})
	if err != nil || len(rows) == 0 {
		return err
	}
	return visit(runKey, scope, rows)
}

func isSameScope(a, b []string) bool {
	return slices.EqualFunc(a, b, func(x, y string) bool { return x == y || x == "" || y == "" })
}

func fillScope(scope, from []string) {
	for i := range scope {
		scope[i] = cmp.Or(scope[i], from[i])
	}
}

func (g *grouper) encodeRow(row *tableRow) []byte {
	e := g.encoded[:0]
	e.addInts(row.line, row.ordinal, row.section, row.cancelled, row.stated, len(row.within))
	e.addInt64(int64(row.unusedHash))
	e.addBool(row.isStray)
	for _, part := range row.within {
		e.addText(part)
	}
	for _, column := range g.used {
		e.addText(row.cells[column])
	}
	g.encoded = e
	return e
}

func (g *grouper) decodeRow(value []byte) (row tableRow) {
	d := newDecoder(value)
	row.line, row.ordinal, row.section = d.readInt(), d.readInt(), d.readInt()
	row.cancelled, row.stated = d.readInt(), d.readInt()
	texts := make([]string, g.width+d.readInt())
	row.cells, row.within = texts[:g.width], texts[g.width:]
	row.unusedHash, row.isStray = uint64(d.readInt64()), d.readBool()
	for i := range row.within {
		row.within[i] = d.readText()
	}
	for _, column := range g.used {
		row.cells[column] = d.readText()
	}
	return row
}
