package mapping

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/eventtag"
)

// writer appends JSON values to the event at hand, each followed by a comma. For an absent value it appends nothing.
type writer func(tx *txn)

// field writes one member of an object.
type field struct {
	name, prefix string
	write        writer
}

// compileFields compiles the members of an object. Unless the others are copied, the required ones must be there.
// An import fills some in itself, and reports those that are still missing.
func (c *compiler) compileFields(at string, spec object, t *target, copies bool) (fields []field) {
	var names []string
	outer := c.fieldName
	for _, m := range t.members {
		names = append(names, m.name)
		member, given := spec[m.name]
		if member == nil && !copies && !c.isFile && m.rules.IsRequired() {
			c.addFault(at, "the required field %q is missing", m.name)
		}
		if given {
			first, name := len(c.paths), strings.TrimPrefix(outer+"."+m.name, ".")
			c.fieldName, c.isInPhone = name, spec["type"] == "phone"
			write := c.compileField(at+"."+m.name, member, m)
			switch {
			case m.rules.Kind != eventtag.Lines || member == nil:
			case c.table != nil:
				write = dropWithoutLines(write)
			case !m.rules.IsRequired():
				write = requireLines(at+"."+m.name, write)
			}
			fields = append(fields, field{m.name, strconv.Quote(m.name) + ":", write})
			c.origins[name] = append(c.origins[name], c.paths[first:]...)
		}
	}
	c.fieldName = outer
	c.checkKeys(at, spec, names...)
	return fields
}

// requireLines keeps a misspelled path or a filter from cancelling or shipping a whole order.
func requireLines(at string, write writer) writer {
	return func(tx *txn) {
		start := len(tx.out)
		if write(tx); len(tx.out) == start {
			tx.failValue(at, "the record gives no lines, and an event without lines applies to all lines; "+
				"if that is intended, write a rule without lines for such records")
		}
	}
}

// compileField compiles what the target calls for. A map is an object's members, a list's loop or a scalar's conversion.
func (c *compiler) compileField(at string, spec any, t *target) writer {
	members, isMap := spec.(object)
	items, isList := spec.([]any)
	switch {
	case t.kind == wire.Object && isMap && len(members) == 0:
		return func(tx *txn) { tx.out = append(tx.out, "{},"...) }
	case t.kind == wire.Object && isMap:
		return c.compileObject(at, members, t, nil)
	case t.kind == wire.List && isMap:
		return enclose('[', ']', c.compileItems(at, spec, t.members[0]))
	case t.kind == wire.List && isList:
		var parts []writer
		for i, item := range items {
			parts = append(parts, c.compileItems(fmt.Sprintf("%s[%d]", at, i), item, t.members[0]))
		}
		return enclose('[', ']', parts...)
	}
	get := c.compileWholeValue(at, spec, t)
	return func(tx *txn) { tx.writeValue(get(tx), t) }
}

func (c *compiler) compileObject(at string, spec object, t *target, copied getter) writer {
	fields := c.compileFields(at, spec, t, copied != nil)
	return enclose('{', '}', func(tx *txn) {
		if tx.writeFields(fields); copied != nil {
			tx.copyMembers(tx.parseEmbedded(copied(tx)), t, func(name string) bool { _, mapped := spec[name]; return !mapped })
		}
	})
}

