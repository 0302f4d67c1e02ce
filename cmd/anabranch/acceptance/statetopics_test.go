package acceptance

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const stockTopic = "retail.stock-levels"

// readStockTopic returns the units on hand that a new consumer finds, by key.
func readStockTopic(t *testing.T, broker string) map[string]int {
	t.Helper()
	latest := map[string]int{}
	err := kafka.ReadSince(t.Context(), kafka.Config{Brokers: seeds(broker)}, []string{stockTopic}, 0,
		func(_ connectors.PartitionID, r *connectors.RawRecord) error {
			if r.Value == nil {
				delete(latest, string(r.Key))
				return nil
			}
			var level struct {
				OnHand int `json:"on_hand"`
			}
			err := json.Unmarshal(r.Value, &level)
			latest[string(r.Key)] = level.OnHand
			return err
		})
	if err != nil {
		t.Fatal(err)
	}
	return latest
}

func awaitStockTopic(t *testing.T, broker, after string, want map[string]int) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, "the stock topic to equal the state after "+after, func() bool {
		return maps.Equal(readStockTopic(t, broker), want)
	})
}

var submitted atomic.Int64

// submit sends an event with a new id.
func (n *archivingNode) submit(kind, fields string, args ...any) {
	n.t.Helper()
	n.Submit(envelope(kind, fmt.Sprint("event-", submitted.Add(1))) + fmt.Sprintf(fields, args...) + "}")
}

func TestStockTopicIsRepublished(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // starts several processes in turn
	n := startArchivingNode(t, newKey(t), "url: "+t.TempDir())
	want := map[string]int{}
	count := func(sku, location string, quantity int) {
		n.submit("stock.counted", `"sku":%q,"location":%q,"pool":"store","quantity":%d`, sku, location, quantity)
		want[strings.ReplaceAll(sku, "/", "%2F")+"/"+location+"/store"] = quantity
	}
	for i := range 70 { // more than two steps
		count("wide/sku", fmt.Sprint("store-", i), i+1)
	}
	count("A", "shop", 5)
	awaitStockTopic(t, n.broker, "the counts", want)
	client, err := kgo.NewClient(kgo.SeedBrokers(n.broker))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	for _, key := range []string{"A/shop/store", "A/shop", "A/elsewhere/store", "wide/sku/store-1/store", "\x00\xff", ""} {
		foreign := &kgo.Record{Topic: stockTopic, Key: []byte(key), Value: []byte(`{"on_hand":999}`)}
		if err := client.ProduceSync(t.Context(), foreign).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	wantOutput(t, 0, "up to date", "cluster", "republish", "--addr", n.HTTP)
	if got := readStockTopic(t, n.broker); !maps.Equal(got, want) {
		t.Errorf("after the command, the topic has %v; want %v", got, want)
	}
	wantOutput(t, 1, "is not a state topic", "cluster", "republish", "retail.alerts", "--addr", n.HTTP)
	wantOutput(t, 1, "is switched off", "cluster", "republish", "retail.fulfilment-orders", "--addr", n.HTTP)

	if _, err := kadm.NewClient(client).DeleteTopic(t.Context(), stockTopic); err != nil {
		t.Fatal(err)
	}
	awaitStockTopic(t, n.broker, "its deletion", want)

	uncompacted := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("delete")}}
	if _, err := kadm.NewClient(client).AlterTopicConfigs(t.Context(), uncompacted, "retail.fulfilment-orders"); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, 1, "want compact", "policy", "enable", "fulfilment-topic", "--addr", n.HTTP)

	mirror := startCopyOfKafka(t, n.broker)
	count("A", "shop", 4) // the mirror lacks this level, and there is no resend window
	awaitStockTopic(t, n.broker, "a count", want)
	n.stopInOrder()
	config, err := os.ReadFile(n.config)
	if err != nil {
		t.Fatal(err)
	}
	n.config, n.broker = writeSecret(t, strings.Replace(string(config), n.broker, mirror, 1)), mirror
	n.Node = process.StartServe(t, n.config)
	n.switchKafka()
	awaitStockTopic(t, n.broker, "a failover", want)
}

// warehouseConsumer runs the program of docs/guides/warehouse-consumer.md.
type warehouseConsumer struct {
	t    *testing.T
	last atomic.Pointer[string] // line that it has printed
}

const warehouseProgram = "../../../docs/consumers/warehouse.py"

