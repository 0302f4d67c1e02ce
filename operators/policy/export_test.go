package policy

// AttachMeter makes an expression run under a meter, however few steps it takes.
func (v *Vocabulary) AttachMeter(e *Expression, text string) {
	checked, _ := v.env.Compile(text) // e was compiled from it
	e.meter = newMeter()
	e.evaluate = translator{index: v.index, meter: e.meter}.translateExpr(checked.NativeRep().Expr(), nil)
}

// HasMeter reports whether the expression runs under a meter.
func (e *Expression) HasMeter() bool { return e.meter != nil }

// CountSteps returns the steps of the last evaluation under a meter, and their bound.
func (e *Expression) CountSteps() (taken, most uint64) { return e.meter.steps, e.steps }
