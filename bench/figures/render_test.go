package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// anyRun has the figures of every kind of run. Q stands for quantiles, and G for gaps.
var anyRun = strings.NewReplacer(
	"Q", `{"p50":420,"p90":700,"p99":2500,"p99_9":4700}`,
	"G", `{"median":99000,"max":1140000}`,
).Replace(`{"events":1,"cpu_seconds":8.3,"achieved_per_second":1591,"latency_us":Q,"fdatasync_us":Q,
	"stalls":{"longest_us":13000},"orders_per_cpu_second":42249,"p50_ms":7.5,"p99_ms":22,
	"failover":{"visible_us":G,"replicated_us":G,"caught_up_us":G},
	"chain":{"small":{"with_lookups_us":Q},"large":{"with_lookups_us":Q,"without_lookups_us":Q,"cpu_per_order_us":1040}},
	"sizing":{"three_nodes":{"phases":[{"what":"customer","cpu_us_by_node":[100,110,110]}]},
		"six_nodes":{"phases":[{"what":"tag","cpu_us_by_node":[1]},{"what":"customer","cpu_us_by_node":[600,700]}]}},
	"identity_precision":0.982,"identity_recall":0.697,"purchases_in_right_profile":0.995,"true_exit_alerts":0.863,
	"thefts_alerted_in_time":0.907,"exact_skus":0.993,"right_visits":1,"offer_gain":0.921}`)

// prepareRender copies the real pages to a new root, and stores a result of each measurement. The last result passes
// through change.
func prepareRender(t *testing.T, isSmoke bool, change func(*result)) (root string, results store) {
	t.Helper()
	root, results = t.TempDir(), store{dir: t.TempDir(), isSmoke: isSmoke}
	for _, page := range pages {
		path := filepath.Join(root, page)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		writeFile(t, path, readFile(t, filepath.Join("../..", page)))
	}
	for i, planned := range plan {
		m := results.adapt(planned)
		r := &result{Origin: someOrigin, Rounds: m.rounds, Commands: m.commands, Runs: map[string][]json.RawMessage{}}
		for _, side := range []string{current, baseline, defaultBudget, "streams", "flink"} {
			r.Runs[side] = []json.RawMessage{json.RawMessage(anyRun)}
		}
		if i == len(plan)-1 {
			change(r)
		}
		text, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, results.pathOf(m.name), string(text))
	}
	return root, results
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func readPages(t *testing.T, root string) (text string) {
	t.Helper()
	for _, page := range pages {
		text += readFile(t, filepath.Join(root, page))
	}
	return text
}

func TestRenderFillsTheRealPages(t *testing.T) {
	root, results := prepareRender(t, false, func(r *result) { r.Origin.Commit = "a later commit of docs" })
	before := readPages(t, root)
	if err := renderPages(io.Discard, root, results); err != nil {
		t.Fatal(err)
	}
	after := readPages(t, root)
	for _, want := range []string{
		"\n| At 5,000 orders/s with customers | 7.5 / 22 ms | 7.5 / 22 ms | 7.5 / 22 ms |\n",
		"\n| CPU time of a new customer in four groups | 1 | 1.3 ms | 1.3 ms | 1.00 (1.00–1.00) |\n",
		"\n| | Killed node's catch-up | 0.099 s | 1.1 s |\n",
		"\n| [Offers](#offers) | Gain after 30,000 triggers | 92.1 % |\n\n<!-- end -->",
		"<!-- figures: basket-rate -->1,590<!-- end -->",
		"the median is under a millisecond, but the p99 is not",
	} {
		if !strings.Contains(after, want) {
			t.Errorf("the pages lack %q", want)
		}
	}
	if markedSection.ReplaceAllString(before, "$1") != markedSection.ReplaceAllString(after, "$1") {
		t.Error("text outside the markers has changed")
	}
	if err := renderPages(io.Discard, root, results); err != nil || readPages(t, root) != after {
		t.Errorf("second renderPages() = %v; want the same pages", err)
	}
}

func TestRenderRejectsUnfitResults(t *testing.T) {
	for _, c := range []struct {
		change func(*result)
		want   string
	}{
		{func(r *result) { r.Origin.Sources = "s2" }, "different commits or machines"},
		{func(r *result) { r.Origin.Machine.CPU = "6502" }, "different commits or machines"},
		{func(r *result) { r.Commands = nil }, "quality: not measured"},
		{func(r *result) { r.Runs[current][0] = json.RawMessage(`{}`) }, "has no figure"},
	} {
		root, results := prepareRender(t, false, c.change)
		err := renderPages(io.Discard, root, results)
		if err == nil || !strings.Contains(err.Error(), c.want) || readPages(t, root) != readPages(t, "../..") {
			t.Errorf("renderPages() = %v; want %q, and unchanged pages", err, c.want)
		}
	}
}

func TestSmokeRunOnlyPrints(t *testing.T) {
	root, results := prepareRender(t, true, func(*result) {})
	var out strings.Builder
	err := renderPages(&out, root, results)
	if err != nil || !strings.Contains(out.String(), "7.5 / 22 ms") || readPages(t, root) != readPages(t, "../..") {
		t.Errorf("renderPages() = %v, and printed %q; want the sections, and unchanged pages", err, &out)
	}
}

func TestRenderRejectsWrongMarkers(t *testing.T) {
	for _, c := range []struct{ old, replacement, want string }{
		{endMarker, "", "lacks its"},
		{"figures: headlines", "figures: unknown", "has no section unknown"},
		{"<!-- figures: headlines -->", "", "headlines 0 times"},
	} {
		root, results := prepareRender(t, false, func(*result) {})
		readme := filepath.Join(root, "README.md")
		writeFile(t, readme, strings.Replace(readFile(t, readme), c.old, c.replacement, 1))
		if err := renderPages(io.Discard, root, results); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("renderPages() without %q = %v; want %q", c.old, err, c.want)
		}
	}
}
