package gate_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/gate"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

// In these tests customers buy A by barcode. Tags of B are on display, or are stolen.

func openNoisyShop(t *testing.T) *shop {
	s := openShop(t, feature.Newest, 2)
	s.sendInputs(input{0, "stock.counted", &event.StockCounted{SKU: "A", Location: "S1", Quantity: 1_000}},
		input{0, "stock.counted", &event.StockCounted{SKU: "B", Location: "S1", Quantity: 100}})
	return s
}

func readAtExit(at state.Time, tag string, dBm, reads int64) input {
	read := event.EpochRead{EPC: encodeTag(tag), Antenna: exit, Count: reads, RSSI: state.Decimal(dBm) * state.One}
	return input{at, "tags.read", &event.TagsRead{Reader: "S1", Reads: []event.EpochRead{read}}}
}

func carryOut(at state.Time, tag string) input  { return readAtExit(at, tag, -52, 6) }
func readStray(at state.Time, tag string) input { return readAtExit(at, tag, -75, 1) }

// arrival is an input that reaches the cluster at another time than its own.
type arrival struct {
	at state.Time
	input
}

func onTime(in input) arrival { return arrival{in.at, in} }

func (s *shop) sendArrivals(arrivals ...arrival) {
	s.t.Helper()
	slices.SortStableFunc(arrivals, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })
	for _, a := range arrivals {
		s.waitUntil(a.at)
		s.sendInput(a.input)
	}
}

// tills describe how a location's sales reach the cluster.
type tills struct {
	delay  func(customer int) state.Time
	offset state.Time // of their clock
}

var promptTills = tills{delay: func(int) state.Time { return 0 }}

// serveCustomers lets one customer pay every five minutes, and leave 40 seconds later.
func (k tills) serveCustomers(from state.Time, customers int) (arrivals []arrival) {
	for i := range customers {
		at := from + state.Time(i)*5*minute
		arrivals = append(arrivals, arrival{at + k.delay(i), sellUnits(at+k.offset, "S1", 1)},
			onTime(carryOut(at+40*second, fmt.Sprint("A", int64(at/second)))))
	}
	return arrivals
}

