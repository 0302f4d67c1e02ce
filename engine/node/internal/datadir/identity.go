package datadir

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/stored"
)

// Identity is the content of node.json: the node and cluster that a data directory belongs to,
// and the members as last known. The fields before Stage are fixed when the directory is
// created, except that the key may gain versions and a joining node adopts the cluster's
// incarnation.
type Identity struct {
	Format      int    `json:"format"`
	Cluster     string `json:"cluster"`
	Node        string `json:"node"`
	Shards      int    `json:"shards"`
	Groups      int    `json:"groups"`
	Clock       string `json:"clock"`
	Lateness    string `json:"lateness"`
	Fingerprint string `json:"fingerprint"`
	Incarnation uint64 `json:"incarnation"`
	// Snapshot that the directory was restored from, by its checksum.
	Snapshot string `json:"snapshot,omitempty"`

	Stage     Stage           `json:"stage"`
	ClusterID string          `json:"cluster_id"` // made by the node that formed it
	Members   []Member        `json:"members"`    // in the order of ids
	Replicas  []ReplicaRecord `json:"replicas"`   // this node's, by group

	Version  uint64   `json:"version,omitempty"`  // of the list of members: changes since the cluster was formed
	Gone     []string `json:"gone,omitempty"`     // ids of removed members, the latest last
	Founders []string `json:"founders,omitempty"` // who formed the cluster, if the list has changed since
	// Level is the feature level that the cluster was formed at, if it was not the
	// first.
	Level uint64 `json:"level,omitempty"`
	// Layout says which nodes hold each group, as last known; nil: all do. It is never modified.
	Layout *layout.Layout `json:"layout,omitempty"`
	// Unseeded has a bit for each group whose state a restore has not given this node.
	Unseeded uint64 `json:"unseeded,omitempty"`

	unknownFields stored.Object // added by a later build; preserved
}

// Stage is how far a node has got in joining a cluster.
type Stage string

// The stages, in the order in which a node passes through them.
const (
	StageNew     Stage = "new"     // knows no cluster yet
	StageForming Stage = "forming" // has promised to be a member of one
	StageFormed  Stage = "formed"
	StageRemoved Stage = "removed" // final: the directory can't be used again
)

// identityFormat is the version of the layout of a data directory.
const identityFormat = 5

// identityEncoding is the stored format of node.json. Released builds take an unknown field
// for damage, so a new field must stay empty and omitted as long as the feature level lets
// them run. A field that older builds must not ignore needs a new format and a migration.
var identityEncoding = stored.Format{VersionMember: "format", Version: identityFormat, First: 5, Rewritten: true, ChecksumOptional: true,
	ChecksumMember: "sum", Sum: func(o stored.Object) (any, error) {
		return fmt.Sprintf("%016x", xxh3.Hash(o.WithoutMember("sum").MarshalCompact())), nil
	}}

// NewIdentity returns the identity of an empty directory, which knows no cluster yet.
func NewIdentity(c *config.Config) Identity {
	return Identity{Format: identityFormat, Cluster: c.Cluster, Node: c.ID, Shards: c.Shards, Groups: c.Groups,
		Clock: c.Clock, Lateness: c.Lateness.String(), Fingerprint: c.Fingerprint, Incarnation: 1, Stage: StageNew}
}

// ParseIdentity reads the text of node.json. Damage is reported as [raftlog.ErrCorrupt].
func ParseIdentity(text []byte) (id Identity, err error) {
	id.unknownFields, err = identityEncoding.Read(text, &id)
	if errors.Is(err, stored.ErrDamaged) {
		err = fmt.Errorf("%w: %w", raftlog.ErrCorrupt, err)
	}
	return id, err
}

// clone copies the slices that an update may modify.
func (id Identity) clone() Identity {
	id.Members, id.Replicas = slices.Clone(id.Members), slices.Clone(id.Replicas)
	return id
}

