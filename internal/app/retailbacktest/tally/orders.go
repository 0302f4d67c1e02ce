package tally

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// orderJudge settles one order after the other, in all runs.
type orderJudge struct {
	codec   state.Codec
	tariffs *event.AllocationPolicy
	erased  erasedSet

	// By run.
	runs     []comparison.Run
	accounts []account
	totals   []totals
	largest  []ranking
	earlier  []int64 // orders from before the period that differ

	note    orderNote
	givenUp int64 // orders of history that were short of units, and then lost units to a cancellation or an edit
}

func newOrderJudge(t *Tally, runs []comparison.Run, end state.Time, erased erasedSet) *orderJudge {
	j := &orderJudge{codec: t.codec, tariffs: cmp.Or(t.cfg.Tariffs, new(event.AllocationPolicy)), erased: erased, runs: runs,
		accounts: make([]account, len(runs)), earlier: make([]int64, len(runs)), largest: newRankings(len(runs), t.cfg.Differences)}
	for _, w := range t.watchers {
		sums := totals{from: t.from, end: max(end, t.from), money: map[string]*moneyTotals{}, places: map[string]*placeTotals{}}
		for currency, lost := range w.lostTillSales {
			findOrAdd(sums.money, currency).lostAtTills.add(lost)
		}
		j.totals = append(j.totals, sums)
	}
	return j
}

func (j *orderJudge) takeNote(value []byte) error {
	j.note = orderNote{}
	if err := j.codec.Decode(value, &j.note); err != nil {
		return fmt.Errorf("read the note of an order: %w", err)
	}
	a := &j.accounts[j.note.Run]
	a.notes = append(a.notes, j.note)
	return nil
}

func (j *orderJudge) closeKey(number []byte) {
	history, isCommon := &j.accounts[0], true
	for i := range j.accounts {
		a := &j.accounts[i]
		if a != history {
			a.failIfRefused(history)
		}
		a.settle(j.tariffs.SplitPerParcel)
		isCommon = isCommon && a.isCounted() && a.countServed() == history.countServed()
	}
	for i := range j.accounts {
		if a := &j.accounts[i]; a.isCounted() {
			j.totals[i].addOrder(a, cmp.Or(j.tariffs.Currency, a.Currency), isCommon)
		}
		j.compareOrder(number, i)
	}
	if history.wasCutAfterShortage() {
		j.givenUp++
	}
	for i := range j.accounts {
		j.accounts[i].notes = j.accounts[i].notes[:0]
	}
}

// compareOrder pairs the decisions of a run with history's, in their order.
func (j *orderJudge) compareOrder(number []byte, run int) {
	history, trial := &j.accounts[0], &j.accounts[run]
	first := -1
	for i := range max(len(history.decisions), len(trial.decisions)) {
		j.runs[run].Decisions++
		if i < min(len(history.decisions), len(trial.decisions)) && history.decisions[i].Content == trial.decisions[i].Content {
			continue
		}
		j.runs[run].Differing++
		if first < 0 {
			first = i
		}
	}
	if first < 0 {
		return
	}
	if !history.isCounted() && !trial.isCounted() {
		j.earlier[run]++
	}
	size := measureGap(history.cost, trial.cost) + measureGap(history.Lost, trial.Lost)
	if !j.largest[run].admits(size) {
		return
	}
	d := comparison.Difference{Order: string(number)}
	for _, n := range slices.Concat(history.decisions, trial.decisions) {
		if n.IsHidden || j.erased.has(n.BuyerKey) {
			return
		}
		d.BuyerKey = n.BuyerKey
	}
	// The accounts' memory is reused, and most differences are pushed out again before anyone reads them.
	was, is := account{notes: slices.Clone(history.notes)}, account{notes: slices.Clone(trial.notes)}
	j.largest[run].add(size, func() comparison.Difference {
		explainOrder(&d, &was, &is, first, j.tariffs)
		return d
	})
}

func (j *orderJudge) fillResult(result *comparison.Result) {
	money, places := map[string]*moneyTotals{}, map[string]*placeTotals{}
	for i := range j.totals {
		maps.Copy(money, j.totals[i].money)
		maps.Copy(places, j.totals[i].places)
	}
	currencies, locations := slices.Sorted(maps.Keys(money)), slices.Sorted(maps.Keys(places))
	warn := func(format string, args ...any) {
		result.Warnings = append(result.Warnings, fmt.Sprintf(format, args...))
	}
	for i := range j.runs {
		run := &j.runs[i]
		j.totals[i].fillRun(run, currencies, locations)
		run.Differences = j.largest[i].appendTo(run.Differences)
		if j.earlier[i] > 0 {
			warn("%s: the totals exclude cart reservations and orders from before the period. "+
				"The decisions differ for %d of them.", run.Name, j.earlier[i])
		}
		if more := j.totals[i].expired - j.totals[0].expired; more > 0 {
			warn("%s: reservations expired without a shipment for %s more units than in history. "+
				"These units count as fulfilled, and their cost is included.", run.Name, formatUnits(more))
		}
	}
	history := &j.runs[0].Orders
	if result.ServesUnequally() {
		warn("The runs do not fulfil the same units, and unfulfilled units add no cost. Compare the lost sales, "+
			"and the cost of the common orders, "+
			"for which all runs fulfil the same number of units (%d of %d).", history.Common, history.Count)
	}
	if history.ExpiredUnits > 0 {
		warn("In history the reservations of %s units expired without a shipment. In all runs, "+
			"expired units count as fulfilled and their cost is included, but they do not count towards promises kept.",
			formatUnits(j.totals[0].expired))
	}
	if j.givenUp > 0 {
		warn("Orders that could not be filled in history, and were then fully or partly cancelled: %d. "+
			"No run counts the cancelled units as lost or as fulfilled, "+
			"so compare the fill rate at the first decision.", j.givenUp)
	}
	if !slices.ContainsFunc(j.runs, func(r comparison.Run) bool { return r.Decisions > 0 }) {
		warn("Nothing was decided in the period.")
	}
}
