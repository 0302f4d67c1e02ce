package acceptance

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Release 0.3.0 writes over four fifths of the log that triggers a snapshot, and both builds start from copies of it.
// The test is not parallel, since it measures.
func TestRestartWithFullLog(t *testing.T) {
	tier.Require(t, tier.Full) // places 380,000 orders, one after the other
	release := process.BuildRelease(t, process.Releases[slices.IndexFunc(process.Releases, func(r process.Release) bool { return r.Version == "0.3.0" })])
	r := newRestartedNode(t)
	n := release.StartServe(t, r.config)
	fillLog(t, n)
	n.Kill()
	killed := r.saveData(t)

	n = release.StartServe(t, r.config)
	ready(t, n)
	stopRelease(t, n)
	stopped := r.saveData(t)

	for how, saved := range map[string]string{"kill -9": killed, "an orderly stop": stopped} {
		var before, now []time.Duration
		var reasons string
		for range 3 {
			took, _ := r.measureStart(t, release, saved)
			before = append(before, took)
			took, told := r.measureStart(t, process.Build(process.Program()), saved)
			now, reasons = append(now, took), reasons+told
		}
		t.Logf("processor time of a start after %s: %v, and %v with 0.3.0", how, now, before)
		if got, most := slices.Min(now), slices.Min(before)/5; got > most {
			t.Errorf("start after %s = %v of processor time; want at most %v, a fifth of 0.3.0's", how, got, most)
		}
		if !strings.Contains(reasons, "log records checked") || !strings.Contains(reasons, "is catching up") {
			t.Errorf("/readyz told no progress after %s:\n%s", how, reasons)
		}
	}
}

// fillLog waits for each order, so that it gets an entry of its own.
func fillLog(t *testing.T, n *process.Node) {
	const orders, skus, rate = 380_000, 1000, 500
	send := func(kind, id, fields string) {
		n.Submit(fmt.Sprintf(`{"id":%q,"source":"test","type":%q,"time":%q,%s}`, id, kind, time.Now().Format(time.RFC3339Nano), fields))
	}
	n.Submit(location("s", true))
	for i := range skus {
		send("stock.counted", fmt.Sprint("c", i), fmt.Sprintf(`"sku":"k%d","location":"s","pool":"store","quantity":10000,"document":"C"`, i))
	}
	// After a kill, any build decides the last seconds' orders again. So these come at the rate
	// that fills the log in 13 minutes, whatever the machine could do.
	pace := time.Tick(time.Second / rate)
	for i := range orders {
		if i >= orders-15*rate {
			<-pace
		}
		send("order.placed", fmt.Sprint("e", i), fmt.Sprintf(`"order":"o%d","channel":"own_online","location":"web","currency":"EUR",`+
			`"destination":{"lat":31,"lon":121},"lines":[{"line":1,"sku":"k%d","quantity":1,"unit_price":"10.00"}]`, i, i%skus))
	}
}

// restartedNode has a fixed address, so that it can be asked before it has logged one.
type restartedNode struct{ config, data, address string }

func newRestartedNode(t *testing.T) restartedNode {
	broker, dir := startOwnKafka(t).address(), t.TempDir()
	makeTopics(t, broker)
	r := restartedNode{config: dir + "/n1.yaml", data: dir + "/data", address: fmt.Sprint("127.0.0.1:", process.FreePort(t))}
	text := fmt.Sprintf("node: {id: n1, data: %s, peer: \"127.0.0.1:%d\", http: %q}\ncluster: {name: dev, durability: memory}\n"+
		"kafka: {brokers: [%s]}\nlimits: {request_rate: 100000}\n", r.data, process.FreePort(t), r.address, broker)
	if err := os.WriteFile(r.config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return r
}

func (r restartedNode) saveData(t *testing.T) string {
	saved := t.TempDir() + "/data"
	replaceByCopy(t, saved, r.data)
	return saved
}

// measureStart returns the processor time until the node decides, and what /readyz has said until then.
func (r restartedNode) measureStart(t *testing.T, build process.Build, saved string) (took time.Duration, reasons string) {
	replaceByCopy(t, r.data, saved)
	p := build.Start(t, "serve", "--config", r.config)
	defer p.Kill()
	process.WaitUntil(t, process.Timeout, "the node decides", func() bool {
		// Kafka may have output of an earlier start that this copy lacks, which raises an alarm.
		resp, err := http.Get("http://" + r.address + "/readyz?alarms=ignore")
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		body, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		reasons += string(body)
		return resp.StatusCode == http.StatusOK
	})
	return p.CPU(), reasons
}

// replaceByCopy keeps the files' modes, which a node checks.
func replaceByCopy(t *testing.T, target, source string) {
	if err := os.RemoveAll(target); err != nil {
		t.Fatal(err)
	}
	if p := process.Build("cp").Start(t, "-a", source, target); p.AwaitExit() != 0 {
		t.Fatal(p.Output())
	}
}
