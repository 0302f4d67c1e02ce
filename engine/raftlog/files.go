package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"anabranch.dev/internal/lib/faultdisk"
)

// CopyState makes a working copy of a checkpoint in an empty or missing directory. Tables
// never change and are hard-linked; other files are copied and synced.
func CopyState(from, to string) error {
	files, err := listFiles(from)
	if err != nil {
		return err
	}
	return copyState(from, to, files)
}

func copyState(from, to string, files []snapshotFile) error {
	if err := faultdisk.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, f := range files {
		take := copyFile
		if f.Sum == 0 {
			take = linkOrCopy
		}
		if err := take(filepath.Join(from, f.Name), filepath.Join(to, f.Name)); err != nil {
			return err
		}
	}
	return faultdisk.SyncDir(to)
}

// linkOrCopy copies where it can't link: a group's directory may be a volume of its own.
func linkOrCopy(from, to string) error {
	err := faultdisk.Link(from, to)
	if errors.Is(err, syscall.EXDEV) || errors.Is(err, syscall.EPERM) || errors.Is(err, errors.ErrUnsupported) {
		return copyFile(from, to)
	}
	return err
}

func copyFile(from, to string) error {
	b, err := faultdisk.ReadFile(from)
	if err != nil {
		return err
	}
	return writeFile(to, b)
}

// writeFile writes and syncs a small file.
func writeFile(path string, b []byte) error {
	f, err := faultdisk.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(b)
	if err == nil {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}

// MakeDir creates a directory and its parents durably, so that a power loss does not
// remove them with their content.
func MakeDir(dir string) error {
	dir = filepath.Clean(dir)
	above := filepath.Dir(dir)
	_, missing := os.Stat(dir)
	if errors.Is(missing, os.ErrNotExist) {
		if err := MakeDir(above); err != nil {
			return err
		}
	}
	if err := faultdisk.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	// An existing directory may date from just before a crash, so its parent is synced too, if
	// we have permission.
	err := faultdisk.SyncDir(above)
	if missing == nil && errors.Is(err, os.ErrPermission) {
		return nil
	}
	return err
}
