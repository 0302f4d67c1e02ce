// Package prefetch asks the processor to load memory into its cache, and does not wait for it.
//
// A load that misses the cache stops a goroutine for about as long as a thousand instructions take. Code that knows
// an address early can hide that wait behind its other work. A hint affects only timing, and no address can make it fail.
package prefetch

import "unsafe"

// Value loads what p points to.
func Value[T any](p *T) { loadLines(uintptr(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }

// Text loads the beginning of a string.
func Text(s string) { loadLines(uintptr(unsafe.Pointer(unsafe.StringData(s))), 1) }

// WholeText loads all of a string.
func WholeText(s string) { loadLines(uintptr(unsafe.Pointer(unsafe.StringData(s))), uintptr(len(s))) }

// Bytes loads all of b.
func Bytes(b []byte) { loadLines(uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b))) }

// Pointee loads the first bytes of what the pointer in an interface points to.
func Pointee(v any, bytes uintptr) {
	loadLines((*struct{ typ, data uintptr })(unsafe.Pointer(&v)).data, bytes)
}
