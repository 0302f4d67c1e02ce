package kafka

import (
	"testing"
	"time"

	"anabranch.dev/connectors"
)

func TestOutputIndexComparesRecordsOfAKey(t *testing.T) {
	eachBroker(t, func(t *testing.T, b *testBroker) {
		topic, now := b.topic("levels", 1)[0].Topic, time.Now()
		newRecord := func(key, id string, age time.Duration) connectors.OutRecord {
			return connectors.OutRecord{Topic: topic, Key: []byte(key), Value: []byte(id), Headers: []connectors.Header{
				{Key: "ce_id", Value: []byte(id)},
				{Key: "ce_time", Value: []byte(now.Add(-age).Format(time.RFC3339Nano))},
			}}
		}
		sink := b.sink(b.config())
		b.open(sink, 0)
		stored := []connectors.OutRecord{newRecord("a", "2", time.Minute), newRecord("ahead", "4", -time.Hour)}
		if _, err := sink.Send(t.Context(), 0, stored, nil); err != nil {
			t.Fatal(err)
		}
		index, err := sink.ReadOutput(t.Context(), []string{topic}, 1)
		if err != nil {
			t.Fatal(err)
		}
		for name, c := range map[string]struct {
			record                connectors.OutRecord
			isContained, hasNewer bool
		}{
			"stored":                  {stored[0], true, false},
			"older":                   {newRecord("a", "1", time.Hour), false, true},
			"newer":                   {newRecord("a", "3", 0), false, false},
			"same id at another time": {newRecord("a", "2", time.Second), false, false},
			"another key":             {newRecord("b", "1", time.Hour), false, false},
			"after a wrong clock":     {newRecord("ahead", "5", 0), false, false},
		} {
			if index.Contains(&c.record) != c.isContained || index.HasNewer(&c.record) != c.hasNewer {
				t.Errorf("%s: Contains = %v, HasNewer = %v; want %v, %v", name,
					index.Contains(&c.record), index.HasNewer(&c.record), c.isContained, c.hasNewer)
			}
		}
	})
}
