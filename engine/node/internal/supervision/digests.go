package supervision

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/state"
)

// DigestChecker detects replicas that have diverged, by comparing state digests with the other
// voters. It only ever stops this node's own replica. If no digest has a majority it also marks
// the slot as disputed, so that the files are not replaced.
type DigestChecker struct {
	replicas  *replica.Set
	transport *rpc.Transport

	differSince []time.Time // by group: start of an inconclusive verdict; used by CompareAll's goroutine
}

// NewDigestChecker returns a checker that has found no difference.
func NewDigestChecker(replicas *replica.Set, transport *rpc.Transport) *DigestChecker {
	return &DigestChecker{replicas: replicas, transport: transport,
		differSince: make([]time.Time, len(replicas.Slots()))}
}

const (
	digestTimeout = 2 * time.Second
	// maxInconclusive is how long digests may differ while too few voters answer for a verdict.
	maxInconclusive = 15 * time.Second
)

// CompareAll compares each voting replica of this node with the others of its group. Only one goroutine may call it.
func (dc *DigestChecker) CompareAll(ctx context.Context) {
	for _, s := range dc.replicas.Slots() {
		if g := s.Group(); g != nil && g.Err() == nil && g.IsVoter() {
			dc.compareReplica(ctx, s, g)
		}
	}
}

func (dc *DigestChecker) compareReplica(ctx context.Context, s *replica.Slot, g *group.Group) {
	own := s.ReplicaID()
	sums := map[string]map[uint64]state.Digest{own: {}}
	for _, d := range g.Digests() {
		sums[own][d.Index] = d.Sum
	}
	members, _ := g.Members()
	voters := 0
	var others []string
	for _, m := range members {
		if m.Voter {
			voters++
			if m.Replica != own {
				others = append(others, m.Replica)
			}
		}
	}
	if len(others) == 0 {
		return
	}
	dc.fetchDigests(ctx, s.GroupID(), others, sums)
	v := judgeDigests(own, sums, voters)
	switch v.kind {
	case agreed:
		dc.differSince[s.GroupID()] = time.Time{}
		return
	case inconclusive:
		if dc.differSince[s.GroupID()].IsZero() {
			dc.differSince[s.GroupID()] = time.Now()
		}
		if time.Since(dc.differSince[s.GroupID()]) < maxInconclusive {
			return
		}
	}
	why := "the majority of voters has a different digest"
	if v.kind != minority {
		s.MarkDisputed()
		why = fmt.Sprintf("no majority of the %d voters agrees on a digest", voters)
	}
	g.MarkDamaged(fmt.Errorf("digest at entry %d differs from that of %s%s: %s", v.index, strings.Join(v.others, ", "), dc.describeDifference(ctx, s, g, v), why))
}

// verdict is the result of comparing digests.
type verdict struct {
	kind   verdictKind
	index  uint64
	others []string // replicas that have another digest there
}

type verdictKind int

const (
	agreed       verdictKind = iota // all agree, or this replica is in the majority
	minority                        // a majority agrees on another digest
	noMajority                      // all voters answered, and no digest has a majority
	inconclusive                    // digests differ, and not all voters answered
)

// judgeDigests compares the digests of replica own with the others'. sums is by replica and
// index. The newest conclusive index decides.
func judgeDigests(own string, sums map[string]map[uint64]state.Digest, voters int) verdict {
	best := verdict{kind: agreed}
	for _, index := range slices.Backward(slices.Sorted(maps.Keys(sums[own]))) {
		votes, heard := map[state.Digest]int{}, 0
		var others []string
		for _, replica := range slices.Sorted(maps.Keys(sums)) {
			sum, ok := sums[replica][index]
			if !ok {
				continue
			}
			heard++
			votes[sum]++
			if sum != sums[own][index] {
				others = append(others, replica)
			}
		}
		if len(others) == 0 {
			if heard > voters/2 {
				break // a majority agrees here, so older indexes don't matter
			}
			continue
		}
		switch most := slices.Max(slices.Collect(maps.Values(votes))); {
		case votes[sums[own][index]] > voters/2:
			if !slices.ContainsFunc(best.others, func(replica string) bool { return !slices.Contains(others, replica) }) {
				return verdict{kind: agreed} // those that differ later were already wrong here
			}
			return best
		case most > voters/2:
			return verdict{minority, index, others}
		case heard >= voters:
			return verdict{noMajority, index, others}
		case best.kind == agreed:
			best = verdict{inconclusive, index, others}
		}
	}
	return best
}

