//go:build !linux

package assembly

// UseHugePages does nothing on this system.
func UseHugePages(int64) {}

// PrepareHeap does nothing on this system.
func PrepareHeap(int64, int) {}
