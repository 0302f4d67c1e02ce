package retailapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/index/indextest"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

// importCase is a row, and a part of its outcome, code or detail.
type importCase struct{ want, row string }

const (
	coatLine = "{'line':1,'sku':'coat','quantity':4,'unit_price':'200'}"
	hatLine  = "{'line':2,'sku':'hat','quantity':1,'unit_price':'30'}"
	annBuys  = "'customer':[{'type':'email','value':'ann@example.org'}],"
	pastSale = annBuys + "'time':'2020-03-04T10:17:23Z','location':'quay','channel':'own_store','currency':'EUR','lines':[" + coatLine + "," + hatLine + "]}"
	oneCoat  = "'time':'2020-03-06T09:11:23Z','lines':[{'line':1,'sku':'coat','quantity':1}]}"

	pastOrder   = "'type':'order.placed','order':'W1'," + pastSale
	pastReceipt = "'type':'sale.completed','receipt':'R1'," + pastSale
	pastReturn  = "'type':'return.received','order':'W1','document':'C1','location':'quay'," + oneCoat
	pastCancel  = "'type':'order.cancelled','order':'W1'," + oneCoat
	pastCount   = "'type':'stock.counted','time':'2020-03-01T00:00:00Z','sku':'coat','location':'quay','quantity':9}"
	pastProduct = "'type':'product','time':'2020-01-01T00:00:00Z',"
)

func vary(row string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(row) }

func listImportCases() []importCase {
	swapped := vary(hatLine+","+coatLine, "'line':1", "'line':2", "'line':2", "'line':1")
	cases := []importCase{
		{"applied", pastProduct + "'sku':'milk','return_days':1}"},
		{"applied", pastProduct + "'sku':'crate','parts':[{'sku':'milk','quantity':6}]}"},
		{"applied", pastProduct + "'sku':'tea','decimals':3}"},
		{"decimals_mismatch", pastProduct + "'sku':'tea'}"},
		{"applied", pastCount},
		{"duplicate", pastCount},
		{"import_conflict", vary(pastCount, ":9", ":8")},
		{"order_unknown", vary(pastCancel, "W1", "W0")},
		{"decimals_mismatch", vary(pastOrder, "W1", "W0", "coat", "tea")},
		{"applied", vary(pastOrder, "W1", "W2", "coat", "crate")},
		{"applied", vary(pastReturn, "W1", "W2", "coat", "milk")},
	}
	for _, sale := range []string{pastOrder, pastReceipt} {
		cases = append(cases, []importCase{
			{"applied", sale},
			{"duplicate", vary(sale, coatLine+","+hatLine, swapped)},
			{"another currency (EUR, not GBP)", vary(sale, "EUR", "GBP")},
			{"another buyer", vary(sale, "ann@", "bob@")},
			{"the buyer that this row lacks", vary(sale, annBuys, "")},
			{"other identifiers", vary(sale, annBuys, annBuys+"'payment_token':'t1',")},
			{"another channel", vary(sale, "own_store", "own_online")},
			{"another time", vary(sale, "23Z", "23+13:00")},
			{"their prices", vary(sale, "'200'", "'2'")},
			{"their quantities", vary(sale, ":4,", ":5,")},
		}...)
	}
	cases = append(cases, importCase{"applied", vary(pastReceipt, "03-04", "03-05")})
	ofReceipt := vary(pastReturn, "'order':'W1'", "'receipt':'R1','receipt_location':'quay','receipt_day':'2020-03-04'")
	for _, document := range []string{vary(pastCancel, "cancelled", "shipped"), pastCancel, pastReturn, ofReceipt, vary(pastReturn, "'order':'W1',", "")} {
		cases = append(cases, []importCase{
			{"applied", document},
			{"duplicate", document},
			{"another time", vary(document, "23Z", "23-05:00")},
			{"their prices", vary(document, ":1}", ":1,'unit_price':'5'}")},
		}...)
	}
	open := vary(pastOrder, "W1", "W3", annBuys, "", "10:17:23", "00:00:00", "own_store", "own_online", "'location':'quay',", "", coatLine+","+hatLine, swapped) +
		",'open':[{},{'reserved':[{'location':'quay','quantity':3}]}]"
	return append(cases, []importCase{
		{"duplicate", vary(pastReturn, ":1}", ":-1,'unit_price':'-200'}")},
		{"quantity_invalid", vary(pastReturn, ":1}", ":-1},"+hatLine)},
		{"their quantities", vary(pastReturn, ":1}", ":2}")},
		{"their quantities", vary(ofReceipt, ":1}", ":2}")},
		{"another time", vary(pastOrder, "03-04", "04-03")},
		{"another location", vary(pastReturn, "quay", "hill")},
		{"return_exceeds", vary(pastReturn, "C1", "C2", ":1}", ":3}")},
		{"return_exceeds", vary(pastReturn, "C1", "C2", ":1}", ":3}")}, // the refused row has left no mark
		{"applied", vary(pastCancel, "03-06", "03-07")},
		{"receipt_unknown", vary(ofReceipt, "R1", "R0")},
		{"applied", vary(pastOrder, "W1", "W3")},
		{"another time", vary(open, "03-04", "03-02")},
		{"applied", open},
		{"what is reserved", vary(open, ":3}", ":2}")},
		{"applied", vary(pastCancel, "W1", "W3")},
		{"cancel_exceeds", vary(pastCancel, "W1", "W3", "03-06", "03-08", ":1}", ":2}")},
	}...)
}

