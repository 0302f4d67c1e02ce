package policy

import "anabranch.dev/operators"

// Facts are the values of a vocabulary's variables, by position.
type Facts struct {
	values  []operand
	tooLong uint64 // a bit for each variable
	used    uint64 // a bit for each list that some condition reads. Nothing is lost by cutting another
	level   uint8
	reader  operators.Reader // nil: nothing is counted
}

// SetLevel sets the feature level under which expressions are evaluated.
func (f *Facts) SetLevel(level uint8) { f.level = level }

// SetReader names the call for which expressions are evaluated. What fails or is left out is counted for it.
func (f *Facts) SetReader(r operators.Reader) { f.reader = r }

// countFailure returns its argument. A failed condition counts as true or as false, so only the metric shows it.
func (f *Facts) countFailure(code string) string {
	operators.CountForgotten(f.reader, "failed_conditions", 1)
	return code
}

// NewFacts returns reusable facts with zero values.
func (v *Vocabulary) NewFacts() *Facts {
	f := &Facts{values: make([]operand, len(v.variables))}
	for i, x := range v.variables {
		if x.Kind == KindTexts {
			f.values[i].list = new([]operand)
		}
	}
	return f
}

// ClearTexts empties a list.
func (f *Facts) ClearTexts(variable int) {
	list := f.values[variable].list
	*list = (*list)[:0]
}

// AddText adds a text to a list.
func (f *Facts) AddText(variable int, text string) {
	list := f.values[variable].list
	*list = append(*list, operand{text: text})
}

// SetText sets a text.
func (f *Facts) SetText(variable int, text string) {
	f.values[variable].text = text
	if f.tooLong &^= 1 << variable; len(text) > MaxTextBytes {
		f.tooLong |= 1 << variable
	}
}

// SetNumber sets a whole number.
func (f *Facts) SetNumber(variable int, n int64) { f.values[variable].n = n }

// SetFlag sets a truth value.
func (f *Facts) SetFlag(variable int, set bool) { f.values[variable].n = flagOf(set).n }
