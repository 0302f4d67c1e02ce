package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/state"
)

// awaitAlarm waits for an alarm, or with "" for none, and for the node to be ready or not.
func (r *running) awaitAlarm(code string, ready bool) (s connectors.Status) {
	r.t.Helper()
	eventually(r.t, fmt.Sprintf("alarm %q, ready %v", code, ready), func() bool {
		var err error
		s, err = r.Status(patient(r.t))
		raised := slices.ContainsFunc(s.Alarms, func(a connectors.Alarm) bool { return a.Code == code })
		return err == nil && s.Deciding && s.Ready == ready && (raised || code == "" && len(s.Alarms) == 0)
	})
	return s
}

// outcome submits an event of some time from now, across ends of leaderships.
func (r *running) outcome(id, name string, ahead time.Duration) string {
	r.t.Helper()
	e := countertest.Event(id, name, 1)
	e.Time += state.Time(ahead.Microseconds())
	var reply connectors.Reply
	eventually(r.t, "an outcome", func() bool {
		var err error
		reply, err = r.Submit(patient(r.t), e, false)
		return err == nil
	})
	return strings.Replace(reply.Outcome, core.OutcomeDuplicate, core.OutcomeApplied, 1)
}

// contested is a sink whose transactional ids a rival takes before every transaction.
type contested struct {
	connectors.Sink
	rival connectors.Sink
}

func (c contested) Send(ctx context.Context, slot int, records []connectors.OutRecord, through map[uint16]uint64) (int64, error) {
	defer c.rival.Close()
	if _, err := c.rival.Open(ctx, 0); err != nil {
		return 0, err
	}
	return c.Sink.Send(ctx, slot, records, through)
}

func TestFencedIsNotReady(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	newSink := cfg.NewSink
	cfg.NewSink = func(o SinkOptions) (connectors.Sink, error) {
		own, err := newSink(o)
		rival, rivalErr := newSink(o)
		return contested{own, rival}, errors.Join(err, rivalErr)
	}
	r := start(t, cfg)
	defer r.mustEnd()
	r.outcome("1", "a", 0)
	r.awaitAlarm("delivery_fenced", false)
}

func TestQuarantinedAgainIsNotReady(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(int, *Config) {})
	i := r.follower()
	n := r.nodes[i]
	for range 2 {
		n.awaitAlarm("", true)
		g := n.replicas.Group(0)
		g.MarkDamaged(errors.New("digests differ"))
		eventually(t, "another replica", func() bool { return n.replicas.Group(0) != g })
	}
	n.awaitAlarm("quarantined_repeatedly", false)
	eventually(t, "the alarm at another node", func() bool {
		list, err := r.nodes[(i+1)%3].Nodes(patient(t))
		return err == nil && !list[i].Ready && len(list[i].Alarms) > 0
	})
}
