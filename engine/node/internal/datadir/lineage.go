package datadir

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
)

// Lineage says which incarnation of the cluster a node's data belong to, so that data from
// before and after a restore are never mixed. A new directory has none and adopts that of the
// cluster it joins. A restored one has it from the start.
type Lineage struct {
	Incarnation uint64 // 0: none
	Snapshot    string
}

// Lineage returns the lineage of the node's data, which is zero while it has none.
func (id *Identity) Lineage() Lineage {
	if id.Stage != StageFormed && id.Snapshot == "" {
		return Lineage{}
	}
	return Lineage{id.Incarnation, id.Snapshot}
}

// String completes the sentence "the node is ...".
func (l Lineage) String() string {
	switch {
	case l.Incarnation == 0:
		return "new"
	case l.Snapshot == "":
		return fmt.Sprintf("in incarnation %d", l.Incarnation)
	}
	return fmt.Sprintf("in incarnation %d, restored from snapshot %.12s", l.Incarnation, l.Snapshot)
}

// Each incarnation has a new cluster id. From feature.ClusterOrigin on the id has the form ORIGIN-SUFFIX.
// All incarnations share the origin, which tells their data in Kafka from that of other clusters
// with the same name.
const originBytes = 13 // of 26 random characters: 65 bits

// newClusterID returns a random id for a cluster formed at level. It keeps origin, if there is
// one.
func newClusterID(origin string, level uint64) string {
	id := rand.Text()
	switch {
	case level < feature.ClusterOrigin:
		return id
	case origin == "":
		origin = id[:originBytes]
	}
	return origin + "-" + id[originBytes:]
}

// recoveredClusterID derives the id of a recovered cluster, so that each survivor computes the
// same one on its own.
func recoveredClusterID(before string, incarnation uint64, nodes []string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%d\n%s", before, incarnation, strings.Join(nodes, "\n")))
	suffix := strings.ToUpper(hex.EncodeToString(sum[:13]))
	if origin, _, ok := strings.Cut(before, "-"); ok {
		return origin + "-" + suffix[originBytes:]
	}
	return suffix
}

// Origin returns the cluster's origin, or "" if it was formed below feature.ClusterOrigin: older builds
// must still find its data in Kafka.
func (id *Identity) Origin() string {
	origin, _, ok := strings.Cut(id.ClusterID, "-")
	if !ok || id.Level < feature.ClusterOrigin {
		return ""
	}
	return origin
}

// RestoreOrigin records a snapshot's origin in a new identity. The rest of the cluster id is
// chosen when the cluster is formed.
func (id *Identity) RestoreOrigin(origin string) {
	if origin != "" {
		id.ClusterID, id.Level = origin, feature.ClusterOrigin
	}
}

// NextIncarnation returns this node's identity in a cluster that consists of the survivors.
// Its incarnation is the next one, or atLeast if that is higher.
func (id *Identity) NextIncarnation(survivors []string, atLeast uint64) Identity {
	next := id.clone()
	next.Incarnation = max(id.Incarnation+1, atLeast)
	next.Snapshot = ""
	next.Members = slices.DeleteFunc(next.Members, func(m Member) bool { return !slices.Contains(survivors, m.ID) })
	next.Version, next.Gone, next.Founders = 0, nil, nil // the list of members begins anew
	agreed := MemberIDs(next.Members)
	if id.Layout != nil {
		next.Layout = id.Layout.KeepOnly(survivors)
		agreed = append(agreed, fmt.Sprint(next.Layout.Groups)) // survivors that know different layouts refuse each other
	}
	next.ClusterID = recoveredClusterID(id.ClusterID, next.Incarnation, agreed)
	for i := range next.Members {
		next.Members[i].State = "" // cancel joins, drains and removals
	}
	next.Stage, next.Replicas = StageForming, nil
	next.MarkFormed(id.Groups)
	return next
}
