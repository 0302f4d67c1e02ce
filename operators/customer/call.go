package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// call is what all parts of a [txn] or a [view] share: the access to one home, for one call or query,
// and the policies and the roster, which most parts need.
type call struct {
	r     operators.Reader
	c     operators.Context // the same as r; nil in a view, which must not write
	large *Large            // nil in a small home
	meter *meter            // large homes only; r and c then go through it

	policies homePolicies
	roster   roster
}

// meter counts the work of a call. The count decides where a step ends, so one more read or
// write in a large home changes stored state and needs a feature level.
type meter struct {
	operators.Context
	work int
}

// Row implements operators.Context.
func (m *meter) Row(t *state.Table, row string) state.Visitable {
	m.work++
	return m.Context.Row(t, row)
}

// ScanRows implements operators.Context.
func (m *meter) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	m.Context.ScanRows(t, prefix, from, func(row string, v state.Visitable) bool {
		m.work++
		return fn(row, v)
	})
}

// SetRow implements operators.Context.
func (m *meter) SetRow(t *state.Table, row string, v state.Visitable) {
	m.work += writeWork
	m.Context.SetRow(t, row, v)
}

// DeleteRow implements operators.Context.
func (m *meter) DeleteRow(t *state.Table, row string) {
	m.work += writeWork
	m.Context.DeleteRow(t, row)
}

// Unwrap implements [operators.Wrapper].
func (m *meter) Unwrap() operators.Reader { return m.Context }

// Emit implements operators.Context.
func (m *meter) Emit(out *operators.OutPort, key string, e state.Visitable) string {
	m.work += emitWork
	return m.Context.Emit(out, key, e)
}
