package retailcmd

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
)

func marshalAnswer(t *testing.T, answer state.Visitable) string {
	t.Helper()
	doc, err := wire.MarshalJSON(answer)
	if err != nil {
		t.Error(err)
	}
	return string(doc)
}

// checkOutput compares a command's output word by word.
func checkOutput(t *testing.T, want string, args ...string) {
	t.Helper()
	code, out, errs := run(t, args...)
	if code != ui.ExitOK || !slices.Equal(strings.Fields(out), strings.Fields(want)) {
		t.Errorf("%v = %d:\n%s%swant\n%s", args, code, out, errs, want)
	}
}

func TestGetShelfJoinsPages(t *testing.T) {
	misplaced := []event.Difference{{Zone: "window", Kind: event.DifferenceMisplaced, SKU: "mug", Units: 1, Home: "wall"}}
	pages := map[string]shelf.Page{ // by differences, zone and after
		"//": {Items: []event.ShelfItem{{SKU: "lamp"}}, Next: "0a"},
		"//0a": {Items: []event.ShelfItem{{SKU: "mug", Observed: true, Book: 6, Seen: 5, Since: -1,
			Zones: []event.ZoneTags{{Zone: "wall", Tags: 4}, {Zone: "window", Tags: 1}}}}},
		"true//":       {Differences: []event.Difference{{Zone: "wall", Kind: event.DifferenceMissing, SKU: "mug", Units: 2, Expected: 6, Found: 4, Lasting: true}}, Next: "0b"},
		"true//0b":     {Differences: misplaced},
		"true/window/": {Differences: misplaced},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := pages[r.FormValue("differences")+"/"+r.FormValue("zone")+"/"+r.FormValue("after")]
		page.TotalItems, page.TotalDifferences = 2, 2
		w.Header().Set("Content-Type", "application/json")
		ui.Printf(w, "%s", marshalAnswer(t, &shelf.ShelfAnswer{Location: "S1", Page: page}))
	}))
	defer server.Close()
	checkOutput(t, `shelf S1  2 items, 2 differences
		SKU   BOOK  SEEN  ZONES             COUNTED
		lamp     -     -
		mug      6     4  wall 4, window 1; 1 left since
		ZONE    SKU  DIFFERENCE                      ALERTED
		wall    mug  2 missing: 6 expected, 4 found  yes
		window  mug  1 misplaced: take to wall`, "get", "shelf", "S1", "--addr", server.URL)
	checkOutput(t, `shelf S1  2 items, 2 differences
		ZONE    SKU  DIFFERENCE  ALERTED
		window  mug  1 misplaced: take to wall`, "get", "shelf", "S1", "--zone", "window", "--addr", server.URL)
}

func TestGetCountHasTotalsOnlyWhenDone(t *testing.T) {
	for status, want := range map[string]string{
		shelf.StatusOpen: "count C1 open at S1: wall 9 tags; 1 tag outside its zones",
		shelf.StatusDone: "count C1 done at S1: wall 9 tags, 0 items, 0 differences; 1 tag outside its zones",
	} {
		doc := marshalAnswer(t, &shelf.CountAnswer{Count: shelf.Count{Session: "C1", Status: status, Location: "S1", Zones: []string{"wall"}, Tags: 9, Outside: 1}})
		checkOutput(t, want, "get", "count", "C1", "--addr", clitest.ServeAnswer(t, http.StatusOK, doc, nil))
	}
}

func TestGetCountShowsEvidence(t *testing.T) {
	for want, count := range map[string]shelf.Count{
		"done at S1 9 tags, 0 items, 0 differences; read rate 95.0 %": {Status: shelf.StatusDone, ReadRate: 95 * state.One / 100},
		"done at S1 9 tags, 0 items, 0 differences incomplete: did not cover back, wall; the missed tags of 7 SKUs are not written off": {
			Status: shelf.StatusDone, IsIncomplete: true, Uncovered: []string{"back", "wall"}, Unjudged: 7},
		"done at S1 9 tags, 0 items, 0 differences incomplete: a part of the scope was skipped, or an upload was lost": {
			Status: shelf.StatusDone, IsIncomplete: true},
		"abandoned at S1 9 tags incomplete: nothing was compared, and stock is unchanged": {
			Status: shelf.StatusAbandoned, IsIncomplete: true},
	} {
		count.Session, count.Location, count.Tags = "C1", "S1", 9
		server := clitest.ServeAnswer(t, http.StatusOK, marshalAnswer(t, &shelf.CountAnswer{Count: count}), nil)
		checkOutput(t, "count C1 "+want, "get", "count", "C1", "--addr", server)
	}
}

func TestShelfShowsUnconfirmedUnits(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page := shelf.Page{TotalItems: 1, TotalDifferences: 1}
		if r.FormValue("differences") == "true" {
			page.Differences = []event.Difference{
				{Zone: "wall", Kind: event.DifferenceMissing, SKU: "mug", Units: 2, Expected: 6, Found: 4, Unconfirmed: 1}}
		} else {
			page.Items = []event.ShelfItem{
				{SKU: "mug", Observed: true, Book: 6, Seen: 5, Unconfirmed: 1,
					Zones: []event.ZoneTags{{Tags: 1}, {Zone: "wall", Tags: 4}}}}
		}
		w.Header().Set("Content-Type", "application/json")
		ui.Printf(w, "%s", marshalAnswer(t, &shelf.ShelfAnswer{Location: "S1", Page: page}))
	}))
	defer server.Close()
	checkOutput(t, `shelf S1  1 item, 1 difference
		SKU  BOOK  SEEN  ZONES  COUNTED
		mug     6     5  (no zone) 1, wall 4; includes 1 unconfirmed, still promised
		ZONE  SKU  DIFFERENCE  ALERTED
		wall  mug  2 missing: 6 expected, 4 found; 1 unconfirmed, still promised`, "get", "shelf", "S1", "--addr", server.URL)
}

func TestDescribeUnpaidUnits(t *testing.T) {
	for want, d := range map[string]event.Difference{
		"1 left through an exit unpaid":                                   {Units: 1, Expected: 54, Found: 53, Unpaid: 1},
		"2 left through an exit unpaid, from pool floor":                  {Units: 2, Expected: 54, Found: 52, Unpaid: 2, Pool: "floor"},
		"3 missing: 54 expected, 51 found; 1 left through an exit unpaid": {Units: 3, Expected: 54, Found: 51, Unpaid: 1},
	} {
		d.Kind = event.DifferenceMissing
		if got := describeDifference(&d); got != want {
			t.Errorf("describeDifference(%+v) = %q; want %q", d, got, want)
		}
	}
}

func TestGetTag(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 6, 1, 12, 0, 0, 0, time.Local))
	for want, status := range map[string]rfid.TagStatus{
		"E2 mug never seen": {EPC: "E2", SKU: "mug"},
		"E2 mug S1 wall present since 2026-06-01 12:00:00":       {EPC: "E2", SKU: "mug", Location: "S1", Zone: "wall", Present: true, Time: noon},
		"E2 GTIN 42 S1 door sold, last seen 2026-06-01 12:00:00": {EPC: "E2", GTIN: "42", Location: "S1", Zone: "door", Sold: true, Time: noon},
	} {
		server := clitest.ServeAnswer(t, http.StatusOK, marshalAnswer(t, &status), nil)
		checkOutput(t, "TAG SKU LOCATION ZONE STATUS "+want, "get", "tag", "e2", "--addr", server)
	}
}
