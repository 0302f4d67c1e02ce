//go:build amd64 || arm64

package prefetch

// loadLines loads the cache lines of a range, and at least one.
func loadLines(address, bytes uintptr)
