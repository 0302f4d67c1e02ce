package retailapi_test

import (
	"encoding/json"
	"net/http"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
)

func TestStock(t *testing.T) {
	f := &fake{OnAsk: func(stage, query, key string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
		if stage != "inventory" || query != "stock" || key != "glasses/7" || c != connectors.Stale {
			t.Errorf("asked %s?%s of %q, %s", stage, query, key, c)
		}
		near := q.(*inventory.StockQuestion).Near
		if near == nil || near.Lat != 39_930_000 || near.Lon != -116_450_000 {
			t.Errorf("near = %+v; want 39.93,-116.45", near)
		}
		return &inventory.StockAnswer{SKU: key, Places: []inventory.StockPlace{{Location: "sanlitun", OnHand: 3, ATP: 2}}}, 41, nil
	}}
	w := call(t, newHandler(t, f, nil), "GET", "/v1/stock/glasses%2F7?near=39.93,-116.45&consistency=stale", "")
	if w.Code != http.StatusOK || w.Header().Get("Anabranch-Index") != "41" || w.Header().Get("Content-Type") != "application/json" {
		t.Fatalf("answer = %d, headers %v: %s", w.Code, w.Header(), w.Body)
	}
	var a struct {
		SKU    string
		Places []struct {
			Location string
			OnHand   int `json:"on_hand"`
			ATP      int
		}
	}
	if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
		t.Fatal(err)
	}
	if len(a.Places) != 1 || a.Places[0].Location != "sanlitun" || a.Places[0].OnHand != 3 || a.Places[0].ATP != 2 {
		t.Errorf("places = %+v", a.Places)
	}
}

func TestStockWithoutPosition(t *testing.T) {
	f := &fake{OnAsk: func(_, _, _ string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
		if q.(*inventory.StockQuestion).Near != nil || c != connectors.Linearizable {
			t.Errorf("question = %+v, %s; want no position, linearizable", q, c)
		}
		return &inventory.StockAnswer{}, 1, nil
	}}
	if w := call(t, newHandler(t, f, nil), "GET", "/v1/stock/x", ""); w.Code != http.StatusOK {
		t.Errorf("answer = %d: %s", w.Code, w.Body)
	}
}

func TestOpenStock(t *testing.T) {
	before, wantAt := state.TimeOf(time.Now()), state.TimeOf(time.Date(2026, 11, 20, 10, 30, 0, 0, time.UTC))
	for answeredFor, want := range map[state.Time]int{wantAt: http.StatusOK, 0: http.StatusUnprocessableEntity} { // 0: by an earlier level
		f := &fake{OnAsk: func(_, _, _ string, question state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if q := question.(*inventory.StockQuestion); !q.Open || q.Quantity != 2 || q.At != wantAt || q.Now < before {
				t.Errorf("question = %+v; want open places with 2 at %s, and the wall clock", q, wantAt)
			}
			return &inventory.StockAnswer{At: answeredFor}, 1, nil
		}}
		if w := call(t, newHandler(t, f, nil), "GET", "/v1/stock/x?open=true&quantity=2&at=2026-11-20T18:30:00+08:00", ""); w.Code != want {
			t.Errorf("answer = %d: %s; want %d", w.Code, w.Body, want)
		}
	}
}
