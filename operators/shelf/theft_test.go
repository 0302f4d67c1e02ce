package shelf_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// openGuardedStore has an exit, and one item.
func openGuardedStore(t *testing.T, units int) *countedStore {
	s := openCountedStore(t, 1, units)
	s.tellLines("reader reader=DOOR zone=front role=exit")
	s.stepClock(state.Day)
	return s
}

// carryOut takes tags through the exit unpaid, and waits for the alert.
func (s *countedStore) carryOut(from, to int) {
	s.t.Helper()
	s.sendEvent("tags.read", &event.TagsRead{Reader: "DOOR", Reads: makeReads(0, from, to)})
	if out := s.stepClock(10 * state.Second); !strings.Contains(out, "unsold_exit") {
		s.t.Fatalf("the exit's effects = %q; want an alert", out)
	}
	s.units[0] -= to - from + 1
}

// sellLate reports the sale of a tag that has just been carried out.
func (s *countedStore) sellLate(serial int) {
	s.tellLines(fmt.Sprintf("sell receipt=R%d at=-30s\nline=1 sku=item-0 quantity=1 unit_price=9 epcs=%s",
		serial, makeReads(0, serial, serial)[0].EPC))
	s.stepClock(state.Minute)
}

func TestGoodsStolenDuringACountAreNotPromised(t *testing.T) {
	for _, scope := range [][]string{nil, {"women"}} {
		for _, order := range []string{"alert before the end", "theft after the end", "alert after the comparison"} {
			t.Run(fmt.Sprint(order, scope), func(t *testing.T) {
				s := openGuardedStore(t, 4)
				s.countDaily(readAll)
				s.startCount(scope...)
				s.sendReads("women", makeReads(0, 1, 4))
				s.stepClock(15 * state.Minute)
				switch order {
				case "alert before the end":
					s.carryOut(4, 4)
					s.stepClock(40 * state.Minute)
					s.endCount()
				case "theft after the end":
					s.sendEvent("count.ended", &event.CountEnded{Session: s.nameSession()})
					s.stepClock(state.Second)
					s.carryOut(4, 4)
					s.stepClock(state.Hour)
				default:
					stolen := s.Now()
					s.stepClock(state.Minute)
					s.endCount()
					s.uploadExitRead(4, stolen)
				}
				s.checkPromises("after the count")
				s.countDaily(readAll, scope...)
				s.checkPromises("after the next count")
				s.units[0]++
				s.countDaily(readAll, scope...)
				s.checkPromises("when the tag is back")
			})
		}
	}
}

func (s *countedStore) uploadExitRead(serial int, at state.Time) {
	batch := &event.TagsRead{Reader: "DOOR", Reads: makeReads(0, serial, serial)}
	_, err := s.Rig.Tell("tags.read", batch, operatortest.Envelope{Time: at})
	checkError(s.t, err)
	s.stepClock(state.Hour)
	s.units[0]--
}

func TestWithdrawalAfterACountMakesNoSurplus(t *testing.T) {
	s := openGuardedStore(t, 4)
	s.startCount()
	s.sendReads("women", makeReads(0, 1, 4))
	s.sendEvent("count.ended", &event.CountEnded{Session: s.nameSession()})
	s.stepClock(state.Second)
	s.carryOut(4, 4)
	s.stepClock(state.Hour)
	s.startCount()
	s.stepClock(state.Minute)
	s.sendReads("women", makeReads(0, 4, 4))
	s.stepClock(state.Hour)
	s.units[0]++
	s.checkPromises("when the tag is read again")
	if differences := s.tellLines("walk"); differences != "" {
		t.Errorf("differences = %q; want none", differences)
	}
}

func TestLateSaleOfTheLastUnitKeepsTheTheft(t *testing.T) {
	s := openGuardedStore(t, 2)
	s.carryOut(1, 1)
	s.stepClock(state.Hour)
	s.carryOut(2, 2)
	s.sellLate(2)
	s.checkPromises("after the sale")
}

func TestDeliveryExcusesOnlyItsUnits(t *testing.T) {
	s := openGuardedStore(t, 5)
	s.sendEvent("stock.received", &event.StockReceived{SKU: nameItem(0), Location: "M", Quantity: 1, Document: "D"})
	s.stepClock(90 * state.Minute)
	s.carryOut(1, 3)
	s.units[0] = 4 // one of the three may have been the delivery on its way in
	s.checkPromises("after the theft")
}

func TestTagReadBeforeTheStartIsFound(t *testing.T) {
	s := openGuardedStore(t, 4)
	s.carryOut(4, 4)
	s.stepClock(state.Hour)
	s.sendReads("women", makeReads(0, 1, 4))
	out := s.sendEvent("count.started", &event.CountStarted{Session: s.nameSession(), Location: "M"})
	if out += s.stepClock(state.Minute); !strings.Contains(out, "alert.withdrawn") {
		t.Errorf("effects = %q; want the alert withdrawn", out)
	}
}
