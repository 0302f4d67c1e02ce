package core_test

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func newRigWithWindow(t *testing.T, window state.Time) *rig {
	r := newRig(t, 1)
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.KafkaFailover}})
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlResend, To: int64(window)}})
	return r
}

func (r *rig) deliverRecord(key string) {
	record := r.tell(told{Key: key, N: 1}).Records[0]
	r.apply(0, core.Item{Ack: &core.Ack{Shard: record.Shard, Through: record.Outbox}})
}

// expectCopies restarts the group first, so that the copies are read from their stored form.
func (r *rig) expectCopies(when string, want ...string) {
	r.t.Helper()
	r.restart()
	p, _ := plan(r.t)
	var keys []string
	view := r.stores[0].View()
	err := core.VisitCopies(&core.Config{Plan: p, Codec: codec.New(), Shards: shards}, view, func(c *operators.Record) error {
		if c.Payload.Value == nil {
			r.t.Errorf("%s: the copy of %s is not decoded", when, c.Key)
		}
		keys = append(keys, c.Key)
		return nil
	})
	if err != nil || !slices.Equal(keys, want) {
		r.t.Errorf("%s: copies = %v, %v; want %v", when, keys, err, want)
	}
	if err := view.Close(); err != nil {
		r.t.Error(err)
	}
}

func TestCopiesFollowDeliveryAndNotTheClock(t *testing.T) {
	r := newRigWithWindow(t, 15*state.Minute)
	for _, key := range []string{"a", "b", "c", "d"} {
		r.now += 10 * state.Minute
		r.deliverRecord(key)
	}
	r.expectCopies("after delivery", "b", "c", "d")

	r.now += 5 * state.Hour
	r.tell(told{Key: "pending", N: 1})
	r.expectCopies("while Kafka is down", "b", "c", "d", "pending")

	due := r.cores[0].NextTimer()
	if r.now += 8 * state.Hour; due == 0 || due > r.now {
		t.Errorf("NextTimer = %v; want an entry by %v, which deletes the copies", due, r.now)
	}
	r.apply(0)
	r.expectCopies("after 12 hours", "pending")
}

func TestWindowOfABacklogBeginsAtItsDelivery(t *testing.T) {
	r := newRigWithWindow(t, 15*state.Minute)
	var backlog []*operators.Record
	for _, key := range []string{"a", "b", "c"} {
		backlog = append(backlog, r.tell(told{Key: key, N: 1}).Records[0])
		r.now += state.Hour
	}
	for _, record := range backlog {
		r.apply(0, core.Item{Ack: &core.Ack{Shard: record.Shard, Through: record.Outbox}})
	}
	r.expectCopies("after the backlog", "a", "b", "c")

	r.now -= state.Day
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRewind, To: int64(r.now)}})
	r.expectCopies("after log time was set back")
}

func TestNoCopiesWithoutAWindow(t *testing.T) {
	r := newRigWithWindow(t, 0)
	r.deliverRecord("a")
	r.expectCopies("without a window")
}

func TestOnlyTheNextSwitchChangesTheKafkaCluster(t *testing.T) {
	r := newRigWithWindow(t, 0)
	for _, step := range []struct {
		kind         string
		change       core.KafkaSwitch
		want         string
		wantProgress int64
	}{
		{core.ControlBind, core.KafkaSwitch{Cluster: "first"}, "first", 0},
		{core.ControlBind, core.KafkaSwitch{Cluster: "other"}, "first", 0},
		{core.ControlSwitch, core.KafkaSwitch{Cluster: "standby", Progress: 7, Number: 1}, "standby", 7},
		{core.ControlSwitch, core.KafkaSwitch{Cluster: "standby", Progress: 9, Number: 1}, "standby", 7},
	} {
		r.apply(0, core.Item{Control: &core.Control{Kind: step.kind, Kafka: &step.change}})
		c, _ := r.restart()
		if got := core.KafkaBindingOf(c).Cluster; got != step.want || c.ProgressOffset() != step.wantProgress {
			t.Errorf("after %s %+v: cluster %s at %d; want %s at %d", step.kind, step.change, got, c.ProgressOffset(),
				step.want, step.wantProgress)
		}
	}
	r.cores[0].BeginIncarnation(r.index[0]+1, core.LanesContinue)
	if c, _ := r.restart(); core.KafkaBindingOf(c).Cluster != "" {
		t.Errorf("cluster after a restore = %s; want none", core.KafkaBindingOf(c).Cluster)
	}
}
