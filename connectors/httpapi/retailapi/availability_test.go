package retailapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
)

// A storefront reads a chain whose SKU has an index, and more shelves than one page.
func TestStorefrontOfAChain(t *testing.T) {
	const stores = 100
	s := openShop(t, 1, func(cfg *assembly.Config) { cfg.Durability = "memory" })
	for i := range stores {
		s.SendEvent("location", "'location':'s%02d','kind':'store','lat':50.%02[1]d,'lon':9,'groups':['%s']", i, []string{"even", "odd"}[i%2])
		s.SendEvent("stock.counted", "'sku':'mug','location':'s%02d','quantity':%d", i, i%4)
	}
	wantPlaces(t, s, "stock/mug?near=50.5,9&limit=3", "s50 s49 s51")
	wantPlaces(t, s, "stock/mug?near=51,9&limit=2&location_group=even", "s98 s94")
	wantPlaces(t, s, "stock/mug?limit=2&quantity=3", "s03 s07")
	var all []string
	for i := range stores {
		all = append(all, fmt.Sprintf("s%02d", stores-1-i))
	}
	wantPlaces(t, s, "stock/mug?near=60,9", strings.Join(all, " "))
	checkStockHistory(t, s)

	for _, tt := range []struct {
		query  string
		status int
		text   string
	}{
		{"sku=mug&sku=lamp&location_group=odd", http.StatusOK, `[{"sku":"mug","atp":100,"stocked":50,"locations":[]},{"sku":"lamp","atp":0,"stocked":0,`},
		{"sku=mug&location=s03&location=s04", http.StatusOK, `"locations":[{"location":"s03","atp":3},{"location":"s04","atp":0}]`},
		{"sku=mug&location=s03&location=s03", http.StatusOK, `"atp":3,"stocked":1`},
		{"sku=mug&location_group=odds", http.StatusNotFound, `no location is in the location group \"odds\"`},
		{"sku=mug&location_group=odd&location=s01", http.StatusBadRequest, "not both"},
		{strings.Repeat("&sku=mug", 101)[1:], http.StatusBadRequest, "101 SKUs"},
	} {
		if w := s.Call(http.MethodGet, "availability?"+tt.query, ""); w.Code != tt.status || !strings.Contains(w.Body.String(), tt.text) {
			t.Errorf("%.60s = %d %s; want %d with %s", tt.query, w.Code, w.Body, tt.status, tt.text)
		}
	}
}

func wantPlaces(t *testing.T, s *indextest.Shop, path, want string) {
	t.Helper()
	var answer struct{ Places []struct{ Location string } }
	w := s.Call(http.MethodGet, path, "")
	s.Check(json.Unmarshal(w.Body.Bytes(), &answer))
	var got []string
	for _, p := range answer.Places {
		got = append(got, p.Location)
	}
	if strings.Join(got, " ") != want {
		t.Errorf("%s = %d, with the places %v; want %s", path, w.Code, got, want)
	}
}
