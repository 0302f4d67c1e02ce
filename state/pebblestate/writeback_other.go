//go:build !linux

package pebblestate

import "github.com/cockroachdb/pebble/v2/vfs"

// startWriteback leaves the writing to the file's sync.
func startWriteback(vfs.File, int64, int64) {}
