package mapping

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
)

// object is a map in a mapping's text.
type object = map[string]any

// compiler checks a mapping and builds its rules. After a fault it goes on to find the others, and its result is not used.
type compiler struct {
	format  string
	types   map[string]*target
	apiOnly []string
	faults  []error
	paths   []*path // all, in the order in which they were compiled

	isStored     bool
	refusedIfNew error // what only a mapping that is stored already may do

	depth     int                // of the loops around the place at hand
	fieldName string             // of the place at hand, such as lines.sku
	origins   map[string][]*path // of the rule at hand

	isFile              bool
	table               Table        // nil unless the records are its rows
	loopsOverRows       map[int]bool // by the depth of a loop around the place at hand
	isInTime, isInPhone bool         // the place at hand
}

// rule says what becomes of the records that meet its condition.
type rule struct {
	at                 string // its place in the mapping
	when               condition
	tested             []*path // by when
	ignores, continues bool
	each               *loop     // if it makes an event of each item
	lineRows           *lineRows // nil unless its lines may be rows

	target                     *target // nil if the record names the type
	typeName, id, source, time getter  // nil for the default
	idReadsItem                bool
	fields                     []field
	copied                     getter             // the object that has the other fields under our names, or nil
	origins                    map[string][]*path // by the name of a field
}

var (
	envelopeKeys = []string{"type", "id", "source", "time"}
	ruleKeys     = append([]string{"when", "ignore", "continue", "each", "where", "fields", "copy"}, envelopeKeys...)
	topicKeys    = append([]string{"format", "tombstones", "rules"}, captureKeys...)
)

// maxInheritedBytes keeps the work linear in a mapping's size, because each rule compiles what it inherits.
//
// Limit (api): Size of a mapping's top-level `type`, `id`, `source` and `time`, counted once per rule because each rule
// inherits these fields.
// Beyond (refusal): A new mapping is rejected.
const maxInheritedBytes = 1 << 20

func (c *compiler) compileRules(spec object) (rules []*rule) {
	if _, given := spec["rules"]; !given {
		c.checkKeys("mapping", spec, slices.Concat(topicKeys, ruleKeys)...)
		return []*rule{c.compileRule("mapping", spec, nil)}
	}
	c.checkKeys("mapping", spec, slices.Concat(topicKeys, envelopeKeys)...)
	list, _ := spec["rules"].([]any)
	if len(list) == 0 {
		c.addFault("mapping.rules", "write a list of at least one rule")
	}
	sharedBytes := 0
	for _, key := range envelopeKeys {
		if spec[key] != nil {
			sharedBytes += len(fmt.Sprint(spec[key]))
		}
	}
	if !c.isStored && sharedBytes*len(list) > maxInheritedBytes {
		c.addFault("mapping", "the %d rules inherit %d bytes each from the top-level type, id, source and time; "+
			"shorten those values or use fewer rules, to reach at most %d KiB in all",
			len(list), sharedBytes, maxInheritedBytes>>10)
		return nil
	}
	for i, item := range list {
		if c.isTruncated() {
			break
		}
		at := fmt.Sprintf("mapping.rules[%d]", i)
		one := c.readObject(at, item)
		c.checkKeys(at, one, ruleKeys...)
		if i > 0 && rules[i-1].when == nil && !rules[i-1].continues {
			c.addFault(at, `this rule is unreachable, because the previous rule has neither "when" nor "continue: true"`)
		}
		rules = append(rules, c.compileRule(at, one, spec))
	}
	return rules
}

func (c *compiler) compileRule(at string, spec, shared object) *rule {
	first := len(c.paths)
	c.depth, c.origins = 0, map[string][]*path{}
	r := &rule{at: at, when: c.compileCondition(at+".when", spec["when"]), origins: c.origins,
		ignores: c.readFlag(at+".ignore", spec["ignore"]), continues: c.readFlag(at+".continue", spec["continue"])}
	if r.tested = c.paths[first:]; r.ignores {
		if spec["type"] != nil || spec["fields"] != nil || spec["each"] != nil || r.continues {
			c.addFault(at, `a rule that ignores records accepts only "when"`)
		}
		return r
	}
	root := roots["$"]
	if spec["each"] != nil {
		r.each, root = c.compileLoop(at, spec), roots["$item"]
	} else if spec["where"] != nil {
		c.addFault(at, `"where" filters the items of "each"; to filter records, use "when"`)
	}
	fields, envelope := c.readObject(at+".fields", spec["fields"]), object{}
	for _, key := range envelopeKeys {
		for _, place := range []object{shared, spec, fields} {
			if place[key] != nil {
				envelope[key] = place[key]
			}
		}
		delete(fields, key)
	}
	c.compileEnvelope(r, envelope)
	if r.copied = c.compileOptional(at+".copy", spec["copy"], newTarget("", wire.Object)); r.copied == nil && len(fields) == 0 {
		r.copied = root
		if c.table != nil {
			c.addFault(at,
				`"fields" is missing; if the column names already match the event's field names, no mapping is needed`)
		}
	}
	if r.target != nil {
		r.fields = c.compileFields(at+".fields", fields, r.target, r.copied != nil)
		r.lineRows = c.compileLineRows(r, fields["lines"])
		if c.format == formatDebezium && r.target.name == "order.placed" && isRowPerLine(fields["lines"]) {
			c.refusedIfNew = fmt.Errorf("%s.fields.lines: each table row has only one order line, "+
				"and would replace the whole order. Map the tables to order.header and order.line, %s", at, outboxHint)
		}
	} else if len(fields) > 0 && !isConstant(envelope["type"]) {
		c.addFault(at, `"fields" needs a constant "type"; for several types, write "rules" with one "when" per type`)
	}
	return r
}

