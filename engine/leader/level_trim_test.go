package leader_test

import (
	"reflect"
	"testing"

	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestTrimmedFieldsAreNotRejected(t *testing.T) {
	sent := &event.EPCISEvent{GLN: "4012345000115", Place: "urn:x", Doubt: "bizStep"}
	e := operators.Event{Payload: state.Nested{Value: sent}}
	leader.RejectAboveLevel(&e, 5, nil, new(state.LevelCheck))
	if got, _ := e.Payload.Value.(*event.EPCISEvent); e.Reject != nil || got.GLN != sent.GLN || got.Place != "" || sent.Place == "" {
		t.Errorf("at level 5: %+v, reject %v; want a copy without the later fields", got, e.Reject)
	}
}

func TestDepartureIsAReadBeforeItsLevel(t *testing.T) {
	sent := &event.TagsRead{Reader: "r", Reads: []event.EpochRead{{EPC: "AB"}, {EPC: "CD", Gone: true}}}
	e := operators.Event{Payload: state.Nested{Value: sent}}
	leader.RejectAboveLevel(&e, 5, nil, new(state.LevelCheck))
	if got, _ := e.Payload.Value.(*event.TagsRead); e.Reject != nil || len(got.Reads) != 2 || got.Reads[1].Gone || !sent.Reads[1].Gone {
		t.Errorf("at level 5: %+v, reject %v; want a copy with two reads", got, e.Reject)
	}
}

func TestProductIsAppliedWithoutItsNames(t *testing.T) {
	named := event.Product{SKU: "a", WithoutStock: true, Name: "Shirt", Style: "s", Variant: []event.Attribute{{Name: "size", Value: "M"}}}
	sized := named
	sized.Sizes = []string{"a"}
	for _, c := range []struct {
		sent  event.Product
		level uint64
		want  *event.Product // nil if it is rejected
	}{
		{named, 7, &named},
		{named, 6, &event.Product{SKU: "a", WithoutStock: true}},
		{named, 5, nil},
		{sized, 6, nil},
	} {
		e := operators.Event{Payload: state.Nested{Value: &c.sent}}
		leader.RejectAboveLevel(&e, c.level, nil, new(state.LevelCheck))
		if got, _ := e.Payload.Value.(*event.Product); !reflect.DeepEqual(got, c.want) || c.sent.Name == "" {
			t.Errorf("%+v at level %d = %+v, reject %v; want %+v", c.sent, c.level, got, e.Reject, c.want)
		}
	}
}

// stampedEvent is a user's input that embeds one of ours, and with it the method that trims.
type stampedEvent struct{ event.EPCISEvent }

func TestEventThatEmbedsATrimmerIsRejected(t *testing.T) {
	e := operators.Event{Payload: state.Nested{Value: &stampedEvent{event.EPCISEvent{Place: "urn:x"}}}}
	leader.RejectAboveLevel(&e, 5, nil, new(state.LevelCheck))
	if e.Reject == nil || e.Reject.Code != operators.CodeLevelNeeded {
		t.Errorf("at level 5: a %T, reject %v; want it rejected, not replaced by the event inside", e.Payload.Value, e.Reject)
	}
}

func TestLandingsChangeNothingBeforeTheirLevel(t *testing.T) {
	click := operators.Event{Payload: state.Nested{Value: &event.Click{SKU: "mug", UTM: &event.UTM{Campaign: "autumn"}}}}
	page := operators.Event{Payload: state.Nested{Value: &event.Click{Campaign: "autumn", UTM: &event.UTM{Campaign: "autumn", PageView: true}}}}
	leader.RejectAboveLevel(&click, 6, nil, new(state.LevelCheck))
	leader.RejectAboveLevel(&page, 6, nil, new(state.LevelCheck))
	if got, _ := click.Payload.Value.(*event.Click); click.Reject != nil || got.SKU != "mug" || got.UTM != nil {
		t.Errorf("a click at level 6: %+v, reject %v; want it without its utm", got, click.Reject)
	}
	if page.Reject == nil || page.Reject.Code != operators.CodeIgnored {
		t.Errorf("a page view at level 6: reject %v; want it ignored", page.Reject)
	}
}

func TestTraceStateWaitsForItsLevel(t *testing.T) {
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	for level, want := range map[uint64]string{feature.TraceStates - 1: parent, feature.TraceStates: parent + ",shop=7"} {
		e := operators.Event{Trace: parent + ",shop=7"}
		leader.RejectAboveLevel(&e, level, nil, new(state.LevelCheck))
		if e.Trace != want || e.Reject != nil {
			t.Errorf("at level %d: trace %q, reject %v; want %q", level, e.Trace, e.Reject, want)
		}
	}
}
