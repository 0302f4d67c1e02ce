package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const firstDecision = `first decision read back from the topic (\S+) s after`

const orderW1 = `{"order":"W-1","channel":"own_online","location":"web","currency":"CNY","destination":{"lat":39.9,"lon":116.4,"region":"BJ"},
"lines":[{"line":1,"sku":"glasses-7","quantity":2,"unit_price":"899.00"}]}`

// The first screen: addresses, a decision from the topic within 5 s, a merge and an
// offer within 10 s, little memory, an orderly end that leaves nothing behind.
func TestDevFirstScreen(t *testing.T) {
	tmp := t.TempDir()
	start := func() (d *process.Dev, inTime bool) {
		d = process.StartDevIn(t, []string{"TMPDIR=" + tmp})
		seconds, err := strconv.ParseFloat(d.AwaitOutput(firstDecision), 64)
		if err != nil {
			t.Fatal(err)
		}
		d.AwaitOutput(`c-\w+ +merged +is also c-\w+`)
		d.AwaitOutput(`c-\w+ +offered +tell_guide to guide \w+ at \w+: looked at`)
		met := time.Since(d.Began)
		t.Logf("first decision after %.1f s, merge and offer %v after the test started it; RSS %d MiB", seconds, met, d.RSSMiB())
		return d, seconds <= 5 && met <= 10*time.Second
	}
	d, inTime := start()
	for again := 0; !inTime && again < 4; again++ { // a machine with other work has bad moments
		d.Interrupt()
		d, inTime = start()
	}
	if !inTime {
		t.Error("want the first decision after at most 5 s, a merge and an offer after at most 10 s")
	}
	d.AwaitOutput(`(?s)(?:A-\d+.*){20}`)
	for _, line := range []string{`c-\w+ +granted +coupon of campaign welcome`, `K-0000-1 +assigned +video contact to \w+`, `lin +points +\+1 for contact_captured`,
		`credited +\S+ sold, in CNY: .*[\d.]+ to staff:\w+ as`, `web +redeemed +coupon of campaign welcome`} {
		d.AwaitOutput(line)
	}
	awaitSampleAnswers(t, d)
	if rss := d.RSSMiB(); rss >= 300 {
		t.Errorf("RSS = %d MiB; want below 300", rss)
	}
	if code := d.Interrupt(); code != ui.ExitOK {
		t.Errorf("Ctrl-C: exit code %d:\n%s", code, d.Output())
	}
	left, err := os.ReadDir(tmp)
	if err != nil || len(left) > 0 {
		t.Errorf("left behind in the temporary folder: %v, %v", left, err)
	}
}

// awaitSampleAnswers wants the sample shop to have given each page of the console something to show.
func awaitSampleAnswers(t *testing.T, d *process.Dev) {
	for path, want := range map[string]string{
		"/v1/activity":                    `"events":[1-9][^}]*"decisions":[1-9][^}]*"apply_p99_us":[1-9]`,
		"/v1/activity?after=2200-01-01":   `"points":\[\]`,
		"/v1/policies":                    `"name":"allocation","version":1,[^}]*"shadow_version":2.*"name":"reports"`,
		"/v1/customers?stage=purchased":   `"customer":"c-`,
		"/v1/customers/loyalty/shopper-1": `"rule":"login"[^}]*"accepted":true`,
		"/v1/orders?state=failed":         `F-0000`,
		"/v1/transfers":                   `TR-0000`,
		"/v1/proposals":                   `vase-0`,
		"/v1/worklists/sanlitun":          `"kind":"transfer"`,
		"/v1/dead-letter-counts":          `channel_unknown`,
	} {
		process.WaitUntil(t, process.Timeout, want+" at "+path, func() bool {
			var answer json.RawMessage
			return d.Get(path, &answer) == nil && regexp.MustCompile(want).Match(answer)
		})
	}
}

