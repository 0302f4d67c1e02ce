package core_test

import (
	"bytes"
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// newErasedRig returns one group that has heard of the erasure of "alice", and has restarted since.
func newErasedRig(t *testing.T, level uint64) *rig {
	r := newRig(t, 1)
	r.raiseTo(level)
	erasure := core.Message{Kind: core.KindBroadcast, Port: uint64(state.IDOf("!group/erased")), Key: "alice", Deleted: true}
	r.apply(0, core.Item{Lane: &core.Lane{Incarnation: 1, To: uint64(core.GroupShard(shards, 0)), First: 1, Messages: []core.Message{erasure}}})
	r.restart()
	return r
}

// isLetterNaming reports whether the letter that an output reports, or that report, holds a name.
func (r *rig) isLetterNaming(out *core.Output, name string) bool {
	r.t.Helper()
	view := r.stores[0].View()
	defer view.Close()
	stored, err := core.FindDeadLetter(view, out.Records[0].Key)
	if err != nil || stored == nil {
		r.t.Fatalf("FindDeadLetter(%q) = %v, %v; want a letter", out.Records[0].Key, stored, err)
	}
	var all []byte
	for _, v := range []state.Visitable{stored, out.Records[0].Payload.Value} {
		if all, err = codec.New().Append(all, core.Level, v); err != nil {
			r.t.Fatal(err)
		}
	}
	return bytes.Contains(all, []byte(name))
}

func TestLaterCommandsLeaveNoErasedName(t *testing.T) {
	for _, level := range []uint64{feature.ErasedBuyers - 1, feature.ErasedBuyers} {
		r := newErasedRig(t, level)
		for i, test := range []struct {
			event       told
			namesErased bool
		}{
			{told{Key: "alice"}, true},
			{told{Key: "card:alice"}, true},
			{told{Key: "receipt", Do: "alice"}, true},
			{told{Key: "malice"}, false},
		} {
			// It is too old, and so fails before any handler.
			out := r.apply(0, core.Item{Command: &core.Command{Event: operators.Event{Source: "api", ID: fmt.Sprint(i), Type: "told",
				Time: r.now - 40*state.Day, Payload: state.Nested{Value: &test.event}}}})
			removed := test.namesErased && level >= feature.ErasedBuyers
			if r.isLetterNaming(out, "alice") == removed || (len(out.Forgotten) == 1) != removed {
				t.Errorf("level %d, %+v: forgotten %v; want the name removed and that counted: %t", level, test.event, out.Forgotten, removed)
			}
			reply := r.apply(0, core.Item{Control: &core.Control{ID: "x", Kind: core.ControlRedrive, DeadLetter: out.Records[0].Key}}).Replies[0]
			if (reply.Code == "not_redrivable") != removed {
				t.Errorf("level %d, %+v: the redrive's reply is %+v; want it refused: %t", level, test.event, reply, removed)
			}
		}
	}
}

func TestLaterEventFromTopicCanBeRedriven(t *testing.T) {
	r := newErasedRig(t, feature.ErasedBuyers)
	out := r.tell(told{Key: "card:alice", N: 5, Do: "reject"})
	if r.isLetterNaming(out, "alice") || len(out.Forgotten) > 0 {
		t.Errorf("the letter names her, or %v are forgotten; want neither", out.Forgotten)
	}
	mended := operators.Event{Source: "test", ID: "0", Type: "told", Time: r.now, Payload: state.Nested{Value: &told{Key: "card:alice", N: 5}}}
	replies := r.apply(0, core.Item{Control: &core.Control{ID: "x", Kind: core.ControlRedrive, DeadLetter: out.Records[0].Key, Event: &mended}}).Replies
	if replies[0].Outcome != core.OutcomeApplied || r.total("card:alice").N != 5 {
		t.Errorf("replies = %+v; want the event applied", replies)
	}
}
