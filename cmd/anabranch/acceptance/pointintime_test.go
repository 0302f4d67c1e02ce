package acceptance

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// archivingNode is a cluster of one node and two groups, with an archive.
type archivingNode struct {
	*process.Node
	t                 *testing.T
	name, broker, key string
	archive           string // its section of the configuration
	config            string // as last written
}

func startArchivingNode(t *testing.T, key, archive string) *archivingNode {
	t.Helper()
	n := &archivingNode{t: t, name: "dev", broker: startOwnKafka(t).address(), key: key, archive: archive}
	n.writeConfig()
	n.startIncarnation(1)
	return n
}

// writeConfig gives the node a new, empty data directory.
func (n *archivingNode) writeConfig() string {
	n.t.Helper()
	n.config = writeSecret(n.t, fmt.Sprintf("node: {id: n1, data: %q, peer: \"127.0.0.1:%d\", http: \"127.0.0.1:0\"}\ncluster: {name: %s, groups: 2}\n"+
		"kafka: {brokers: [%q]}\nprivacy: {pseudonym_key_file: %q}\narchive: {%s}\n", n.t.TempDir(), process.FreePort(n.t), n.name, n.broker, n.key, n.archive))
	return n.config
}

func writeSecret(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func (n *archivingNode) startIncarnation(incarnation int) {
	n.t.Helper()
	n.Node = process.StartServe(n.t, n.config)
	ready(n.t, n.Node)
	awaitArchived(n.t, n.config, incarnation, time.Time{})
}

func (n *archivingNode) awaitDelivery(records int64) {
	n.t.Helper()
	var watch settled.Watch
	process.WaitUntil(n.t, process.Timeout, "inputs applied and delivered", func() bool { return new(n.Status()).IsSettled(&watch, records) })
}

// stopInOrder lets the node archive the rest of its log.
func (n *archivingNode) stopInOrder() {
	n.t.Helper()
	n.awaitDelivery(0)
	if code := n.Terminate(); code != 0 {
		n.t.Fatalf("exit code %d:\n%s", code, n.Output())
	}
}

func (n *archivingNode) startFrom(r *restoredArchive) {
	n.t.Helper()
	wantOutput(n.t, 0, fmt.Sprintf("incarnation %d;", r.Incarnation), "snapshot", "restore", r.Dir, "--config", n.writeConfig(), "--require-authenticated")
	n.startIncarnation(r.Incarnation)
}

// awaitArchived waits until the newest range is of an incarnation, and reaches a time.
func awaitArchived(t *testing.T, config string, incarnation int, at time.Time) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, "a range in the archive", func() bool {
		var list struct {
			Ranges []struct {
				Incarnation int
				To          time.Time
			}
		}
		code, out := run(t, "archive", "list", "--config", config, "-o", "json")
		if code != 0 && strings.Contains(out, "there is no archive") {
			return false
		}
		if err := json.Unmarshal([]byte(out), &list); code != 0 || err != nil {
			t.Fatalf("archive list = %d, %v: %s", code, err, out)
		}
		last := len(list.Ranges) - 1
		return last >= 0 && list.Ranges[last].Incarnation == incarnation && list.Ranges[last].To.After(at)
	})
}

// restoredArchive is what 'archive restore' prints.
type restoredArchive struct {
	Dir         string
	Incarnation int
	Replayed    struct{ Entries, Digests int }
	Later       map[string]int
	Told        struct {
		File      string
		Orders    []string
		APIOrders []string `json:"api_orders"`
	}
	Warnings []string
}

func restoreFromArchive(t *testing.T, config string, flags ...string) *restoredArchive {
	t.Helper()
	p := process.Start(t, append([]string{"archive", "restore", filepath.Join(t.TempDir(), "restored"), "--config", config, "-o", "json"}, flags...)...)
	if code := p.AwaitExitWithin(long); code != 0 {
		t.Fatalf("archive restore %v = %d: %s", flags, code, p.Stderr())
	}
	r := &restoredArchive{}
	if err := json.Unmarshal([]byte(p.Stdout()), r); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r *restoredArchive) wantWarning(t *testing.T, want string) {
	t.Helper()
	if !strings.Contains(strings.Join(r.Warnings, "\n"), want) {
		t.Errorf("warnings = %q; want %q", r.Warnings, want)
	}
}

func formatNow() string { return time.Now().Format(time.RFC3339Nano) }

