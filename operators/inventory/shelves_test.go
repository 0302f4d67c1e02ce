package inventory_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

// However an SKU's shelves are stored, it answers as at level 5, where each has a row.
func TestShelvesChangeTheirForm(t *testing.T) {
	rigs := []*crowd{{t: t, rig: newRigAt(t, 5)}, {t: t, rig: newRigAt(t, 6)}}
	count := func(location, document string, wantRows int) {
		t.Helper()
		var answers [2]state.Visitable
		for i, c := range rigs {
			c.tell("stock.counted", &event.StockCounted{SKU: sku, Location: location, Quantity: int64(len(document)), Document: document})
			var err error
			if answers[i], err = c.rig.Query("inventory", "stock", sku, &inventory.StockQuestion{}); err != nil {
				t.Fatal(err)
			}
		}
		rows := 0
		err := rigs[1].rig.Rows("inventory", sku, func(table *state.Table, _ string, _ state.Visitable) {
			if strings.HasSuffix(table.Name, "shelves") {
				rows++
			}
		})
		if err != nil || rows != wantRows || !reflect.DeepEqual(answers[0], answers[1]) {
			t.Fatalf("after %.20s: %d rows, error %v, stock %+v; want %d rows and %+v", location, rows, err, answers[1], wantRows, answers[0])
		}
	}
	long := strings.Repeat("x", 512)
	count("b", "1", 1)
	count(long, "1", 1)
	count(long, "2"+long[1:], 2)
	count("b", "2", 2)
	count(long, "3", 1)
	for i := range 14 {
		count(fmt.Sprint("a", 14-i), "1", 1)
	}
	count("c", "1", 17)
	count("b", "33", 17)
}
