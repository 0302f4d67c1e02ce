package shelf_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/gate"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/stores"
)

var floors = []string{"women", "men", "kids", "backroom"}

// countedStore has the built-in policy of a new cluster, and SKUs that lie in the floors in turn.
type countedStore struct {
	*store
	units    []int // that are really there, by item
	sessions int
	floorOf  func(item int) int
	random   *rand.Rand
}

func nameItem(item int) string { return fmt.Sprint("item-", item) }

func openCountedStore(t *testing.T, items, units int) *countedStore {
	s := &countedStore{store: newStore(t, 2), random: rand.New(rand.NewPCG(1, 2))}
	s.floorOf = func(item int) int { return item % len(floors) }
	checkError(t, s.Rig.MarkNewCluster())
	for item := range items {
		s.sendEvent("product", &event.Product{SKU: nameItem(item), GTIN: makeGTIN(item), Category: "clothes"})
		s.sendEvent("stock.counted", &event.StockCounted{SKU: nameItem(item), Location: "M", Quantity: int64(units)})
		s.units = append(s.units, units)
	}
	return s
}

// countDaily counts a day later, and returns the session and its alerts. isRead decides about each tag.
func (s *countedStore) countDaily(isRead func(item, serial int) bool, scope ...string) (*shelf.Count, string) {
	zones := make([][]event.EpochRead, len(floors))
	for item, units := range s.units {
		for i, read := range makeReads(item, 1, units) {
			if isRead(item, i+1) {
				zones[s.floorOf(item)] = append(zones[s.floorOf(item)], read)
			}
		}
	}
	return s.sendCount(zones, scope...)
}

// sendCount takes the reads in each of the floors, and the session's zones.
func (s *countedStore) sendCount(zones [][]event.EpochRead, scope ...string) (*shelf.Count, string) {
	s.startCount(scope...)
	for i, reads := range zones {
		s.stepClock(state.Minute)
		s.sendReads(floors[i], reads)
	}
	return s.endCount()
}

func (s *countedStore) nameSession() string { return fmt.Sprint("C", s.sessions) }

func (s *countedStore) startCount(scope ...string) {
	s.sessions++
	s.stepClock(state.Day)
	s.sendEvent("count.started", &event.CountStarted{Session: s.nameSession(), Location: "M", Zones: scope})
}

func (s *countedStore) sendReads(zone string, reads []event.EpochRead) {
	for batch := range slices.Chunk(reads, 100) {
		s.sendEvent("tags.read", &event.TagsRead{Reader: "H", Session: s.nameSession(), Zone: zone, Reads: batch})
	}
}

func (s *countedStore) endCount() (*shelf.Count, string) {
	session := s.nameSession()
	s.sendEvent("count.ended", &event.CountEnded{Session: session})
	alerts := s.stepClock(state.Hour)
	count := &askStage[shelf.CountAnswer](s.store, stores.StageCount, "count", session, &shelf.Question{}).Count
	if count.Status != shelf.StatusDone {
		s.t.Fatalf("session %s is %s; want it done", session, count.Status)
	}
	return count, alerts
}

func readAll(int, int) bool { return true }

func (s *countedStore) readShare(percent int) func(int, int) bool {
	return func(int, int) bool { return s.random.IntN(100) < percent }
}

// listWrongItems returns the items whose promised units are not the real ones.
func (s *countedStore) listWrongItems() (wrong []int) {
	for item, units := range s.units {
		stock := askStage[inventory.StockAnswer](s.store, ordering.StageInventory, "stock", nameItem(item),
			&inventory.StockQuestion{})
		if stock.Places[0].ATP != int64(units) {
			wrong = append(wrong, item)
		}
	}
	return wrong
}

func (s *countedStore) checkPromises(when string) {
	s.t.Helper()
	if wrong := s.listWrongItems(); len(wrong) > 0 {
		s.t.Errorf("%s: items %v are wrong; want none", when, wrong)
	}
}

// tellLines sends an event that is written as in a story.
func (s *countedStore) tellLines(text string) string {
	line, input, _ := strings.Cut(text, "\n")
	cmd, args, err := datadriven.ParseLine(line)
	checkError(s.t, err)
	return s.runDirective(s.t, &datadriven.TestData{Cmd: cmd, CmdArgs: args, Input: input})
}

func TestMissedTagsAreStillPromised(t *testing.T) {
	for _, percent := range []int{90, 95, 98} {
		t.Run(fmt.Sprint(percent, " %"), func(t *testing.T) {
			s := openCountedStore(t, 100, 5)
			for day := range 5 {
				count, _ := s.countDaily(s.readShare(percent))
				if wrong := s.listWrongItems(); len(wrong) > 2 || count.IsIncomplete {
					t.Fatalf("day %d: %v are wrong after %+v; want at most 2, after a complete count", day, wrong, count)
				}
			}
			rate := askStage[gate.Sensors](s.store, stores.StageGate, "sensors", "M", &operators.NoQuestion{}).ReadRate
			if got := int(100 * rate / state.One); got < percent-3 || got > percent+2 {
				t.Errorf("read rate = %s; want about %d %%", rate, percent)
			}
		})
	}
}

