package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/testing/faultdisk"
)

// directory is the node's data directory, locked for this process, and the [identity] stored
// in it. A change of the identity becomes visible only after it is on disk.
type directory struct {
	path string
	lock *os.File

	mu sync.Mutex // guards id, which is replaced as a whole
	id identity
}

// Errors of opening a data directory.
var (
	// ErrInUse means that another process has the directory open.
	ErrInUse = errors.New("data directory is in use by another process")
	// ErrForeign means that the directory holds other files, or another node's.
	ErrForeign = errors.New("data directory is another's")
)

const (
	lockFile      = "lock"
	identityFile  = "node.json"
	quarantineDir = "quarantine"
)

// openDirectory locks the data directory, creating it if need be.
func openDirectory(cfg *Config) (*directory, error) {
	if err := raftlog.MakeDir(cfg.Dir); err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(cfg.Dir, lockFile), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	d := &directory{path: cfg.Dir, lock: lock}
	if err := d.lockAndLoad(cfg); err != nil {
		return nil, errors.Join(err, d.close())
	}
	return d, nil
}

func (d *directory) lockAndLoad(cfg *Config) error {
	if err := syscall.Flock(int(d.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return fmt.Errorf("%w: %s", ErrInUse, d.path)
		}
		return fmt.Errorf("data directory %s: lock: %w", d.path, err)
	}
	if err := d.loadIdentity(cfg.newIdentity()); err != nil {
		return err
	}
	if err := cfg.checkSharding(d.id.ClusterID); err != nil {
		return fmt.Errorf("data directory %s: %w", d.path, err)
	}
	return nil
}

// loadIdentity reads the identity and checks it against want. In an empty directory it writes
// want.
func (d *directory) loadIdentity(want identity) error {
	path := filepath.Join(d.path, identityFile)
	b, err := faultdisk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err := d.checkEmpty(); err != nil {
			return err
		}
		d.id = want
		return writeIdentity(path, want)
	}
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	if d.id, err = parseIdentity(b); err != nil {
		return fmt.Errorf("data directory %s: %w", path, err)
	}
	if err := d.checkIdentity(want); err != nil || d.id.Fingerprint == want.Fingerprint {
		return err
	}
	// The key was rotated. Customers stored under the new version can't be erased without it,
	// so the old key is refused from now on.
	return d.updateIdentity(func(id *identity) error { id.Fingerprint = want.Fingerprint; return nil })
}

func (d *directory) checkEmpty() error {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	for _, e := range entries {
		if name := e.Name(); name != lockFile && name != identityFile+".partial" {
			return fmt.Errorf("%w: %s holds %s and no %s; name an empty or new directory", ErrForeign, d.path, name, identityFile)
		}
	}
	return nil
}

// checkIdentity reports every fixed setting that differs from want.
func (d *directory) checkIdentity(want identity) error {
	if d.id.Stage == stageRemoved {
		return fmt.Errorf("%w: %s: node %s may not come back with what it held; empty the directory and have it added as a new node", ErrRemoved, d.path, d.id.Node)
	}
	var differs []string
	check := func(what string, has, asked any) {
		if has != asked {
			differs = append(differs, fmt.Sprintf("%s is %v, not %v", what, has, asked))
		}
	}
	check("cluster", d.id.Cluster, want.Cluster)
	check("node", d.id.Node, want.Node)
	check("shards", d.id.Shards, want.Shards)
	check("groups", d.id.Groups, want.Groups)
	check("clock", d.id.Clock, want.Clock)
	if !strings.HasPrefix(want.Fingerprint, d.id.Fingerprint+"+") {
		check("pseudonym key's fingerprint", d.id.Fingerprint, want.Fingerprint)
	}
	if len(d.id.Members) > 1 {
		// Replicas that disagree about it compute different watermarks.
		check("lateness", d.id.Lateness, want.Lateness)
	}
	if len(differs) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s: %s", ErrForeign, d.path, strings.Join(differs, "; "))
}

// identity returns the current identity. Its slices are shared and must not be modified.
func (d *directory) identity() identity {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.id
}

// updateIdentity has fn edit a copy of the identity and stores it, unless fn fails. fn runs
// under the directory's lock.
func (d *directory) updateIdentity(fn func(id *identity) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := d.id.clone()
	if err := fn(&next); err != nil {
		return err
	}
	if err := writeIdentity(filepath.Join(d.path, identityFile), next); err != nil {
		return err
	}
	d.id = next
	return nil
}

// writeIdentity replaces the file atomically.
func writeIdentity(path string, id identity) error {
	text, err := identityEncoding.Write(id, id.unknownFields)
	if err != nil {
		return err
	}
	partial := path + ".partial"
	f, err := faultdisk.Create(partial)
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	_, err = f.Write(text.MarshalIndent())
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("data directory %s: %w", partial, err)
	}
	if err := errors.Join(faultdisk.Rename(partial, path), raftlog.SyncDir(filepath.Dir(path))); err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	return nil
}

func (d *directory) groupDir(group int) string {
	return filepath.Join(d.path, fmt.Sprintf("group-%d", group))
}

func (d *directory) close() error { return d.lock.Close() }

// isAlone reports whether this node is the whole cluster.
func (d *directory) isAlone() bool { return len(d.identity().Members) == 1 }

// layout returns which nodes hold each group, or nil if all do. It must not be modified.
func (d *directory) layout() *layout.Layout {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.id.Layout
}

// wantsReplica reports whether a node belongs in a group. A leaving one does until a layout has replaced it.
func (d *directory) wantsReplica(node string, group int) bool {
	id := d.identity()
	m := id.findMember(node)
	if m == nil || id.Layout == nil {
		return m != nil && m.State != memberLeaving
	}
	return id.Layout.Wants(node, group)
}

// isLeaving reports whether this node is being removed, or has been.
func (d *directory) isLeaving() bool {
	id := d.identity()
	m := id.findMember(id.Node)
	return m == nil || m.State == memberLeaving
}

// mayLead reports whether a node may be given leaderships.
func (d *directory) mayLead(node string) bool {
	id := d.identity()
	m := id.findMember(node)
	return m != nil && m.State != memberDraining && m.State != memberLeaving
}

// admitsPeer reports whether a node may talk to this one: any node before a cluster is formed,
// only members afterwards.
func (d *directory) admitsPeer(node string) bool {
	id := d.identity()
	return id.Stage == stageNew || id.Stage == stageForming || id.findMember(node) != nil
}

func (d *directory) wasMember(node string) bool { return slices.Contains(d.identity().Gone, node) }

// incarnation returns the incarnation of this node's data, or 0 if it has none yet.
func (d *directory) incarnation() uint64 {
	id := d.identity()
	return id.lineage().incarnation
}
