package keymeta

import "anabranch.dev/internal/lib/prefetch"

// WarmStep loads what is n pointers away into the processor's cache. The store calls it before the cell is opened.
func (r *CellRow) WarmStep(n int) {
	const valueBytes = 256
	if n == 1 {
		prefetch.Text(r.Meta)
	}
	for i := range r.Inline {
		switch n {
		case 1:
			prefetch.Value(&r.Inline[i])
		case 2:
			prefetch.Pointee(r.Inline[i].Value.Value, valueBytes)
			prefetch.Text(r.Inline[i].Key)
		}
	}
}
