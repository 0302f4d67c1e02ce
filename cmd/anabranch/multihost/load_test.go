//go:build linux

package multihost

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/internal/testing/process"
)

// orderLoad places orders at a steady rate, and notes when a read_committed consumer sees their results. Each order
// has two results: its decision, and the first value of its customer. Customers are spread over the groups, so a group
// that stops delays some orders' results even while the decisions continue.
type orderLoad struct {
	t           *testing.T
	stopPlacing func() // returns after the last order is handed to the producer

	mu       sync.Mutex // guards what follows
	orders   []*timedOrder
	byNumber map[string]*timedOrder
	err      error // of producing and consuming
}

type timedOrder struct {
	number                  string
	placed, decided, valued time.Time // zero until it happens
}

func (o *timedOrder) isComplete() bool { return !o.decided.IsZero() && !o.valued.IsZero() }

// waitEnd is when the order's last result arrived, or now if a result is still missing.
func (o *timedOrder) waitEnd(now time.Time) time.Time {
	if !o.isComplete() {
		return now
	}
	return laterOf(o.decided, o.valued)
}

func laterOf(a, b time.Time) time.Time { return slices.MaxFunc([]time.Time{a, b}, time.Time.Compare) }

// ordersPerSecond is light enough that a pause is the fault's, and not a lack of CPU time.
const ordersPerSecond = 20

// startLoad starts the consumer and the orders.
func startLoad(t *testing.T, kafka *broker) *orderLoad {
	t.Helper()
	l := &orderLoad{t: t, byNumber: map[string]*timedOrder{}, stopPlacing: func() {}}
	consumer := kafka.newClient(kgo.ConsumeTopics(allocationsTopic, customersTopic),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	l.runUntilStopped(func(ctx context.Context) { l.consumeResults(ctx, consumer) })
	l.setRate(kafka, ordersPerSecond)
	return l
}

// setRate replaces the producer of orders.
func (l *orderLoad) setRate(kafka *broker, perSecond int) {
	l.stopPlacing()
	producer := kafka.newClient()
	l.stopPlacing = l.runUntilStopped(func(ctx context.Context) { l.placeOrders(ctx, producer, perSecond) })
}

// runUntilStopped starts a goroutine, which ends with the test at the latest.
func (l *orderLoad) runUntilStopped(run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(l.t.Context())
	var done sync.WaitGroup
	done.Go(func() { run(ctx) })
	stop = func() {
		cancel()
		done.Wait()
	}
	l.t.Cleanup(stop)
	return stop
}

func (l *orderLoad) placeOrders(ctx context.Context, producer *kgo.Client, perSecond int) {
	mean := time.Second / time.Duration(perSecond)
	for due := time.Now(); ; {
		// Irregular intervals keep the orders from falling into step with the cluster's timers.
		due = due.Add(mean/2 + rand.N(mean))
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(due)):
		}
		l.mu.Lock()
		count := len(l.orders)
		order := &timedOrder{number: fmt.Sprint("order-", count), placed: time.Now()}
		l.orders, l.byNumber[order.number] = append(l.orders, order), order
		l.mu.Unlock()
		// The record outlives ctx, so that an order that is counted is also written.
		producer.Produce(l.t.Context(), newOrder(salesTopic, order.number, skuOf(count)),
			func(_ *kgo.Record, err error) { l.noteError(err) })
	}
}

func (l *orderLoad) consumeResults(ctx context.Context, consumer *kgo.Client) {
	for {
		fetches := consumer.PollFetches(ctx)
		if ctx.Err() != nil {
			return
		}
		now := time.Now()
		l.noteError(fetches.Err())
		fetches.EachRecord(func(r *kgo.Record) { l.noteError(l.noteResult(r, now)) })
	}
}

func (l *orderLoad) noteResult(r *kgo.Record, now time.Time) error {
	var result output
	if err := json.Unmarshal(r.Value, &result); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	order := l.byNumber[result.Cause.ID]
	switch {
	case order == nil:
		return fmt.Errorf("no order caused %s", r.Value)
	case r.Topic == allocationsTopic && order.decided.IsZero():
		order.decided = now
	case r.Topic == customersTopic && order.valued.IsZero():
		order.valued = now
	}
	return nil
}

