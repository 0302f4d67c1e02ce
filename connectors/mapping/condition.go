package mapping

import (
	"bytes"
	"maps"
	"math/big"
	"regexp"
	"slices"

	"anabranch.dev/connectors/wire"
)

// condition holds if all its parts do, and so the empty one always holds.
type condition []func(tx *txn) bool

func (c condition) holds(tx *txn) bool {
	for _, part := range c {
		if !part(tx) {
			return false
		}
	}
	return true
}

// compileCondition takes tests by their paths, or a list of conditions of which one must hold.
func (c *compiler) compileCondition(at string, spec any) (all condition) {
	switch spec := spec.(type) {
	case nil:
	case []any:
		var choices []condition
		for _, one := range spec {
			choices = append(choices, c.compileCondition(at, one))
		}
		return condition{func(tx *txn) bool {
			return slices.ContainsFunc(choices, func(one condition) bool { return one.holds(tx) })
		}}
	case object:
		for _, text := range slices.Sorted(maps.Keys(spec)) {
			p, passes := c.compilePath(at, text), c.compileTest(at+"."+text, spec[text])
			if p.use != nil && len(p.steps) == 0 {
				p.use.As = chooseTestReading(spec[text])
			}
			all = append(all, func(tx *txn) bool { return passes(tx, p.findValue(tx)) })
		}
	default:
		c.addFault(at, "a condition lists paths with their values, as in {$.status: paid}")
	}
	return all
}

type test func(tx *txn, v wire.Value) bool

func (c *compiler) compileTest(at string, spec any) test {
	var tests []test
	switch spec := spec.(type) {
	case []any:
		for _, one := range spec {
			tests = append(tests, c.compileTest(at, one))
		}
		return func(tx *txn, v wire.Value) bool {
			return slices.ContainsFunc(tests, func(passes test) bool { return passes(tx, v) })
		}
	case object:
		for _, name := range slices.Sorted(maps.Keys(spec)) {
			tests = append(tests, c.compileOperator(at+"."+name, name, spec[name]))
		}
		return func(tx *txn, v wire.Value) bool {
			return !slices.ContainsFunc(tests, func(passes test) bool { return !passes(tx, v) })
		}
	}
	want := c.compileValue(at, spec, testedTarget)
	return func(tx *txn, v wire.Value) bool { return tx.isEqual(v, want(tx)) }
}

// comparisons has the results of Cmp for which each operator holds.
var comparisons = map[string][]int{"above": {1}, "at_least": {0, 1}, "below": {-1}, "at_most": {-1, 0}}

func (c *compiler) compileOperator(at, name string, spec any) test {
	switch name {
	case "not":
		passes := c.compileTest(at, spec)
		return func(tx *txn, v wire.Value) bool { return !passes(tx, v) }
	case "exists":
		want := c.readFlag(at, spec)
		return func(_ *txn, v wire.Value) bool {
			return want == (v.Kind != wire.Absent && (v.Kind != wire.List || v.Len() > 0))
		}
	case "matches":
		pattern := c.compilePattern(at, spec)
		return func(tx *txn, v wire.Value) bool { return pattern.Match(tx.readText(v)) }
	}
	results := comparisons[name]
	if results == nil {
		c.addFault(at, "unknown test; write a value, a list of values, or one of not, exists, matches, %s", listKeys(comparisons))
		return nil
	}
	bound := c.compileValue(at, spec, numberTarget)
	return func(tx *txn, v wire.Value) bool {
		limit := bound(tx)
		return v.Kind != wire.Absent && limit.Kind != wire.Absent && slices.Contains(results, tx.readNumber(at, v).Cmp(tx.readNumber(at, limit)))
	}
}

func (c *compiler) compilePattern(at string, spec any) *regexp.Regexp {
	pattern, err := regexp.Compile(c.readWord(at, spec))
	if err != nil {
		c.addFault(at, "%v", err)
	}
	return pattern
}

// isEqual compares texts, unless want is a bool or either is a number.
func (tx *txn) isEqual(v, want wire.Value) bool {
	a, b := tx.readText(v), tx.readText(want)
	switch {
	case bytes.Equal(a, b):
		return true
	case want.Kind == wire.Bool:
		return spellBool(a) == string(b)
	case v.Kind != wire.Number && want.Kind != wire.Number:
		return false
	}
	var x, y big.Rat
	tx.work += numberWork
	return parseNumber(&x, a) && parseNumber(&y, b) && x.Cmp(&y) == 0
}
