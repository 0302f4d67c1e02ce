package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/topology/retail/ordering"
)

// sizingRun is the state of one cluster of [Sizing].
type sizingRun struct {
	*kafkaRun
	sizing   *SizingConfig
	size     *ClusterSize
	servers  *servers
	tags     *tagLoad
	produced int64 // records of all input topics
	reserved int   // shards
	terms    int64 // summed over the groups
}

// measureCluster runs all phases, stops the cluster and reads its files.
func (r *sizingRun) measureCluster(ctx context.Context) error {
	if err := r.withServers(ctx, r.sizing.Binary, r.size.Groups, r.measurePhases); err != nil {
		return err
	}
	missing := int64(min(len(r.size.Nodes), 3) * r.size.Customers)
	for i := range r.size.Nodes {
		n := &r.size.Nodes[i]
		if err := n.measureFiles(ctx, r.dir, r.size.Groups, r.reserved); err != nil {
			return err
		}
		missing -= n.Customers
		if _, err := fmt.Fprintf(r.progress, "%s holds %d customers in %d bytes of rows\n", n.ID, n.Customers, n.RowBytes); err != nil {
			return err
		}
	}
	r.report.Checks.Lost += max(0, missing)
	r.report.Checks.Doubled += max(0, -missing)
	return nil
}

func (r *sizingRun) measurePhases(ctx context.Context, s *servers) error {
	r.servers = s
	for i, n := range s.all {
		r.size.Nodes[i].ID = n.id
	}
	if err := r.loadFixtures(ctx); err != nil {
		return err
	}
	if _, err := r.measureGrowth(ctx, 1); err != nil {
		return err
	}
	var waited float64
	for _, p := range r.listPhases() {
		toOrders, err := r.measurePhase(ctx, p)
		if err != nil {
			return fmt.Errorf("phase %q: %w", p.what, err)
		}
		waited += toOrders
	}
	r.size.CommitsPerOrder = 1 + waited/float64(r.sizing.Events)
	for i, n := range s.all {
		r.size.Nodes[i].RSSMiB = rssMiB(n.Cmd.Process.Pid)
	}
	checks, err := r.topics.checkDecisions(ctx, r.sizing.Events, oneRecord, r.cfg.tamper)
	r.report.Checks.add(checks)
	return errors.Join(err, r.checkCustomers(ctx))
}

// measurePhase also returns how many messages to orders waited for a later commit.
func (r *sizingRun) measurePhase(ctx context.Context, p sizingPhase) (toOrders float64, err error) {
	before, err := r.sampleNodes(ctx)
	if err != nil {
		return 0, err
	}
	began, terms := time.Now(), r.terms
	if err := p.produce(ctx, p.count); err != nil {
		return 0, err
	}
	if err := r.awaitApplied(ctx, r.produced, true); err != nil {
		return 0, err
	}
	count := float64(p.count)
	cost := PhaseCost{What: p.what, Count: p.count, PerSecond: round3(count / time.Since(began).Seconds()), Load: loadAverage()}
	after, err := r.awaitRest(ctx, min(max(time.Since(began)/5, minRestWindow), maxRestWindow))
	if err != nil {
		return 0, err
	}
	for i := range after.cpu {
		cost.CPU = append(cost.CPU, round3(toMicros(after.cpu[i]-before.cpu[i])/count))
	}
	cost.LaneMessages = round3((after.lanes - before.lanes) / count)
	r.size.Elections += r.terms - terms
	if cost.Bytes, err = r.measureGrowth(ctx, p.count); err != nil {
		return 0, err
	}
	r.size.Phases, r.report.Events = append(r.size.Phases, cost), r.report.Events+int64(p.count)
	_, err = fmt.Fprintf(r.progress, "cluster of %d: %s: %.0f/s at load %.1f, µs by node %.0f\n", len(cost.CPU), p.what, cost.PerSecond, cost.Load, cost.CPU)
	return after.toOrders - before.toOrders, err
}

const (
	minRestWindow = 200 * time.Millisecond // in which the samples themselves cost little
	maxRestWindow = 10 * time.Second       // longer than the time between two writes of a store
)

// awaitRest returns the last sample after which the nodes together used less than half a processor for a window.
// So the compactions and the indexing that a phase leaves behind count for it, and don't delay the next.
func (r *sizingRun) awaitRest(ctx context.Context, window time.Duration) (clusterSample, error) {
	last, err := r.sampleNodes(ctx)
	for err == nil {
		if !wait.Sleep(ctx, window) {
			return last, ctx.Err()
		}
		var next clusterSample
		if next, err = r.sampleNodes(ctx); err == nil && next.sumCPU()-last.sumCPU() < next.at.Sub(last.at)/2 {
			return last, nil
		}
		last = next
	}
	return last, err
}

