package orderrow

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Phase says what an order is waiting for. It is no status of the goods: each [Line] has the states of its own units.
//
// Only the methods in this file change the phase. Each also sets the fields that the new phase owns.
// docs/internals/retail.md has the table of transitions.
type Phase string

// The phases. Their values are stored, and lookups return them.
const (
	Unplaced  Phase = ""          // the order has not arrived; a stored head needs [Head.Expand] first
	Starting  Phase = "starting"  // an attempt is about to begin
	Taking    Phase = "taking"    // waits for a reservation to hand its units over
	Asking    Phase = "asking"    // waits for SKUs to say what could be promised
	Measuring Phase = "measuring" // waits for capacities of the places in question
	Holding   Phase = "holding"   // waits for claims to be granted
	Importing Phase = "importing" // waits for SKUs to hold what an imported order has reserved
	Decided   Phase = "decided"   // nothing is open
)

// IsDecided reports whether the order is known and waits for nothing. A stored head needs [Head.Expand] first.
func (h *Head) IsDecided() bool { return h.Phase == Decided }

// IsPostponed reports whether the next attempt waits for delayed stock events.
func (h *Head) IsPostponed() bool { return h.Phase == Starting && h.ReadExtras().IsDelayed }

// BeginOrder fills the empty head of a new order. It counts as decided until an attempt begins.
func (h *Head) BeginOrder(t *terms.Terms, placed state.Time, lines int) {
	h.Phase, h.Placed, h.Lines, h.Known = Decided, placed, int64(lines), t.HasBuyer()
	h.StoreTerms(t)
}

// BecomeStarting leaves the next attempt to a later call.
func (h *Head) BecomeStarting() { h.Phase, h.Pending = Starting, 0 }

// BecomeTaking waits for the units of a reservation.
func (h *Head) BecomeTaking(reservation string) {
	h.Phase = Taking
	h.EditExtras().Reservation = reservation
}

// BeginAttempt numbers a new attempt, which begins by asking.
func (h *Head) BeginAttempt(now state.Time) {
	h.Attempt++
	h.Round, h.Refused, h.Started = 0, 0, now
	h.BecomeAsking()
}

// PostponeAttempt takes the running attempt back. It gets the same number when it begins again.
func (h *Head) PostponeAttempt() {
	h.Attempt--
	h.BecomeStarting()
}

// BecomeAsking waits for SKUs. The caller counts each question in Pending.
func (h *Head) BecomeAsking() { h.Phase, h.Pending = Asking, 0 }

// BecomeMeasuring waits for the answers of so many capacities.
func (h *Head) BecomeMeasuring(capacities int) { h.Phase, h.Pending = Measuring, int64(capacities) }

// BecomeHolding waits for the claims of a new round. The caller counts each claim in Pending.
func (h *Head) BecomeHolding() { h.Phase, h.Pending, h.Refused = Holding, 0, 0 }

// BecomeImporting waits for the answers of so many SKUs.
func (h *Head) BecomeImporting(skus int) { h.Phase, h.Pending = Importing, int64(skus) }

// BecomeDecided ends an attempt or an import. The head keeps only the numbers of the attempt, its last round and its
// policy. [Rows.ClearAttempt] deletes the attempt's rows.
func (h *Head) BecomeDecided(level uint8) {
	h.Phase, h.Pending, h.Refused = Decided, 0, 0
	if level >= feature.ShortHeads {
		h.Started = 0 // only a running attempt needs it, and the head is stored for over a year
	}
	if h.Extras != nil {
		h.clearAttempt()
	}
}

// compact prepares a copy of the head for storage. A row omits the usual phase.
func (h *Head) compact() {
	if h.IsDecided() {
		h.Phase = ""
	}
}

// Expand returns the head that a stored row stands for.
func (h *Head) Expand() Head {
	head := *h
	head.Phase = cmp.Or(head.Phase, Decided)
	return head
}
