package node

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/stored"
)

// identity is the content of node.json: the node and cluster that a data directory belongs to,
// and the members as last known. The fields before Stage are fixed when the directory is
// created, except that the key may gain versions and a joining node adopts the cluster's
// incarnation.
type identity struct {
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

	Stage     stage           `json:"stage"`
	ClusterID string          `json:"cluster_id"` // made by the node that formed it
	Members   []member        `json:"members"`    // in the order of ids
	Replicas  []replicaRecord `json:"replicas"`   // this node's, by group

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

// stage is how far a node has got in joining a cluster.
type stage string

const (
	stageNew     stage = "new"     // knows no cluster yet
	stageForming stage = "forming" // has promised to be a member of one
	stageFormed  stage = "formed"
	stageRemoved stage = "removed" // final: the directory can't be used again
)

// member is a node of the cluster with its last known addresses.
type member struct {
	ID   string `json:"id" v:"id"`
	Peer string `json:"peer" v:"peer"`
	HTTP string `json:"http" v:"http"`
	// State is one of the states in memberstate.go.
	State string `json:"state,omitempty" v:"state"`
}

func memberIDs(members []member) (ids []string) {
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	return ids
}

// replicaRecord is what a node must remember of a replica even if the replica's files are
// lost.
type replicaRecord struct {
	// Generation is part of the replica's id. A replica that replaces a lost one gets a higher
	// generation, because it does not know the old one's votes and log. It stays when the
	// replica moves away.
	Generation uint64 `json:"generation"`
	// Made is set once its files exist. From then on, missing files are lost files.
	Made bool `json:"made"`
	// Vacant is set while the group lives on other nodes. Any files of it are left over.
	Vacant bool `json:"vacant,omitempty"`
	// Founders bootstrap the group with this replica, if they are not all who formed the cluster.
	Founders []string `json:"founders,omitempty"`
}

// foundingGeneration is the generation of the replicas that bootstrap a group.
const foundingGeneration = 1

// identityFormat is the version of the layout of a data directory.
const identityFormat = 5

// identityEncoding is the stored format of node.json. Released builds take an unknown field
// for damage, so a new field must stay empty and omitted as long as the feature level lets
// them run. A field that older builds must not ignore needs a new format and a migration.
var identityEncoding = stored.Format{VersionMember: "format", Version: identityFormat, First: 5, Rewritten: true, ChecksumOptional: true,
	ChecksumMember: "sum", Sum: func(o stored.Object) (any, error) {
		return fmt.Sprintf("%016x", xxh3.Hash(o.WithoutMember("sum").MarshalCompact())), nil
	}}

func (c *Config) newIdentity() identity {
	return identity{Format: identityFormat, Cluster: c.Cluster, Node: c.ID, Shards: c.Shards, Groups: c.Groups,
		Clock: c.Clock, Lateness: c.Lateness.String(), Fingerprint: c.Fingerprint, Incarnation: 1, Stage: stageNew}
}

func parseIdentity(text []byte) (id identity, err error) {
	id.unknownFields, err = identityEncoding.Read(text, &id)
	if errors.Is(err, stored.ErrDamaged) {
		err = fmt.Errorf("%w: %w", raftlog.ErrCorrupt, err)
	}
	return id, err
}

// clone copies the slices that an update may modify.
func (id identity) clone() identity {
	id.Members, id.Replicas = slices.Clone(id.Members), slices.Clone(id.Replicas)
	return id
}

func (id *identity) findMember(node string) *member {
	if i := slices.IndexFunc(id.Members, func(m member) bool { return m.ID == node }); i >= 0 {
		return &id.Members[i]
	}
	return nil
}

func (id *identity) founderIDs() []string {
	if id.Founders != nil {
		return id.Founders
	}
	return memberIDs(id.Members)
}

// markFormed completes a join. Groups without a replica record get a founding one, if the layout puts them here.
func (id *identity) markFormed(groups int) {
	if id.Stage == stageFormed {
		return
	}
	id.Stage = stageFormed
	for g := len(id.Replicas); g < groups; g++ {
		r := replicaRecord{Generation: foundingGeneration, Vacant: !id.Layout.Holds(id.Node, g)}
		if id.Layout != nil && !r.Vacant {
			r.Founders = id.Layout.Groups[g].Holders
		}
		id.Replicas = append(id.Replicas, r)
	}
	id.Unseeded = 0
}

// isNewerLayout reports whether l would replace the layout that this node knows.
func (id *identity) isNewerLayout(l *layout.Layout) bool {
	return l != nil && len(l.Groups) == id.Groups && (id.Layout == nil || l.Version > id.Layout.Version)
}

// foundingLevel returns the feature level to form a cluster at, with 0 for the first. Restored
// nodes keep the level they were restored with.
func (id *identity) foundingLevel(knows uint64) uint64 {
	if id.Snapshot != "" {
		return id.Level
	}
	if knows <= core.FirstLevel {
		return 0
	}
	return knows
}

// memberList returns the members in the form that the first group stores.
func (id *identity) memberList() *core.Members {
	m := &core.Members{ClusterID: id.ClusterID, Version: id.Version, Gone: slices.Clone(id.Gone), Layout: id.Layout.Clone()}
	for _, one := range id.Members {
		m.List = append(m.List, core.Member{ID: one.ID, Peer: one.Peer, HTTP: one.HTTP, State: one.State})
	}
	return m
}

// setMembers adopts a newer list. Known members keep their addresses, because the list has
// only those from the time of the change.
func (id *identity) setMembers(m *core.Members) {
	if id.Founders == nil {
		id.Founders = memberIDs(id.Members)
	}
	var next []member
	for _, one := range m.List {
		to := member{ID: one.ID, Peer: one.Peer, HTTP: one.HTTP, State: one.State}
		if old := id.findMember(one.ID); old != nil {
			to.Peer, to.HTTP = old.Peer, old.HTTP
		}
		next = append(next, to)
	}
	id.Members, id.Gone, id.Version = next, slices.Clone(m.Gone), m.Version
	if id.findMember(id.Node) == nil {
		id.Stage = stageRemoved
	}
}

func (id *identity) describeMembers() (list []string) {
	for _, m := range id.Members {
		if m.State != "" {
			m.ID += " (" + m.State + ")"
		}
		list = append(list, m.ID)
	}
	return list
}
