package acceptance

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/testing/linearizability"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// growth is a cluster that changes its size while Kafka brings orders and clients compete for scarce stock.
type growth struct {
	*httpNodes
	out *regroupedOutput
}

// lastingFirst orders the nodes so that those that answer at the end of a phase come first.
var lastingFirst = []int{0, 1, 3, 4, 2, 5}

// A cluster of three nodes and one group is regrouped to four, grows to six nodes, loses a zone and shrinks to
// three, with a kill -9 in each phase. Every order is decided once, and every phase's history is linearizable.
func TestGrowth(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // grows and shrinks a cluster of processes
	broker := startOwnKafka(t).address()
	f, s := newFleet(t, broker, newKey(t), ", replication_factor: 3", func(int) string { return "limits: {log: 1MiB, copy_rate: 1MiB}" }), newShop(t, broker)
	g := &growth{httpNodes: &httpNodes{fleet: f, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}}}
	t.Cleanup((&trial{fleet: f, t: t}).explain)
	for i, zone := range "abc" {
		editFile(t, f.configs[i], "node: {", fmt.Sprintf("node: {zone: %c, ", zone))
	}
	f.form()
	s.opening(1_000_000)
	f.settle(s.sent())
	g.out, s.spread = newRegroupedOutput(t, broker), true
	orders := s.flow(50)
	g.upAll()

	g.runPhase("regroup", []int{0, 1, 2}, 3, func() {
		f.regroup(4, func() { g.crash(f.leader()) })
		g.upAll()
	})
	g.runPhase("grow", lastingFirst, 6, g.growToSix)
	g.runPhase("zone", lastingFirst, 4, func() {
		f.kill(2)
		f.kill(5)
		g.awaitDecisions()
		g.crash(0) // its groups have no majority until it is back
	})
	g.runPhase("shrink", lastingFirst[:4], 3, g.shrinkToThree)

	orders.end()
	s.flush()
	f.nodes = []*process.Node{f.nodes[0], f.nodes[1], f.nodes[3]}
	f.settle(s.sent())
	g.expectDecidedOnce(orders)
}

// expectDecidedOnce holds the output topic and the stock against the orders that were sent.
func (g *growth) expectDecidedOnce(orders *steady) {
	t, f := g.t, g.fleet
	g.out.toEnd()
	for id := range orders.placed {
		if g.out.decided[id] == "" {
			t.Errorf("order %s has no decision", id)
		}
	}
	var stock struct{ Places []struct{ Reserved int } }
	if err := f.nodes[0].Get("/v1/stock/A", &stock); err != nil || len(stock.Places) != 1 || stock.Places[0].Reserved != len(orders.placed) {
		t.Errorf("stock = %+v, %v; want a unit reserved for each of the %d orders", stock, err, len(orders.placed))
	}
	t.Logf("%d orders from Kafka decided once each, %d shards with rows the same on all replicas", len(orders.placed), f.sameDigests())
}

func (g *growth) growToSix() {
	for i, zone := range "abc" {
		id, peer := fmt.Sprint("n", i+4), "127.0.0.1:"+strconv.Itoa(process.FreePort(g.t))
		g.configs, g.nodes = append(g.configs, g.joiner(id, peer)), append(g.nodes, nil)
		editFile(g.t, g.configs[i+3], "zone: b", fmt.Sprintf("zone: %c", zone))
		g.start(i + 3)
		g.up(i + 3)
		g.command("cluster", "add", id, peer)
	}
	g.crashDuringMove()
	s := g.awaitLayout(6)
	for _, n := range s.Nodes {
		if len(n.Groups) != 2 {
			g.t.Errorf("node %s holds %d groups; want 2 of the 12 replicas", n.Node, len(n.Groups))
		}
	}
	if i := slices.IndexFunc(s.Problems, func(p clusterapi.Finding) bool { return p.Code == "zone_crowded" }); i >= 0 {
		g.t.Errorf("%s; want a replica in each zone", s.Problems[i].Message)
	}
	if out := g.command("verify"); !strings.Contains(out, "nothing is off") {
		g.t.Errorf("verify: %s", out)
	}
	g.checkBackup()
}

// checkBackup saves the six nodes, and restores the share of one.
func (g *growth) checkBackup() {
	saved, config := filepath.Join(g.dir, "of-six"), g.joiner("n7", "127.0.0.1:"+strconv.Itoa(process.FreePort(g.t)))
	g.command("snapshot", "save", saved)
	mustRun(g.t, 0, "snapshot", "restore", saved, "--config", config)
	wantOutput(g.t, 0, "nothing is off", "verify", g.data(6))
	if held, err := filepath.Glob(filepath.Join(g.data(6), "node", "group-*")); err != nil || len(held) != 3 {
		g.t.Errorf("restored %v, %v; want 3 groups, a quarter of the 12 replicas", held, err)
	}
}

