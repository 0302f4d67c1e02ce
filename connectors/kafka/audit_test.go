package kafka

import (
	"encoding/json"
	"strconv"
	"testing"

	"anabranch.dev/connectors/kafka/embedded"
)

func TestAuditorWritesBeforeItReturns(t *testing.T) {
	b := newEmbedded(t, embedded.Config{})
	a, err := NewAuditor(b.config(), b.prefix+".audit", "n1")
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if err := a.RecordReads(b.ctx, "crm", "", "GET /", []string{"early"}); err == nil {
		t.Error("RecordReads without its topic = nil; want an error")
	}
	partition := b.topic("audit", 1)[0]
	customers := make([]string, auditChunk+1)
	for i := range customers {
		customers[i] = strconv.Itoa(i)
	}
	if err := a.RecordReads(b.ctx, "crm", "", "GET /", customers); err != nil {
		t.Fatal(err)
	}
	values, _ := b.readAll(partition, 0)
	if len(values) != len(customers) {
		t.Fatalf("the topic has %d records; want %d", len(values), len(customers))
	}
	for i, value := range values {
		var r auditRecord
		err := json.Unmarshal([]byte(value), &r)
		if err != nil || r.ID == "" || r.Time.IsZero() || r != (auditRecord{r.ID, "customer.read", r.Time, "n1", "crm", "", "GET /", customers[i]}) {
			t.Fatalf("record %d = %s, %v", i, value, err)
		}
	}
}
