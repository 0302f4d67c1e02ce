package importfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/textfile"
)

// errDoubted is the fault of a record that a [Doubt] reports already.
var errDoubted = errors.New("the row cannot be read until the reported ambiguity is resolved")

// isFalse recognises what Odoo and spreadsheets write for an empty text.
func isFalse(text string) bool { return strings.EqualFold(text, "false") }

func (r *record) makeValue(kind wire.ValueKind, text string) wire.Value {
	from := len(r.texts)
	r.texts = append(r.texts, text...)
	return wire.NewValue(kind, r.texts[from:len(r.texts):len(r.texts)])
}

func (r *record) rejectCell(c cell, cause error) wire.Value {
	r.fail(c.row, fmt.Errorf("%s %.80q %w", r.headers[c.column], c.text, cause))
	return wire.Value{}
}

func (r *record) doubtCell(c cell, q *Question, cause string) {
	r.findings.addDoubt(r.locate(c.row), q, "%s %.80q %s", r.headers[c.column], c.text, cause)
	r.fail(c.row, errDoubted)
}

func (r *record) parseCell(row int, use *mapping.Use) wire.Value {
	c := cell{row, use.Column, r.rows[row].cells[use.Column]}
	switch as := use.As; {
	case c.text == "":
		return wire.Value{}
	case as == mapping.AsPresence:
		return r.makeValue(wire.Bool, "true")
	case isNumeric(use):
		return r.parseNumber(c, use)
	case as == mapping.AsBool:
		truth, err := parseTruth(c.text)
		if err != nil {
			return r.rejectCell(c, err)
		}
		return r.makeValue(wire.Bool, strconv.FormatBool(truth))
	case isFalse(c.text) && as != mapping.AsTested:
		return wire.Value{}
	case as == mapping.AsList:
		return wire.NewValue(wire.Text, splitList(c.text))
	case as == mapping.AsIdentifier, as == mapping.AsPhone:
		return r.parseIdentifier(c, as == mapping.AsPhone)
	case as == mapping.AsName:
		return r.parseName(c, use)
	}
	return r.makeValue(wire.Text, textfile.RemoveGuard(c.text))
}

func (r *record) parseName(c cell, use *mapping.Use) wire.Value {
	// Data frames write a column of whole numbers with .0 once it has an empty cell. They write no leading zeros.
	if whole, fraction := splitFraction(c.text); fraction == "0" && !r.survey.columns[c.column].hasFractions && (whole[0] != '0' || whole == "0") {
		return r.makeValue(wire.Text, whole)
	}
	name, err := textfile.ParseName(c.text)
	if err != nil && isNaming(use.Field) {
		r.notes.add(r.locate(c.row), 1, r.headers[c.column]+" is ignored, "+
			"because a spreadsheet has converted it to a number")
		return wire.Value{}
	}
	if err != nil {
		return r.rejectCell(c, err)
	}
	return r.makeValue(wire.Text, name)
}

// parseIdentifier keeps the value out of its errors.
func (r *record) parseIdentifier(c cell, isPhone bool) wire.Value {
	if wire.IsPlaceholder(c.text) {
		return wire.Value{}
	}
	value, err := textfile.ParseIdentifier(c.text, isPhone)
	if err != nil {
		r.fail(c.row, fmt.Errorf("a spreadsheet has converted %s to a number; export the column as text",
			r.headers[c.column]))
		return wire.Value{}
	}
	return r.makeValue(wire.Text, value)
}

const markIsOpen = "may have a decimal mark or a thousands separator"