// compileItems compiles one item of a list, or a loop that writes many.
func (c *compiler) compileItems(at string, item any, t *target) writer {
	spec, _ := item.(object)
	if spec["each"] == nil {
		return c.compileField(at, item, t)
	}
	items := c.compileLoop(at, spec)
	defer func() { c.depth-- }()
	write := func(tx *txn) { tx.writeValue(tx.item, t) }
	if t.kind == wire.Object {
		if c.checkKeys(at, spec, "each", "where", "fields", "copy"); spec["fields"] != nil || spec["copy"] != nil {
			write = c.compileObject(at+".fields", c.readObject(at+".fields", spec["fields"]), t, c.compileOptional(at+".copy", spec["copy"], t))
		}
	} else if c.checkKeys(at, spec, "each", "where", "value"); spec["value"] != nil {
		write = c.compileField(at+".value", spec["value"], t)
	}
	// An order must not lose a line unnoticed because none of its paths fits. Reading the empty item names what it lacks.
	keepsEmpty := slices.ContainsFunc(t.members, func(m *target) bool { return m.rules.IsRequired() })
	return func(tx *txn) {
		items.visitItems(tx, func(tx *txn) {
			start := len(tx.out)
			if write(tx); len(tx.out) == start && keepsEmpty {
				tx.out = append(tx.out, "{},"...)
			}
		})
	}
}

// loop goes through the items of a record's list.
type loop struct {
	list  getter // nil for the rows of a table
	where condition
}

// compileLoop enters the scope of $item, which the caller leaves.
func (c *compiler) compileLoop(at string, spec object) *loop {
	var list getter
	isOverRows := c.table != nil && spec["each"] == rootRows
	if !isOverRows {
		list = c.compileValue(at+".each", spec["each"], newTarget("", wire.List))
	}
	c.depth++
	if c.table != nil {
		c.loopsOverRows[c.depth] = isOverRows
	}
	return &loop{list, c.compileCondition(at+".where", spec["where"])}
}

// visitItems reports whether the list is there. Any other value is a list of itself, as converters from XML write it.
func (l *loop) visitItems(tx *txn, visit func(tx *txn)) bool {
	if l.list == nil {
		l.visitRows(tx, visit)
		return true
	}
	list, outer := tx.parseEmbedded(l.list(tx)), tx.scope
	tx.scope = scope{parent: outer.item, parentPosition: outer.position}
	next := func(_ []byte, item wire.Value) bool {
		tx.item, tx.position, tx.work = item, tx.position+1, tx.work+itemWork
		if item.Kind != wire.Absent && l.where.holds(tx) {
			visit(tx)
		}
		return tx.fault == nil && !tx.isOverLimit()
	}
	if list.Kind == wire.List {
		list.All(next)
	} else {
		next(nil, list)
	}
	tx.scope = outer
	return list.Kind != wire.Absent
}

func (l *loop) visitRows(tx *txn, visit func(tx *txn)) {
	outer := tx.scope
	for row := 0; row < tx.table.CountRows() && tx.fault == nil && !tx.isOverLimit(); row++ {
		tx.scope = scope{parent: outer.item, parentPosition: outer.position, position: row + 1}
		if l.where.holds(tx) {
			visit(tx)
		}
	}
	tx.scope = outer
}

func enclose(opening, closing byte, parts ...writer) writer {
	return func(tx *txn) {
		tx.out = append(tx.out, opening)
		for _, write := range parts {
			write(tx)
		}
		tx.endContainer(closing)
	}
}

// endContainer closes an object or list, or takes it back if it is empty.
func (tx *txn) endContainer(closing byte) {
	last := len(tx.out) - 1
	if tx.out[last] == ',' {
		tx.out = append(tx.out[:last], closing, ',')
	} else {
		tx.out = tx.out[:last]
	}
}

// endMember takes back the name that begins at start if no value has followed.
func (tx *txn) endMember(start int) {
	if tx.out[len(tx.out)-1] == ':' {
		tx.out = tx.out[:start]
	}
}

func (tx *txn) writeFields(fields []field) {
	for i := range fields {
		start := len(tx.out)
		tx.out = append(tx.out, fields[i].prefix...)
		fields[i].write(tx)
		tx.endMember(start)
	}
}