func (s *shop) lookUpSensors() *gate.Sensors {
	s.t.Helper()
	answer, err := s.Query(stores.StageGate, "sensors", "S1", &operators.NoQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	return answer.(*gate.Sensors)
}

func (s *shop) lookUpPromised(sku string) int64 {
	s.t.Helper()
	answer, err := s.Query(ordering.StageInventory, "stock", sku, &inventory.StockQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	return answer.(*inventory.StockAnswer).Places[0].ATP
}

func (s *shop) expectStanding(when, want string) {
	s.t.Helper()
	if got := s.joinStanding(); got != want {
		s.t.Fatalf("%s, alerts name %q; want %q", when, got, want)
	}
}

// expectQuickAlert steals a tag, and expects an alert within a second.
func (s *shop) expectQuickAlert(at state.Time, tag string) {
	s.t.Helper()
	s.sendInputs(carryOut(at, tag))
	s.waitUntil(at + second)
	if !slices.Contains(strings.Fields(s.joinStanding()), tag) || s.evidence.Waited != 0 {
		s.t.Fatalf("a second after the theft of %s, alerts name %q, with %+v", tag, s.joinStanding(), s.evidence)
	}
}

func TestAlertGivesItsEvidence(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	s.expectQuickAlert(4*hour, "B1")
	want := event.ExitEvidence{Time: start + 4*hour, RSSI: -52 * state.One, Reads: 6,
		Because: "The exit read the tag 6 times, at up to -52 dBm. No sale, shipment or transfer explains it."}
	if *s.evidence != want || s.alerts != 1 {
		t.Errorf("%d alerts, the last with %+v; want one with %+v", s.alerts, *s.evidence, want)
	}
}

func TestExitLearnsToIgnoreStrayReads(t *testing.T) {
	s := openNoisyShop(t)
	runDay := func(from state.Time, firstTag int) {
		arrivals := promptTills.serveCustomers(from, 40)
		for i := range 20 {
			arrivals = append(arrivals, onTime(readStray(from+state.Time(i)*9*minute+minute, fmt.Sprint("B", firstTag+i))))
		}
		s.sendArrivals(arrivals...)
		s.waitUntil(from + 12*hour)
	}
	runDay(hour, 100)
	before := s.alerts
	runDay(day, 200)
	if before == 0 || s.alerts != before {
		t.Errorf("%d false alerts on the first day, and %d on the second; want some and none", before, s.alerts-before)
	}
	s.expectQuickAlert(2*day, "B1")
	if e := s.lookUpSensors().Exits[0]; e.Paid != 80 || e.IgnoreBelow <= -75 || e.IgnoreBelow >= e.UsualSignal {
		t.Errorf("exit = %+v; want 80 paid passages, and a threshold between them and the stray reads", e)
	}
}

// Nothing shows that weak reads are stray ones, and a thief may have wrapped the goods.
func TestCleanExitAlertsWeakReads(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(append(promptTills.serveCustomers(hour, 40), onTime(readStray(6*hour, "B1")))...)
	s.waitUntil(6*hour + second)
	s.expectStanding("after a weak read", "B1")
}

func TestTagNearTheExit(t *testing.T) {
	for _, dBm := range []int64{-70, 0} {
		t.Run(fmt.Sprint(dBm, " dBm"), func(t *testing.T) {
			s := openNoisyShop(t)
			for i := range state.Time(12) {
				s.sendInputs(readAtExit(hour+i*10*minute, "A1", dBm, 1))
			}
			s.expectStanding("after two hours on display", "")
			if s.alerts != 1 || s.reason != event.WithdrawnSeenAgain {
				t.Errorf("%d alerts, withdrawn as %q; want one, as seen again", s.alerts, s.reason)
			}
			learned := s.lookUpSensors()
			if len(learned.NearExit) != 1 || learned.NearExit[0].Tag.SKU != "A" || learned.WithdrawnShare != state.One {
				t.Errorf("sensors = %+v; want A1 near the exit, and all alerts withdrawn", learned)
			}

			s.sendInputs(sellUnits(3*hour, "S1", 1), readAtExit(3*hour+10*second, "A1", dBm, 1),
				readAtExit(3*hour+minute, "A2", dBm, 8))
			s.waitUntil(3*hour + 9*minute)
			s.expectStanding("after the sale of another tag", "")

			s.sendInputs(readAtExit(3*hour+10*minute, "A1", dBm, 8))
			s.waitUntil(3*hour + 10*minute + second)
			s.expectStanding("after its theft", "A1")
		})
	}
}

func TestStrayReadLeavesASaleToItsBuyer(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), readStray(hour+10*second, "A1"), carryOut(hour+minute, "A2"))
	s.waitUntil(5 * hour)
	s.expectStanding("after the buyer has left", "")
	s.expectQuickAlert(6*hour, "A1") // it was not marked as sold
}

func TestAlertsWaitForLateTills(t *testing.T) {
	late := tills{delay: func(customer int) state.Time { return state.Time(2+customer*7%9) * minute }}
	s := openNoisyShop(t)
	s.sendArrivals(late.serveCustomers(hour, 40)...)
	s.waitUntil(day)
	before := s.alerts

	s.sendArrivals(append(late.serveCustomers(day, 12), onTime(carryOut(day+31*minute, "B1")))...)
	s.waitUntil(day + 61*minute)
	s.expectStanding("half an hour after the theft", "B1")
	if s.alerts != before+1 || s.evidence.Waited < 10*minute || !strings.Contains(s.evidence.Because, "waited") {
		t.Errorf("%d alerts, the last with %+v; want one that has waited", s.alerts-before, s.evidence)
	}
	if learned := s.lookUpSensors(); learned.TillDelay < 5*minute || learned.TillDelay > 7*minute {
		t.Errorf("delay of the tills = %d s; want about 6 minutes", learned.TillDelay/second)
	}

	s.sendArrivals(promptTills.serveCustomers(2*day, 60)...)
	s.expectQuickAlert(2*day+6*hour, "B2")
}

