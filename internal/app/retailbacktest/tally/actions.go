package tally

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An occasion is a trigger of one customer, with the events that have led to it. Runs share their occasions, and
// all that a run offers and suppresses on one counts as one decision.

// occasionBytes is the size of an occasion's hash.
const occasionBytes = 8

func (w *watcher) noteAction(record *operators.Record) {
	switch e := record.Payload.Value.(type) {
	case *event.ActionOffered:
		w.noteOffer(record, e)
	case *event.ActionSuppressed:
		w.actions.Suppressions++
		w.actions.ByReason[e.Reason]++
		n := &actionNote{Trigger: e.Trigger, Decided: candidate{Rule: e.Rule, Action: e.Action, Fate: e.Reason}, Content: w.hashTexts(e.Action, e.Reason)}
		w.addActionNote(record, e.Causes, n)
	case *event.ActionWithdrawn:
		w.actions.Withdrawals++
	}
}

func (w *watcher) noteOffer(record *operators.Record, e *event.ActionOffered) {
	if e.Level > 0 {
		w.actions.Escalations++
		return
	}
	w.actions.Offers++
	w.actions.ByAction[e.Action]++
	n := &actionNote{Trigger: e.Trigger, To: cmp.Or(e.To.Medium, e.To.Role),
		Decided: candidate{Rule: e.Rule, Action: e.Action, SKU: e.Facts.SKU, Priority: e.Score.Priority, Fate: fateOffered},
		Content: w.hashTexts(e.Action, e.Facts.SKU, e.To.Role, e.To.Location, e.To.Staff, e.To.Medium)}
	w.readKey(w.actionStage, record.Key, func(r operators.Reader) bool {
		alert := w.alerts.Stored(r, record.ID)
		if alert != nil {
			for _, c := range alert.Candidates {
				n.Candidates = append(n.Candidates, candidate{Rule: c.Rule, Action: c.Action, SKU: c.SKU, Priority: c.Score.Priority, Fate: c.Fate})
			}
		}
		return alert != nil
	})
	w.addActionNote(record, e.Causes, n)
}

func (w *watcher) hashTexts(texts ...string) uint64 {
	w.text = appendTexts(w.text[:0], texts...)
	return xxh3.Hash(w.text)
}

func (w *watcher) addActionNote(record *operators.Record, causes []string, n *actionNote) {
	n.Run, n.Time = w.run, record.Time
	key := append(append(w.tally.key[:0], ofOccasion), record.Key...)
	w.tally.addNote(binary.BigEndian.AppendUint64(key, w.hashTexts(n.Trigger)+w.hashTexts(causes...)), n)
}

// actionJudge compares one occasion after the other.
type actionJudge struct {
	codec  state.Codec
	erased erasedSet

	// By run.
	runs        []comparison.Run
	notes       [][]*actionNote
	lastOffered []string // customer id
	largest     []ranking
}

func newActionJudge(t *Tally, runs []comparison.Run, erased erasedSet) *actionJudge {
	return &actionJudge{codec: t.codec, erased: erased, runs: runs, notes: make([][]*actionNote, len(runs)),
		lastOffered: make([]string, len(runs)), largest: newRankings(len(runs), t.cfg.Differences)}
}

func (j *actionJudge) takeNote(value []byte) error {
	n := new(actionNote)
	if err := j.codec.Decode(value, n); err != nil {
		return fmt.Errorf("read the note of an action: %w", err)
	}
	j.notes[n.Run] = append(j.notes[n.Run], n)
	return nil
}

func (j *actionJudge) closeKey(key []byte) {
	customer, history := string(key[:len(key)-occasionBytes]), j.notes[0]
	for run, trial := range j.notes {
		if j.lastOffered[run] != customer && slices.ContainsFunc(trial, (*actionNote).isOffer) {
			j.lastOffered[run] = customer
			j.runs[run].Actions.Customers++
		}
		if len(history)+len(trial) > 0 {
			j.runs[run].Decisions++
		}
		if slices.EqualFunc(history, trial, isSameAction) {
			continue
		}
		j.runs[run].Differing++
		size := weighLacking(history, trial) + weighLacking(trial, history)
		if j.largest[run].admits(size) && !j.erased.has(customer) {
			j.largest[run].add(size, func() comparison.Difference { return explainOccasion(customer, history, trial) })
		}
	}
	clear(j.notes)
}

// isSameAction allows for the time that messages take between groups, but not for a reminder that comes later.
func isSameAction(a, b *actionNote) bool {
	return a.Content == b.Content && measureGap(a.Time, b.Time) < float64(state.Minute)
}

// weighLacking sums the priorities of the offers that the other run has not made.
func weighLacking(notes, others []*actionNote) (size float64) {
	for _, n := range notes {
		if !slices.ContainsFunc(others, func(other *actionNote) bool { return other.Content == n.Content }) {
			size += float64(n.Decided.Priority)
		}
	}
	return size
}

func (j *actionJudge) listDifferences() {
	for i := range j.runs {
		j.runs[i].Differences = j.largest[i].appendTo(j.runs[i].Differences)
	}
}

func explainOccasion(customer string, history, trial []*actionNote) comparison.Difference {
	first := slices.MinFunc(slices.Concat(history, trial), func(a, b *actionNote) int { return cmp.Compare(a.Time, b.Time) })
	return comparison.Difference{Trigger: first.Trigger, Time: first.Time.Wall().UTC(), Customer: customer,
		History: explainActions(history, first.Time), Trial: explainActions(trial, first.Time)}
}

func explainActions(notes []*actionNote, began state.Time) (side comparison.DifferenceSide) {
	var parts []string
	var considered []candidate
	for _, n := range notes[:min(len(notes), shownLines)] {
		text := n.Decided.Action + " suppressed (" + n.Decided.Fate + ")"
		if n.isOffer() {
			text = n.Decided.Action + " offered (" + strings.Trim(n.To+", "+n.Decided.SKU, ", ") + ")"
		}
		if minutes := (n.Time - began) / state.Minute; minutes > 0 {
			text += fmt.Sprintf(" %d min later", int64(minutes))
		}
		parts = append(parts, text)
		considered = append(considered, n.Candidates...)
	}
	// A suppression is among the candidates only if something else was offered in its place.
	for _, n := range notes[:len(parts)] {
		if !slices.ContainsFunc(considered, func(c candidate) bool { return c.Rule == n.Decided.Rule && c.Fate == n.Decided.Fate }) {
			considered = append(considered, n.Decided)
		}
	}
	for _, c := range considered {
		shown := comparison.ExplainedAction{Rule: c.Rule, Action: c.Action, SKU: c.SKU, Fate: c.Fate}
		if c.Priority != 0 {
			shown.Priority = comparison.Amount(c.Priority.String())
		}
		side.Actions = append(side.Actions, shown)
	}
	side.Summary = cmp.Or(strings.Join(parts, ", "),
		"nothing: no rule applied, the priority was too low, or the action was a duplicate")
	return side
}
