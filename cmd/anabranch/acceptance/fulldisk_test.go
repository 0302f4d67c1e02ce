package acceptance

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// roomToRead is far below the floor, but lets a replica open. The node's reserve can't be counted on for that, since
// a slow fill takes it as soon as it is given up.
const roomToRead = 20 << 20

// diskTrial is a cluster whose nodes each have a small file system, and a shop that sends it orders.
type diskTrial struct {
	*fleet
	shop   *shop
	log    *decisions
	topic  *tail
	orders int // sent so far
}

func startDiskTrial(t *testing.T, nodes int, size, settings string) *diskTrial {
	t.Helper()
	d := &diskTrial{fleet: planFleet(t), log: newDecisions(t)}
	d.nodes, d.peers, d.reached = d.nodes[:nodes], d.peers[:nodes], d.reached[:nodes]
	for i := range nodes {
		mountSmallDisk(t, d.data(i), size)
	}
	key := filepath.Join(d.dir, "key")
	if _, err := wire.CreateKey(key); err != nil {
		t.Fatal(err)
	}
	broker := startOwnKafka(t).address()
	d.configure(broker, key, settings, nil)
	if nodes > 1 {
		d.form()
	} else {
		d.start(0)
	}
	d.shop = newShop(t, broker)
	d.shop.opening(1_000_000)
	d.settle(d.shop.sent())
	d.topic = d.log.tail(broker)
	d.sendOrders(40)
	d.awaitDecisions()
	return d
}

func (d *diskTrial) resizeDisk(i int, size string) {
	d.t.Helper()
	if err := syscall.Mount("", d.data(i), "", syscall.MS_REMOUNT, "size="+size); err != nil {
		d.t.Fatal(err)
	}
}

func (d *diskTrial) fillDisk(i int, leave int64) {
	fill(d.t, filepath.Join(d.data(i), "ballast"), leave)
}

func (d *diskTrial) freeDisk(i int) {
	d.t.Helper()
	if err := os.Remove(filepath.Join(d.data(i), "ballast")); err != nil {
		d.t.Fatal(err)
	}
}

func (d *diskTrial) sendOrders(n int) {
	d.orders = d.shop.trickle(d.t.Context(), d.orders, d.orders+n, func() bool { return false })
}

func (d *diskTrial) awaitDecisions() {
	d.t.Helper()
	ordersDecided(d.t, d.topic, d.log, d.nodes[0].Done(), d.orders)
}

func (d *diskTrial) hasAlarm(i int, code string) bool {
	d.t.Helper()
	type alarm struct{ Code string }
	var status struct{ Alarms []alarm }
	if err := d.nodes[i].Get("/v1/cluster", &status); err != nil {
		d.t.Fatalf("n%d: %v\n%s", i+1, err, tailOf(d.nodes[i].Output()))
	}
	return slices.Contains(status.Alarms, alarm{code})
}

// awaitAnswer repeats a GET until it has a status and holds a text.
func (d *diskTrial) awaitAnswer(i int, path string, status int, text string) {
	d.t.Helper()
	var got string
	defer func() {
		if d.t.Failed() {
			d.t.Logf("last answer: %.2000s\n%s", got, tailOf(d.nodes[i].Output()))
		}
	}()
	process.WaitUntil(d.t, process.Timeout, fmt.Sprintf("n%d answers %s with %d %s", i+1, path, status, text), func() bool {
		var code int
		code, got = d.readAnswer(http.Get("http://" + d.nodes[i].HTTP + path))
		return code == status && strings.Contains(got, text)
	})
}

func (d *diskTrial) readAnswer(resp *http.Response, err error) (status int, body string) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		d.t.Fatal(err)
	}
	return resp.StatusCode, string(text)
}

func (d *diskTrial) expectReads(i int, order string) {
	d.t.Helper()
	for _, path := range []string{"/v1/orders/" + order, "/v1/orders/" + order + "?consistency=stale", "/v1/orders?limit=200"} {
		d.awaitAnswer(i, path, http.StatusOK, `"o-`)
	}
}

// expectReadOnly waits until a node says that nothing is decided, and checks that it answers reads and refuses events.
func (d *diskTrial) expectReadOnly(i int) {
	d.t.Helper()
	d.awaitAnswer(i, "/readyz", http.StatusServiceUnavailable, "its disk is full, and no events are processed")
	d.expectReads(i, "o-00039")
	process.WaitUntil(d.t, process.Timeout, "an event is refused for the full disk", func() bool {
		event := strings.NewReader(location("kiosk", false))
		status, body := d.readAnswer(http.Post("http://"+d.nodes[i].HTTP+"/v1/events", "application/json", event))
		return status == http.StatusServiceUnavailable && strings.Contains(body, "a disk is full")
	})
}

// expectBackupsUntilLastByte saves a read-only cluster. With no byte left, a save must fail through every node, and not wait.
func (d *diskTrial) expectBackupsUntilLastByte() {
	d.t.Helper()
	dir := d.t.TempDir()
	wantOutput(d.t, 0, "saved in", "snapshot", "save", filepath.Join(dir, "first"), "--addr", d.nodes[0].HTTP)
	for _, n := range d.nodes {
		for i := range d.nodes {
			d.fillDisk(i, 0)
		}
		wantOutput(d.t, 1, "a disk was too full", "snapshot", "save", filepath.Join(dir, "second"), "--addr", n.HTTP)
	}
}

