package hold

import "anabranch.dev/internal/lib/prefetch"

// WarmStep loads what is n pointers away into the processor's cache. The store calls it before an order claims.
func (c *Claims) WarmStep(n int) {
	if n == 1 {
		prefetch.Text(c.Tags)
	}
}
