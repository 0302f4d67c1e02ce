package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/topology/retail"
)

// customerFlow has new customers come all the time: each signs in on several devices,
// browses, complains and buys.
type customerFlow struct {
	*steady
	t      *testing.T
	shop   *shop
	erased int // so many of the first
}

func customerPhone(n int) string { return fmt.Sprintf("+861390%07d", n) }

func startCustomerFlow(t *testing.T, broker string) *customerFlow {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	c, n := &customerFlow{t: t, shop: newShop(t, broker)}, 0
	c.steady = flow(t, 3, func(ctx context.Context, _ string) error {
		name := fmt.Sprint("customer", n)
		p := &person{name: name, at: time.Now().UTC(), identifiers: map[string]string{"phone": customerPhone(n), "email": name + "@example.org",
			"cookie": "ck-" + name, "device": "dv-" + name, "session": "sn-" + name, "payment_token": "pt-" + name}}
		n++
		atShop := strings.NewReplacer("glasses-7", "A", "riverside", "shop")
		for _, text := range p.events() {
			var e struct{ Type string }
			if err := json.Unmarshal([]byte(text), &e); err != nil {
				return err
			}
			if e.Type == "order.placed" { // those are counted by their own flow
				continue
			}
			if _, err := c.shop.queue(ctx, plan.Input(e.Type).Topic, connectors.OutRecord{Key: []byte(name), Value: []byte(atShop.Replace(text))}); err != nil {
				return err
			}
		}
		return nil
	})
	return c
}

// checkOutputs wants every numbered record of all output topics once, without a gap, and
// each customer told of, as well as his ping of an unknown beacon.
func (c *customerFlow) checkOutputs() {
	c.t.Helper()
	if c.err != nil {
		c.t.Fatal(c.err)
	}
	ids, numbers, types, caused := map[string]bool{}, map[string]uint64{}, map[string]int{}, map[string]int{}
	topics := retail.DefaultTopics()
	newTail(c.t, c.shop.broker, func(topic string, r *connectors.RawRecord) {
		var e struct {
			ID, Type, Key string
			Number        uint64
			Cause         struct{ ID string }
		}
		if err := json.Unmarshal(r.Value, &e); err != nil {
			c.t.Fatalf("%s, offset %d: %v", topic, r.Offset, err)
		}
		types[e.Type]++
		name, _, _ := strings.Cut(e.Cause.ID, "-")
		caused[topic+" "+name]++
		if e.Number == 0 || topic == topics[retail.TopicDeadLetters] {
			return
		}
		key := topic + " " + e.Key
		if ids[e.ID] || e.Number != numbers[key]+1 {
			c.t.Errorf("%s: %s %s has number %d after %d; seen before: %v", key, e.Type, e.ID, e.Number, numbers[key], ids[e.ID])
		}
		ids[e.ID], numbers[key] = true, e.Number
	}, outputs(c.t)...).toEnd()
	for n := c.erased; n < len(c.placed); n++ {
		if caused[fmt.Sprint(topics[retail.TopicCustomers], " customer", n)] == 0 {
			c.t.Errorf("nothing is told of customer %d", n)
		}
	}
	if dead := types["message.dead_lettered"]; dead != len(c.placed) {
		c.t.Errorf("%d dead letters; want one for each of %d customers", dead, len(c.placed))
	}
	c.t.Logf("%d customers; records: %v", len(c.placed), types)
}
