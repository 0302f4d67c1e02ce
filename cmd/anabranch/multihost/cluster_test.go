//go:build linux

package multihost

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology/retail"
)

const clusterName = "retail"

// clusterConfig has the settings in which the tests' clusters differ.
type clusterConfig struct {
	groups       int
	resendWindow string // "" keeps the default
	archive      bool   // in a directory that all hosts share
}

// cluster is three nodes with TLS and tokens, set up as docs/operate/cluster.md describes.
type cluster struct {
	t      *testing.T
	config clusterConfig
	dir    string
	kafka  *broker // which a node uses from its next start
	nodes  []*node
}

// node is a member of the cluster, with its latest process.
type node struct {
	*process.Node
	host *hosts.Host
}

// startCluster creates the topics, forms a cluster, and waits until the shop has stock.
func startCluster(t *testing.T, network *hosts.Network, kafka *broker, config clusterConfig) *cluster {
	t.Helper()
	c := &cluster{t: t, config: config, dir: t.TempDir(), kafka: kafka}
	plan, err := retail.Plan()
	check(t, err)
	kafka.createTopics(assembly.KafkaTopics(plan)...)
	certificates := []string{"cluster", "certificates", clusterName, "--dir", c.dir}
	for _, name := range []string{"n1", "n2", "n3"} {
		host := network.AddHost(name)
		c.nodes = append(c.nodes, &node{host: host})
		certificates = append(certificates, name+"="+host.Address)
	}
	c.runOffline(certificates...)
	c.runOffline("key", "create", c.pathOf("people.key"))
	c.runOffline("token", "create", c.pathOf("tokens"))
	if config.archive {
		check(t, os.Mkdir(c.pathOf("archive"), 0o700))
	}
	t.Cleanup(c.logNodesIfFailed)
	c.form()

	producer := kafka.newClient()
	for number := range skuCount {
		produce(t, producer, newStockCount(skuOf(number)))
	}
	process.WaitUntil(t, process.Timeout, "the opening stock", func() bool {
		return len(kafka.readTopic(stockLevelsTopic)) >= skuCount
	})
	return c
}

func (c *cluster) pathOf(name string) string { return filepath.Join(c.dir, name) }
func (c *cluster) dataOf(n *node) string     { return c.pathOf(n.host.Name + "-data") }
func (c *cluster) configOf(n *node) string   { return c.pathOf(n.host.Name + ".yaml") }

const nodeConfig = `node: {id: $node, data: $data, peer: "$address:8471", http: "$address:8470"}
cluster: {name: $cluster, groups: $groups, join: [$join]}
privacy: {pseudonym_key_file: $dir/people.key}
http:
  auth: {tokens_file: $dir/tokens}
  tls: {cert_file: $dir/$node.pem, key_file: $dir/$node.key}
peer:
  tls: {ca_file: $dir/ca.pem, cert_file: $dir/$node.pem, key_file: $dir/$node.key}
kafka:
  brokers: ["$broker"]
`

func (c *cluster) writeConfig(n *node) {
	c.t.Helper()
	var join []string
	for _, member := range c.nodes {
		join = append(join, strconv.Quote(member.host.Address+":8471"))
	}
	values := map[string]string{
		"node": n.host.Name, "data": c.dataOf(n), "address": n.host.Address, "dir": c.dir, "broker": c.kafka.address,
		"cluster": clusterName, "groups": strconv.Itoa(c.config.groups), "join": strings.Join(join, ", "),
	}
	text := os.Expand(nodeConfig, func(name string) string { return values[name] })
	if c.config.resendWindow != "" {
		text += "  resend_window: " + c.config.resendWindow + "\n"
	}
	if c.config.archive {
		text += "archive: {url: " + c.pathOf("archive") + "}\n"
	}
	check(c.t, os.WriteFile(c.configOf(n), []byte(text), 0o600))
}

