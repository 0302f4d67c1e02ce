package intake

// The kinds of documents and parked events that this package tells apart. An order has more.
const (
	KindCancelled = "cancelled"
	KindShipped   = "shipped"
	KindRejected  = "rejected"
	KindReturned  = "returned" // whether it names an order or a receipt
	KindVoided    = "voided"
	KindShortfall = "shortfall"
	KindReady     = "ready" // supply
	KindReopened  = "reopened"
	KindGivenUp   = "given up" // of a reservation
	KindNotice    = "told "    // begins the kind of a notification
)

// Kinds of events that have no document.
const (
	KindPicking    = "picking"
	KindPicked     = "picked"
	KindIntervened = "intervened" // Document is the event's id, and Parts are its lines
)
