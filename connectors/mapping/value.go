package mapping

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
)

// compileValue compiles a constant, a path, a joined text, a list of alternatives or a conversion.
func (c *compiler) compileValue(at string, spec any, t *target) getter {
	switch spec := spec.(type) {
	case object:
		return c.compileConversion(at, spec, t)
	case []any:
		var choices []getter
		for _, one := range spec {
			choices = append(choices, c.compileValue(at, one, t))
		}
		return func(tx *txn) (v wire.Value) {
			for i := 0; i < len(choices) && v.Kind == wire.Absent; i++ {
				v = choices[i](tx)
			}
			return v
		}
	case string:
		switch {
		case strings.HasPrefix(spec, "$$"):
			return c.compileConstant(at, spec[1:], t)
		case strings.Contains(spec, "${"), strings.Contains(spec, "{{"), strings.Count(spec, "{$.") < strings.Count(spec, "$.") && spec[0] != '$':
			c.addFault(at, "%q: a path inside a string must be in braces, as in W-{$.number}", spec)
			return nil
		case strings.HasPrefix(spec, "$"):
			return skipFalse(c.readAs(c.compilePath(at, spec), t).findValue, t)
		case strings.Contains(spec, "{$"):
			return c.compileJoin(at, spec, t)
		}
	}
	return c.compileConstant(at, spec, t)
}

// Texts that are no fields, and have rules of their own for false.
var (
	testedTarget = newTarget("", wire.Text) // it is compared or converted, so false is a value like any other
	idTarget     = newTarget("", wire.Text)
)

// isFalseAbsent reports whether a record's false means that it has no value for the target. Odoo and PHP write it for
// an empty text, and all such records would share the SKU or the person "false". An attribute or a trait can be false.
func (t *target) isFalseAbsent() bool {
	isProperty := t.name == "value" && (t.rules.Class == eventtag.Kept || t.rules.Class == eventtag.Reason)
	return t.kind == wire.Text && t != testedTarget && !isProperty
}

// joinsFlags reports whether the target only tells messages apart, so that a flag may be one of its several parts.
func (t *target) joinsFlags() bool { return t == idTarget || t.name == "document" }

func isFalse(v wire.Value) bool { return v.Kind == wire.Bool && string(v.Bytes()) == "false" }

// skipFalse makes false absent if the target calls for that.
func skipFalse(get getter, t *target) getter {
	if !t.isFalseAbsent() {
		return get
	}
	return func(tx *txn) wire.Value {
		if v := get(tx); !isFalse(v) {
			return v
		}
		return wire.Value{}
	}
}

// ConstantError is a constant that does not fit its field.
type ConstantError struct{ At, Text, Want string }

func (e *ConstantError) Error() string {
	return fmt.Sprintf("%s: the constant %q is not %s; a field of the record is written $.name", e.At, e.Text, e.Want)
}

func (c *compiler) compileConstant(at string, spec any, t *target) getter {
	var v wire.Value
	switch spec := spec.(type) {
	case string:
		v = makeText(spec)
	case json.Number:
		v = wire.NewValue(wire.Number, []byte(spec))
	case bool:
		v = makeBool(spec)
		if t.isFalseAbsent() { // the mapping's own false is meant
			v = makeText(strconv.FormatBool(spec))
		}
	}
	// A table reads a time or a list in a constant as it does in a cell.
	isLikeCell := c.table != nil && (t.isTime && bytes.ContainsAny(v.Bytes(), "0123456789") || t.kind == wire.List && json.Valid(v.Bytes()))
	if want := t.checkConstant(v.Bytes()); want != "" && v.Kind != wire.Absent && !isLikeCell {
		c.addError(&ConstantError{At: at, Text: string(v.Bytes()), Want: want})
	}
	return func(*txn) wire.Value { return v }
}

// checkConstant says what a constant should have been, or nothing if it fits.
func (t *target) checkConstant(text []byte) string {
	switch _, isTime := wire.ParseTime(string(text)); {
	case t.kind == wire.Object || t.kind == wire.List:
		return "an object or a list"
	case t.kind == wire.Number && !numberPattern.Match(text):
		return "a number"
	case t.kind == wire.Bool && spellBool(text) == "":
		return "true or false"
	case t.isTime && !isTime:
		return "a time"
	}
	return t.rules.CheckWord(string(text))
}

// compileJoin compiles a text with paths in braces. It is absent if one of them is: half a name would be another name.
func (c *compiler) compileJoin(at, text string, t *target) getter {
	pieces := strings.Split(text, "{$")
	var paths []*path
	for i, piece := range pieces[1:] {
		inside, after, closed := strings.Cut(piece, "}")
		if !closed {
			c.addFault(at, "%q is missing a closing brace", text)
		}
		paths, pieces[i+1] = append(paths, c.readAs(c.compilePath(at, "$"+inside), t)), after
	}
	skipsFalse := t.isFalseAbsent() && (!t.joinsFlags() || len(paths) == 1)
	return func(tx *txn) wire.Value {
		joined := append(make([]byte, 0, 48), pieces[0]...)
		for i, p := range paths {
			v := p.findValue(tx)
			if v.Kind == wire.Object || v.Kind == wire.List {
				return tx.failValue(at, p.text+" is an object or a list, which cannot be inserted into a string")
			} else if v.Kind == wire.Absent || skipsFalse && isFalse(v) || tx.isOverLimit() {
				return wire.Value{}
			}
			joined = append(append(joined, tx.readText(v)...), pieces[i+1]...)
		}
		return wire.NewValue(wire.Text, joined)
	}
}

