package archiver

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
)

// reports keeps what the other members last said.
type reports struct {
	peers          *roster.Peers
	transport      *rpc.Transport
	pace           *pace
	buildOwnReport func() *report

	mu     sync.Mutex // guards others
	others []*report  // of those that answered
}

func (r *reports) fetchAll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	members := r.peers.ListFreshFirst()
	answers := make([]*report, len(members))
	var calls sync.WaitGroup
	for i, m := range members {
		if r.peers.ViewOf(m.ID).IsFresh() {
			calls.Go(func() { answers[i] = r.fetchReport(ctx, m.ID) })
		}
	}
	calls.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.others = slices.DeleteFunc(answers, func(a *report) bool { return a == nil })
}

// fetchReport returns nil for a node that does not answer. The prober reports that.
func (r *reports) fetchReport(ctx context.Context, node string) *report {
	answer, err := rpc.CallNode[report](ctx, r.transport, node, callArchive, &rpc.Empty{})
	switch {
	case rpc.IsUnknownRequest(err):
		return &report{Node: node}
	case err != nil:
		return nil
	case answer.URL != "":
		r.pace.markPeerBusy(time.Duration(answer.IdleFor))
	}
	return answer
}

// listAll returns the reports with this node's own, sorted by node.
func (r *reports) listAll() []*report {
	all := []*report{r.buildOwnReport()}
	r.mu.Lock()
	defer r.mu.Unlock()
	all = append(all, r.others...)
	slices.SortFunc(all, func(a, b *report) int { return cmp.Compare(a.Node, b.Node) })
	return all
}

// mergeGroups returns one report for each group that has any. It is of the replica that has seen the archive
// furthest and, among those, has waited longest. Its First is the lowest of any replica.
func mergeGroups(all []*report) []groupReport {
	var replicas, merged []groupReport
	for _, r := range all {
		replicas = append(replicas, r.Groups...)
	}
	slices.SortFunc(replicas, func(a, b groupReport) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(b.Archived, a.Archived), cmp.Compare(b.Lag, a.Lag))
	})
	for _, g := range replicas {
		if len(merged) == 0 || merged[len(merged)-1].Group != g.Group {
			merged = append(merged, g)
		}
		best := &merged[len(merged)-1]
		best.First = min(best.First, g.First)
	}
	return merged
}

// isInCharge reports whether a node takes snapshots and prunes. The first group's leader does. If that has no
// archive or fails at it, so does the first node that is sound. Two at once do no harm.
func isInCharge(node string, all []*report) bool {
	leadsFirstGroup := func(r *report) bool { return len(r.Groups) > 0 && r.Groups[0].Group == 0 && r.Groups[0].Leads }
	isSound := func(r *report) bool { return r.URL != "" && !r.IsFailing }
	isUnsound := func(r *report) bool { return !isSound(r) }
	if i := slices.IndexFunc(all, leadsFirstGroup); i >= 0 && (all[i].Node == node || isSound(all[i])) {
		return all[i].Node == node
	}
	if !slices.ContainsFunc(all, isUnsound) {
		return false // The group is electing a leader.
	}
	first := slices.IndexFunc(all, isSound)
	return first < 0 || all[first].Node == node
}
