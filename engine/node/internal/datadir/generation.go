package datadir

import (
	"fmt"
	"strings"
	"time"
)

// ReplicaRecord is what a node must remember of a replica even if the replica's files are
// lost.
type ReplicaRecord struct {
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

// FoundingGeneration is the generation of the replicas that bootstrap a group.
const FoundingGeneration = 1

// UnusedGeneration returns a generation that a wiped node can't have had before: the Unix time
// in milliseconds. Other nodes count up from 1.
func UnusedGeneration(now time.Time) uint64 {
	return uint64(max(now.UnixMilli(), FoundingGeneration+1))
}

// ReplicaID returns the name by which a group knows a node's replica of some generation.
func ReplicaID(node string, generation uint64) string { return fmt.Sprintf("%s.%d", node, generation) }

// GenerationOf returns the generation in a replica id, or 0 if it has none.
func GenerationOf(replica string) (generation uint64) {
	if _, err := fmt.Sscanf(replica[strings.LastIndexByte(replica, '.')+1:], "%d", &generation); err != nil {
		return 0
	}
	return generation
}
