package report

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/contacts"
	creditfeature "anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/proposals"
)

// marketingShop is a shop with campaigns and customer service. It decodes its events as a node does, and delivers
// the messages between its groups in a random order.
type marketingShop struct {
	*shop
	decoder *wire.Decoder
	lanes   *rand.Rand
	records []*operators.Record
	ids     int
	source  string // of the next events

	broadcasts map[string]map[string]state.Visitable // by table and row
}

// eastZone is the offset of the location "east".
const eastZone = 8 * state.Hour

func openMarketingShop(t *testing.T, groups int) *marketingShop {
	return openMarketingShopAt(t, feature.Newest, groups)
}

func openMarketingShopAt(t *testing.T, level uint64, groups int) *marketingShop {
	plan := storytest.BuildPlan(t, &creditfeature.Feature{}, &contacts.Feature{}, &proposals.Feature{})
	rig, err := operatortest.NewRigAt(level, groups, plan, 20_000*state.Day)
	check(t, err)
	m := &marketingShop{shop: &shop{rig, t, plan}, decoder: wire.NewKeylessDecoder(), lanes: rand.New(rand.NewPCG(1, 2)), source: "test",
		broadcasts: map[string]map[string]state.Visitable{"policies": {}, "products": {}}}
	m.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Errorf("dead letter %s of %s at %s: %v", d.Code, d.Type, d.Stage, d.Fields)
		}
		m.records = append(m.records, r)
	}
	m.Slow(true)
	m.apply("location", `"location":"east","kind":"store","timezone":"Asia/Shanghai","takes_returns":true,"lat":31,"lon":121`)
	return m
}

func (m *marketingShop) setDefaultZone(zone string) {
	m.t.Helper()
	_, err := m.Tell("policy.published", newZonePolicy(zone), operatortest.Envelope{})
	check(m.t, err)
	m.pass(0)
}

// post applies an event, of which messages to other groups may stay on their way.
func (m *marketingShop) post(id string, at state.Time, kind, fields string) {
	m.t.Helper()
	e := m.decoder.Unmarshal(kind, fmt.Appendf(nil, `{"id":%q,"source":%q,"time":%q,%s}`, id, m.source, at.String(), fields))
	if e.Reject != nil {
		m.t.Fatalf("%s %s: %+v", kind, fields, e.Reject)
	}
	switch p := e.Payload.Value.(type) {
	case *event.PolicyPublished:
		m.broadcasts["policies"][p.Name] = &event.Policy{Name: p.Name, Credit: p.Credit, Service: p.Service}
	case *event.Product:
		m.broadcasts["products"][p.SKU] = p
	}
	_, err := m.Tell(kind, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: id, Time: at})
	check(m.t, err)
}

// applyAt applies an event with all that follows from it, and lets a second pass.
func (m *marketingShop) applyAt(at state.Time, kind, fields string, args ...any) {
	m.t.Helper()
	m.ids++
	m.post(fmt.Sprint("applied-", m.ids), at, kind, fmt.Sprintf(fields, args...))
	m.pass(state.Second)
}

func (m *marketingShop) apply(kind, fields string, args ...any) {
	m.t.Helper()
	m.applyAt(m.Now(), kind, fields, args...)
}

// sendAs gives the next events the source that a brand's token would.
func (m *marketingShop) sendAs(brand string) { m.source = brand + ":test" }

// pass delivers what is on its way, and moves the clock.
func (m *marketingShop) pass(d state.Time) {
	m.t.Helper()
	for delivered := true; delivered; {
		var err error
		_, delivered, err = m.Deliver(m.lanes.IntN)
		check(m.t, err)
	}
	m.Slow(false)
	_, err := m.Step(d)
	check(m.t, err)
	m.Slow(true)
}

func (m *marketingShop) ask(q Question) *Answer {
	m.t.Helper()
	view := mallView{m.copyStages("campaign_sums", "service_sums", "account"), m.broadcasts}
	a, err := Compute(m.t.Context(), Source{m.plan, view}, q, nil)
	check(m.t, err)
	return a
}

