//go:build !linux

package assembly

// UseHugePages does nothing on this system.
func UseHugePages(int64) {}
