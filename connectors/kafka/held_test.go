package kafka

import (
	"testing"

	"anabranch.dev/connectors"
)

func TestResponseWaitsForResume(t *testing.T) { eachBroker(t, testResponseWaitsForResume) }

func testResponseWaitsForResume(t *testing.T, b *testBroker) {
	ids := b.topic("in", 2)
	b.put(ids[0], "a", "b")
	f := b.fetcher()
	for _, id := range ids {
		f.Assign(id, 0)
	}
	if err := f.lookUpLeaders(b.ctx); err != nil {
		t.Fatal(err)
	}
	f.sendRequests()
	f.Pause(ids[0])
	b.poll(f, func(fetch connectors.Fetch) bool {
		if fetch.Partition == ids[0] {
			t.Errorf("fetched %d records of a paused partition", len(fetch.Records))
		}
		return len(f.held) > 0
	})
	f.Resume(ids[0])
	expect(t, b, f, ids[0], "a", "b")
	b.put(ids[0], "c")
	expect(t, b, f, ids[0], "c")
}