func sendImport(s *indextest.Shop, path string, rehearse bool, cases []importCase) (outcomes []string) {
	var rows []string
	for _, c := range cases {
		rows = append(rows, "{'event':{"+c.row+"}")
	}
	body := vary(fmt.Sprintf("{'rehearse':%t,'rows':[%s]}", rehearse, strings.Join(rows, ",")), "'", `"`)
	s.Await("the outcomes", func() bool {
		var answer importbody.ImportAnswer
		s.Check(json.Unmarshal(s.Call(http.MethodPost, path, body).Body.Bytes(), &answer))
		outcomes = nil
		for _, row := range answer.Rows {
			if row.Outcome != importbody.ImportAgain {
				outcomes = append(outcomes, vary(row.Outcome, "valid", "applied")+" "+row.Code+" "+row.Detail)
			}
		}
		return len(outcomes) == len(cases)
	})
	return outcomes
}

func TestRehearsalSaysWhatImportDoes(t *testing.T) {
	const products = 4
	s, cases := openShop(t, 3, func(c *assembly.Config) { c.Groups = 3 }), listImportCases()
	for _, isRepeat := range []bool{false, true} {
		rehearsed := sendImport(s, "imports/check", true, cases)
		imported := sendImport(s, "imports", false, cases[:products])
		s.Await("the products in all groups", func() bool {
			var probes []importCase
			for i := range 20 {
				number := fmt.Sprint("probe-", i)
				probes = append(probes, importCase{row: vary(pastOrder, "W1", number, "coat", "tea")},
					importCase{row: vary(pastOrder, "W1", number, "coat", "crate")}, importCase{row: vary(pastReturn, "W1", number, "coat", "milk")})
			}
			outcomes := fmt.Sprint(sendImport(s, "imports/check", true, probes))
			return strings.Count(outcomes, "decimals_mismatch") == 20 && strings.Count(outcomes, "applied") == 40
		})
		imported = append(imported, sendImport(s, "imports", false, cases[products:])...)
		for i, c := range cases {
			if isRepeat && i >= products && c.want == "applied" {
				c.want = "duplicate"
			}
			if rehearsed[i] != imported[i] || !strings.Contains(imported[i], c.want) {
				t.Errorf("%s (repeat: %t)\nrehearsed: %s\nimported: %s\nwant %s", c.row, isRepeat, rehearsed[i], imported[i], c.want)
			}
		}
	}
	if got := sendImport(s, "imports/check", false, []importCase{{row: pastOrder}}); got[0] != "applied  " {
		t.Errorf("a plain check of a known order = %q; want it valid", got)
	}
	for query, want := range map[string]string{"": `"decimals":{"tea":3}}`, "?after=tea": `"decimals":{}}`} {
		if got := s.Call(http.MethodGet, "imports/weighed"+query, "").Body.String(); !strings.Contains(got, want) {
			t.Errorf("imports/weighed%s = %s; want %s", query, got, want)
		}
	}
}

func TestRehearsalNeedsItsRouteAndLevel(t *testing.T) {
	s := newLiveShop(t, feature.ImportRehearsal-1, 0)
	for path, want := range map[string]int{"/v1/imports": http.StatusUnprocessableEntity, "/v1/imports/check": http.StatusConflict} {
		if w := call(t, s.api, "POST", path, `{"rehearse":true}`); w.Code != want {
			t.Errorf("POST %s = %d; want %d", path, w.Code, want)
		}
	}
}

// idRecorder is a cluster that notes the ids of its events.
type idRecorder struct {
	fake
	level int
	ids   []string
}

func (r *idRecorder) ReadLevel() int { return r.level }

func (r *idRecorder) Submit(_ context.Context, e operators.Event, _ bool) (connectors.Reply, error) {
	r.ids = append(r.ids, e.ID)
	return connectors.Reply{Outcome: core.OutcomeApplied}, nil
}

func TestNamesImportedAfterTheUpgradeAreNoRepeat(t *testing.T) {
	cluster := &idRecorder{level: feature.ProductNames - 1}
	api := newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = cluster })
	send := func(fields string) {
		call(t, api, "POST", "/v1/imports", vary("{'rows':[{'event':{"+pastProduct+fields+"}}]}", "'", `"`))
	}
	send("'sku':'tea'")
	send("'sku':'tea','name':'Tea'")
	cluster.level = feature.ProductNames
	send("'sku':'tea','name':'Tea'")
	if ids := cluster.ids; len(ids) != 3 || ids[0] != ids[1] || ids[1] == ids[2] {
		t.Errorf("ids = %q; want the name to count only after the upgrade", ids)
	}
}

func TestTrackingIsDroppedFromImportsUntilTheUpgrade(t *testing.T) {
	cluster := &idRecorder{level: feature.Parcels - 1}
	api := newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = cluster })
	send := func(fields string) {
		const shipped = "'type':'order.shipped','time':'2024-01-02T10:00:00Z','order':'O','document':'S'"
		call(t, api, "POST", "/v1/imports", vary("{'rows':[{'event':{"+shipped+fields+"}}]}", "'", `"`))
	}
	send("")
	send(",'carrier':'DHL'")
	cluster.level = feature.Parcels
	send(",'carrier':'DHL'")
	if ids := cluster.ids; len(ids) != 3 || ids[0] != ids[1] || ids[1] == ids[2] {
		t.Errorf("ids = %q; want the carrier to count only after the upgrade", ids)
	}
}
