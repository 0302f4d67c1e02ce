package explanation

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Render expands a stored decision.
func (d *Decision) Render(h *Subject) DecisionRow {
	row, _ := d.render(h)
	return row
}

// RenderWithLines also expands the decision's lines: those in its own row, and those of further rows.
func (d *Decision) RenderWithLines(h *Subject, further [][]byte) (DecisionRow, []LineExplanation) {
	row, listed := d.render(h)
	lines := renderLines(nil, d.Lines, listed)
	for _, facts := range further {
		lines = renderLines(lines, facts, listed)
	}
	return row, lines
}

// render also returns the places as the facts list them, which is how the facts of lines name them.
func (d *Decision) render(h *Subject) (row DecisionRow, listed []PlaceTerms) {
	row = DecisionRow{ID: d.ID, Attempt: d.Attempt, Round: d.Round, Time: d.Time, Failed: d.Failed, Because: d.Because,
		Policy: event.PolicyRef{Name: policy.NameAllocation, Version: d.Policy},
		Origin: h.Origin, Cost: d.Cost, Decimals: d.Decimals}
	if len(d.Plan) == 0 {
		return row, nil
	}
	k := newFactReader(d.Plan)
	row.Places = make([]PlaceTerms, k.readCount())
	name := ""
	for i := range row.Places {
		name = k.readName(name)
		row.Places[i].Location = name
	}
	row.Compared, row.Pruned = k.readInt(), k.readInt()
	wanted := k.readInt()
	best := sourcing.Plan{Filled: k.readInt(), Cost: state.Decimal(k.readInt())}
	row.IsLaterParcel = k.notes&noteLaterParcel != 0
	switch {
	case d.Failed || d.Cost.Total != best.Cost: // the decision did not get its plan
	case k.notes&noteProven != 0:
		row.Optimality = Proven
	case k.notes&noteNotProven != 0:
		row.Optimality = NotProven
	}
	split, pricePerKM := state.Decimal(k.readInt()), state.Decimal(0)
	if k.layout == layoutCompact {
		split, pricePerKM = lengthen(int64(split)), state.Decimal(k.readInt())
	}
	k.readPlaces(row.Places, pricePerKM)
	alone, others := k.readPlans(wanted, row.Places)
	row.Bound = k.readBounds(d.Decimals)
	k.readRuleCosts(row.Places)
	k.readOpportunity(row.Places, others)
	for i := range row.Places {
		if !row.Places[i].Joins {
			row.Places[i].Split = split
		}
		row.Places[i].compareWithBest(&best, &row)
	}
	listed = row.Places
	if k.layout == layoutCompact {
		var candidates []PlaceTerms
		row.Places, candidates = rankPlaces(listed)
		for _, t := range candidates[:max(0, min(alone, int64(len(candidates))))] {
			row.Plans = append(row.Plans, PlanCost{Locations: []string{t.Location}, Unfilled: wanted - t.Fills, Total: t.Alone})
		}
	}
	row.Plans = append(row.Plans, others...)
	for i := range row.Plans {
		row.Plans[i].deriveTerms(row.Places, row.IsLaterParcel)
	}
	return row, listed
}

// rankPlaces takes places by location and orders them as [Writer.listPlaces] picks them. It also
// returns the candidates, best alone first.
func rankPlaces(places []PlaceTerms) (all, candidates []PlaceTerms) {
	candidates = slices.DeleteFunc(slices.Clone(places), func(t PlaceTerms) bool { return t.Fills == 0 })
	slices.SortStableFunc(candidates, func(a, b PlaceTerms) int { return cmp.Or(cmp.Compare(b.Fills, a.Fills), cmp.Compare(a.Alone, b.Alone)) })
	candidates = candidates[:min(len(candidates), sourcing.MaxCandidates)]
	rank := map[string]int{} // 0 for the rest
	for i, t := range candidates {
		rank[t.Location] = i - len(candidates)
	}
	for _, t := range places {
		if t.Chosen {
			rank[t.Location] = -len(candidates) - 1
		}
	}
	all = slices.Clone(places)
	slices.SortStableFunc(all, func(a, b PlaceTerms) int { return rank[a.Location] - rank[b.Location] })
	return all, candidates
}

