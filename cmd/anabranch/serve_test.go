package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

// startKafka runs an embedded broker in its own process.
func startKafka(t *testing.T) (address string) {
	t.Helper()
	broker := process.Start(t, "kafka", "--port", strconv.Itoa(process.FreePort(t)))
	return broker.AwaitOutput(`Kafka on ([0-9.:]+)`)
}

// serveConfig is the configuration of a node of a test, more keys behind it.
func serveConfig(t *testing.T, dir, id, kafka, more string) string {
	t.Helper()
	return clitest.WriteFile(t, dir, id+".yaml", fmt.Sprintf(`node: {id: %s, data: %s, peer: "127.0.0.1:%d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, durability: memory}
kafka: {brokers: [%s]}
%s`, id, filepath.Join(dir, id), process.FreePort(t), kafka, more))
}

// stock makes a store with stock known to the cluster.
func stock(n *process.Node, sku string, quantity int) {
	now := time.Now().UTC().Format(time.RFC3339Nano)
	n.Submit(fmt.Sprintf(`{"id":"l-1","source":"erp","type":"location","time":%q,"location":"sanlitun","kind":"store","channel":"own_store",
		"lat":39.93,"lon":116.45,"region":"BJ","timezone":"Asia/Shanghai","opens":"10:00","closes":"22:00","pools":["store"]}`, now))
	n.Submit(fmt.Sprintf(`{"id":"l-2","source":"erp","type":"location","time":%q,"location":"web","kind":"web","channel":"own_online"}`, now))
	n.Submit(fmt.Sprintf(`{"id":"k-1","source":"wms","type":"stock.counted","time":%q,"sku":%q,"location":"sanlitun","pool":"store","quantity":%d,"document":"CNT-1"}`, now, sku, quantity))
}

// order writes an order of one unit to a file.
func order(t *testing.T, number, sku string) (file string) {
	t.Helper()
	return clitest.WriteFile(t, t.TempDir(), number+".json", fmt.Sprintf(`{"order":%q,"channel":"own_online","location":"web","currency":"CNY",
"destination":{"lat":39.9,"lon":116.4,"region":"BJ"},"lines":[{"line":1,"sku":%q,"quantity":1,"unit_price":"899.00"}]}`, number, sku))
}

// place places an order over a node and returns its decision.
func place(t *testing.T, n *process.Node, file string) (answer string) {
	t.Helper()
	code, out := n.RunCommand("order", "place", "-f", file, "-o", "json")
	if code != ui.ExitOK || !strings.Contains(out, "allocated") {
		t.Fatalf("order place = %d: %s", code, out)
	}
	return out
}

// A node by its configuration: topics of its own, TLS and tokens, and all is
// there again at the next start.
func TestServeOne(t *testing.T) {
	dir := t.TempDir()
	secure(t, dir)
	config := serveConfig(t, dir, "n1", startKafka(t), fmt.Sprintf(`topics: {allocations: shop.allocations, sales: shop.sales}
http: {tls: {cert_file: %s/http.pem, key_file: %[1]s/http.key}, auth: {tokens_file: %[1]s/tokens}}
`, dir))
	token := clitest.WriteFile(t, dir, "token", "a-token-of-the-shop\n")
	n := process.StartServe(t, config)
	n.UseTLS(dir+"/http.pem", token)
	n.AwaitOutput(`"msg":"output topics made","topics":\["shop.allocations"\]`)
	n.AwaitOutput(`"msg":"input topics don't exist","topics":\["shop.sales"\]`)
	n.AwaitOutput(`(?s)"msg":"output topics made".*"msg":"ready"`) // in this order
	stock(n, "glasses-7", 3)
	file := order(t, "W-1", "glasses-7")
	placed := place(t, n, file)
	if code, out := n.RunCommand("cluster", "status"); code != ui.ExitOK || !strings.Contains(out, "waiting: the topic doesn't exist") {
		t.Errorf("cluster status = %d: %s", code, out)
	}
	if code, out := n.RunCommand("get", "stock", "glasses-7", "--token-file", clitest.WriteFile(t, dir, "other", "not-one-of-the-tokens")); code != ui.ExitFailed || !strings.Contains(out, "401 token_missing") {
		t.Errorf("get stock without a good token = %d: %s", code, out)
	}
	if code := n.Terminate(); code != ui.ExitOK {
		t.Errorf("SIGTERM: exit code %d:\n%s", code, n.Output())
	}
	for line := range strings.Lines(n.Stderr()) {
		if !json.Valid([]byte(line)) {
			t.Errorf("log line is not JSON: %s", line)
		}
	}
	n = process.StartServe(t, config)
	n.UseTLS(dir+"/http.pem", token)
	n.AwaitOutput(`"msg":"ready"`)
	if again := place(t, n, file); again != placed {
		t.Errorf("the same order after a restart: %s\nwant %s", again, placed)
	}
}

