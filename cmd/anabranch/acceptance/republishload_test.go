package acceptance

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const (
	republishedSKUs      = 100_000
	republishedLocations = 10
	orderInterval        = 10 * time.Millisecond // on each of the two paths
)

// orderProbe places orders on a fixed schedule, through Kafka and through HTTP, and times their decisions.
type orderProbe struct {
	t      *testing.T
	node   string
	client *kgo.Client
	orders int

	mu        sync.Mutex
	placed    map[string]time.Time // the orders in Kafka that have no decision yet
	latencies map[string][]time.Duration
}

const (
	throughKafka = "producer to consumer"
	throughHTTP  = "HTTP request to response"
)

func (p *orderProbe) consumeDecisions(ctx context.Context) {
	for ctx.Err() == nil {
		p.client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			p.mu.Lock()
			defer p.mu.Unlock()
			if placed, isTimed := p.placed[string(r.Key)]; isTimed {
				p.latencies[throughKafka] = append(p.latencies[throughKafka], time.Since(placed))
				delete(p.placed, string(r.Key))
			}
		})
	}
}

func (p *orderProbe) describeOrder() (number, fields string) {
	p.orders++
	number = fmt.Sprint("order-", p.orders)
	return number, fmt.Sprintf(`"order":%q,"channel":"own_online","currency":"EUR",`+
		`"lines":[{"line":1,"sku":"sku-%d","quantity":1,"unit_price":"10.00"}]}`, number, p.orders%1000*100)
}

func (p *orderProbe) produceOrder(due time.Time) {
	number, fields := p.describeOrder()
	p.mu.Lock()
	p.placed[number] = due
	p.mu.Unlock()
	r := &kgo.Record{Topic: "retail.sales", Key: []byte(number), Value: []byte(envelope("order.placed", number) + fields)}
	p.client.Produce(p.t.Context(), r, func(_ *kgo.Record, err error) {
		if err != nil {
			p.t.Errorf("produce %s: %v", number, err)
		}
	})
}

func (p *orderProbe) postOrder(due time.Time, number, fields string) error {
	request, err := http.NewRequest(http.MethodPost, "http://"+p.node+"/v1/orders", strings.NewReader("{"+fields))
	if err != nil {
		return err
	}
	request.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {number}}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if body, err := io.ReadAll(response.Body); err != nil || !strings.Contains(string(body), `"allocated"`) {
		return fmt.Errorf("%s = %s, %v", number, body, err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.latencies[throughHTTP] = append(p.latencies[throughHTTP], time.Since(due))
	return nil
}

// measureUntil returns the latencies of the orders that it places until end is closed, by path.
func (p *orderProbe) measureUntil(end <-chan struct{}) map[string][]time.Duration {
	var requests sync.WaitGroup
	ticker := time.NewTicker(orderInterval / 2)
	defer ticker.Stop()
	for isOver, useKafka := false, false; !isOver; useKafka = !useKafka {
		select {
		case <-end:
			isOver = true
		case due := <-ticker.C:
			if useKafka {
				p.produceOrder(due)
				continue
			}
			number, fields := p.describeOrder()
			requests.Go(func() {
				if err := p.postOrder(due, number, fields); err != nil {
					p.t.Error(err)
				}
			})
		}
	}
	requests.Wait()
	var measured map[string][]time.Duration
	process.WaitUntil(p.t, process.Timeout, "all decisions", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		if len(p.placed) == 0 {
			measured, p.latencies = p.latencies, map[string][]time.Duration{}
		}
		return measured != nil
	})
	return measured
}

func (p *orderProbe) measureFor(d time.Duration) map[string][]time.Duration {
	ctx, cancel := context.WithTimeout(p.t.Context(), d)
	defer cancel()
	return p.measureUntil(ctx.Done())
}

func findPercentile(latencies []time.Duration, percent int) time.Duration {
	return slices.Sorted(slices.Values(latencies))[len(latencies)*percent/100]
}

// It compares latencies, so it needs a machine without other work.
func TestRepublishOfAMillionKeys(t *testing.T) {
	tier.Require(t, tier.Full) // takes ten minutes
	broker := startApache(t).address()
	d := process.StartDev(t, "--kafka", broker, "--no-sample", "--quiet", "--data", t.TempDir(), "--durability", "disk")
	s := newShop(t, broker)
	for i := range republishedSKUs * republishedLocations {
		s.send("stock", envelope("stock.counted", fmt.Sprint("count-", i))+
			fmt.Sprintf(`"sku":"sku-%d","location":"store-%d","quantity":1000}`, i/republishedLocations, i%republishedLocations))
	}
	s.flush()
	process.WaitUntil(t, 10*time.Minute, "the last count", func() bool {
		var stock struct{ Places []struct{} }
		err := d.Get(fmt.Sprint("/v1/stock/sku-", republishedSKUs-1), &stock)
		return err == nil && len(stock.Places) == republishedLocations
	})
	settle(t, d, s.sent())

	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics("retail.allocations"),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ProducerLinger(0))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	p := &orderProbe{t: t, node: d.HTTP, client: client, placed: map[string]time.Time{}, latencies: map[string][]time.Duration{}}
	var consumer sync.WaitGroup
	defer consumer.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	consumer.Go(func() { p.consumeDecisions(ctx) })

	p.measureFor(20 * time.Second) // warms the node and the broker up
	before := p.measureFor(40 * time.Second)
	began, command := time.Now(), process.Start(t, "cluster", "republish", stockTopic, "--addr", d.HTTP)
	during := p.measureUntil(command.Done())
	if code := command.AwaitExit(); code != 0 {
		t.Fatalf("cluster republish = %d: %s", code, command.Output())
	}
	t.Logf("the republish took %v", time.Since(began).Round(time.Second))
	after := p.measureFor(40 * time.Second)
	for _, path := range []string{throughHTTP, throughKafka} {
		usual := slices.Concat(before[path], after[path])
		t.Logf("%s: p50 %v and p99 %v without a republish, p50 %v and p99 %v during it", path, findPercentile(usual, 50),
			findPercentile(usual, 99), findPercentile(during[path], 50), findPercentile(during[path], 99))
		if findPercentile(during[path], 99) > 2*findPercentile(usual, 99) {
			t.Errorf("%s: the republish more than doubles the p99", path)
		}
	}
}
