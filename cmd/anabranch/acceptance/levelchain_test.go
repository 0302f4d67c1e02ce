package acceptance

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// A chain of 2,000 stores is upgraded from 0.3.0. Its cheapest store is far away and has least, so the cut of 0.3.0 misses it,
// also in this build until the level is raised. From then on every order finds it: before, while and after its SKU's index is built.
func TestUpgradeOfLargeChain(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // builds a release, and counts 40,000 shelves on three processes
	release := process.BuildRelease(t, process.Releases[slices.IndexFunc(process.Releases, func(r process.Release) bool { return r.Version == "0.3.0" })])
	broker := startOwnKafka(t).address()
	c := &upgradedChain{t: t, fleet: newFleet(t, broker, newKey(t), ", groups: 2", nil), shop: newShop(t, broker), servedBy: map[string]string{}}
	for i := range c.fleet.nodes {
		c.fleet.nodes[i] = release.StartServe(t, c.fleet.configs[i])
	}
	if p := release.Start(t, "cluster", "init", "--addr", c.fleet.nodes[0].HTTP); p.AwaitExit() != 0 {
		t.Fatalf("cluster init: %s", p.Output())
	}
	c.openStores()
	c.wantServedBy("in 0.3.0", 1, chainStore(0))
	for i, n := range c.fleet.nodes {
		stopRelease(t, n)
		c.fleet.start(i)
		c.fleet.caughtUp(i)
	}
	c.wantServedBy("at the level of 0.3.0", 1, chainStore(0))
	mustRun(t, 0, "cluster", "upgrade", "--addr", c.fleet.nodes[0].HTTP)
	for turn := range 10 {
		c.wantServedBy(fmt.Sprint("in turn ", turn, " after the upgrade"), 3, chainStore(chainStores-1))
	}
	c.fleet.settle(c.shop.sent())
	c.fleet.sameDigests()
}

const chainStores, chainSKUs = 2000, 20

func chainStore(i int) string { return fmt.Sprintf("shop-%04d", i) }

// upgradedChain is stores in a row from south to north, whose orders all go to the south.
type upgradedChain struct {
	t         *testing.T
	fleet     *fleet
	shop      *shop
	decisions *tail
	orders    int
	servedBy  map[string]string // by order
}

func (c *upgradedChain) openStores() {
	for store := range chainStores {
		shipping, units := 5, 100
		if store == chainStores-1 {
			shipping, units = 0, 50
		}
		c.shop.send("reference", envelope("location", chainStore(store))+
			fmt.Sprintf(`"location":%q,"kind":"store","channel":"own_store","lat":%.3f,"lon":100,"shipping_cost":"%d"}`, chainStore(store), 40+float64(store)/200, shipping))
		for sku := range chainSKUs {
			c.shop.send("stock", envelope("stock.counted", fmt.Sprint(store, "-", sku))+
				fmt.Sprintf(`"sku":"sku-%d","location":%q,"pool":"store","quantity":%d}`, sku, chainStore(store), units))
		}
	}
	c.shop.flush()
	c.fleet.settle(c.shop.sent())
	c.decisions = newTail(c.t, c.shop.broker, c.takeDecision, retail.DefaultTopics()[retail.TopicAllocations])
}

func (c *upgradedChain) takeDecision(_ string, r *connectors.RawRecord) {
	var d struct {
		Order string
		Lines []struct{ Parts []struct{ Location string } }
	}
	if err := json.Unmarshal(r.Value, &d); err != nil {
		c.t.Fatal(err)
	}
	c.servedBy[d.Order] = "nobody"
	for _, part := range d.Lines[0].Parts {
		c.servedBy[d.Order] = part.Location
	}
}

// wantServedBy orders each SKU some times, all at once.
func (c *upgradedChain) wantServedBy(when string, times int, store string) {
	c.t.Helper()
	first := c.orders
	for ; c.orders < first+times*chainSKUs; c.orders++ {
		id := fmt.Sprint("order-", c.orders)
		c.shop.send("sales", envelope("order.placed", id)+fmt.Sprintf(`"order":%q,"channel":"own_online","location":"web","currency":"CNY",`+
			`"destination":{"lat":40,"lon":100},"lines":[{"line":1,"sku":"sku-%d","quantity":1,"unit_price":"10.00"}]}`, id, c.orders%chainSKUs))
	}
	c.shop.flush()
	c.decisions.until("the decisions "+when, nil, func() bool { return len(c.servedBy) == c.orders })
	for n := first; n < c.orders; n++ {
		if got := c.servedBy[fmt.Sprint("order-", n)]; got != store {
			c.t.Fatalf("%s, order %d is served by %s; want %s", when, n, got, store)
		}
	}
}
