package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

func expectCommand(t *testing.T, n *process.Node, code int, pattern string, args ...string) {
	t.Helper()
	if got, out := n.RunCommand(args...); got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
		t.Errorf("%v = %d: %s\nwant %d: %s", args, got, out, code, pattern)
	}
}

const oldCount = `{"id":"k","source":"wms","type":"stock.counted","time":"2020-01-01T00:00:00Z","sku":"cup","location":"shop","quantity":5}`

func TestEventSend(t *testing.T) {
	t.Parallel()
	n := process.StartDev(t, "--no-sample", "--kafka-port", "0").Node
	good := clitest.WriteFile(t, t.TempDir(), "good.json", oldCount)
	mixed := clitest.WriteFile(t, t.TempDir(), "mixed.json", "["+strings.Replace(oldCount, "counted", "countd", 1)+",\r\n"+oldCount+"]")
	expectCommand(t, n, ui.ExitFailed, `1 +k +stock.countd +refused +unknown_type.*2 +k +stock.counted +dead_letter +clock_behind +dl-`+
		`.*did you mean stock.counted.*line 2: .*30 days.*hint: --now.*2 of 2 events`, "event", "send", "-f", mixed)
	expectCommand(t, n, ui.ExitOK, `"outcome": "applied"`, "event", "send", "-f", good, "--now", "-o", "json")
	expectCommand(t, n, ui.ExitOK, `duplicate`, "event", "send", "-f", good, "--now")
	misspelt := clitest.WriteFile(t, t.TempDir(), "misspelt.json", `{"id":"p","type":"product","sku":"cup","safty_stock":2}`)
	expectCommand(t, n, ui.ExitOK, `applied.*line 1: unknown fields were ignored: safty_stock`, "event", "send", "-f", misspelt)
	expectCommand(t, n, ui.ExitOK, `shop .* 5 `, "get", "stock", "cup")
	expectCommand(t, n, ui.ExitUsage, `"decided" is not one of .*allocation.decided`, "tail", "decided")
}

func TestBannerCommandsRun(t *testing.T) {
	t.Parallel()
	dir, port := filepath.Join(t.TempDir(), "data"), strconv.Itoa(process.FreePort(t))
	d := process.StartDev(t, "--data", dir, "--kafka-port", port)
	const suggested = `(?s)try:\n(.*)\nCtrl-C`
	commands := d.AwaitOutput(suggested)
	if !strings.Contains(commands, "boutique") || d.Kafka != "127.0.0.1:"+port {
		t.Errorf("want the boutique and port %s:\n%s", port, d.Output())
	}
	for line := range strings.SplitSeq(commands, "\n") {
		if !strings.HasSuffix(line, " --addr "+d.HTTP) {
			t.Fatalf("%s: not for this node", line)
		}
		process.WaitUntil(t, process.Timeout, line, func() bool { // the shop is still opening
			return exec.CommandContext(t.Context(), "sh", "-c", "ANABRANCH_LIMIT=1 "+line).Run() == nil
		})
	}
	second := process.Start(t, "dev", "--http", "127.0.0.1:0", "--kafka-port", port)
	if code := second.AwaitExit(); code != ui.ExitFailed || !oneLine(second.Output(), "--kafka-port "+port+" is in use") {
		t.Errorf("the same port again = %d: %s", code, second.Output())
	}
	if code := d.Interrupt(); code != ui.ExitOK || strings.Contains(d.Stderr(), "error: ") {
		t.Errorf("Ctrl-C = %d: %s", code, d.Stderr())
	}
	for _, boutique := range []bool{false, true} {
		clitest.WriteFile(t, dir, "sample.json", fmt.Sprintf(`{"opened":true,"tick":10,"boutique":%t}`, boutique))
		d = process.StartDev(t, "--data", dir, "--kafka-port", "0")
		if commands := d.AwaitOutput(suggested); strings.Contains(commands, "boutique") != boutique {
			t.Errorf("boutique %t:\n%s", boutique, commands)
		}
		d.Kill()
	}
}