// start starts a node with the current settings, and waits until its API answers.
func (c *cluster) start(n *node) {
	c.t.Helper()
	c.writeConfig(n)
	n.Node = process.StartServeOn(c.t, n.host.Launcher, c.configOf(n))
	n.UseTLS(c.pathOf("ca.pem"), c.pathOf("tokens"))
}

func (c *cluster) form() {
	c.t.Helper()
	for _, n := range c.nodes {
		c.start(n)
	}
	c.run("cluster", "init")
	c.awaitReady()
}

// run runs a command against the first node. The command must succeed.
func (c *cluster) run(args ...string) string {
	c.t.Helper()
	code, out := c.nodes[0].RunCommand(args...)
	if code != 0 {
		c.t.Fatalf("anabranch %s: exit code %d:\n%s", strings.Join(args, " "), code, out)
	}
	return out
}

// runOffline runs a command that needs no node. The command must succeed.
func (c *cluster) runOffline(args ...string) {
	c.t.Helper()
	command := process.Start(c.t, args...)
	if code := command.AwaitExit(); code != 0 {
		c.t.Fatalf("anabranch %s: exit code %d:\n%s", strings.Join(args, " "), code, command.Output())
	}
}

func (c *cluster) awaitReady() {
	c.t.Helper()
	for _, n := range c.nodes {
		process.WaitUntil(c.t, process.Timeout, n.host.Name+" ready", func() bool { return n.Status().Ready })
	}
}

// awaitSettled waits until all input is applied and all output is delivered.
func (c *cluster) awaitSettled() {
	c.t.Helper()
	var watch settled.Watch
	process.WaitUntil(c.t, process.Timeout, "inputs applied and delivered", func() bool {
		return new(c.nodes[0].Status()).IsSettled(&watch, 0)
	})
}

// leadership is the leader of a group in one Raft term.
type leadership struct {
	Leader string
	Term   uint64
}

// listLeaderships returns the leadership of each group: the one with the highest term that any node reports.
func (c *cluster) listLeaderships() []leadership {
	c.t.Helper()
	newest := make([]leadership, c.config.groups)
	for _, n := range c.nodes {
		var view struct{ Groups []leadership }
		check(c.t, n.Get("/v1/cluster", &view))
		for group, seen := range view.Groups {
			// Within a term, a node that knows the leader is preferred.
			if cmp.Or(cmp.Compare(seen.Term, newest[group].Term), cmp.Compare(seen.Leader, newest[group].Leader)) > 0 {
				newest[group] = seen
			}
		}
	}
	return newest
}

// placeLeaders transfers leaderships until each group is led by the node at the group's position in leaders.
func (c *cluster) placeLeaders(leaders []*node) {
	c.t.Helper()
	process.WaitUntil(c.t, process.Timeout, "the leaders in place", func() bool {
		inPlace := true
		for group, current := range c.listLeaderships() {
			want := leaders[group].host.Name
			if current.Leader == want {
				continue
			}
			inPlace = false
			// A transfer may fail while the node recovers from the previous fault.
			if code, out := c.nodes[0].RunCommand("cluster", "transfer", strconv.Itoa(group), "--to", want); code != 0 {
				c.t.Logf("transfer of group %d to %s, to be retried: %s", group, want, strings.TrimSpace(out))
			}
		}
		return inPlace
	})
}

func (c *cluster) logNodesIfFailed() {
	if !c.t.Failed() {
		return
	}
	for _, n := range slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return n.Node == nil }) {
		lines := strings.Split(n.Output(), "\n")
		c.t.Logf("--- %s\n%s", n.host.Name, strings.Join(lines[max(0, len(lines)-30):], "\n"))
	}
}

// describeStatus returns what 'cluster status' prints on a node, whatever its exit code.
func describeStatus(n *node) string {
	code, out := n.RunCommand("cluster", "status")
	return fmt.Sprintf("cluster status on %s, exit code %d:\n%s", n.host.Name, code, out)
}
