package main

import (
	"testing"
	"time"
)

func TestScoreExits(t *testing.T) {
	noon := dayStart(learningDays) + 12*time.Hour
	read := []sighting{{-50, 5}}
	theftAt := func(at time.Duration) happening { return happening{at: at, kind: stolen, reads: read} }
	theft := theftAt(noon)
	none, wrong, right := fraction{}, fraction{0, 1}, fraction{1, 1}
	for _, c := range []struct {
		name              string
		fact              happening
		alerts            []tagAlert // times from the fact
		precision, recall fraction
	}{
		{"caught", theft, []tagAlert{{at: alertDeadline}}, right, right},
		{"missed", theft, nil, none, wrong},
		{"late", theft, []tagAlert{{at: alertDeadline + time.Second}}, right, wrong},
		{"withdrawn", theft, []tagAlert{{withdrawn: noon + time.Hour}}, wrong, wrong},
		{"repeated", theft, []tagAlert{{}, {at: time.Minute}}, fraction{1, 2}, right},
		{"before the theft", theft, []tagAlert{{at: -time.Minute}}, wrong, wrong},
		{"not read", happening{at: noon, kind: stolen}, nil, none, none},
		{"paid", happening{at: noon, kind: leftPaid, reads: read}, []tagAlert{{}}, wrong, none},
		{"learning", theftAt(noon - day), []tagAlert{{}}, none, none},
		{"offline", theftAt(outageStart), []tagAlert{{at: 4 * time.Hour}}, right, right},
		{"online again", theftAt(outageEnd), []tagAlert{{at: time.Hour}}, right, wrong},
	} {
		c.fact.tag = &garment{epc: "tag"}
		for i := range c.alerts {
			c.alerts[i].epc = "tag"
			c.alerts[i].at += c.fact.at
		}
		h := &storeHistory{scenario: noisyStore, journal: []happening{c.fact}}
		got := scoreExits(h, &observations{tagAlerts: c.alerts})
		if got.precision != c.precision || got.recall != c.recall {
			t.Errorf("%s: precision %v, recall %v; want %v, %v",
				c.name, got.precision, got.recall, c.precision, c.recall)
		}
	}
}

func TestWithdrawalAffectsOnlyItsTags(t *testing.T) {
	o := newObservations()
	o.raiseTags(1, "first", []string{"a", "b"})
	o.raiseTags(2, "second", []string{"a"})
	o.withdrawTags(3, "first", []string{"a"})
	if got := o.tagAlerts; got[0].withdrawn != 3 || got[1].withdrawn != 0 || got[2].withdrawn != 0 {
		t.Errorf("alerts = %+v; want only the first to be withdrawn", got)
	}
}

func TestScoreCounts(t *testing.T) {
	h := &storeHistory{scenario: noisyStore, book: []int{0, 1, -1}, isRobbed: []bool{true, false, false}}
	o := newObservations()
	for range h.days {
		h.counts = append(h.counts, countTruth{units: []int{4, 4, 4}, isSkipped: make([]bool, 3)})
		o.stock = append(o.stock, promisedStock{before: []int{4, 6, 3}, after: []int{4, 6, 3}})
	}
	// The first SKU was counted, and the second loses two units that were never there.
	h.counts[incompleteDay].isSkipped = []bool{false, true, true}
	o.stock[incompleteDay].after = []int{3, 4, 0}
	counted := dayStart(incompleteDay) + countedAt
	o.stockAlerts = []stockAlert{
		{at: counted - time.Hour, kind: "discrepancy"}, {at: counted + time.Hour, kind: "discrepancy"},
		{at: countedAt, kind: "misplaced"}, {at: counted, kind: "misplaced"},
	}
	got := scoreCounts(h, o)
	if got.exact != (fraction{1, 3}) || got.robbed != (fraction{1, 1}) || got.over != 2 || got.under != 1 {
		t.Errorf("score = %+v; want only the robbed SKU exact, 2 units over and 1 under", got)
	}
	if got.incomplete != (failedCountScore{3, 1}) || got.lost != (failedCountScore{}) || got.misplaced != 1 {
		t.Errorf("score = %+v; want 3 units written off, 1 discrepancy and 1 misplaced", got)
	}
}

func TestJudgeStay(t *testing.T) {
	const left = time.Hour
	for _, c := range []struct {
		isPasserBy bool
		ends       []time.Duration
		isRight    bool
	}{
		{false, []time.Duration{left + endDeadline}, true},
		{false, []time.Duration{left + endDeadline + time.Second}, false},
		{false, []time.Duration{left - time.Second}, false},
		{false, []time.Duration{left, left + time.Minute}, false},
		{false, nil, false},
		{true, nil, true},
		{true, []time.Duration{left}, false},
	} {
		if fault := judgeStay(&stay{isPasserBy: c.isPasserBy, until: left}, c.ends); (fault == "") != c.isRight {
			t.Errorf("judgeStay(%+v) = %q", c, fault)
		}
	}
}
