package consequence

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// script collects a history and further events from the directives of a story.
type script struct {
	t               *testing.T
	live, ofFurther *operatortest.Story
	items           []core.Item
	offset          int64
	further         []operators.Event
}

// All events share one partition, so that the watermark follows them.
var partition = core.Partition{Topic: "sales", TopicID: strings.Repeat("0", 32)}

// shop is the feature ordering, with an input for what a count session has seen of an SKU.
type shop struct{}

func (*shop) Attach(b *topology.Builder) {
	stock := topology.Include(b, &ordering.Feature{}).Inventory
	topology.Source(b, "stock", stock.ItemCounted, func(e *event.ItemCounted) string { return e.SKU })
}

func buildPlan(t *testing.T) *topology.Plan { return storytest.BuildPlan(t, &shop{}) }

func newStory(t *testing.T, through func(*operators.Event)) *operatortest.Story {
	suite := storytest.NewSuite(buildPlan(t), 1)
	suite.Verbs["place"].Defaults["channel"] = "own_online"
	story, err := operatortest.NewStory(suite)
	if err != nil {
		t.Fatal(err)
	}
	if err := story.MarkNewCluster(); err != nil { // like the cluster that replays the story's log
		t.Fatal(err)
	}
	story.Through = func(e *operators.Event) error {
		through(e)
		return nil
	}
	return story
}

// newScript has the stores A, B and C, which cost more in that order.
func newScript(t *testing.T) *script {
	s := &script{t: t}
	s.live = newStory(t, s.recordEvent)
	s.ofFurther = newStory(t, func(e *operators.Event) {
		s.further = append(s.further, operators.Event{Type: e.Type, Time: s.live.Now(), Payload: e.Payload})
	})
	for i, name := range []string{"A", "B", "C"} {
		s.tellf("location location=%s kind=store takes_returns=true shipping_cost=%d", name, i+1)
	}
	return s
}

func (s *script) recordEvent(e *operators.Event) {
	sent := *e
	if e.Type == "policy.published" { // it has no topic
		s.items = append(s.items, core.Item{Command: &core.Command{Event: sent}})
		return
	}
	sent.Offset = s.offset
	s.offset++
	s.items = append(s.items, core.Item{Range: &core.Range{Partition: partition, From: sent.Offset, To: sent.Offset + 1, Time: s.live.Now(),
		IsDelayed: e.Source == "delayed", Events: []operators.Event{sent}}})
}

// tellf takes a directive, which takes a second. Its lines follow a bar, as in "| 2 X | 1 Y". "wait N" lets hours pass.
func (s *script) tellf(format string, args ...any) {
	s.t.Helper()
	text, story := fmt.Sprintf(format, args...), s.live
	var hours int
	if _, err := fmt.Sscanf(text, "wait %d", &hours); err == nil {
		for range hours {
			s.live.Skip(state.Hour)
			s.tellf("product sku=tick")
		}
		return
	}
	if text == "book sessions" {
		s.bookSessions()
		return
	}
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
		if units, sku, _ := strings.Cut(item, " "); !strings.Contains(item, "=") {
			item = fmt.Sprintf("line=%d sku=%s quantity=%s unit_price=10", i+1, sku, units)
		}
		d.Input += item + "\n"
	}
	if _, err := story.Tell(d); err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	s.live.Skip(state.Second)
}

// bookSessions lets counts by RFID change the book.
func (s *script) bookSessions() {
	e := &event.PolicyPublished{Name: policy.NameStock, Stock: policy.Default(policy.NameStock).Stock}
	e.Stock.Shelves.Book = event.BookFullCounts
	if _, err := s.live.Rig.Tell("policy.published", e, operatortest.Envelope{}); err != nil {
		s.t.Fatal(err)
	}
}

// fate is what has come of history or a trial.
type fate struct {
	records []*operators.Record
	shelves map[string]*event.StockLevel // by SKU and location
	sent    []string
	ledger  inventory.Accounts // of X
}

