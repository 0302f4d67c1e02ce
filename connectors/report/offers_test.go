package report

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	customerfeature "anabranch.dev/topology/retail/customers"
)

// offerShop offers a coupon to each customer who scans a code. The offer is valid for an hour.
type offerShop struct {
	*marketingShop
	customers int
}

func openOfferShop(t *testing.T, groups int) *offerShop {
	m := &offerShop{marketingShop: openMarketingShop(t, groups)}
	m.apply("policy.published", `"name":"traits","traits":{"enabled":true,"declared":[{"trait":"tier","values":%s}]}`,
		`["student","parent","retired"]`)
	m.publishRule(defaultZone)
	return m
}

func (m *offerShop) publishRule(zone string) {
	p := newZonePolicy(zone)
	p.Actions.Caps, p.Actions.QuietUntil = nil, p.Actions.QuietFrom
	p.Actions.Rules = []event.ActionRule{{Rule: "poster", Action: "coupon", Purpose: event.PurposeMarketing,
		On: []string{"code.scanned"}, To: event.ToCustomer, Once: event.OncePerTrigger, Valid: state.Hour,
		Propensity: state.One / 5, Context: state.One, Lever: state.One}}
	_, err := m.Tell("policy.published", p, operatortest.Envelope{})
	check(m.t, err)
	m.pass(0)
}

// makeOffer lets a new customer scan a code. The customer's trait has the name of a built-in feature.
func (m *offerShop) makeOffer(trait string) *operators.Record {
	m.t.Helper()
	m.customers++
	who := fmt.Sprintf(`[{"type":"email","value":"%d@example.org"}]`, m.customers)
	m.apply("consent.changed", `"identifiers":%s,"purpose":"marketing","granted":true`, who)
	m.apply("traits.changed", `"identifiers":%s,"traits":[{"trait":"tier","value":%q}]`, who, trait)
	m.records = nil
	m.apply("code.scanned", `"code":"poster","customer":%s`, who)
	for _, r := range m.records {
		if _, isOffer := r.Payload.Value.(*event.ActionOffered); isOffer {
			return r
		}
	}
	m.t.Fatalf("customer %d got no offer", m.customers)
	return nil
}

func (m *offerShop) reportOutcome(offer *operators.Record, outcome string) {
	m.apply("alert.outcome", `"alert":%q,"outcome":%q`, offer.ID, outcome)
}

// expireOffers also waits for the model that has learned from them.
func (m *offerShop) expireOffers() {
	m.pass(2 * state.Hour)
	m.pass(2 * response.PublishDelay)
}

func (m *offerShop) askOffers(q Question) *Answer {
	m.t.Helper()
	view := offerView{mallView{m.copyStages("response"), m.broadcasts}, m.Rig}
	a, err := Compute(m.t.Context(), Source{m.plan, view}, q, nil)
	check(m.t, err)
	return a
}

// offerView reads each key from the rig, which has the broadcast models and the feature level.
type offerView struct {
	mallView
	rig *operatortest.Rig
}

func (v offerView) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}

func (v offerView) ReadKey(stage, key string, fn func(operators.Reader) error) (err error) {
	v.rig.ReadKey(stage, key, func(r operators.Reader) { err = fn(r) })
	return err
}

func (v offerView) ScanStage(ctx context.Context, stage string, progress func(int, int),
	fn func(operators.Reader) error) error {
	return v.stageCopy.ScanStage(ctx, stage, progress, func(r operators.Reader) error {
		return v.ReadKey(stage, r.Key(), fn)
	})
}

// offerCount counts offer records as a consumer of their topic would.
type offerCount struct {
	offers, responses int64
	predicted         state.Decimal
}

func (c *offerCount) countOffer(offer *operators.Record, hasResponse bool) {
	c.offers++
	c.responses += countIf(hasResponse)
	c.predicted += offer.Payload.Value.(*event.ActionOffered).Score.Propensity
}

func (c *offerCount) listFigures() []any {
	return []any{c.offers, c.responses,
		formatQuotient(c.predicted.Widen().Millionths(), (state.Decimal(c.offers) * state.One).Widen().Millionths()),
		formatQuotient(state.Decimal(c.responses).Widen().Millionths(), state.Decimal(c.offers).Widen().Millionths())}
}

