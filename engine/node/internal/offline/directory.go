package offline

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/lib/stored"
	"anabranch.dev/state"
)

// Directory is the data directory of a stopped node, locked for inspection so that no node opens
// it. It never writes.
type Directory struct {
	Path     string
	Node     string
	Cluster  string
	Shards   int
	Reserved int // of the shards; see [state.Sharding]
	Groups   int
	Clock    core.Clock
	Replicas []Replica // in the order of groups
	// Elsewhere are the groups that live on other nodes.
	Elsewhere []int
	// Fingerprint is that of the pseudonym key.
	Fingerprint string
	Incarnation uint64
	// Known is set if the identity is readable. Otherwise only Path and Replicas are set.
	Known bool

	lock *os.File
}

// Replica is a replica's directory.
type Replica struct {
	Group int
	ID    string // "" if the identity doesn't tell
	Dir   string
	Made  bool // its files were there when the node ran last
}

// Open locks a directory for inspection. It calls fault for each problem with the
// identity and for each stray file. An error, such as [datadir.ErrInUse] or [datadir.ErrForeign], means that
// the directory can't be inspected.
func Open(path string, fault func(place string, err error)) (*Directory, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	o := &Directory{Path: path}
	if !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == datadir.IdentityFile || isGroupDir(e.Name()) }) {
		return nil, fmt.Errorf("%w: %s contains neither %s nor a group directory",
			datadir.ErrForeign, path, datadir.IdentityFile)
	}
	if err := o.lockDirectory(); err != nil {
		return nil, err
	}
	id, err := o.readIdentity()
	if err != nil {
		fault(datadir.IdentityFile, err)
	} else {
		o.setIdentity(id)
		for _, what := range id.ListContradictions() {
			fault(datadir.IdentityFile, errors.New(what))
		}
	}
	for _, e := range entries {
		o.inspectEntry(e.Name(), fault)
	}
	return o, nil
}

// Close unlocks the directory.
func (o *Directory) Close() error {
	if o.lock == nil {
		return nil
	}
	return o.lock.Close()
}

// GroupOf returns a shard's initial group. For later moves see [core.ReadPlacements].
func (o *Directory) GroupOf(s state.Shard) int {
	return state.Sharding{Shards: o.Shards, Reserved: o.Reserved}.FirstGroup(s, o.Groups)
}

// RecordedDamage returns the damage that an earlier run found in the replica, or nil.
func (r *Replica) RecordedDamage() error { return group.ReadDamageNote(r.Dir) }

// lockDirectory takes the lock. Without a lock file, no process has the directory open.
func (o *Directory) lockDirectory() error {
	lock, err := os.OpenFile(filepath.Join(o.Path, datadir.LockFile), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = fmt.Errorf("%w: %s", datadir.ErrInUse, o.Path)
		}
		return errors.Join(err, lock.Close())
	}
	o.lock = lock
	return nil
}

// readIdentity reads node.json, which must be in canonical form.
func (o *Directory) readIdentity() (*datadir.Identity, error) {
	b, err := os.ReadFile(filepath.Join(o.Path, datadir.IdentityFile))
	if err != nil {
		return nil, err
	}
	id, err := datadir.ParseIdentity(b)
	if err != nil {
		return nil, err
	}
	if o, err := stored.ParseObject(b); err != nil {
		return nil, err
	} else if err := o.VerifyText(b); err != nil {
		return nil, err
	}
	return &id, nil
}

func (o *Directory) setIdentity(id *datadir.Identity) {
	o.Known = true
	o.Node, o.Cluster, o.Shards, o.Groups, o.Clock = id.Node, id.Cluster, id.Shards, id.Groups, core.Clock(id.Clock)
	o.Fingerprint, o.Incarnation, o.Reserved = id.Fingerprint, id.Incarnation, id.Sharding().Reserved
	replicas := id.Replicas
	if id.Stage != datadir.StageFormed && id.Snapshot != "" { // it will be a founder
		for g := range id.Groups {
			replicas = append(replicas, datadir.ReplicaRecord{Generation: datadir.FoundingGeneration, Vacant: id.Unseeded&(1<<g) != 0})
		}
	}
	for g, r := range replicas {
		if r.Vacant {
			o.Elsewhere = append(o.Elsewhere, g)
			continue
		}
		o.Replicas = append(o.Replicas, Replica{Group: g, ID: datadir.ReplicaID(id.Node, r.Generation), Made: r.Made,
			Dir: datadir.GroupDirIn(o.Path, g)})
	}
}

const groupPrefix = "group-"

func isGroupDir(name string) bool {
	_, err := strconv.ParseUint(strings.TrimPrefix(name, groupPrefix), 10, 16)
	return strings.HasPrefix(name, groupPrefix) && err == nil
}

// inspectEntry reports an entry of the directory that does not belong there. Without a
// readable identity it takes every group directory for a replica.
func (o *Directory) inspectEntry(name string, fault func(place string, err error)) {
	switch {
	case slices.Contains([]string{datadir.LockFile, datadir.IdentityFile, datadir.IdentityFile + ".partial", datadir.QuarantineDir}, name):
	case !isGroupDir(name):
		fault(name, errors.New("unexpected file or directory"))
	default:
		g, _ := strconv.Atoi(strings.TrimPrefix(name, groupPrefix)) // isGroupDir has parsed it
		if slices.ContainsFunc(o.Replicas, func(r Replica) bool { return r.Group == g }) || slices.Contains(o.Elsewhere, g) {
			return // the node deletes what is left of a replica that has moved away
		}
		if o.Known {
			fault(name, fmt.Errorf("the node has no replica of group %d", g))
			return
		}
		o.Replicas = append(o.Replicas, Replica{Group: g, Dir: filepath.Join(o.Path, name), Made: true})
	}
}
