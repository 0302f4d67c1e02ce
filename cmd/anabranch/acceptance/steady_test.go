package acceptance

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology/retail"
)

// steady is a flow of orders that goes on whatever happens.
type steady struct {
	place func(ctx context.Context, id string) error
	stop  context.CancelFunc
	done  chan struct{}
	more  atomic.Int64 // orders to place at once, beside the flow

	mu     sync.Mutex // guards what follows
	placed map[string]time.Time
	err    error
}

// steadyStep is how often orders are placed. Each on its own would cost several times
// the work, on all nodes and the broker.
const steadyStep = 100 * time.Millisecond

// flow begins to place orders, so many a second. Until it has ended nothing
// else may be written with the shop.
func (s *shop) flow(perSecond int) *steady {
	again := s.flows
	s.flows++
	return flow(s.t, perSecond, func(ctx context.Context, id string) error {
		if again > 0 { // other orders than those of the flow before
			id = fmt.Sprint(again, "-", id)
		}
		_, err := s.queue(ctx, "sales", connectors.OutRecord{Key: []byte(id), Value: []byte(order(id, 1))})
		return err
	})
}

// flow has orders placed all the time, so many a second.
func flow(t *testing.T, perSecond int, place func(ctx context.Context, id string) error) *steady {
	ctx, stop := context.WithCancel(t.Context())
	f := &steady{place: place, stop: stop, done: make(chan struct{}), placed: map[string]time.Time{}}
	go func() {
		defer close(f.done)
		tick := time.NewTicker(steadyStep)
		defer tick.Stop()
		for began := time.Now(); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			due := int(time.Since(began).Seconds()*float64(perSecond)) + int(f.more.Load())
			for len(f.placed) < due && ctx.Err() == nil {
				if !f.next(t.Context(), fmt.Sprintf("o-%06d", len(f.placed))) {
					return
				}
			}
		}
	}()
	t.Cleanup(f.end)
	return f
}

func (f *steady) next(ctx context.Context, id string) bool {
	err := f.place(ctx, id)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.placed[id], f.err = time.Now(), err
	return err == nil
}

// end stops placing orders.
func (f *steady) end() {
	f.stop()
	<-f.done
}

// trial is a cluster that decides orders all the time while something is done
// to it.
type trial struct {
	*fleet
	t      *testing.T
	shop   *shop
	orders *steady
	log    *decisions
	gaps   *gaps
	topic  *tail
	sent   map[string]time.Time            // by order: its decision
	also   func(raw *connectors.RawRecord) // hears of every decision; may be nil
}

// snapshots makes nodes take them often.
const snapshots = "limits: {log: 1MiB}"

// newTrial starts a cluster on a broker of its own and so many orders a second.
func newTrial(t *testing.T, perSecond int, sections func(i int) string) *trial {
	t.Helper()
	return newTrialOf(t, perSecond, "", sections)
}

// newTrialOf is newTrial with settings for the cluster.
func newTrialOf(t *testing.T, perSecond int, settings string, sections func(i int) string) *trial {
	t.Helper()
	return newTrialOn(t, "", perSecond, settings, sections)
}

// newFaultyTrial is newTrialOf with nodes whose disks and clocks take orders.
func newFaultyTrial(t *testing.T, settings string) *trial {
	t.Helper()
	return newTrialOn(t, process.NewBuild(t, "faults"), 200, settings, func(int) string { return snapshots })
}

func newTrialOn(t *testing.T, faulty process.Build, perSecond int, settings string, sections func(i int) string) *trial {
	t.Helper()
	broker := startOwnKafka(t).address()
	r := &trial{t: t, fleet: newFleet(t, broker, newKey(t), settings, sections), shop: newShop(t, broker)}
	r.faulty = faulty
	t.Cleanup(r.explain)
	r.form()
	r.leader()
	r.shop.opening(1_000_000)
	r.begin(r.shop.flow(perSecond))
	return r
}

// newKey makes a pseudonym key.
func newKey(t *testing.T) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "people.key")
	if p := process.Start(t, "key", "create", path); p.AwaitExit() != 0 {
		t.Fatal(p.Output())
	}
	return path
}

// begin reads the decisions about orders that flow, until the first is there.
func (r *trial) begin(orders *steady) {
	r.t.Helper()
	r.orders, r.log, r.sent = orders, newDecisions(r.t), map[string]time.Time{}
	r.gaps = &gaps{log: r.log}
	r.topic = newTail(r.t, r.shop.broker, r.take, retail.DefaultTopics()[retail.TopicAllocations])
	r.decide(1)
}

