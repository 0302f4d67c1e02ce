package backtest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

const (
	minutes  = 20 // of trade
	tradesAt = opening + state.Hour
	changeAt = tradesAt + 5*state.Minute
)

// trade has an order and a cart each minute. Under the replay clock they all lie in one entry. at is called before each.
func (c *chain) trade(at func(now state.Time)) *chain {
	for i := range minutes {
		at(c.now)
		c.produce("order.placed", c.drawOrder(i))
		c.produce("cart.added", &event.Click{Session: fmt.Sprint("s-", i), SKU: fmt.Sprint("sku-", i%c.skus), Quantity: 1, Channel: "own_online",
			Customer: []event.Identifier{{Type: "device", Value: fmt.Sprint("d-", i), Authenticated: true}}})
		c.pass(state.Minute)
	}
	c.produce("order.placed", c.drawOrder(minutes))
	c.flush()
	return c
}

func doNothing(state.Time) {}

func newQuestion(p *event.PolicyPublished, events ...operators.Event) retailbacktest.Question {
	return retailbacktest.Question{From: changeAt, Variants: []retailbacktest.Variant{{Name: "trial", Policy: p, Events: events}}}
}

func newFurther(kind string, at state.Time, payload state.Visitable) operators.Event {
	return operators.Event{Type: kind, Time: at, Payload: state.Nested{Value: payload}}
}

func listDecisions(records []*operators.Record, kind string) []string {
	inPeriod := slices.DeleteFunc(slices.Clone(records), func(r *operators.Record) bool { return r.Time < changeAt })
	return slices.Sorted(slices.Values(describeRecords(inPeriod, kind)))
}

// Nobody reacts to a decision here, so a trial must equal a cluster that really had the change.
func TestTrialEqualsLiveRun(t *testing.T) {
	dear := newStore(1)
	dear.ShippingCost = 90 * state.One
	changes := []struct {
		name, kind string
		question   retailbacktest.Question
		at         state.Time
		replayed   int // of four groups
	}{
		{"allocation", "allocation.decided", newQuestion(newChoosyAllocation()), changeAt, 1},
		{"actions", "action.offered", newQuestion(newEagerActions()), changeAt, 4},
		{"event", "allocation.decided", newQuestion(nil, newFurther("location", changeAt+3*state.Minute, dear)), changeAt + 3*state.Minute, 4},
		{"event without a time", "allocation.decided", newQuestion(nil, newFurther("location", 0, dear)), changeAt, 4},
	}
	for clock, groups := range map[core.Clock]int{core.ClockWall: 4, core.ClockReplay: 1} {
		source := newChain(t, groups, clock).trade(doNothing).openSource()
		for _, change := range changes {
			t.Run(fmt.Sprint(change.name, " under the ", clock, " clock"), func(t *testing.T) {
				live := newChain(t, groups, clock)
				live.trade(func(now state.Time) {
					switch p := change.question.Variants[0].Policy; {
					case now != change.at:
					case p != nil:
						live.publish(p)
					default:
						live.submit("location", dear)
					}
				})
				got, err := runBacktest(t.Context(), change.question, source)
				must(t, err)
				want := listDecisions(live.records, change.kind)
				must(t, compareLines(listDecisions(got.trials[0], change.kind), want))
				if slices.Equal(listDecisions(got.history, change.kind), want) {
					t.Errorf("the change has left all %d decisions as they were", len(want))
				}
				if len(got.Replayed) != min(groups, change.replayed) {
					t.Errorf("Replayed = %v; want %d groups", got.Replayed, change.replayed)
				}
			})
		}
	}
}

// A new offer asks the group of the orders about stock. That must not set its clock.
func TestGroupsKeepTheirClocks(t *testing.T) {
	c := newChain(t, 4, core.ClockWall)
	c.skew = 3 * state.Minute
	got, err := runBacktest(t.Context(), newQuestion(newEagerActions()), c.trade(doNothing).openSource())
	must(t, err)
	if len(listDecisions(got.trials[0], "action.offered")) <= len(listDecisions(got.history, "action.offered")) {
		t.Error("the trial has made no further offer")
	}
	must(t, compareLines(listDecisions(got.trials[0], "allocation.decided"), listDecisions(got.history, "allocation.decided")))
}

func TestPeriodWithinOneEntry(t *testing.T) {
	q := newQuestion(newChoosyAllocation())
	q.To = changeAt + 4*state.Minute
	got, err := runBacktest(t.Context(), q, newChain(t, 1, core.ClockReplay).trade(doNothing).openSource())
	must(t, err)
	versions := map[string]int64{}
	for _, r := range got.trials[0] {
		if d, ok := r.Payload.Value.(*event.AllocationDecided); ok {
			versions[d.Order] = d.Policy.Version
		}
	}
	if want := "map[o-0:0 o-1:0 o-2:0 o-3:0 o-4:0 o-5:1 o-6:1 o-7:1 o-8:1]"; fmt.Sprint(versions) != want || got.To != q.To {
		t.Errorf("versions up to %s = %v; want %s", got.To, versions, want)
	}
}