// secure makes what a secured API needs: a certificate and tokens, and some
// that are not as they should be.
func secure(t *testing.T, dir string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	clitest.WriteFile(t, dir, "http.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
	keyText := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}))
	clitest.WriteFile(t, dir, "http.key", keyText)
	clitest.WriteFile(t, dir, "tokens", "# of the shop\na-token-of-the-shop\n\nthe-next-one-of-it\n")
	clitest.WriteFile(t, dir, "short", "a-token-of-the-shop\nshort\n")
	for _, open := range []string{clitest.WriteFile(t, dir, "open", "a-token-of-the-shop\n"), clitest.WriteFile(t, dir, "open.key", keyText)} {
		if err := os.Chmod(open, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// serveThree starts three nodes that join each other.
func serveThree(t *testing.T, dir, kafka string) (nodes []*process.Node, configs []string) {
	t.Helper()
	if code, out, errs := run(t, "key", "create", dir+"/people.key"); code != ui.ExitOK {
		t.Fatalf("key create = %d: %s%s", code, out, errs)
	}
	peers := process.FreePorts(t, 3)
	join := fmt.Sprintf("127.0.0.1:%d, 127.0.0.1:%d, 127.0.0.1:%d", peers[0], peers[1], peers[2])
	for i, port := range peers {
		id := fmt.Sprintf("n%d", i+1)
		config := clitest.WriteFile(t, dir, id+".yaml", fmt.Sprintf(`node: {id: %s, data: %s, peer: "127.0.0.1:%d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, join: [%s]}
kafka: {brokers: [%s]}
privacy: {pseudonym_key_file: %s/people.key}
`, id, filepath.Join(dir, id), port, join, kafka, dir))
		configs = append(configs, config)
		nodes = append(nodes, process.StartServe(t, config))
	}
	return nodes, configs
}

// leader asks the nodes that run which of them leads.
func leader(t *testing.T, nodes []*process.Node) (lead int) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, "a leader", func() bool {
		for i, n := range nodes {
			var s struct{ Groups []struct{ Role string } }
			if n != nil && n.Get("/v1/cluster", &s) == nil && len(s.Groups) == 1 && s.Groups[0].Role == "leader" {
				lead = i
				return true
			}
		}
		return false
	})
	return lead
}