// writeValue writes a value in the type of its target. What does not fit is written so that wire refuses it by name.
func (tx *txn) writeValue(v wire.Value, t *target) {
	switch {
	case v.Kind == wire.Absent, isFalse(v) && t.isFalseAbsent():
		return
	case t.kind == wire.Object || t.kind == wire.List:
		tx.copyContainer(tx.parseEmbedded(v), t)
		return
	case v.Kind == wire.Object:
		v = tx.decodeScaled(t.name, v)
	}
	switch {
	case v.Kind == wire.Object || v.Kind == wire.List:
		tx.out = append(tx.out, "{}"...)
	case t.kind == wire.Text:
		tx.out = v.AppendQuoted(tx.out)
	default:
		tx.writeUnquoted(v, t.kind)
	}
	tx.out = append(tx.out, ',')
}

func (tx *txn) writeUnquoted(v wire.Value, kind wire.ValueKind) {
	var n big.Rat
	switch text := v.Bytes(); {
	case v.Kind == kind, kind == wire.Number && isPlainNumber(text):
		tx.out = append(tx.out, text...)
	case kind == wire.Number && parseNumber(&n, text):
		tx.out = append(tx.out, formatNumber(&n)...)
	case kind == wire.Bool && spellBool(text) != "":
		tx.out = append(tx.out, spellBool(text)...)
	default:
		tx.out = v.AppendQuoted(tx.out)
	}
}

// copyContainer writes an object or list that has the target's names already.
func (tx *txn) copyContainer(v wire.Value, t *target) {
	switch start := len(tx.out); {
	case t.kind == wire.List:
		if tx.out = append(tx.out, '['); v.Kind != wire.List {
			tx.writeValue(v, t.members[0])
		} else {
			for _, item := range v.All {
				tx.work += itemWork
				tx.writeValue(item, t.members[0])
			}
		}
		tx.endContainer(']')
	case v.Kind == wire.Object:
		tx.out = append(tx.out, '{')
		tx.copyMembers(v, t, func(string) bool { return true })
		if tx.endContainer('}'); len(tx.out) == start { // an empty object may have a meaning, as a pickup has
			tx.out = append(tx.out, "{},"...)
		}
	default:
		tx.out = append(tx.out, "false,"...)
	}
}

// copyMembers copies unknown members too, so that wire counts them and refuses a dry run.
func (tx *txn) copyMembers(v wire.Value, t *target, isWanted func(name string) bool) {
	if tx.work += v.Len(); v.Kind != wire.Object {
		return
	}
	for name, member := range v.All {
		if member.Kind == wire.Absent || !isWanted(string(name)) {
			continue
		}
		m := t.findMember(string(name))
		if m != nil && m.keepFlag != "" {
			if tx.isUnavailable(member) { // without the field, the event would erase what is stored
				if isWanted("keep_" + m.name) { // or else the mapping writes it
					tx.out = append(tx.out, m.keepFlag...)
				}
				continue
			}
			if m.kind == wire.List && tx.isBrokenJSON(member) { // such as the variant "[new] M"
				m = nil
			}
		}
		start := len(tx.out)
		tx.out = append(wire.NewValue(wire.Text, name).AppendQuoted(tx.out), ':')
		switch {
		case m != nil:
			tx.checkAvailable(m.name, member)
			tx.writeValue(member, m)
		case member.Kind == wire.Object || member.Kind == wire.List:
			tx.out = append(tx.out, "[],"...)
		default:
			tx.out = append(member.AppendQuoted(tx.out), ',')
		}
		tx.endMember(start)
	}
}

// isBrokenJSON reports whether a text, or one in a list, begins as JSON does and is none.
func (tx *txn) isBrokenJSON(v wire.Value) bool {
	if v.Kind == wire.List {
		for _, item := range v.All {
			tx.work += itemWork
			if item.Kind == wire.Text && tx.isBrokenJSON(item) {
				return true
			}
		}
		return false
	}
	_, code := tx.parser.ParseEmbedded(v)
	if code != "" {
		tx.readText(v) // a failure is not cached, so it counts as work
	}
	return code != ""
}
