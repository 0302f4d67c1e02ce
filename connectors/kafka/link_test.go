package kafka

import (
	"strconv"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka/embedded"
)

// A partition that changes its class is always asked for, at times on both links, and
// each of its records comes once.
func TestPartitionsChangeLinks(t *testing.T) {
	b := newEmbedded(t, embedded.Config{})
	ids, f := b.topic("in", 3), b.fetcher()
	for _, id := range ids {
		f.Assign(id, 0)
	}
	for i := range 12 {
		id, value := ids[i/2%2], strconv.Itoa(i)
		if i%3 == 0 {
			f.partitions[ids[0]].moved = time.Time{}
		}
		b.put(id, value)
		b.poll(f, func(got connectors.Fetch) bool {
			if n := len(got.Records); n > 1 || n == 1 && string(got.Records[0].Value) != value {
				t.Fatalf("records = %+v; want only %s", got.Records, value)
			}
			return len(got.Records) > 0
		})
		for _, p := range f.order {
			if p.askedIn == [2]uint64{} {
				t.Fatalf("after record %d no request asks for partition %d", i, p.id.Partition)
			}
		}
		if f.partitions[ids[2]].askedIn[active] != 0 {
			t.Fatalf("after record %d the silent partition is asked for with the active ones", i)
		}
	}
}
