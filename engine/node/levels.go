package node

import (
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
)

// Levels tells a decoder which feature levels a node's cluster has had.
type Levels struct {
	dir      *datadir.Directory
	replicas *replica.Set
}

// LevelsOf returns the levels of an open node.
func LevelsOf(n *Node) Levels { return Levels{dir: n.dir, replicas: n.replicas} }

// ReadHighest returns the highest feature level known to be in force. Unlike [Node.ReadLevel], it does not fall while a
// replica catches up, and it is known before a new cluster's groups have been raised.
func (l Levels) ReadHighest() int { return max(int(l.replicas.HighestLevel()), l.ReadFounding()) }

// ReadFounding returns the feature level at which the cluster was founded, or a lower one while that is unknown.
func (l Levels) ReadFounding() int {
	level := l.dir.Identity().Level
	for _, g := range l.replicas.All() { // after a restore, only the state has it
		level = max(level, g.FoundedAt())
	}
	return int(level)
}
