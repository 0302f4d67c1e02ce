package bench

import (
	"context"
	"testing"
	"time"
)

func TestMemoryFetcherReadsWhatHasArrived(t *testing.T) {
	k := newMemoryKafka([]string{"in"}, 1)
	p := k.partitionOf("in", 0)
	for _, v := range []string{"a", "bb", "ccc"} {
		p.addRecord([]byte(v))
	}
	f := k.newFetcher()
	defer f.Close()
	if infos, err := f.Describe(t.Context(), []string{"in", "unused"}); err != nil || len(infos) != 2 || infos[0].Partitions != 1 || infos[1].Partitions != 0 {
		t.Errorf("Describe = %+v, %v; want both topics, the unused one without partitions", infos, err)
	}
	f.Assign(memoryID("in", 0), 1)
	if _, err := f.Poll(t.Context()); err != nil { // tells that there is nothing
		t.Fatal(err)
	}
	p.publishRecords(3)
	k.wakeFetchers()
	fetches, err := f.Poll(t.Context())
	if err != nil || len(fetches) != 1 {
		t.Fatalf("Poll = %v, %v; want one fetch", fetches, err)
	}
	got := fetches[0]
	if got.From != 1 || got.Position != 3 || got.Stable != 3 || len(got.Records) != 2 || string(got.Records[1].Value) != "ccc" || got.Records[1].Offset != 2 {
		t.Errorf("fetch = %+v; want bb and ccc at 1 and 2", got)
	}
	f.Assign(memoryID("in", 0), 0)
	f.Pause(memoryID("in", 0))
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if fetches, err := f.Poll(ctx); err == nil {
		t.Errorf("Poll while paused = %v; want nothing", fetches)
	}
}

func TestStampedRecordsAreNotDelayed(t *testing.T) {
	k := newMemoryKafka([]string{"in"}, 1)
	k.stampsRecords = true
	partition, fetcher := k.partitionOf("in", 0), k.newFetcher()
	defer fetcher.Close()
	partition.addRecord([]byte("a"))
	partition.publishRecords(1)
	fetcher.Assign(memoryID("in", 0), 0)
	before := time.Now().UnixMicro()
	fetches, err := fetcher.Poll(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if stamp := int64(fetches[0].Records[0].Time); stamp < before || stamp > time.Now().UnixMicro() {
		t.Errorf("timestamp = %d, want the time of the fetch, from %d", stamp, before)
	}
}
