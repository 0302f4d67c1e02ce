package retailapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/engine/index/indextest"
)

// checkStockHistory goes on with the chain of [TestStorefrontOfAChain], and leaves its stock as it was.
func checkStockHistory(t *testing.T, s *indextest.Shop) {
	t.Helper()
	s.SendEvent("stock.received", "'sku':'mug','location':'s99','quantity':4,'document':'D-1'")
	s.SendEvent("stock.adjusted", "'sku':'mug','location':'s99','quantity':-4,'reason':'damaged'")
	const isBad = "'code':'bad_parameter'"
	for path, patterns := range map[string][]string{
		"mug/history":                      {"'s49'", "!'s50'", "'more_shelves':true"},
		"mug/history?location=s99":         {"'damaged'.*'D-1'.*'cause':'count'", "'opening':0,'older':'none'", "'more_shelves':false", "!'s98'"},
		"mug/history?location=s99&limit=1": {"!'D-1'", "'opening':7,'older':'kept','next':'2-"},
		"-/history?key=mug&location=s99":   {"'D-1'"},
		"mug/history?location=s9":          {`'shelves':\[\]`},
		"lamp/history":                     {"'code':'not_found'"},
		"mug/history?limit=101":            {isBad},
		"mug/history?pool=store":           {isBad},
		"mug/history?after=1-0-1":          {isBad},

		"mug/history?location=s01&pool=store&after=1-0-1":   {"'cause':'count'"},
		"mug/history?location=s99&pool=store&after=1-0-1":   {isBad},
		"mug/history?location=s99&pool=store&after=1-999-1": {isBad},
		"mug/history?location=s99&pool=store&after=soon":    {isBad},
	} {
		wantPatterns(t, path, s.Call(http.MethodGet, "stock/"+path, "").Body.String(), patterns...)
	}
}