// Three processes: formed once, decisions over any node, a leader that is asked
// to end hands over, and all is there after a restart of all.
func TestServeThree(t *testing.T) {
	dir := t.TempDir()
	nodes, configs := serveThree(t, dir, startKafka(t))
	if code, out := nodes[1].RunCommand("cluster", "init"); code != ui.ExitOK || !strings.Contains(out, "cluster shop is formed of 3 nodes") {
		t.Fatalf("cluster init = %d: %s", code, out)
	}
	if code, out := nodes[2].RunCommand("cluster", "init"); code != ui.ExitOK {
		t.Errorf("cluster init again = %d: %s; want nothing changed", code, out)
	}
	lead := leader(t, nodes)
	follower := nodes[(lead+1)%3]
	stock(follower, "glasses-7", 9)
	file := order(t, "W-1", "glasses-7")
	placed := place(t, follower, file)

	to := (lead + 1) % 3
	code, out := nodes[(lead+2)%3].RunCommand("cluster", "transfer", "0", "--to", fmt.Sprintf("n%d", to+1))
	if code != ui.ExitOK || !strings.Contains(out, fmt.Sprintf("group 0: n%d leads, before it was n%d", to+1, lead+1)) {
		t.Errorf("transfer = %d: %s", code, out)
	}
	t.Logf("transfer: %s", out)

	lead = leader(t, nodes)
	ended := time.Now()
	if code := nodes[lead].Terminate(); code != ui.ExitOK {
		t.Errorf("SIGTERM of the leader: exit code %d:\n%s", code, nodes[lead].Output())
	}
	nodes[lead] = nil
	next := leader(t, nodes)
	t.Logf("the leader ended and another led %v after SIGTERM", time.Since(ended).Round(time.Millisecond))
	place(t, nodes[next], order(t, "W-2", "glasses-7"))
	status(t, nodes[next], fmt.Sprintf("node n%d is unreachable", lead+1))
	// The address that nobody listens on is passed over.
	if code, out := nodes[next].RunCommand("get", "order", "W-2", "--addr", fmt.Sprintf("127.0.0.1:%d,%s", process.FreePort(t), nodes[next].HTTP)); code != ui.ExitOK {
		t.Errorf("get over two addresses = %d: %s", code, out)
	}
	restartAll(t, nodes, configs)
	if again := place(t, nodes[lead], file); again != placed {
		t.Errorf("the same order after a restart of all: %s\nwant %s", again, placed)
	}
}

// status wants a line of 'cluster status'.
func status(t *testing.T, n *process.Node, want string) {
	t.Helper()
	if code, out := n.RunCommand("cluster", "status"); code != ui.ExitOK || !strings.Contains(out, want) {
		t.Errorf("cluster status = %d: %s\nwant %q", code, out, want)
	}
}

// restartAll ends the nodes that run, and starts all.
func restartAll(t *testing.T, nodes []*process.Node, configs []string) {
	t.Helper()
	for _, n := range nodes {
		if n != nil {
			n.Signal(os.Interrupt)
		}
	}
	for i, n := range nodes {
		if n != nil {
			if code := n.AwaitExit(); code != ui.ExitOK {
				t.Errorf("exit code %d:\n%s", code, n.Output())
			}
		}
		nodes[i] = process.StartServe(t, configs[i])
	}
	for _, n := range nodes {
		n.AwaitOutput(`"msg":"ready"`)
	}
}