// MarkFormed completes a join. Groups without a replica record get a founding one, if the layout puts them here.
func (id *Identity) MarkFormed(groups int) {
	if id.Stage == StageFormed {
		return
	}
	id.Stage = StageFormed
	for g := len(id.Replicas); g < groups; g++ {
		r := ReplicaRecord{Generation: FoundingGeneration, Vacant: !id.Layout.Holds(id.Node, g)}
		if id.Layout != nil && !r.Vacant {
			r.Founders = id.Layout.Groups[g].Holders
		}
		id.Replicas = append(id.Replicas, r)
	}
	id.Unseeded = 0
}

// IsNewerLayout reports whether l would replace the layout that this node knows.
func (id *Identity) IsNewerLayout(l *layout.Layout) bool {
	return l != nil && len(l.Groups) == id.Groups && (id.Layout == nil || l.Version > id.Layout.Version)
}

// FoundingLevel returns the feature level to form a cluster at, with 0 for the first. Restored
// nodes keep the level they were restored with.
func (id *Identity) FoundingLevel(knows uint64) uint64 {
	if id.Snapshot != "" {
		return id.Level
	}
	if knows <= core.FirstLevel {
		return 0
	}
	return knows
}

// ListContradictions describes everything that is invalid in an identity.
func (id *Identity) ListContradictions() (list []string) {
	check := func(good bool, format string, args ...any) {
		if !good {
			list = append(list, fmt.Sprintf(format, args...))
		}
	}
	check(id.Cluster != "" && id.Node != "", "the cluster name or node id is missing")
	check(id.Shards > 0 && id.Groups > 0 && id.Groups <= id.Sharding().MaxGroups(), "%d shards in %d groups", id.Shards, id.Groups)
	check(id.Clock == string(core.ClockWall) || id.Clock == string(core.ClockReplay), "clock %q", id.Clock)
	_, err := time.ParseDuration(id.Lateness)
	check(err == nil, "lateness %q", id.Lateness)
	check(id.Incarnation > 0, "incarnation 0")
	check(slices.Contains([]Stage{StageNew, StageForming, StageFormed, StageRemoved}, id.Stage), "stage %q", id.Stage)
	if id.Stage != StageFormed {
		return list
	}
	check(id.ClusterID != "", "the cluster id is missing")
	check(id.FindMember(id.Node) != nil, "node %s is missing from its own member list", id.Node)
	check(len(id.Replicas) == id.Groups, "%d replicas in %d groups", len(id.Replicas), id.Groups)
	check(slices.IsSortedFunc(id.Members, func(a, b Member) int { return strings.Compare(a.ID, b.ID) }),
		"members are not sorted")
	for g, r := range id.Replicas {
		check(r.Generation > 0, "replica of group %d has generation 0", g)
	}
	return list
}

// CheckFixed reports every fixed setting that differs from want, and a node that was removed. The
// error names path as the directory.
func (id *Identity) CheckFixed(path string, want Identity) error {
	if id.Stage == StageRemoved {
		return fmt.Errorf("%w: %s: node %s cannot rejoin with its old data; "+
			"empty the directory and add the node again with 'anabranch cluster add'", ErrRemoved, path, id.Node)
	}
	var differs []string
	check := func(what string, has, asked any) {
		if has != asked {
			differs = append(differs, fmt.Sprintf("%s is %v, not %v", what, has, asked))
		}
	}
	check("cluster", id.Cluster, want.Cluster)
	check("node", id.Node, want.Node)
	check("shards", id.Shards, want.Shards)
	check("groups", id.Groups, want.Groups)
	check("clock", id.Clock, want.Clock)
	if !strings.HasPrefix(want.Fingerprint, id.Fingerprint+"+") {
		check("pseudonym key's fingerprint", id.Fingerprint, want.Fingerprint)
	}
	if len(id.Members) > 1 {
		// Replicas that disagree about it compute different watermarks.
		check("lateness", id.Lateness, want.Lateness)
	}
	if len(differs) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s: %s", ErrForeign, path, strings.Join(differs, "; "))
}