func TestOffersEqualBatchCount(t *testing.T) {
	inOneGroupAndFour(t, func(t *testing.T, groups int) {
		m, dice := openOfferShop(t, groups), rand.New(rand.NewPCG(3, 4))
		percents := map[string]int{"student": 10, "parent": 70, "retired": 40}
		counts := map[string]*offerCount{"student": {}, "parent": {}, "retired": {}} // by trait, and by day
		for range 5 {
			var late []*operators.Record
			for i := range 30 {
				trait := []string{"student", "parent", "retired"}[i%3]
				offer, hasResponse := m.makeOffer(trait), dice.IntN(100) < percents[trait]
				day := formatMallDay("", offer.Time)
				if counts[day] == nil {
					counts[day] = new(offerCount)
				}
				counts[day].countOffer(offer, hasResponse)
				counts[trait].countOffer(offer, hasResponse)
				if hasResponse && i%2 == 0 {
					m.reportOutcome(offer, "bought")
				} else if hasResponse {
					late = append(late, offer)
				}
			}
			m.pass(state.Day + 5*state.Hour) // the model's counts fade meanwhile
			for _, offer := range late {
				m.reportOutcome(offer, "bought")
			}
		}
		m.expireOffers()

		days := m.askOffers(Question{Measure: "offers", By: []string{"day"}})
		if len(days.Rows) != 5 || len(days.Warnings) > 0 {
			t.Errorf("offers has the rows %v and the warnings %q; want 5 and none", days.Rows, days.Warnings)
		}
		for _, row := range days.Rows {
			if want := counts[row[0].(string)]; want == nil || !slices.Equal(row[1:], want.listFigures()) {
				t.Errorf("offers has the row %v; want %+v", row, want)
			}
		}
		var ranked []string
		traits := m.askOffers(Question{Measure: "offer-groups", Filters: map[string]string{"feature": "trait:tier"}})
		for _, row := range traits.Rows {
			trait := row[3].(string)
			ranked = append(ranked, trait)
			if want := counts[trait].listFigures(); !slices.Equal(row[4:8], want) {
				t.Errorf("offer-groups has the row %v; want %v", row, want)
			}
			if want := m.readEffect(trait); row[8] != want {
				t.Errorf("effect of %s = %v; want %s", trait, row[8], want)
			}
		}
		if want := []string{"parent", "retired", "student"}; !slices.Equal(ranked, want) {
			t.Errorf("groups = %v; want %v", ranked, want)
		}
	})
}

func (m *offerShop) readEffect(trait string) (change string) {
	models := findBroadcast[response.Model](&scan{plan: m.plan}, "response_models")
	m.ReadKey("action", "anybody", func(r operators.Reader) {
		model := models.Get(r, response.Key("poster", "coupon"))
		change = findEffect(model, response.Feature{Name: "tier", Value: trait, IsTrait: true}).Change.String()
	})
	return change
}

func TestLateOutcomesCorrectTheDayOfTheOfferInAnyZone(t *testing.T) {
	m := openOfferShop(t, 2)
	expectDays := func(want string) {
		t.Helper()
		if got := fmt.Sprint(m.askOffers(Question{Measure: "offers", By: []string{"day"}}).Rows); got != want {
			t.Errorf("offers by day = %s; want %s", got, want)
		}
	}
	m.publishRule(westmostZone)
	bought, undelivered := m.makeOffer("parent"), m.makeOffer("parent")
	expectDays("[]")
	m.expireOffers()
	expectDays("[[2024-10-03 2 0 0.20 0.00]]")

	m.publishRule(eastmostZone)
	m.pass(2 * state.Day)
	m.reportOutcome(bought, "bought")
	expectDays("[[2024-10-03 2 1 0.20 0.50]]")
	m.reportOutcome(undelivered, "not_met")
	expectDays("[[2024-10-03 1 1 0.20 1.00]]")

	m.makeOffer("parent")
	m.expireOffers()
	if rows := m.askOffers(Question{Measure: "offers", From: "2024-10-06", To: "2024-10-06"}).Rows; len(rows) != 1 {
		t.Errorf("offers of 2024-10-06 = %v; want the offer that the new zone has dated", rows)
	}
}

func TestSmallGroupsAreHidden(t *testing.T) {
	m := openOfferShop(t, 2)
	for i := range 2*minGroupOffers - 1 {
		if i == minGroupOffers {
			m.pass(state.Day)
		}
		m.makeOffer([]string{"parent", "student"}[i%2])
	}
	m.expireOffers()
	q := Question{Measure: "offer-groups", Filters: map[string]string{"feature": "trait:tier"}}
	a := m.askOffers(q)
	if len(a.Rows) != 1 || a.Rows[0][3] != "parent" || !strings.Contains(fmt.Sprint(a.Warnings), "There are 1.") {
		t.Errorf("rows = %v, warnings = %q; want only the parents, and one hidden group", a.Rows, a.Warnings)
	}
	q.By = []string{"day"}
	a = m.askOffers(q)
	if len(a.Rows) != 0 || len(a.Totals) != 1 || a.Totals[0][5] != int64(minGroupOffers) {
		t.Errorf("by day, rows = %v, totals = %v; want only the total of the parents", a.Rows, a.Totals)
	}
	q.By, q.From, q.To, q.Compare = nil, "2024-10-05", "2024-10-05", ComparePrevious
	a = m.askOffers(q)
	if len(a.Rows)+len(a.Totals) != 0 {
		t.Errorf("in a comparison, rows = %v, totals = %v; want none", a.Rows, a.Totals)
	}
	q.From, q.To = "2024-10-06", "2024-10-07"
	a = m.askOffers(q)
	if len(a.Rows) != 1 || a.Rows[0][4] != nil || a.Rows[0][5] != int64(minGroupOffers) {
		t.Errorf("rows = %v; want the parents with unknown offers now, and all their offers before", a.Rows)
	}
}