// What can't work is refused in one line, or in one per fault of the file.
func TestServeRefuses(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	dir := t.TempDir()
	secure(t, dir)
	other := filepath.Join(t.TempDir(), "other")
	open := process.StartServe(t, serveConfig(t, filepath.Dir(other), "other", clitest.ClosedAddr(t), ""))
	if code := open.Terminate(); code != ui.ExitOK {
		t.Fatalf("exit code %d:\n%s", code, open.Output())
	}
	tests := []struct{ name, node, more, want string }{
		{"API port taken", "http: " + taken.Addr().String(), "", "address already in use"},
		{"peer port taken", `http: "127.0.0.1:0", peer: ` + taken.Addr().String(), "", "address already in use"},
		{"no certificate", "", "http: {tls: {cert_file: none.pem, key_file: none.key}}", "http.tls: open none.pem: no such file"},
		{"no authority", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "], tls: {ca_file: none.pem}}", "kafka.tls.ca_file: open none.pem: no such file"},
		{"no password", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "], sasl: {mechanism: PLAIN, user: u, password_file: none}}", "password_file: open none: no such file"},
		{"no peer certificate", "", "peer: {tls: {ca_file: none.pem, cert_file: none.pem, key_file: none.key}}", "none.pem: no such file"},
		{"tokens for all to read", "", "http: {auth: {tokens_file: " + dir + "/open}}", "has mode 0644: other users can read the file; run chmod 600"},
		{"API key for all to read", "", "http: {tls: {cert_file: " + dir + "/http.pem, key_file: " + dir + "/open.key}}", "http.tls: " + dir + "/open.key has mode 0644: other users can read the file; run chmod 600 " + dir + "/open.key"},
		{"peer key for all to read", "", "peer: {tls: {ca_file: " + dir + "/http.pem, cert_file: " + dir + "/http.pem, key_file: " + dir + "/open.key}}", "peer.tls.key_file: " + dir + "/open.key has mode 0644"},
		{"Kafka key for all to read", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "], tls: {cert_file: " + dir + "/http.pem, key_file: " + dir + "/open.key}}", "kafka.tls.key_file: " + dir + "/open.key has mode 0644"},
		{"password for all to read", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "], sasl: {mechanism: PLAIN, user: u, password_file: " + dir + "/open}}", "kafka.sasl.password_file: " + dir + "/open has mode 0644"},
		{"registry's token for all to read", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "]}\nschema_registry: {urls: ['http://" + clitest.ClosedAddr(t) + "'], token_file: " + dir + "/open}", "schema_registry.token_file: " + dir},
		{"no token for the registry", "", "kafka: {brokers: [" + clitest.ClosedAddr(t) + "]}\nschema_registry: {urls: ['http://" + clitest.ClosedAddr(t) + "'], token_file: none}", "schema_registry.token_file: open none"},
		{"short token", "", "http: {auth: {tokens_file: " + dir + "/short}}", "short:2: a token must have 16 or more characters"},
		{"no key", "", "privacy: {pseudonym_key_file: none.key}", "none.key: no such file"},
		{"directory of another node", "data: " + other, "", "node is other, not n1"},
		{"directory of something else", "data: " + dir, "", "not an Anabranch data directory"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			own := t.TempDir()
			node := `id: n1, ` + tt.node
			for _, key := range []string{"data: " + own + "/data", `http: "127.0.0.1:0"`, "peer: 127.0.0.1:" + strconv.Itoa(process.FreePort(t))} {
				if name, _, _ := strings.Cut(key, ":"); !strings.Contains(node, name+": ") {
					node += ", " + key
				}
			}
			text := "node: {" + strings.ReplaceAll(node, ", ,", ",") + "}\ncluster: {name: shop, shards: 16}\n"
			if !strings.HasPrefix(tt.more, "kafka") {
				text += "kafka: {brokers: [" + clitest.ClosedAddr(t) + "]}\n"
			}
			p := process.Start(t, "serve", "--config", clitest.WriteFile(t, own, "n1.yaml", text+tt.more+"\n"))
			if code := p.AwaitExit(); code != ui.ExitFailed || !oneLine(p.Output(), tt.want) {
				t.Errorf("exit code %d, output:\n%s\nwant one line with %q", code, p.Output(), tt.want)
			}
		})
	}
}

func TestServeConfig(t *testing.T) {
	dir := t.TempDir()
	good := serveConfig(t, dir, "n1", "kafka:9092", "")
	t.Setenv("ANABRANCH_LOG_LEVEL", "debug")
	code, out, errs := run(t, "serve", "--config", good, "--print-config")
	if code != ui.ExitOK || !strings.Contains(out, "# ANABRANCH_LOG_LEVEL") || !strings.Contains(out, "# "+good+":2:17") || !strings.Contains(out, "# default") {
		t.Errorf("print-config = %d: %s%s", code, out, errs)
	}
	bad := clitest.WriteFile(t, dir, "bad.yaml", "node: {id: n1, dta: x}\ncluster: {name: shop, durability: ssd}\nkafka: {brokers: ["+clitest.ClosedAddr(t)+"]}\n")
	code, _, errs = run(t, "serve", "--config", bad)
	if code != ui.ExitFailed || !strings.Contains(errs, "bad.yaml has 3 errors:") || !strings.Contains(errs, bad+":2:35: cluster.durability") {
		t.Errorf("bad configuration = %d: %s", code, errs)
	}
	if code, _, errs = run(t, "serve"); code != ui.ExitUsage || !strings.Contains(errs, "--config is missing") {
		t.Errorf("no configuration = %d: %s", code, errs)
	}
}

// While Kafka is away a node waits and says so, and it can still be ended.
func TestServeWaitsForKafka(t *testing.T) {
	n := process.StartServe(t, serveConfig(t, t.TempDir(), "n1", clitest.ClosedAddr(t), ""))
	n.AwaitOutput(`"msg":"inputs wait for kafka"`)
	if code := n.Terminate(); code != ui.ExitOK {
		t.Errorf("SIGTERM: exit code %d:\n%s", code, n.Output())
	}
	if lines := strings.Count(n.Output(), "wait for kafka"); lines != 1 {
		t.Errorf("%d lines say that Kafka is away; want 1:\n%s", lines, n.Output())
	}
}