func TestWrongTillClock(t *testing.T) {
	for _, offset := range []state.Time{4 * minute, minute, -3 * minute, -hour} {
		t.Run(fmt.Sprint(int64(offset/minute), " minutes"), func(t *testing.T) {
			s := openNoisyShop(t)
			s.sendArrivals(tills{delay: promptTills.delay, offset: offset}.serveCustomers(2*hour, 60)...)
			s.expectQuickAlert(8*hour, "B1")
			learned := s.lookUpSensors()
			if s.alerts != 1 || learned.ClockOffset < offset-minute/2 || learned.ClockOffset > offset+minute/2 {
				t.Errorf("%d alerts, and an offset of %d s; want one alert", s.alerts, learned.ClockOffset/second)
			}
		})
	}
}

func TestQuietStoreGetsItsAlerts(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	for i := range state.Time(8) { // a theft every few hours, and not one sale
		s.expectQuickAlert(day+i*3*hour, fmt.Sprint("B", int64(i)))
	}
	if s.outages != 0 {
		t.Errorf("%d alerts of offline tills; want none", s.outages)
	}
}

func TestAlertsWaitForOfflineTills(t *testing.T) {
	const back = day + 3*hour
	offline := tills{delay: func(customer int) state.Time { return back - day - state.Time(customer)*5*minute }}
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)

	arrivals := append(offline.serveCustomers(day, 30), onTime(carryOut(day+hour, "B1")))
	stored := slices.DeleteFunc(slices.Clone(arrivals), func(a arrival) bool { return a.at < back })
	s.sendArrivals(slices.DeleteFunc(arrivals, func(a arrival) bool { return a.at >= back })...)
	s.waitUntil(back - second)
	if since := s.lookUpSensors().OfflineSince; s.outages != 1 || s.alerts > 2 || since != start+day+40*second {
		t.Errorf("%d alerts of tills that are offline since %v, and %d of thefts; want 1, and at most 2",
			s.outages, since, s.alerts)
	}

	s.sendArrivals(stored...)
	s.waitUntil(back + 20*minute)
	s.expectStanding("after the outage", "B1")
	if !s.evidence.WereTillsOffline || s.lookUpSensors().OfflineSince != 0 {
		t.Errorf("evidence = %+v, sensors = %+v; want an outage that is over", s.evidence, s.lookUpSensors())
	}
	s.sendArrivals(promptTills.serveCustomers(back+hour, 10)...)
	s.expectQuickAlert(back+3*hour, "B2")
}

func TestBuyerWhoLingers(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), carryOut(hour+45*minute, "A1"), carryOut(4*hour, "A2"))
	s.waitUntil(2 * day)
	s.expectStanding("after one sale and two departures", "A2")
}

func countTags(at state.Time, tags ...string) []input {
	session := at.String()
	reads := readTags(at+minute, "handheld", 1, tags...)
	reads.value.(*event.TagsRead).Session = session
	return []input{{at, "count.started", &event.CountStarted{Session: session, Location: "S1"}}, reads,
		{at + 2*minute, "count.ended", &event.CountEnded{Session: session}}}
}

func TestReturnedTagThatTheDoorMissed(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), carryOut(hour+minute, "A1"), returnUnit(7*day, ""))
	s.sendInputs(countTags(8*day, "A1")...)
	s.expectQuickAlert(9*day, "A1")
}

// Without a return, a sold tag in the store is its buyer's.
func TestSoldTagInACountStaysSold(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), carryOut(hour+minute, "A1"))
	s.sendInputs(append(countTags(8*day, "A1"), carryOut(8*day+hour, "A1"))...)
	s.waitUntil(9 * day)
	s.expectStanding("after its buyer has left again", "")
}

func TestStolenGoodsAreNotPromisedUntilSeenAgain(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(input{minute, "stock.counted", &event.StockCounted{SKU: "B", Location: "S1", Quantity: 3}})
	expectPromised := func(when string, at state.Time, want int64) {
		t.Helper()
		s.waitUntil(at)
		if got := s.lookUpPromised("B"); got != want {
			t.Errorf("%s, %d units are promised; want %d", when, got, want)
		}
	}
	s.sendInputs(carryOut(hour, "B1"), carryOut(2*hour, "B2"))
	expectPromised("after two thefts", 2*hour+second, 1)

	sale := sellUnits(2*hour-minute, "S1", 1, "B2")
	sale.value.(*event.SaleCompleted).Lines[0].SKU = "B"
	s.sendArrivals(arrival{3 * hour, sale})
	expectPromised("when one of them was a sale", 3*hour+second, 1)
	s.expectStanding("after that sale", "B1")

	s.sendInputs(countTags(day, "B1", "B3")...)
	expectPromised("when a count has read the other", day+hour, 2)
	s.expectStanding("after that count", "")
}

