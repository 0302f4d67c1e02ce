package importfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/textfile"
)

// tableReader turns the rows of a CSV file into JSON events.
type tableReader struct {
	*Reader
	table      *textfile.Table
	path, kind string
	headers    []string            // as renamed
	used       []bool              // by any type
	columns    map[string][]column // by event type
	documents  []*document         // that have lines
	byNumber   map[string]*document
	previous   *document // of the row before
}

// document is an event that one or several rows make up.
type document struct {
	at        Position
	eventType string
	cells     []string // by column, as JSON; of the lines only the last
	lines     [][]byte
	fault     error
}

func (r *Reader) readTable(path, kind string) error {
	for name := range r.Defaults {
		if name != "type" && !slices.ContainsFunc(r.Shapes, func(s wire.Shape) bool { _, found := findColumn(&s, name); return found }) {
			return fmt.Errorf("--set %s: no event has such a field", name)
		}
	}
	table, err := textfile.OpenTable(path)
	if err != nil {
		return err
	}
	defer table.Close()
	table.Zone = cmp.Or(r.Zone, time.UTC)
	table.TimeLayouts, table.DateOrderHint = textfile.ListTimeLayouts(r.DateOrder), ", or see --date-order"
	t := &tableReader{Reader: r, table: table, path: path, kind: kind, headers: slices.Clone(table.Columns),
		used: make([]bool, len(table.Columns)), columns: map[string][]column{}, byNumber: map[string]*document{}}
	for i, header := range table.Columns {
		for from, to := range r.Columns {
			if isNamed(header, from) {
				t.headers[i] = to
			}
		}
	}
	if err := cmp.Or(t.readRows(), table.Err()); err != nil {
		return err
	}
	for _, d := range t.documents {
		t.finishDocument(d)
	}
	r.Notes = append(r.Notes, table.Notes()...)
	for i, header := range t.headers {
		if !t.used[i] && len(t.columns) > 0 && !slices.Contains([]string{"", "id", "source", "type"}, strings.ToLower(header)) {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: the column %q is no field, and is left out; --column can rename it", path, header))
		}
	}
	return nil
}

func (t *tableReader) readRows() error {
	find := func(name string) int {
		return slices.IndexFunc(t.headers, func(header string) bool { return isNamed(header, name) })
	}
	read := func(column int) string {
		if column < 0 {
			return ""
		}
		return t.table.Text(column)
	}
	typeAt, receiptAt := find("type"), find("receipt")
	for t.table.Next() {
		d := &document{at: Position{t.path, t.table.Line()}}
		d.eventType = cmp.Or(strings.ToLower(read(typeAt)), t.Defaults["type"], chooseType(t.kind, read(receiptAt) != "" || receiptAt >= 0 && find("order") < 0))
		if d.eventType == "" && typeAt < 0 {
			return fmt.Errorf("%s: has no column \"type\"; say what it holds by a flag such as --stock", t.path)
		}
		columns, err := t.mapColumns(d.eventType)
		if err != nil {
			return fmt.Errorf("%s: %w", t.path, err)
		}
		if columns == nil {
			t.refuseRow(d.at, "", errors.New("type is no event type, such as order.placed; if the column means something else, --column can rename it"))
			continue
		}
		t.readRow(d, columns)
	}
	return nil
}

// mapColumns returns the columns of an event type, or nil if there is no such type.
func (t *tableReader) mapColumns(eventType string) (columns []column, err error) {
	if known := t.columns[eventType]; known != nil {
		return known, nil
	}
	at := slices.IndexFunc(t.Shapes, func(s wire.Shape) bool { return s.Type == eventType })
	if at < 0 {
		return nil, nil
	}
	indexOf := func(c column) int {
		return slices.IndexFunc(columns, func(other column) bool { return other.name == c.name && other.within == c.within })
	}
	for i, header := range t.headers {
		if c, found := findColumn(&t.Shapes[at], header); found {
			if indexOf(c) >= 0 && !c.identifier {
				return nil, fmt.Errorf("has two columns for %q", c.name)
			}
			c.index, t.used[i] = i, true
			columns = append(columns, c)
		}
	}
	if columns == nil {
		return nil, fmt.Errorf("no column is a field of %s; the first row must name them, and --column renames them", eventType)
	}
	for _, name := range slices.Sorted(maps.Keys(t.Defaults)) {
		if c, found := findColumn(&t.Shapes[at], name); found {
			if c.index = -1; indexOf(c) < 0 {
				columns = append(columns, c)
			}
			columns[indexOf(c)].fallback = t.Defaults[name]
		}
	}
	if indexOf(column{name: "time"}) < 0 && t.chooseTime(eventType) == 0 {
		if eventType == TypeCount {
			return nil, errCountTime
		}
		return nil, errors.New(`has no column "time"; --column can rename one`)
	}
	t.columns[eventType] = columns
	return columns, nil
}

