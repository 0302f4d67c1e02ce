package shelf_test

import (
	"testing"

	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
)

func TestSingleReadsAddUpAgainstAnEarlierZone(t *testing.T) {
	s := openCountedStore(t, 1, 1)
	s.startCount()
	for _, visit := range []struct {
		zone  string
		reads int
	}{{"women", 2}, {"men", 9}, {"women", 3}} {
		for range visit.reads {
			s.sendReads(visit.zone, makeReads(0, 1, 1))
			s.stepClock(5 * state.Second)
		}
	}
	s.endCount()
	page := askStage[shelf.CountAnswer](s.store, stores.StageCount, "count", s.nameSession(), &shelf.Question{}).Page
	if zones := page.Items[0].Zones; len(zones) != 1 || zones[0].Zone != "men" {
		t.Errorf("zones = %v; want men", zones)
	}
}