func (r *record) parseNumber(c cell, use *mapping.Use) wire.Value {
	n, err := textfile.ParseNumber(c.text, r.notations[c.column].mark)
	isOpen := errors.Is(err, textfile.ErrMarkOpen)
	// No coordinate is in the thousands. Of a quantity, the product has to tell.
	if isOpen && (use.As == mapping.AsQuantity || strings.HasSuffix(use.Field, "lat") || strings.HasSuffix(use.Field, "lon")) {
		n, err = textfile.ParseNumber(c.text, c.text[strings.IndexAny(c.text, ".,")])
	}
	switch {
	case errors.Is(err, textfile.ErrMarkOpen):
		r.doubtCell(c, askDecimalMark, markIsOpen)
		return wire.Value{}
	case errors.Is(err, textfile.ErrOtherMark):
		r.doubtCell(c, askDecimalMark, "does not use the expected decimal mark")
		return wire.Value{}
	case err != nil && use.As == mapping.AsTestedNumber:
		return r.makeValue(wire.Text, c.text)
	case err != nil:
		return r.rejectCell(c, err)
	case use.As != mapping.AsQuantity:
		if n.Unit != "" && use.Field != "" {
			r.signed = append(r.signed, cell{c.row, c.column, n.Unit})
		}
		return r.makeValue(wire.Number, n.Plain)
	}
	kind, text := wire.Number, writePlaces(n) // for [scale.convertQuantity]
	if n.Unit == "" {
		n.Unit = findHeaderUnit(r.headers[c.column])
	}
	if n.Unit != "" {
		kind, text = wire.Text, text+" "+n.Unit
	}
	if isOpen {
		r.openQuantities = append(r.openQuantities, cell{c.row, c.column, text})
	}
	return r.makeValue(kind, text)
}

// findHeaderUnit returns the unit of a header such as "Qty (kg)".
func findHeaderUnit(header string) string {
	unit := strings.TrimRight(header[strings.LastIndexAny(header, " _([")+1:], ")]")
	if textfile.FindMeasure(unit) != textfile.WholeUnits || len(unit) < 2 { // L and M may be sizes
		return ""
	}
	return unit
}

// writePlaces returns a number with as many decimal places as it was written with.
func writePlaces(n textfile.Number) string {
	whole, fraction, _ := strings.Cut(n.Plain, ".")
	if n.Places <= len(fraction) {
		return n.Plain
	}
	return whole + "." + fraction + strings.Repeat("0", n.Places-len(fraction))
}

// ReadTime implements [mapping.Table].
func (r *record) ReadTime(text, zoneName string) (time.Time, bool) {
	c := cell{r.timeCell.row, r.timeCell.column, text}
	r.timeCell = cell{}
	if r.zones[zoneName] == nil {
		zone, err := time.LoadLocation(zoneName)
		if err != nil {
			r.fail(c.row, err)
			return time.Time{}, false
		}
		r.zones[zoneName] = zone
	}
	zone, order := r.zones[zoneName], r.notations[c.column].order
	at, hasOffset, err := textfile.ParseTime(text, order, zone)
	switch {
	case errors.Is(err, textfile.ErrOrderOpen):
		r.doubtCell(c, askDateOrder, "could have either the day or the month first")
	case errors.Is(err, textfile.ErrOtherOrder):
		r.doubtCell(c, askDateOrder, "contradicts the date order "+cmp.Or(order, "dmy"))
	case err != nil:
		r.rejectCell(c, fmt.Errorf("%w; write it as YYYY-MM-DD hh:mm:ss", err))
	case !hasOffset:
		r.file.preview.Zone = zone.String()
	}
	return at.In(zone), err == nil
}

// truths are the words for yes and no that people and spreadsheets write.
var truths = map[string]bool{"true": true, "yes": true, "y": true, "t": true, "1": true, "1.0": true, "wahr": true, "ja": true, "vrai": true, "oui": true,
	"granted": true, "subscribed": true, "opt-in": true, "opted in": true, "withdrawn": false, "unsubscribed": false, "opt-out": false, "opted out": false,
	"false": false, "no": false, "n": false, "f": false, "0": false, "0.0": false, "falsch": false, "nein": false, "faux": false, "non": false}

func parseTruth(text string) (bool, error) {
	truth, isKnown := truths[strings.ToLower(textfile.RemoveGuard(text))]
	if !isKnown {
		return false, errors.New("is neither true nor false")
	}
	return truth, nil
}

// splitList returns the items of a cell as a list in JSON, unless it holds JSON already.
func splitList(text string) []byte {
	if (text[0] == '[' || text[0] == '{') && json.Valid([]byte(text)) {
		return []byte(text)
	}
	list := []byte("[")
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune("|;,", r) }) {
		list = appendText(appendComma(list), strings.TrimSpace(item))
	}
	return append(list, ']')
}
