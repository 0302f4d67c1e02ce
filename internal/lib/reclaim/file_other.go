//go:build !linux

package reclaim

import (
	"io/fs"
	"os"
)

// Only Linux can tell whether somebody else has a file open, so elsewhere files are freed at once.

func canShrink(string, fs.FileInfo) bool { return false }

func isAbandoned(*os.File) bool { return false }