// The policy's key is in the one group, and in another than the first of four.
func TestRecordedPublications(t *testing.T) {
	for _, groups := range []int{1, 4} {
		c := newChain(t, groups, core.ClockWall)
		c.trade(func(now state.Time) {
			if minute := (now - tradesAt) / state.Minute; minute%5 == 2 || minute == 3 {
				p := newBuiltIn(policy.NameAllocation)
				p.Comment, p.Shadow = "recorded", minute == 3 || minute == 12
				c.publish(p)
			}
		})
		q := newQuestion(newChoosyAllocation())
		q.WarmUp, q.Variants[0].Policy.Comment = 4*state.Minute, "tested"
		var seen []string
		got, err := runBacktest(t.Context(), q, c.openSource(), func(b *retailbacktest.Backtest) {
			stage := b.Trials[0].Plan.Stage(masterdata.StagePolicy)
			policies := stage.Operator.(*policy.Operator).InForce
			notePolicies := func(r operators.Reader) {
				text := "in force: " + policy.Allocation(r, policies).Comment
				if shadow := policy.AllocationShadow(r, policies); shadow != nil {
					text += ", shadow: " + shadow.Comment
				}
				seen = append(seen, text)
			}
			b.Observers = append(b.Observers, backtest.Observer{Step: func(s *backtest.Step) error {
				s.Trials[0].Cores.Any().ReadKey(stage, policy.NameAllocation, notePolicies)
				return nil
			}})
		})
		must(t, err)
		must(t, compareLines(slices.Compact(seen), []string{"in force: , shadow: tested", "in force: recorded, shadow: tested", "in force: tested"}))
		if ignored := got.test.IgnoredPublications(0); ignored != 3 {
			t.Errorf("%d groups: IgnoredPublications = %d; want 3", groups, ignored)
		}
	}
}

// A trial's own dead letter takes the id that history's has, in the cluster's only shard.
func TestRedriveFindsTheSameLetter(t *testing.T) {
	c := newEmptyChain(t, state.Sharding{Shards: 1}, 1, core.ClockWall, openInMemory)
	c.now = changeAt + state.Minute
	early := c.newEvent("order.placed", &event.OrderPlaced{Order: "early", Channel: "own_online", Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: "hat", Quantity: 1}}})
	early.Time += 6 * state.Minute
	c.addItem(0, core.Item{Command: &core.Command{Event: early}})
	c.pass(10 * state.Minute)
	c.addItem(0, core.Item{Control: &core.Control{Kind: core.ControlRedrive, DeadLetter: c.records[0].ID}})
	got, err := runBacktest(t.Context(), newQuestion(nil), c.openSource(), func(b *retailbacktest.Backtest) {
		bad := c.newEvent("location", &event.Location{Location: "nowhere", Timezone: "Mars/Olympus"})
		bad.Time = changeAt
		b.Trials[0].Schedule(bad)
	})
	must(t, err)
	letters, failed := listDecisions(got.trials[0], core.DeadLetterType), listDecisions(got.trials[0], "allocation.failed")
	if len(letters) != 2 || len(failed) != 1 {
		t.Errorf("the trial has %q; want two dead letters, and a decision", describeRecords(got.trials[0]))
	}
}

func TestRefusals(t *testing.T) {
	source := newChain(t, 2, core.ClockWall).trade(doNothing).openSource()
	spread := newEmptyChain(t, state.Sharding{Shards: 16}, 2, core.ClockWall, openInMemory).openSource()
	faulty := newChoosyAllocation()
	faulty.Allocation.SafetyStock = -1
	for want, q := range map[string]retailbacktest.Question{
		"is not after its start":      {From: changeAt, To: changeAt},
		"no events in the period":     {From: changeAt + state.Day},
		"leaves nothing to compare":   {WarmUp: state.Day},
		"only allocation and actions": newQuestion(&event.PolicyPublished{Name: policy.NameStock}),
		"safety_stock":                newQuestion(faulty),
		"(store.closed) was rejected": newQuestion(nil, newFurther("store.closed", 0, newStore(0))),
		"1 (location) was rejected":   newQuestion(nil, newFurther("location", 0, &event.Location{Location: "store-0", Timezone: "Mars/Olympus"})),
		"spread over groups":          newQuestion(newChoosyAllocation()),
	} {
		from := source
		if want == "spread over groups" {
			from = spread
		}
		if _, err := runBacktest(t.Context(), q, from); !errors.Is(err, backtest.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("Run = %v; want a refusal with %q", err, want)
		}
	}
}

