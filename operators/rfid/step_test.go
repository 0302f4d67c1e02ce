package rfid_test

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// replayContext makes a call believe in the replay clock, which a rig does not have.
type replayContext struct{ operators.Context }

func (c replayContext) Unwrap() operators.Reader {
	return replayEngine{c.Context, operators.EngineOf(c.Context)}
}

type replayEngine struct {
	operators.Reader
	operators.Engine
}

func (replayEngine) IsReplay() bool { return true }

func TestReplayReleasesAllParkedReads(t *testing.T) {
	const reads = 2_000
	stages := plan(t)
	for _, in := range stages.Stage("reader").Decl.Ins {
		handle := in.Handle
		in.Handle = func(c operators.Context, e state.Visitable) error { return handle(replayContext{c}, e) }
	}
	s := openShopWith(t, stages)
	for codes := range slices.Chunk(listShoes(0, reads), 100) {
		s.sendEvent("tags.read", makeBatch("hand", s.Now(), codes...))
	}
	s.sendEvent("reader.assigned", &event.ReaderAssigned{Session: "C1", From: s.Now()})
	if len(s.counted) != reads {
		t.Errorf("%d tags are counted before the clock moves on; want %d", len(s.counted), reads)
	}
}

func TestReplayDecidesTryOnsWithoutWaiting(t *testing.T) {
	stages, continued, latest := plan(t), 0, state.Time(0)
	timer := stages.Stage("fitting").Decl.Timers[0]
	fire := timer.Fire
	timer.Fire = func(c operators.Context, id string) error {
		switch wait := c.LogTime() - latest; {
		case wait == 0:
			continued++
		case wait <= state.Millisecond:
			t.Errorf("a step has waited %d µs for the clock", int64(wait))
		}
		latest = c.LogTime()
		return fire(replayContext{c}, id)
	}
	s := openShopWith(t, stages)
	s.LetIdle()
	for _, code := range listShoes(0, 2_500) {
		s.sendEvent("tag.read", &event.TagRead{EPC: code, Reader: "mirror", Antenna: 1})
	}
	s.passTime(5 * state.Minute)
	if continued == 0 {
		t.Error("no step has followed another at once")
	}
}

func TestEmptiedShelfIsSweptInSteps(t *testing.T) {
	measure := func(tags int) int {
		s := openShop(t)
		s.readTags(3, "front", listShoes(1e9, 1e9+tags)...)
		s.Peak = core.Peak{}
		s.readTags(260, "front", encodeShoe(0))
		s.checkCounts(counts{"front": 1})
		return s.Peak.Rows
	}
	few, many := measure(1_200), measure(4_500)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a message reads %d rows, and %d if nearly four times the tags vanish", few, many)
	}
}