// The door is known, and nothing has shown yet that its weak reads are stray ones.
func TestNewDisplayGivesASaleBack(t *testing.T) {
	for name, findTag := range map[string][]input{
		"by further reads": {readStray(5*hour+10*minute, "A1"), readStray(5*hour+20*minute, "A1"), readStray(6*hour, "A1")},
		"by a count":       countTags(6*hour, "A1"),
	} {
		t.Run(name, func(t *testing.T) {
			s := openNoisyShop(t)
			s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
			s.sendInputs(sellUnits(5*hour, "S1", 1), readStray(5*hour+10*second, "A1"), carryOut(5*hour+minute, "A2"))
			s.sendInputs(findTag...)
			s.waitUntil(8 * hour)
			s.expectStanding("when the tag is known to be in the store", "")
			s.expectQuickAlert(9*hour, "A1")
		})
	}
}

func TestDisplayBetweenTwoExits(t *testing.T) {
	const sideDoor = 4
	s := openNoisyShop(t)
	s.sendInputs(input{0, "reader", &event.Reader{Reader: "S1", Antenna: sideDoor, Location: "S1", Zone: "side", Role: event.RoleExit}})
	for i := range state.Time(12) {
		read := readStray(hour+i*10*minute, "B1")
		if i%2 == 1 {
			read.value.(*event.TagsRead).Reads[0].Antenna = sideDoor
		}
		s.sendInputs(read)
	}
	s.expectStanding("after two hours on display", "")
	s.expectQuickAlert(3*hour, "B1")
}

func TestBagOfConcealedGoodsTeachesNothing(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 80)...)
	for i := range 10 {
		s.sendInputs(readAtExit(9*hour, fmt.Sprint("B", i), -66, 2))
	}
	s.sendInputs(readAtExit(10*hour, "B10", -66, 2))
	s.waitUntil(10*hour + second)
	s.expectStanding("after two thefts", "B0 B1 B10 B2 B3 B4 B5 B6 B7 B8 B9")
}

// learnThreshold makes the exit ignore the signal of readStray.
func (s *shop) learnThreshold() {
	arrivals := promptTills.serveCustomers(hour, 40)
	for i := range 20 {
		arrivals = append(arrivals, onTime(readStray(hour+state.Time(i)*9*minute+minute, fmt.Sprint("B", 100+i))))
	}
	s.sendArrivals(arrivals...)
	s.waitUntil(12 * hour)
	s.alerts = 0
}

func TestOutageWhereDeparturesBeginFaintly(t *testing.T) {
	s := openNoisyShop(t)
	s.learnThreshold()
	for i := range state.Time(20) {
		tag := fmt.Sprint("A", int64(i))
		s.sendInputs(readStray(day+i*5*minute, tag), carryOut(day+i*5*minute+10*second, tag))
	}
	if s.outages != 1 || s.alerts > 3 {
		t.Errorf("%d alerts of offline tills, and %d of thefts; want 1, and at most 3", s.outages, s.alerts)
	}
}

func TestStrongReadOvertakenByAWeakOne(t *testing.T) {
	s := openNoisyShop(t)
	s.learnThreshold()
	s.sendArrivals(onTime(readStray(day+second, "B1")), arrival{day + 2*second, carryOut(day, "B1")})
	s.waitUntil(day + 3*second)
	if s.alerts != 1 {
		t.Errorf("%d alerts; want one", s.alerts)
	}
}

func TestParcelsBookedLaterAreNoOutage(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	for i := range state.Time(8) {
		s.sendInputs(carryOut(10*hour+i*10*second, fmt.Sprint("A", int64(i))))
	}
	s.sendInputs(transferUnits(10*hour+3*minute, "S2", 8))
	s.expectQuickAlert(10*hour+20*minute, "B1")
	if s.expectStanding("after the transfer and a theft", "B1 S1/T=8"); s.outages != 0 {
		t.Errorf("%d alerts of offline tills; want none", s.outages)
	}
}

