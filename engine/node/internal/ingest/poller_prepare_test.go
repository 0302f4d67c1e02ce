package ingest

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/nodetest"
)

// slowSchema is a decoder whose schema is compiled until the channel is closed, whatever the context says.
type slowSchema struct {
	connectors.Decoder
	compiled chan struct{}
}

func (slowSchema) IsPrepared(*connectors.RawRecord) bool { return false }

func (s slowSchema) Prepare(context.Context, *connectors.RawRecord) error {
	<-s.compiled
	return nil
}

func TestOthersStopWaitingForASlowSchema(t *testing.T) {
	for name, tt := range map[string]struct {
		isReference bool
		takes       time.Duration
		wantTold    bool
	}{
		"a quick schema": {false, prepareGrace / 2, false},
		"a slow schema":  {false, 2 * prepareGrace, true},
		"reference data": {true, 2 * prepareGrace, false},
	} {
		cfg := nodetest.NewConfig(t)
		for i := range cfg.Plan.Topics {
			cfg.Plan.Topics[i].First = tt.isReference
		}
		in, f := newIdleInputs(t, cfg), &notes{}
		po, topic := in.poller, in.topics.table.Load().findTopic("t.numbers")
		synctest.Test(t, func(t *testing.T) {
			compiled := make(chan struct{})
			topic.decoder, po.wake = slowSchema{compiled: compiled}, func() {}
			fetch := connectors.Fetch{Partition: connectors.PartitionID{Topic: topic.Name}, Records: []connectors.RawRecord{{Offset: 7}}}
			po.cutUnprepared(t.Context(), f, topic, &fetch)
			time.AfterFunc(tt.takes, func() { close(compiled) })
			po.preparers.Wait()
			failed := po.resumePrepared(f, po.prepared)
			if told := len(failed) == 1 && errors.Is(failed[0].Err, connectors.ErrUnprepared); told != tt.wantTold {
				t.Errorf("%s: the group got %v; want ErrUnprepared: %v", name, failed, tt.wantTold)
			}
			if want := []string{"remove", "assign 7"}; !slices.Equal(f.told, want) {
				t.Errorf("%s: the fetcher was told %q; want %q", name, f.told, want)
			}
		})
	}
}

func TestSchemasOfATopicShareOneGrace(t *testing.T) {
	po, start := newIdleInputs(t, nodetest.NewConfig(t)).poller, time.Now()
	for _, tt := range []struct {
		topic       string
		after, want time.Duration
	}{
		{"a", 0, prepareGrace},
		{"a", prepareGrace / 2, prepareGrace / 2},
		{"a", 2 * prepareGrace, 0},
		{"b", 2 * prepareGrace, prepareGrace},
		{"a", prepareGraceEvery, prepareGrace},
	} {
		if got := po.grantGrace(tt.topic, start.Add(tt.after)); got != tt.want {
			t.Errorf("grantGrace(%s) after %v = %v; want %v", tt.topic, tt.after, got, tt.want)
		}
	}
}

func TestSchemaUnderWayRaisesNoAlarm(t *testing.T) {
	in := newIdleInputs(t, nodetest.NewConfig(t))
	if alarms := in.ListAlarms([]group.SourceStatus{{State: "waiting: " + errStillPreparing.Error()}}); len(alarms) > 0 {
		t.Errorf("ListAlarms = %v; want none", alarms)
	}
}
