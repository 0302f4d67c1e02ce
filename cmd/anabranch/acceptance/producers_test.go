package acceptance

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/debezium"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Producers that know nothing of Anabranch feed a node through the mappings that the documents show.
func TestExistingProducers(t *testing.T) {
	tier.Require(t, tier.CI) // starts Java and PostgreSQL
	t.Parallel()
	java := debezium.StartJava(t)
	t.Run("schema registry", func(t *testing.T) { checkSchemaRegistry(t, java) })
	t.Run("Debezium", func(t *testing.T) { checkDebezium(t, java) })
}

func checkDebezium(t *testing.T, java *debezium.Java) {
	db := debezium.StartPostgres(t)
	db.RunSQL(t, readPageBlock(t, "debezium.md", "sql")+`
		ALTER TABLE products ALTER description SET STORAGE EXTERNAL;
		INSERT INTO products VALUES ('cap', 'Halda', 19.90, repeat('x', 3000)), ('hat', 'Halda', 5, '');
		INSERT INTO stock VALUES ('cap', 'riverside', 12), ('hat', 'riverside', 3);
		INSERT INTO outbox VALUES (DEFAULT, 'order', 'old', 'OrderPlaced', '{"items": [{"code": "cap", "count": 1, "price": 1}]}');
		CREATE TABLE routed (LIKE outbox INCLUDING ALL)`)
	java.StartConnector(t, db, "shop", map[string]string{"table.include.list": "public.products,public.outbox"})
	java.StartConnector(t, db, "wms", map[string]string{"table.include.list": "public.stock",
		"key.converter.schemas.enable": "false", "value.converter.schemas.enable": "false",
		"transforms": "f", "transforms.f.type": "io.debezium.transforms.ExtractNewRecordState",
		"transforms.f.delete.tombstone.handling.mode": "rewrite", "transforms.f.add.fields": "op,lsn,source.ts_ms"})
	java.StartConnector(t, db, "router", map[string]string{"table.include.list": "public.routed",
		"transforms": "r", "transforms.r.type": "io.debezium.transforms.outbox.EventRouter"})
	n := startMappedNode(t, "debezium.md")

	n.sendChanges(java.AwaitRecords(t, 5))
	n.awaitAnswer("/v1/products", `"sku":"cap"`, `"price":"19.90"`, `"sku":"hat"`)
	n.awaitAnswer("/v1/stock/cap", `"on_hand":12,`)
	n.awaitAnswer("/v1/stock/hat", `"on_hand":3,`)

	db.RunSQL(t, `UPDATE products SET price = 17.50 WHERE code = 'cap'; UPDATE stock SET on_hand = 200 WHERE code = 'cap';
		INSERT INTO outbox VALUES (DEFAULT, 'order', 'W-1', 'OrderPlaced', '{"items": [{"code": "cap", "count": 2, "price": 17.50}]}');
		DELETE FROM outbox WHERE aggregateid = 'W-1'`)
	updates := java.AwaitRecords(t, 5)
	n.sendChanges(updates)
	n.awaitAnswer("/v1/products", `"price":"17.50"`)
	n.awaitAnswer("/v1/orders/W-1", `"location":"riverside"`, `"unit_price":"17.50"`)
	n.awaitAnswer("/v1/stock/cap", `"on_hand":200,`, `"reserved":2,`)

	db.RunSQL(t, `INSERT INTO routed VALUES (DEFAULT, 'cancellation', 'W-1', 'OrderCancelled', '{"number": "W-1"}')`)
	n.sendChanges(java.AwaitRecords(t, 1))
	n.awaitAnswer("/v1/stock/cap", `"reserved":0,`)

	// After a restart, Debezium sends its last changes again.
	n.sendChanges(updates)
	db.RunSQL(t, `DELETE FROM stock WHERE code = 'hat'; DELETE FROM products WHERE code = 'hat'`)
	n.sendChanges(java.AwaitRecords(t, 3))
	n.awaitAnswer("/v1/stock/hat", `"on_hand":0,`)
	n.awaitAnswer("/v1/products", `"sku":"cap"`, `!"sku":"hat"`)
	n.checkDeadLetters(0)
	n.awaitAnswer("/v1/stock/cap", `"on_hand":200,`, `"reserved":0,`)

	// A column that PostgreSQL has left out must not overwrite what is known.
	db.RunSQL(t, `ALTER TABLE products DROP brand; ALTER TABLE products RENAME description TO brand; UPDATE products SET price = 1`)
	n.sendChanges(java.AwaitRecords(t, 1))
	n.awaitAnswer("/v1/dead-letters", "mapping_failed", "REPLICA IDENTITY")
	n.awaitAnswer("/v1/products", `"brand":"Halda"`)
}

