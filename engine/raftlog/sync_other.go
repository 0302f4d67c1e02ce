//go:build !linux

package raftlog

import "os"

// syncData makes a file's content durable. On macOS, only a full sync reaches the disk.
func syncData(f *os.File) error { return f.Sync() }
