package tally

import (
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/retailbacktest/consequence"
	"anabranch.dev/internal/lib/extsort"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// Each story is a backtest. A parcel costs 4 from A, 5 from B and 6 from C, a unit 0.20, and a further parcel 2.
// In every story, history's decisions must be priced as they were published.
func TestStories(t *testing.T) {
	datadriven.RunTest(t, "testdata/stories", func(t *testing.T, d *datadriven.TestData) string {
		s := newScript(t)
		s.position = d.Pos
		for line := range strings.SplitSeq(d.Input+"\nproduct sku=last", "\n") {
			s.tell(line)
		}
		result := s.compareRuns()
		text := describeRun(&result.Runs[0])
		if len(s.further) > 0 {
			text += describeRun(&result.Runs[1])
		} else if result.Runs[1].Differing > 0 {
			t.Errorf("%s: without a change, %s", d.Pos, result.Runs[1].DescribeDiffering())
		}
		return text + strings.Join(append(result.Warnings, ""), "\n")
	})
}

// script collects a log and further events.
type script struct {
	t               *testing.T
	live, ofFurther *operatortest.Story
	log             []*core.Entry
	further         []operators.Event
	from            state.Time
	position        string // of the story
}

// rulesByComment gives history's policies their rules, which a directive can't express.
var rulesByComment = map[string][]event.AllocationRule{
	"bulky": {{Rule: "bulky", When: "line.quantity > 1", Effect: event.EffectCost, Cost: state.One / 2}},
	"spare": {
		{Rule: "spare", When: "place.tier == 1", Effect: event.EffectForbid},
		{Rule: "toll", When: "place.tier == 1", Effect: event.EffectCost, Cost: 3 * state.One},
	},
}

func buildPlan(t *testing.T) *topology.Plan { return storytest.BuildPlan(t, &ordering.Feature{}) }

func newScript(t *testing.T) *script {
	s := &script{t: t}
	s.live = s.newStory(func(e *operators.Event) error {
		if p, ok := e.Payload.Value.(*event.PolicyPublished); ok {
			p.Allocation.Rules = rulesByComment[p.Comment]
		}
		s.log = append(s.log, &core.Entry{Level: core.Level, Time: s.live.Now(), Items: []core.Item{{Command: &core.Command{Event: *e}}}})
		return nil
	})
	s.ofFurther = s.newStory(func(e *operators.Event) error {
		s.further = append(s.further, operators.Event{Type: e.Type, Time: s.live.Now(), Payload: e.Payload})
		s.tell("product sku=tick")
		return nil
	})
	s.log = []*core.Entry{{Level: 1, Time: s.live.Now(), Items: []core.Item{{Control: core.NewFoundingRaise(core.Level)}}}}
	for i, name := range []string{"A", "B", "C"} {
		s.tell(fmt.Sprintf("location location=%s kind=store shipping_cost=%d lat=5%d lon=10", name, i+1, i+1))
		s.tell("receive sku=X quantity=5 location=" + name)
	}
	return s
}

func (s *script) newStory(through func(*operators.Event) error) *operatortest.Story {
	suite := storytest.NewSuite(buildPlan(s.t), 1)
	suite.Verbs["place"].Defaults["channel"] = "own_online"
	suite.Verbs["policy"] = operatortest.Verb{Type: "policy.published", Defaults: map[string]string{"name": "allocation",
		"allocation.order_timeout_us": "30s", "allocation.reservation_ttl_us": "14d", "allocation.returns_to": "on_hand", "allocation.partial_orders": "true"}}
	story, err := operatortest.NewStory(suite)
	if err != nil {
		s.t.Fatal(err)
	}
	story.Through = through
	return story
}

// tell takes a directive, whose lines follow bars: "| 2 X". "wait N" lets hours pass, and "begin" the period begin.
func (s *script) tell(text string) {
	defer s.live.Skip(state.Second)
	var hours int64
	if _, err := fmt.Sscanf(text, "wait %d", &hours); err == nil {
		s.live.Skip(state.Time(hours) * state.Hour)
		text = "product sku=tick"
	}
	if text == "begin" {
		s.from = s.live.Now()
		return
	}
	story := s.live
	if rest, isFurther := strings.CutPrefix(text, "further "); isFurther {
		text, story = rest, s.ofFurther
	}
	parts := strings.Split(text, " | ")
	cmd, fields, err := datadriven.ParseLine(parts[0])
	if err != nil {
		s.t.Fatal(err)
	}
	d := &datadriven.TestData{Cmd: cmd, CmdArgs: fields}
	for i, item := range parts[1:] {
		units, sku, _ := strings.Cut(item, " ")
		d.Input += fmt.Sprintf("line=%d quantity=%s unit_price=10 sku=%s\n", i+1, units, sku)
	}
	if _, err := story.Tell(d); err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
}

func (s *script) readLog(after uint64) iter.Seq2[replay.Entry, error] {
	return func(yield func(replay.Entry, error) bool) {
		for i, e := range s.log[after:] {
			if !yield(replay.Entry{Index: after + uint64(i) + 1, Moment: e.Time, Entry: e}, nil) {
				return
			}
		}
	}
}

func (s *script) compareRuns() *comparison.Result {
	t, published := s.t, map[string]state.Decimal{}
	b := &backtest.Backtest{From: s.from, Plan: buildPlan(t), Trials: []*backtest.Trial{{Name: "trial", Plan: buildPlan(t), Events: s.further}}}
	b.Observers = []backtest.Observer{{Step: func(step *backtest.Step) error {
		for _, r := range step.History.Records {
			if refused := operatortest.DeadLetterOf(r); refused != nil {
				return fmt.Errorf("the story has an event that is refused: %s %v", refused.Code, refused.Fields)
			}
			if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && e.Order != "earlier" {
				published[e.Cost.Currency] += e.Cost.Total
			}
		}
		return nil
	}}}
	consequence.Attach(b)
	tally := Attach(b, Config{Differences: 2})
	tally.notes = extsort.New(1000) // so that they go through the file
	defer tally.Close()
	cfg := core.Config{Plan: buildPlan(t), Codec: codec.New(), Shards: 4, Groups: 1, Incarnation: 1, Clock: core.ClockWall, GroupOf: func(state.Shard) int { return 0 }}
	outcome, err := b.Run(t.Context(), &backtest.Memory{Groups: []replay.Group{{Config: cfg, Store: memstate.New(core.Tables(cfg.Plan), cfg.Codec)}}, Logs: []replay.Log{s.readLog}})
	if err != nil {
		t.Fatal(err)
	}
	result, err := tally.Finish(t.Context(), outcome.To)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range result.Runs[0].Money {
		if want := published[m.Currency].String(); string(m.DecidedCost) != want {
			t.Errorf("%s: decided cost = %s %s; want the published %s", s.position, m.DecidedCost, m.Currency, want)
		}
	}
	return result
}

func describeRun(r *comparison.Run) string {
	o := &r.Orders
	text := fmt.Sprintf("%s: orders=%d parcels=%d pickups=%d km=%.0f units=%v failed=%v waiting=%v", r.Name, o.Count, o.Parcels, o.Pickups, o.Kilometres, o.Units, o.FailedUnits, o.WaitingUnits)
	for _, p := range r.Places {
		text += fmt.Sprintf(" %s=%v", p.Location, p.Units)
	}
	for _, m := range r.Money {
		text += fmt.Sprintf("\n  %s cost=%s %v common=%s lost=%s", m.Currency, m.Cost, m.Terms, m.CommonCost, m.LostOrders)
	}
	if p := r.Promises; p.Rate != nil {
		text += fmt.Sprintf("\n  promises kept=%d late=%d failed=%d open=%d", p.Kept, p.Late, p.Failed, p.Open)
	}
	if r.Name != comparison.History {
		text += "\n  " + r.DescribeDiffering()
	}
	for _, d := range r.Differences {
		text += fmt.Sprintf("\n  %s was %s: %s\n  %s is %s: %s", d.Order, d.History.Describe(), d.History.Explain(&d.Trial), d.Order, d.Trial.Describe(), d.Trial.Explain(&d.History))
	}
	return text + "\n"
}
