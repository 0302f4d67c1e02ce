package event

import (
	"fmt"
	"strings"

	"anabranch.dev/operators"
)

// OrderIntervened ("order.intervened") is a manual intervention: it moves an order, puts it on hold, releases it or
// re-sources it.
type OrderIntervened struct {
	_ operators.Input `type:"order.intervened"`

	Order string `v:"order" privacy:"shown" rules:"required,key"` // the order number
	// The intervention; see docs/reference/features/deadlines.md#manual-interventions.
	Action string `v:"action" privacy:"shown" rules:"required,words=intervention"`
	Author string `v:"author" privacy:"remark" rules:"required"` // the person who intervenes, at most 512 bytes
	// The reason, at most 512 bytes. It is stored with the order, so it must not identify the customer.
	Reason string `v:"reason" privacy:"remark" rules:"required"`

	To string `v:"to" privacy:"shown" rules:"key"` // for `move`, the new fulfilling location
	// Restricts `move` or `source` to the units reserved at this location.
	From  string      `v:"from" privacy:"shown" rules:"key"`
	Lines []MovedLine `v:"lines"` // restricts `move` or `source` to these lines

	// Set by Anabranch, which ignores a value that you send: the identity that the HTTP API authenticated.
	VerifiedAuthor *VerifiedAuthor `v:"verified_author" since:"feature.VerifiedAuthors" rare:"true"`
}

// MovedLine names units of an order that are to be served from elsewhere.
type MovedLine struct {
	Line     int64 `v:"line" privacy:"shown" rules:"required"` // the line number, as shown by the order lookup
	Quantity int64 `v:"quantity" privacy:"shown"`              // the units to move; default: all movable units
}

// What a person can do with an order.
const (
	InterventionMove    = "move"
	InterventionHold    = "hold"
	InterventionRelease = "release"
	InterventionSource  = "source"
)

// The changes of an order that follow from a deadline or an intervention.
const (
	ChangeOverdue      = "overdue"
	ChangeMoved        = "moved"
	ChangeNotMoved     = "not_moved"
	ChangeHeld         = "held"
	ChangeHoldReleased = "hold_released"
)

// ChangePickupMoved says that the customer must collect the order at another store.
const ChangePickupMoved = "pickup_moved"

// FindFault says why an intervention could apply to no order, or returns "".
func (e *OrderIntervened) FindFault() string {
	moves := e.Action == InterventionMove || e.Action == InterventionSource
	switch {
	case !moves && e.Action != InterventionHold && e.Action != InterventionRelease:
		return "the action is none of move, hold, release and source"
	case strings.TrimSpace(e.Author) == "" || strings.TrimSpace(e.Reason) == "" || max(len(e.Author), len(e.Reason)) > MaxText:
		return fmt.Sprintf("it needs an author and a reason, of at most %d bytes each", MaxText)
	case (e.Action == InterventionMove) != (e.To != ""):
		return "a move names its location in to, and no other action does"
	case !moves && (e.From != "" || len(e.Lines) > 0):
		return "an order is held and released as a whole, so leave out from and lines"
	case e.To != "" && e.To == e.From:
		return "from and to are the same location"
	}
	seen := map[int64]bool{}
	for _, l := range e.Lines {
		if l.Line < 1 || l.Quantity < 0 || seen[l.Line] {
			return fmt.Sprintf("line %d: name each line once, by its number, and with no negative quantity", l.Line)
		}
		seen[l.Line] = true
	}
	return ""
}
