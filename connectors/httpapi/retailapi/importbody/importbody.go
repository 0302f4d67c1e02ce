// Package importbody declares the bodies of /v1/imports, for the server and for its clients. It has no
// code, and links no retail operator, so a reader of import files need not depend on them.
//
// The names of its types are schema names in the OpenAPI document, so they must not change.
//
// Start at [ImportBatch].
package importbody

import (
	"encoding/json"
	"time"

	"anabranch.dev/engine/core"
)

// MaxImportRows bounds a batch.
//
// Limit (api): Rows per import request.
// Beyond (refusal): The request gets 422 `wrong_type`.
const MaxImportRows = 5_000

// ImportBatch is the body of an import's request.
type ImportBatch struct {
	LogTime  time.Time   `json:"log_time,omitzero" required:"false" doc:"the time to which a replay clock advances before the import; must not be in the future"`
	Rows     []ImportRow `json:"rows,omitempty" maxItems:"5000" doc:"rows for the same order, inventory position or person are applied in sequence"`
	Rehearse bool        `json:"rehearse,omitempty" doc:"only for /v1/imports/check: return the result that an import would give, taking earlier rows of this batch into account"`
}

// ImportRow is one event of the past.
type ImportRow struct {
	Event json.RawMessage `json:"event" doc:"the event, in the same format as on a topic; id and source are ignored"`
	Open  []ImportLine    `json:"open,omitempty" doc:"for an order.placed that is still open: one item per order line"`
	Buyer int             `json:"buyer,omitempty" doc:"an arbitrary number; rows with the same number are also applied in sequence"`
}

// ImportLine says what has become of a line of an open order.
type ImportLine struct {
	Reserved  []ImportPart `json:"reserved,omitempty"`  // the reserved units, by location
	Shipped   []ImportPart `json:"shipped,omitempty"`   // the shipped units, by location
	Cancelled int64        `json:"cancelled,omitempty"` // the cancelled units
}

// ImportPart is a quantity at one place.
type ImportPart struct {
	Location string `json:"location,omitempty"`
	Pool     string `json:"pool,omitempty"`
	Quantity int64  `json:"quantity"`
}

// ImportAnswer has the outcome of each row of a batch.
type ImportAnswer struct {
	Rows []ImportOutcome `json:"rows"` // the outcome of each row
}

// ImportOutcome is what became of a row.
type ImportOutcome struct {
	Outcome   string           `json:"outcome" enum:"applied,duplicate,refused,valid,again" doc:"valid: the row passed a check; again: the row must be resent"`
	Code      string           `json:"code,omitempty"`   // why the row was rejected
	Detail    string           `json:"detail,omitempty"` // a human-readable explanation of the code
	Unknown   []string         `json:"unknown_fields,omitempty" doc:"unknown fields that were ignored"`
	Shortages []ImportShortage `json:"shortages,omitempty" doc:"reservations that the stock did not cover"`
}

// ImportShortage is the JSON form of order.Shortage.
type ImportShortage struct {
	Line     int64  `json:"line"`
	SKU      string `json:"sku"`
	Location string `json:"location"`
	Pool     string `json:"pool"`
	Wanted   int64  `json:"wanted"` // the units that the row wanted to reserve
	Held     int64  `json:"held"`   // the units that were reserved
}

// WeighedProducts is a page of the products whose quantities have decimals.
type WeighedProducts struct {
	Decimals map[string]int64 `json:"decimals" doc:"decimal places by SKU; may be empty even if there is a next page"`
	Next     string           `json:"next,omitempty" doc:"cursor to pass as after; absent on the last page"`
}

// Outcomes of a row.
const (
	ImportApplied   = core.OutcomeApplied
	ImportDuplicate = core.OutcomeDuplicate
	ImportRefused   = core.OutcomeRefused
	ImportValid     = "valid"
	ImportAgain     = "again"
)
