package kafka

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/state"
)

func TestStartsIgnoreTimestampsFarAhead(t *testing.T) {
	eachBroker(t, func(t *testing.T, b *testBroker) {
		now := time.Now()
		old, ahead := now.Add(-24*time.Hour), now.AddDate(100, 0, 0)
		stamps := [][]time.Time{{old, ahead, old, ahead, old, now}, {old, ahead, old}, {old, ahead, now}, {old, now, ahead, old}, {}}
		in, c := b.topic("in", int32(len(stamps))), b.client()
		for p, times := range stamps {
			for _, at := range times {
				if err := c.ProduceSync(b.ctx, &kgo.Record{Topic: in[0].Topic, Partition: int32(p), Value: []byte("a"), Timestamp: at}).FirstErr(); err != nil {
					t.Fatal(err)
				}
			}
		}
		got, err := b.fetcher().FindEnds(b.ctx, in[0].Topic)
		if want := map[int32]int64{0: 6, 1: 3, 2: 3, 3: 4, 4: 0}; err != nil || !maps.Equal(got, want) {
			t.Errorf("FindEnds() = %v, %v; want %v", got, err, want)
		}
		got, err = b.fetcher().FindOffsets(b.ctx, in[0].Topic, state.TimeOf(now.Add(-time.Hour)))
		if want := map[int32]int64{0: 5, 1: 3, 2: 1, 3: 1, 4: 0}; err != nil || !maps.Equal(got, want) {
			t.Errorf("FindOffsets(an hour ago) = %v, %v; want %v", got, err, want)
		}
	})
}

func TestEndIsBehindAnOpenTransaction(t *testing.T) {
	eachBroker(t, func(t *testing.T, b *testBroker) {
		in := b.topic("in", 1)[0]
		open := b.transaction(in, b.prefix+"-x", "lost")
		b.put(in, "old")
		ends, err := b.fetcher().FindEnds(b.ctx, in.Topic)
		if err != nil || ends[0] != 2 {
			t.Fatalf("FindEnds() = %v, %v; want 2", ends, err)
		}
		if values, last := b.readStable(in, ends[0]); len(values) > 0 || last.Err != nil {
			t.Errorf("while it is open: records = %v, %v; want none", values, last.Err)
		}
		if err := open.ProduceSync(b.ctx, &kgo.Record{Topic: in.Topic, Value: []byte("lost")}).FirstErr(); err != nil {
			t.Fatal(err)
		}
		b.end(open, kgo.TryAbort)
		b.put(in, "new")
		if values, _ := b.readAll(in, ends[0]); !slices.Equal(values, []string{"new"}) {
			t.Errorf("records = %v; want [new]", values)
		}
	})
}
