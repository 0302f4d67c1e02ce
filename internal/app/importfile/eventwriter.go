package importfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
)

// eventWriter writes an event as a node takes it. It numbers the lines, converts the quantities of a table, and moves
// what only an open order has out of the event.
type eventWriter struct {
	row   *Row
	scale *scale
	cells *record // nil unless the event comes from a table
	out   []byte
	err   error // the first

	hasWeight bool // the line at hand
}

func (w *eventWriter) writeEvent(e, time wire.Value) error {
	w.out = appendMember(append(w.out, '{'), "type", wire.NewValue(wire.Text, []byte(w.row.Type)))
	w.out = appendMember(w.out, "time", time)
	for name, v := range e.All {
		switch name := string(name); {
		case name == "type", name == "time":
		case name == "lines" && v.Kind != wire.Absent:
			w.writeLines(v)
		case w.cells != nil && isIdentifierList(name):
			w.writeIdentifiers(name, v)
		case name == variantField && v.Kind == wire.List: // so that a product without options is taken at any feature level
			w.out = appendItems(w.out, name, v, func(option wire.Value) bool { return option.Member("value").Kind != wire.Absent })
		default:
			w.writeMember(e, name, v)
		}
	}
	w.row.Event = append(w.out, '}')
	return w.err
}

func (w *eventWriter) writeMember(of wire.Value, name string, v wire.Value) {
	if w.cells == nil || name != mapping.FieldUnit {
		w.out = appendMember(w.out, name, w.convertQuantity(of, name, v))
	}
}

// convertQuantity returns any other member of a count, product or line as it is.
func (w *eventWriter) convertQuantity(of wire.Value, name string, v wire.Value) wire.Value {
	if w.cells == nil || v.Kind == wire.Absent || !mapping.IsQuantity(name) {
		return v
	}
	counted := goods{hasDecimals: isWeighed(of), hasPrice: of.Member("unit_price").Kind != wire.Absent, unit: readMember(of, mapping.FieldUnit)}
	counted.isWeighed = counted.hasDecimals || w.scale.weighs(readMember(of, "sku"))
	if v.Kind != wire.Number && !bytes.ContainsRune(v.Bytes(), ' ') { // the node names the fault
		return v
	}
	quantity, isSure, err := w.scale.convertQuantity(string(v.Bytes()), counted, w.cells)
	if err != nil {
		w.err = cmp.Or(w.err, fmt.Errorf("%s %w", strings.Clone(name), err))
	}
	w.hasWeight = w.hasWeight || isSure
	return wire.NewValue(wire.Number, []byte(quantity))
}

func isIdentifierList(name string) bool {
	return name == "customer" || name == "identifiers" || name == "own"
}

// writeIdentifiers leaves out those of empty cells, which have only their type.
func (w *eventWriter) writeIdentifiers(name string, list wire.Value) {
	w.out = appendItems(w.out, name, list, func(id wire.Value) bool {
		value := readMember(id, "value")
		if id.Member("type").Kind == wire.Absent && wire.IsPlaceholder(value) {
			return false
		} else if id.Member("type").Kind == wire.Absent {
			w.err = cmp.Or(w.err, errors.New("the customer has no identifier type; write TYPE:VALUE, "+
				"or name the column after the type, such as loyalty"))
		}
		return value != ""
	})
}

func (w *eventWriter) writeLines(lines wire.Value) {
	kind := w.row.from.file.Kind
	isOrder := w.row.Type == typeOrder
	isOpen := isOrder && (kind == OpenOrders || kind != History && bytes.Contains(lines.Bytes(), []byte(`"reserved"`)))
	dropsOpenFields := isOpen || isOrder && w.row.from.file.preview.Mapping != "" || isOrder && w.cells != nil
	if lines.Kind != wire.List {
		w.err = errNoLines
		return
	}
	w.out = append(appendName(w.out, "lines"), '[')
	// Numbers that the file gives only some lines could collide with positions, so the node refuses the others.
	addsNumbers, position := isOpen || !bytes.Contains(lines.Bytes(), []byte(`"line":`)), int64(0)
	for _, line := range lines.All {
		if line.Kind != wire.Object {
			w.err = errNoLines
			return
		}
		position++
		w.out, w.hasWeight = append(appendComma(w.out), '{'), false
		if addsNumbers && line.Member("line").Kind == wire.Absent {
			w.out = strconv.AppendInt(appendName(w.out, "line"), position, 10)
		}
		for name, v := range line.All {
			if name := string(name); !dropsOpenFields || !slices.Contains(mapping.OpenQuantities, name) && !slices.Contains(mapping.OpenPlaces, name) {
				w.writeMember(line, name, v)
			}
		}
		if w.hasWeight && line.Member("decimals").Kind == wire.Absent {
			w.out = append(appendName(w.out, "decimals"), '3')
		}
		w.out = append(w.out, '}')
		if isOpen {
			w.addOpenLine(line)
		}
	}
	w.out = append(w.out, ']')
}

var errNoLines = errors.New("lines is not a list of objects")

func (w *eventWriter) addOpenLine(line wire.Value) {
	open := importbody.ImportLine{Reserved: w.readParts(line, "reserved", "reserved_at"), Shipped: w.readParts(line, "shipped", "shipped_from")}
	for _, p := range w.readParts(line, "cancelled", "") {
		open.Cancelled += p.Quantity
	}
	w.row.Open = append(w.row.Open, open)
}

// readParts reads a quantity of an open line with its place, or a list of such.
func (w *eventWriter) readParts(line wire.Value, name, placeName string) (parts []importbody.ImportPart) {
	addPart := func(quantity wire.Value, location, pool string) {
		units, err := strconv.ParseInt(strings.TrimSuffix(strings.TrimSpace(string(quantity.Bytes())), ".0"), 10, 64)
		if err != nil {
			w.err = cmp.Or(w.err, fmt.Errorf("lines[%d]: %s must be a whole number, or a list of objects with location and quantity", len(w.row.Open), name))
		} else if units != 0 {
			parts = append(parts, importbody.ImportPart{Location: location, Pool: pool, Quantity: units})
		}
	}
	location := ""
	if placeName != "" {
		location = readMember(line, placeName)
	}
	switch given := line.Member(name); {
	case given.Kind == wire.List:
		for _, p := range given.All {
			addPart(p.Member("quantity"), readMember(p, "location"), readMember(p, "pool"))
		}
	case given.Kind != wire.Absent, location != "" && !bytes.Contains(line.Bytes(), []byte(`"`+name+`"`)): // null is 0
		addPart(w.convertQuantity(line, name, given), location, readMember(line, "pool"))
	}
	return parts
}
