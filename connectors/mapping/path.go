package mapping

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"anabranch.dev/connectors/wire"
)

// getter computes a value of the record at hand. It reports a fault to the txn.
type getter func(tx *txn) wire.Value

// roots are the places at which a path can begin.
var roots = map[string]getter{
	"$":          func(tx *txn) wire.Value { return tx.root },
	"$item":      func(tx *txn) wire.Value { return tx.item },
	"$parent":    func(tx *txn) wire.Value { return tx.parent },
	"$position":  func(tx *txn) wire.Value { return tx.makeInteger(int64(tx.position)) },
	"$key":       func(tx *txn) wire.Value { return tx.key },
	"$headers":   nil, // its first step names the header
	"$timestamp": func(tx *txn) wire.Value { return tx.makeTime(tx.raw.Time) },
	"$topic":     func(tx *txn) wire.Value { return tx.decoder.topic },
	"$partition": func(tx *txn) wire.Value { return tx.makeInteger(int64(tx.raw.Partition)) },
	"$offset":    func(tx *txn) wire.Value { return tx.makeInteger(tx.raw.Offset) },
	"$schema":    func(tx *txn) wire.Value { return makeText(tx.schemaName) },
	"$op":        func(tx *txn) wire.Value { return makeText(tx.change.Op) },
	"$row":       func(tx *txn) wire.Value { return tx.row },
	"$before":    func(tx *txn) wire.Value { return tx.parseOnce(&tx.before, tx.change.Before) },
	"$source":    func(tx *txn) wire.Value { return tx.parseOnce(&tx.source, tx.change.Source) },
}

// path leads to a part of a record.
type path struct {
	text, rootName string
	root           getter
	steps          []step
	use            *Use        // if it reads a column of a table
	missed, found  atomic.Bool // in any record so far
}

// step picks a member of an object, or an item of a list.
type step struct {
	name    string
	index   int // from the end if negative
	isIndex bool
	equals  string // if set, the step picks the first item whose member of that name has this value
}

var (
	rootPattern = regexp.MustCompile(`^\$\w*`)
	stepPattern = regexp.MustCompile(`^(?:\.(\$?[\pL\pN\pM_@#-]+)|\[(-?\d+)\]|\['([^']+)'\]|\["([^"]+)"\]|\[([\pL\pN_-]+)=['"]?([^]='"]+)['"]?\])`)
)

func (c *compiler) compilePath(at, text string) *path {
	p := &path{text: text, rootName: rootPattern.FindString(text)}
	for rest := text[len(p.rootName):]; rest != ""; {
		m := stepPattern.FindStringSubmatch(rest)
		if m == nil || p.rootName == "" {
			c.addFault(at, "%q is not a path such as $.items[0].sku or $['order no']; "+
				"to join strings write {$.shop}-{$.number}, and to read a list use 'each'", text)
			return p
		}
		s := step{name: strings.Join(m[1:6], ""), equals: m[6]}
		if index, err := strconv.Atoi(s.name); err == nil {
			s.index, s.isIndex = index, true
		}
		p.steps, rest = append(p.steps, s), rest[len(m[0]):]
	}
	switch p.root = roots[p.rootName]; {
	case p.rootName == "$headers" && len(p.steps) == 0:
		c.addFault(at, "specify a header, as in $headers.event-type")
	case p.rootName == "$headers":
		name := p.steps[0].name
		p.root, p.steps = func(tx *txn) wire.Value { return tx.findHeader(name) }, p.steps[1:]
	case p.rootName == rootRows:
		c.addFault(at, "only a CSV file has $rows, which are read with each: $rows")
	case p.root == nil:
		c.addFault(at, "%q: a field of the record is written $.name, and a path begins with one of %s", text, listKeys(roots))
	case c.depth == 0 && p.readsItem(), c.depth < 2 && p.rootName == "$parent":
		c.addFault(at, "%s is not available here: $item and $position need an enclosing 'each', "+
			"and $parent needs two nested levels of 'each'", p.rootName)
	case c.format == "" && slices.Contains([]string{"$row", "$before", "$source"}, p.rootName):
		c.addFault(at, "%s needs the format debezium or outbox", p.rootName)
	case c.table != nil:
		c.bindColumn(at, p)
	}
	c.paths = append(c.paths, p)
	return p
}

func listKeys[V any](m map[string]V) string { return strings.Join(slices.Sorted(maps.Keys(m)), ", ") }

func (p *path) readsItem() bool { return p.rootName == "$item" || p.rootName == "$position" }

func (p *path) findValue(tx *txn) wire.Value {
	v := p.root(tx)
	for i := range p.steps {
		if v.Kind == wire.Text {
			v = tx.parseEmbedded(v)
		}
		if tx.work += v.Len(); v.Kind == wire.List {
			v = p.steps[i].findItem(tx, v)
		} else {
			v = v.Member(p.steps[i].name)
		}
	}
	if v.Kind == wire.Object {
		v = unwrapExtendedJSON(v)
	}
	tx.checkAvailable(p.text, v)
	seen := &p.found
	if v.Kind == wire.Absent {
		seen = &p.missed
	}
	if !seen.Load() {
		seen.Store(true)
	}
	return v
}

// unwrapExtendedJSON returns the value inside MongoDB's {"$numberLong": "7"} and the like, and any other as it is.
func unwrapExtendedJSON(v wire.Value) wire.Value {
	if v.Len() == 1 {
		for _, name := range [...]string{"$oid", "$date", "$numberInt", "$numberLong", "$numberDouble", "$numberDecimal"} {
			if inner := v.Member(name); inner.Kind != wire.Absent {
				return unwrapExtendedJSON(inner)
			}
		}
	}
	return v
}

func (s *step) findItem(tx *txn, list wire.Value) wire.Value {
	i := 0
	for _, item := range list.All {
		if s.isIndex && (i == s.index || i == list.Len()+s.index) || s.equals != "" && string(tx.readText(item.Member(s.name))) == s.equals {
			return item
		}
		i++
	}
	return wire.Value{}
}

// findHeader returns the last header of a name, in any case. Some producers write headers as JSON strings.
func (tx *txn) findHeader(name string) wire.Value {
	for i := len(tx.raw.Headers) - 1; i >= 0; i-- {
		if tx.work++; strings.EqualFold(tx.raw.Headers[i].Key, name) {
			return tx.parseLoosely(tx.raw.Headers[i].Value)
		}
	}
	return wire.Value{}
}
