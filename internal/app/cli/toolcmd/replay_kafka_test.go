package toolcmd

import (
	"encoding/json"
	"testing"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors"
)

func TestSkipExpiredKeepsReferenceData(t *testing.T) {
	events := []replay.Event{{Topic: "reference"}, {Topic: "sales"}}
	l := &scriptLoader{script: &replay.Script{Events: events},
		target: replay.Target{Topics: map[string]string{"reference": "r", "sales": "s"}},
		topics: []connectors.TopicInfo{{Name: "r", Starts: []int64{5}}, {Name: "s", Starts: []int64{5}}}}
	if err := json.Unmarshal([]byte(`{"clock":"replay","groups":[{"log_time":"2026-01-01T00:00:00Z"}]}`), &l.status); err != nil {
		t.Fatal(err)
	}
	if l.skipExpired(); events[0].Loaded || !events[1].Loaded {
		t.Errorf("skipped reference data: %t, the sale: %t; want only the sale", events[0].Loaded, events[1].Loaded)
	}
}

func TestSkipSupersededNeedsKey(t *testing.T) {
	for key, want := range map[string]bool{"product/a": true, "": false} {
		events := []replay.Event{{Topic: "reference", Key: key}, {Topic: "reference", Key: key, Loaded: true}}
		l := &scriptLoader{script: &replay.Script{Events: events}}
		if l.skipSuperseded(); events[0].Loaded != want {
			t.Errorf("skipped the earlier event of key %q: %t; want %t", key, !want, want)
		}
	}
}
