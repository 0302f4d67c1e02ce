package mapping

import (
	"encoding/json"
	"slices"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/state"
)

// Table gives a mapping the rows of one record of a CSV file. All its cells are text, and only the table knows how its
// file writes numbers and dates. So the compiler tells it what each cell is read as. It keeps the faults of cells itself.
type Table interface {
	// FindColumn returns the index of a column, or -1.
	FindColumn(name string) int
	CountRows() int
	// ReadCell returns a cell of a row, or for [AllRows] the one that the rows share.
	ReadCell(row int, use *Use) wire.Value
	// ReadTime parses a time in a zone, or else in the table's. It returns the local time there.
	ReadTime(text, zone string) (at time.Time, ok bool)
}

// AllRows stands for the whole record in [Table.ReadCell].
const AllRows = -1

// Use is one place at which a mapping reads a column.
type Use struct {
	Name     string // as the mapping writes it
	Column   int    // -1 if the table lacks it
	As       Reading
	Field    string // of the event, such as lines.sku; empty in a condition or a group
	IsShared bool   // it is read with [AllRows]
}

// Reading is what a cell is read as.
type Reading uint8

// The readings of cells.
const (
	AsTested       Reading = iota // a text that is compared or looked up
	AsTestedNumber                // a number if it is one, or else a text
	AsPresence                    // only whether it is filled
	AsText                        // a text that is converted further
	AsName
	AsIdentifier
	AsPhone
	AsNumber
	AsQuantity // a number whose decimal places and unit tell whether it is a weight
	AsBool
	AsTime // a text for [Table.ReadTime], or a part of one
	AsList // the result is a list in JSON
)

const rootRows = "$rows"

var nameTarget = newTarget("", wire.Text)

// IsQuantity reports whether a field counts units, or thousandths of weighed goods.
func IsQuantity(field string) bool {
	return field == "quantity" || field == "safety_stock" || slices.Contains(OpenQuantities, field)
}

func (t *target) isDay() bool { return t.name == "day" || t.name == "receipt_day" }

// bindColumn makes a path that begins at a record or a row read the column that its first step names.
func (c *compiler) bindColumn(at string, p *path) {
	var findRow func(tx *txn) int
	switch {
	case p.rootName == "$":
		findRow = func(*txn) int { return AllRows }
	case p.rootName == "$item" && c.loopsOverRows[c.depth]:
		findRow = func(tx *txn) int { return tx.position - 1 }
	case p.rootName == "$parent" && c.loopsOverRows[c.depth-1]:
		findRow = func(tx *txn) int { return tx.parentPosition - 1 }
	default:
		return
	}
	if len(p.steps) == 0 {
		c.addFault(at, "specify a column, as in %s.sku; the rows of a record are read with each: $rows", p.rootName)
		return
	}
	use := &Use{Name: p.steps[0].name, Column: c.table.FindColumn(p.steps[0].name), IsShared: p.rootName == "$"}
	p.use, p.steps = use, p.steps[1:]
	p.root = func(tx *txn) wire.Value {
		if use.Column < 0 {
			return wire.Value{}
		}
		return tx.table.ReadCell(findRow(tx), use)
	}
}

// readAs tells the column of a path, if it has one, what its value is for.
func (c *compiler) readAs(p *path, t *target) *path {
	if p.use == nil {
		return p
	}
	p.use.Field = c.fieldName
	if len(p.steps) == 0 { // or else the cell holds JSON
		p.use.As = c.chooseReading(t)
	}
	return p
}

func (c *compiler) chooseReading(t *target) Reading {
	switch {
	case t.kind == wire.Number && IsQuantity(t.name):
		return AsQuantity
	case t.kind == wire.Number:
		return AsNumber
	case t.kind == wire.Bool:
		return AsBool
	case t.kind == wire.List:
		return AsList
	case !t.isFalseAbsent():
		return AsTested
	case c.isInTime:
		return AsTime
	case t == textTarget:
		return AsText
	case t.rules.Class != eventtag.Pseudonym:
		return AsName
	case c.isInPhone:
		return AsPhone
	}
	return AsIdentifier
}

// chooseTestReading returns what a cell must be read as for a test.
func chooseTestReading(spec any) Reading {
	switch spec := spec.(type) {
	case json.Number:
		return AsTestedNumber
	case []any:
		if slices.ContainsFunc(spec, func(one any) bool { return chooseTestReading(one) == AsTestedNumber }) {
			return AsTestedNumber
		}
	case object:
		if len(spec) == 1 && spec["exists"] != nil {
			return AsPresence
		}
		for name, arg := range spec {
			if comparisons[name] != nil || chooseTestReading(arg) == AsTestedNumber {
				return AsTestedNumber
			}
		}
	}
	return AsTested
}

// beginsWithArithmetic reports whether a conversion takes its value as a number.
func beginsWithArithmetic(spec object) bool {
	steps := conversionKeys[slices.Index(conversionKeys, "from")+1:]
	first := slices.IndexFunc(steps, func(key string) bool { return spec[key] != nil })
	return first >= 0 && operations[steps[first]] != nil
}

// compileWholeValue compiles all of a field's value. A table reads a time only now, since it may be joined of several cells.
func (c *compiler) compileWholeValue(at string, spec any, t *target) getter {
	if c.table == nil || !t.isTime && !t.isDay() {
		return c.compileValue(at, spec, t)
	}
	c.isInTime = true
	get := c.compileValue(at, spec, t)
	c.isInTime = false
	return func(tx *txn) wire.Value { return tx.readTableTime(get(tx), "", t) }
}

func (tx *txn) readTableTime(v wire.Value, zone string, t *target) wire.Value {
	if v.Kind == wire.Absent {
		return v
	}
	at, ok := tx.table.ReadTime(string(v.Bytes()), zone)
	switch {
	case !ok:
		return wire.Value{}
	case t.isTime:
		return tx.makeTime(state.TimeOf(at))
	}
	return makeText(at.Format(time.DateOnly))
}