// What was decided is still there after kill -9, and the shop goes on.
func TestDevGoesOn(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	file := clitest.WriteFile(t, t.TempDir(), "order.json", orderW1)
	d := process.StartDev(t, "--data", dir)
	d.AwaitOutput(firstDecision)
	code, placed := d.RunCommand("order", "place", "-f", file, "-o", "json")
	if code != ui.ExitOK {
		t.Fatalf("order place = %d: %s", code, placed)
	}
	second := process.Start(t, "dev", "--data", dir, "--http", "127.0.0.1:0")
	if code := second.AwaitExit(); code != ui.ExitFailed || !oneLine(second.Output(), "in use by another process") {
		t.Errorf("second process = %d: %s", code, second.Output())
	}
	for i, stop := range []func(){d.Kill, func() {
		if code := d.Interrupt(); code != ui.ExitOK {
			t.Errorf("Ctrl-C: exit code %d:\n%s", code, d.Output())
		}
	}} {
		before := d.Status().Groups[0].Applied
		stop()
		d = process.StartDev(t, "--data", dir)
		d.AwaitOutput(firstDecision)
		if after := d.Status().Groups[0].Applied; after < before {
			t.Errorf("restart %d: applied = %d; want at least %d", i, after, before)
		}
		if code, again := d.RunCommand("order", "place", "-f", file, "-o", "json"); code != ui.ExitOK || again != placed {
			t.Errorf("restart %d: the same order again = %d: %s\nwant %s", i, code, again, placed)
		}
		if s := d.Status().Inputs; len(s) == 0 {
			t.Errorf("restart %d: no inputs", i)
		}
	}
}

// oneLine says whether the output is a single line with the text.
func oneLine(output, text string) bool {
	return strings.Contains(output, text) && strings.Count(strings.TrimSpace(output), "\n") == 0
}

func TestDevRefuses(t *testing.T) {
	foreign, closed := t.TempDir(), clitest.ClosedAddr(t)
	clitest.WriteFile(t, foreign, "holiday.jpg", "x")
	file := clitest.WriteFile(t, t.TempDir(), "file", "x")
	tests := []struct {
		name string
		args []string
		want string
	}{
		{"foreign directory", []string{"--data", foreign}, "not an Anabranch data directory: it contains holiday.jpg"},
		{"directory is a file", []string{"--data", file}, "not a directory"},
		{"broker away", []string{"--kafka", closed}, "broker " + closed + ": not reachable"},
		{"address of another machine", []string{"--http", "192.0.2.1:8470"}, "cannot assign requested address"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			p := process.Start(t, append([]string{"dev", "--http", "127.0.0.1:0"}, tt.args...)...)
			if code := p.AwaitExit(); code != ui.ExitFailed || !oneLine(p.Output(), tt.want) {
				t.Errorf("exit code %d, output:\n%s\nwant one line with %q", code, p.Output(), tt.want)
			}
		})
	}
}

// Without transactions decisions come back as well.
func TestDevAtLeastOnce(t *testing.T) {
	d := process.StartDev(t, "--delivery", "at_least_once", "--durability", "memory", "--on-gap", "skip")
	d.AwaitOutput(firstDecision)
	d.AwaitOutput(`(?s)(?:A-\d+.*){3}`)
	if code := d.Interrupt(); code != ui.ExitOK {
		t.Errorf("exit code %d:\n%s", code, d.Output())
	}
}

func TestDevPortTaken(t *testing.T) {
	first := process.StartDev(t, "--no-sample")
	second := process.Start(t, "dev", "--no-sample", "--http", first.HTTP)
	second.AwaitOutput(`\(` + regexp.QuoteMeta(first.HTTP) + ` is taken\)`)
	if code := second.Interrupt(); code != ui.ExitOK {
		t.Errorf("exit code %d:\n%s", code, second.Output())
	}
}

