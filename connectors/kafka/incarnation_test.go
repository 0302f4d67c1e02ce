package kafka

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/connectors"
)

func TestRecordsNameTheIncarnationThatWroteThem(t *testing.T) { eachBroker(t, testIncarnationHeader) }

func testIncarnationHeader(t *testing.T, b *testBroker) {
	id := b.topic("out", 1)[0]
	records := []connectors.OutRecord{
		{Topic: id.Topic, Key: []byte("a"), Value: []byte("x"), Headers: []connectors.Header{{Key: "ce_id", Value: []byte("d-1")}}},
		{Topic: id.Topic, Key: []byte("tombstone")},
	}
	cfg := b.config()
	for _, life := range []struct {
		incarnation uint64
		delivery    Delivery
	}{{9, ExactlyOnce}, {10, AtLeastOnce}} {
		cfg.Incarnation, cfg.Delivery = life.incarnation, life.delivery
		s := b.sink(cfg)
		b.open(s, 0)
		if _, err := s.Send(b.ctx, 0, records, nil); err != nil {
			t.Fatal(err)
		}
		b.settle(id)
	}
	var got []string
	err := ReadSince(b.ctx, cfg, []string{id.Topic}, 0, func(_ connectors.PartitionID, r *connectors.RawRecord) error {
		got = append(got, fmt.Sprintf("%s", r.Headers))
		return nil
	})
	want := []string{"[{ce_id d-1} {incarnation 9}]", "[{incarnation 9}]", "[{ce_id d-1} {incarnation 10}]", "[{incarnation 10}]"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("headers = %q, %v; want %q", got, err, want)
	}

	cfg.Incarnation = 11
	index, err := b.sink(cfg).ReadOutput(b.ctx, []string{id.Topic}, 0)
	if err != nil || !index.Contains(&records[0]) || !index.Contains(&records[1]) {
		t.Errorf("ReadOutput: %v; want a later incarnation to recognise both records", err)
	}
}
