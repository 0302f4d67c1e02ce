//go:build !amd64

package callgrind

func sendRequest(*[6]uint64) {}
