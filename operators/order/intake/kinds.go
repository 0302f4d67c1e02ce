package intake

// The kinds of documents and parked events.
const (
	KindCancelled = "cancelled"
	KindShipped   = "shipped"
	KindRejected  = "rejected"
	KindReturned  = "returned" // whether it names an order or a receipt
	KindVoided    = "voided"
	KindShortfall = "shortfall"
	KindReady     = "ready" // supply
	KindReopened  = "reopened"
	KindGivenUp   = "given up" // of a reservation; Reason is the owner
	KindNotice    = "told "    // begins the kind of a notification
)

// Kinds of events that have no document.
const (
	KindPicking     = "picking"
	KindPicked      = "picked"
	KindIntervened  = "intervened" // Document is the event's id, and Parts are its lines
	KindEdited      = "edited"
	KindPlacedAgain = "placed again" // unchanged and without reopen, behind a parked cancellation
	KindHandover    = "handover"     // of a reservation's units; Document is the order
	KindTracked     = "tracked"      // a further report of a shipment, of which only the tracking counts
)
