package assembly

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"anabranch.dev/connectors/wire"
)

// ReadOnlyDir is a data directory opened for verify. Nothing in it is changed, and its
// lock keeps other processes out.
type ReadOnlyDir struct {
	Nodes []string // directories of the nodes in it
	// Fingerprint identifies the directory's pseudonym key; "" if the key is elsewhere.
	Fingerprint string
	Faults      []string // in the files that all nodes share

	lock *os.File
}

var nodeDir = regexp.MustCompile(`^(node|n[1-9][0-9]*)$`)

// OpenReadOnly opens a process's directory or a single node's. It returns [ErrInUse] if a
// process has it open, and [ErrForeign] if it is neither.
func OpenReadOnly(path string) (*ReadOnlyDir, error) {
	h := &ReadOnlyDir{}
	if err := h.open(path); err != nil {
		return nil, errors.Join(fmt.Errorf("data directory %s: %w", path, err), h.Close())
	}
	return h, nil
}

// Close releases the lock.
func (h *ReadOnlyDir) Close() error {
	if h.lock == nil {
		return nil
	}
	return h.lock.Close()
}

func (h *ReadOnlyDir) open(path string) error {
	if info, err := os.Stat(path); err != nil {
		return stripPath(err)
	} else if !info.IsDir() {
		return fmt.Errorf("%w: it is a file", ErrForeign)
	}
	if _, err := os.Stat(filepath.Join(path, markerName)); errors.Is(err, fs.ErrNotExist) {
		h.Nodes = []string{path} // a single node's or a foreign one; the caller finds out
		return nil
	}
	if err := h.takeLock(filepath.Join(path, lockName)); err != nil {
		return err
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return stripPath(err)
	}
	for _, e := range entries {
		if e.IsDir() && nodeDir.MatchString(e.Name()) {
			h.Nodes = append(h.Nodes, filepath.Join(path, e.Name()))
		}
	}
	h.checkMarker(filepath.Join(path, markerName))
	switch key, err := wire.LoadKey(filepath.Join(path, keyName)); {
	case err == nil:
		h.Fingerprint = key.Fingerprint()
	case !errors.Is(err, fs.ErrNotExist):
		h.Faults = append(h.Faults, fmt.Sprintf("%s: %v", keyName, err))
	}
	if len(h.Nodes) == 0 {
		return fmt.Errorf("%w: it contains no node data", ErrForeign)
	}
	return nil
}

func (h *ReadOnlyDir) takeLock(path string) error {
	lock, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // a running process would have created it
	}
	if err != nil {
		return stripPath(err)
	}
	h.lock = lock
	return lockFile(lock, "stop that process, or specify its HTTP address instead of the directory")
}

func (h *ReadOnlyDir) checkMarker(path string) {
	m, err := readMarker(path)
	switch {
	case err != nil:
		h.Faults = append(h.Faults, fmt.Sprintf("%s: %v", markerName, err))
	case max(m.Nodes, 1) != len(h.Nodes):
		h.Faults = append(h.Faults, fmt.Sprintf("%s specifies %s, but the directory contains %d",
			markerName, formatNodeCount(max(m.Nodes, 1)), len(h.Nodes)))
	}
}