// fetchDigests adds the digests of other replicas to sums. It skips a node that does not
// answer or has a different replica by now.
func (dc *DigestChecker) fetchDigests(ctx context.Context, id int, replicas []string, sums map[string]map[uint64]state.Digest) {
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	var mu sync.Mutex // guards sums
	var wg sync.WaitGroup
	for _, replica := range replicas {
		wg.Go(func() {
			a, err := rpc.CallNode[digestsAnswer](ctx, dc.transport, peer.NodeOf(replica), callDigests, &digestsRequest{Group: uint64(id)})
			if err != nil || a.Replica != replica {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			sums[replica] = map[uint64]state.Digest{}
			for _, d := range a.Sums {
				sums[replica][d.Index] = state.Digest{Hi: d.Hi, Lo: d.Lo}
			}
		})
	}
	wg.Wait()
}

// describeDifference says which shards differ, or returns "" if the other replica no longer
// knows.
func (dc *DigestChecker) describeDifference(ctx context.Context, s *replica.Slot, g *group.Group, v verdict) string {
	var ours []state.ShardDigest
	for _, d := range g.Digests() {
		if d.Index == v.index {
			ours = d.Shards
		}
	}
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	a, err := rpc.CallNode[digestsAnswer](ctx, dc.transport, peer.NodeOf(v.others[0]), callDigests, &digestsRequest{Group: uint64(s.GroupID()), Index: v.index})
	if err != nil || a.Replica != v.others[0] {
		return ""
	}
	theirs := map[state.Shard]state.Digest{}
	for _, d := range a.Shards {
		theirs[state.Shard(d.Shard)] = state.Digest{Hi: d.Hi, Lo: d.Lo}
	}
	differs := map[state.Shard]bool{}
	for _, d := range ours {
		if d.Digest != theirs[d.Shard] {
			differs[d.Shard] = true
		}
		delete(theirs, d.Shard)
	}
	for shard := range theirs {
		differs[shard] = true
	}
	if len(differs) == 0 {
		return ""
	}
	return fmt.Sprintf(" in %d shards, first in shard %d", len(differs), slices.Min(slices.Collect(maps.Keys(differs))))
}

func (dc *DigestChecker) serveDigests(_ context.Context, q *digestsRequest) (*digestsAnswer, error) {
	g, err := dc.replicas.RequireGroup(q.Group, connectors.ErrUnavailable)
	if err != nil {
		return nil, err
	}
	a := &digestsAnswer{Replica: dc.replicas.Slots()[q.Group].ReplicaID()}
	for _, d := range g.Digests() {
		switch q.Index {
		case 0:
			a.Sums = append(a.Sums, digestSum{d.Index, d.Sum.Hi, d.Sum.Lo})
		case d.Index:
			for _, shard := range d.Shards {
				a.Shards = append(a.Shards, shardDigest{uint64(shard.Shard), shard.Digest.Hi, shard.Digest.Lo})
			}
		}
	}
	return a, nil
}

// digestsRequest asks for the sums of a group's last digests, or for the
// digests of all shards at one index.
type digestsRequest struct {
	Group uint64 `v:"group"`
	Index uint64 `v:"index"` // 0: the sums of all
}

type digestsAnswer struct {
	Replica string        `v:"replica"`
	Sums    []digestSum   `v:"sums"`
	Shards  []shardDigest `v:"shards"`
}

type digestSum struct {
	Index uint64 `v:"index"`
	Hi    uint64 `v:"hi"`
	Lo    uint64 `v:"lo"`
}

type shardDigest struct {
	Shard uint64 `v:"shard"`
	Hi    uint64 `v:"hi"`
	Lo    uint64 `v:"lo"`
}
