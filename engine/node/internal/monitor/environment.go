package monitor

import (
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/wait"
)

// Environment follows what others may change while the node runs: its tokens, certificates and memory limit. A status
// gets the last reading, and touches no file.
type Environment struct {
	cfg        *config.Config
	fileChecks []func() error

	unreadable []bool // by section of cfg.TLSFiles; owned by the caller of Refresh

	mu          sync.Mutex // guards what follows
	expiries    [][]expiry // by section
	fileFaults  []error
	memoryLimit int64 // 0: none
}

const refreshEvery = 3 * time.Second

// NewEnvironment returns an environment that knows nothing before [Environment.Refresh]. fileChecks add to those of cfg.
func NewEnvironment(cfg *config.Config, fileChecks ...func() error) *Environment {
	return &Environment{cfg: cfg, fileChecks: slices.Concat(cfg.FileChecks, fileChecks),
		unreadable: make([]bool, len(cfg.TLSFiles)), expiries: make([][]expiry, len(cfg.TLSFiles))}
}

// Run refreshes until ctx ends.
func (e *Environment) Run(ctx context.Context) {
	for wait.Sleep(ctx, refreshEvery) {
		e.Refresh()
	}
}

// Refresh reads everything again. Files that can't be used leave the last reading, since connections go on with
// what they had.
func (e *Environment) Refresh() {
	e.checkFiles()
	for i, files := range e.cfg.TLSFiles {
		list, err := readExpiries(files)
		if err == nil {
			e.storeExpiries(i, list)
		} else if !e.unreadable[i] {
			e.cfg.Log.Info("cannot read certificate expiry dates", "section", files.Section, "err", err)
		}
		e.unreadable[i] = err != nil
	}
	if e.cfg.MemoryLimit == nil {
		return
	}
	limit := e.cfg.MemoryLimit()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.memoryLimit = limit
}

func (e *Environment) storeExpiries(section int, list []expiry) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for i, before := range e.expiries[section] {
		list[i].noteRenewal(before)
	}
	e.expiries[section] = list
}

func (e *Environment) loadReading() (expiries []expiry, memoryLimit int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Concat(e.expiries...), e.memoryLimit
}