func wantStockOfA(t *testing.T, n *process.Node, onHand, reserved int) {
	t.Helper()
	type place struct {
		OnHand   int `json:"on_hand"`
		Reserved int
	}
	var stock struct{ Places []place }
	if err := n.Get("/v1/stock/A", &stock); err != nil || !slices.Equal(stock.Places, []place{{onHand, reserved}}) {
		t.Errorf("stock = %+v, %v; want %d on hand and %d reserved", stock, err, onHand, reserved)
	}
}

// readFirstAttempts returns the records of each order's first attempt, as Kafka has them.
func readFirstAttempts(t *testing.T, broker string) map[string][]decided {
	t.Helper()
	byOrder := map[string][]decided{}
	newTail(t, broker, func(_ string, r *connectors.RawRecord) {
		var e decided
		if err := json.Unmarshal(r.Value, &e); err != nil {
			t.Fatal(err)
		}
		if e.Attempt == 1 && (e.Type == "allocation.decided" || e.Type == "allocation.failed") {
			byOrder[e.Order] = append(byOrder[e.Order], e)
		}
	}, retail.DefaultTopics()[retail.TopicAllocations]).toEnd()
	return byOrder
}

// What dev has archived is restored as docs/operate/backup.md says, without a wrong count.
func TestArchiveOfDevIsRestored(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts three processes in turn
	data := filepath.Join(t.TempDir(), "demo")
	d := process.StartDev(t, "--no-sample", "--groups", "2", "--kafka-port", "0", "--data", data, "--archive")
	n := &archivingNode{Node: d.Node, t: t, name: "dev", broker: d.Kafka, key: data + "/pseudonym.key", archive: "url: " + data + "/archive"}
	awaitArchived(t, n.writeConfig(), 1, time.Time{})
	s := newShop(t, d.Kafka)
	s.opening(10)
	n.awaitDelivery(s.sent())
	n.Submit(order("before", 1))
	good := formatNow()
	n.Submit(envelope("stock.counted", "wrong") + `"sku":"A","location":"shop","pool":"store","quantity":999}`)
	n.Submit(order("after", 2))
	n.stopInOrder()

	n.broker = process.Start(t, "kafka", "--data", data+"/kafka", "--port", fmt.Sprint(process.FreePort(t))).AwaitOutput(`Kafka on ([0-9.:]+)`)
	dir := filepath.Join(t.TempDir(), "restored")
	wantOutput(t, 0, "or be lost:\n  after\n", "archive", "restore", dir, "--config", n.writeConfig(), "--to", good, "--without", "acceptance=stock.counted")
	wantPrivate(t, dir)
	n.startFrom(&restoredArchive{Dir: dir, Incarnation: 2})
	wantStockOfA(t, n.Node, 10, 3)

	// Without the new incarnation's snapshot, the last range ends with the wrong count.
	n.stopInOrder()
	manifests, err := filepath.Glob(data + "/archive/snapshots/000002-*/*")
	if err != nil || len(manifests) != 1 {
		t.Fatalf("manifests = %q, %v; want one", manifests, err)
	}
	if err := os.Remove(manifests[0]); err != nil {
		t.Fatal(err)
	}
	wantNoBackup(t, "the last snapshot is missing", n.config)
	wantOutput(t, 3, "incarnation 2 has a log but no snapshot", "archive", "verify", "--config", n.config)
}

// An order that a wrong count had failed gets stock once that count is left out.
func TestArchiveWarnsOfFailedOrders(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // waits for a snapshot
	n := startArchivingNode(t, newKey(t), "url: "+t.TempDir())
	s := newShop(t, n.broker)
	s.opening(10)
	n.awaitDelivery(s.sent())
	good := formatNow()
	n.Submit(envelope("stock.counted", "wrong") + `"sku":"A","location":"shop","pool":"store","quantity":0}`)
	n.Submit(order("failed", 2))
	n.stopInOrder()

	restored := restoreFromArchive(t, n.config, "--to", good, "--without", "acceptance=stock.counted")
	restored.wantWarning(t, "published 1 allocation.failed")
	n.startFrom(restored)
	wantStockOfA(t, n.Node, 10, 2)
}

