package core

import "anabranch.dev/state"

// sizeBound computes the upper bounds of [call.checkSize].
type sizeBound struct{ bound state.SizeBound }

func (b *sizeBound) measureValue(level uint8, v state.Visitable) int {
	return b.bound.Measure(level, v)
}
