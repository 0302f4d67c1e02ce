package importfile

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
)

// readDocuments reads JSON objects: one a line, indented, or in an array.
func (r *Reader) readDocuments(path, kind string, in *bufio.Reader) error {
	text, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return fmt.Errorf("%s: is empty", path)
	}
	for at, isLines := (Position{path, 1}), true; len(text) > 0; {
		size := 1
		if isLines = isLines && text[0] != '['; strings.IndexByte(" \t\n,[]", text[0]) < 0 {
			var doc json.RawMessage
			if isLines {
				doc, _, _ = bytes.Cut(text, []byte("\n"))
			}
			var whole json.RawMessage
			switch {
			case json.Valid(doc):
			case text[0] == '{' && json.NewDecoder(bytes.NewReader(text)).Decode(&whole) == nil:
				doc = whole
			case len(bytes.TrimSpace(doc)) <= 1:
				return fmt.Errorf("%s: what begins here is no JSON object", at)
			}
			size = len(doc)
			r.addDocument(at, kind, doc)
		}
		at.Line, text = at.Line+bytes.Count(text[:size], []byte("\n")), text[size:]
	}
	return nil
}

// Text is a JSON string, or a number in its place.
type Text string

// UnmarshalJSON implements json.Unmarshaler.
func (t *Text) UnmarshalJSON(doc []byte) (err error) {
	text := strings.Trim(string(doc), `"`)
	if string(doc) == "null" {
		text = ""
	} else if doc[0] == '"' && strings.Contains(text, `\`) {
		err = json.Unmarshal(doc, &text)
	}
	*t = Text(strings.TrimSpace(text))
	return err
}

var errCountTime = errors.New("the count has no time; add one, or say with --as-of when the stock was counted")

func (r *Reader) addDocument(at Position, kind string, doc []byte) {
	var e struct {
		Type, Time, Order, Receipt, SKU, SpecVersion Text
		Customer, Lines, Data                        json.RawMessage
	}
	if doc[0] != '{' || json.Unmarshal(doc, &e) != nil { // the error may quote a person's data
		r.refuseRow(at, "", errors.New("the line is no JSON object"))
		return
	}
	if e.SpecVersion != "" && bytes.HasPrefix(e.Data, []byte("{")) { // a CloudEvent
		r.addDocument(at, kind, prependField(prependField(e.Data, "time", string(e.Time)), "type", string(e.Type)))
		return
	}
	row := &Row{Position: at, Type: string(e.Type), Key: string(cmp.Or(e.Order, e.SKU))}
	if row.Type == "" {
		row.Type = chooseType(kind, e.Receipt != "")
		doc = prependField(doc, "type", row.Type)
	}
	var err error
	if e.Time != "" {
		row.time, _ = wire.ParseTime(string(e.Time)) // the node says what is wrong with it
	} else if row.time = r.chooseTime(row.Type); row.time != 0 {
		doc = prependField(doc, "time", row.time.String())
	} else if row.Type == TypeCount {
		err = errCountTime
	}
	isOpen := row.Type == typeOrder && (kind == OpenOrders || kind != History && bytes.Contains(e.Lines, []byte(`"reserved"`)))
	if row.Event = doc; len(e.Lines) > 0 && (isOpen || !bytes.Contains(e.Lines, []byte(`"line"`))) {
		err = row.rewriteLines(isOpen)
	}
	if err != nil {
		r.refuseRow(at, row.Type, err)
		return
	}
	r.addRow(row, e.Customer)
}

// prependField returns a copy of an object with another string, unless that is empty.
func prependField(object []byte, name, value string) []byte {
	if value == "" {
		return object
	}
	longer, rest := appendField([]byte("{"), name, quoteText(value)), bytes.TrimSpace(object[1:])
	if rest[0] != '}' {
		longer = append(longer, ',')
	}
	return append(longer, rest...)
}

// appendField adds a member to an object that is not closed yet.
func appendField(object []byte, name, value string) []byte {
	if len(object) > 1 {
		object = append(object, ',')
	}
	return append(append(append(append(object, '"'), name...), `":`...), value...)
}

func quoteText(text string) string {
	quoted, _ := json.Marshal(text) // a string always can be
	return string(quoted)
}

// openFields are those that the line of an open order has beside the usual ones.
var openFields = []string{"reserved", "reserved_at", "shipped", "shipped_from", "pool", "cancelled"}

// rewriteLines numbers the lines that have no number, and moves the [openFields] out of the event.
func (row *Row) rewriteLines(isOpen bool) (err error) {
	var fields map[string]json.RawMessage
	var lines []map[string]json.RawMessage
	if json.Unmarshal(row.Event, &fields) != nil || json.Unmarshal(fields["lines"], &lines) != nil {
		return errors.New("lines is no list of objects")
	}
	for i, l := range lines {
		if l != nil && l["line"] == nil {
			l["line"] = strconv.AppendInt(nil, int64(i+1), 10)
		}
		if isOpen {
			open, err := takeOpenLine(l)
			if err != nil {
				return fmt.Errorf("lines[%d]: %w", i, err)
			}
			row.Open = append(row.Open, open)
		}
	}
	if fields["lines"], err = json.Marshal(lines); err == nil {
		row.Event, err = json.Marshal(fields)
	}
	return err
}

func takeOpenLine(l map[string]json.RawMessage) (open importbody.ImportLine, err error) {
	readParts := func(name, where string) (parts []importbody.ImportPart) {
		var given []struct{ Location, Pool, Quantity Text }
		list, orNull := l[name], func(name string) string { return cmp.Or(string(l[name]), "null") }
		if !bytes.HasPrefix(list, []byte("[")) {
			list = fmt.Appendf(nil, `[{"quantity":%s,"location":%s,"pool":%s}]`, cmp.Or(strings.TrimSuffix(string(list), "null"), "0"), orNull(where), orNull("pool"))
		}
		valid := json.Unmarshal(list, &given) == nil && (l[name] != nil || orNull(where) == "null")
		for _, p := range given {
			units, fault := strconv.ParseInt(strings.TrimSuffix(string(p.Quantity), ".0"), 10, 64)
			if valid = valid && fault == nil; units != 0 {
				parts = append(parts, importbody.ImportPart{Location: string(p.Location), Pool: string(p.Pool), Quantity: units})
			}
		}
		if !valid {
			err = fmt.Errorf("%s must be a whole number, or a list of objects with location and quantity", name)
		}
		return parts
	}
	open.Reserved, open.Shipped = readParts("reserved", "reserved_at"), readParts("shipped", "shipped_from")
	for _, p := range readParts("cancelled", "") {
		open.Cancelled += p.Quantity
	}
	for _, name := range openFields {
		delete(l, name)
	}
	return open, err
}
