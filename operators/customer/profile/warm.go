package profile

import "anabranch.dev/internal/lib/prefetch"

// WarmStep loads what is n pointers away into the processor's cache. The store calls it before a fact is added,
// which unpacks the partial and copies the journal.
func (h *History) WarmStep(n int) {
	if n == 1 {
		prefetch.WholeText(h.Partial)
		prefetch.WholeText(h.Journal)
	}
}