func (g *growth) shrinkToThree() {
	g.command("cluster", "drain", "n5")
	for _, lost := range []string{"n3", "n6"} {
		process.WaitUntil(g.t, process.Timeout, "the removal of "+lost+" is decided", func() bool {
			code, out := g.nodes[0].RunCommand("cluster", "remove", lost, "--force", "--wait", "500ms") // too short for its replicas
			return code == 0 || strings.Contains(out, "the change is committed")
		})
	}
	g.crashDuringMove()
	g.awaitLayout(4)
	g.command("cluster", "remove", "n5", "--wait", "5m")
	if code := g.nodes[4].AwaitExit(); code != 0 || !strings.Contains(g.nodes[4].Output(), "node was removed from the cluster") {
		g.t.Errorf("n5, removed: exit code %d\n%s", code, tailOf(g.nodes[4].Output()))
	}
	g.nodes[4] = nil
	g.awaitLayout(3)
}

// runPhase has clients ask some nodes while change runs, and checks their history. The first of the nodes must answer in the end.
func (g *growth) runPhase(name string, nodes []int, lasting int, change func()) {
	began := time.Now()
	shop := &linearizability.Shop{Name: name + "-", Nodes: len(nodes), Seed: uint64(began.UnixNano()), Timeout: 2 * time.Second, Pause: 200 * time.Millisecond,
		History: &linearizability.History{}, API: func(ctx context.Context, i int, r *linearizability.Request) (*linearizability.Answer, error) {
			if g.lives[nodes[i]].Load() == nil {
				return nil, syscall.ECONNREFUSED // it has not been started yet
			}
			return g.do(ctx, nodes[i], r)
		}}
	if err := shop.Open(g.t.Context()); err != nil {
		g.t.Fatal(err)
	}
	asking, enough := context.WithCancel(g.t.Context())
	asked := make(chan struct{})
	go func() { defer close(asked); shop.Run(asking, 3) }()
	change()
	g.awaitDecisions()
	enough()
	<-asked
	ctx, cancel := context.WithTimeout(g.t.Context(), process.Timeout)
	defer cancel()
	shop.Nodes = lasting
	if err := errors.Join(shop.Close(ctx), errors.Join(shop.History.Check()...)); err != nil {
		g.t.Errorf("%s: %v", name, err)
	}
	g.t.Logf("%s: %v, %s", name, time.Since(began).Round(time.Second), shop.History)
}

func (g *growth) upAll() {
	for i := range g.nodes {
		g.up(i)
	}
}

func (g *growth) crash(i int) {
	g.kill(i)
	g.start(i)
	g.up(i)
	process.WaitUntil(g.t, 2*time.Minute, "the killed node is ready", func() bool { return g.nodes[i].Get("/readyz", new(any)) == nil })
}

// crashDuringMove kills the node that a replica is on its way to, and then the one that directs the moves.
func (g *growth) crashDuringMove() {
	var s clusterapi.ClusterBody
	process.WaitUntil(g.t, 2*time.Minute, "a replica on its way", func() bool {
		s = clusterapi.ClusterBody{}
		return g.nodes[0].Get("/v1/cluster", &s) == nil && s.Layout.Move != nil && s.Layout.Move.To != ""
	})
	g.crash(int(s.Layout.Move.To[1] - '1'))
	var first clusterapi.GroupBody
	process.WaitUntil(g.t, 2*time.Minute, "a leader of group 0", func() bool {
		return g.nodes[0].Get("/v1/groups/0", &first) == nil && first.Role != "joining" && first.Leader != ""
	})
	g.crash(int(first.Leader[1] - '1'))
}

// awaitLayout waits until the cluster has so many members, all are ready, and no replica has to move.
func (g *growth) awaitLayout(members int) (s clusterapi.ClusterBody) {
	process.WaitUntil(g.t, 2*time.Minute, "the replicas have followed", func() bool {
		s = clusterapi.ClusterBody{}
		replicas := 0
		if g.nodes[0].Get("/v1/cluster", &s) != nil || len(s.Nodes) != members || s.Layout.MovesLeft > 0 {
			return false
		}
		for _, n := range s.Nodes {
			if replicas += len(n.Groups); !n.Ready || len(n.Groups) == 0 {
				return false
			}
		}
		return replicas == 12
	})
	return s
}

func (g *growth) awaitDecisions() {
	g.out.toEnd()
	before := len(g.out.decided)
	g.out.until("more decisions", nil, func() bool { return len(g.out.decided) > before+50 })
}

func (g *growth) command(args ...string) string {
	g.t.Helper()
	code, out := g.nodes[0].RunCommand(args...)
	if code != 0 {
		g.t.Fatalf("%s = %d: %s", strings.Join(args, " "), code, out)
	}
	return out
}

func editFile(t *testing.T, path, old, next string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, []byte(strings.Replace(string(text), old, next, 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}
