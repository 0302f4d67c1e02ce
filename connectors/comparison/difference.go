package comparison

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Difference is an order, or an occasion for an action, that a run has decided otherwise than history.
type Difference struct {
	Order   string         `json:"order,omitempty"`
	Trigger string         `json:"trigger,omitempty" doc:"the action's trigger"`
	Time    time.Time      `json:"time"`    // the time of the decision
	History DifferenceSide `json:"history"` // the decision as it was made
	Trial   DifferenceSide `json:"trial"`   // the decision in the backtest

	// Whoever keeps a result needs these to drop a difference when its person is erased. Either or both are empty.
	BuyerKey string `json:"-"`
	Customer string `json:"-"`
}

// DifferenceSide is what one run has done, and why.
type DifferenceSide struct {
	Summary  string             `json:"summary"` // a human-readable summary of the decision
	Cost     Amount             `json:"cost,omitempty" doc:"the order's cost, using the tariffs in priced_by"`
	Currency string             `json:"currency,omitempty"`
	Attempts []ExplainedAttempt `json:"attempts,omitempty" doc:"up to 3 sourcing attempts, starting with the first that differs"`
	Actions  []ExplainedAction  `json:"actions,omitempty"` // the actions that were considered, including those that were not offered
}

// ExplainedAttempt is a decision about an order. Its costs are those that its own policy has seen.
type ExplainedAttempt struct {
	ID        string           `json:"id,omitempty" doc:"decision id; set only in the history run"`
	Attempt   int64            `json:"attempt"`
	Because   string           `json:"because"`
	Places    []ExplainedPlace `json:"places" doc:"the best locations, and the locations that the other run chose"`
	Lines     []ExplainedLine  `json:"lines" doc:"up to 8 order lines, differing lines first"`
	MoreLines int              `json:"more_lines"` // the number of lines that are not listed
}

// ExplainedPlace is a candidate of a decision.
type ExplainedPlace struct {
	Location    string `json:"location"`
	Kilometres  int64  `json:"kilometres"` // the distance to the destination
	Fills       string `json:"fills" doc:"units that this location could ship by itself"`
	Alone       Amount `json:"alone" doc:"cost of shipping from this location only"`
	Opportunity Amount `json:"opportunity" doc:"the part of alone that is bid prices"`
	Chosen      bool   `json:"chosen"` // whether the location was chosen
	Why         string `json:"why" doc:"why the location was not chosen"`
}

// ExplainedLine is what a decision has done with one line.
type ExplainedLine struct {
	Line    int64  `json:"line"`
	SKU     string `json:"sku"`
	Outcome string `json:"outcome"` // the result for the line
	Reason  string `json:"reason" doc:"why not all units were allocated"`
	From    string `json:"from" doc:"the allocation, such as: 2 from riverside/store"`
}

// ExplainedAction is an action that was considered.
type ExplainedAction struct {
	Rule     string `json:"rule"`
	Action   string `json:"action"`
	SKU      string `json:"sku,omitempty"`
	Priority Amount `json:"priority,omitempty"` // the priority by which the action was ranked
	Fate     string `json:"fate" doc:"offered, or the reason why the action was not offered"`
}

// Title names what was decided.
func (d *Difference) Title() string {
	if d.Order != "" {
		return d.Order
	}
	return "after " + d.Trigger
}

// Describe puts the outcome into one line.
func (s *DifferenceSide) Describe() string {
	if s.Cost == "" {
		return s.Summary
	}
	return fmt.Sprintf("%s, %s %s", s.Summary, formatNumber(s.Cost.Float(), 2), s.Currency)
}

// Explain gives the reasons in one line, with those against the places that the other side has chosen.
func (s *DifferenceSide) Explain(other *DifferenceSide) string {
	var reasons []string
	for _, a := range s.Actions {
		reasons = append(reasons, "rule "+a.Rule+": "+a.Fate)
	}
	if len(s.Attempts) > 0 {
		reasons = append(reasons, s.Attempts[0].Because)
		for _, p := range s.Attempts[0].Places {
			if !p.Chosen && other.hasChosen(p.Location) {
				reasons = append(reasons, "not "+p.Location+": "+p.Why)
			}
		}
	}
	return strings.Join(reasons, "; ")
}

func (s *DifferenceSide) hasChosen(location string) bool {
	for _, a := range s.Attempts {
		if slices.ContainsFunc(a.Places, func(p ExplainedPlace) bool { return p.Chosen && p.Location == location }) {
			return true
		}
	}
	return false
}
