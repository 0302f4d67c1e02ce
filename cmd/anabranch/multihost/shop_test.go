//go:build linux

package multihost

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A feed is a pair of input topics that one MirrorMaker copies, so that both lag alike.
type feed struct {
	orders   string // events with ids; a record is routed by its type, whichever input topic it is in
	receipts string // records without an id
}

var (
	fastFeed = feed{orders: salesTopic, receipts: "store.receipts"}
	slowFeed = feed{orders: stockTopic, receipts: "depot.receipts"}
	feeds    = []feed{fastFeed, slowFeed}
)

// receiptsDefinition adds a topic whose records each book one unit. The mapping takes the event's id from the record's
// offset, so the cluster can't recognise a record that it reads again on the standby.
const receiptsDefinition = `topic: %s
input: stock
start: earliest
mapping: {type: stock.received, fields: {sku: $.sku, location: ` + location + `, quantity: 1}}
`

// receiptsPerStep records are equal in key, value and timestamp.
const receiptsPerStep = 3

// shop is the producers of a failover test. It remembers what it has sent.
type shop struct {
	t         *testing.T
	producer  *kgo.Client
	orders    []string
	cancelled map[string]bool
	events    []*kgo.Record            // with ids, in order
	receipts  map[string][]*kgo.Record // by topic; a topic's records book the SKU of the same name
}

func newShop(t *testing.T, kafka *broker) *shop {
	s := &shop{t: t, cancelled: map[string]bool{}, receipts: map[string][]*kgo.Record{}}
	s.connect(kafka)
	return s
}

// connect replaces the producer. The producer lingers, so that a step's receipts form one batch and are lost together.
// If only some were lost, no time could tell them from the others.
func (s *shop) connect(kafka *broker) {
	s.producer = kafka.newClient(kgo.ProducerLinger(10 * time.Millisecond))
}

// cancelAfter is how many steps lie between an order and its cancellation. It is even, so that both use the same feed.
const cancelAfter = 30

// trade places some orders at a steady rate, alternating between the feeds. It cancels every third order later, and
// sends receipts with each order.
func (s *shop) trade(orders int) {
	s.t.Helper()
	tick := time.NewTicker(time.Second / ordersPerSecond)
	defer tick.Stop()
	for range orders {
		now := <-tick.C
		step := len(s.orders)
		feed, order := feeds[step%len(feeds)], fmt.Sprint("order-", step)
		s.orders = append(s.orders, order)
		records := []*kgo.Record{newOrder(feed.orders, order, skuOf(step))}
		if earlier := step - cancelAfter; earlier >= 0 && earlier%3 == 0 {
			s.cancelled[s.orders[earlier]] = true
			records = append(records, newCancellation(feed.orders, s.orders[earlier]))
		}
		s.events = append(s.events, records...)
		for range receiptsPerStep {
			receipt := &kgo.Record{Topic: feed.receipts, Timestamp: now.Truncate(time.Millisecond),
				Value: fmt.Appendf(nil, `{"sku":%q}`, feed.receipts)}
			records, s.receipts[feed.receipts] = append(records, receipt), append(s.receipts[feed.receipts], receipt)
		}
		produce(s.t, s.producer, records...)
	}
}

// resendEvents sends all events with ids again, except those that equal one of some records.
func (s *shop) resendEvents(except []storedRecord) {
	s.t.Helper()
	skipped := map[string]bool{}
	for _, r := range except {
		skipped[r.value] = true
	}
	s.resend(s.events, func(r *kgo.Record) bool { return !skipped[string(r.Value)] })
}

// resendReceipts sends a topic's records after a time again, and returns their number.
func (s *shop) resendReceipts(topic string, after time.Time) int {
	s.t.Helper()
	return s.resend(s.receipts[topic], func(r *kgo.Record) bool { return r.Timestamp.After(after) })
}

// resend sends copies of the selected records, with new timestamps.
func (s *shop) resend(records []*kgo.Record, isSelected func(*kgo.Record) bool) int {
	s.t.Helper()
	var copies []*kgo.Record
	for _, r := range records {
		if isSelected(r) {
			copies = append(copies, &kgo.Record{Topic: r.Topic, Key: r.Key, Value: r.Value})
		}
	}
	produce(s.t, s.producer, copies...)
	return len(copies)
}
