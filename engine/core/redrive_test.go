package core_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestRedrive(t *testing.T) {
	r := newRig(t, 1)
	out := r.tell(told{Key: "a", N: 5, Do: "reject"})
	id := out.Records[0].Key
	mended := operators.Event{Offset: 0, Source: "test", ID: "0", Type: "told", Time: r.now, Payload: state.Nested{Value: &told{Key: "a", N: 5}}}
	redrive := core.Item{Control: &core.Control{ID: "x", Kind: core.ControlRedrive, DeadLetter: id, Event: &mended}}
	got := r.apply(0, redrive).Replies
	if len(got) != 1 || got[0].Outcome != core.OutcomeApplied || !got[0].ControlReply("x") {
		t.Fatalf("replies = %+v; want applied", got)
	}
	if got = r.apply(0, redrive).Replies; got[0].Code != "dead_letter_unknown" {
		t.Errorf("second redrive = %+v; want dead_letter_unknown", got)
	}
	s := r.cores[0].Partitions()[0]
	if r.total("a").N != 5 || s.Applied != 1 || s.DeadLetters != 0 || s.Events != 1 || r.cores[0].DeadLetterCount() != 0 {
		t.Errorf("total %d, partition %+v; want 5 and one applied event", r.total("a").N, s)
	}
}

// A page view is a dead letter until the upgrade. After it, it is counted, also when redriven.
func TestIgnored(t *testing.T) {
	r := newRig(t, 1)
	page := operators.Event{Type: "page", Reject: &operators.Reject{Code: operators.CodeIgnored}}
	send := func(e operators.Event, offset int64) *core.Output {
		e.Offset = offset
		return r.apply(0, core.Item{Range: &core.Range{Partition: part, From: offset, To: offset + 1, Events: []operators.Event{e}}})
	}
	letter := send(page, 0).Records[0].Key
	r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: feature.IgnoredEvents}})
	if out := send(page, 1); len(out.Records) != 0 || len(out.Ignored) != 1 {
		t.Errorf("output = %+v; want one ignored event and no record", out)
	}
	got := r.apply(0, core.Item{Control: &core.Control{ID: "x", Kind: core.ControlRedrive, DeadLetter: letter, Event: &page}}).Replies
	if len(got) != 1 || got[0].Outcome != core.OutcomeIgnored {
		t.Errorf("replies = %+v; want ignored", got)
	}
	var counts [2]int64
	restarted, _ := r.restart()
	restarted.VisitCounters(func(_ string, _, _, dead, ignored int64) { counts = [2]int64{dead, ignored} })
	if counts != [2]int64{0, 2} {
		t.Errorf("dead letters and ignored = %v; want 0 and 2", counts)
	}
}

func TestFoldsCountByEvent(t *testing.T) {
	for _, groups := range []int{1, 2, 3} {
		r := newRig(t, groups)
		checkCounts := func(want [4]int64) {
			t.Helper()
			got := [4]int64{r.cores[r.home()].Partitions()[0].Events}
			for _, c := range r.cores {
				c.VisitCounters(func(_ string, applied, duplicates, dead, _ int64) {
					got[1], got[2], got[3] = got[1]+applied, got[2]+duplicates, got[3]+dead
				})
			}
			if got != want {
				t.Errorf("%d groups: events, applied, duplicates, dead letters = %v; want %v", groups, got, want)
			}
		}
		sent := r.rangeOf(told{Key: "fold", N: 5, Do: "reject"}, told{}, told{Key: "fold", N: 300}, told{Key: "fold", N: 4000, Do: "again"})
		sent.Events[1].Reject = &operators.Reject{Code: operators.CodeLevelNeeded}
		r.settle(r.home(), r.apply(r.home(), core.Item{Range: sent}))
		checkCounts([4]int64{4306, 300, 4000, 6})

		r.offset = 0
		mended := r.rangeOf(told{Key: "fold", N: 5}, told{Key: "fold", N: 20}).Events
		numbers := map[state.Shard]int{}
		for i, shard := range []state.Shard{state.ShardOf("fold", shards), state.ShardOf(part.String(), shards)} {
			numbers[shard]++
			g, id := int(shard)%groups, fmt.Sprintf("dl-%04x-%012x", uint16(shard), numbers[shard])
			r.settle(g, r.apply(g, core.Item{Control: &core.Control{Kind: core.ControlRedrive, DeadLetter: id, Event: &mended[i]}}))
		}
		checkCounts([4]int64{4325, 325, 4000, 0})
	}
}
