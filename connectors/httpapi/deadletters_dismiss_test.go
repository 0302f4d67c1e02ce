package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

func (c *letterCluster) DismissLetter(_ context.Context, id string) (connectors.Reply, error) {
	i := slices.IndexFunc(c.letters, func(d operators.DeadLetter) bool { return d.ID == id })
	switch {
	case i < 0:
		return connectors.Reply{}, connectors.ErrNotFound
	case c.letters[i].Key == "is refused":
		return connectors.Reply{Outcome: core.OutcomeRefused, Code: core.CodeErasureUnfinished, Detail: "redrive it"}, nil
	}
	c.letters = slices.Delete(c.letters, i, i+1)
	return connectors.Reply{Outcome: core.OutcomeApplied}, nil
}

func TestDismissOneLetter(t *testing.T) {
	c := &letterCluster{fake: running()}
	c.addLetter("late", "")
	c.addLetter("late", "is refused")
	h := newHandler(t, c.fake, func(cfg *httpapi.Config) { cfg.Cluster = c })
	for id, want := range map[string]string{
		c.letters[0].ID: `{"outcome":"dismissed"}`,
		c.letters[1].ID: `{"outcome":"refused","code":"erasure_unfinished","detail":"redrive it"}`,
	} {
		w := call(t, h, "POST", "/v1/dead-letters/"+id+"/dismiss", "")
		if w.Code != 200 || strings.TrimSpace(w.Body.String()) != want {
			t.Errorf("dismiss %s = %d: %s; want %s", id, w.Code, w.Body, want)
		}
	}
	w := call(t, h, "POST", "/v1/dead-letters/other/dismiss", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
	w = call(t, newHandler(t, running(), nil), "POST", "/v1/dead-letters/other/dismiss", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 409, "refused")
}

func TestDismissAllKeepsOtherAndLaterLetters(t *testing.T) {
	c := &letterCluster{fake: running()}
	for _, fate := range []string{"", "is refused", "", "", ""} {
		c.addLetter("late", fate)
	}
	c.addLetter("other", "")
	h := newHandler(t, c.fake, func(cfg *httpapi.Config) { cfg.Cluster = c })
	if w := call(t, h, "POST", "/v1/dead-letters/dismiss", `{}`); w.Code != 422 || len(c.letters) != 6 {
		t.Errorf("dismiss without a code = %d: %s; want 422", w.Code, w.Body)
	}
	counts, after, later := map[string]int{}, "", 0
	for ; later < 20 && (later == 0 || after != ""); later++ {
		var page struct {
			Outcomes []struct {
				Outcome string
				Count   int
			}
			Next string
		}
		w := call(t, h, "POST", "/v1/dead-letters/dismiss", fmt.Sprintf(`{"code":"late","limit":2,"after":%q}`, after))
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || w.Code != 200 {
			t.Fatalf("dismiss = %d: %s", w.Code, w.Body)
		}
		for _, o := range page.Outcomes {
			counts[o.Outcome] += o.Count
		}
		after = page.Next
		c.addLetter("late", "")
	}
	if after != "" || counts["dismissed"] != 4 || counts["refused"] != 1 || len(c.letters) != 2+later {
		t.Errorf("outcomes %v, %d letters left; want 4 dismissed, 1 refused and %d left", counts, len(c.letters), 2+later)
	}
}