func TestOfferGroupsOutliveTheirModel(t *testing.T) {
	m := openOfferShop(t, 1)
	for range minGroupOffers {
		m.makeOffer("parent")
	}
	m.expireOffers()
	m.pass(response.IdleModelKept + state.Day)
	q := Question{Measure: "offer-groups", Filters: map[string]string{"feature_value": "parent"}}
	const want = "[[poster coupon trait:tier parent 30 0 0.20 0.00 <nil>]]"
	if got := fmt.Sprint(m.askOffers(q).Rows); got != want {
		t.Errorf("rows = %s; want %s", got, want)
	}
}

func TestOfferReportsWarnBelowTheirLevelAndRefuseBrands(t *testing.T) {
	m := &offerShop{marketingShop: openMarketingShopAt(t, feature.ResponseModels-1, 1)}
	for _, measure := range []string{"offers", "offer-groups"} {
		if a := m.askOffers(Question{Measure: measure}); !strings.Contains(fmt.Sprint(a.Warnings), "cluster upgrade") {
			t.Errorf("warnings of %s = %q; want the advice to upgrade", measure, a.Warnings)
		}
		if (Question{Measure: measure, Brands: []string{"Alder"}}).Validate() == nil {
			t.Errorf("%s can be limited to a brand; want a refusal", measure)
		}
	}
}

// openLearnerShop takes observations in place of offers.
func openLearnerShop(t *testing.T) *offerShop {
	plan := storytest.CutPlan(t, &customerfeature.Feature{}, []string{"reference", "policy", "inventory", "action",
		"alert", "propensity", "bestseller", "response"}, func(b *topology.Builder) {
		topology.FeedPort(b, "offers", "response<response.observed",
			func(e *response.Observation) string { return response.Key(e.Rule, e.Action) })
	})
	rig, err := operatortest.NewRigAt(feature.Newest, 1, plan, 20_000*state.Day)
	check(t, err)
	return &offerShop{marketingShop: &marketingShop{shop: &shop{rig, t, plan}}}
}

func (m *offerShop) observe(e response.Observation) {
	m.t.Helper()
	e.Rule, e.Offered, e.Counted = cmp.Or(e.Rule, "poster"), cmp.Or(e.Offered, m.Now()), m.Now()
	_, err := m.Tell("response.observed", &e, operatortest.Envelope{})
	check(m.t, err)
}

func nameCategory(value string) []response.Feature {
	return []response.Feature{{Name: response.FeatureCategory, Value: value}}
}

// fillGroups counts an offer for each of the categories 0, 1 and so on, until the rule has no more room.
func (m *offerShop) fillGroups() {
	// No real offer has several categories, but that fills the table sooner.
	var categories []response.Feature
	for i := range response.MaxGroupSums {
		categories = append(categories, nameCategory(fmt.Sprint(i))...)
	}
	for some := range slices.Chunk(categories, 50) {
		m.observe(response.Observation{Features: some, Offers: 1})
	}
}

// listGroupSums returns the offers and responses of some categories as they are stored, since reports hide small rows.
func (m *offerShop) listGroupSums(values ...string) string {
	var sums []string
	check(m.t, m.Rows("response", response.Key("poster", ""), func(_ *state.Table, _ string, row state.Visitable) {
		if d, isSum := row.(*response.DaySum); isSum && slices.Contains(values, d.Feature.Value) {
			sums = append(sums, fmt.Sprintf("%s:%d/%d", d.Feature.Value, d.Responses, d.Offers))
		}
	}))
	slices.Sort(sums)
	return strings.Join(sums, " ")
}

func TestCorrectionFindsTheRowOfItsOffer(t *testing.T) {
	m := openLearnerShop(t)
	m.fillGroups()
	for range 3 {
		m.observe(response.Observation{Features: nameCategory("new"), Offers: 1})
	}
	for _, voided := range []string{"0", "1", "2", "3"} { // this makes room
		m.observe(response.Observation{Features: nameCategory(voided), Offers: -1})
	}
	for _, step := range []struct {
		change response.Observation
		want   string
	}{
		{response.Observation{Offers: -1}, "(other):0/2"},
		{response.Observation{Responses: 1}, "(other):1/2"},
		{response.Observation{Offers: 1}, "(other):1/3"},
		{response.Observation{Offers: -1, Responses: -1}, "(other):0/2"},
		{response.Observation{Offers: 1, Offered: m.Now() - state.Day}, "(other):0/2 new:0/1"},
	} {
		step.change.Features = nameCategory("new")
		m.observe(step.change)
		if got := m.listGroupSums("new", "(other)"); got != step.want {
			t.Fatalf("sums after %+v = %s; want %s", step.change, got, step.want)
		}
	}
}