// A cluster can run on a broker of its own process. While the broker is away it
// waits, saying so in a line, and goes on when it is back.
func TestDevOnKafka(t *testing.T) {
	data := t.TempDir()
	broker := process.Start(t, "kafka", "--data", data, "--port", strconv.Itoa(process.FreePort(t)))
	address := broker.AwaitOutput(`Kafka on ([0-9.:]+)`)
	_, port, _ := strings.Cut(address, ":")
	d := process.StartDev(t, "--kafka", address)
	d.AwaitOutput(firstDecision)
	if d.Kafka != address {
		t.Errorf("dev says its Kafka is %s; want %s", d.Kafka, address)
	}
	broker.Kill()
	d.AwaitOutput(`inputs wait for kafka`)
	seen := strings.Count(d.Output(), "\n")
	broker = process.Start(t, "kafka", "--data", data, "--port", port)
	broker.AwaitOutput(`Kafka on ([0-9.:]+)`)
	d.AwaitOutput(`(?s)(?:.*\n){` + strconv.Itoa(seen+1) + `}.*(allocated|failed)`)
	if n := strings.Count(d.Output(), "inputs wait for kafka"); n != 1 {
		t.Errorf("dev says %d times that Kafka is away; want once:\n%s", n, d.Output())
	}
	if code := d.Interrupt(); code != ui.ExitOK {
		t.Errorf("Ctrl-C: exit code %d:\n%s", code, d.Output())
	}
	if code := broker.Interrupt(); code != ui.ExitOK {
		t.Errorf("kafka: exit code %d:\n%s", code, broker.Output())
	}
}

func TestDevWithoutSampleEnablesStateTopics(t *testing.T) {
	d := process.StartDev(t, "--no-sample")
	var policy struct {
		Current struct {
			Outputs struct {
				FulfilmentOrders bool `json:"fulfilment_orders"`
				CustomerStates   bool `json:"customer_states"`
			}
		}
	}
	code, out := d.RunCommand("policy", "get", "outputs", "-o", "json")
	if err := json.Unmarshal([]byte(out), &policy); err != nil || code != ui.ExitOK {
		t.Fatalf("policy get outputs = %d: %s", code, out)
	}
	if outputs := policy.Current.Outputs; !outputs.FulfilmentOrders || !outputs.CustomerStates {
		t.Errorf("the outputs policy is %+v; want both topics enabled", outputs)
	}
}

// What can't be applied is listed with its reason, and is applied once its
// cause is mended.
func TestDevDeadLetters(t *testing.T) {
	d := process.StartDev(t, "--no-sample")
	now := time.Now().UTC().Format(time.RFC3339Nano)
	stock := func(kind string) string {
		return fmt.Sprintf(`{"id":%[1]q,"source":"erp","type":%[1]q,"time":%q,"document":"B-1","location":"kiosk","sku":"mug-1","quantity":1}`, kind, now)
	}
	d.Submit(stock("stock.released"))
	var list struct {
		DeadLetters []struct{ ID, Code, Type string } `json:"dead_letters"`
	}
	code, out := d.RunCommand("dead-letters", "list", "-o", "json")
	if err := json.Unmarshal([]byte(out), &list); err != nil || code != ui.ExitOK {
		t.Fatalf("dead-letters list = %d: %s", code, out)
	}
	if len(list.DeadLetters) != 1 || list.DeadLetters[0].Code != "not_withheld" || list.DeadLetters[0].Type != "stock.released" {
		t.Fatalf("dead letters = %+v; want the release", list.DeadLetters)
	}
	code, out = d.RunCommand("dead-letters", "redrive", list.DeadLetters[0].ID)
	again := regexp.MustCompile(`dead_letter +not_withheld +(\S+)`).FindStringSubmatch(out)
	if code != ui.ExitFailed || again == nil {
		t.Fatalf("redrive before it is mended = %d: %s", code, out)
	}
	id := again[1]
	d.Submit(stock("stock.received"))
	d.Submit(stock("stock.withheld"))
	if code, out := d.RunCommand("dead-letters", "redrive", id); code != ui.ExitOK || !strings.Contains(out, "applied") {
		t.Errorf("redrive after it is mended = %d: %s", code, out)
	}
	if code, out := d.RunCommand("dead-letters", "show", id); code != ui.ExitFailed || !strings.Contains(out, "not_found") {
		t.Errorf("the dead letter is still there: %d: %s", code, out)
	}
	if code, out := d.RunCommand("get", "stock", "mug-1"); code != ui.ExitOK || !strings.Contains(out, "kiosk") {
		t.Errorf("get stock = %d: %s; want the released unit", code, out)
	}
}

