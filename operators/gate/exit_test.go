package gate_test

import (
	"testing"

	"anabranch.dev/state"
)

func passExit(at state.Time, tags ...string) input { return readTags(at, "S1", exit, tags...) }
func passTill(at state.Time, tags ...string) input { return readTags(at, "S1", till, tags...) }

func TestIncidents(t *testing.T) {
	runScenarios(t, second, []scenario{
		{"together", "A1 A2 B1", 1, true, []input{passExit(0, "A1", "A2"), passExit(2*second, "A2", "B1")}},
		{"apart", "A1 A2", 2, true, []input{passExit(0, "A1"), passExit(minute, "A2")}},
		{"lingering", "A1", 1, false, []input{passExit(0, "A1"), passExit(20*minute, "A1"), passExit(40*minute, "A1")}},
		{"another retailer's", "", 0, false, []input{passExit(0, "X1")}},
	})
}

func TestSales(t *testing.T) {
	runScenarios(t, second, []scenario{
		{"named", "A2", 1, true, []input{sellUnits(0, "S1", 1, "A1"), passExit(minute, "A2", "A1")}},
		{"one unit covers one tag", "A2", 1, false, []input{sellUnits(0, "S1", 1), passExit(minute, "A1"), passExit(2*minute, "A2")}},
		{"named and not", "", 0, true, []input{sellUnits(0, "S1", 1), sellUnits(second, "S1", 1, "A1"), passExit(minute, "A1"), passExit(2*minute, "A2")}},
		{"named in part", "B1", 1, true, []input{sellUnits(0, "S1", 2, "A1"), passExit(minute, "A1", "A2", "B1")}},
		{"till alone", "", 0, true, []input{passTill(0, "A1"), passExit(minute, "A1")}},
		{"till takes its sale", "A2", 1, true, []input{passTill(0, "A1"), sellUnits(second, "S1", 1), passExit(10*second, "A2"), passExit(20*second, "A1")}},
		{"too early, too late, elsewhere", "A1", 1, true,
			[]input{sellUnits(0, "S1", 1), sellUnits(3*hour, "S2", 1), passExit(3*hour, "A1"), sellUnits(190*minute, "S1", 1)}},
		{"came back to pay", "", 1, true, []input{passExit(0, "A1"), sellUnits(10*minute, "S1", 1, "A1")}},
		{"worn next week", "", 0, false, []input{sellUnits(0, "S1", 1), passExit(minute, "A1"), passExit(7*day, "A1"), readTags(8*day, "S2", exit, "A1")}},
		{"sold where no gates are", "", 0, true, []input{sellUnits(0, "S3", 1, "A1"), passExit(day, "A1")}},
		{"shipped", "", 0, true, []input{placeOrder(0), shipOrder(minute), passExit(3*hour, "A1")}},
		{"shipped through the dock", "A2", 1, false, []input{placeOrder(0), shipOrder(minute), readTags(2*minute, "S1", dock, "A1"), passExit(hour, "A2")}},
		{"transferred is not sold", "A1 S1/T=1", 1, true, []input{transferUnits(0, "S2", 1), passExit(minute, "A1"), readTags(day, "S2", exit, "A1")}},
	})
}

func TestReturns(t *testing.T) {
	runScenarios(t, second, []scenario{
		{"named", "A1", 1, true, []input{sellUnits(0, "S1", 1, "A1"), returnUnit(hour, "", "A1"), passExit(2*hour, "A1")}},
		{"read at the till", "A1", 1, true, []input{returnUnit(0, "", "A1"), passTill(second, "A1"), passExit(10*second, "A1")}},
		{"sold again", "", 0, true, []input{sellUnits(0, "S1", 1, "A1"), returnUnit(hour, "", "A1"), sellUnits(2*hour, "S1", 1), passExit(121*minute, "A1")}},
		{"before its order", "A1", 1, false, []input{sellUnits(0, "S1", 1, "A1"), sellUnits(second, "S1", 1, "A2"),
			shipOrder(minute), returnUnit(day, "O", "A1"), placeOrder(0), passExit(2*day, "A1", "A2")}},
		{"carried in", "A1", 1, false, []input{sellUnits(0, "S1", 2), passExit(minute, "A1", "A2"), passExit(day, "A1"),
			returnUnit(day+minute, ""), passExit(day+5*minute, "A1", "A2")}},
		{"before leaving", "A1", 1, false, []input{sellUnits(0, "S1", 1), returnUnit(minute, ""), passExit(2*minute, "A1")}},
		{"the only one sold", "A1", 1, false, []input{sellUnits(0, "S1", 1), passExit(minute, "A1"), returnUnit(hour, ""), passExit(2*hour, "A1")}},
	})
}

func TestBacklogWaitsForSales(t *testing.T) {
	s := openShop(t, 5, 2)
	s.followOutput(s.Step(hour))
	s.sendInputs(passExit(minute, "A1"), passExit(2*minute, "B1"))
	s.followOutput(s.Step(30 * second))
	s.sendInputs(sellUnits(0, "S1", 1))
	if got := s.listStanding(minute); got != "B1" || s.alerts != 1 {
		t.Errorf("%q after %d alerts; want B1 after 1", got, s.alerts)
	}
}