func TestServeRefusesCleanupPolicy(t *testing.T) {
	broker := startKafka(t)
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: []string{broker}})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if _, err := admin.CreateMissing(t.Context(), []kafka.Topic{{Name: "shop.in", Partitions: 4}, {Name: "shop.out", Partitions: 4}}); err != nil {
		t.Fatal(err)
	}
	n := process.StartServe(t, serveConfig(t, t.TempDir(), "n1", broker, "topics: {reference: shop.in, stock-levels: shop.out}\n"))
	if code := n.AwaitExit(); code != ui.ExitFailed || !strings.Contains(n.Output(), "shop.in: cleanup.policy") || !strings.Contains(n.Output(), "shop.out: cleanup.policy") {
		t.Errorf("exit code %d:\n%s\nwant both topics refused", code, n.Output())
	}
}

// A node without tokens or certificates says so, and keeps the guards that it is given.
func TestServeWithoutTokens(t *testing.T) {
	dir := t.TempDir()
	// It listens on loopback, and advertises a name as it would behind a proxy.
	n := process.StartServe(t, clitest.WriteFile(t, dir, "n1.yaml", fmt.Sprintf(`
node: {id: n1, data: %s/n1, peer: "127.0.0.1:%d", advertise: "n1.localhost:%[2]d", http: "127.0.0.1:0"}
cluster: {name: shop, shards: 16, durability: memory}
kafka: {brokers: [%s]}
http: {hosts: [shop.example], metrics: {tokens_file: %s}}
limits: {live_feeds_per_host: 1}
`, dir, process.FreePort(t), startKafka(t), clitest.WriteFile(t, dir, "scraper", "a-token-of-the-scraper\n"))))
	n.AwaitOutput(`OPEN TO THE NETWORK: the peer port`)
	n.AwaitOutput(`"msg":"ready"`)
	if _, out := n.RunCommand("cluster", "status"); !strings.Contains(out, "can pose as a node") || strings.Contains(out, "All is well") {
		t.Errorf("cluster status does not warn:\n%s", out)
	}
	for _, tt := range []struct {
		host, path string
		want       int
	}{
		{"other.example", "/v1/cluster", 403}, {"shop.example", "/v1/cluster", 200}, {"localhost", "/metrics", 401},
		{"localhost", "/v1/live", 200}, {"localhost", "/v1/live", 429},
	} {
		r, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+n.HTTP+tt.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = tt.host
		resp, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if resp.StatusCode != tt.want {
			t.Errorf("GET %s as %s = %d; want %d", tt.path, tt.host, resp.StatusCode, tt.want)
		}
	}
}

func TestGetKeysThatLookLikePaths(t *testing.T) {
	n := process.StartServe(t, serveConfig(t, t.TempDir(), "n1", startKafka(t), ""))
	for i, sku := range []string{".", "..", "/", "-"} {
		stock(n, sku, 7654+i)
		if code, out := n.RunCommand("get", "stock", sku, "-o", "json"); code != ui.ExitOK || !strings.Contains(out, fmt.Sprint(7654+i)) {
			t.Errorf("get stock %s = %d: %s", sku, code, out)
		}
	}
}

// Both the lowered limits and the certificate's unknown expiry would be logged by a start that succeeds.
func TestFailedStartSaysOnlyWhy(t *testing.T) {
	dir := t.TempDir()
	faulty := clitest.WriteFile(t, dir, "peer.pem", "no certificate")
	settings := fmt.Sprintf("limits: {connections: 1000000}\npeer: {tls: {ca_file: %s, cert_file: %[1]s, key_file: %[1]s}}", faulty)
	p := process.Start(t, "serve", "--config", serveConfig(t, dir, "n1", startKafka(t), settings))
	code := p.AwaitExit()
	if first, _, _ := strings.Cut(p.Stderr(), "\n"); code != ui.ExitFailed || !strings.Contains(first, "contains no PEM certificate") {
		t.Errorf("serve = %d: %s; want the reason first", code, p.Stderr())
	}
}
