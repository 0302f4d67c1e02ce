package operators

import "anabranch.dev/state"

// RaisedLimit replaces one of the core's limits of a call, for one stage and from a feature level on. It is for a stage
// that must apply a whole document at once, such as the shipment of an order, and that bounds its documents itself.
// A released limit can't simply be changed: a replay must fail where the call once failed.
type RaisedLimit struct {
	Code  string       // with which a call fails beyond it: [CodeTooManyEmits], [CodeRowTooLarge] or [CodeTooManyRows]
	Table *state.Table // nil for effects
	Since uint8
	To    int
}

// RaiseEffects lets a call of the stage have n effects from a feature level on.
func RaiseEffects(d *Declaration, since uint8, n int) {
	d.Raised = append(d.Raised, RaisedLimit{CodeTooManyEmits, nil, since, n})
}

// RaiseRows replaces a table's [MaxRows] from a feature level on.
func RaiseRows(d *Declaration, since uint8, t *state.Table, n int) {
	d.Raised = append(d.Raised, RaisedLimit{CodeTooManyRows, t, since, n})
}

// RaiseRowBytes lets the rows of some tables be as large as a record from a feature level on. None may be [Main].
func RaiseRowBytes(d *Declaration, since uint8, tables ...*state.Table) {
	for _, t := range tables {
		d.Raised = append(d.Raised, RaisedLimit{CodeRowTooLarge, t, since, state.MaxOutboxBytes})
	}
}

// FindRaisedLimit returns what a limit is raised to at a feature level, or 0.
func (d *Declaration) FindRaisedLimit(level uint8, code string, t *state.Table) int {
	for _, r := range d.Raised {
		if r.Code == code && r.Table == t && r.Since <= level {
			return r.To
		}
	}
	return 0
}
