package action_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (w *world) recommendItems(t *testing.T, d *datadriven.TestData) (out string) {
	q := &action.ShortlistQuestion{Profile: *w.person(d.CmdArgs[0].Key), IgnoreRest: d.HasArg("ignore-rest")}
	d.MaybeScanArgs(t, "location", &q.Location)
	list, err := w.Query("action", "shortlist", d.CmdArgs[0].Key, q)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	items, asked, err := list.(*action.Shortlist).PickInStock(10, func(want *event.StockRequested) (*event.StockFound, error) {
		answer, err := w.Query("inventory", "near", want.SKU, want)
		found, _ := answer.(*event.StockFound)
		return found, err
	})
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	for i := range items {
		out += operatortest.Print(&items[i], "sku", "score", "message", "new", "consent", "stock") + "\n"
	}
	return fmt.Sprintf("%sasked=%d\n", out, asked)
}

func (w *world) addPopularItems(t *testing.T, d *datadriven.TestData) (out string) {
	n, err := strconv.Atoi(d.CmdArgs[0].Key)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	for i := 1; i <= n; i++ {
		effects, err := w.Rig.Tell("neighbours", &event.Neighbours{SKU: fmt.Sprint("P-", i), Popularity: state.One / state.Decimal(i)}, operatortest.Envelope{})
		if err != nil {
			d.Fatalf(t, "%v", err)
		}
		out += w.Print(effects)
	}
	return out
}
