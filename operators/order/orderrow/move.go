package orderrow

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Move makes the running attempt one that seeks another place for units. They stay as they are until it has found one.
type Move struct {
	To           string   `v:"to"`            // the only location that may serve them, or ""
	From         []string `v:"from"`          // the locations that they are to leave, sorted; with To, none means any
	FirstAttempt int64    `v:"first_attempt"` // the move is off if its location holds units of an earlier one

	TakesUnreserved bool `v:"takes_unreserved"` // failed, expired and backordered units are moved, and before others
	ChangesStore    bool `v:"changes_store"`    // the customer is to collect the order wherever it goes

	Author   string `v:"author"` // empty if a deadline was missed
	Reason   string `v:"reason"`
	Document string `v:"document"` // the id of the intervention

	VerifiedAuthor *event.VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

// MaxLeft bounds [Move.From], which the head must have room for.
//
// Limit (orders): Locations from which one manual intervention can reassign an order's units.
// Beyond (refusal): The intervention is rejected with `intervention_refused`. Specify a location or lines.
const MaxLeft = 32

// Takes reports whether a part is one of those that are to be moved.
func (m *Move) Takes(p *ReservedPart) bool {
	if p.IsConsigned() {
		return false
	}
	if len(m.From) > 0 {
		return slices.Contains(m.From, p.Location)
	}
	return m.To != "" && p.Location != m.To
}

// CountMovable returns how many of a line's units the move could be about.
func (m *Move) CountMovable(l *Line) (units int64) {
	if m.TakesUnreserved {
		units = l.CountUnreserved()
	}
	return units + l.SumMatching(m.Takes)
}

// CountUnreserved returns the goods that are still owed, and that no place holds.
func (l *Line) CountUnreserved() int64 {
	if l.WithoutStock {
		return 0
	}
	return l.Failed + l.Expired + l.Backordered
}

// IsWhole reports whether all units move or none. A location that has missed a deadline may still report a shipment
// without lines, and nobody could tell which of its units that means if some had stayed.
func (m *Move) IsWhole() bool { return m != nil && (m.To != "" || m.Author == "") }

// Describe says who has moved the units and why, for the decision's reason.
func (m *Move) Describe() string {
	switch {
	case m.Author == "":
		return "sourced again: " + m.Reason
	case m.To == "":
		return "sourced again by " + m.Author + ": " + m.Reason
	}
	return "moved to " + m.To + " by " + m.Author + ": " + m.Reason
}

// HideAuthor returns a decision's reason without the name and the words that [Move.Describe] has put first. They are
// free text, so nothing tells where they end, and all that follows them goes too.
func HideAuthor(because string) string {
	switch {
	case strings.HasPrefix(because, "sourced again by "):
		return "sourced again by a person"
	case strings.HasPrefix(because, "moved to "):
		return "moved by a person"
	}
	return because
}

func (m *Move) mostBytes() int {
	if m == nil {
		return 0
	}
	return (len(m.From) + 8) * (event.MaxText + 8)
}

// HasShippedDespiteMove reports whether a location that has lost units of an order has sent any. What left before the
// move is in its progress, and what left later is in the history.
func (t *Tables) HasShippedDespiteMove(r operators.Reader, location string) bool {
	progress, _ := t.Progress.Get(r, location)
	hasShipped := progress.Shipped > 0
	isFromThere := func(l event.ChangedLine) bool {
		return slices.ContainsFunc(l.Parts, func(p event.Part) bool { return p.Location == location })
	}
	t.History.Each(r, "", func(_ string, e *event.OrderChanged) {
		if e.Change == event.ChangeShipped && slices.ContainsFunc(e.Lines, isFromThere) {
			hasShipped = true
		}
	})
	return hasShipped
}

// Hold says that a person has stopped the work on an order.
type Hold struct {
	Author string     `v:"author"` // who put the order on hold
	Reason string     `v:"reason"` // the reason that the author gave
	Since  state.Time `v:"since"`  // when the hold began
	Until  state.Time `v:"until"`  // when its reservations expire after all

	// The authenticated identity that put the order on hold; absent if none was verified.
	VerifiedAuthor *event.VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

func (h *Hold) mostBytes() int {
	if h == nil {
		return 0
	}
	n := 64 + len(h.Author) + len(h.Reason)
	if a := h.VerifiedAuthor; a != nil {
		n += 32 + len(a.Name) + len(a.Subject)
	}
	return n
}
