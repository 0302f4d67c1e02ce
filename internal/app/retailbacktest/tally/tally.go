// Package tally sums up the runs of a backtest, and finds the decisions in which they differ.
//
// An order can be decided again, released or shipped weeks later, and at another moment in each run. So nothing is
// summed during the replay. A watcher writes a short note of each such step to an external sort, and
// [Tally.Finish] reads the notes back order by order and customer by customer, with all runs side by side. Memory
// therefore does not grow with the orders, and only the few explanations that are listed are ever expanded.
//
// The package changes nothing in a run, and starts no goroutine.
//
// Start at [Tally]; note.go has the notes, and account.go what they come to for one order.
package tally

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/internal/lib/extsort"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// Config says what to sum up. Its zero value is valid.
type Config struct {
	Dir         string // for the notes; default: TMPDIR
	Differences int    // how many to list for each run, of orders and of actions each
	Actions     bool   // offers and suppressions count too

	// Tariffs price all runs. The default is the policy of the period's first decision in history.
	Tariffs *event.AllocationPolicy
	// TariffsName is how the result calls those.
	TariffsName string
	// ReadErasures, if set, returns all archived erasures so far. It is called when the replay has ended.
	ReadErasures func(context.Context) ([]archive.Erasure, error)
	// Progress, if set, is told often which share of the notes has been read.
	Progress func(done float64)
}

// sortBytes is the memory for notes.
const sortBytes = 8 << 20

// Tally collects the notes of all runs. Its owner must call Close.
type Tally struct {
	cfg      Config
	from     state.Time // 0 until the period begins
	watchers []*watcher // history's first
	notes    *extsort.Sorter
	count    int64 // of the notes
	codec    state.Codec
	err      error // the first that writing a note has met
	unrated  int64 // parcels that were priced without their exchange rate

	key, value []byte // buffers
}

// Attach makes a tally watch a backtest of retail's topology that has yet to run.
func Attach(b *backtest.Backtest, cfg Config) *Tally {
	t := &Tally{cfg: cfg, notes: extsort.New(sortBytes), codec: codec.New()}
	t.notes.Dir = cfg.Dir
	t.watchRun(comparison.History, b.Plan)
	for _, trial := range b.Trials {
		t.watchRun(trial.Name, trial.Plan)
	}
	b.Observers = append(b.Observers, backtest.Observer{Begin: t.beginPeriod, Step: t.noteStep})
	return t
}

func (t *Tally) beginPeriod(from state.Time, _ backtest.Cores) error {
	t.from = from
	for _, w := range t.watchers {
		w.heads.kept = map[string]*orderrow.Head{}
	}
	return nil
}

func (t *Tally) noteStep(s *backtest.Step) error {
	t.watchers[0].noteEntry(s.Group, s.History)
	for i, effects := range s.Trials {
		t.watchers[1+i].noteEntry(s.Group, effects)
	}
	return t.err
}

// SetLostTillSales gives the sums of a trial by currency. It must precede [Tally.Finish].
func (t *Tally) SetLostTillSales(trial int, sums map[string]state.Decimal) {
	t.watchers[1+trial].lostTillSales = sums
}

// Close drops the notes.
func (t *Tally) Close() error { return t.notes.Close() }

// The first byte of a note's key.
const (
	ofOrder    = 'o' // its number follows
	ofOccasion = 'a' // the customer id follows, and then occasionBytes
)

func (t *Tally) addNote(key []byte, note state.Visitable) {
	value, err := t.codec.Append(t.value[:0], feature.Newest, note)
	t.key, t.value, t.err = key, value, cmp.Or(t.err, err)
	t.notes.Add(key, value)
	t.count++
}

// judge reads the notes of one kind.
type judge interface {
	takeNote(value []byte) error
	// closeKey follows the last note of a key.
	closeKey(key []byte)
}

// Finish compares the runs as they stand at the end of the period.
func (t *Tally) Finish(ctx context.Context, end state.Time) (*comparison.Result, error) {
	result := &comparison.Result{From: t.from.Wall().UTC(), To: end.Wall().UTC(), Warnings: []string{}, Caveat: comparison.Caveat,
		PricedBy: cmp.Or(t.cfg.TariffsName, "the active policy")}
	for _, w := range t.watchers {
		result.Runs = append(result.Runs, comparison.Run{Name: w.name, Actions: w.actions, Rules: []comparison.RuleUse{}, Differences: []comparison.Difference{}})
	}
	erased, err := t.readErased(ctx)
	if err != nil { // The totals name nobody, and may have taken hours.
		t.cfg.Differences = 0
		result.Warnings = append(result.Warnings, fmt.Sprintf("No decisions are listed, because the backtest could not %v.", err))
	}
	orders, actions := newOrderJudge(t, result.Runs, end, erased), newActionJudge(t, result.Runs, erased)
	if err := t.readNotes(ctx, orders, actions); err != nil {
		return nil, err
	}
	actions.listDifferences()
	orders.fillResult(result)
	if t.unrated > 0 {
		result.Warnings = append(result.Warnings, fmt.Sprintf("An exchange rate is missing for %d parcels, "+
			"so their costs are added without conversion.", t.unrated))
	}
	return result, nil
}

func (t *Tally) readNotes(ctx context.Context, orders, actions judge) error {
	const notesPerReport = 1024
	var open judge
	var openKey []byte
	var read int64
	err := t.notes.Visit(func(key, value []byte) error {
		if !bytes.Equal(key, openKey) {
			if open != nil {
				open.closeKey(openKey[1:])
			}
			open, openKey = orders, append(openKey[:0], key...)
			if key[0] == ofOccasion {
				open = actions
			}
		}
		read++
		if read%notesPerReport == 0 && t.cfg.Progress != nil {
			t.cfg.Progress(float64(read) / float64(t.count))
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		return open.takeNote(value)
	})
	if err == nil && open != nil {
		open.closeKey(openKey[1:])
	}
	return err
}
