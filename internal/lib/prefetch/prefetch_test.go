package prefetch

import "testing"

// The callers pass whatever they have, and count on hints being free of allocations.
func TestHintsTakeAnyAddress(t *testing.T) {
	allocations := testing.AllocsPerRun(10, func() {
		var local [300]byte
		Value(&local)
		Value((*[300]byte)(nil))
		Value(&struct{}{})
		Bytes(nil)
		Bytes(local[:])
		Text("")
		Text("text")
		Pointee(nil, 256)
		Pointee(&local, 4096)
	})
	if allocations != 0 {
		t.Errorf("%g allocations; want 0", allocations)
	}
}
