package httpapi_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// letterCluster keeps dead letters as a cluster does. A letter's key says what comes of its redrive.
type letterCluster struct {
	*fake
	letters  []operators.DeadLetter
	made     int
	now      state.Time
	tick     state.Time // from one letter to the next; 0 under the replay clock
	redriven map[string]int
}

func (c *letterCluster) addLetter(code, fate string) {
	c.made++
	c.now += c.tick
	c.letters = append(c.letters, operators.DeadLetter{ID: fmt.Sprintf("dl-%04x-%012x", c.made%3, c.made), Code: code, Key: fate, LogTime: c.now})
}

func (c *letterCluster) DeadLetters(_ context.Context, f connectors.DeadLetterFilter) ([]operators.DeadLetter, error) {
	compare := func(a, b operators.DeadLetter) int {
		return cmp.Or(cmp.Compare(a.LogTime, b.LogTime), cmp.Compare(a.ID, b.ID))
	}
	id, at, _ := connectors.ParseDeadLetterCursor(f.After)
	list := slices.DeleteFunc(slices.Clone(c.letters), func(d operators.DeadLetter) bool {
		return d.Code != f.Code || compare(d, operators.DeadLetter{ID: id, LogTime: at}) <= 0
	})
	slices.SortFunc(list, compare)
	return list[:min(len(list), f.Limit)], nil
}

func (c *letterCluster) Redrive(_ context.Context, id string) (connectors.Reply, error) {
	c.redriven[id]++
	i := slices.IndexFunc(c.letters, func(d operators.DeadLetter) bool { return d.ID == id })
	letter := c.letters[i]
	switch letter.Key {
	case "is refused":
		return connectors.Reply{Outcome: core.OutcomeRefused, Code: "record_gone"}, nil
	case "is unreadable":
		return connectors.Reply{}, connectors.ErrUnavailable
	case "times out":
		return connectors.Reply{}, context.DeadlineExceeded
	}
	c.letters = slices.Delete(c.letters, i, i+1)
	if letter.Key == "fails again" {
		c.addLetter(letter.Code, letter.Key)
		return connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: letter.Code}, nil
	}
	return connectors.Reply{Outcome: core.OutcomeApplied}, nil
}

// redriveAll follows a run to its end, and counts by outcome and code.
func redriveAll(t *testing.T, h http.Handler, limit int) (counts map[string]int, total int) {
	t.Helper()
	counts, after := map[string]int{}, ""
	for range 100 {
		var page struct {
			Outcomes []struct {
				Outcome, Code string
				Count         int
			}
			Total    int
			Complete bool
			Next     string
		}
		w := call(t, h, "POST", "/v1/dead-letters/redrive", fmt.Sprintf(`{"code":"late","limit":%d,"after":%q}`, limit, after))
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil || w.Code != 200 || !page.Complete {
			t.Fatalf("redrive = %d: %s", w.Code, w.Body)
		}
		for _, o := range page.Outcomes {
			counts[strings.TrimSpace(o.Outcome+" "+o.Code)] += o.Count
		}
		if after = page.Next; after == "" {
			return counts, page.Total
		}
	}
	t.Fatal("the run does not end")
	return nil, 0
}

func TestRedriveTriesEachLetterOnce(t *testing.T) {
	for _, tick := range []state.Time{0, 1} {
		for _, limit := range []int{1, 4, 1000} {
			c := &letterCluster{fake: running(), now: state.Day, tick: tick, redriven: map[string]int{}}
			for range 4 {
				for _, fate := range []string{"fails again", "is applied", "is refused", "is unreadable", "times out"} {
					c.addLetter("late", fate)
				}
			}
			c.addLetter("other", "is applied")
			counts, total := redriveAll(t, newHandler(t, c.fake, func(cfg *httpapi.Config) { cfg.Cluster = c }), limit)
			want := map[string]int{"applied": 4, "dead_letter late": 4, "refused record_gone": 4, "refused unavailable": 4, "unknown": 4}
			if !maps.Equal(counts, want) || total != 20 || len(c.redriven) != 20 {
				t.Errorf("tick %d, limit %d: %v of %d, %d ids; want %v of 20", tick, limit, counts, total, len(c.redriven), want)
			}
		}
	}
}

func TestRedriveRefusals(t *testing.T) {
	h := newHandler(t, running(), addTokens)
	for _, tt := range []struct {
		token, body string
		status      int
	}{
		{"operate", `{"code":"late"}`, 200},
		{"operate", `{}`, 422},
		{"operate", `{"code":""}`, 422},
		{"operate", `{"code":"late","limit":1001}`, 422},
		{"operate", `{"code":"late","after":"dl-0001"}`, 422},
		{"operate@here", `{"code":"late"}`, 403},
		{"orders", `{"code":"late"}`, 403},
	} {
		if w := callAs(t, h, tt.token, "POST /v1/dead-letters/redrive", tt.body); w.Code != tt.status {
			t.Errorf("redrive %s as %s = %d: %s; want %d", tt.body, tt.token, w.Code, w.Body, tt.status)
		}
	}
}