func (c *compiler) compileEnvelope(r *rule, spec object) {
	compile := func(key string, t *target) getter {
		first := len(c.paths)
		c.fieldName = key
		get := c.compileOptional(r.at+"."+key, spec[key], t)
		r.origins[key], c.fieldName = c.paths[first:], ""
		return get
	}
	r.typeName, r.id, r.source, r.time = compile("type", textTarget), compile("id", idTarget), compile("source", textTarget), compile("time", timeTarget)
	r.idReadsItem = slices.ContainsFunc(r.origins["id"], (*path).readsItem)
	if r.id != nil && isConstant(spec["id"]) {
		c.addFault(r.at+".id", "with a constant id, all events but the first would be duplicates; a field of the record is written $.name")
	}
	if isConstant(spec["type"]) {
		r.target = c.findType(r.at+".type", spec["type"])
	} else if conversion, ok := spec["type"].(object); ok {
		table, _ := conversion["table"].(object)
		for _, key := range slices.Sorted(maps.Keys(table)) {
			if isConstant(table[key]) {
				c.findType(r.at+".type.table."+key, table[key])
			}
		}
	}
}

func isConstant(spec any) bool { return spec != nil && !strings.Contains(fmt.Sprint(spec), "$") }

func (c *compiler) findType(at string, spec any) *target {
	name := fmt.Sprint(spec)
	if slices.Contains(c.apiOnly, name) {
		c.addFault(at, "only the API may send %s, not a topic", name)
	} else if c.types[name] == nil {
		names := slices.Sorted(maps.Keys(c.types))
		related := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !strings.HasPrefix(n, name[:min(len(name), 4)]) })
		if len(related) > 0 {
			names = related
		}
		c.addFault(at, "unknown event type %q; the types include %s", name, strings.Join(names, ", "))
	}
	return c.types[name]
}

func (c *compiler) compileOptional(at string, spec any, t *target) getter {
	if spec == nil {
		return nil
	}
	return c.compileWholeValue(at, spec, t)
}

// Limit (api): Faults listed in the error for an invalid mapping.
// Beyond (refusal): The list ends with `[truncated: there are more faults]`.
const maxFaults = 50

func (c *compiler) isTruncated() bool { return len(c.faults) > maxFaults }

func (c *compiler) addFault(at, format string, args ...any) {
	if !c.isTruncated() {
		c.addError(fmt.Errorf("%s: %s", at, fmt.Sprintf(format, args...)))
	}
}

func (c *compiler) addError(fault error) {
	switch {
	case len(c.faults) < maxFaults:
		c.faults = append(c.faults, fault)
	case len(c.faults) == maxFaults:
		c.faults = append(c.faults, errors.New("[truncated: there are more faults]"))
	}
}

func (c *compiler) checkKeys(at string, spec object, known ...string) {
	for _, key := range slices.Sorted(maps.Keys(spec)) {
		if !c.isTruncated() && !slices.Contains(known, key) {
			c.addFault(at, "unknown key %q; the keys here are %s", key, strings.Join(known, ", "))
		}
	}
}

func (c *compiler) readObject(at string, spec any) object {
	o, ok := spec.(object)
	if !ok && spec != nil {
		c.addFault(at, "expected key-value pairs")
	}
	return o
}

func (c *compiler) readFlag(at string, spec any) bool {
	b, ok := spec.(bool)
	if !ok && spec != nil {
		c.addFault(at, "write true or false")
	}
	return b
}

func (c *compiler) readWord(at string, spec any) string {
	word, ok := spec.(string)
	if !ok {
		c.addFault(at, "expected a string")
	}
	return word
}

func readChoice[V any](c *compiler, at string, spec any, choices map[string]V) V {
	choice, ok := choices[fmt.Sprint(spec)]
	if !ok {
		c.addFault(at, "%q is not one of %s", fmt.Sprint(spec), listKeys(choices))
	}
	return choice
}
