package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// limitRaiser is a built-in operator that must apply a whole document in one call, such as the shipment of an order, and
// that bounds its documents itself. A released limit can't simply be changed: a replay must fail where the call once failed.
// Users' operators are not promised this, which is why package operators does not know it.
type limitRaiser interface {
	// FindRaisedLimit returns what a limit is at a feature level, or 0 if it is the usual one. code is that with which a
	// call fails beyond it: too_many_rows or row_too_large of a table, or too_many_emits without one.
	FindRaisedLimit(level uint8, code string, t *state.Table) int
}

// checkRaisedLimit follows a call that has passed a usual limit, so that no other pays for the lookup. It aborts the call
// with code unless the stage has raised that limit to n or more. A main table's row is part of the core's own, and can't grow.
func (c *call) checkRaisedLimit(code string, t *state.Table, n int) {
	raiser, raises := c.stage.Operator.(limitRaiser)
	if !raises || t != nil && t.Main || n > raiser.FindRaisedLimit(c.level, code, t) {
		abortCall(code)
	}
}

// checkRaisedEffects is checkRaisedLimit for a call's effects. It stays a call of its own, so that countEffect is inlined.
//
//go:noinline
func (c *call) checkRaisedEffects() {
	c.checkRaisedLimit(operators.CodeTooManyEmits, nil, c.effectCount)
}