// readPageBlock returns a page's first block of a language.
func readPageBlock(t *testing.T, page, language string) string {
	text, err := os.ReadFile(filepath.Join("../../../docs/guides", page))
	block := regexp.MustCompile("(?s)```" + language + " test=TestExistingProducers\n(.*?)```").FindSubmatch(text)
	if block == nil {
		t.Fatalf("%s has no block of %s: %v", page, language, err)
	}
	return string(block[1])
}

// mappedNode reads the topics of a page.
type mappedNode struct {
	*process.Dev
	t        *testing.T
	producer *kafka.Producer
	sent     int64
}

func startMappedNode(t *testing.T, page string, args ...string) *mappedNode {
	d := process.StartDev(t, append(args, "--no-sample", "--kafka-port", "0")...)
	text, file := readPageBlock(t, page, "yaml"), filepath.Join(t.TempDir(), "topics.yaml")
	var topics []kafka.Topic
	for _, m := range regexp.MustCompile(`(?m)^topic: (\S+)`).FindAllStringSubmatch(text, -1) {
		topics = append(topics, kafka.Topic{Name: m[1], Partitions: 1})
	}
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: seeds(d.Kafka)})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if err := errors.Join(admin.EnsureTopics(t.Context(), topics), os.WriteFile(file, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	process.WaitUntil(t, process.Timeout, "a ready node", func() bool { return d.Status().Ready })
	if code, out := d.RunCommand("topic", "apply", "-f", file); code != 0 {
		t.Fatalf("topic apply = %d: %s", code, out)
	}
	return &mappedNode{Dev: d, t: t, producer: producer(t, d.Kafka)}
}

func (n *mappedNode) sendRecord(r connectors.OutRecord) {
	n.t.Helper()
	if err := errors.Join(n.producer.Produce(n.t.Context(), r, 0), n.producer.Flush(n.t.Context())); err != nil {
		n.t.Fatal(err)
	}
	n.sent++
}

func (n *mappedNode) sendChanges(changes []debezium.Record) {
	for _, c := range changes {
		r := connectors.OutRecord{Topic: c.Topic, Key: []byte(c.Key), Value: append([]byte(nil), c.Value...)}
		for key, value := range c.Headers {
			r.Headers = append(r.Headers, connectors.Header{Key: key, Value: []byte(value)})
		}
		n.sendRecord(r)
	}
}

// awaitAnswer waits for an answer that has all the parts, except those that begin with "!".
func (n *mappedNode) awaitAnswer(path string, parts ...string) string {
	n.t.Helper()
	var answer json.RawMessage
	found := false
	defer func() {
		if !found {
			n.t.Logf("the last answer: %s\n%s", answer, n.Output())
		}
	}()
	process.WaitUntil(n.t, process.Timeout, fmt.Sprint(path, " with ", parts), func() bool {
		found = n.Get(path, &answer) == nil
		for _, part := range parts {
			part, unwanted := strings.CutPrefix(part, "!")
			found = found && strings.Contains(string(answer), part) != unwanted
		}
		return found
	})
	return string(answer)
}

// checkDeadLetters first waits until all that was sent is applied.
func (n *mappedNode) checkDeadLetters(want int) {
	n.t.Helper()
	settle(n.t, n.Dev, n.sent)
	if list := n.awaitAnswer("/v1/dead-letters"); strings.Count(list, `"id":"dl-`) != want {
		n.t.Fatalf("dead letters = %s; want %d", list, want)
	}
}
