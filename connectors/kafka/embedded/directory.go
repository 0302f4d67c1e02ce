package embedded

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"anabranch.dev/internal/lib/stored"
)

// A directory is a data directory, locked against other processes until unlock.
type directory struct {
	path string
	lock *os.File
}

// Names in a data directory. metaFile is kfake's.
const (
	lockFile = "anabranch.lock"
	metaFile = "meta.json"
)

// Errors of Start.
var (
	// ErrLocked: another process has the data directory.
	ErrLocked = errors.New("in use by another process")
	// ErrForeign: the directory holds something else.
	ErrForeign = errors.New("is not a broker's data directory")
)

// openDirectory creates, checks, locks and, after a crash, recovers a data directory.
func openDirectory(path string) (*directory, error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, err // it names the path
	}
	if err := refuseForeign(path); err != nil {
		return nil, fmt.Errorf("data directory %s: %w", path, err)
	}
	f, err := os.OpenFile(filepath.Join(path, lockFile), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	d := &directory{path: path, lock: f}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = ErrLocked
		}
		return nil, errors.Join(fmt.Errorf("data directory %s: %w", path, err), f.Close())
	}
	if err := recoverDirectory(path); err != nil {
		return nil, errors.Join(fmt.Errorf("data directory %s: %w", path, err), d.unlock())
	}
	return d, nil
}

// unlock releases the lock by closing the lock file, which may stay.
func (d *directory) unlock() error {
	if d == nil {
		return nil
	}
	return d.lock.Close()
}

// refuseForeign accepts an empty directory and one that a broker has written.
func refuseForeign(path string) error {
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	raw, err := os.ReadFile(filepath.Join(path, metaFile))
	if err == nil {
		var meta struct {
			Version int    `json:"version"`
			Cluster string `json:"cluster_id"`
		}
		if err := json.Unmarshal(raw, &meta); err != nil {
			return fmt.Errorf("%w: %s: %w", ErrForeign, metaFile, err)
		}
		if meta.Version == 0 || meta.Cluster == "" {
			return fmt.Errorf("%w: %s specifies no version or cluster", ErrForeign, metaFile)
		}
		return nil
	}
	if !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		// An interrupted first start leaves at most these: meta.json is written first.
		if e.Name() != lockFile && !strings.HasPrefix(e.Name(), metaFile) {
			return fmt.Errorf("%w: it contains %s but no %s", ErrForeign, e.Name(), metaFile)
		}
	}
	return nil
}

func appendSynced(path string, data []byte) error {
	return stored.WriteFile(os.OpenFile, path, data, os.O_APPEND, 0o644)
}

// replaceSynced replaces a file atomically.
func replaceSynced(path string, data []byte) error {
	if err := stored.WriteFile(os.OpenFile, path+".tmp", data, os.O_TRUNC, 0o666); err != nil {
		return err
	}
	return os.Rename(path+".tmp", path)
}

func truncateSynced(path string, size int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Truncate(size), f.Sync(), f.Close())
}

func removeIfExists(path string) error {
	if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}
