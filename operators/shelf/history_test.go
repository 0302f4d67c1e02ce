package shelf_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// skipTag reads everything but one tag of item 0.
func skipTag(serial int) func(int, int) bool {
	return func(item, other int) bool { return item != 0 || other != serial }
}

func TestUnitOutsideItsPoolsZoneIsNoSurplus(t *testing.T) {
	s := openCountedStore(t, 1, 4)
	s.tellLines("reader reader=R zone=women pool=store")
	for day, inPool := range []int{3, 3, 3, 4, 4} {
		_, alerts := s.sendCount([][]event.EpochRead{makeReads(0, 1, inPool), makeReads(0, inPool+1, 4)})
		if strings.Contains(alerts, "discrepancy") {
			t.Errorf("day %d: alerts = %q; want no discrepancy", day, alerts)
		}
		s.checkPromises("with all four read")
	}
}

func (s *countedStore) receiveUnits(units int) {
	s.sendEvent("stock.received",
		&event.StockReceived{SKU: nameItem(0), Location: "M", Quantity: int64(units), Document: s.nameSession()})
}

func TestDeliveriesCountedBeforeTheirReceiptsAreBookedOnce(t *testing.T) {
	for _, c := range []struct{ earlierCounts, units int }{{0, 10}, {1, 10}, {1, 3}} {
		s := openCountedStore(t, 8, 4)
		for range c.earlierCounts {
			s.countDaily(readAll)
		}
		for day := range 4 {
			s.units[0] += c.units
			s.countDaily(readAll)
			s.receiveUnits(c.units)
			s.checkPromises(fmt.Sprintf("%+v, day %d", c, day))
		}
	}
}

func TestReceiptOfABookedSurplusIsNotPromisedTwice(t *testing.T) {
	for _, c := range []struct {
		book     int
		receipts []int
	}{{4, []int{10}}, {4, []int{5, 5}}, {4, []int{3}}, {60, []int{3}}} {
		s := openCountedStore(t, 8, c.book)
		for _, units := range c.receipts {
			s.units[0] += units
		}
		for range 3 {
			s.countDaily(readAll)
		}
		s.checkPromises(fmt.Sprintf("%+v, before the receipts", c))
		for _, units := range c.receipts {
			s.receiveUnits(units)
			s.checkPromises(fmt.Sprintf("%+v, after a receipt", c))
		}
		for day := range 5 {
			s.countDaily(readAll)
			s.checkPromises(fmt.Sprintf("%+v, day %d after the receipts", c, day))
		}
	}
}

// openStoreWithSurplus has two counts book further units of item 0.
func openStoreWithSurplus(t *testing.T, book, surplus int) *countedStore {
	s := openCountedStore(t, 8, book)
	s.units[0] += surplus
	for range 2 {
		s.countDaily(readAll)
	}
	return s
}

func TestCountBetweenLateReceiptsKeepsTheRestInDoubt(t *testing.T) {
	s := openStoreWithSurplus(t, 4, 10)
	for range 2 {
		s.receiveUnits(5)
		s.checkPromises("after a receipt")
		s.countDaily(readAll)
		s.checkPromises("after a count")
	}
}

func TestLateReceiptFromBeforeTheLastCountIsNotPromisedTwice(t *testing.T) {
	s := openStoreWithSurplus(t, 4, 10)
	recorded := s.Rig.Now() + state.Hour
	s.countDaily(readAll)
	receipt := &event.StockReceived{SKU: nameItem(0), Location: "M", Quantity: 10, Document: "late"}
	_, err := s.Rig.Tell("stock.received", receipt, operatortest.Envelope{Time: recorded})
	checkError(t, err)
	s.checkPromises("after the receipt")
}

func TestBackdatedReceiptExplainsASurplus(t *testing.T) {
	for _, isDeliveryFirst := range []bool{false, true} {
		s := openCountedStore(t, 8, 4)
		s.stepClock(state.Hour)
		arrived := s.Rig.Now()
		s.units[0] += 10
		for range 2 {
			s.countDaily(readAll)
		}
		s.units[0] += 10
		if isDeliveryFirst {
			s.receiveUnits(10)
		}
		receipt := &event.StockReceived{SKU: nameItem(0), Location: "M", Quantity: 10, Document: "late"}
		_, err := s.Rig.Tell("stock.received", receipt, operatortest.Envelope{Time: arrived})
		checkError(t, err)
		if !isDeliveryFirst {
			s.receiveUnits(10)
		}
		s.checkPromises(fmt.Sprint("new delivery first: ", isDeliveryFirst))
	}
}

