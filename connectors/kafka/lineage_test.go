package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

func TestLineageFencesNobody(t *testing.T) { eachBroker(t, testLineageFencesNobody) }

func testLineageFencesNobody(t *testing.T, b *testBroker) {
	wantLineage := func(origin string, incarnation uint64, others int) {
		t.Helper()
		got, err := ReadLineage(b.ctx, b.of(origin))
		if err != nil || got.Incarnation != incarnation || len(got.Others) != others {
			t.Fatalf("ReadLineage(%q) = %+v, %v; want incarnation %d and %d other clusters", origin, got, err, incarnation, others)
		}
	}
	out := b.topic("out", 1)[0]
	wantLineage("A", 0, 0)

	cfg := b.of("A")
	cfg.Incarnation = 3
	s := b.sink(cfg)
	b.open(s, 0)
	wantLineage("A", 3, 0) // It has only its transactional ids.
	if _, err := b.send(s, 0, out, 1, "a"); err != nil {
		t.Fatalf("Send() after ReadLineage(): %v", err)
	}
	wantLineage("B", 0, 1)
	wantLineage("", 0, 1)

	// The ids of incarnation 5 have expired, and another cluster has written much since.
	progress := func(origin string, incarnation uint64) *kgo.Record {
		return &kgo.Record{Topic: s.progressTopic(), Key: connectors.Life{Origin: origin, Incarnation: incarnation}.ProgressKey(7), Value: []byte("1")}
	}
	records := []*kgo.Record{progress("A", 5)}
	for range lineageRecords {
		records = append(records, progress("B", 9))
	}
	if err := b.client().ProduceSync(b.ctx, records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	wantLineage("A", 5, 1)
}