func startWarehouseConsumer(t *testing.T, broker, location string) *warehouseConsumer {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "python3", "-B", warehouseProgram, broker, location)
	cmd.Env = append(os.Environ(), "PYTHONPATH="+filepath.Join(cache, "anabranch", "clients", "python")) // of .ci/clients
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	c, ended := &warehouseConsumer{t: t}, make(chan error, 1)
	c.last.Store(new("nothing"))
	go func() {
		for lines := bufio.NewScanner(out); lines.Scan(); {
			c.last.Store(new(lines.Text()))
		}
		ended <- cmd.Wait()
	}()
	t.Cleanup(func() {
		t.Logf("the consumer of %s ended with %v, after printing %s", location, <-ended, *c.last.Load())
	})
	return c
}

func (c *warehouseConsumer) awaitWork(want string) {
	c.t.Helper()
	process.WaitUntil(c.t, process.Timeout, "the work "+want, func() bool { return *c.last.Load() == want })
}

func TestWarehouseConsumer(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // starts a JVM and waits for a snapshot
	n := &archivingNode{t: t, name: "dev", broker: startApache(t).address(), key: newKey(t), archive: "url: " + t.TempDir()}
	makeTopics(t, n.broker)
	n.writeConfig()
	n.startIncarnation(1)
	place := func(order string, quantity int, delivery string) {
		n.submit("order.placed", `"order":%q,"channel":"own_online","currency":"EUR",%s,`+
			`"lines":[{"line":1,"sku":"A","quantity":%d,"unit_price":"10.00"}]`, order, delivery, quantity)
	}
	intervene := func(action string) {
		n.submit("order.intervened", `"order":"W-1","author":"desk","reason":"test",%s`, action)
	}
	const home = `"destination":{"lat":52,"lon":13}`
	n.submit("location", `"location":"dc","kind":"warehouse","lat":52,"lon":13`)
	n.submit("location", `"location":"shop","kind":"store","lat":52.5,"lon":13.4`)
	n.submit("stock.counted", `"sku":"A","location":"dc","pool":"store","quantity":20`)
	n.submit("stock.counted", `"sku":"A","location":"shop","pool":"store","quantity":2`)
	place("W-1", 2, home)
	wantOutput(t, 0, "", "policy", "enable", "fulfilment-topic", "--addr", n.HTTP)
	dc, shop := startWarehouseConsumer(t, n.broker, "dc"), startWarehouseConsumer(t, n.broker, "shop")
	dc.awaitWork(`{"W-1": "open: ship 2 x A"}`)
	intervene(`"action":"hold"`)
	dc.awaitWork(`{"W-1": "on_hold: ship 2 x A"}`)
	intervene(`"action":"release"`)

	n.submit("order.shipped", `"order":"W-1","document":"S-1","location":"dc"`)
	dc.awaitWork(`{}`)
	n.submit("shipment.voided", `"order":"W-1","document":"S-1"`)
	dc.awaitWork(`{"W-1": "open: ship 2 x A"}`)
	intervene(`"action":"move","to":"shop"`)
	dc.awaitWork(`{}`)
	shop.awaitWork(`{"W-1": "open: ship 2 x A"}`)

	place("P-1", 3, `"pickup":{"location":"shop","ship_to_store":true}`)
	dc.awaitWork(`{"P-1": "open: ship_to_store 3 x A"}`)
	n.submit("order.shipped", `"order":"P-1","document":"T-1","location":"dc"`)
	dc.awaitWork(`{}`)
	shop.awaitWork(`{"P-1": "awaiting_goods: pickup 3 x A", "W-1": "open: ship 2 x A"}`)
	n.submit("order.ready", `"order":"P-1","location":"shop"`)
	const beforeMistakes = `{"P-1": "ready: pickup 3 x A", "W-1": "open: ship 2 x A"}`
	shop.awaitWork(beforeMistakes)

	good := formatNow()
	place("wrong", 1, home)
	n.submit("order.cancelled", `"order":"W-1","document":"K-1"`)
	n.submit("stock.counted", `"sku":"wrong","location":"dc","pool":"store","quantity":5000`)
	dc.awaitWork(`{"wrong": "open: ship 1 x A"}`)
	shop.awaitWork(`{"P-1": "ready: pickup 3 x A"}`)
	awaitStockTopic(t, n.broker, "the mistakes", map[string]int{"A/dc/store": 17, "A/shop/store": 5, "wrong/dc/store": 5000})
	n.stopInOrder()
	n.startFrom(restoreFromArchive(t, n.writeConfig(), "--to", good, "--without", "acceptance"))
	dc.awaitWork(`{}`)
	shop.awaitWork(beforeMistakes)
	awaitStockTopic(t, n.broker, "the restore", map[string]int{"A/dc/store": 17, "A/shop/store": 5})
	startWarehouseConsumer(t, n.broker, "shop").awaitWork(beforeMistakes)
}