// restartOnFullDisk kills a node, and takes what that has set free before it starts again.
func (d *diskTrial) restartOnFullDisk(i int) {
	d.t.Helper()
	d.kill(i)
	d.fillDisk(i, 0)
	d.start(i)
	d.awaitAnswer(i, "/readyz", http.StatusServiceUnavailable, "its disk is full")
	d.awaitAnswer(i, "/metrics", http.StatusOK, `anabranch_node_warning{code="disk_full"} 1`)
}

func (d *diskTrial) expectRecovery() {
	d.t.Helper()
	d.awaitDecisions()
	for i, n := range d.nodes {
		d.awaitAnswer(i, "/readyz", http.StatusOK, "ready")
		if out := n.Output(); strings.Contains(out, "damaged") || strings.Contains(out, "corrupt") {
			d.t.Errorf("n%d has taken a full disk for damage:\n%s", i+1, out)
		}
	}
	d.sameDigests()
}

func TestSingleNodeOutlivesFullDisk(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	d := startDiskTrial(t, 1, "256m", "")
	d.awaitAnswer(0, "/metrics", http.StatusOK, `anabranch_node_warning{code="disk_filling"} 0`)
	d.fillDisk(0, 100<<20)
	d.awaitAnswer(0, "/v1/cluster", http.StatusOK, "disk_filling")
	d.sendOrders(40)
	d.awaitDecisions()

	d.fillDisk(0, roomToRead)
	d.expectReadOnly(0)
	d.sendOrders(40)
	d.freeDisk(0)
	d.expectRecovery()

	d.restartOnFullDisk(0)
	d.sendOrders(40)
	d.fillDisk(0, roomToRead)
	d.expectReadOnly(0)
	d.awaitAnswer(0, "/v1/orders/o-00159", http.StatusNotFound, "")
	d.freeDisk(0)
	d.expectRecovery()
}

func TestNodeFillsItsOwnDisk(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	d := startDiskTrial(t, 1, "144m", "")
	for _, code := range []string{"disk_filling", "disk_full"} {
		if d.hasAlarm(0, code) {
			t.Fatalf("%s is raised too early, after %d orders", code, d.orders)
		}
		process.WaitUntil(t, long, code, func() bool {
			d.sendOrders(200)
			return d.hasAlarm(0, code)
		})
		t.Logf("%s after %d orders", code, d.orders)
	}
	d.expectReadOnly(0)
	d.resizeDisk(0, "1g")
	d.expectRecovery()
}

func TestClusterOutlivesFullDisks(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	for name, settings := range map[string]string{"one group": "", "layout": ", groups: 2, replication_factor: 3"} {
		t.Run(name, func(t *testing.T) {
			d := startDiskTrial(t, 3, "400m", settings)

			// The leader hands over, and answers with what the others have decided since.
			first := d.leader()
			d.fillDisk(first, 0)
			d.awaitAnswer(first, "/v1/groups/0", http.StatusOK, `"stopped"`)
			d.sendOrders(40)
			d.awaitDecisions()
			d.expectReads(first, "o-00079")
			d.restartOnFullDisk(first)
			d.expectReads(first, "o-00079")
			d.nodes[first].Submit(location("stall", false))

			// Without a majority that has room, even a leader with room proposes nothing.
			second := 3 - first - d.leader()
			d.fillDisk(second, roomToRead)
			d.expectReadOnly(second)
			d.sendOrders(40)
			d.freeDisk(first)
			d.awaitDecisions()
			d.freeDisk(second)
			d.expectRecovery()

			for i := range d.nodes {
				d.fillDisk(i, roomToRead)
			}
			d.expectReadOnly(2)

			// A leader that is read-only from its start proposes no entry at all, and followers must wait for none.
			for i := range d.nodes {
				d.kill(i)
			}
			for i := range d.nodes {
				d.start(i)
			}
			for i := range d.nodes {
				d.expectReadOnly(i)
			}
			d.expectBackupsUntilLastByte()
			d.sendOrders(40)
			for i := range d.nodes {
				d.freeDisk(i)
			}
			d.expectRecovery()
		})
	}
}

// Another program takes every byte that comes free, so that writes of the state fail.
func TestNodesOutliveFailedWrites(t *testing.T) {
	tier.Require(t, tier.Full)
	t.Parallel()
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			d := startDiskTrial(t, nodes, "400m", "")
			countFailures := func() int { return strings.Count(d.nodes[0].Output(), "replica is suspended") }
			for round := 0; countFailures() < 3; round++ {
				if round == 10 {
					t.Fatalf("%d replicas have stopped in %d rounds; want 3", countFailures(), round)
				}
				d.sendOrders(1000)
				// State is written every five seconds. If that has just happened, nothing is left to fail in this round.
				end := time.Now().Add(6 * time.Second)
				process.WaitUntil(t, process.Timeout, "the end of the round", func() bool {
					for i := range nodes {
						d.fillDisk(i, 0)
					}
					return time.Now().After(end)
				})
				for i := range nodes {
					d.awaitAnswer(i, "/readyz", http.StatusServiceUnavailable, "its disk is full")
					d.freeDisk(i)
				}
				d.expectRecovery()
			}
		})
	}
}