// A wrong import and a wrong policy are undone among orders from Kafka and the API. The result is then
// restored to its end, and after that to the first time again.
func TestArchiveUndoesImportAndPolicy(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // restores a process three times
	n := startArchivingNode(t, newKey(t), "url: "+t.TempDir())
	s := newShop(t, n.broker)
	sendOrder := func(id string, quantity int) {
		s.send("sales", order(id, quantity))
		s.flush()
		n.awaitDelivery(s.sent())
	}
	s.opening(100)
	n.awaitDelivery(s.sent())
	sendOrder("before", 1)
	good := formatNow()
	mustRun(t, 0, "import", "--stock", writeSecret(t, "sku,location,pool,quantity\nA,shop,store,9000\n"), "--as-of", formatNow(), "--addr", n.HTTP)
	mustRun(t, 0, "policy", "publish", "-f", writeSecret(t, dearerParcels), "--addr", n.HTTP)
	sendOrder("cancelled", 2)
	n.Submit(envelope("order.cancelled", "cancel") + `"order":"cancelled"}`)
	n.Submit(order("by-api", 4))
	sendOrder("last", 8)
	wantStockOfA(t, n.Node, 9000, 13)
	n.stopInOrder()

	wantNoBackup(t, "anabranch:import", n.config, "--to", good, "--without", "import")
	undo := []string{"--to", good, "--without", "anabranch:import", "--without", "anabranch-cli=policy.published"}
	first := restoreFromArchive(t, n.config, undo...)
	if want := []string{"by-api", "cancelled", "last"}; !slices.Equal(first.Told.Orders, want) || first.Later["commands"] != 2 {
		t.Errorf("restore = %+v; want the orders %q, and 2 commands", first, want)
	}
	if want := []string{"by-api", "cancelled"}; !slices.Equal(first.Told.APIOrders, want) {
		t.Errorf("orders with API commands = %q; want %q", first.Told.APIOrders, want)
	}
	first.wantWarning(t, "retail.stock-levels keeps")
	n.startFrom(first)
	sendOrder("second-life", 16)
	wantStockOfA(t, n.Node, 100, 29)
	decisions := readFirstAttempts(t, n.broker)
	if d := decisions["before"]; len(d) != 1 || n.Get("/v1/decisions/"+d[0].ID, new(any)) != nil {
		t.Errorf("decisions before the restored time = %+v; want one, which keeps its id", d)
	}
	for _, id := range first.Told.Orders {
		if d := decisions[id]; len(d) != 2 || d[0].ID == d[1].ID || d[0].Policy.Version != 1 || d[1].Policy.Version != 0 {
			t.Errorf("decisions of %s = %+v; want one under the wrong policy, and a new one without it", id, d)
		}
	}
	n.Submit(order("second-api", 32))
	n.stopInOrder()

	second := restoreFromArchive(t, n.config)
	// A timer may publish a stock level between a node's last upload and its end.
	second.Warnings = slices.DeleteFunc(second.Warnings, func(w string) bool {
		return strings.HasPrefix(w, "compacted topic retail.stock-levels keeps")
	})
	if second.Incarnation != 3 || len(second.Told.Orders) > 0 || len(second.Warnings) > 0 {
		t.Errorf("restore to the end = %+v; want incarnation 3, without orders and warnings", second)
	}
	// Only Kafka learns of this incarnation.
	unarchived := *n
	unarchived.archive = "url: " + t.TempDir()
	unarchived.startFrom(second)
	wantStockOfA(t, unarchived.Node, 100, 61)
	unarchived.Submit(order("unarchived", 1))
	unarchived.stopInOrder()

	wantNoBackup(t, "incarnation 3 has run already", n.config, "--incarnation", "3")
	third := restoreFromArchive(t, n.config, undo...)
	if want := []string{"by-api", "cancelled", "last", "second-api", "second-life", "unarchived"}; third.Incarnation != 4 || !slices.Equal(third.Told.Orders, want) {
		t.Errorf("third restore = %+v; want incarnation 4 and the orders %q", third, want)
	}
	third.wantWarning(t, "incarnation 3 has written to Kafka")
	third.wantWarning(t, "events excluded by that restore are applied again")
	n.startFrom(third)
	n.awaitDelivery(s.sent())
	wantStockOfA(t, n.Node, 100, 61)
	n.awaitVerified()
}

// awaitVerified keeps the log moving until the archive has a digest to compare.
func (n *archivingNode) awaitVerified(flags ...string) {
	n.t.Helper()
	process.WaitUntil(n.t, process.Timeout, "a digest in the archive", func() bool {
		n.Submit(location("shop", true))
		code, out := run(n.t, append([]string{"archive", "verify", "--config", n.config}, flags...)...)
		if code != 0 && !strings.Contains(out, "nothing was compared") {
			n.t.Fatalf("archive verify = %d: %s", code, out)
		}
		return code == 0
	})
}

