package leader

import (
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// inflating decodes every record to two events and 1 MiB.
type inflating struct{}

func (inflating) Decode(_ string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	r.Unpacked = 1 << 20
	emit(operators.Event{})
	emit(operators.Event{})
	return operators.Mark{}
}

func TestFetchThatGrowsIsReadInParts(t *testing.T) {
	l := newTestLeadership(nil)
	p, id := part("sales", 0)
	s := l.Intake.AddSource(p, id, 0, false)
	l.Intake.TakeActions(sec(0))
	f := &connectors.Fetch{Partition: id, Position: 100, Stable: 100}
	for i := range f.Position {
		f.Records = append(f.Records, record(i, "z"))
	}
	l.Intake.AddBatch(DecodeFetch(inflating{}, "", f), sec(0))
	fetched(l.Intake, id, 100, 100, sec(1))
	if got := l.Intake.TakeActions(sec(1)); !slices.Contains(got, Action{Kind: Assign, Partition: id, Offset: 16}) {
		t.Errorf("actions = %v; want to read again from 16", got)
	}
	if r, _ := s.takeRange(never, 0, 256<<10, true); r.To != 1 || len(r.Events) != 2 || r.Events[1].Index != 1 {
		t.Errorf("first range = %s; want both events of one record", print(r))
	}
}
