package state

import (
	"math"
	"slices"
)

// LevelCheck finds what a value would lose if it were written at a lower feature level. The zero
// value is ready for use; reusing it saves allocations.
type LevelCheck struct{ kept, all setFields }

// FindLostField names the first field of v that is set but came after level, or returns "".
func (c *LevelCheck) FindLostField(v Visitable, level uint8) string {
	c.kept, c.all = setFields{level, c.kept.names[:0]}, setFields{math.MaxUint8, c.all.names[:0]}
	v.Visit(&c.kept)
	v.Visit(&c.all)
	if !slices.Equal(c.kept.names, c.all.names) { // a field that a later level dropped is not lost
		c.kept.names = slices.DeleteFunc(c.kept.names, func(name string) bool { return !slices.Contains(c.all.names, name) })
	}
	if len(c.kept.names) >= len(c.all.names) {
		return ""
	}
	for i, name := range c.kept.names {
		if name != c.all.names[i] {
			return c.all.names[i]
		}
	}
	return c.all.names[len(c.kept.names)]
}

// setFields is a visitor that lists the fields that are not zero.
type setFields struct {
	level uint8
	names []string
}

func (s *setFields) addIf(set bool, name string) bool {
	if set && name != "" {
		s.names = append(s.names, name)
	}
	return set
}

func (s *setFields) Level() uint8                             { return s.level }
func (s *setFields) Int(name string, p *int64)                { s.addIf(*p != 0, name) }
func (s *setFields) Uint(name string, p *uint64)              { s.addIf(*p != 0, name) }
func (s *setFields) Bool(name string, p *bool)                { s.addIf(*p, name) }
func (s *setFields) String(name string, p *string)            { s.addIf(*p != "", name) }
func (s *setFields) Bytes(name string, p *[]byte)             { s.addIf(len(*p) > 0, name) }
func (s *setFields) Time(name string, p *Time)                { s.addIf(*p != 0, name) }
func (s *setFields) Decimal(name string, p *Decimal)          { s.addIf(*p != 0, name) }
func (s *setFields) BeginOptional(name string, set bool) bool { return s.addIf(set, name) }
func (s *setFields) BeginStruct(string)                       {}
func (s *setFields) EndStruct()                               {}
func (s *setFields) EndOptional()                             {}
func (s *setFields) EndList()                                 {}

func (s *setFields) Nested(name string, v Visitable, raw *[]byte) {
	s.addIf(v != nil || len(*raw) > 0, name)
}

func (s *setFields) BeginList(name string, n int) int {
	s.addIf(n > 0, name)
	return n
}