func TestOneOutageLeavesTillsPrompt(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 40)...)
	s.sendArrivals(tills{delay: func(i int) state.Time { return hour - state.Time(i)*5*minute }}.serveCustomers(day, 10)...)
	s.sendArrivals(tills{delay: func(int) state.Time { return 41 * second }}.serveCustomers(day+3*hour, 3)...)
	s.sendInputs(carryOut(day+4*hour, "B1"))
	s.waitUntil(day + 4*hour + 5*second)
	s.expectStanding("after sales that were a second late", "B1")
}

func TestTillsThatUploadOnceAnHour(t *testing.T) {
	hourly := tills{delay: func(i int) state.Time { return hour - state.Time(i%12)*5*minute }}
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 40)...)
	s.sendArrivals(hourly.serveCustomers(day, 96)...)
	before := s.alerts
	s.sendArrivals(append(hourly.serveCustomers(2*day, 96), onTime(carryOut(2*day+3*hour+7*minute, "B1")))...)
	s.waitUntil(3 * day)
	if s.expectStanding("after two such days", "B1"); s.alerts > before+3 {
		t.Errorf("%d alerts on the second day; want at most 3", s.alerts-before)
	}
}

func TestAttributedReturnAccusesNoOtherBuyer(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), carryOut(hour+minute, "A1"),
		sellUnits(7*day, "S1", 1), carryOut(7*day+minute, "A2"), returnUnit(8*day, ""))
	s.sendInputs(append(countTags(9*day, "A1", "A2"), carryOut(9*day+hour, "A1"))...)
	s.waitUntil(10 * day)
	s.expectStanding("after the first buyer's visit", "")
}

func TestRecoveredTagThatIsSold(t *testing.T) {
	for name, sale := range map[string][]input{
		"by its EPC": {sellUnits(6*hour, "S1", 1, "A1")},
		"by barcode": {sellUnits(6*hour, "S1", 1), carryOut(6*hour+minute, "A1")},
	} {
		t.Run(name, func(t *testing.T) {
			s := openNoisyShop(t)
			s.expectQuickAlert(hour, "A1")
			s.sendInputs(sale...)
			s.waitUntil(7 * hour)
			if s.expectStanding("after the sale", ""); s.lookUpPromised("A") != 999 {
				t.Errorf("%d units are promised; want 999", s.lookUpPromised("A"))
			}
		})
	}
}

func TestShelfAntennaNearTheExit(t *testing.T) {
	const window = 4
	for lastRead, want := range map[state.Time]string{second: "B1", 5 * minute: ""} {
		s := openNoisyShop(t)
		s.sendInputs(input{0, "reader", &event.Reader{Reader: "S1", Antenna: window, Location: "S1", Zone: "window", Role: event.RoleShelf}})
		s.sendInputs(carryOut(hour, "B1"))
		for at := second; at <= 5*minute; at += second {
			if at <= lastRead {
				s.sendInputs(readTags(hour+at, "S1", window, "B1", "X1"))
			} else {
				s.sendInputs(readTags(hour+at, "S1", window, "X1"))
			}
		}
		s.expectStanding(fmt.Sprintf("when a shelf has read the tag for %d s", lastRead/second), want)
	}
}

func TestEvidenceIsThatOfATagInTheAlert(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(carryOut(hour, "A1"), readAtExit(hour, "B1", -60, 3), sellUnits(hour-minute, "S1", 1))
	s.waitUntil(hour + second)
	if s.expectStanding("after the sale", "B1"); s.evidence.Reads != 3 {
		t.Errorf("evidence = %+v; want that of B1", s.evidence)
	}
}

// leaveUnusedSales lets buyers come across the sales of two customers whom the door has missed. It also raises five
// alerts.
func (s *shop) leaveUnusedSales(k tills) {
	var arrivals []arrival
	for i := range state.Time(5) {
		arrivals = append(arrivals, onTime(carryOut(i*4*hour+hour, fmt.Sprint("B", 10+int64(i)))),
			onTime(sellUnits(i*4*hour+2*hour, "S1", 1)))
		arrivals = append(arrivals, promptTills.serveCustomers(i*4*hour+3*hour, 2)...)
	}
	s.sendArrivals(append(arrivals, k.serveCustomers(day, 40)...)...)
	s.waitUntil(2 * day)
	clear(s.standing)
}

