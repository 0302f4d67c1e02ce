package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/topology/retail"
)

// secondPrefix is before the names of a second cluster's topics.
const secondPrefix = "second."

// secondCluster is the topics of a colleague who gives his clusters the name of ours.
type secondCluster struct {
	shop   *shop
	topic  *tail
	log    *decisions // of the cluster that runs now
	orders int
}

func newSecondCluster(t *testing.T, broker string) *secondCluster {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	topics := assembly.KafkaTopics(plan)
	for i := range topics {
		topics[i].Name, topics[i].Partitions = secondPrefix+topics[i].Name, 1
	}
	ensureTopics(t, broker, topics)
	c := &secondCluster{shop: newShop(t, broker)}
	c.shop.prefix = secondPrefix
	c.shop.opening(1_000_000)
	c.topic = newTail(t, broker, func(topic string, r *connectors.RawRecord) { c.log.add(topic, r) },
		secondPrefix+retail.DefaultTopics()[retail.TopicAllocations])
	return c
}

// configureSingleNode writes the configuration of a new cluster of one node, with the name
// and the groups of a soak's, whose topics have a prefix.
func configureSingleNode(t *testing.T, broker, prefix string) (path string) {
	t.Helper()
	var topics []string
	for alias, name := range retail.DefaultTopics() {
		topics = append(topics, alias+": "+prefix+name)
	}
	dir := t.TempDir()
	path = filepath.Join(dir, "n1.yaml")
	text := fmt.Sprintf("node: {id: n1, data: %s, peer: \"127.0.0.1:%d\", http: \"127.0.0.1:0\"}\ncluster: {name: dev, groups: %d}\nkafka: {brokers: [%s]}\ntopics: {%s}\n",
		filepath.Join(dir, "n1"), process.FreePort(t), soakGroups, broker, strings.Join(topics, ", "))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// runSecondCluster runs a new cluster beside ours and the traces of its predecessors. It
// reads their orders too, and must deliver a decision for each.
func (s *soak) runSecondCluster() string {
	if s.second == nil {
		s.second = newSecondCluster(s.t, s.broker.address())
	}
	c := s.second
	c.log = newDecisions(s.t)
	n := s.faulty.StartServe(s.t, configureSingleNode(s.t, s.broker.address(), secondPrefix))
	s.orderFromSecond(n)
	hit := s.maybeRestartNode() // a new leader reads progress that both have written
	s.orderFromSecond(n)
	n.Kill()
	c.topic.toEnd()
	c.log.good()
	return fmt.Sprintf("it decided %d orders", c.log.out.Orders()) + hit
}

// orderFromSecond wants both clusters to deliver at the same time.
func (s *soak) orderFromSecond(n *process.Node) {
	s.t.Helper()
	c := s.second
	for range 20 {
		// The ids of our own first orders, so that the same shards have progress in both.
		c.shop.send(retail.TopicSales, order(fmt.Sprintf("o-%06d", c.orders), 1))
		c.orders++
	}
	c.shop.flush()
	defer func() {
		if s.t.Failed() {
			s.t.Logf("the second cluster has delivered %d of %d decisions:\n%s\n%s", c.log.out.Orders(), c.orders, askStatus(s.t, s.faulty, n).text, tailOf(n.Output()))
		}
	}()
	s.await("the second cluster's decisions are on its topic", func() bool {
		c.topic.toEnd()
		return c.log.out.Orders() == c.orders
	})
	s.awaitDecisions(s.plan.rate)
}
