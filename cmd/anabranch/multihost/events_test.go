//go:build linux

package multihost

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The shop has one location, with enough stock of each SKU for all orders.
const (
	location     = "harbour"
	skuCount     = 10
	openingStock = 1_000_000
)

func skuOf(number int) string { return fmt.Sprint("sku-", number%skuCount) }

// newEvent returns the record of an event that happens now. fields are the JSON members after the envelope.
func newEvent(topic, key, kind, id, fields string) *kgo.Record {
	return &kgo.Record{Topic: topic, Key: []byte(key), Value: fmt.Appendf(nil,
		`{"id":%q,"source":"shop","type":%q,"time":%q,%s}`, id, kind, time.Now().UTC().Format(time.RFC3339Nano), fields)}
}

func newStockCount(sku string) *kgo.Record {
	return newEvent(stockTopic, sku, "stock.counted", "count-"+sku,
		fmt.Sprintf(`"sku":%q,"location":%q,"quantity":%d`, sku, location, openingStock))
}

// newOrder returns an order for one unit, whose event id is the order number. Each order has a new customer.
func newOrder(topic, order, sku string) *kgo.Record {
	return newEvent(topic, order, "order.placed", order, fmt.Sprintf(
		`"order":%q,"channel":"own_online","currency":"EUR","customer":[{"type":"email","value":"%s@example.org"}],`+
			`"lines":[{"line":1,"sku":%q,"quantity":1,"unit_price":"10.00"}]`, order, order, sku))
}

func newCancellation(topic, order string) *kgo.Record {
	return newEvent(topic, order, "order.cancelled", "cancel-"+order, fmt.Sprintf(`"order":%q`, order))
}

// output has the fields of an output record that the tests read.
type output struct {
	ID, Type, Order string
	Number          int
	Cause           struct{ ID string }
}

func parseOutput(t *testing.T, r storedRecord) (o output) {
	t.Helper()
	check(t, json.Unmarshal([]byte(r.value), &o))
	return o
}
