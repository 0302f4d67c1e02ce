package node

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
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/stored"
	"anabranch.dev/state"
)

// Offline is the data directory of a stopped node, locked for inspection so that no node opens
// it. It never writes.
type Offline struct {
	Path     string
	Node     string
	Cluster  string
	Shards   int
	Reserved int // of the shards; see [state.Sharding]
	Groups   int
	Clock    core.Clock
	Replicas []OfflineReplica // in the order of groups
	// Elsewhere are the groups that live on other nodes.
	Elsewhere []int
	// Fingerprint is that of the pseudonym key.
	Fingerprint string
	Incarnation uint64
	// Known is set if the identity is readable. Otherwise only Path and Replicas are set.
	Known bool

	lock *os.File
}

// OfflineReplica is a replica's directory.
type OfflineReplica struct {
	Group int
	ID    string // "" if the identity doesn't tell
	Dir   string
	Made  bool // its files were there when the node ran last
}

// OpenOffline locks a directory for inspection. It calls fault for each problem with the
// identity and for each stray file. An error, such as [ErrInUse] or [ErrForeign], means that
// the directory can't be inspected.
func OpenOffline(path string, fault func(place string, err error)) (*Offline, error) {
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	o := &Offline{Path: path}
	if !slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == identityFile || isGroupDir(e.Name()) }) {
		return nil, fmt.Errorf("%w: %s holds neither %s nor a group", ErrForeign, path, identityFile)
	}
	if err := o.lockDirectory(); err != nil {
		return nil, err
	}
	id, err := o.readIdentity()
	if err != nil {
		fault(identityFile, err)
	} else {
		o.setIdentity(id)
		for _, what := range id.listContradictions() {
			fault(identityFile, errors.New(what))
		}
	}
	for _, e := range entries {
		o.inspectEntry(e.Name(), fault)
	}
	return o, nil
}

// Close unlocks the directory.
func (o *Offline) Close() error {
	if o.lock == nil {
		return nil
	}
	return o.lock.Close()
}

// GroupOf returns a shard's initial group. For later moves see [core.ReadPlacements].
func (o *Offline) GroupOf(s state.Shard) int {
	return state.Sharding{Shards: o.Shards, Reserved: o.Reserved}.FirstGroup(s, o.Groups)
}

// RecordedDamage returns the damage that an earlier run found in the replica, or nil.
func (r *OfflineReplica) RecordedDamage() error { return group.ReadDamageNote(r.Dir) }

// lockDirectory takes the lock. Without a lock file, no process has the directory open.
func (o *Offline) lockDirectory() error {
	lock, err := os.OpenFile(filepath.Join(o.Path, lockFile), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("data directory %w", err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		if errors.Is(err, syscall.EWOULDBLOCK) {
			err = fmt.Errorf("%w: %s", ErrInUse, o.Path)
		}
		return errors.Join(err, lock.Close())
	}
	o.lock = lock
	return nil
}

// readIdentity reads node.json, which must be in canonical form.
func (o *Offline) readIdentity() (*identity, error) {
	b, err := os.ReadFile(filepath.Join(o.Path, identityFile))
	if err != nil {
		return nil, err
	}
	id, err := parseIdentity(b)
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

func (o *Offline) setIdentity(id *identity) {
	o.Known = true
	o.Node, o.Cluster, o.Shards, o.Groups, o.Clock = id.Node, id.Cluster, id.Shards, id.Groups, core.Clock(id.Clock)
	o.Fingerprint, o.Incarnation, o.Reserved = id.Fingerprint, id.Incarnation, id.sharding().Reserved
	replicas := id.Replicas
	if id.Stage != stageFormed && id.Snapshot != "" { // it will be a founder
		for g := range id.Groups {
			replicas = append(replicas, replicaRecord{Generation: foundingGeneration, Vacant: id.Unseeded&(1<<g) != 0})
		}
	}
	for g, r := range replicas {
		if r.Vacant {
			o.Elsewhere = append(o.Elsewhere, g)
			continue
		}
		o.Replicas = append(o.Replicas, OfflineReplica{Group: g, ID: replicaID(id.Node, r.Generation), Made: r.Made,
			Dir: (&directory{path: o.Path}).groupDir(g)})
	}
}

// listContradictions describes everything that is invalid in an identity.
func (id *identity) listContradictions() (list []string) {
	check := func(good bool, format string, args ...any) {
		if !good {
			list = append(list, fmt.Sprintf(format, args...))
		}
	}
	check(id.Cluster != "" && id.Node != "", "it names no cluster or no node")
	check(id.Shards > 0 && id.Groups > 0 && id.Groups <= id.sharding().MaxGroups(), "%d shards in %d groups", id.Shards, id.Groups)
	check(id.Clock == string(core.ClockWall) || id.Clock == string(core.ClockReplay), "clock %q", id.Clock)
	_, err := time.ParseDuration(id.Lateness)
	check(err == nil, "lateness %q", id.Lateness)
	check(id.Incarnation > 0, "incarnation 0")
	check(slices.Contains([]stage{stageNew, stageForming, stageFormed, stageRemoved}, id.Stage), "stage %q", id.Stage)
	if id.Stage != stageFormed {
		return list
	}
	check(id.ClusterID != "", "it is formed and names no cluster id")
	check(id.findMember(id.Node) != nil, "it is formed and node %s is no member", id.Node)
	check(len(id.Replicas) == id.Groups, "%d replicas in %d groups", len(id.Replicas), id.Groups)
	check(slices.IsSortedFunc(id.Members, func(a, b member) int { return strings.Compare(a.ID, b.ID) }), "members are not in order")
	for g, r := range id.Replicas {
		check(r.Generation > 0, "replica of group %d has generation 0", g)
	}
	return list
}

const groupPrefix = "group-"

func isGroupDir(name string) bool {
	_, err := strconv.ParseUint(strings.TrimPrefix(name, groupPrefix), 10, 16)
	return strings.HasPrefix(name, groupPrefix) && err == nil
}

// inspectEntry reports an entry of the directory that does not belong there. Without a
// readable identity it takes every group directory for a replica.
func (o *Offline) inspectEntry(name string, fault func(place string, err error)) {
	switch {
	case slices.Contains([]string{lockFile, identityFile, identityFile + ".partial", quarantineDir}, name):
	case !isGroupDir(name):
		fault(name, errors.New("it does not belong here"))
	default:
		g, _ := strconv.Atoi(strings.TrimPrefix(name, groupPrefix)) // isGroupDir has parsed it
		if slices.ContainsFunc(o.Replicas, func(r OfflineReplica) bool { return r.Group == g }) || slices.Contains(o.Elsewhere, g) {
			return // the node deletes what is left of a replica that has moved away
		}
		if o.Known {
			fault(name, fmt.Errorf("the node has no replica of group %d", g))
			return
		}
		o.Replicas = append(o.Replicas, OfflineReplica{Group: g, Dir: filepath.Join(o.Path, name), Made: true})
	}
}