func TestBackdatedMovementsThatCancelOutExplainNoSurplus(t *testing.T) {
	s := openCountedStore(t, 8, 6)
	s.stepClock(state.Hour)
	before := operatortest.Envelope{Time: s.Rig.Now()}
	s.units[0] += 10
	for range 2 {
		s.countDaily(readAll)
	}
	lines := []event.Line{{Line: 1, SKU: nameItem(0), Quantity: 5, UnitPrice: state.One}}
	_, err := s.Rig.Tell("sale.completed",
		&event.SaleCompleted{Receipt: "R1", Location: "M", Channel: "own_store", Currency: "EUR", Lines: lines}, before)
	checkError(t, err)
	_, err = s.Rig.Tell("stock.received",
		&event.StockReceived{SKU: nameItem(0), Location: "M", Quantity: 5, Document: "other"}, before)
	checkError(t, err)
	s.receiveUnits(10)
	s.checkPromises("after the surplus's receipt")
}

func TestCountDuringALateReceiptReleasesNothing(t *testing.T) {
	s := openStoreWithSurplus(t, 4, 5)
	s.startCount()
	s.stepClock(state.Minute)
	for item, units := range s.units {
		s.sendReads(floors[s.floorOf(item)], makeReads(item, 1, units))
	}
	s.stepClock(10 * state.Minute)
	s.receiveUnits(5)
	s.stepClock(state.Minute)
	s.endCount()
	s.checkPromises("after the count")
}

func TestLateReceiptIsNotPromisedTwiceUnderAnyBooking(t *testing.T) {
	for _, book := range []string{event.BookFullCounts, event.BookCounts, event.BookAlways} {
		s := openCountedStore(t, 8, 4)
		s.tellLines("policy book=" + book)
		s.units[0] += 10
		s.countDaily(readAll)
		s.receiveUnits(10)
		s.checkPromises(book)
		s.countDaily(readAll)
		s.checkPromises(book + ", after the next count")
	}
}

func TestUsualMissesKeepNoDeliveryInDoubt(t *testing.T) {
	s := openStoreWithSurplus(t, 200, 5)
	s.units[0] += 5
	s.receiveUnits(5)
	for range 4 {
		s.countDaily(s.readShare(95))
	}
	if slices.Contains(s.listWrongItems(), 0) {
		t.Error("the delivery is still not promised after four counts")
	}
}

func TestSurplusThatWasTakenBackDoubtsNoDelivery(t *testing.T) {
	s := openStoreWithSurplus(t, 4, 10)
	s.units[0] -= 10
	for range 2 {
		s.countDaily(readAll)
	}
	s.units[0] += 10
	s.receiveUnits(10)
	s.checkPromises("after the delivery")
}

func TestNewDeliveryAfterABookedSurplusIsPromised(t *testing.T) {
	for _, c := range []struct {
		name          string
		units, counts int
		wait          state.Time
	}{
		{name: "of the same size, after one count", units: 5, counts: 1},
		{name: "much larger", units: 12},
		{name: "over a week later", units: 5, wait: 8 * state.Day},
	} {
		s := openStoreWithSurplus(t, 20, 5)
		s.stepClock(state.Minute + c.wait)
		s.units[0] += c.units
		s.receiveUnits(c.units)
		for range c.counts {
			s.countDaily(skipTag(1))
		}
		s.checkPromises(c.name)
	}
}

func TestDailyDeliveriesDontHideABookThatIsTooLow(t *testing.T) {
	s := openCountedStore(t, 8, 4)
	s.units[0] += 2
	for range 2 {
		s.countDaily(readAll)
		s.units[0]++
		s.receiveUnits(1)
	}
	s.checkPromises("after two counts")
}

func TestCountKeepsALossThatAntennasHaveSeen(t *testing.T) {
	s := openCountedStore(t, 1, 4)
	s.tellLines("reader reader=R zone=women")
	s.countDaily(readAll)
	s.inSight["R"] = makeReads(0, 1, 4)
	s.runReaders(6 * state.Minute)
	s.inSight["R"], s.units[0] = makeReads(0, 1, 3), 3
	s.runReaders(6 * state.Minute)
	s.checkPromises("after the tag has vanished")

	s.sessions++
	s.sendEvent("count.started", &event.CountStarted{Session: s.nameSession(), Location: "M"})
	s.sendReads("women", makeReads(0, 1, 3))
	s.sendEvent("count.ended", &event.CountEnded{Session: s.nameSession()})
	s.runReaders(6 * state.Minute)
	s.checkPromises("after the count")
}

