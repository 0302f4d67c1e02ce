package tally

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state/packing"
)

// How much a difference shows.
const (
	shownAttempts = 3
	shownPlaces   = 5 // besides those that either run has chosen
	shownLines    = 8
	shownParcels  = 4
)

// explainOrder fills in both sides, from the first decision that differs.
func explainOrder(d *comparison.Difference, history, trial *account, first int, tariffs *event.AllocationPolicy) {
	history.settle(tariffs.SplitPerParcel)
	trial.settle(tariffs.SplitPerParcel)
	d.Time = slices.Concat(history.decisions[first:], trial.decisions[first:])[0].Time.Wall().UTC()
	d.History, d.Trial = summariseOrder(history, tariffs), summariseOrder(trial, tariffs)
	was, is := expandAttempts(history, first), expandAttempts(trial, first)
	for _, a := range was {
		d.History.Attempts = append(d.History.Attempts, trimAttempt(a, is))
	}
	for _, a := range is {
		a.ID = "" // the cluster would take it for one of its own
		d.Trial.Attempts = append(d.Trial.Attempts, trimAttempt(a, was))
	}
}

func summariseOrder(a *account, tariffs *event.AllocationPolicy) (side comparison.DifferenceSide) {
	if len(a.decisions) == 0 {
		return comparison.DifferenceSide{Summary: "no decision"}
	}
	var parts []string
	for _, p := range a.parcels[:min(len(a.parcels), shownParcels)] {
		parts = append(parts, formatUnits(p.Units)+" from "+p.Location)
	}
	if len(a.parcels) > shownParcels {
		parts = append(parts, fmt.Sprintf("%d parcels in all", len(a.parcels)))
	}
	if a.Waiting > 0 {
		parts = append(parts, formatUnits(a.Waiting)+" waiting")
	}
	if a.Failed > 0 {
		parts = append(parts, fmt.Sprintf("%s failed (worth %s %s)", formatUnits(a.Failed), a.Lost, a.Currency))
	}
	side.Summary = cmp.Or(strings.Join(parts, ", "), "nothing to send")
	if a.decisions[0].Step == stepDecided {
		side.Cost, side.Currency = comparison.Amount(a.cost.String()), cmp.Or(tariffs.Currency, a.Currency)
	}
	return side
}

func formatUnits(thousandths int64) string {
	return strconv.FormatFloat(inUnits(thousandths), 'f', -1, 64)
}

// expandAttempts begins with the last decision if the run has needed no further one.
func expandAttempts(a *account, first int) (attempts []comparison.ExplainedAttempt) {
	rest := a.decisions[max(0, min(first, len(a.decisions)-1)):]
	for _, n := range rest[:min(len(rest), shownAttempts)] {
		attempts = append(attempts, expandAttempt(n))
	}
	return attempts
}

func expandAttempt(n *orderNote) comparison.ExplainedAttempt {
	a := comparison.ExplainedAttempt{Attempt: n.Attempt, Because: orderrow.HideAuthor(n.Because)}
	if len(n.Facts) == 0 {
		return a
	}
	var further [][]byte
	for _, f := range n.Further {
		further = append(further, f.Packed)
	}
	subject := new(explanation.Subject)
	row, lines := explanation.Unpack(n.Facts, subject).RenderWithLines(subject, further)
	a.ID, a.Because = row.ID, orderrow.HideAuthor(row.Because)
	for _, p := range row.Places {
		a.Places = append(a.Places, comparison.ExplainedPlace{Location: p.Location, Kilometres: (p.Metres + 500) / 1000,
			Fills: event.FormatUnits(p.Fills, row.Decimals), Alone: comparison.Amount(p.Alone.String()),
			Opportunity: comparison.Amount(p.Opportunity.String()), Chosen: p.Chosen, Why: cmp.Or(findExclusion(&p, lines), p.Why)})
	}
	decimals := map[int64]int64{}
	for rest := n.Weighed; len(rest) > 0; {
		line, size := packing.IntAt(rest, 0)
		decimals[line], rest = event.Weighed, rest[size:]
	}
	for _, l := range lines {
		var parts []string
		for _, p := range l.Parts {
			parts = append(parts, event.FormatUnits(p.Quantity, decimals[l.Line])+" from "+p.Location+"/"+p.Pool)
		}
		a.Lines = append(a.Lines, comparison.ExplainedLine{Line: l.Line, SKU: l.SKU, Outcome: l.Outcome, Reason: l.Reason, From: strings.Join(parts, ", ")})
	}
	return a
}

// findExclusion returns why a place fills nothing although it has stock, or "". A rule that reads a line excludes
// offers, and leaves the place looking short.
func findExclusion(p *explanation.PlaceTerms, lines []explanation.LineExplanation) string {
	for _, l := range lines {
		for _, offer := range l.Candidates {
			if p.Fills == 0 && offer.Location == p.Location && offer.ATP > 0 {
				return offer.Why
			}
		}
	}
	return ""
}

// trimAttempt keeps what tells an attempt from those of the other run.
func trimAttempt(a comparison.ExplainedAttempt, others []comparison.ExplainedAttempt) comparison.ExplainedAttempt {
	chosen, shared := map[string]bool{}, map[comparison.ExplainedLine]bool{}
	for _, other := range others {
		for _, p := range other.Places {
			chosen[p.Location] = chosen[p.Location] || p.Chosen
		}
		for _, l := range other.Lines {
			shared[l] = true
		}
	}
	places := []comparison.ExplainedPlace{}
	for i, p := range a.Places {
		if i < shownPlaces || p.Chosen || chosen[p.Location] {
			places = append(places, p)
		}
	}
	lines := []comparison.ExplainedLine{}
	for _, isShared := range []bool{false, true} {
		for _, l := range a.Lines {
			if shared[l] == isShared && len(lines) < shownLines {
				lines = append(lines, l)
			}
		}
	}
	a.MoreLines = len(a.Lines) - len(lines)
	a.Places, a.Lines = places, lines
	return a
}