// countZstdFiles counts the files of a broker's topic that hold a Zstandard frame.
func countZstdFiles(t *testing.T, dir, topic string) (n int) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !strings.Contains(path, topic) {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte("\x28\xb5\x2f\xfd")) {
			n++
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestReplayWaitsAndAllCompress(t *testing.T) {
	t.Parallel()
	dir, addr := t.TempDir(), clitest.ClosedAddr(t)
	file := clitest.WriteFile(t, dir, "events.jsonl", strings.Replace(oldCount, "cup", strings.Repeat("cup", 100), 1))
	replay := process.Start(t, "replay", "events", file, "--addr", addr, "--kafka-compression", "zstd")
	replay.AwaitOutput("waiting up to 1m0s for the node")
	broker := process.Start(t, "kafka", "--port", "0", "--data", dir+"/broker")
	node := process.StartServe(t, clitest.WriteFile(t, dir, "n1.yaml", fmt.Sprintf(`node: {id: n1, data: %s/n1, peer: "127.0.0.1:%d", http: %q}
cluster: {name: shop, shards: 16}
kafka: {brokers: [%s], compression: zstd}`, dir, process.FreePort(t), addr, broker.AwaitOutput(`Kafka on ([0-9.:]+)`))))
	if code := replay.AwaitExit(); code != ui.ExitOK {
		t.Fatalf("replay = %d: %s", code, replay.Output())
	}
	node.Kill()
	broker.Interrupt()
	dev := process.StartDev(t, "--data", dir+"/dev", "--kafka-port", "0", "--kafka-compression", "zstd")
	dev.AwaitOutput(firstDecision)
	dev.Interrupt()
	for topic, folder := range map[string]string{"retail.stock": "broker", "retail.dead-letters": "broker", "retail.reference": "dev", "retail.allocations": "dev"} {
		if countZstdFiles(t, filepath.Join(dir, folder), topic) == 0 {
			t.Errorf("%s: %s is not compressed", folder, topic)
		}
	}
}

// Orderly restarts log no errors and tail outlives them. A killed node is an error, and a
// missing leader is named.
func TestRollingRestart(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	dir := t.TempDir()
	nodes, configs := serveThree(t, dir, startKafka(t))
	expectCommand(t, nodes[0], ui.ExitOK, "formed", "cluster", "init")
	stock(nodes[0], "cup", 9)
	all := slices.Clone(nodes)
	lead := leader(t, nodes)
	tail := process.Start(t, "tail", "allocation.decided", "--addr", nodes[lead].HTTP+","+nodes[(lead+2)%3].HTTP)
	tail.AwaitOutput("following")
	for step := range nodes {
		i, number := (lead+step)%3, fmt.Sprint("W-", step)
		if code := nodes[i].Terminate(); code != ui.ExitOK {
			t.Errorf("SIGTERM = %d: %s", code, nodes[i].Output())
		}
		tail.AwaitOutput(`(?s)is unreachable.*following`)
		place(t, nodes[(i+1)%3], order(t, number, "cup"))
		if step < 2 { // restarted nodes have other ports
			tail.AwaitOutput(`allocation.decided .*order=` + number)
		}
		nodes[i] = process.StartServe(t, configs[i])
		nodes[i].AwaitOutput(`"msg":"ready"`)
		all = append(all, nodes[i])
	}
	if code := tail.Interrupt(); code != ui.ExitOK {
		t.Errorf("tail = %d: %s", code, tail.Output())
	}
	restartAll(t, nodes, configs)
	nodes[2].Terminate()
	nodes[1].Terminate()
	expectCommand(t, nodes[0], ui.ExitFailed, "group 0 has no leader.*no response from n2, n3", "get", "stock", "cup")
	all = append(all, nodes...)
	nodes[1] = process.StartServe(t, configs[1])
	nodes[1].AwaitOutput(`"msg":"ready"`) // so it has heard n1
	for _, n := range append(all, nodes[1]) {
		for _, line := range regexp.MustCompile(`.*"level":"ERROR".*`).FindAllString(n.Output(), -1) {
			t.Error(line)
		}
	}
	nodes[0].Kill()
	nodes[1].AwaitOutput(`"level":"ERROR","msg":"node is down or unreachable".*"n1"`)
}
