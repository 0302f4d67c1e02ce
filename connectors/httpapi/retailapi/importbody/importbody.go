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
// Limit (api): Rows in one request of an import.
// Beyond (refusal): The request gets 422 `wrong_type`.
const MaxImportRows = 5_000

// ImportBatch is the body of an import's request.
type ImportBatch struct {
	LogTime  time.Time   `json:"log_time,omitzero" required:"false" doc:"to which a replay clock moves first; not after the present"`
	Rows     []ImportRow `json:"rows,omitempty" maxItems:"5000" doc:"those of one order, shelf or person take effect in this order"`
	Rehearse bool        `json:"rehearse,omitempty" doc:"of a check: answer as an import would, after the earlier rows of this batch"`
}

// ImportRow is one event of the past.
type ImportRow struct {
	Event json.RawMessage `json:"event" doc:"as on a topic; id and source are not used"`
	Open  []ImportLine    `json:"open,omitempty" doc:"of an order.placed that is still open: one for each of its lines"`
	Buyer int             `json:"buyer,omitempty" doc:"any number; rows with the same one take effect in order too"`
}

// ImportLine says what has become of a line of an open order.
type ImportLine struct {
	Reserved  []ImportPart `json:"reserved,omitempty"`
	Shipped   []ImportPart `json:"shipped,omitempty"`
	Cancelled int64        `json:"cancelled,omitempty"`
}

// ImportPart is a quantity at one place.
type ImportPart struct {
	Location string `json:"location,omitempty"`
	Pool     string `json:"pool,omitempty"`
	Quantity int64  `json:"quantity"`
}

// ImportAnswer has the outcome of each row of a batch.
type ImportAnswer struct {
	Rows []ImportOutcome `json:"rows"`
}

// ImportOutcome is what became of a row.
type ImportOutcome struct {
	Outcome   string           `json:"outcome" enum:"applied,duplicate,refused,valid,again" doc:"valid: of a check; again: the row must be sent again"`
	Code      string           `json:"code,omitempty"`
	Detail    string           `json:"detail,omitempty"`
	Unknown   []string         `json:"unknown_fields,omitempty" doc:"that were ignored"`
	Shortages []ImportShortage `json:"shortages,omitempty" doc:"reservations that the stock did not cover"`
}

// ImportShortage is the JSON form of order.Shortage.
type ImportShortage struct {
	Line     int64  `json:"line"`
	SKU      string `json:"sku"`
	Location string `json:"location"`
	Pool     string `json:"pool"`
	Wanted   int64  `json:"wanted"`
	Held     int64  `json:"held"`
}

// WeighedProducts is a page of the products whose quantities have decimals.
type WeighedProducts struct {
	Decimals map[string]int64 `json:"decimals" doc:"by SKU; may be empty although there is a next page"`
	Next     string           `json:"next,omitempty" doc:"the next page's after; missing on the last page"`
}

// Outcomes of a row.
const (
	ImportApplied   = core.OutcomeApplied
	ImportDuplicate = core.OutcomeDuplicate
	ImportRefused   = core.OutcomeRefused
	ImportValid     = "valid"
	ImportAgain     = "again"
)