// compareWithBest computes what a place would cost alone and why it was not chosen.
func (t *PlaceTerms) compareWithBest(best *sourcing.Plan, row *DecisionRow) {
	decimals := row.Decimals
	if t.Fills > 0 {
		t.Alone = t.Shipping + t.Distance + t.Capacity + t.Acceptance + t.Rules + t.Opportunity + event.Amount(t.Handling, t.Fills, decimals)
	}
	if t.Fills > 0 && row.IsLaterParcel {
		t.Alone += t.Split
	}
	switch {
	case t.Chosen:
		t.Why = ""
	case t.Why != "":
	case t.Fills == 0:
		t.Why = sourcing.WhyShort
	case t.Fills < best.Filled:
		t.Why = fmt.Sprintf("fills %d of %d alone", event.InUnits(t.Fills, decimals), event.InUnits(best.Filled, decimals))
	case t.Alone > best.Cost:
		t.Why = "dearer by " + (t.Alone - best.Cost).String()
	default:
		t.Why = "equal cost, later name"
	}
}

// renderLines expands stored line facts.
func renderLines(lines []LineExplanation, stored []byte, listed []PlaceTerms) []LineExplanation {
	k := newFactReader(stored)
	for len(k.b) > 0 {
		l := LineExplanation{Line: k.readInt(), SKU: k.readString(), Quantity: k.readInt(), Outcome: k.readWord(), Reason: k.readWord()}
		for range k.readCount() {
			l.Parts = append(l.Parts, k.readPart(listed))
		}
		offers := make([]LineOffered, k.readCount())
		l.Omitted = k.readInt()
		if l.Omitted < 0 {
			l.Omitted = ^l.Omitted
			for i := range offers {
				offers[i].BidPrice = state.Decimal(k.readUint())
			}
		}
		k.readOffers(offers, listed)
		for _, o := range offers {
			l.Candidates = append(l.Candidates, explainRefusal(o, listed))
		}
		if !k.broken {
			lines = append(lines, l)
		}
	}
	return lines
}

// explainRefusal adds why nothing was taken from an offer that is not out.
func explainRefusal(o LineOffered, places []PlaceTerms) LineOffered {
	switch {
	case o.Why != "":
	case o.ATP == o.Taken && o.Taken == 0:
		o.Why = sourcing.WhyShort
	case o.Taken == 0:
		o.Why = whyOf(places, o.Location)
	}
	return o
}

// whyOf returns why a place is not in the plan, or "" if it is.
func whyOf(places []PlaceTerms, location string) string {
	for i := range places {
		if places[i].Location == location {
			return places[i].Why
		}
	}
	return "beyond the bound"
}

// deriveTerms splits a plan's total into terms. Only a split's opportunity cost is stored with the plan. The
// others are kept with the places, and handling is the remainder.
func (p *PlanCost) deriveTerms(places []PlaceTerms, isLaterParcel bool) {
	var t event.CostTerms
	if p.Terms != nil {
		t, p.Terms = *p.Terms, nil
	}
	for n, location := range p.Locations {
		i := slices.IndexFunc(places, func(at PlaceTerms) bool { return at.Location == location })
		if i < 0 {
			return
		}
		at := &places[i]
		t.Shipping += at.Shipping + at.Distance
		t.Capacity += at.Capacity
		t.Acceptance += at.Acceptance
		t.Rules += at.Rules
		if n > 0 || isLaterParcel {
			t.Split += at.Split
		}
		if len(p.Locations) == 1 {
			t.Opportunity = at.Opportunity
		}
	}
	t.Handling = p.Total - t.Shipping - t.Capacity - t.Acceptance - t.Rules - t.Split - t.Opportunity
	p.Terms = &t
}
