package shelf_test

import (
	"fmt"
	"strings"
	"testing"
)

func inOneFloor(int) int { return 0 }

// skipItems reads everything but the items from first to before end.
func skipItems(first, end int) func(int, int) bool {
	return func(item, _ int) bool { return item < first || item >= end }
}

func TestFirstCountOfDeepStockIsComplete(t *testing.T) {
	for _, c := range []struct{ units, percent int }{{20, 95}, {100, 95}, {10, 90}} {
		t.Run(fmt.Sprintf("%d units at %d %%", c.units, c.percent), func(t *testing.T) {
			s := openCountedStore(t, 200, c.units)
			for day := range 2 {
				count, _ := s.countDaily(s.readShare(c.percent))
				if wrong := s.listWrongItems(); len(wrong) > 4 || count.IsIncomplete {
					t.Errorf("day %d: %v are wrong after %+v; want at most 4, after a complete count", day, wrong, count)
				}
			}
		})
	}
}

func TestIncompleteFirstCountKeepsUnitsWithoutAZone(t *testing.T) {
	s := openCountedStore(t, 40, 8)
	s.countDaily(func(item, serial int) bool { return item%len(floors) == 0 && (item != 4 || serial <= 2) })
	s.checkPromises("six units of item 4 may be in a skipped zone")
}

func TestSmallStoreEndedHalfway(t *testing.T) {
	s := openCountedStore(t, 8, 4)
	s.countDaily(readAll)
	count, _ := s.countDaily(func(item, _ int) bool { return item%len(floors) == 0 })
	if !count.IsIncomplete || len(count.Uncovered) != 3 {
		t.Errorf("count = %+v; want three zones uncovered", count)
	}
	s.checkPromises("after one zone")
}

func TestLostBatchOfALargeFloor(t *testing.T) {
	for _, c := range []struct {
		name           string
		units, percent int
		isScattered    bool
		isReported     bool // otherwise it looks like a day with a lower read rate
	}{
		{"in walk order", 4, 100, false, true},
		{"pairs in walk order", 2, 95, false, true},
		{"single units", 1, 95, false, false},
		{"in random order", 4, 95, true, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openCountedStore(t, 1000, c.units)
			s.floorOf = inOneFloor
			s.countDaily(s.readShare(c.percent))
			before, isSent := len(s.listWrongItems()), skipItems(300, 350)
			if c.isScattered {
				isSent = s.readShare(95)
			}
			usual := s.readShare(c.percent)
			count, _ := s.countDaily(func(item, serial int) bool { return isSent(item, serial) && usual(item, serial) })
			if wrong := s.listWrongItems(); len(wrong) > before+10 || count.IsIncomplete != c.isReported {
				t.Errorf("%d more are wrong after %+v; want at most 10, and incomplete = %t",
					len(wrong)-before, count, c.isReported)
			}
		})
	}
}

// countUntilAccepted counts daily, and returns how many of the counts were reported as incomplete.
func (s *countedStore) countUntilAccepted(scope ...string) (reported int) {
	for ; reported < 5; reported++ {
		if _, alerts := s.countDaily(readAll, scope...); !strings.Contains(alerts, "count_incomplete") {
			break
		}
	}
	return reported
}

func TestEmptiedZoneIsAccepted(t *testing.T) {
	for _, scope := range [][]string{nil, {"men"}} {
		t.Run(fmt.Sprint("counts of ", scope), func(t *testing.T) {
			s := openCountedStore(t, 40, 4)
			s.floorOf = func(item int) int { return item / 37 }
			s.countDaily(readAll)
			clear(s.units[37:])
			if reported := s.countUntilAccepted(scope...); reported != 2 {
				t.Errorf("%d counts were incomplete; want 2", reported)
			}
			s.checkPromises("after the third count")
			if _, alerts := s.countDaily(readAll, scope...); alerts != "" {
				t.Errorf("alerts of the next count = %q; want none", alerts)
			}
		})
	}
}

func TestBookThatIsFarTooHighIsAccepted(t *testing.T) {
	s := openCountedStore(t, 40, 10)
	for item := range s.units {
		s.units[item] = 3
	}
	if reported := s.countUntilAccepted(); reported != 2 {
		t.Errorf("%d counts were incomplete; want 2", reported)
	}
	s.checkPromises("after the third count")
}

func TestCountsThatAlwaysEndEarlyWriteNothingOff(t *testing.T) {
	for _, c := range []struct {
		name    string
		floorOf func(int) int
		read    int
	}{
		{"after one of four zones", func(item int) int { return item / 10 }, 10},
		{"after two of four zones", func(item int) int { return item / 10 }, 20},
		{"before the larger of two zones", func(item int) int { return min(1, item/10) }, 10},
		{"halfway through one zone", inOneFloor, 20},
	} {
		for _, fullCounts := range []int{0, 1} {
			t.Run(fmt.Sprintf("%s, after %d full counts", c.name, fullCounts), func(t *testing.T) {
				s := openCountedStore(t, 40, 4)
				s.floorOf = c.floorOf
				for range fullCounts {
					s.countDaily(readAll)
				}
				for range 5 {
					s.countDaily(skipItems(c.read, 40))
				}
				s.checkPromises("after five days")
			})
		}
	}
}

func TestZoneCountKeepsTheDoubtOfOtherZones(t *testing.T) {
	s := openCountedStore(t, 160, 4)
	s.countDaily(readAll)
	for item := 0; item < 32; item += len(floors) {
		s.units[item] = 0
	}
	s.countDaily(readAll, "women")
	s.countDaily(readAll, "men")
	s.countDaily(readAll, "women")
	s.checkPromises("after the second count of the zone")
}

func TestDifferentLostUploadsConfirmNothing(t *testing.T) {
	for _, items := range []int{50, 500} {
		s := openCountedStore(t, items, 4)
		s.floorOf = inOneFloor
		s.countDaily(readAll)
		for day := range 3 {
			if count, _ := s.countDaily(skipItems(day*items/5, (day+1)*items/5)); !count.IsIncomplete {
				t.Errorf("day %d: count = %+v; want it incomplete", day, count)
			}
			s.checkPromises(fmt.Sprint("day ", day))
		}
	}
}