func TestOneCountActsOnALargeShortfall(t *testing.T) {
	s := openCountedStore(t, 100, 8)
	s.units[7] = 2
	usual := s.readShare(95)
	_, alerts := s.countDaily(func(item, serial int) bool { return item == 7 || usual(item, serial) })
	const want = "stock.alert kind=discrepancy sku=item-7 pool=store expected=8 found=2"
	if wrong := s.listWrongItems(); slices.Contains(wrong, 7) || !strings.Contains(alerts, want) {
		t.Errorf("%v are wrong after the alerts %q; want %q", wrong, alerts, want)
	}
}

func TestRepeatedMissProvesOneLoss(t *testing.T) {
	s := openCountedStore(t, 100, 4)
	s.units[7]--
	s.countDaily(s.readShare(95))
	if !slices.Contains(s.listWrongItems(), 7) {
		t.Errorf("one count has acted on one missed tag")
	}
	s.countDaily(s.readShare(95))
	s.countDaily(s.readShare(95))
	if slices.Contains(s.listWrongItems(), 7) {
		t.Errorf("three counts have not acted on a lost tag")
	}
	s.units[7]++
	s.countDaily(readAll)
	if wrong := s.listWrongItems(); len(wrong) > 0 {
		t.Errorf("%v are wrong when every tag was read again", wrong)
	}
}

func TestTwoCountsCorrectABookThatIsTooLow(t *testing.T) {
	s := openCountedStore(t, 8, 4)
	s.units[7] = 6
	for day, want := range [][]int{{7}, nil, nil} {
		s.countDaily(readAll)
		if wrong := s.listWrongItems(); !slices.Equal(wrong, want) {
			t.Errorf("day %d: %v are wrong; want %v", day, wrong, want)
		}
	}
}

func TestIncompleteCountWritesNothingOff(t *testing.T) {
	inFirstFloor := func(item, _ int) bool { return item%len(floors) == 0 }
	for _, c := range []struct {
		name      string
		isFirst   bool
		isRead    func(item, serial int) bool
		uncovered []string
	}{
		{"ended after one zone", false, inFirstFloor, []string{"backroom", "kids", "men"}},
		{"the first count, ended after one zone", true, inFirstFloor, nil},
		{"one zone's upload lost", false, func(item, _ int) bool { return item%len(floors) != 1 }, []string{"men"}},
		{"part of a zone lost", false, func(item, _ int) bool { return item%len(floors) != 1 || item > 40 }, []string{"men"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openCountedStore(t, 120, 4)
			if !c.isFirst {
				s.countDaily(readAll)
			}
			count, alerts := s.countDaily(c.isRead)
			if !count.IsIncomplete || !slices.Equal(count.Uncovered, c.uncovered) {
				t.Errorf("count = %+v; want it incomplete in %v", count, c.uncovered)
			}
			if strings.Count(alerts, "stock.alert") != 1 || !strings.Contains(alerts, "kind=count_incomplete") {
				t.Errorf("alerts = %q; want one of an incomplete count", alerts)
			}
			if wrong := s.listWrongItems(); len(wrong) > 0 {
				t.Errorf("%v were written off", wrong)
			}
		})
	}
}

func TestIncompleteCountActsWhereItHasLooked(t *testing.T) {
	s := openCountedStore(t, 120, 8)
	s.countDaily(readAll)
	s.units[4] = 2
	s.countDaily(func(item, _ int) bool { return item%len(floors) == 0 })
	if wrong := s.listWrongItems(); len(wrong) > 0 {
		t.Errorf("%v are wrong", wrong)
	}
}

func TestReadsThroughAWallMisplaceNothing(t *testing.T) {
	for _, c := range []struct {
		name         string
		strong, weak state.Decimal
	}{{"with RSSI", -48 * state.One, -77 * state.One}, {"without RSSI", 0, 0}} {
		t.Run(c.name, func(t *testing.T) {
			s := openCountedStore(t, 40, 5)
			zones := make([][]event.EpochRead, 2)
			for item, units := range s.units {
				for i, read := range makeReads(item, 1, units) {
					read.RSSI, read.Count = c.strong, 9
					zones[item%2] = append(zones[item%2], read)
					if i == 0 {
						read.RSSI, read.Count = c.weak, 1
						zones[1-item%2] = append(zones[1-item%2], read)
					}
				}
			}
			if _, alerts := s.sendCount(zones); alerts != "" {
				t.Errorf("alerts = %q; want none", alerts)
			}
		})
	}
}