// measureGrowth stops a single node to read its files, and starts it again. Larger clusters run on.
func (r *sizingRun) measureGrowth(ctx context.Context, events int) (*UnitBytes, error) {
	if len(r.size.Nodes) > 1 {
		return nil, nil
	}
	n, size, before := r.servers.all[0], &r.size.Nodes[0], r.size.Nodes[0]
	if err := n.stop(); err != nil {
		return nil, err
	}
	if err := errors.Join(size.measureFiles(ctx, r.dir, r.size.Groups, r.reserved), r.servers.startNode(n)); err != nil {
		return nil, err
	}
	return size.growthSince(before, events), errors.Join(n.awaitReady(ctx), r.awaitApplied(ctx, r.produced, true))
}

// clusterSample holds the counters of all nodes at one time.
type clusterSample struct {
	at              time.Time
	cpu             []time.Duration
	lanes, toOrders float64 // messages that waited for a later commit
}

func (s *clusterSample) sumCPU() (sum time.Duration) {
	for _, cpu := range s.cpu {
		sum += cpu
	}
	return sum
}

func (r *sizingRun) sampleNodes(ctx context.Context) (s clusterSample, err error) {
	const lanes = "anabranch_lane_messages_total" // absent until a message has waited
	for _, n := range r.servers.all {
		var text string
		if err := n.awaitGet(ctx, "metrics", &text); err != nil {
			return s, err
		}
		all, _, allErr := sumSamples(text, lanes, "")
		toOrders, _, ordersErr := sumSamples(text, lanes, `stage="`+ordering.StageAllocation+`"`)
		cpu, cpuErr := subprocess.CPUTime(n.Cmd.Process.Pid)
		if err := errors.Join(allErr, ordersErr, cpuErr); err != nil {
			return s, err
		}
		s = clusterSample{time.Now(), append(s.cpu, cpu), s.lanes + all, s.toOrders + toOrders}
	}
	return s, nil
}

// awaitApplied waits until so many input records are applied and, with drain, all that follows from them.
func (r *sizingRun) awaitApplied(ctx context.Context, records int64, drain bool) error {
	if err := r.producer.Flush(ctx); err != nil {
		return err
	}
	most, grown := int64(0), time.Now()
	for {
		applied, pending, err := r.readProgress(ctx)
		if err != nil || applied >= records && (pending == 0 || !drain) {
			return err
		}
		if applied > most {
			most, grown = applied, time.Now()
		} else if time.Since(grown) > r.cfg.idleTimeout {
			return fmt.Errorf("no progress for %v: %d of %d records applied, %d messages and records pending", r.cfg.idleTimeout, applied, records, pending)
		}
		// A status costs the nodes processor time, so ask seldom while much is left.
		if !wait.Sleep(ctx, min(time.Second, 50*time.Millisecond+time.Duration(records-applied)*50*time.Microsecond)) {
			return ctx.Err()
		}
	}
}

// readProgress asks every node, because each knows only the groups that it holds.
func (r *sizingRun) readProgress(ctx context.Context) (applied int64, pending int, err error) {
	next, terms := map[string]int64{}, map[int]int64{}
	for _, n := range r.servers.all {
		var status clusterapi.ClusterBody
		if err := n.awaitGet(ctx, "v1/cluster", &status); err != nil {
			return 0, 0, err
		}
		for _, in := range status.Inputs {
			if in.Bad > 0 {
				return 0, 0, fmt.Errorf("%d events of %s were dead-lettered", in.Bad, in.Name)
			}
			partition := fmt.Sprint(in.Name, "/", in.Partition)
			next[partition] = max(next[partition], in.Next)
		}
		for _, g := range status.Groups {
			pending += g.LaneMessages + g.OutboxRecords
			terms[g.Group] = max(terms[g.Group], int64(g.Term))
		}
		r.reserved = status.Reserved
	}
	r.terms = 0
	for _, term := range terms {
		r.terms += term
	}
	for _, offset := range next {
		applied += offset
	}
	return applied, pending, nil
}

// checkCustomers looks up a sample by their devices, on all nodes in turn. One who lacks an identifier counts as lost.
func (r *sizingRun) checkCustomers(ctx context.Context) error {
	var people population
	sample := r.sizing.Events / 100
	for i := range sample {
		var view struct{ Identifiers []any }
		who := hashInt(-1-i) % r.size.Customers
		all := people.identifiersOf(who)
		if err := r.servers.all[i%len(r.servers.all)].awaitGet(ctx, "v1/customers/"+all[1].Type+"/"+all[1].Value, &view); err != nil {
			return err
		}
		if len(view.Identifiers) != len(all) {
			r.report.Checks.Lost++
		}
	}
	return nil
}
