package rehearsal

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// call is a dry run that remembers what it writes. [operators.Context] documents its exported methods.
type call struct {
	*operators.DryRun
	rows    overlay
	scratch *any

	facts map[Name]state.Visitable // those of the question, and all that were read
	read  []Name

	// Of the current row.
	time      state.Time
	published []Fact
}

func newCall(r operators.Reader, q *Question) *call {
	c := &call{DryRun: operators.NewDryRun(r, q.Now), rows: newOverlay(r), facts: map[Name]state.Visitable{}}
	c.Now = max(c.Now, q.Now) // an import moves the replay clock too
	for i := range q.Facts {
		c.facts[q.Facts[i].Name] = q.Facts[i].Value.unwrap()
	}
	// Operators keep what they derive from broadcast rows. What follows from the question's must not reach other queries.
	c.scratch = c.DryRun.Scratch()
	if len(q.Facts) > 0 {
		c.scratch = new(any)
	}
	return c
}

func (c *call) beginRow(at state.Time) {
	c.time, c.Emitted, c.published = at, c.Emitted[:0], nil
	c.rows.keepWrites()
}

func (c *call) EventTime() state.Time { return c.time }
func (c *call) Scratch() *any         { return c.scratch }

func (c *call) Cause() operators.Cause {
	return operators.Cause{Source: operators.ImportSource, ID: Query, Time: c.time}
}

func (c *call) Row(t *state.Table, row string) state.Visitable       { return c.rows.readRow(t, row) }
func (c *call) SetRow(t *state.Table, row string, v state.Visitable) { c.rows.writeRow(t, row, v) }
func (c *call) DeleteRow(t *state.Table, row string)                 { c.rows.writeRow(t, row, nil) }
func (c *call) CountRows(t *state.Table) int                         { return c.rows.countRows(t) }

func (c *call) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	c.rows.scanRows(t, prefix, from, fn)
}

// HasRows is what [operators.Table.HasRows] asks for. Without it, that would ask the stored rows alone.
func (c *call) HasRows(t *state.Table) (found bool) {
	c.rows.scanRows(t, "", "", func(string, state.Visitable) bool {
		found = true
		return false
	})
	return found
}

func (c *call) BroadcastRow(t *state.Table, row string) state.Visitable {
	name := Name{Table: t.Name, Row: row}
	value, known := c.facts[name]
	if !known {
		value = c.Reader.BroadcastRow(t, row)
		c.facts[name], c.read = value, append(c.read, name)
	}
	return value
}

// Publish leaves out the rows of indexes, on which the outcome of no import depends.
func (c *call) Publish(p *operators.PublicationPort, row string, value state.Visitable) {
	if payload, ok := NewPayload(value); ok || value == nil {
		c.published = append(c.published, Fact{Name: Name{Table: p.Table.Name, Row: row}, Value: payload})
	}
}