// Three nodes in one process: any of them takes orders, leadership can be moved
// while the shop trades, and all is there after kill -9.
func TestDevThree(t *testing.T) {
	tier.Require(t, tier.CI)
	dir := filepath.Join(t.TempDir(), "data")
	file := clitest.WriteFile(t, t.TempDir(), "order.json", orderW1)
	d := process.StartDev(t, "--nodes", "3", "--data", dir)
	third := d.AwaitOutput(`node n3  http://(\S+)/`)
	d.AwaitOutput(firstDecision)
	code, placed := d.RunCommand("order", "place", "-f", file, "-o", "json", "--addr", third)
	if code != ui.ExitOK {
		t.Fatalf("order place at n3 = %d: %s", code, placed)
	}
	d.AwaitOutput(`(?s)(?:A-\d+.*){5}`)
	code, out := d.RunCommand("cluster", "transfer", "0")
	moved := regexp.MustCompile(`group 0: (n\d) leads, before it was (n\d); handed over in ([0-9.]+) ms`).FindStringSubmatch(out)
	if code != ui.ExitOK || moved == nil || moved[1] == moved[2] {
		t.Fatalf("transfer = %d: %s", code, out)
	}
	t.Log(out)
	seen := strings.Count(d.Output(), "A-")
	process.WaitUntil(t, process.Timeout, "decisions under the new leader", func() bool { return strings.Count(d.Output(), "A-") > seen+3 })
	d.Kill()
	d = process.StartDev(t, "--nodes", "3", "--data", dir)
	d.AwaitOutput(firstDecision)
	if code, again := d.RunCommand("order", "place", "-f", file, "-o", "json"); code != ui.ExitOK || again != placed {
		t.Errorf("the same order again = %d: %s\nwant %s", code, again, placed)
	}
	if rss := d.RSSMiB(); rss >= 500 {
		t.Errorf("RSS = %d MiB; want below 500", rss)
	} else {
		t.Logf("RSS %d MiB", rss)
	}
	if code := d.Interrupt(); code != ui.ExitOK || strings.Contains(d.Stderr(), "error: ") {
		t.Errorf("Ctrl-C: exit code %d:\n%s", code, d.Output())
	}
	one := process.Start(t, "dev", "--data", dir, "--http", "127.0.0.1:0")
	if code := one.AwaitExit(); code != ui.ExitFailed || !oneLine(one.Output(), "contains a cluster of 3 nodes, not 1: start it with --nodes 3") {
		t.Errorf("one node on the directory of three = %d: %s", code, one.Output())
	}
}

// idleFor is long enough for everything that comes every few seconds to come.
const idleFor = 6 * time.Second

// Three nodes that have nothing to do use hardly any processor time.
func TestDevIdle(t *testing.T) {
	d := process.StartDev(t, "--nodes", "3", "--no-sample")
	process.WaitUntil(t, process.Timeout, "ready", func() bool { return d.Status().Ready })
	before, began := d.CPU(), time.Now()
	<-time.After(idleFor) // the measurement, not a wait for something
	used, took := d.CPU()-before, time.Since(began)
	share := 100 * used.Seconds() / took.Seconds()
	t.Logf("idle: %v of processor time in %v, %.1f %% of one core", used, took.Round(time.Millisecond), share)
	if share >= 10 {
		t.Errorf("idle: %.1f %% of one core; want below 10", share)
	}
}

// Even without the sample shop, the first request finds the optional features on.
func TestDevCreditsFirstSale(t *testing.T) {
	d := process.StartDev(t, "--no-sample", "--kafka-port", "0")
	d.Submit(fmt.Sprintf(`{"id":"s-1","source":"pos","type":"sale.completed","time":%q,"receipt":"1","channel":"own_store","location":"kiosk","staff":"G1",
		"currency":"EUR","lines":[{"line":1,"sku":"mug-1","quantity":1,"unit_price":"100.00"}]}`, time.Now().Format(time.RFC3339)))
	if code, out := d.RunCommand("get", "staff", "G1"); code != ui.ExitOK || !regexp.MustCompile(`(?s)ORIGINATOR\n.* EUR +75.00 `).MatchString(out) {
		t.Errorf("get staff = %d: %s; want 75.00 EUR, and no other role than originator", code, out)
	}
}
