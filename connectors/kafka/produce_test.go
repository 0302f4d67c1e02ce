package kafka

import (
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/connectors"
)

func TestATransactionLargerThanABatchIsSentInOrder(t *testing.T) {
	eachBroker(t, testATransactionLargerThanABatchIsSentInOrder)
}

func testATransactionLargerThanABatchIsSentInOrder(t *testing.T, b *testBroker) {
	topics := []connectors.PartitionID{b.topic("often", 1)[0], b.topic("seldom", 1)[0]}
	s := b.sink(b.config())
	b.open(s, 0)
	random, noise := rand.NewChaCha8([32]byte{}), make([]byte, maxBatchBytes/5) // can't be compressed
	var records []connectors.OutRecord
	want := map[connectors.PartitionID][]string{}
	for i := range 18 {
		random.Read(noise)
		id := topics[i%3/2]
		records, want[id] = append(records, record(id, string(noise))), append(want[id], string(noise))
	}
	if _, err := s.Send(b.ctx, 0, records, map[uint16]uint64{7: 18}); err != nil {
		t.Fatal(err)
	}
	for _, id := range topics {
		if got, _ := b.readAll(id, 0); !slices.Equal(got, want[id]) {
			t.Errorf("%s has %d records; want the %d that were sent, in order", id.Topic, len(got), len(want[id]))
		}
	}
	if p := b.open(s, 0); p.Through[7] != 18 {
		t.Errorf("progress = %v; want 18 for shard 7", p.Through)
	}
}
