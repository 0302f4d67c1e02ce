package acceptance

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/apicurio"
	"anabranch.dev/internal/testing/tier"
)

// Confluent's serializers register their schemas with Apicurio, and a node reads their records by the guide's mapping.
func TestRealRegistry(t *testing.T) {
	tier.Require(t, tier.Full) // starts Java and Python
	t.Parallel()
	var libraries string
	tier.RequireTool(t, "confluent-kafka, which '.ci/clients registry' installs,", func() error {
		cache, err := os.UserCacheDir()
		libraries = filepath.Join(cache, "anabranch", "clients", "confluent")
		if err == nil {
			_, err = os.Stat(filepath.Join(libraries, "confluent_kafka"))
		}
		return err
	})
	url := apicurio.Start(t)
	n := startMappedNode(t, "schema-registry.md", "--schema-registry", url)

	// Each order's number gets the name of its schema.
	file := filepath.Join(t.TempDir(), "topics.yaml")
	mapping := strings.Replace(readPageBlock(t, "schema-registry.md", "yaml"), "order: $.number", `order: "{$schema}-{$.number}"`, 1)
	if err := os.WriteFile(file, []byte(mapping), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out := n.RunCommand("topic", "apply", "-f", file); code != 0 {
		t.Fatalf("topic apply = %d: %s", code, out)
	}
	n.sendRecord(connectors.OutRecord{Topic: "retail.stock", Value: fmt.Appendf(nil, `{"id": "1", "source": "wms", "type": "stock.counted",
		"time": %q, "sku": "cap", "location": "riverside", "quantity": 50}`, time.Now().Format(time.RFC3339Nano))})
	n.awaitAnswer("/v1/stock/cap", `"on_hand":50,`)

	// Ids that the registry does not know must not stop those behind them.
	unknown := []byte{0, 0, 0, 0, 0, 0, 0, 99}
	n.sendRecord(connectors.OutRecord{Topic: "checkout.orders", Value: []byte{0, 0, 0, 0, 99, 2}})
	for _, h := range []connectors.Header{{Key: "apicurio.value.globalId", Value: unknown}, {Key: "apicurio.value.contentId", Value: unknown},
		{Key: "__value_schema_id", Value: []byte("\x010123456789abcdef")}} {
		n.sendRecord(connectors.OutRecord{Topic: "checkout.orders", Value: []byte{2}, Headers: []connectors.Header{h}})
	}

	placed := time.Now().UTC().Add(-time.Minute).Truncate(time.Second)
	python := exec.CommandContext(t.Context(), "python3", "testdata/confluent_orders.py", url, seeds(n.Kafka)[0], fmt.Sprint(placed.Unix()))
	python.Env = append(os.Environ(), "PYTHONPATH="+libraries, "no_proxy=127.0.0.1")
	if out, err := python.CombinedOutput(); err != nil {
		t.Fatalf("confluent_orders.py: %v\n%s", err, out)
	}
	for _, format := range []string{"shop.AvroOrder-avro", "shop.ProtoOrder-protobuf", "shop.JsonOrder-json"} {
		for _, id := range []string{"prefix", "globalId", "contentId"} {
			n.awaitAnswer("/v1/orders/"+format+"-"+id, `"location":"riverside"`, `"unit_price":"19.99"`, "own_online", "CHF", placed.Format(time.RFC3339))
			n.sent++
		}
	}
	n.awaitAnswer("/v1/stock/cap", `"reserved":18,`)
	n.checkDeadLetters(4)
	if list := n.awaitAnswer("/v1/dead-letters"); strings.Count(list, `"code":"schema_unknown"`) != 4 {
		t.Errorf("dead letters = %s; want schema_unknown for each", list)
	}
}
