package rehearsal

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// call is the dry run of imported rows. [operators.Context] documents its exported methods.
type call struct {
	*operators.Overlay
	scratch *any

	facts map[Name]state.Visitable // those of the question, and all that were read
	read  []Name

	// Of the current row.
	time      state.Time
	published []Fact
}

func newCall(r operators.Reader, q *Question) *call {
	c := &call{Overlay: operators.NewOverlay(r, q.Now), facts: map[Name]state.Visitable{}}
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
	c.Savepoint()
}

func (c *call) EventTime() state.Time { return c.time }
func (c *call) Scratch() *any         { return c.scratch }

func (c *call) Cause() operators.Cause {
	return operators.Cause{Source: operators.ImportSource, ID: Query, Time: c.time}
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
