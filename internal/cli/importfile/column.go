package importfile

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// column says where the cells of a CSV column go in an event of one type.
type column struct {
	index      int    // in the table; -1 if there is only a default
	fallback   string // for an empty cell
	within     string // the field that holds this one, such as lines
	name       string
	typ        reflect.Type
	identifier bool // name is its type, or empty for cells of the form TYPE:VALUE
}

// identifierTypes are the columns that need no "customer." before them.
var identifierTypes = []string{"loyalty", "wechat_openid", "account", "phone", "email", "weibo", "card", "payment_token", "device", "cookie"}

var (
	stringType      = reflect.TypeFor[string]()
	timeType        = reflect.TypeFor[state.Time]()
	identifiersType = reflect.TypeFor[[]event.Identifier]()
	wordBreaks      = strings.NewReplacer(" ", "", "\u00a0", "", "_", "", "-", "", ".", "")
)

func isNamed(header, name string) bool {
	return strings.EqualFold(wordBreaks.Replace(header), wordBreaks.Replace(name))
}

// findColumn returns the field of an event that a header names.
func findColumn(shape *wire.Shape, header string) (c column, found bool) {
	if isNamed(header, "time") || isNamed(header, "date") {
		return column{name: "time", typ: timeType}, true
	}
	for _, f := range shape.Root.Members {
		if len(f.Members) == 0 && isNamed(header, f.Name) {
			return column{name: f.Name, typ: f.Type}, true
		}
	}
	for _, f := range shape.Root.Members {
		if f.Type == identifiersType {
			if typ, ok := findIdentifierType(header, f.Name); ok {
				return column{within: f.Name, name: typ, identifier: true}, true
			}
		}
		for _, m := range f.Members {
			if (f.Name == "lines" || f.Type.Kind() == reflect.Pointer) && (isNamed(header, m.Name) || isNamed(header, f.Name+m.Name)) {
				return column{within: f.Name, name: m.Name, typ: m.Type}, true
			}
		}
	}
	i := slices.IndexFunc(openFields, func(name string) bool { return isNamed(header, name) })
	if i < 0 || shape.Type != typeOrder {
		return c, false
	}
	if c = (column{within: "lines", name: openFields[i], typ: stringType}); slices.Contains([]string{"reserved", "shipped", "cancelled"}, c.name) {
		c.typ, c.fallback = reflect.TypeFor[int64](), "0"
	}
	return c, true
}

func findIdentifierType(header, field string) (typ string, found bool) {
	if i := slices.IndexFunc(identifierTypes, func(typ string) bool { return isNamed(header, typ) }); i >= 0 {
		return identifierTypes[i], true
	}
	list, typ, _ := strings.Cut(strings.ToLower(header), ".")
	return typ, list == field || list == "customer"
}

// truths are the words for yes and no that people and spreadsheets write.
var truths = map[string]bool{"true": true, "yes": true, "y": true, "t": true, "1": true, "wahr": true, "ja": true, "vrai": true, "oui": true,
	"false": false, "no": false, "n": false, "f": false, "0": false, "falsch": false, "nein": false, "faux": false, "non": false}

// readCell returns a cell as JSON, or "" if it is empty.
func (c *column) readCell(t *textfile.Table) (value string, err error) {
	text := ""
	if c.index >= 0 {
		text = t.Text(c.index)
	}
	isGiven := text != "" && text != "NULL" && text != `\N`
	if !isGiven {
		text = c.fallback
	}
	switch {
	case text == "":
	case c.identifier:
		return c.readIdentifier(t, text, isGiven)
	case c.typ.Kind() == reflect.Bool:
		truth, known := truths[strings.ToLower(text)]
		if value = strconv.FormatBool(truth); !known {
			return "", fmt.Errorf("%s is neither true nor false", c.name)
		}
	case c.typ.Kind() == reflect.Slice:
		items := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune("|;,", r) })
		for i := range items {
			items[i] = quoteText(strings.TrimSpace(items[i]))
		}
		value = "[" + strings.Join(items, ",") + "]"
	case !isGiven:
		value = quoteText(text)
	case c.name == "day", c.name == "receipt_day":
		value = quoteText(t.Time(c.index).In(t.Zone).Format(time.DateOnly))
	case c.typ == stringType:
		value = quoteText(t.ID(c.index))
	case c.typ == timeType:
		value = quoteText(t.Time(c.index).Format(time.RFC3339Nano))
	case c.typ == reflect.TypeFor[state.Decimal]():
		value = state.Decimal(t.Millionths(c.index)).String()
	default:
		value = strconv.FormatInt(t.Int(c.index), 10)
	}
	return value, t.TakeCellError()
}

// readIdentifier keeps the value out of its errors.
func (c *column) readIdentifier(t *textfile.Table, text string, isGiven bool) (string, error) {
	if isGiven && c.name == "phone" {
		text = t.Value(c.index)
	} else if isGiven {
		text = t.ID(c.index)
	}
	if t.TakeCellError() != nil {
		return "", fmt.Errorf("a spreadsheet has taken %s for a number; export the column as text", t.Columns[c.index])
	}
	typ, named := c.name, true
	if typ == "" {
		typ, text, named = strings.Cut(text, ":")
	}
	if !named {
		return "", errors.New("the customer lacks a type; write TYPE:VALUE, or name the column after the type, such as loyalty")
	}
	return `{"type":` + quoteText(typ) + `,"value":` + quoteText(text) + "}", nil
}
