package acceptance

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// singleNode is a cluster of one, which has no other node's clock to compare its own with.
type singleNode struct {
	t              *testing.T
	program        process.Build
	config, faults string
	node           *process.Node
	shop           *shop
	log            *decisions
	topics         *tail
}

// A node starts with its clock 40 days ahead. Log time does not follow and orders are
// decided, then and afterwards. An operator may have it follow, and may take that back.
func TestClockJumpOfSingleNode(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // builds the program with faults
	c := newSingleNode(t)
	c.restart(`{}`)
	c.decideOrder("before")

	c.restart(clockAhead)
	c.decideOrder("while-ahead")
	c.awaitLogTime(0)
	c.restart(`{}`)
	c.decideOrder("set-right")
	c.awaitStatus("all is well", statusReport.allWell)

	c.restart(clockAhead)
	c.acceptClock()
	c.awaitLogTime(clockJump)
	c.restart(`{}`)
	c.acceptClock()
	c.awaitLogTime(0)
	c.decideOrder("taken-back")
	c.restart(`{}`)
	c.decideOrder("after")
	c.awaitStatus("all is well", statusReport.allWell)
	c.log.good()
	if code := c.node.Interrupt(); code != 0 {
		t.Fatalf("exit code %d:\n%s", code, tailOf(c.node.Output()))
	}
	mustRun(t, 0, "verify", filepath.Join(filepath.Dir(c.config), "n1"))
}

func newSingleNode(t *testing.T) *singleNode {
	t.Helper()
	program, broker := process.NewBuild(t, "faults"), startOwnKafka(t).address()
	makeTopics(t, broker)
	c := &singleNode{t: t, program: program, config: configureSingleNode(t, broker, ""),
		faults: filepath.Join(t.TempDir(), "faults"), shop: newShop(t, broker), log: newDecisions(t)}
	names := retail.DefaultTopics()
	c.topics = newTail(t, broker, func(topic string, r *connectors.RawRecord) {
		if topic == names[retail.TopicDeadLetters] {
			t.Fatalf("an event was refused: %s", r.Value)
		}
		c.log.add(topic, r)
	}, names[retail.TopicAllocations], names[retail.TopicDeadLetters])
	c.shop.opening(100)
	return c
}

// restart starts the node with orders for its clock.
func (c *singleNode) restart(orders string) {
	c.t.Helper()
	if c.node != nil {
		c.node.Kill()
	}
	process.InjectFaults(c.t, c.faults, orders)
	c.node = c.program.StartFaulty(c.t, c.faults, c.config)
}

// decideOrder has the same customer click and order each time, and wants both applied.
func (c *singleNode) decideOrder(id string) {
	c.t.Helper()
	want := c.log.out.Orders() + 1
	c.shop.send(retail.TopicClicks, envelope("product.viewed", "click-"+id)+
		fmt.Sprintf(`"session":%q,"customer":[{"type":"phone","value":%q}],"sku":"A","channel":"own_online"}`, id, phone))
	c.shop.send(retail.TopicSales, order(id, 1))
	var watch settled.Watch
	c.await("order "+id+" is decided", func() bool {
		status := c.node.Status()
		c.topics.toEnd()
		return status.IsSettled(&watch, c.shop.sent()) && c.log.out.Orders() == want
	})
}

func (c *singleNode) acceptClock() {
	c.t.Helper()
	const command = "accept-clock"
	c.awaitStatus("the status names "+command, func(r statusReport) bool { return r.advises(command) && !r.allWell() })
	if code, out := runClusterCommand(c.t, c.program, c.node, command); code != 0 {
		c.t.Fatalf("cluster %s = %d: %s", command, code, out)
	}
}

func (c *singleNode) awaitLogTime(want time.Duration) {
	c.t.Helper()
	c.await("log time is ahead by "+want.String(), func() bool {
		ahead, ok := logTimeAhead(c.node)
		return ok && (ahead-want).Abs() < time.Minute
	})
}

func (c *singleNode) awaitStatus(what string, holds func(statusReport) bool) {
	c.t.Helper()
	c.await(what, func() bool { return holds(askStatus(c.t, c.program, c.node)) })
}

func (c *singleNode) await(what string, holds func() bool) {
	c.t.Helper()
	defer func() {
		if c.t.Failed() {
			c.t.Logf("%s\n%s", askStatus(c.t, c.program, c.node).text, tailOf(c.node.Output()))
		}
	}()
	process.WaitUntil(c.t, process.Timeout, what, holds)
}
