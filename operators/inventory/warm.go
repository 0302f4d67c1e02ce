package inventory

import "anabranch.dev/internal/lib/prefetch"

// WarmStep loads what is n pointers away into the processor's cache. The store calls it before an order asks.
func (s *Shelves) WarmStep(n int) {
	if n == 1 && len(s.List) > 0 {
		prefetch.Value(&s.List[0])
		return
	}
	for _, shelf := range s.List {
		if n == 2 {
			prefetch.Pointee(shelf, offeredBytes)
		} else {
			prefetch.Text(shelf.Location)
		}
	}
}

// offeredBytes of a [Shelf] have the fields that an offer reads.
const offeredBytes = 128
