package shelf_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
)

// Level 6 keeps an item's few counts in one row. It must list the same zones as level 5: after a
// raise, when the tags spread over many zones, and when they gather again.
func TestLevelsListZonesAlike(t *testing.T) {
	const tags = 20
	var pair [2]*store
	for i := range pair {
		s := newStoreAtLevel4(t)
		checkError(t, s.Raise(5))
		s.sendEvent("product", &event.Product{SKU: "A", GTIN: makeGTIN(1)})
		for zone := range tags {
			s.sendEvent("reader", &event.Reader{Reader: fmt.Sprint("R", zone), Antenna: 1, Location: "M", Zone: fmt.Sprint("Z", zone), Role: event.RoleShelf})
		}
		pair[i] = s
	}
	for step, zones := range []int{3, 5, tags, 2, 15} {
		if step == 1 {
			checkError(t, pair[1].Raise(6))
		}
		var listed [2]string
		for i, s := range pair {
			clear(s.inSight)
			for tag := range tags {
				reader := fmt.Sprint("R", tag%zones)
				s.inSight[reader] = append(s.inSight[reader], makeReads(1, tag, tag)...)
			}
			s.runReaders(20 * state.Second)
			item := &askStage[shelf.ShelfAnswer](s, stores.StageShelf, "shelf", "M", &shelf.Question{}).Page.Items[0]
			if listed[i] = operatortest.Print(item); len(item.Zones) != zones || item.Seen != tags {
				t.Fatalf("store %d lists %s; want %d tags in %d zones", i, listed[i], tags, zones)
			}
		}
		if listed[1] != listed[0] {
			t.Fatalf("step %d:\n got %s\nwant %s", step, listed[1], listed[0])
		}
	}
}
