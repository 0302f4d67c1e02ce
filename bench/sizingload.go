package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/topology/retail"
)

// sizingPhase produces count customers, clicks, orders or tags.
type sizingPhase struct {
	what    string
	count   int
	produce func(ctx context.Context, count int) error
}

// eventsPerShopper is how many further clicks, and how many orders, each active customer has.
const eventsPerShopper = 5

// listPhases has the tags last, because they would be missed while other phases are measured.
func (r *sizingRun) listPhases() []sizingPhase {
	events, skus := r.sizing.Events, r.cfg.Workload.SKUs
	people, shoppers := &population{customers: r.size.Customers, skus: skus}, events/eventsPerShopper
	click := func(first int) func(int) []byte {
		return func(n int) []byte { return people.clickEvent(fmt.Sprint("v", first+n), n%shoppers, first+n) }
	}
	order := func(n int) []byte {
		h := hashInt(n)
		return fmt.Appendf(beginEvent(orderID(n), "order.placed"), `"order":"%s","channel":"own_online","location":"%s","currency":"EUR",`+
			`"customer":[{"type":"loyalty","value":"l%d"}],"destination":{"lat":50.%02d,"lon":0.%02d,"region":"EU"},`+
			`"lines":[{"line":1,"sku":"%s","quantity":1,"unit_price":"9.99"}]}`, orderID(n), locationName(0), n%shoppers, h%100, h>>8%100, skuName(h>>16%skus))
	}
	return []sizingPhase{
		{"customer", r.size.Customers, r.inBatches(retail.TopicIdentities, people.loginEvent)},
		{"first click", shoppers, r.inBatches(retail.TopicClicks, click(0))},
		{"further click", events, r.inBatches(retail.TopicClicks, click(shoppers))},
		{"order", events, r.inBatches(retail.TopicSales, order)},
		{"timed click", r.cfg.totalEvents(), r.timeClicks},
		{"tag", events, r.produceTags},
	}
}

func (r *sizingRun) produceRecord(ctx context.Context, alias string, n int, record connectors.OutRecord) error {
	record.Topic = r.topics.names[alias]
	r.produced++
	return r.producer.Produce(ctx, record, int32(n)%r.cfg.Partitions)
}

// inBatches returns a producer that stays at most two batches ahead of the cluster.
func (r *sizingRun) inBatches(alias string, event func(n int) []byte) func(context.Context, int) error {
	return func(ctx context.Context, count int) error {
		for n := range count {
			if n > 0 && n%batchEvents == 0 {
				if err := r.awaitApplied(ctx, r.produced-batchEvents, false); err != nil {
					return err
				}
				if _, err := fmt.Fprintf(r.progress, "%s produced %d of %d\n", time.Now().Format(time.TimeOnly), n, count); err != nil {
					return err
				}
			}
			if err := r.produceRecord(ctx, alias, n, connectors.OutRecord{Value: event(n)}); err != nil {
				return err
			}
		}
		return nil
	}
}

// produceTags reads every tag once in each epoch.
func (r *sizingRun) produceTags(ctx context.Context, _ int) error {
	return r.tags.visitRecords(time.Now(), func(reader int, record connectors.OutRecord) error {
		return r.produceRecord(ctx, retail.TopicRFID, reader, record)
	})
}

// loadFixtures describes readers and products, and publishes the policy that answers a cart with an alert.
func (r *sizingRun) loadFixtures(ctx context.Context) (err error) {
	r.tags, err = newTagLoad(&RFIDConfig{KafkaConfig: *r.cfg, Tags: r.sizing.Events, TagsPerSKU: sizingTagsPerSKU, Epochs: 3, Repeats: 1, Format: "plain"})
	if err != nil {
		return err
	}
	shop := &r.stream.shop
	facts := r.tags.listFacts(shop)
	for i, gtin := range r.tags.gtins { // the products come first, and lack what a customer can be interested in
		facts[i].value = shop.marshalEvent(map[string]any{"sku": skuName(i), "gtin": gtin, "brand": fmt.Sprint("brand-", i%20),
			"category": fmt.Sprint("category-", i%50), "price": "9.99", "currency": "EUR"}, "product", facts[i].key)
	}
	r.produced = int64(len(facts) + shop.w.Locations + shop.w.Locations*shop.w.SKUs) // with those of loadShop
	if err := r.produceInputs(ctx, r.topics.names[retail.TopicReference], facts); err != nil {
		return err
	}
	policy := policyEvent(newActionPolicy(), time.Now())
	if err := r.servers.all[0].sendRequest(ctx, moveClient, http.MethodPost, "v1/policies", bytes.NewReader(wire.MarshalEvent(&policy)), nil); err != nil {
		return err
	}
	return r.awaitApplied(ctx, r.produced, true)
}

// timeClicks has random customers fill a cart on a schedule, and times the alerts at a consumer.
func (r *sizingRun) timeClicks(ctx context.Context, count int) error {
	alerts := newAlertTracker(0, 0, "cart.added", r.cfg.warmupEvents(), count)
	var unreadable error
	stopConsumer, err := r.topics.consumeTopic(ctx, retail.TopicAlerts, func(d *seenDecision) {
		a, err := readAlert(&connectors.OutRecord{Value: d.value})
		if err != nil {
			unreadable = fmt.Errorf("alert %s: %w", d.key, err)
		} else if n, ok := alerts.findRound(a.Trigger, a.Level, a.Causes); ok && a.Type == "action.offered" {
			alerts.meter.recordDecision(n, d.at)
			alerts.recordDelivered(&a)
		}
	})
	if err != nil {
		return err
	}
	s := schedule{rate: r.cfg.Rate, began: time.Now()}
	alerts.meter.setSchedule(s)
	_, err = s.offerEvents(ctx, 0, count, func(from, to int) (err error) {
		for n := from; n < to && err == nil; n++ {
			click := fmt.Appendf(beginEvent(fmt.Sprint("m", n*perRound), "cart.added"), `"customer":[{"type":"cookie","value":"c%d"}],`+
				`"channel":"own_online","location":"%s","sku":"%s","quantity":1}`, hashInt(n)%r.size.Customers, locationName(0), skuName(n%r.cfg.Workload.SKUs))
			err = r.produceRecord(ctx, retail.TopicClicks, n, connectors.OutRecord{Value: click})
		}
		return err
	})
	if err == nil {
		err = r.cfg.awaitCount(ctx, count, alerts.meter.timedCount)
	}
	if err := errors.Join(err, stopConsumer()); err != nil {
		return err
	}
	var seen MixTimes
	r.size.ClickToAlert = alerts.fillReport(&r.report.Checks, &seen)
	r.report.Checks.Lost += seen.Unanswered
	return unreadable
}