// brokenSource has a gap, and notes that it was closed.
type brokenSource struct {
	*backtest.Memory
	gapAt    state.Time
	isClosed bool
}

func (s *brokenSource) Locate(start, to state.Time) (backtest.Extent, error) {
	extent, err := s.Memory.Locate(start, to)
	extent.Break, extent.BreakCause = s.gapAt, "the archive has a gap"
	return extent, err
}

func (s *brokenSource) Close() error {
	s.isClosed = true
	return nil
}

func TestGapInTheArchive(t *testing.T) {
	source := &brokenSource{Memory: newChain(t, 1, core.ClockWall).trade(doNothing).openSource(), gapAt: changeAt + 2*state.Minute}
	q := newQuestion(newChoosyAllocation())
	got, err := runBacktest(t.Context(), q, source)
	must(t, err)
	if got.To != source.gapAt || !slices.ContainsFunc(got.Warnings, mentions("has a gap")) {
		t.Errorf("a period with a gap = %+v; want it to end there, with a warning", got.Outcome)
	}
	q.From, q.WarmUp = changeAt+5*state.Minute, 5*state.Minute
	if _, err := runBacktest(t.Context(), q, source); !errors.Is(err, backtest.ErrRefused) || !strings.Contains(err.Error(), "has a gap") {
		t.Errorf("a warm-up with a gap = %v; want a refusal that names the gap", err)
	}
}

func TestSourceIsClosedAfterAPanic(t *testing.T) {
	source := &brokenSource{Memory: newChain(t, 1, core.ClockWall).trade(doNothing).openSource()}
	defer func() {
		if cause := recover(); cause != "broken" || !source.isClosed {
			t.Errorf("after the panic %v, the source is closed: %v; want true", cause, source.isClosed)
		}
	}()
	_, err := runBacktest(t.Context(), newQuestion(nil), source, func(b *retailbacktest.Backtest) {
		b.Observers = append(b.Observers, backtest.Observer{Step: func(*backtest.Step) error { panic("broken") }})
	})
	must(t, err)
}

func TestPeriodBeyondTheLog(t *testing.T) {
	q := newQuestion(nil, newFurther("location", changeAt+state.Hour, newStore(9)))
	q.To = changeAt + state.Day
	got, err := runBacktest(t.Context(), q, newChain(t, 1, core.ClockWall).trade(doNothing).openSource())
	must(t, err)
	for _, want := range []string{"before the end of the period", "additional events that were not applied"} {
		if !slices.ContainsFunc(got.Warnings, mentions(want)) {
			t.Errorf("Warnings = %q; want %q", got.Warnings, want)
		}
	}
}

func TestArchiveOnDisk(t *testing.T) {
	c := newEmptyChain(t, state.Sharding{Shards: 16}, 2, core.ClockWall, openInMemory)
	c.stockStores(4, 6, 100)
	c.pass(state.Hour)
	openWorkspace := c.trade(doNothing).writeArchive()
	q := newQuestion(newEagerActions())
	want, err := runBacktest(t.Context(), q, c.openSource())
	must(t, err)
	var fractions []float64
	got, err := runBacktest(t.Context(), q, openWorkspace().BacktestSource(), func(b *retailbacktest.Backtest) {
		b.Progress = func(p backtest.Progress) { fractions = append(fractions, p.Fraction) }
	})
	must(t, err)
	must(t, compareLines(describeRecords(got.trials[0]), describeRecords(want.trials[0])))
	if half := fractions[len(fractions)/2]; !slices.IsSorted(fractions) || half < 0.4 || half > 0.6 || slices.Max(fractions) != 1 {
		t.Errorf("fractions = %.2f; want them to rise evenly to 1", fractions)
	}

	early := q
	early.From, early.WarmUp = opening-state.Day, state.Day
	got, err = runBacktest(t.Context(), early, openWorkspace().BacktestSource())
	must(t, err)
	if got.From != opening || !slices.ContainsFunc(got.Warnings, mentions("period begins at")) || !slices.ContainsFunc(got.Warnings, mentions("warm-up is shorter")) {
		t.Errorf("a period from before the archive = %+v; want it from the opening, with warnings", got.Outcome)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	got, err = runBacktest(ctx, q, openWorkspace().BacktestSource(), func(b *retailbacktest.Backtest) {
		b.Progress = func(p backtest.Progress) {
			if p.Time > changeAt {
				cancel()
			}
		}
	})
	if !errors.Is(err, context.Canceled) || len(got.history) > len(want.history)/2 {
		t.Errorf("a cancelled Run = %v after %d of %d records", err, len(got.history), len(want.history))
	}
}