func TestUnusedSaleHidesNoLaterTheft(t *testing.T) {
	late := tills{delay: func(customer int) state.Time { return state.Time(2+customer*7%9) * minute }}
	for name, k := range map[string]tills{"prompt tills": promptTills, "late tills": late} {
		t.Run(name, func(t *testing.T) {
			s := openNoisyShop(t)
			s.leaveUnusedSales(k)
			arrivals := append(k.serveCustomers(2*day+hour, 1), onTime(sellUnits(2*day, "S1", 1)),
				onTime(carryOut(2*day+hour+20*minute, "A1")))
			s.sendArrivals(arrivals...)
			s.waitUntil(2*day + 2*hour)
			s.expectStanding("after a missed buyer, a buyer and a thief", "A1")
		})
	}
}

func TestShieldedBuyerKeepsHerSale(t *testing.T) {
	s := openNoisyShop(t)
	s.learnThreshold()
	clear(s.standing)
	s.sendInputs(sellUnits(day, "S1", 1), readStray(day+minute, "A1"))
	s.expectQuickAlert(day+20*minute, "A2")
}

// A theft in a lull and the next two buyers are three unpaid departures, but the buyers' sales are not due yet.
func TestLullAtLateTillsIsNoOutage(t *testing.T) {
	late := tills{delay: func(customer int) state.Time { return state.Time(15-customer*7%11) * minute }}
	s := openNoisyShop(t)
	s.sendArrivals(late.serveCustomers(hour, 40)...)
	s.waitUntil(day)
	alerts, outages := s.alerts, s.outages

	arrivals := append(late.serveCustomers(day+14*minute, 12), onTime(carryOut(day, "B1")))
	s.sendArrivals(slices.DeleteFunc(arrivals, func(a arrival) bool { return a.at > day+30*minute })...)
	s.waitUntil(day + 30*minute)
	s.expectStanding("half an hour after the theft", "B1")
	if s.alerts != alerts+1 || s.outages != outages {
		t.Errorf("%d alerts of thefts, and %d of offline tills; want 1 and 0", s.alerts-alerts, s.outages-outages)
	}
}

// A missing RSSI counts as -60 dBm, which is below the threshold of a door with strong signals.
func TestTheftWithoutRSSIAtAStrongExit(t *testing.T) {
	s := openNoisyShop(t)
	for i := range state.Time(40) {
		at := hour + i*5*minute
		s.sendInputs(sellUnits(at, "S1", 1), readAtExit(at+40*second, fmt.Sprint("A", int64(i)), -35, 6),
			readAtExit(at+2*minute, fmt.Sprint("B", 100+int64(i)), -55, 1))
	}
	before := s.alerts
	s.sendInputs(readAtExit(day, "B1", 0, 1), readAtExit(day+hour, "B2", 0, 6))
	s.waitUntil(day + hour + second)
	if s.alerts != before+1 || s.evidence.Reads != 6 {
		t.Errorf("%d alerts, the last with %+v; want one, of the tag that was read 6 times", s.alerts-before, s.evidence)
	}
}

// Without RSSI a departure is only a few dB stronger than a display, which is read once or twice.
func TestTheftOfADisplayWhoseSignalVaries(t *testing.T) {
	s := openNoisyShop(t)
	for i := range state.Time(20) {
		s.sendInputs(readAtExit(hour+i*10*minute, "B1", 0, 1+int64(i%2)))
	}
	s.expectStanding("after three hours on display", "")
	s.sendInputs(readAtExit(5*hour, "B1", 0, 6))
	s.waitUntil(5*hour + second)
	s.expectStanding("after its theft", "B1")
}

// The return is first attributed to the tag that was sold last, but the counts keep finding another.
func TestReturnThatWasAttributedToTheWrongTag(t *testing.T) {
	s := openNoisyShop(t)
	s.sendInputs(sellUnits(hour, "S1", 1), carryOut(hour+minute, "A1"),
		sellUnits(6*day, "S1", 1), carryOut(6*day+minute, "A2"), returnUnit(7*day, ""))
	s.sendInputs(slices.Concat(countTags(8*day, "A1"), countTags(10*day, "A1"))...)
	s.expectQuickAlert(14*day, "A1")
}

