package policy

import (
	"slices"

	"cel.dev/cel-go/common/operators"
)

// meter counts the steps of an expression that could take more than [MaxExpressionSteps]. Only earlier releases
// have accepted such expressions. All others are within the limit whatever their facts, and run without a meter.
//
// Below the level of metering an evaluation must give the result that it always had, so it can't be stopped.
// The meter then only keeps it from running for ever: a comparison looks at each pair of lists once, and
// the text of an expression has room for only a few hundred.
type meter struct {
	steps, limit uint64
	compared     map[[2]*[]operand]bool // within one operator, because a macro refills its lists
}

func newMeter() *meter { return &meter{compared: map[[2]*[]operand]bool{}} }

// isExhausted reports whether the evaluation has failed. Whatever it still computes is then discarded.
func (m *meter) isExhausted() bool { return m.steps > m.limit }

// meterNode charges a step for each evaluation of a node.
func (m *meter) meterNode(evaluate evaluator) evaluator {
	return func(f *Facts) (operand, bool) {
		m.steps++
		if m.isExhausted() {
			return operand{}, false
		}
		return evaluate(f)
	}
}

// meterFunction returns one of [binaryFunctions] that charges for the size of its operands.
func (m *meter) meterFunction(function string) binaryFunction {
	switch function {
	case operators.Equals, operators.NotEquals:
		return func(a, b operand) (operand, bool) {
			clear(m.compared)
			return flagOf(m.compareOperands(a, b) == (function == operators.Equals)), true
		}
	case operators.In:
		return func(a, b operand) (operand, bool) {
			clear(m.compared)
			return flagOf(slices.ContainsFunc(*b.list, func(item operand) bool { return m.compareOperands(a, item) })), true
		}
	}
	apply := binaryFunctions[function]
	return func(a, b operand) (operand, bool) {
		m.steps += countTextSteps(function, uint64(len(a.text)), uint64(len(b.text)))
		return apply(a, b)
	}
}

// compareOperands gives the result of [operand.equals].
func (m *meter) compareOperands(a, b operand) bool {
	m.steps += 1 + countTextSteps(operators.Equals, uint64(len(a.text)), uint64(len(b.text)))
	if a.list == nil || b.list == nil || a.list == b.list {
		return a == b
	}
	pair := [2]*[]operand{a.list, b.list}
	equal, known := m.compared[pair]
	if !known && !m.isExhausted() {
		equal = slices.EqualFunc(*a.list, *b.list, m.compareOperands)
		m.compared[pair] = equal
	}
	return equal
}
