package consequence

import (
	"strconv"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Rules watches history, and applies the rules in each trial.
type Rules struct {
	history run
	trials  []*trial
	cores   backtest.Cores // history's; nil until the period begins

	shipping, collecting delays

	sweptAt state.Time
	entries int // since then
}

type trial struct {
	*backtest.Trial
	run
	rules *Rules

	// History's notes.
	arrivals  journal[arrival]
	steps     journal[step]
	shortages journal[step] // see [Rules.noteDecision]
	readings  journal[reading]
	absorbed  map[shelfID]int64 // see late.go

	// What the trial remembers itself.
	parcels     operators.Table[amount] // by the number of a recorded shipment: how many it became
	lostUnits   operators.Table[amount] // by receipt
	uncorrected operators.Table[amount] // by shelf: what the last count could not take off
	reviewTimer operators.Timer
	returns     journal[receiptReturn]
	sale        *event.SaleCompleted // the latest
	overrides   overrides
	waiting     map[string]bool // the orders with an event that waits for history

	waitingReturns map[waitingReturn]bool
	retriedReturns journal[step]
	ownEvents      uint64

	uses            [ruleCount]int64
	lost            LostSales     // without its units
	lostGoods       state.Decimal // those, exactly
	hasAssumedDelay bool
}

// amount is the row of a trial's own tables.
type amount struct{ n int64 }

// Visit implements [state.Visitable].
func (a *amount) Visit(v state.Visitor) { v.Int("n", &a.n) }

// Attach gives a backtest the rules, once it has all its trials. Its plans must have the feature ordering.
func Attach(b *backtest.Backtest) *Rules {
	r := &Rules{history: newRun(b.Plan)}
	r.watchOrders(b.Plan)
	r.watchStock()
	for _, t := range b.Trials {
		r.addTrial(t)
	}
	b.Observers = append(b.Observers, backtest.Observer{Begin: r.beginPeriod, Step: r.endEntry})
	return r
}

func (r *Rules) addTrial(given *backtest.Trial) {
	t := &trial{Trial: given, run: newRun(given.Plan), rules: r, absorbed: map[shelfID]int64{}, waiting: map[string]bool{},
		waitingReturns: map[waitingReturn]bool{}}
	t.lost.Value = map[string]state.Decimal{}
	kept := operators.Lifetime(event.BuyerRetention) // longer than a void or a return takes
	t.parcels = operators.Keeps[amount](t.orderStage, "backtest_parcels", kept)
	t.lostUnits = operators.Keeps[amount](t.stockStage, "backtest_lost", kept)
	t.uncorrected = operators.Keeps[amount](t.stockStage, "backtest_uncorrected", kept)
	t.wrapOrders()
	t.wrapStock()
	t.wrapReference()
	r.trials = append(r.trials, t)
}

// beginPeriod switches the rules on. Until then they only learn the usual delays.
func (r *Rules) beginPeriod(_ state.Time, history backtest.Cores) error {
	r.cores = history
	return nil
}

func (r *Rules) hasBegun() bool { return r.cores != nil }

// Two sweeps of the journals are at least this far apart. That outlasts an event's wait for a decision or on a lane.
const (
	sweepTime    = 10 * state.Minute
	sweepEntries = 64
)

func (r *Rules) endEntry(s *backtest.Step) error {
	if !r.hasBegun() {
		return nil
	}
	r.cores = s.History.Cores
	r.history.countDeadLetters(s.History.Records)
	for i, t := range r.trials {
		t.countDeadLetters(s.Trials[i].Records)
		t.wakeOrders()
		t.wakeReturns()
		t.reviseCounts(s.Time)
	}
	r.sweepJournals(s.Time)
	return nil
}

func (r *Rules) sweepJournals(now state.Time) {
	r.entries++
	if r.entries < sweepEntries || max(now-r.sweptAt, r.sweptAt-now) < sweepTime { // log time may have been rewound
		return
	}
	r.entries, r.sweptAt = 0, now
	for _, t := range r.trials {
		t.arrivals.sweepNotes()
		t.steps.sweepNotes()
		t.readings.sweepNotes()
		t.returns.sweepNotes()
	}
}

// ownSource is the source of the events that the rules schedule.
const ownSource = "backtest-rules"

func (t *trial) scheduleEvent(in *operators.InPort, at state.Time, e state.Visitable) {
	t.Schedule(operators.Event{Source: ownSource, ID: t.nameOwnEvent(), Type: in.Name, Time: at, Payload: state.Nested{Value: e}})
}

// nameOwnEvent returns a new id or document number.
func (t *trial) nameOwnEvent() string {
	t.ownEvents++
	return "backtest-" + strconv.FormatUint(t.ownEvents, 10)
}

func (t *trial) countIf(isUsed bool, r rule) {
	if isUsed {
		t.uses[r]++
	}
}