func TestFastClockIsNoDelayWhereSalesNameTags(t *testing.T) {
	s := openNoisyShop(t)
	for i := range state.Time(20) {
		at, tag := hour+i*5*minute, fmt.Sprint("A", int64(i))
		s.sendArrivals(arrival{at, sellUnits(at+4*minute, "S1", 1, tag)}, onTime(carryOut(at+40*second, tag)))
	}
	if learned := s.lookUpSensors(); learned.TillDelay != 0 || learned.ClockOffset < 3*minute {
		t.Errorf("delay = %d s, offset = %d s; want 0 and about 240",
			learned.TillDelay/second, learned.ClockOffset/second)
	}
}

func TestTillInTheWrongTimeZone(t *testing.T) {
	for _, offset := range []state.Time{-2 * hour, -3 * hour, -8 * hour} {
		t.Run(fmt.Sprint(int64(offset/hour), " hours"), func(t *testing.T) {
			s, slow := openNoisyShop(t), tills{delay: promptTills.delay, offset: offset}
			s.sendArrivals(slow.serveCustomers(9*hour, 100)...)
			s.waitUntil(day)
			before := s.alerts
			s.sendArrivals(slow.serveCustomers(day+9*hour, 50)...)
			s.expectQuickAlert(day+14*hour, "A1")
			s.sendArrivals(slow.serveCustomers(day+14*hour+10*minute, 50)...)
			if learned := s.lookUpSensors().ClockOffset; s.alerts != before+1 || max(learned-offset, offset-learned) > minute {
				t.Errorf("%d alerts on the second day, and an offset of %d s; want one alert", s.alerts-before, learned/second)
			}
			if !slices.Contains(strings.Fields(s.joinStanding()), "A1") {
				t.Error("a later sale has withdrawn the theft's alert")
			}
		})
	}
}

func TestSalesThatAreHoursLateExplainNoTheftMeanwhile(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	s.expectQuickAlert(day+4*hour, "A1")
	for i := range state.Time(8) { // the exit has missed their buyers
		s.sendArrivals(arrival{day + 8*hour + i*minute, sellUnits(day+i*minute, "S1", 1)})
	}
	s.waitUntil(2 * day)
	s.expectStanding("after the sales", "A1")
}

func TestOneUploadOfOldSalesHidesNoTheft(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	for i := range state.Time(8) { // the exit has missed their buyers
		s.sendArrivals(arrival{day + 8*hour, sellUnits(day+i*minute, "S1", 1)})
	}
	s.expectQuickAlert(day+8*hour+20*minute, "A1")
}

func TestTillsThatAreAlwaysVeryLate(t *testing.T) {
	late := tills{delay: func(int) state.Time { return 40 * minute }}
	s := openNoisyShop(t)
	s.sendArrivals(late.serveCustomers(hour, 96)...)
	const theft = day + 2*hour + minute
	arrivals := append(late.serveCustomers(day, 96), onTime(carryOut(theft, "B1")))
	s.sendArrivals(slices.DeleteFunc(arrivals, func(a arrival) bool { return a.at > theft+50*minute })...)
	s.expectStanding("50 minutes after the theft", "B1")
}

// Each buyer could take the sale of the one before, and the day's first would always raise an alert.
func TestFastClockAndLateSalesOfOneSKU(t *testing.T) {
	k := tills{delay: func(int) state.Time { return 2 * minute }, offset: 2 * minute}
	s := openNoisyShop(t)
	for d := range state.Time(4) {
		s.sendArrivals(k.serveCustomers(d*day+hour, 20)...)
	}
	before := s.alerts
	s.sendArrivals(k.serveCustomers(4*day+hour, 20)...)
	s.waitUntil(5 * day)
	if offset := s.lookUpSensors().ClockOffset; s.alerts != before || offset < minute {
		t.Errorf("%d alerts on the fifth day, and an offset of %d s; want none", s.alerts-before, offset/second)
	}
}

