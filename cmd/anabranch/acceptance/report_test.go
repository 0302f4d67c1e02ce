package acceptance

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Each report equals a batch count over the input: in total, by each dimension, by all at once, and with each filter.
func TestReportsEqualBatchCount(t *testing.T) {
	tier.Require(t, tier.Full)
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) {
			t.Parallel()
			l := startReportLoad(t, groups)
			l.openShop()
			for round := range reportRounds {
				l.playRound(round)
			}
			k := newReconciler(t, l.dev, l.sent, groups)
			delete(k.measures, "lift") // its figures are no sums; see TestLiftCountsEveryCustomer
			for _, name := range []string{"campaigns", "service", "guided-sales", "worth", "segment-sales",
				"offers", "offer-groups", "reviews"} {
				delete(k.measures, name) // they need loads of their own; see connectors/report
			}
			for _, name := range []string{"trade", "fulfilment", "fulfilment-by-fulfiller"} {
				delete(k.measures, name) // they need orders that fail and split; see TestTradeEqualsBatchCount in connectors/report
			}
			for name, m := range k.measures {
				finest := k.compare(name, url.Values{"by": m.Dimensions})
				for i, column := range finest.Columns {
					row := slices.IndexFunc(finest.Rows, func(cells []any) bool { return !slices.Contains([]any{"", 0.0, "0.00", nil}, cells[i]) })
					switch {
					case row < 0 && (name != "empty-searches" || i > 2): // the web shop has no tier and no format
						t.Errorf("%s: the load leaves %s empty", name, column.Name)
					case row >= 0 && i < len(m.Dimensions):
						k.compare(name, url.Values{"by": {column.Name}})
						k.compare(name, url.Values{column.Name: {finest.Rows[row][i].(string)}})
					}
				}
				if k.compare(name, url.Values{"by": {"total"}}); slices.Contains(m.Dimensions, "day") {
					k.compare(name, url.Values{"from": {"2025-01-20"}, "to": {"2025-02-03"}})
				}
			}
			k.checkCSV()
		})
	}
}

// Of 100 till sales, 10 have a loyalty number, and the payment tokens of 60 others are linked later.
func TestReportOfAnonymousSales(t *testing.T) {
	t.Parallel()
	l := startReportLoad(t, 1)
	expect := func(code int, want string, args ...string) {
		t.Helper()
		if got, out := l.dev.RunCommand(append([]string{"report"}, args...)...); got != code || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("report %v = %d: %s; want %d and %q", args, got, out, code, want)
		}
	}
	for person := range 100 {
		who := jsonObject{"payment_token": fmt.Sprint("person-", person)}
		if person < 10 {
			who["customer"] = identify(person, "loyalty")
		}
		l.sell(jsonObject{"location": "north", "channel": "own_store"}, who)
	}
	l.endRound()
	expect(0, "north 100 90 90 90.0% 90.0%", "anonymous-orders")
	for person := range 60 {
		l.link(10+person, "payment_token", "loyalty")
	}
	l.endRound()
	expect(0, "north 100 90 30 90.0% 30.0% (all) 100 90 30 90.0% 30.0% As of group 0 at index", "anonymous-orders")
	publishPolicy(t, l.dev, "reports", jsonObject{"count_sales": false})
	expect(0, "Warning: The feature sales-reports is switched off", "sales-by-origin")
	expect(2, `no dimension "brand"; it has place, city_tier,`, "anonymous-orders", "--by", "brand")
	expect(2, `no segment "vip"`, "customers", "--where", "segment=vip")
	expect(2, "want DIMENSION=VALUE", "customers", "--where", "plaec=north")
}

