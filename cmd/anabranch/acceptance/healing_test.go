package acceptance

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const healAfter = 10 * time.Second

// healing is a cluster of five nodes whose four groups have three replicas each.
type healing struct {
	*growth
	links *network
}

// Five processes under load lose one for good, and heal with nobody typing. Before that, a restart, a cut link and
// a maintenance cause no copy. Every order is decided once, and the history of the loss is linearizable.
func TestHealing(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // waits several times until a node would count as lost
	broker := startOwnKafka(t).address()
	h, s := formFive(t, broker), newShop(t, broker)
	s.opening(1_000_000)
	h.settle(s.sent())
	h.out, s.spread = newRegroupedOutput(t, broker), true
	orders := s.flow(50)

	h.expectNoCopy("a restart", 0, func() { h.crash(1) })
	h.cutOffFromLeader()
	h.maintainNode(2)

	lost := h.findDecider()
	others := slices.DeleteFunc([]int{0, 1, 2, 3, 4}, func(i int) bool { return i == lost })
	h.runPhase("loss", others, len(others), func() {
		h.kill(lost)
		h.awaitHealed(others[0])
	})

	// Its old replicas are of no use any more, and it gets its share anew.
	h.start(lost)
	h.awaitLayout(5)
	if log := h.nodes[lost].Output(); strings.Contains(log, "replica is damaged") {
		t.Errorf("the node that came back takes its old replicas for damaged:\n%s", tailOf(log))
	}
	orders.end()
	s.flush()
	h.settle(s.sent())
	h.expectDecidedOnce(orders)
}

func formFive(t *testing.T, broker string) *healing {
	f := &fleet{t: t, dir: t.TempDir(), nodes: make([]*process.Node, 5), patience: long}
	for _, port := range process.FreePorts(t, len(f.nodes)) {
		f.peers = append(f.peers, fmt.Sprint("127.0.0.1:", port))
	}
	h := &healing{growth: &growth{httpNodes: &httpNodes{fleet: f, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}}}}
	h.links = newNetwork(t, f.peers, 1)
	for _, gate := range h.links.gates {
		f.reached = append(f.reached, gate.Addr())
	}
	settings := fmt.Sprint(", groups: 4, replication_factor: 3, heal_after: ", healAfter)
	f.configure(broker, newKey(t), settings, func(int) string { return "limits: {log: 1MiB}" })
	t.Cleanup((&trial{fleet: f, t: t}).explain)
	f.form()
	h.upAll()
	h.awaitLayout(5)
	return h
}

func (h *healing) readStatus(asked int) (s clusterapi.ClusterBody) {
	process.WaitUntil(h.t, process.Timeout, "a status", func() bool { return h.nodes[asked].Get("/v1/cluster", &s) == nil })
	return s
}

// findDecider returns the node that leads the first group.
func (h *healing) findDecider() (i int) {
	leadsFirst := func(n clusterapi.NodeBody) bool {
		return slices.ContainsFunc(n.Groups, func(g clusterapi.GroupBody) bool { return g.Group == 0 && g.Role == "leader" })
	}
	process.WaitUntil(h.t, process.Timeout, "a leader of group 0", func() bool {
		i = slices.IndexFunc(h.readStatus(0).Nodes, leadsFirst)
		return i >= 0
	})
	return i
}

// expectNoCopy watches the layout until well after a disturbed node would count as lost.
func (h *healing) expectNoCopy(cause string, asked int, disturb func()) {
	before, began := h.readStatus(asked).Layout.Holders, time.Now()
	disturb()
	process.WaitUntil(h.t, 2*time.Minute, "the time for healing has passed", func() bool {
		isOver := time.Since(began) > healAfter*3/2
		if l := h.readStatus(asked).Layout; l.MovesLeft > 0 || !reflect.DeepEqual(l.Holders, before) {
			h.t.Fatalf("after %s the layout is %+v; want %v and no move", cause, l, before)
		}
		return isOver
	})
}

func (h *healing) cutOffFromLeader() {
	leader := h.findDecider()
	victim := (leader + 1) % len(h.nodes)
	there, back := h.links.gates[victim].From(nodeName(leader)), h.links.gates[leader].From(nodeName(victim))
	h.expectNoCopy("a cut link", leader, func() {
		there.Partition()
		back.Partition()
	})
	if h.readStatus(leader).Nodes[victim].Unreachable == "" {
		h.t.Error("the leader still hears the node that is cut off")
	}
	there.Heal()
	back.Heal()
	h.awaitLayout(5)
}

func (h *healing) maintainNode(i int) {
	h.command("cluster", "drain", nodeName(i))
	h.expectNoCopy("a maintenance", 0, func() { h.kill(i) })
	if away := h.readStatus(0).Layout.Absences; len(away) != 1 || away[0].Stage != connectors.AbsenceMaintenance {
		h.t.Errorf("absences = %+v; want one for maintenance", away)
	}
	h.start(i)
	h.up(i)
	h.awaitLayout(5)
	h.command("cluster", "drain", nodeName(i), "--undo")
}

// awaitHealed goes by what the living replicas say of Raft, and not only by the layout.
func (h *healing) awaitHealed(asked int) {
	began := time.Now()
	process.WaitUntil(h.t, 2*time.Minute, "three living voters in each group", func() bool {
		s, living := h.readStatus(asked), [4]int{}
		for _, n := range s.Nodes {
			for _, g := range n.Groups {
				if g.Voters == 3 && (g.Role == "leader" || g.Role == "follower") {
					living[g.Group]++
				}
			}
		}
		return living == [4]int{3, 3, 3, 3} && len(s.Layout.Absences) == 1 && s.Layout.Absences[0].Stage == connectors.AbsenceHealed
	})
	h.t.Logf("healed %v after the loss, of which it has waited %v", time.Since(began).Round(time.Second), healAfter)
}
