package client

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"
)

func TestListPages(t *testing.T) {
	var requests atomic.Int64
	pages := map[string]string{ // by cursor
		"":  `{"items":[1,2],"next":"a"}`,
		"a": `{"items":[],"next":"b"}`,
		"b": `{"items":[3],"since":"2027-01-01T00:00:00Z"}`,
	}
	c := newClient(t, Config{Addresses: []string{startNode(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		respond(http.StatusOK, pages[r.FormValue("after")])(w, r)
	})}})
	for range List[int](t.Context(), c, nil, "orders") {
		break
	}
	if requests.Load() != 1 {
		t.Errorf("the first item took %d requests; want 1", requests.Load())
	}
	for from, wantsError := range map[string]bool{"2026-12-31T00:00:00Z": true, "2027-01-01T00:00:00Z": false} {
		query := url.Values{"from": {from}}
		var items []int
		var last error
		for item, err := range List[int](t.Context(), c, query, "orders") {
			if last = err; err == nil {
				items = append(items, item)
			}
		}
		_, isIncomplete := errors.AsType[*IncompleteError](last)
		if !slices.Equal(items, []int{1, 2, 3}) || isIncomplete != wantsError || query.Has("after") {
			t.Errorf("list with %v = %v, %v; want 3 items, an unchanged query, and incomplete = %t",
				query, items, last, wantsError)
		}
	}
}
