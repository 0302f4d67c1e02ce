package layout_test

import "testing"

func TestMovesGoAroundASuspect(t *testing.T) {
	suspects, voters := []string{"a2"}, votes("a1 b1 c1")
	few, more := parseNodes("a1:down,lost a2 b1 c1"), parseNodes("a1:down,lost a2 a3 b1 c1")
	l := parseLayout(3, "a1 b1 c1").BeginMoveAround(suspects, few)
	if !l.IsArriving("a2", 0) || l.ContinueMoveAround(suspects, true, few, voters) != nil {
		t.Fatal("the only node that could take the replica is given up")
	}
	if l.ContinueMoveAround(suspects, false, more, voters) != nil {
		t.Error("a copy that advances is called off")
	}
	l = l.ContinueMoveAround(suspects, true, more, voters)
	if l.Wants("a2", 0) {
		t.Fatal("a stalled copy goes on beside a spare node")
	}
	l = l.ContinueMoveAround(suspects, false, more, voters).BeginMoveAround(suspects, more)
	if !l.IsArriving("a3", 0) {
		t.Errorf("the next layout is %+v; want a copy to a3", l)
	}
}
