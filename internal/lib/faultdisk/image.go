//go:build faults

package faultdisk

import (
	"errors"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Loss says what a crash does to unsynced data.
type Loss string

// Kinds of loss.
const (
	Nothing Loss = "nothing is lost" // the process was killed, the machine was not
	All     Loss = "all is lost that was not synced"
	Rest    Loss = "a prefix of the changes of names is kept, and of each file's sectors"
	Some    Loss = "any of it is lost"
)

// Losses lists all kinds.
var Losses = []Loss{Nothing, All, Rest, Some}

// lossPicker decides which unsynced changes survive.
type lossPicker struct {
	loss Loss
	rng  *rand.Rand
}

// pickPrefix returns how many of n changes survive, counted from the oldest.
func (c lossPicker) pickPrefix(n int) int {
	switch c.loss {
	case Nothing:
		return n
	case All:
		return 0
	}
	return c.rng.IntN(n + 1)
}

// keepsChange reports whether change i survives.
func (c lossPicker) keepsChange(i, prefix int) bool {
	if c.loss == Some {
		return c.rng.IntN(2) == 0
	}
	return i < prefix
}

// Image writes to a new directory what a power loss would leave now.
func (d *Disk) Image(to string, loss Loss, seed uint64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.imageLocked(to, loss, seed)
}

func (d *Disk) imageLocked(to string, loss Loss, seed uint64) error {
	c := lossPicker{loss, rand.New(rand.NewPCG(seed, 0))}
	views := map[*inode]map[string]*inode{}
	view := func(dir *inode) map[string]*inode {
		if views[dir] == nil {
			views[dir] = maps.Clone(dir.durable)
		}
		return views[dir]
	}
	prefix := c.pickPrefix(len(d.pending))
	for i, change := range d.pending {
		if c.keepsChange(i, prefix) {
			change.applyTo(view)
		}
	}
	return d.writeDir(d.top, to, c, view, map[*inode]string{})
}

// writeDir writes a directory of the image, preserving hard links.
func (d *Disk) writeDir(dir *inode, to string, c lossPicker, view func(*inode) map[string]*inode, done map[*inode]string) error {
	if err := os.Mkdir(to, 0o755); err != nil {
		return err
	}
	entries := view(dir)
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		n, path := entries[name], filepath.Join(to, name)
		var err error
		switch {
		case n.dir:
			err = d.writeDir(n, path, c, view, done)
		case done[n] != "":
			err = os.Link(done[n], path)
		default:
			err = n.writeFile(path, c)
			done[n] = path
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writeFile writes a file of the image.
func (n *inode) writeFile(to string, c lossPicker) error {
	info, err := os.Stat(n.backing)
	if err != nil {
		return err
	}
	if n.isDurable(info.Size()) && strings.HasSuffix(to, ".sst") { // tables are immutable
		return os.Link(n.backing, to)
	}
	b, err := os.ReadFile(n.backing)
	if err != nil {
		return err
	}
	size := n.size
	if c.loss == Nothing || c.loss != All && c.rng.IntN(2) == 0 {
		size = max(size, int64(len(b)))
	}
	dirty := slices.Sorted(maps.Keys(n.unsynced))
	prefix := c.pickPrefix(len(dirty))
	for i, at := range dirty {
		if c.keepsChange(i, prefix) {
			size = max(size, min(int64(len(b)), (at+1)*sector))
		} else {
			restoreSector(b, at, n.unsynced[at])
		}
	}
	if c.loss != Nothing {
		for at, was := range n.lost {
			restoreSector(b, at, was)
		}
	}
	for at, was := range n.deferred {
		restoreSector(b, at, was)
	}
	return os.WriteFile(to, b[:min(size, int64(len(b)))], 0o644)
}

func restoreSector(b []byte, at int64, was []byte) {
	place := sectorAt(b, at)
	clear(place)
	copy(place, was)
}

// CutPower replaces the directory with its image. Every later access blocks; the caller must exit.
func (d *Disk) CutPower(loss Loss, seed uint64) error {
	d.mu.Lock() // never unlocked
	after := d.root + ".after"
	if err := d.imageLocked(after, loss, seed); err != nil {
		return err
	}
	return errors.Join(os.Rename(d.root, d.root+".before"), os.Rename(after, d.root), os.RemoveAll(d.root+".before"), os.RemoveAll(d.shadow))
}