// converter changes a value that is not absent.
type converter func(tx *txn, v wire.Value) wire.Value

// conversionKeys are in the order in which they are applied.
var conversionKeys = strings.Fields("when from extract case table base64_scale multiply divide add subtract unit layout zone default")

func (c *compiler) compileConversion(at string, spec object, t *target) getter {
	c.checkKeys(at, spec, conversionKeys...)
	when := c.compileCondition(at+".when", spec["when"])
	if len(spec) == 1 && when != nil && t.kind == wire.Bool {
		return func(tx *txn) wire.Value { return makeBool(when.holds(tx)) }
	}
	if spec["from"] == nil {
		c.addFault(at, `"from" is missing, as in {from: $.cents, divide: 100}; a constant needs no braces, `+
			`and a string that begins with a brace needs quotes`)
	}
	steps, source := c.compileConverters(at, spec, t), t
	switch {
	case len(steps) == 0:
	case c.table != nil && beginsWithArithmetic(spec):
		source = numberTarget
	case spec["table"] != nil || !t.isFalseAbsent():
		source = testedTarget
	case !t.joinsFlags():
		source = textTarget
	}
	from, fallback := c.compileValue(at+".from", spec["from"], source), c.compileValue(at+".default", spec["default"], t)
	return func(tx *txn) (v wire.Value) {
		if when.holds(tx) {
			v = from(tx)
		}
		for i := 0; i < len(steps) && v.Kind != wire.Absent; i++ {
			v = steps[i](tx, v)
		}
		if v.Kind == wire.Absent {
			return fallback(tx)
		}
		return v
	}
}

func (c *compiler) compileConverters(at string, spec object, t *target) (steps []converter) {
	_, hasDefault := spec["default"]
	readsTime := spec["unit"] != nil || spec["layout"] != nil || spec["zone"] != nil
	for _, key := range conversionKeys {
		switch arg, at := spec[key], at+"."+key; {
		case arg == nil:
		case key == "extract":
			steps = append(steps, c.compileExtract(at, arg))
		case key == "case":
			change := readChoice(c, at, arg, map[string]func([]byte) []byte{"upper": bytes.ToUpper, "lower": bytes.ToLower})
			steps = append(steps, func(tx *txn, v wire.Value) wire.Value {
				if v.Kind != wire.Text {
					return v
				}
				return wire.NewValue(wire.Text, change(tx.readText(v)))
			})
		case key == "table":
			steps = append(steps, c.compileTable(at, arg, t, hasDefault))
		case key == "base64_scale":
			scale, err := strconv.ParseInt(fmt.Sprint(arg), 10, 8)
			if err != nil {
				c.addFault(at, "write the number of the column's decimal places")
			}
			steps = append(steps, func(tx *txn, v wire.Value) wire.Value { return tx.decodeDecimal(at, v, int(scale)) })
		case operations[key] != nil:
			steps = append(steps, c.compileArithmetic(at, key, arg))
		}
	}
	if readsTime {
		steps = append(steps, c.compileTime(at, spec, t))
	}
	return steps
}

func (c *compiler) compileExtract(at string, spec any) converter {
	pattern := c.compilePattern(at, spec)
	return func(tx *txn, v wire.Value) wire.Value {
		m := pattern.FindSubmatch(tx.readText(v))
		if m == nil {
			return wire.Value{}
		}
		return wire.NewValue(wire.Text, m[min(1, len(m)-1)])
	}
}

func (c *compiler) compileTable(at string, spec any, t *target, hasDefault bool) converter {
	rows, table := c.readObject(at, spec), map[string]getter{}
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		table[key] = c.compileValue(at+"."+key, rows[key], t)
	}
	return func(tx *txn, v wire.Value) wire.Value {
		if get := table[string(tx.readText(v))]; get != nil {
			return get(tx)
		} else if hasDefault {
			return wire.Value{}
		}
		return tx.failValue(at, "the table lacks the record's value, and there is no default")
	}
}

func makeText(text string) wire.Value { return wire.NewValue(wire.Text, []byte(text)) }

func makeBool(b bool) wire.Value { return wire.NewValue(wire.Bool, strconv.AppendBool(nil, b)) }

// spellBool returns "true" or "false" for the ways in which databases write them, and "" for anything else.
func spellBool(text []byte) string {
	switch strings.ToLower(string(text)) {
	case "true", "t", "yes", "y", "1":
		return "true"
	case "false", "f", "no", "n", "0":
		return "false"
	}
	return ""
}
