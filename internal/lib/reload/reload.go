// Package reload keeps what was parsed from files that are replaced while a node runs, such as
// certificates and tokens.
//
// It compares contents, so it notices a write in place, a rename and a swapped symbolic link alike.
// Files that are missing, faulty or still being written never replace good ones. The package starts no
// goroutine: the owner says when to look.
//
// Start at [Open].
package reload

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// quietPeriod is how long a file must have been left alone. A list that is written up to the end of
// one of its entries looks whole, so only time tells that no more is coming.
const quietPeriod = time.Second

// Value is the last good content of some files. It is safe for concurrent use.
type Value[T any] struct {
	setting string
	paths   []string
	parse   func(texts [][]byte) (T, error)
	log     *slog.Logger
	current atomic.Pointer[T]

	mu    sync.Mutex // guards what follows; held while reading and parsing
	texts [][]byte   // of current
	fault error      // why the files are not in use, or nil
}

// Open reads files that belong together. setting names them in errors and in the log. parse gets their
// contents in the order of paths, one call at a time, and whatever it accepts is put to use.
func Open[T any](setting string, paths []string, parse func(texts [][]byte) (T, error), log *slog.Logger) (*Value[T], error) {
	v := &Value[T]{setting: setting, paths: paths, parse: parse, log: log}
	texts, err := v.readFiles()
	if err == nil {
		err = v.adoptLocked(texts)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	return v, nil
}

// Current returns the value without touching the disk.
func (v *Value[T]) Current() T { return *v.current.Load() }

// Refresh reads the files again. It logs each change, and each fault once.
func (v *Value[T]) Refresh() {
	v.mu.Lock()
	defer v.mu.Unlock()
	err := v.refreshLocked()
	if err != nil && (v.fault == nil || v.fault.Error() != err.Error()) {
		v.log.Error("changed files are invalid: the previous contents stay in use", "setting", v.setting, "err", err)
	}
	v.fault = err
}

// Check refreshes, and says why the files are not in use, if so. A nil Value has no files, and so no fault.
func (v *Value[T]) Check() error {
	if v == nil {
		return nil
	}
	v.Refresh()
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.fault != nil {
		return fmt.Errorf("%s: %w", v.setting, v.fault)
	}
	return nil
}

func (v *Value[T]) refreshLocked() error {
	if slices.ContainsFunc(v.paths, isPipe) {
		return nil // a second read would wait for a writer
	}
	texts, err := v.readFiles()
	if err != nil {
		return err
	}
	if slices.EqualFunc(texts, v.texts, bytes.Equal) {
		return nil
	}
	// The times are checked after the read, so that they tell of a write during it.
	if slices.ContainsFunc(v.paths, isBeingWritten) {
		return v.fault // nothing is mended yet
	}
	if err := v.adoptLocked(texts); err != nil {
		return err
	}
	v.log.Info("files reloaded", "setting", v.setting)
	return nil
}

func (v *Value[T]) readFiles() (texts [][]byte, err error) {
	for _, path := range v.paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		texts = append(texts, text)
	}
	return texts, nil
}

func (v *Value[T]) adoptLocked(texts [][]byte) error {
	parsed, err := v.parse(texts)
	if err != nil {
		return err
	}
	v.texts = texts
	v.current.Store(&parsed)
	return nil
}

func isPipe(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

// isBeingWritten also holds for a file that has gone since it was read. A time far in the future comes
// from another machine's clock, and must not hold up the change.
func isBeingWritten(path string) bool {
	info, err := os.Stat(path)
	return err != nil || time.Since(info.ModTime()).Abs() < quietPeriod
}