func watchFate(plan *topology.Plan, start state.Time) *fate {
	f := &fate{shelves: map[string]*event.StockLevel{}}
	wrapInput(newRun(plan).stock.HoldSettled, func(c operators.Context, e *event.HoldSettled, next handler) error {
		for _, p := range e.Parts {
			f.sent = append(f.sent, fmt.Sprintf("%s %d %s from %s at %dh", e.Order, p.Quantity, c.Key(), p.Location, (e.Time-start)/state.Hour))
		}
		return next(c, e)
	})
	return f
}

func (f *fate) addRecords(records []*operators.Record) {
	f.records = append(f.records, records...)
	for _, r := range records {
		if level, ok := r.Payload.Value.(*event.StockLevel); ok {
			f.shelves[level.SKU+"@"+level.Location] = level
		}
	}
}

func (f *fate) readLedger(cores backtest.Cores, plan *topology.Plan) {
	cores.Any().ReadKey(plan.Stage(ordering.StageInventory), "X", func(r operators.Reader) { f.ledger, _ = newRun(plan).accounts.Get(r, "") })
}

// openSource cuts the log into entries of so many events. The last few have their own, so that the trials come to rest.
func (s *script) openSource(perEntry int) backtest.Source {
	entries := []*core.Entry{
		{Level: 1, Items: []core.Item{{Control: core.NewFoundingRaise(core.Level)}}},
		{Level: core.Level, Items: []core.Item{{Control: &core.Control{Kind: core.ControlOpen, Partition: &partition}}}},
	}
	last := len(s.items) - 2
	for _, items := range slices.AppendSeq(slices.Collect(slices.Chunk(s.items[:last], perEntry)), slices.Chunk(s.items[last:], 1)) {
		entries = append(entries, &core.Entry{Level: core.Level, Items: items})
	}
	log := func(after uint64) iter.Seq2[replay.Entry, error] {
		return func(yield func(replay.Entry, error) bool) {
			for i, e := range entries[after:] {
				if !yield(replay.Entry{Index: after + uint64(i) + 1, Entry: e}, nil) {
					return
				}
			}
		}
	}
	cfg := core.Config{Plan: buildPlan(s.t), Codec: codec.New(), Shards: 4, Groups: 1, Incarnation: 1, Clock: core.ClockReplay, GroupOf: func(state.Shard) int { return 0 }}
	return &backtest.Memory{Groups: []replay.Group{{Config: cfg, Store: memstate.New(core.Tables(cfg.Plan), cfg.Codec)}}, Logs: []replay.Log{log}}
}

// runBacktest tries the further events. A second trial without them must repeat every record, and use no rule.
func (s *script) runBacktest(perEntry int) (history, trial *fate, report Report) {
	t, start := s.t, s.items[0].Range.Time
	t.Helper()
	b := &backtest.Backtest{Plan: buildPlan(t), Trials: []*backtest.Trial{{Name: "changed", Plan: buildPlan(t), Events: s.further}, {Name: "same", Plan: buildPlan(t)}}}
	history, trial = watchFate(b.Plan, start), watchFate(b.Trials[0].Plan, start)
	rules := Attach(b)
	b.Observers = append(b.Observers, backtest.Observer{Step: func(step *backtest.Step) error {
		history.addRecords(step.History.Records)
		trial.addRecords(step.Trials[0].Records)
		isSame := slices.EqualFunc(step.History.Records, step.Trials[1].Records, func(a, b *operators.Record) bool {
			return a.ID == b.ID && operatortest.Print(a.Payload.Value) == operatortest.Print(b.Payload.Value)
		})
		if !isSame {
			return fmt.Errorf("the unchanged trial has other records at %s", step.Time)
		}
		return nil
	}})
	b.Observers = append(b.Observers, backtest.Observer{End: func(past backtest.Cores, trials []backtest.Cores) error {
		history.readLedger(past, b.Plan)
		trial.readLedger(trials[0], b.Trials[0].Plan)
		return nil
	}})
	if _, err := b.Run(t.Context(), s.openSource(perEntry)); err != nil {
		t.Fatal(err)
	}
	if same := rules.trials[1]; same.uses != [ruleCount]int64{} || same.ownEvents > 0 {
		t.Errorf("the unchanged trial has used the rules %v, and %d events of its own; want none", same.uses, same.ownEvents)
	}
	return history, trial, rules.Report(0)
}