// explain shows what the nodes said last, if the test has failed.
func (r *trial) explain() {
	for i, n := range r.nodes {
		if r.t.Failed() && n != nil {
			r.t.Logf("n%d:\n%s", i+1, tailOf(n.Output()))
		}
	}
}

// take takes a decision down.
func (r *trial) take(topic string, raw *connectors.RawRecord) {
	at := raw.Time.Wall()
	r.gaps.sent = append(r.gaps.sent, at)
	r.log.add(topic, raw)
	r.sent[r.log.list[len(r.log.list)-1].Order] = at
	if r.also != nil {
		r.also(raw)
	}
}

// delay is within what time the slowest of 100 orders that were placed in a
// span got their decision, from Kafka's point of view. It is 0 for a span that was too short to have an order.
func (r *trial) delay(from, to time.Time) time.Duration {
	r.orders.mu.Lock()
	defer r.orders.mu.Unlock()
	var list []time.Duration
	for id, at := range r.orders.placed {
		if sent, ok := r.sent[id]; ok && at.After(from) && at.Before(to) {
			list = append(list, sent.Sub(at))
		}
	}
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[len(list)*99/100].Round(time.Millisecond)
}

// decide waits for so many decisions from now on.
func (r *trial) decide(more int) {
	r.t.Helper()
	r.topic.toEnd()
	want := len(r.log.list) + more
	r.read("more decisions", func() bool { return len(r.log.list) >= want })
}

// read reads decisions until a condition holds.
func (r *trial) read(what string, holds func() bool) {
	r.t.Helper()
	end := time.Now().Add(r.patience)
	r.topic.until(what, nil, func() bool {
		r.tend()
		if time.Now().After(end) {
			_, status := r.nodes[r.leader()].RunCommand("cluster", "status")
			r.t.Fatalf("not in %v: %s, after %d; last sent %v\n%s", r.patience, what, len(r.log.list), r.gaps.sent[len(r.gaps.sent)-1], status)
		}
		return holds()
	})
}

// followers are the nodes that don't lead.
func (r *trial) followers() (lead int, others []int) {
	r.t.Helper()
	lead = r.leader()
	for i := range r.nodes {
		if i != lead {
			others = append(others, i)
		}
	}
	return lead, others
}

// replica is the name of a node's replica.
func (r *trial) replica(i int) (name string) {
	r.t.Helper()
	process.WaitUntil(r.t, process.Timeout, "a replica's name", func() bool {
		v, ok := r.look(i)
		if ok {
			name = v.Groups[0].Replica
		}
		return ok
	})
	return name
}

// finish ends the orders and wants each decided once, and the same state
// everywhere. Others that wrote beside the orders are named.
func (r *trial) finish(others ...*shop) process.Status {
	r.t.Helper()
	r.orders.end()
	if r.orders.err != nil {
		r.t.Fatal(r.orders.err)
	}
	var records int64
	for _, s := range append(others, r.shop) {
		s.flush()
		records += s.sent()
	}
	status := r.settle(records)
	r.topic.toEnd()
	r.log.good()
	times := map[string]int{}
	for _, d := range r.log.list {
		if d.Type != "allocation.released" && d.Attempt == 1 {
			times[d.Order]++
		}
	}
	for id := range r.orders.placed {
		if times[id] != 1 {
			r.t.Errorf("order %s is decided %d times; want once", id, times[id])
		}
	}
	if len(times) != len(r.orders.placed) {
		r.t.Errorf("orders decided = %d; want the %d placed", len(times), len(r.orders.placed))
	}
	filled := r.sameDigests()
	r.t.Logf("%d orders decided once each, %d shards with rows the same on all replicas; longest time without a decision %v",
		len(times), filled, r.gaps.longest())
	return status
}

// within is the longest time without a decision that touches a span.
func (g *gaps) within(from, to time.Time) (longest time.Duration) {
	sent := slices.SortedFunc(slices.Values(g.sent), time.Time.Compare)
	for i := 1; i < len(sent); i++ {
		if sent[i].After(from) && sent[i-1].Before(to) {
			longest = max(longest, sent[i].Sub(sent[i-1]))
		}
	}
	return longest.Round(time.Millisecond)
}
