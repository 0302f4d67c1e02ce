package cluster

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"anabranch.dev/engine/fitness"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// LinkProber probes this node's links to the other members and to the Kafka brokers, and records the results in
// [roster.Links]. A member responds with the report of its own links.
//
// Each link has its own goroutine, so that a silent link does not delay the probes of another. The hellos of the
// [Prober] can't serve here, because each round of hellos waits for the slowest member.
type LinkProber struct {
	cfg       *config.Config
	dir       *datadir.Directory
	changes   *wait.Notifier
	replicas  *replica.Set
	links     *roster.Links
	transport *rpc.Transport
}

// NewLinkProber returns the link prober of a node. Nothing runs before [LinkProber.Run].
func NewLinkProber(
	cfg *config.Config, dir *datadir.Directory, changes *wait.Notifier, replicas *replica.Set, links *roster.Links,
	transport *rpc.Transport,
) *LinkProber {
	return &LinkProber{cfg: cfg, dir: dir, changes: changes, replicas: replicas, links: links, transport: transport}
}

const (
	linkProbeEvery = time.Duration(fitness.ProbeEvery) * time.Microsecond
	// brokerProbeTimeout leaves time for a new connection with TLS and SASL.
	brokerProbeTimeout = 2 * time.Second
	// paddingBytes is more than an Ethernet packet holds, so that a link with a wrong MTU counts as broken.
	paddingBytes = 2000
)

// Run probes until ctx ends. It begins once the cluster has several members, and all of them understand the probes.
func (lp *LinkProber) Run(ctx context.Context) error {
	for {
		change := lp.changes.NextChange()
		if !lp.dir.IsAlone() && lp.replicas.HighestLevel() >= feature.LinkReports {
			break
		}
		if !wait.SleepOrWake(ctx, linkProbeEvery, change) {
			return nil
		}
	}
	lp.links.BeginTracking()
	if lp.cfg.NewBrokerProbe == nil {
		probeEach(ctx, lp.listPeers, lp.probePeer)
		return nil
	}
	probe, err := lp.cfg.NewBrokerProbe()
	if err != nil {
		return fmt.Errorf("probe kafka: %w", err)
	}
	defer probe.Close()
	var brokers sync.WaitGroup
	defer brokers.Wait()
	brokers.Go(func() { lp.probeBrokers(ctx, probe) })
	probeEach(ctx, lp.listPeers, lp.probePeer)
	return nil
}

// probeEach runs one probe loop for each listed target until ctx ends. While list fails, the loops continue.
func probeEach[T comparable](ctx context.Context, list func(context.Context) ([]T, error), loop func(context.Context, T)) {
	var loops sync.WaitGroup
	defer loops.Wait()
	running := map[T]context.CancelFunc{}
	for more := true; more; more = wait.Sleep(ctx, roster.ProbeEvery) {
		targets, err := list(ctx)
		if err != nil {
			continue // the probes fail too, which is all that the reports need
		}
		for target, stop := range running {
			if !slices.Contains(targets, target) {
				stop()
				delete(running, target)
			}
		}
		for _, target := range targets {
			if running[target] == nil {
				loopCtx, stop := context.WithCancel(ctx)
				running[target] = stop
				loops.Go(func() { loop(loopCtx, target) })
			}
		}
	}
}

// repeatProbe starts a probe every linkProbeEvery, or as soon as the previous probe has ended, until ctx ends.
func repeatProbe(ctx context.Context, timeout time.Duration, probe func(context.Context)) {
	for {
		start := time.Now()
		bounded, cancel := context.WithTimeout(ctx, timeout)
		probe(bounded)
		cancel()
		if ctx.Err() != nil || !wait.Sleep(ctx, linkProbeEvery-time.Since(start)) {
			return
		}
	}
}

func (lp *LinkProber) listPeers(context.Context) ([]string, error) {
	nodes := datadir.MemberIDs(lp.dir.Identity().Members)
	return slices.DeleteFunc(nodes, func(node string) bool { return node == lp.cfg.ID }), nil
}

// probePeer probes a member until ctx ends. Only a padded probe proves that the link works. After a failure, one probe
// goes without padding, so that a leader with a wrong MTU still gets the reports that show a fitter node.
func (lp *LinkProber) probePeer(ctx context.Context, node string) {
	padded, isPadded := &linksRequest{Padding: make([]byte, paddingBytes)}, true
	repeatProbe(ctx, probeTimeout, func(ctx context.Context) {
		q, requestedAt := &linksRequest{}, time.Now()
		if isPadded {
			q = padded
		}
		a, err := rpc.CallNode[linksAnswer](ctx, lp.transport, node, callLinks, q)
		if err == nil { // the Prober logs a silent member
			lp.links.RecordReport(a.Report, requestedAt)
		}
		if err == nil && isPadded {
			lp.links.RecordPeer(node)
		}
		isPadded = err == nil || !isPadded
	})
}

// probeBrokers probes all brokers until ctx ends.
func (lp *LinkProber) probeBrokers(ctx context.Context, probe config.BrokerProbe) {
	list := func(ctx context.Context) ([]int32, error) {
		ctx, cancel := context.WithTimeout(ctx, brokerProbeTimeout)
		defer cancel()
		return probe.ListBrokers(ctx)
	}
	probeEach(ctx, list, func(ctx context.Context, id int32) {
		broker := strconv.Itoa(int(id))
		repeatProbe(ctx, brokerProbeTimeout, func(ctx context.Context) {
			if probe.PingBroker(ctx, id) == nil { // the inputs log an outage
				lp.links.RecordBroker(broker)
			}
		})
	})
}

func (lp *LinkProber) serveLinks(_ context.Context, q *linksRequest) (*linksAnswer, error) {
	return &linksAnswer{Report: lp.links.BuildReport(), Padding: q.Padding}, nil
}

type linksRequest struct {
	Padding []byte `v:"padding"`
}

// linksAnswer returns the request's padding, so that one probe tests both directions.
type linksAnswer struct {
	Report  fitness.Report `v:"report"`
	Padding []byte         `v:"padding"`
}
