package importfile

import (
	"cmp"
	"errors"
	"fmt"
	"hash/maphash"
	"math/bits"
	"slices"
	"strings"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/textfile"
)

// tableReader turns the rows of a CSV file into events.
type tableReader struct {
	*reader
	*tablePlan
	file   *file
	notes  rowNotes
	record *record
	mapper *mapping.FileMapper

	uses         []*mapping.Use // of the columns that the file has
	used, unused []int
	telling      []int // the unused columns that tell two rows apart
	totals       *totalFinder
	cancels      cancelMarks
	grouper      *grouper
	overlaps     overlapFinder
	typeColumn   int // -1 unless the short form has one
	single       [1]tableRow
	rows         int // that were no totals
}

func (r *reader) readTable(f *file) error {
	plan, err := planTable(r.config, f, &r.Findings)
	if err != nil {
		return err
	}
	f.isTable, f.isGrouped, f.preview.Rows = true, plan.spec["group"] != nil, plan.survey.rows
	r.headers = append(r.headers, plan.source.headers...)
	if plan.survey.rows == 0 {
		f.preview.Mapping = cmp.Or(plan.mapping, new(Mapping)).Name
		r.addNote("%s: has no rows", f.Path)
		return nil
	}
	t := &tableReader{reader: r, tablePlan: plan, file: f, notes: rowNotes{}, typeColumn: -1}
	if err := t.bindMapping(); err != nil {
		return err
	}
	notes, err := t.source.visitRows(t.readRow)
	if err == nil {
		err = t.grouper.visitRecords(t.readRecord)
	}
	if f.firstPurchase > 0 && !f.hasCurrency {
		r.addDoubt(Position{f.Path, f.firstPurchase}, askCurrency, "the file specifies no currency")
	}
	r.Notes = append(r.Notes, notes...)
	r.addRowNotes(t.notes)
	t.describeColumns()
	return errors.Join(err, t.grouper.close())
}

// bindMapping compiles the mapping, whose uses of the columns tell all other parts what these hold.
func (t *tableReader) bindMapping() (err error) {
	t.record = newRecord(t.config, t.file, t.tablePlan, &t.Findings, t.notes)
	if t.mapper, err = t.config.compileMapping(t.file, t.mapping, t.spec, t.record); err != nil {
		return err
	}
	for _, use := range t.mapper.ListUses() {
		if use.Column >= 0 {
			t.uses = append(t.uses, use)
		} else if t.mapping != nil && t.mapping.Header == nil { // a misspelled column would lose its field for good
			return fmt.Errorf("%s: has no column %q, which %s reads%s; to make columns optional, "+
				"list the required columns under the mapping's header key",
				t.file.Path, use.Name, t.mapping.Name, strings.TrimSuffix(textfile.SuggestName(use.Name, t.source.names), "?"))
		}
	}
	t.used = listColumns(t.uses, func(*mapping.Use) bool { return true })
	for column := range t.source.names {
		if !slices.Contains(t.used, t.source.findPivot(column)) {
			t.unused = append(t.unused, column)
		}
	}
	t.telling = slices.DeleteFunc(slices.Clone(t.unused), func(column int) bool { return !t.file.isGrouped && isEnvelopeName(t.source.names[column]) })
	t.record.noteArithmetic(t.uses)
	if t.mapping == nil {
		t.typeColumn = findName(t.source.names, "type")
	}
	if t.mapping == nil || t.mapping.Header == nil { // a mapping for one known export has decided what counts
		t.cancels = findCancelMarks(t.source.names, t.unused)
	}
	t.record.notations = t.survey.chooseNotations(t.source.headers, t.uses, t.config.Assume, t.file.assume)
	t.totals = newTotalFinder(t.tablePlan, t.uses, t.record.notations)
	t.grouper = newGrouper(t.file.Path, len(t.source.names), t.uses)
	t.overlaps = overlapFinder{used: t.used, goods: listColumns(t.uses, func(use *mapping.Use) bool { return use.Field == "lines.sku" })}
	return nil
}