// The snapshot that a restore begins at has the person. The backup has no byte of theirs but the tombstones.
func TestArchiveKeepsErasure(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // waits for a second snapshot
	key, pseudonymiser := createKeyFile(t)
	n := startArchivingNode(t, key, "snapshot_every: 2s, url: "+t.TempDir())
	gone, stays := newPerson("gone", "+8613800138000"), newPerson("stays", "+8613900139000")
	beforeLinks := formatNow()
	for _, p := range []*person{gone, stays} {
		for _, e := range p.events() {
			n.Submit(e)
		}
	}
	n.awaitDelivery(0)
	n.awaitSnapshot()
	beforeErasure := formatNow()
	drill := restoreFromArchive(t, n.config)
	mustRun(t, 0, "erase", "phone:"+gone.identifiers["phone"], "--addr", n.HTTP)
	n.stopInOrder()

	_, pseudonyms := gone.names(t, pseudonymiser)
	var erasedRows []string
	visitBackupRows(t, drill.Dir, func(_ state.CellID, table *state.Table, _ string, encoded []byte) {
		if strings.Contains(string(encoded), pseudonyms["phone"]) && !strings.HasPrefix(table.String(), "!") {
			erasedRows = append(erasedRows, string(encoded))
		}
	})
	if len((&fleet{t: t, dir: drill.Dir}).holding(erasedRows)) == 0 {
		t.Fatal("no file has the person's rows before the erasure: the test sees nothing")
	}
	var restored *restoredArchive
	for _, flags := range [][]string{nil, {"--to", beforeErasure, "--state-only"}, {"--to", beforeErasure, "--without", "anabranch-cli"}, {"--to", beforeLinks}} {
		restored = restoreFromArchive(t, n.config, flags...)
		if files := (&fleet{t: t, dir: restored.Dir}).holding(erasedRows); len(files) > 0 {
			t.Errorf("restore %v: erased rows are in %v", flags, files)
		}
		visitBackupRows(t, restored.Dir, func(cell state.CellID, table *state.Table, row string, encoded []byte) {
			for kind := range gone.identifiers {
				inKey := strings.Contains(cell.Key, pseudonyms[kind]) && !slices.Contains(tombstones, table.String())
				inRow := strings.Contains(row+string(encoded), pseudonyms[kind]) && table.String() != "!timer/due"
				if inKey || inRow {
					t.Errorf("restore %v: the %s is in %s at %q", flags, kind, table, cell.Key)
				}
			}
		})
	}
	n.startFrom(restored)
	readCustomerID(t, n.Node, stays)
	for _, kind := range []string{"cookie", "email"} {
		if err := n.Get("/v1/customers/"+kind+"/"+gone.identifiers[kind], new(any)); err == nil || !strings.Contains(err.Error(), "404") {
			t.Errorf("lookup of the erased %s: %v; want 404", kind, err)
		}
	}
}

// awaitSnapshot waits for a snapshot that has all that was applied so far.
func (n *archivingNode) awaitSnapshot() {
	n.t.Helper()
	now := time.Now()
	process.WaitUntil(n.t, process.Timeout, "another snapshot", func() bool {
		n.Submit(location("shop", true))
		var list struct {
			Ranges []struct{ Snapshots []time.Time }
		}
		if err := json.Unmarshal([]byte(mustRun(n.t, 0, "archive", "list", "--config", n.config, "-o", "json")), &list); err != nil {
			n.t.Fatal(err)
		}
		return slices.ContainsFunc(list.Ranges[0].Snapshots, now.Before)
	})
}

// visitBackupRows opens a copy, laid out as a node's directory, because opening a store changes it.
func visitBackupRows(t *testing.T, dir string, visit func(cell state.CellID, table *state.Table, row string, encoded []byte)) {
	t.Helper()
	f := &fleet{t: t, dir: t.TempDir()}
	for _, group := range []string{"group-0", "group-1"} {
		if err := os.CopyFS(filepath.Join(f.data(0), "node", group, "state"), os.DirFS(filepath.Join(dir, group))); err != nil {
			t.Fatal(err)
		}
	}
	f.eachEncodedRow(0, func(cell state.CellID, table *state.Table, row string, _ state.Visitable, encoded []byte) {
		visit(cell, table, row, encoded)
	})
}