// checkInvoiceReports compares the reports that the invoices can fill with a batch count.
func checkInvoiceReports(t *testing.T, d *process.Dev, path string) {
	script, err := replay.UCI(path, replay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var sent [][]byte
	for _, e := range script.Events {
		if e.Topic != "stock" { // all places have every SKU, so the input does not say which of them ships
			sent = append(sent, e.Value)
		}
	}
	k := newReconciler(t, d, sent, 1)
	for _, question := range []string{
		"anonymous-orders?by=place&by=day", "sales-by-origin?by=place&by=day", "sales-by-fulfiller?by=origin&by=day", "returns?by=sku&by=day",
		"customers?by=day", "repurchase?by=cohort&by=day", "stages?by=cohort&stage=purchased", "stages?by=cohort&stage=loyal",
	} {
		u, err := url.Parse(question)
		if err != nil {
			t.Fatal(err)
		}
		if len(k.compare(u.Path, u.Query()).Rows) == 0 {
			t.Errorf("%s has no rows", question)
		}
	}
	left := batchFigures{}
	for _, flow := range k.ask("stage-flow", url.Values{"by": {"from_stage,to_stage"}}).Rows {
		left[flow[0].(string)] -= flow[2].(float64)
		left[flow[1].(string)] += flow[2].(float64)
	}
	for _, row := range k.ask("stages", url.Values{}).Rows {
		if stage := row[0].(string); stage != "none" && left[stage] != row[1] {
			t.Errorf("the flows leave %v customers %s; want %v", left[stage], stage, row[1])
		}
	}
}

// reconciler compares the reports of a node with a [batchCount].
type reconciler struct {
	*apis
	dev      *process.Dev
	spec     *spec
	route    *operation
	batch    *batchCount
	groups   int
	measures map[string]reportMeasure
}

type reportMeasure struct {
	Name       string
	Dimensions []string
	Always     []string `json:"always_by"`
}

type reportAnswer struct {
	Run              string
	Question         struct{ By []string }
	Columns          []struct{ Name, Type string }
	Rows             [][]any
	Positions        []struct{ Index uint64 }
	Limits, Warnings []string
}

func newReconciler(t *testing.T, d *process.Dev, sent [][]byte, groups int) *reconciler {
	k := &reconciler{apis: &apis{t: t, base: []string{"http://" + d.HTTP}, http: &http.Client{Timeout: process.Timeout}},
		dev: d, batch: countBatch(t, sent), groups: groups, measures: map[string]reportMeasure{}}
	k.spec = readSpec(t, k.call(0, &request{method: "GET", url: "/openapi.json"}).body)
	all := k.spec.operations(t)
	k.route = all[slices.IndexFunc(all, func(op *operation) bool { return op.OperationID == "get-report" })]
	var list struct{ Measures []reportMeasure }
	if err := d.Get("/v1/reports", &list); err != nil || len(list.Measures) == 0 {
		t.Fatalf("list of measures = %v, %v", list, err)
	}
	for _, m := range list.Measures {
		k.measures[m.Name] = m
	}
	return k
}

func (k *reconciler) ask(measure string, query url.Values) (got reportAnswer) {
	for query = maps.Clone(query); got.Columns == nil; query.Set("run", got.Run) {
		r := &request{method: "GET", url: "/v1/reports/" + measure + "?" + query.Encode()}
		a := k.call(0, r)
		if faults := k.spec.judge(k.route, a); json.Unmarshal(a.body, &got) != nil || a.status > http.StatusAccepted || faults != nil {
			k.t.Fatalf("%s = %d: %s %v", r, a.status, cut(string(a.body), 400), faults)
		}
	}
	if len(got.Positions) != k.groups || got.Positions[k.groups-1].Index == 0 || len(got.Limits) == 0 || len(got.Warnings) > 0 && measure != "conversion" { // few of the buyers have a phone
		k.t.Errorf("%s: positions %v, limits %q, warnings %q", measure, got.Positions, got.Limits, got.Warnings)
	}
	return got
}

// groupFacts sums the facts that pass a query's filters, as if they lacked some dimensions.
func groupFacts(facts []batchFact, query url.Values, by, without []string) map[string]batchFigures {
	sums := map[string]batchFigures{}
	for _, f := range facts {
		passes := !query.Has("from") || query.Get("from") <= f.labels["day"] && f.labels["day"] <= query.Get("to")
		for name := range query {
			passes = passes && (f.labels[name] == query.Get(name) || slices.Contains(append([]string{"by", "from", "to"}, without...), name))
		}
		if key := joinLabels(f.labels, by, without); passes {
			if sums[key] == nil {
				sums[key] = batchFigures{}
			}
			for name, n := range f.figures {
				sums[key][name] += n
			}
		}
	}
	return sums
}

func joinLabels(labels batchLabels, by, without []string) (key string) {
	for _, name := range by {
		if !slices.Contains(without, name) {
			key += labels[name] + "|"
		}
	}
	return key
}

func (k *reconciler) compare(measure string, query url.Values) reportAnswer {
	got, m := k.ask(measure, query), k.measures[measure]
	by, facts, bases := got.Question.By, k.batch.facts[measure], []batchFact(nil)
	if uses := func(name string) bool { return query.Has(name) || slices.Contains(by, name) }; slices.Contains(m.Dimensions, "segment") {
		facts, bases = k.batch.listCustomers(measure, uses("brand"), uses("segment"))
	} else if slices.Contains(m.Dimensions, "currency") && !slices.Contains(by, "currency") {
		k.t.Errorf("%s %v adds up currencies", measure, query)
	}
	want, base := groupFacts(facts, query, by, nil), groupFacts(bases, query, by, m.Always)
	var faults []string
	for _, cells := range got.Rows {
		labels := batchLabels{}
		for i, name := range by {
			labels[name] = cells[i].(string)
		}
		key := joinLabels(labels, by, nil)
		figures := deriveFigures(want[key], base[joinLabels(labels, by, m.Always)]["customers"])
		for i := len(by); i < len(cells); i++ {
			if c := got.Columns[i]; !isSameFigure(c.Type, cells[i], figures[c.Name]) {
				faults = append(faults, fmt.Sprintf("%s %s = %v; want %v", key, c.Name, cells[i], figures[c.Name]))
			}
		}
		delete(want, key)
	}
	for key, figures := range want {
		if slices.ContainsFunc(slices.Collect(maps.Values(figures)), func(n float64) bool { return math.Abs(n) > 1e-9 }) {
			faults = append(faults, fmt.Sprintf("%s is missing; want %v", key, figures))
		}
	}
	if faults != nil {
		k.t.Errorf("%s %v: %d faults, such as %s", measure, query, len(faults), faults[0])
	}
	return got
}

func deriveFigures(n batchFigures, base float64) batchFigures {
	all := batchFigures{
		"share_at_order": n["anonymous_at_order"] / n["orders"], "share_now": n["anonymous_now"] / n["orders"],
		"conversion":   (n["orders"] + n["buyers"]) / (n["visits"] + n["customers"]), // a measure has only one of these pairs
		"revisit_rate": n["repeat_visitors"] / n["visitors"], "repurchase_rate": n["repeat_buyers"] / n["buyers"],
		"share": n["customers"] / base, "penetration": n["buyers"] / base, "all_buyers": base,
		"service": n["service_sum"] / n["places"], "execution": n["execution_sum"] / n["stores"],
	}
	maps.Copy(all, n)
	return all
}

// isSameFigure allows for the rounding to six places. A score is rounded each day.
func isSameFigure(columnType string, cell any, want float64) bool {
	got, err := strconv.ParseFloat(fmt.Sprint(cell), 64)
	return cell == nil && math.IsNaN(want) || err == nil && math.Abs(got-want) <= map[string]float64{"money": 5e-7, "share": 6e-7, "score": 2e-5}[columnType]
}

// checkCSV wants a search for a formula to stay text, from the API and from the command.
func (k *reconciler) checkCSV() {
	served := k.call(0, &request{method: "GET", url: "/v1/reports/empty-searches?format=csv&run=" + k.ask("empty-searches", url.Values{}).Run})
	_, printed := k.dev.RunCommand("report", "empty-searches", "-o", "csv")
	for _, text := range []string{string(served.body), printed[max(0, strings.Index(printed, "term,")):]} { // progress may come first
		rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
		if err != nil || len(rows) != 3 || rows[1][0] != "'"+formulaTerm || strings.Count(rows[1][2], " at index ") != k.groups || !strings.Contains(rows[1][2], "92 days") {
			k.t.Errorf("CSV = %q, %v; want the formula as text, the positions and the limits", text, err)
		}
	}
}