func TestLanesThatUploadHourlyInTurn(t *testing.T) {
	lanes := tills{delay: func(i int) state.Time { return hour - state.Time((i+i%2*6)%12)*5*minute }}
	s := openNoisyShop(t)
	s.sendArrivals(lanes.serveCustomers(hour, 96)...)
	s.waitUntil(day)
	alerts, outages := s.alerts, s.outages
	s.sendArrivals(append(lanes.serveCustomers(day+hour, 96), onTime(carryOut(day+3*hour+7*minute, "B1")))...)
	s.waitUntil(2 * day)
	if s.expectStanding("after two such days", "B1"); s.alerts != alerts+1 || s.outages != outages {
		t.Errorf("%d alerts and %d outages on the second day; want 1 and none", s.alerts-alerts, s.outages-outages)
	}
}

func TestBacklogThatArrivesBesideNewSales(t *testing.T) {
	const from, back = day + hour, day + 5*hour
	late := tills{delay: func(int) state.Time { return 5 * minute }}
	offline := tills{delay: func(i int) state.Time { return back - from - state.Time(i)*4*minute }}
	s := openNoisyShop(t)
	s.sendArrivals(late.serveCustomers(hour, 60)...)
	before := s.alerts
	s.sendArrivals(append(offline.serveCustomers(from, 48), late.serveCustomers(back, 24)...)...)
	s.waitUntil(2 * day)
	if s.expectStanding("after the backlog", ""); s.alerts > before+2 {
		t.Errorf("%d false alerts; want at most 2", s.alerts-before)
	}
	if wait := s.lookUpSensors().AlertWait; wait > 25*minute {
		t.Errorf("alerts wait for %d min after one outage; want at most 25", wait/minute)
	}
}

func TestNewDisplayThatIsReadAgainLeavesTheSaleToALingerer(t *testing.T) {
	s := openNoisyShop(t)
	arrivals := promptTills.serveCustomers(hour, 40)
	for i := range 20 {
		arrivals = append(arrivals, onTime(readStray(hour+state.Time(i)*9*minute+minute, fmt.Sprint("B", 100+i))))
	}
	s.sendArrivals(arrivals...)
	s.waitUntil(day)
	before := s.alerts
	s.sendInputs(sellUnits(day, "S1", 1), readStray(day+minute, "A1"), readStray(day+9*minute, "A1"),
		carryOut(day+20*minute, "A2"))
	if s.waitUntil(day + hour); s.alerts != before {
		t.Errorf("%d alerts; want none", s.alerts-before)
	}
}

func TestReturnLeavesTheSaleOfALingerer(t *testing.T) {
	s := openNoisyShop(t)
	s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
	s.sendInputs(sellUnits(day, "S1", 1), returnUnit(day+20*minute, ""), carryOut(day+25*minute, "A1"))
	s.waitUntil(day + hour)
	s.expectStanding("after the buyer has left", "")
}

func TestShelfSaysThatAUnitLeftUnpaid(t *testing.T) {
	s := openNoisyShop(t)
	s.expectQuickAlert(hour, "B1")
	s.waitUntil(hour + minute)
	answer, err := s.Query(stores.StageShelf, "shelf", "S1", &shelf.Question{Differences: true})
	if err != nil {
		t.Fatal(err)
	}
	if d := answer.(*shelf.ShelfAnswer).Page.Differences; len(d) != 1 || d[0].Units != 1 || d[0].Unpaid != 1 {
		t.Errorf("differences = %+v; want one unit that is unpaid", d)
	}
}

func TestTheftsJustBeforeSalesShowNoFastClock(t *testing.T) {
	s := openNoisyShop(t)
	arrivals := promptTills.serveCustomers(hour, 40)
	for i := range state.Time(3) {
		arrivals = append(arrivals, onTime(carryOut(2*hour+i*30*minute-2*minute, fmt.Sprint("A", int64(i+1)))))
	}
	s.sendArrivals(arrivals...)
	s.waitUntil(day)
	if s.expectStanding("after three thefts", "A1 A2 A3"); s.lookUpSensors().ClockOffset != 0 {
		t.Errorf("sensors = %+v; want no clock offset", s.lookUpSensors())
	}
}