// readRow adds a row to the document of its number, or begins one.
func (t *tableReader) readRow(d *document, columns []column) {
	d.cells = make([]string, len(columns))
	line, hasLine := []byte("{"), false
	for i := range columns {
		c := &columns[i]
		value, err := c.readCell(t.table)
		if d.fault = cmp.Or(d.fault, err); err != nil || value == "" {
			continue
		}
		if d.cells[i] = value; c.within == "lines" {
			line, hasLine = appendField(line, c.name, value), hasLine || c.fallback == ""
		}
	}
	if steps[d.eventType].phase != phaseTrade {
		t.finishDocument(d)
		return
	}
	if hasLine {
		d.lines = [][]byte{append(line, '}')}
	}
	number := t.nameDocument(d)
	first := t.byNumber[number]
	if t.previous != nil && hasLine && d.fault == nil && t.findCell(d, "order")+t.findCell(d, "receipt")+t.findCell(d, "document") == "" {
		// As with merged cells. An event that is imported without this line could not be corrected.
		first, d.fault = t.previous, errors.New("the row has no number, and may belong to the event above it")
		d.cells = first.cells
	}
	if t.previous = cmp.Or(first, d); first != nil {
		first.addRow(d, t.columns[first.eventType])
		return
	}
	t.byNumber[number], t.documents = d, append(t.documents, d)
}

func (t *tableReader) findCell(d *document, name string) string {
	if i := slices.IndexFunc(t.columns[d.eventType], func(c column) bool { return c.name == name && c.within == "" }); i >= 0 {
		return d.cells[i]
	}
	return ""
}

// nameDocument returns what the rows of one event have in common. Tills may begin their numbers anew each day,
// so a receipt's row without a time or location belongs to the last one of its number.
func (t *tableReader) nameDocument(d *document) string {
	when, location := t.findCell(d, "time"), t.findCell(d, "location")
	switch d.eventType {
	case typeOrder:
		return t.findCell(d, "order")
	case typeSale:
		last := typeSale + t.findCell(d, "receipt")
		at, dated := wire.ParseTime(strings.Trim(when, `"`))
		if !dated || location == "" {
			return last
		}
		name := last + location + at.Wall().In(t.table.Zone).Format(time.DateOnly)
		if before := t.byNumber[last]; before != nil && (t.findCell(before, "time") == "" || t.findCell(before, "location") == "") {
			t.byNumber[name] = cmp.Or(t.byNumber[name], before)
		}
		t.byNumber[last] = cmp.Or(t.byNumber[name], d)
		return name
	}
	return strings.Join([]string{d.eventType, t.findCell(d, "order"), t.findCell(d, "receipt"), location, cmp.Or(t.findCell(d, "document"), when)}, ",")
}

// addRow adds a further row's line. Its other cells may be empty, and the earliest time counts.
func (d *document) addRow(next *document, columns []column) {
	for i, c := range columns {
		switch was, is := d.cells[i], next.cells[i]; {
		case c.within == "lines", is == "", is == was, c.fallback != "" && is == quoteText(c.fallback):
		case was == "", c.name == "time" && is < was, was == quoteText(c.fallback):
			d.cells[i] = is
		case c.name != "time":
			next.fault = cmp.Or(next.fault, fmt.Errorf("%s differs from that in line %d, which has the same number", cmp.Or(c.name, c.within), d.at.Line))
		}
	}
	if d.lines = append(d.lines, next.lines...); d.fault == nil && next.fault != nil {
		d.at, d.fault = next.at, next.fault
	}
}

func (t *tableReader) finishDocument(d *document) {
	if d.fault != nil {
		if len(d.lines) > 1 {
			d.fault = fmt.Errorf("%w; all %d rows with its number are left out", d.fault, len(d.lines))
		}
		t.refuseRow(d.at, d.eventType, d.fault)
		return
	}
	doc := appendField(append(make([]byte, 0, 128), '{'), "type", quoteText(d.eventType))
	objects, people, peopleField := map[string][]byte{}, []string(nil), ""
	for i, c := range t.columns[d.eventType] {
		switch value := d.cells[i]; {
		case value == "", c.within == "lines":
		case c.identifier:
			people, peopleField = append(people, value), c.within
		case c.within == "":
			doc = appendField(doc, c.name, value)
		case objects[c.within] == nil:
			objects[c.within] = appendField([]byte("{"), c.name, value)
		default:
			objects[c.within] = appendField(objects[c.within], c.name, value)
		}
	}
	for name, object := range objects {
		doc = appendField(doc, name, string(object)+"}")
	}
	if people != nil {
		doc = appendField(doc, peopleField, "["+strings.Join(people, ",")+"]")
	}
	if d.lines != nil {
		doc = appendField(doc, "lines", "["+string(bytes.Join(d.lines, []byte(",")))+"]")
	}
	t.addDocument(d.at, t.kind, append(doc, '}'))
}