func TestCategoryNamedOtherIsNoOverflow(t *testing.T) {
	m := openLearnerShop(t)
	for _, value := range []string{"(other)", "new"} {
		m.observe(response.Observation{Features: nameCategory(value), Offers: 1})
	}
	if got, want := m.listGroupSums("new", "(other)"), "(other):0/1 new:0/1"; got != want {
		t.Errorf("sums = %s; want %s", got, want)
	}
	if got := m.askOffers(Question{Measure: "offer-groups"}).Warnings; strings.Contains(fmt.Sprint(got), "Further") {
		t.Errorf("warnings = %q; want none of the limit", got)
	}
}

// rowCountingView counts the rows that a report scans.
type rowCountingView struct {
	offerView
	rows *int
}

func (v rowCountingView) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}

func (v rowCountingView) ScanStage(ctx context.Context, stage string, progress func(int, int),
	fn func(operators.Reader) error) error {
	return v.offerView.ScanStage(ctx, stage, progress, func(r operators.Reader) error {
		return fn(rowCountingReader{r, v.rows})
	})
}

type rowCountingReader struct {
	operators.Reader
	rows *int
}

func (r rowCountingReader) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	r.Reader.ScanRows(t, prefix, from, func(row string, value state.Visitable) bool {
		*r.rows++
		return fn(row, value)
	})
}

func TestOfferReportsReadOnlyTheirRuleAndPeriod(t *testing.T) {
	m := openLearnerShop(t)
	for _, rule := range []string{"banner", "poster", "poster2"} {
		for day := range state.Time(20) { // 2024-09-15 to 2024-10-04
			m.observe(response.Observation{Rule: rule, Features: nameCategory("hats"), Offers: minGroupOffers,
				Offered: m.Now() - day*state.Day})
		}
	}
	poster := map[string]string{"rule": "poster"}
	for _, test := range []struct {
		q                  Question
		wantDays, mostRows int // a scan sees one row after its period
	}{
		{Question{}, 60, 60},
		{Question{Filters: poster}, 20, 20},
		{Question{From: "2024-10-03"}, 6, 6},
		{Question{Filters: poster, From: "2024-09-20", To: "2024-09-22"}, 3, 4},
	} {
		for measure, scans := range map[string]int{"offers": 1, "offer-groups": 2} { // the second is for the total
			test.q.Measure, test.q.By = measure, []string{"rule", "day"}
			view := rowCountingView{offerView{mallView{m.copyStages("response"), m.broadcasts}, m.Rig}, new(int)}
			a, err := Compute(t.Context(), Source{m.plan, view}, test.q, nil)
			check(t, err)
			if len(a.Rows) != test.wantDays || *view.rows > scans*test.mostRows {
				t.Errorf("%+v has %d rows from %d stored ones; want %d from at most %d",
					test.q, len(a.Rows), *view.rows, test.wantDays, scans*test.mostRows)
			}
		}
	}
}

func TestInventedCategoriesAreSummedAsOther(t *testing.T) {
	m := openLearnerShop(t)
	m.fillGroups()
	observe := func(features ...response.Feature) { m.observe(response.Observation{Features: features, Offers: 1}) }
	for range minGroupOffers {
		observe(response.Feature{Name: response.FeatureCategory, Value: "new"},
			response.Feature{Name: response.FeatureTier, Value: "gold"})
	}
	other := m.askOffers(Question{Measure: "offer-groups", Filters: map[string]string{"feature_value": "(other)"}})
	if len(other.Rows) != 1 || !strings.Contains(fmt.Sprint(other.Warnings), "Further categories") {
		t.Errorf("rows = %v, warnings = %q; want the row (other) and its warning", other.Rows, other.Warnings)
	}
	lost := m.askOffers(Question{Measure: "offer-groups", Filters: map[string]string{"feature_value": "new"}})
	if !strings.Contains(fmt.Sprint(lost.Warnings), "Further categories") {
		t.Errorf("warnings for a category that is summed as (other) = %q; want one of the limit", lost.Warnings)
	}
	tiers := m.askOffers(Question{Measure: "offer-groups", Filters: map[string]string{"feature": "tier"}})
	if len(tiers.Rows) != 1 || tiers.Rows[0][3] != "gold" {
		t.Errorf("tiers = %v; want gold, since only categories and channels are limited", tiers.Rows)
	}
}
