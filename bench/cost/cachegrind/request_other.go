//go:build !linux || !amd64

package cachegrind

// Start does nothing here.
func Start() {}

// Stop does nothing here.
func Stop() {}

// Dump does nothing here.
func Dump() (pid int, err error) { return 0, nil }
