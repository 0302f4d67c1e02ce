package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/peer"
)

// membership admits and removes replicas, on the leader only. A node never has two replicas
// in the group, a replica votes only once it has caught up, and no removal leaves the group
// without a responsive majority.
//
// It needs no lock: each change names the configuration it is based on, and Raft refuses it
// if that is not the newest.
type membership struct {
	cfg           *Config
	configuration *configuration
	consensus     *consensus
	applied       *appliedIndex
}

// Reasons for refusing a change of members.
var (
	ErrNoQuorum   = errors.New("too few reachable replicas would remain for a quorum")
	ErrSuperseded = errors.New("replica was replaced by a newer one")
)

// Admission says how far a replica is in joining the group.
type Admission string

// Steps of an admission.
const (
	AdmitAdded      Admission = "added"
	AdmitCatchingUp Admission = "catching_up"
	AdmitVoter      Admission = "voter"
)

const (
	admitLag       = 2000            // entries that a replica may be behind when it is promoted
	changeTimeout  = 2 * time.Second // how long a change waits for the one before
	fillingSilence = time.Minute     // after which a new replica counts as dead; a restart takes less
)

// AdmitReplica takes the next step in admitting a replica that has applied the log up to an index.
// The caller repeats it until the replica votes.
//
// Older replicas of the same node are removed first: a node that comes back under a new id
// has lost what the old one had promised.
func (m *membership) AdmitReplica(ctx context.Context, replica string, applied uint64) (Admission, error) {
	base, err := m.baseConfiguration()
	if err != nil {
		return "", err
	}
	suffrage, member := raft.Nonvoter, false
	for _, s := range base.servers {
		switch id := string(s.ID); {
		case id == replica:
			suffrage, member = s.Suffrage, true
		case peer.NodeOf(id) == peer.NodeOf(replica):
			if replicaGeneration(id) > replicaGeneration(replica) {
				return "", fmt.Errorf("admit %s: %w: %s", replica, ErrSuperseded, id)
			}
			if err := m.RemoveReplica(ctx, id); err != nil {
				return "", err
			}
		}
	}
	if base, err = m.baseConfiguration(); err != nil {
		return "", err
	}
	id, address := raft.ServerID(replica), raft.ServerAddress(replica)
	switch {
	case !member:
		return AdmitAdded, m.applyChange(ctx, "add "+replica, func() raft.IndexFuture {
			return m.consensus.raft.AddNonvoter(id, address, base.index, changeTimeout)
		})
	case suffrage == raft.Voter:
		return AdmitVoter, nil
	case applied < base.index: // Raft refuses its vote to a candidate that it does not know as a voter
		return AdmitCatchingUp, nil
	case applied+admitLag < m.consensus.CommitIndex():
		return AdmitCatchingUp, nil
	}
	return AdmitVoter, m.applyChange(ctx, "promote "+replica, func() raft.IndexFuture {
		return m.consensus.raft.AddVoter(id, address, base.index, changeTimeout)
	})
}

// RemoveReplica removes a replica from the group, unless too few responsive voters would be left.
func (m *membership) RemoveReplica(ctx context.Context, replica string) error {
	base, err := m.baseConfiguration()
	if err != nil {
		return err
	}
	member, voters, alive := false, 0, 0
	for _, s := range base.servers {
		switch id := string(s.ID); {
		case id == replica:
			member = true
		case s.Suffrage == raft.Voter:
			voters++
			if id == m.cfg.Replica || m.consensus.streams.answeredWithin(id, m.cfg.Timeout) {
				alive++
			}
		}
	}
	switch {
	case !member:
		return nil
	case alive <= voters/2:
		return fmt.Errorf("remove %s: %w: %d of %d", replica, ErrNoQuorum, alive, voters)
	}
	return m.applyChange(ctx, "remove "+replica, func() raft.IndexFuture {
		return m.consensus.raft.RemoveServer(raft.ServerID(replica), base.index, changeTimeout)
	})
}

// isFillingReplica reports whether this replica leads, and another that does not vote yet answers it. That one is
// getting a snapshot or the log after it, and would have to begin again if that log were deleted.
func (m *membership) isFillingReplica() bool {
	base, err := m.baseConfiguration()
	return err == nil && slices.ContainsFunc(base.servers, func(s raft.Server) bool {
		return s.Suffrage == raft.Nonvoter && m.consensus.streams.answeredWithin(string(s.ID), fillingSilence)
	})
}

func (m *membership) baseConfiguration() (*serverList, error) {
	base := m.configuration.latest.Load()
	if !m.consensus.isRunning() || !m.consensus.isLeader() || base == nil {
		return nil, ErrNotLeader
	}
	return base, nil
}

// applyChange proposes a change and waits until it is applied here. It may still take effect
// after ctx has ended.
func (m *membership) applyChange(ctx context.Context, what string, propose func() raft.IndexFuture) error {
	var f raft.IndexFuture
	err := m.consensus.awaitTask(ctx, func() error {
		f = propose()
		return f.Error()
	})
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	m.cfg.Log.Info("group changed", "change", what)
	return m.applied.waitFor(ctx, f.Index())
}

// replicaGeneration returns the number at the end of a replica's id, or 0.
func replicaGeneration(replica string) uint64 {
	n, err := strconv.ParseUint(replica[strings.LastIndexByte(replica, '.')+1:], 10, 64)
	if err != nil {
		return 0
	}
	return n
}
