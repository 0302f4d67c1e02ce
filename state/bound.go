package state

// SizeBound is the [Visitor] that computes an upper bound of a value's stored size, far more
// cheaply than encoding it. The result is stored in outbox records, so the arithmetic may change
// only with a feature level. The zero value is ready for use.
//
// A generated Visit method recognises it and adds all its fields at once.
type SizeBound struct {
	n     int
	level uint8
}

// What a [SizeBound] counts for a field. A bool counts 1.
const (
	MaxHeaderBytes = 5 // of a list, struct or string
	MaxNumberBytes = 9
)

// Measure returns the bound of v at a feature level.
func (b *SizeBound) Measure(level uint8, v Visitable) int {
	b.n, b.level = MaxHeaderBytes+MaxNumberBytes, level
	v.Visit(b)
	return b.n
}

// Add counts n bytes: numbers, strings, and the header of every other field. The contents of
// these are counted by the methods below.
func (b *SizeBound) Add(n int) *SizeBound {
	b.n += n
	return b
}

// AddStruct counts the fields of a nested value, if it is present.
func (b *SizeBound) AddStruct(present bool, v Visitable) *SizeBound {
	if present {
		v.Visit(b)
	}
	return b
}

// AddStructs counts the items of a list of n nested values.
func (b *SizeBound) AddStructs(n int, item func(int) Visitable) *SizeBound {
	b.n += n * MaxHeaderBytes
	for i := range n {
		item(i).Visit(b)
	}
	return b
}

// AddStrings counts the items of a list of strings.
func (b *SizeBound) AddStrings(list []string) *SizeBound {
	for _, s := range list {
		b.n += MaxHeaderBytes + len(s)
	}
	return b
}

// AddWideDecimal counts what a number takes beyond [MaxNumberBytes].
func (b *SizeBound) AddWideDecimal(w WideDecimal) *SizeBound {
	if w.carry != 0 {
		b.n += MaxHeaderBytes + len(w.String()) - MaxNumberBytes
	}
	return b
}

// AddNested counts value, or raw if value is nil.
func (b *SizeBound) AddNested(value Visitable, raw *[]byte) *SizeBound {
	if value == nil {
		return b.Add(len(*raw))
	}
	return b.Add(MaxHeaderBytes+MaxNumberBytes).AddStruct(true, value)
}

// Level implements [Visitor], as do the methods below.
func (b *SizeBound) Level() uint8 { return b.level }

func (b *SizeBound) Int(string, *int64)         { b.n += MaxNumberBytes }
func (b *SizeBound) Uint(string, *uint64)       { b.n += MaxNumberBytes }
func (b *SizeBound) Bool(string, *bool)         { b.n++ }
func (b *SizeBound) Time(string, *Time)         { b.n += MaxNumberBytes }
func (b *SizeBound) Decimal(string, *Decimal)   { b.n += MaxNumberBytes }
func (b *SizeBound) String(_ string, p *string) { b.n += MaxHeaderBytes + len(*p) }
func (b *SizeBound) Bytes(_ string, p *[]byte)  { b.n += MaxHeaderBytes + len(*p) }
func (b *SizeBound) BeginStruct(string)         { b.n += MaxHeaderBytes }
func (b *SizeBound) EndStruct()                 {}
func (b *SizeBound) EndOptional()               {}
func (b *SizeBound) EndList()                   {}

func (b *SizeBound) BeginOptional(_ string, present bool) bool {
	b.n += MaxHeaderBytes
	return present
}

func (b *SizeBound) BeginList(_ string, n int) int {
	b.n += MaxHeaderBytes
	return n
}

func (b *SizeBound) Nested(_ string, value Visitable, raw *[]byte) {
	b.Add(MaxHeaderBytes).AddNested(value, raw)
}

// VisitsRare implements [RareVisitor].
func (b *SizeBound) VisitsRare(set bool) bool { return set }