func TestMissesOfDifferentScopesDontAddUp(t *testing.T) {
	type count struct {
		scope  []string
		missed int // serials 1 to 3 are in women, the others in men
	}
	women, men := []string{"women"}, []string{"men"}
	for _, c := range []struct {
		name   string
		counts []count
		units  int
	}{
		{"a zone, then all", []count{{women, 1}, {nil, 2}}, 6},
		{"all, then another zone", []count{{nil, 1}, {men, 4}}, 6},
		{"alternating zones", []count{{women, 1}, {men, 4}, {women, 2}}, 6},
		{"a recount of the zone confirms a loss", []count{{nil, 1}, {women, 1}}, 5},
		{"alternating zones confirm a loss", []count{{women, 1}, {men, 0}, {women, 1}}, 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openCountedStore(t, 40, 6)
			for _, next := range append([]count{{}}, c.counts...) {
				zones, isRead := make([][]event.EpochRead, 2), skipTag(next.missed)
				for item := range s.units {
					for i, read := range makeReads(item, 1, 6) {
						isUsualMiss := item >= 35 && i == (item+s.sessions)%6 // for a read rate of 98 %
						if isRead(item, i+1) && !isUsualMiss {
							zones[i/3] = append(zones[i/3], read)
						}
					}
				}
				s.sendCount(zones, next.scope...)
			}
			s.units[0] = c.units
			if wrong := s.listWrongItems(); len(wrong) > 0 && wrong[0] == 0 {
				t.Errorf("item 0 is wrong; want %d promised", c.units)
			}
		})
	}
}

// Each sale leaves a deficit, and the next delivery only settles it. So the book never shows the unit.
func TestSalesBeyondTheBookDontHideThatItIsTooLow(t *testing.T) {
	s := openCountedStore(t, 2, 0)
	s.units[0], s.units[1] = 1, 1 // item 1 keeps the counts from being empty
	s.sendEvent("stock.counted", &event.StockCounted{SKU: nameItem(1), Location: "M", Quantity: 1, Document: "2"})
	s.countDaily(readAll)
	s.tellLines("sell receipt=R1\nline=1 sku=item-0 quantity=1 unit_price=9")
	s.units[0]--
	s.countDaily(readAll)
	s.checkPromises("after the sale")
	s.units[0]++
	s.receiveUnits(1)
	s.checkPromises("after the delivery")
}

func TestDeliveryThatWasSoldBeforeItsReceiptIsBookedOnce(t *testing.T) {
	s := openCountedStore(t, 1, 1)
	s.countDaily(readAll)
	s.units[0] += 4
	s.tellLines("sell receipt=R1\nline=1 sku=item-0 quantity=2 unit_price=9")
	s.units[0] -= 2
	s.countDaily(readAll)
	s.receiveUnits(4)
	for day := range 3 {
		s.checkPromises(fmt.Sprint("day ", day))
		s.countDaily(readAll)
	}
}

// These are the examples of the manual.
func TestShortfallsThatProveALoss(t *testing.T) {
	for _, c := range []struct{ units, lost, counts int }{{3, 1, 2}, {12, 1, 3}, {2, 2, 1}, {12, 4, 1}} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			s := openCountedStore(t, 1+20, c.units)
			missOneInTwenty := func(item, serial int) bool { return item == 0 || (item+serial+s.sessions)%20 != 0 }
			for range 4 {
				s.countDaily(missOneInTwenty)
			}
			s.units[0] -= c.lost
			for count := 1; count <= c.counts; count++ {
				s.countDaily(missOneInTwenty)
				if isProved := !slices.Contains(s.listWrongItems(), 0); isProved != (count == c.counts) {
					t.Errorf("after count %d: loss proved = %v", count, isProved)
				}
			}
		})
	}
}

func TestCountsOfAnEmptyShelfKeepItsDeficit(t *testing.T) {
	s := openCountedStore(t, 2, 1) // item 1 keeps the counts from being empty
	s.countDaily(readAll)
	s.tellLines("sell receipt=R1\nline=1 sku=item-0 quantity=6 unit_price=9")
	s.units[0] = 0
	s.countDaily(readAll)
	s.countDaily(readAll)
	s.receiveUnits(5)
	s.checkPromises("after the late receipt")
}
