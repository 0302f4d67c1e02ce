package retailcmd

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/inventory/journal"
)

func TestGetStockHistory(t *testing.T) {
	shelf := journal.Statement{Location: "S1", Pool: "store", OnHand: 8, Reserved: 3, Withheld: 1, Blocked: 1, ATP: 3,
		BlockedBy: []string{"not_found"}, ReservedFor: []journal.Holder{{Order: "A-1", Quantity: 2}},
		History: journal.History{Opening: 1, Older: journal.OlderKept, Next: "4-0-1", Movements: []journal.Movement{
			{Cause: "withheld", Quantity: 1, OnHand: 8, Withheld: 1, Source: "erp"},
			{Cause: "sale", Document: "R-2", Quantity: -1, OnHand: 8, Note: journal.NoteBeforeCount, Source: "till"},
			{Cause: "count", Document: "C-1", Quantity: 6, Change: 5, OnHand: 8, Note: journal.NoteLateCount, Source: "erp"},
			{Cause: "receipt", Document: "D-1", Detail: "P-1", Quantity: 5, Change: 3, OnHand: 3, Note: journal.NoteSettlesDeficit, Source: "erp"},
			{Cause: "sale", Document: "R-1", Quantity: -3, Change: -1, Deficit: 2, Note: journal.NoteBeyondBook, Source: "till"},
		}}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if want := "/v1/stock/mug/history?location=S1"; r.URL.String() != want {
			t.Errorf("request = %s; want %s", r.URL, want)
		}
		w.Header().Set("Content-Type", "application/json")
		ui.Printf(w, "%s", marshalAnswer(t, &journal.Statements{SKU: "mug", Shelves: []journal.Statement{shelf}}))
	}))
	defer server.Close()
	checkOutput(t, strings.ReplaceAll(`S1/store: 8 on hand, 3 available to promise
		3 reserved: 2 for A-1, 1 for others
		1 withheld
		1 blocked: not found
		TIME  CHANGE  ON HAND  CAUSE     DOCUMENT  SOURCE  NOTE
		@          0        8  withheld            erp     1 unit, now 1 withheld
		@          0        8  sale      R-2       till    -1, already in a later count
		@         +5        8  count     C-1       erp     counted 6, and +2 moved since
		@         +3        3  receipt   D-1       erp     supplier order P-1; 5 added, of which 2 offset the deficit
		@         -1        0  sale      R-1       till    3 taken, 2 more than on hand
		Older movements left 1 on hand. See them with --location "S1" --pool "store" --after 4-0-1`, "@", formatLocalTime(0)),
		"get", "stock", "mug", "--history", "--location", "S1", "--addr", server.URL)

	for _, flags := range [][]string{{"--location", "S1"}, {"--history", "--open"}} {
		code, _, errs := run(t, append([]string{"get", "stock", "mug", "--addr", server.URL}, flags...)...)
		if code != ui.ExitUsage || !strings.Contains(errs, "--history") {
			t.Errorf("get stock %v = %d, %s; want a usage error", flags, code, errs)
		}
	}
}