func (l *orderLoad) noteError(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.err = errors.Join(l.err, err)
}

// listOrders returns a copy of the orders that were still waiting at a time, or were placed later.
func (l *orderLoad) listOrders(since time.Time) (orders []timedOrder) {
	l.t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	check(l.t, l.err)
	now := time.Now()
	for _, order := range l.orders {
		if !order.waitEnd(now).Before(since) {
			orders = append(orders, *order)
		}
	}
	return orders
}

// promptWait is far above an order's normal wait, even on a busy machine.
const promptWait = time.Second

// measureWaits returns the longest wait among listOrders(since), and for how long all waits have been prompt.
func (l *orderLoad) measureWaits(since time.Time) (longest, promptFor time.Duration) {
	l.t.Helper()
	orders, now, lastSlow := l.listOrders(since), time.Now(), since
	for _, order := range orders {
		end := order.waitEnd(now)
		wait := end.Sub(order.placed)
		longest = max(longest, wait)
		if wait > promptWait {
			lastSlow = laterOf(lastSlow, end)
		}
	}
	return longest.Round(time.Millisecond), now.Sub(lastSlow)
}

// awaitFlow waits until no earlier order is pending, and a new order has its results promptly.
func (l *orderLoad) awaitFlow() {
	l.t.Helper()
	began := time.Now()
	process.WaitUntil(l.t, process.Timeout, "prompt results", func() bool {
		for _, order := range l.listOrders(began) {
			if !order.isComplete() {
				return false
			}
			if order.placed.After(began) && order.waitEnd(began).Sub(order.placed) < promptWait {
				return true
			}
		}
		return false
	})
}

// finish stops the orders, and waits for all their results.
func (l *orderLoad) finish() []timedOrder {
	l.t.Helper()
	l.stopPlacing()
	process.WaitUntil(l.t, process.Timeout, "the results of all orders", func() bool {
		return !slices.ContainsFunc(l.listOrders(time.Time{}), func(o timedOrder) bool { return !o.isComplete() })
	})
	return l.listOrders(time.Time{})
}

// expectExactlyOnce ends a load, and checks that the topics have each result of each order once.
func expectExactlyOnce(c *cluster, load *orderLoad) {
	t := c.t
	t.Helper()
	orders := load.finish()
	c.awaitSettled()
	results := map[string][]string{}
	for _, r := range slices.Concat(c.kafka.readTopic(allocationsTopic), c.kafka.readTopic(customersTopic)) {
		result := parseOutput(t, r)
		results[result.Cause.ID] = append(results[result.Cause.ID], result.Type)
	}
	want := []string{"allocation.decided", "customer.value"}
	for _, order := range orders {
		if got := results[order.number]; !slices.Equal(got, want) {
			t.Fatalf("results of %s = %v; want %v", order.number, got, want)
		}
	}
	expectReserved(c, len(orders))
	t.Logf("%d orders, none lost or duplicated", len(orders))
}

// stockLevel is the stock of an SKU, according to the API.
type stockLevel struct {
	OnHand   int `json:"on_hand"`
	Reserved int `json:"reserved"`
}

func lookUpStock(c *cluster, sku string) (total stockLevel) {
	c.t.Helper()
	var stock struct{ Places []stockLevel }
	check(c.t, c.nodes[0].Get("/v1/stock/"+sku, &stock))
	for _, place := range stock.Places {
		total.OnHand += place.OnHand
		total.Reserved += place.Reserved
	}
	return total
}

func expectReserved(c *cluster, want int) {
	c.t.Helper()
	reserved := 0
	for number := range skuCount {
		reserved += lookUpStock(c, skuOf(number)).Reserved
	}
	if reserved != want {
		c.t.Errorf("reserved units = %d; want %d", reserved, want)
	}
}
