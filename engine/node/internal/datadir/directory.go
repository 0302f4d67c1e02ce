package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// Directory is the node's data directory, locked for this process, and the [Identity] stored
// in it. A change of the identity becomes visible only after it is on disk.
type Directory struct {
	path string
	lock *os.File

	mu sync.Mutex // guards id, which is replaced as a whole
	id Identity
}

// Errors of opening a data directory.
var (
	// ErrInUse means that another process has the directory open.
	ErrInUse = errors.New("data directory is in use by another process")
	// ErrForeign means that the directory holds other files, or another node's.
	ErrForeign = errors.New("data directory does not match this node")
	// ErrRemoved means that the node is no longer a member of the cluster.
	ErrRemoved = errors.New("node was removed from the cluster")
)

// The entries of a data directory, beside the folders of the groups.
const (
	LockFile      = "lock"
	IdentityFile  = "node.json"
	QuarantineDir = "quarantine"
)

// Open locks the data directory, creating it if need be.
func Open(cfg *config.Config) (*Directory, error) {
	if err := raftlog.MakeDir(cfg.Dir); err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(cfg.Dir, LockFile), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	d := &Directory{path: cfg.Dir, lock: lock}
	if err := d.lockAndLoad(cfg); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func (d *Directory) lockAndLoad(cfg *config.Config) error {
	if err := syscall.Flock(int(d.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return fmt.Errorf("%w: %s", ErrInUse, d.path)
		}
		return fmt.Errorf("data directory %s: lock: %w", d.path, err)
	}
	if err := d.loadIdentity(NewIdentity(cfg)); err != nil {
		return err
	}
	if err := CheckSharding(cfg, d.id.ClusterID); err != nil {
		return fmt.Errorf("data directory %s: %w", d.path, err)
	}
	return nil
}

// loadIdentity reads the identity and checks it against want. In an empty directory it writes
// want.
func (d *Directory) loadIdentity(want Identity) error {
	path := filepath.Join(d.path, IdentityFile)
	b, err := faultdisk.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err := d.checkEmpty(); err != nil {
			return err
		}
		d.id = want
		return WriteIdentity(path, want)
	}
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	if d.id, err = ParseIdentity(b); err != nil {
		return fmt.Errorf("data directory %s: %w", path, err)
	}
	if err := d.id.CheckFixed(d.path, want); err != nil || d.id.Fingerprint == want.Fingerprint {
		return err
	}
	// The key was rotated. Customers stored under the new version can't be erased without it,
	// so the old key is refused from now on.
	return d.UpdateIdentity(func(id *Identity) error { id.Fingerprint = want.Fingerprint; return nil })
}

func (d *Directory) checkEmpty() error {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	for _, e := range entries {
		if name := e.Name(); name != LockFile && name != IdentityFile+".partial" {
			return fmt.Errorf("%w: %s contains %s but no %s; specify an empty or new directory",
				ErrForeign, d.path, name, IdentityFile)
		}
	}
	return nil
}

// Identity returns the current identity. Its slices are shared and must not be modified.
func (d *Directory) Identity() Identity {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.id
}

// UpdateIdentity has fn edit a copy of the identity and stores it, unless fn fails. fn runs
// under the directory's lock.
func (d *Directory) UpdateIdentity(fn func(id *Identity) error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := d.id.clone()
	if err := fn(&next); err != nil {
		return err
	}
	if err := WriteIdentity(filepath.Join(d.path, IdentityFile), next); err != nil {
		return err
	}
	d.id = next
	return nil
}

// WriteIdentity replaces the file atomically.
func WriteIdentity(path string, id Identity) error {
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
	if err := errors.Join(faultdisk.Rename(partial, path), faultdisk.SyncDir(filepath.Dir(path))); err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	return nil
}

// GroupDirIn returns the folder of a group's replica in the data directory at path.
func GroupDirIn(path string, group int) string {
	return filepath.Join(path, fmt.Sprintf("group-%d", group))
}

// GroupDir returns the folder of a group's replica, which need not exist.
func (d *Directory) GroupDir(group int) string { return GroupDirIn(d.path, group) }

// Path returns where the directory is.
func (d *Directory) Path() string { return d.path }

// Close unlocks the directory.
func (d *Directory) Close() error { return d.lock.Close() }

// IsAlone reports whether this node is the whole cluster.
func (d *Directory) IsAlone() bool { return len(d.Identity().Members) == 1 }

// Layout returns which nodes hold each group, or nil if all do. It must not be modified.
func (d *Directory) Layout() *layout.Layout {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.id.Layout
}

// WantsReplica reports whether a node belongs in a group. A leaving one does until a layout has replaced it.
func (d *Directory) WantsReplica(node string, group int) bool {
	id := d.Identity()
	m := id.FindMember(node)
	if m == nil || id.Layout == nil {
		return m != nil && m.State != MemberLeaving
	}
	return id.Layout.Wants(node, group)
}

// IsLeaving reports whether this node is being removed, or has been.
func (d *Directory) IsLeaving() bool {
	id := d.Identity()
	m := id.FindMember(id.Node)
	return m == nil || m.State == MemberLeaving
}

// MayLead reports whether a node may be given leaderships.
func (d *Directory) MayLead(node string) bool {
	id := d.Identity()
	m := id.FindMember(node)
	return m != nil && m.State != MemberDraining && m.State != MemberLeaving
}

// AdmitsPeer reports whether a node may talk to this one: any node before a cluster is formed,
// only members afterwards.
func (d *Directory) AdmitsPeer(node string) bool {
	id := d.Identity()
	return id.Stage == StageNew || id.Stage == StageForming || id.FindMember(node) != nil
}

// WasMember reports whether a node is among the removed ones that are remembered.
func (d *Directory) WasMember(node string) bool { return slices.Contains(d.Identity().Gone, node) }

// Incarnation returns the incarnation of this node's data, or 0 if it has none yet.
func (d *Directory) Incarnation() uint64 {
	id := d.Identity()
	return id.Lineage().Incarnation
}