func (m *marketingShop) expectRows(q Question, want string) {
	m.t.Helper()
	if got := fmt.Sprint(m.ask(q).Rows); got != want {
		m.t.Errorf("%s by %v = %s; want %s", q.Measure, q.By, got, want)
	}
}

// batchCount has the figures of each row, by its dimensions. A mean of nothing is NaN.
type batchCount map[string][]float64

func (b batchCount) addTo(figures int, dimensions ...string) []float64 {
	key := strings.Join(dimensions, "|")
	if b[key] == nil {
		b[key] = make([]float64, figures)
	}
	return b[key]
}

// expectCount compares a report with a batch count, and its totals with the report without dimensions.
func (m *marketingShop) expectCount(q Question, want batchCount) {
	m.t.Helper()
	a := m.ask(q)
	dimensions := len(a.Question.By)
	if len(a.Rows) != len(want) || len(a.Warnings) > 0 {
		m.t.Errorf("%s has %d rows and the warnings %q; want %d and none", q.Measure, len(a.Rows), a.Warnings, len(want))
	}
	for _, row := range a.Rows {
		var names []string
		for _, cell := range row[:dimensions] {
			names = append(names, cell.(string))
		}
		figures := want[strings.Join(names, "|")]
		isNear := func(cell any, want float64) bool { // shares are rounded to millionths
			got, err := strconv.ParseFloat(fmt.Sprint(cell), 64)
			return cell == nil && (math.IsNaN(want) || math.IsInf(want, 0)) || err == nil && math.Abs(got-want) < 1e-4
		}
		if !slices.EqualFunc(row[dimensions:], figures, isNear) {
			m.t.Errorf("%s has the row %v; want %v", q.Measure, row, figures)
		}
	}
	q.By = []string{Total}
	total := m.ask(q)
	for i, cells := range a.Totals {
		a.Totals[i] = cells[dimensions-len(total.Question.By):]
	}
	if !reflect.DeepEqual(a.Totals, total.Rows) {
		m.t.Errorf("totals of %s = %v; want %v", q.Measure, a.Totals, total.Rows)
	}
}

func formatMallDay(location string, at state.Time) string {
	switch location {
	case "east":
		at += eastZone
	case "":
		at += defaultZoneOffset
	}
	return at.String()[:len("2026-11-20")]
}

// mallView adds broadcast tables to a copy of some stages.
type mallView struct {
	stageCopy
	broadcasts map[string]map[string]state.Visitable
}

func (v mallView) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}

func (v mallView) ReadKey(stage, key string, fn func(operators.Reader) error) error {
	return v.stageCopy.ReadKey(stage, key, func(r operators.Reader) error { return fn(mallReader{r, v}) })
}

func (v mallView) ScanKeys(ctx context.Context, stage string, shard state.Shard, from string, fn func(operators.Reader) bool) error {
	return v.stageCopy.ScanKeys(ctx, stage, shard, from, func(r operators.Reader) bool { return fn(mallReader{r, v}) })
}

func (v mallView) ScanStage(ctx context.Context, stage string, progress func(int, int), fn func(operators.Reader) error) error {
	return v.stageCopy.ScanStage(ctx, stage, progress, func(r operators.Reader) error { return fn(mallReader{r, v}) })
}

type mallReader struct {
	operators.Reader
	view mallView
}

func (r mallReader) findRows(t *state.Table) map[string]state.Visitable {
	return r.view.broadcasts[strings.TrimPrefix(t.Name, "broadcast:")]
}

func (r mallReader) BroadcastRow(t *state.Table, row string) state.Visitable {
	return r.findRows(t)[row]
}

func (r mallReader) ScanBroadcast(t *state.Table, _, _ string, fn func(string, state.Visitable) bool) {
	for row, value := range r.findRows(t) {
		fn(row, value)
	}
}
