package acceptance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

const importWeek = 7 * 24 * time.Hour

// cutInvoices is the UCI data set, shifted by whole weeks to end recently, and cut seven days before its end.
type cutInvoices struct {
	all, live               replay.Script
	history, open           string // files
	customers, orders, skus []string
}

func writeRows(t *testing.T, name string, text []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func readCutInvoices(t *testing.T) *cutInvoices {
	script, err := replay.UCI(dataset.Path(t, "uci-online-retail"), replay.Options{Stock: 16})
	if err != nil {
		t.Fatal(err)
	}
	end := script.Events[len(script.Events)-1].Time
	shift, cut := (time.Since(end) - time.Hour).Truncate(importWeek), end.Add(-importWeek)
	c, customers, skus := new(cutInvoices), map[string]bool{}, map[string]bool{}
	var past, open [][]byte
	placed, cancelled := map[string]jsonObject{}, map[string]int64{}
	for _, e := range sliceInvoices(t, script.Events) {
		var v invoiceEvent
		if err := json.Unmarshal(e.Value, &v); err != nil {
			t.Fatal(err)
		}
		isLive := e.Time.After(cut)
		e.Value = bytes.Replace(e.Value, []byte(e.Time.Format(time.RFC3339)), []byte(e.Time.Add(shift).Format(time.RFC3339)), 1)
		e.Time = e.Time.Add(shift)
		if c.all.Events = append(c.all.Events, e); len(v.Customer) > 0 {
			customers[v.Customer[0].Value] = true
		}
		if !isLive {
			past = append(past, e.Value)
		} else {
			c.live.Events = append(c.live.Events, e)
		}
		switch order := placed[v.Order]; {
		case !isLive && v.Type == "order.placed" && e.Time.After(cut.Add(shift-48*time.Hour)):
			if err := json.Unmarshal(e.Value, &order); err != nil {
				t.Fatal(err)
			}
			placed[v.Order] = order
		case !isLive && v.Type == "order.cancelled":
			for _, l := range v.Lines {
				cancelled[fmt.Sprint(v.Order, "/", l.Line)] += l.Quantity
			}
		case isLive && order != nil && v.Type != "return.received": // so it is open at the cut
			for _, line := range order["lines"].([]any) {
				l := line.(map[string]any)
				l["reserved"], l["reserved_at"] = int64(l["quantity"].(float64))-cancelled[fmt.Sprint(v.Order, "/", l["line"])], "london"
				skus[l["sku"].(string)] = true
			}
			row, err := json.Marshal(order)
			if err != nil {
				t.Fatal(err)
			}
			open, c.orders, placed[v.Order] = append(open, row), append(c.orders, v.Order), nil
		}
	}
	slices.Reverse(past)
	c.history, c.open = writeRows(t, "history.jsonl", bytes.Join(past, []byte("\n"))), writeRows(t, "open.jsonl", bytes.Join(open, []byte("\n")))
	c.customers, c.skus = slices.Sorted(maps.Keys(customers)), slices.Sorted(maps.Keys(skus))
	t.Logf("%d past events, %d open orders, %d live events, %d customers", len(past), len(open), len(c.live.Events), len(c.customers))
	return c
}

type invoiceEvent struct {
	Type, Order, SKU string
	Customer         []struct{ Value string }
	Lines            []struct {
		Line, Quantity int64
		SKU            string
	}
}

// sliceInvoices keeps the small orders that a tenth of the customers have placed since July, with London's stock, unless all is asked for.
func sliceInvoices(t *testing.T, events []replay.Event) []replay.Event {
	if tier.IsFull() {
		return events
	}
	kept := map[string]bool{}
	for _, e := range events {
		var v invoiceEvent
		if len(e.Value) > 1200 || e.Time.Format(time.DateOnly) < "2011-07" || !bytes.Contains(e.Value, []byte(`1"}],"destination"`)) {
			continue
		} else if err := json.Unmarshal(e.Value, &v); err != nil {
			t.Fatal(err)
		}
		for _, l := range v.Lines {
			kept[v.Order], kept[l.SKU], kept["product/"+l.SKU] = true, true, true
		}
	}
	return slices.DeleteFunc(events, func(e replay.Event) bool {
		return !kept[e.Key] && !strings.HasPrefix(e.Key, "location/") || e.Topic == "stock" && !bytes.Contains(e.Value, []byte("london"))
	})
}

type importSummary struct {
	Types []struct {
		Type         string
		Taken, Known int
	}
	Refused   []struct{ Code, Detail string }
	Shortages []any
}

// runImport wants an import that refuses only the data set's invalid rows.
func runImport(t *testing.T, args ...string) (taken, known int) {
	t.Helper()
	p := process.Start(t, append(args, "-o", "json")...)
	code := p.AwaitExitWithin(10 * time.Minute)
	var s importSummary
	printed := p.Output()
	for line := range strings.Lines(p.Stderr()) {
		printed = strings.Replace(printed, strings.TrimSpace(line), "", 1)
	}
	if err := json.Unmarshal([]byte(printed), &s); err != nil || code != 3*min(1, len(s.Refused)) || len(s.Shortages) > 0 {
		t.Fatalf("import = %d, %v: %.3000s", code, err, p.Output())
	}
	for _, r := range s.Refused {
		if !slices.Contains([]string{"quantity_invalid", "price_not_positive", "unknown_type"}, r.Code) {
			t.Fatalf("a row is refused: %+v", r)
		}
	}
	for _, c := range s.Types {
		if c.Type != "location" && c.Type != "product" {
			taken, known = taken+c.Taken, known+c.Known
		}
	}
	return taken, known
}

func readAnswers(t *testing.T, n *process.Node, prefix string, keys []string) map[string]jsonObject {
	t.Helper()
	answers := map[string]jsonObject{}
	for _, key := range keys {
		var a jsonObject
		if err := n.Get(prefix+key, &a); err != nil {
			t.Fatal(err)
		}
		answers[key] = a
	}
	return answers
}

// awaitSettled leaves the indexes out, because watermarks keep the groups of a live cluster busy.
func awaitSettled(t *testing.T, n *process.Node, records int64) {
	t.Helper()
	var watch settled.Watch
	idle := 0
	process.WaitUntil(t, long, "inputs applied and delivered", func() bool {
		s := n.Status()
		for _, node := range s.Nodes {
			for i := range node.Groups {
				node.Groups[i].Commit, node.Groups[i].Applied = 0, 0
			}
		}
		if s.IsSettled(&watch, records) {
			idle++
		}
		return idle == 5
	})
}

func wantNothingPublished(t *testing.T, broker string) {
	t.Helper()
	names := retail.DefaultTopics()
	newTail(t, broker, func(topic string, r *connectors.RawRecord) { t.Fatalf("the past has reached %s: %s", topic, r.Value) },
		names[retail.TopicAllocations], names[retail.TopicAlerts], names[retail.TopicDeadLetters], names[retail.TopicSales], names[retail.TopicStock]).toEnd()
}

// All but the last seven days are imported into three nodes on the replay clock, by a command that is killed and
// repeated. The cluster goes live, in more groups, and those days follow. Customers are then worth what one replay makes them.
func TestImportedInvoicesGoLive(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // imports and replays invoices
	c, broker := readCutInvoices(t), startOwnKafka(t).address()
	settings := ", groups: 2, shards: 16, clock: replay"
	if tier.IsFull() {
		settings = ", groups: 3, clock: replay"
	}
	f := startFleet(t, broker, newKey(t), settings, nil)
	command := func() []string {
		ready(t, f.nodes[0])
		return []string{"import", c.history, "--open-orders", c.open, "--addr", f.nodes[0].HTTP}
	}
	began, killed := time.Now(), process.Start(t, command()...)
	process.WaitUntil(t, long, "the first orders imported", func() bool { return f.nodes[0].Get("/v1/totals/GBP", new(any)) == nil })
	killed.Kill()
	taken, known := runImport(t, command()...)
	t.Logf("after the kill %d events were taken and %d known; in all %s, and %s of the nodes' processor time", taken, known, time.Since(began), f.nodes[0].CPU()+f.nodes[1].CPU()+f.nodes[2].CPU())

	saved := filepath.Join(t.TempDir(), "saved")
	mustRun(t, 0, "snapshot", "save", saved, "--addr", f.nodes[0].HTTP)
	for i := range f.nodes {
		f.kill(i)
	}
	f.anew("live")
	for i, path := range f.configs {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		f.configs[i] = writeRows(t, "live.yaml", bytes.Replace(text, []byte("clock: replay"), []byte("clock: wall"), 1))
		setGroups(t, f.configs[i], 4)
		mustRun(t, 0, "snapshot", "restore", saved, "--config", f.configs[i], "--clock", "wall", "--groups", "4")
	}
	f.form()
	live := f.nodes[0]
	ready(t, live)
	awaitSettled(t, live, 0)
	wantNothingPublished(t, broker)
	target := inputs(t)
	target.Marks = false
	awaitSettled(t, live, loadAt(t, producer(t, broker), target, &c.live, 0))

	// Values change with the day, so the replay's clock is brought to this instant.
	now := time.Now()
	readAll := func() []map[string]jsonObject {
		stock := readAnswers(t, live, "/v1/stock/", c.skus)
		for _, answer := range stock {
			deleteFields(answer["places"], []string{"hours"}) // they tell the minute of the lookup
		}
		customers := readAnswers(t, live, "/v1/customers/loyalty/", c.customers)
		for _, answer := range customers {
			undoCalibration(answer) // a survey follows the leap to the present, in its own time
		}
		return []map[string]jsonObject{customers, readAnswers(t, live, "/v1/orders/", c.orders),
			stock, readAnswers(t, live, "/v1/totals/", []string{"GBP"})}
	}
	before := readAll()
	taken, _ = runImport(t, command()...)
	after := readAll()
	if time.Now().UTC().Day() != now.UTC().Day() {
		tier.SkipHere(t, "midnight has changed the values")
	}
	for i := range before {
		for key, was := range before[i] {
			if is := after[i][key]; taken > 0 || !reflect.DeepEqual(is, was) && (i > 0 || !hasAged(was, is)) {
				t.Fatalf("a repeat took %d events, and %s is\n%v\nwant\n%v", taken, key, is, was)
			}
		}
	}
	for order, answer := range before[1] {
		if answer["reserved"] != 0.0 {
			t.Errorf("order %s still holds %v units after its shipment", order, answer["reserved"])
		}
	}
	for i := range f.nodes {
		f.kill(i)
	}
	c.compareWithReplay(t, before[0], now)
}

// undoCalibration leaves a customer the model's own chance of a purchase.
func undoCalibration(answer jsonObject) {
	if calibration, isCalibrated := answer["chance_calibration"].(map[string]any); isCalibrated {
		answer["purchase_chance"], answer["chance_calibration"] = calibration["model_chance"], nil
	}
}

func valueOfCustomer(answer jsonObject) map[string]any {
	value := maps.Clone(answer["value"].(map[string]any))
	delete(value, "customer") // the clusters have different keys
	return value
}

// hasAged reports whether a stage, a trend or a channel has just lapsed, which they do at the minute of a purchase.
func hasAged(was, is jsonObject) bool {
	a, b := valueOfCustomer(was), valueOfCustomer(is)
	x, y := a["terms"].(map[string]any), b["terms"].(map[string]any)
	return a["index"] == b["index"] && fmt.Sprint(a["stage"], a["trend"], x["channels"]) != fmt.Sprint(b["stage"], b["trend"], y["channels"])
}

func (c *cutInvoices) compareWithReplay(t *testing.T, got map[string]jsonObject, now time.Time) {
	d := process.StartDev(t, "--clock", "replay", "--no-sample", "--quiet", "--kafka-port", "0")
	c.all.Events = append(c.all.Events, replay.Event{Topic: "reference", Key: "location/now", Time: now,
		Value: fmt.Appendf(nil, `{"id":"now","source":"test","type":"location","time":%q,"location":"now"}`, now.UTC().Format(time.RFC3339Nano))})
	awaitSettled(t, d.Node, loadAt(t, producer(t, d.Kafka), inputs(t), &c.all, 0))
	equal := 0
	for customer, answer := range readAnswers(t, d.Node, "/v1/customers/loyalty/", c.customers) {
		if is, want := valueOfCustomer(got[customer]), valueOfCustomer(answer); reflect.DeepEqual(is, want) {
			equal++
		} else if !hasAged(answer, got[customer]) || !isLapsingAt(answer, now) {
			t.Errorf("customer %s:\n%v\nwant\n%v", customer, is, want)
		}
	}
	t.Logf("%d of %d values are equal in every field", equal, len(c.customers))
}

// isLapsingAt reports whether a customer has bought at about this time of some day.
func isLapsingAt(answer jsonObject, now time.Time) bool {
	timeline := fmt.Sprint(answer["timeline"])
	return strings.Contains(timeline, now.UTC().Format("T15:04")) || strings.Contains(timeline, now.Add(time.Minute).UTC().Format("T15:04"))
}

// Stock is imported into one live node, which limits requests. A repeat does not undo a sale.
func TestImportedStock(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts a process
	skus, text := 500, []byte("SKU;Location;Quantity\r\n")
	if tier.IsFull() {
		skus = 100_000
	}
	for row := range 10 * skus {
		text = fmt.Appendf(text, "sku-%d;store-%d;%d\r\n", row%skus, row/skus, 1+row%50)
	}
	broker := startOwnKafka(t).address()
	makeTopics(t, broker)
	n := process.StartServe(t, writeRows(t, "n1.yaml", fmt.Appendf(nil, "node: {id: n1, data: %q, peer: \"127.0.0.1:%d\", http: \"127.0.0.1:0\"}\n"+
		"cluster: {name: dev}\nkafka: {brokers: [%q]}\nlimits: {request_rate: 100}\n", filepath.Join(t.TempDir(), "data"), process.FreePort(t), broker)))
	ready(t, n)
	command, began := []string{"import", "--stock", writeRows(t, "stock.csv", text), "--as-of", "2020-02-03", "--addr", n.HTTP}, time.Now()
	taken, _ := runImport(t, command...)
	t.Logf("%d rows in %s, with %s of the node's processor time and %d MiB", taken, time.Since(began), n.CPU(), n.RSSMiB())
	if taken != 10*skus || time.Since(began) > 2*time.Minute {
		t.Errorf("want %d rows within two minutes", 10*skus)
	}
	awaitSettled(t, n, 0)
	wantNothingPublished(t, broker)
	n.Submit(`{"id":"1","type":"stock.adjusted","sku":"sku-7","location":"store-0","quantity":-3}`)
	taken, _ = runImport(t, command...)
	if place := readAnswers(t, n, "/v1/stock/", []string{"sku-7"})["sku-7"]["places"].([]any)[0].(map[string]any); taken > 0 || place["on_hand"] != 5.0 {
		t.Errorf("a repeat took %d rows, and left %v; want none, and 5 on hand", taken, place)
	}
}
