package orderrow

// Kind says what a head stands for. It is derived from the [Extras], and only an import changes it.
type Kind uint8

// The kinds of order.
const (
	LiveOrder   Kind = iota // placed by an event
	Reservation             // holds units for an owner, without a sale
	PastOrder               // imported as history, so all its units count as shipped
	OpenOrder               // imported with the units that another system had reserved
)

// The values of [Extras.Imported] and [State.Imported].
const (
	ImportedPast = "history"
	ImportedOpen = "open"
)

// Kind returns [LiveOrder] for an order that is [Unplaced].
func (h *Head) Kind() Kind {
	switch x := h.Extras; {
	case x == nil:
	case x.Owner != "":
		return Reservation
	case x.Imported == ImportedPast:
		return PastOrder
	case x.Imported == ImportedOpen:
		return OpenOrder
	}
	return LiveOrder
}

// IsReservation reports whether the kind is [Reservation].
func (h *Head) IsReservation() bool { return h.ReadExtras().Owner != "" }

// IsImported reports whether the kind is [PastOrder] or [OpenOrder].
func (h *Head) IsImported() bool { return h.ReadExtras().Imported != "" }