// listColumns returns the columns that have such a use, in their order.
func listColumns(uses []*mapping.Use, isWanted func(*mapping.Use) bool) (columns []int) {
	for _, use := range uses {
		if isWanted(use) {
			columns = append(columns, use.Column)
		}
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}

// isEnvelopeName knows the columns that events have, and that an import does not need.
func isEnvelopeName(name string) bool { return findName([]string{"id", "source", "type"}, name) >= 0 }

func hasFilled(cells []string, columns []int) bool {
	return slices.ContainsFunc(columns, func(column int) bool { return cells[column] != "" })
}

var hashSeed = maphash.MakeSeed()

func hashCells(cells []string, columns []int) (hash uint64) {
	for _, column := range columns {
		hash = 31*hash + maphash.String(hashSeed, cells[column])
	}
	return hash
}

func (t *tableReader) readRow(table *textfile.Table, cells []string) error {
	at := Position{t.file.Path, table.Line()}
	t.file.preview.Encoding = table.Encoding()
	switch {
	case !hasFilled(cells, t.used):
		t.notes.add(at, 1, "skipped, because all mapped columns are empty")
		return nil
	case t.isTotal(cells, at):
		return nil
	case t.typeColumn >= 0 && cells[t.typeColumn] != "" && t.survey.types[strings.ToLower(cells[t.typeColumn])] == nil:
		t.refuseRow(at, "", errNoEventType)
		return nil
	}
	for _, column := range t.used {
		if table.IsGuess(cells[column]) {
			t.addDoubt(at, askEncoding, "%s is not UTF-8, and its encoding cannot be detected", t.source.headers[column])
		}
	}
	t.rows++
	row := &t.single[0]
	*row = tableRow{cells: cells, line: at.Line, ordinal: t.rows, section: table.Section(), unusedHash: hashCells(cells, t.telling)}
	row.cancelled, row.stated = t.cancels.readMarks(cells)
	t.record.begin(t.single[:])
	isGrouped := t.mapper.FindGroupKey(&t.grouper.key)
	isNumberFaulty := t.record.fault != nil && len(t.grouper.key.Number) == 0
	if !isGrouped || isNumberFaulty || !t.grouper.addRow(row) {
		t.grouper.endSequence()
		return t.readRecord(t.single[:])
	}
	if len(t.grouper.key.Number) == 0 && !row.isStray && t.mapping == nil {
		t.notes.add(at, 1, "treated as another line item of the row above, because it has only line item fields")
	}
	return t.ctx.Err()
}

// readRecord maps the rows that belong together. If one of them is faulty, all are left out: an event that is
// imported without a line could not be corrected.
func (t *tableReader) readRecord(rows []tableRow) error {
	rows = t.skipCancelled(t.dropRepeats(rows))
	if len(rows) == 0 {
		return nil
	}
	t.record.begin(rows)
	from := origin{file: t.file, line: rows[0].line, section: rows[0].section, unusedHash: rows[0].unusedHash}
	for i := range rows {
		if rows[i].isStray {
			t.record.fail(i, errors.New("the row has no order or receipt number and may belong to the event above it, "+
				"so this row and the rows of that event are skipped"))
		}
		if rows[i].cancelled != 0 {
			from.cancelledBy = t.source.headers[t.cancels[bits.TrailingZeros(uint(rows[i].cancelled))].column]
		}
	}
	mapped, err := t.mapper.MapRecord(nil)
	at := Position{t.file.Path, cmp.Or(t.record.faultLine, from.line)}
	if err = cmp.Or(t.record.fault, err); err == nil {
		err = t.addEvents(from, mapped.Events, t.record)
	}
	switch {
	case errors.Is(err, errDoubted):
	case err != nil && len(rows) > 1:
		t.refuseRow(at, mapped.Type, fmt.Errorf("%w; all %d rows that were grouped together, including this one, "+
			"are skipped", err, len(rows)))
	case err != nil:
		t.refuseRow(at, mapped.Type, err)
	case mapped.Ignored != "":
		t.notes.add(at, len(rows), "skipped, because "+mapped.Ignored)
	}
	return t.ctx.Err()
}

func (t *tableReader) describeColumns() {
	p := t.file.preview
	for _, column := range t.used {
		c := ColumnPreview{Column: t.source.headers[column]}
		for _, use := range t.uses {
			if use.Column != column || use.Field == "" || slices.Contains(c.Fields, use.Field) {
				continue
			}
			c.Fields = append(c.Fields, use.Field)
			if n := t.record.notations[column]; isNumeric(use) && n.mark != 0 {
				c.DecimalMark = string(n.mark)
			} else if use.As == mapping.AsTime {
				c.DateOrder = n.order
			}
		}
		p.Used = append(p.Used, c)
	}
	for _, column := range t.unused {
		p.Unused = append(p.Unused, t.source.headers[column])
		if name := t.source.names[column]; t.mapping == nil && foldName(name) != "" && !isEnvelopeName(name) {
			t.addNote("%s: the column %q matches no field and is ignored; use --column to map it", t.file.Path, name)
		}
	}
}
