package leader

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// An older build can't decode a change, and would apply the event without it.
func TestChangesStayOutOfOlderLogs(t *testing.T) {
	for want, change := range map[string]operators.Change{
		"":                        {Item: "i"},
		operators.CodeIgnored:     {Item: "i", IsTombstone: true},
		operators.CodeLevelNeeded: {Transaction: &operators.Transaction{}},
	} {
		e := operators.Event{Change: &change, Payload: state.Nested{Value: new(operators.NoQuestion)}}
		newest := e
		RejectAboveLevel(&e, feature.TableChanges-1, nil, new(state.LevelCheck))
		RejectAboveLevel(&newest, feature.TableChanges, nil, new(state.LevelCheck))
		got := ""
		if e.Reject != nil {
			got = e.Reject.Code
		}
		if got != want || e.Change != nil || newest.Change == nil || newest.Reject != nil {
			t.Errorf("%+v becomes %q with %+v below its level, and %+v at it; want %q", change, got, e.Change, newest, want)
		}
	}
}

func TestDelayedRecordsHaveRangesOfTheirOwn(t *testing.T) {
	const now = 100 * state.Day
	s := &Source{}
	for i, age := range []state.Time{0, state.Second, 30 * state.Second, 3 * state.Second, 0, state.Day} {
		s.pieces = append(s.pieces, piece{from: int64(i), to: int64(i + 1), bytes: 1, produced: now - age})
	}
	for _, want := range []struct {
		to        int64
		isDelayed bool
	}{{2, false}, {4, true}, {6, false}} {
		if r, _ := s.takeRange(never, now, 100, true); r.To != want.to || r.IsDelayed != want.isDelayed {
			t.Errorf("range = %+v; want %+v", r, want)
		}
	}
}
