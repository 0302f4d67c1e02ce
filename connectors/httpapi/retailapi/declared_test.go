package retailapi_test

import (
	"net/http"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
)

func TestShelfAndCountPages(t *testing.T) {
	var asked string
	var question shelf.Question
	h := newHandler(t, &fake{OnAsk: func(stage, _, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		asked, question = stage+" "+key, *q.(*shelf.Question)
		return &shelf.ShelfAnswer{}, 1, nil
	}}, nil)
	for _, c := range []struct {
		path, asked string
		want        shelf.Question
	}{
		{"/v1/shelves/S1", "shelf S1", shelf.Question{Limit: shelf.DefaultLimit}},
		{"/v1/shelves/S1?zone=wall&after=6162&limit=1000", "shelf S1", shelf.Question{Differences: true, Zone: "wall", After: "6162", Limit: shelf.MaxLimit}},
		{"/v1/counts/C%2F1?differences=true&limit=5", "count C/1", shelf.Question{Differences: true, Limit: 5}},
	} {
		if w := call(t, h, "GET", c.path, ""); w.Code != http.StatusOK || asked != c.asked || question != c.want {
			t.Errorf("%s = %d, asked %s %+v; want %s %+v", c.path, w.Code, asked, question, c.asked, c.want)
		}
	}
	for _, query := range []string{"after=mug", "after=616", "limit=1001"} {
		if w := call(t, h, "GET", "/v1/shelves/S1?"+query, ""); w.Code != http.StatusUnprocessableEntity {
			t.Errorf("%s = %d: %s; want it refused", query, w.Code, w.Body)
		}
	}
}
