package topiccmd

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/internal/app/cli/clitest"
)

const triedProducts = `{topic: erp, input: reference, mapping: {type: product, fields: {sku: [$.no, $key], brand: $.brnad}}}`

func expectTried(t *testing.T, succeeds bool, args []string, wants ...string) {
	t.Helper()
	file := clitest.WriteFile(t, t.TempDir(), "topics.yaml", triedProducts)
	code, out, errs := run(t, append([]string{"topic", "try", "-f", file}, args...)...)
	for _, want := range wants {
		if !strings.Contains(out+errs, want) || succeeds != (code == 0) {
			t.Errorf("topic try %v = %d, %s%s; want %q", args, code, out, errs, want)
		}
	}
}

func TestTopicTryReadsAFile(t *testing.T) {
	records := clitest.WriteFile(t, t.TempDir(), "records", "{\n\"no\": 1}\n\n{broken\n{}\n"+`{"partition":0,"offset":9,"key":"cap","payload":null}`)
	expectTried(t, false, []string{"--records", records}, `"sku":"1"`, "line 4: dead letter malformed_json", "line 5: dead letter missing_field: sku",
		`"deleted":true`, "4 records: 2 events, 0 ignored, 2 dead letters", "no record had a value at $.brnad\n")
	expectTried(t, false, nil, "--config, --kafka or --records")
}

func TestTopicTryReadsKafka(t *testing.T) {
	broker, err := embedded.Start(embedded.Config{Topics: []embedded.Topic{{Name: "erp", Partitions: 2}}})
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	expectTried(t, true, []string{"--kafka", broker.Addr()}, "0 records")
	producer, err := kafka.NewProducer(kafka.Config{Brokers: []string{broker.Addr()}})
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	for i := range 5 {
		err = errors.Join(err, producer.Produce(t.Context(), connectors.OutRecord{Topic: "erp", Value: fmt.Appendf(nil, `{"no":%d}`, i)}, 1))
	}
	if err = errors.Join(err, producer.Flush(t.Context())); err != nil {
		t.Fatal(err)
	}
	expectTried(t, true, []string{"--kafka", broker.Addr()}, "5 records: 5 events")
	for start, offset := range map[string]string{"2020-01-01T00:00:00Z": "0", "2": "2", "latest": "4"} {
		expectTried(t, true, []string{"--kafka", broker.Addr(), "--limit", "1", "--start", start}, "1 record:", "partition 1 offset "+offset+`: {"id":"1-`)
	}
}
