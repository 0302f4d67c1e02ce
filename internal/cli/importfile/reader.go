// Package importfile reads the files of an import, CSV or JSON, into rows in the order in which they must be sent.
//
// It checks only what it needs to form events; nodes check the rest. A fault of one row leaves out its event and
// is listed. A fault after which nobody knows where an event ends is an error. All rows are held in memory.
//
// Start at [Reader]. table.go reads CSV, and document.go JSON.
package importfile

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/textfile"
	"anabranch.dev/state"
)

// Kinds of files, whose rows need no type.
const (
	Locations  = "locations"
	Products   = "products"
	Stock      = "stock"
	Links      = "links"
	Consents   = "consents"
	History    = "history"
	OpenOrders = "open-orders"
)

// Event types that are treated apart.
const (
	TypeCount   = "stock.counted"
	typeOrder   = "order.placed"
	typeSale    = "sale.completed"
	typeShipped = "order.shipped"
)

var typeOfKind = map[string]string{Locations: "location", Products: "product", Stock: TypeCount, Links: "identity.linked", Consents: "consent.changed", OpenOrders: typeOrder}

// Phases of an import. Each needs the one before it to have reached all groups.
const (
	PhaseReference = iota
	phaseStock
	phasePeople
	phaseTrade
)

// steps orders the event types: by phase, and among events of one time by rank.
var steps = map[string]struct{ phase, rank int }{
	TypeCount:         {phaseStock, 0},
	"identity.linked": {phasePeople, 0}, "identity.split": {phasePeople, 1}, "consent.changed": {phasePeople, 2}, "traits.changed": {phasePeople, 2},
	typeSale: {phaseTrade, 0}, typeOrder: {phaseTrade, 1}, "order.cancelled": {phaseTrade, 2},
	typeShipped: {phaseTrade, 3}, "order.collected": {phaseTrade, 3}, "return.received": {phaseTrade, 4},
}

// Row is one event, and where it was read.
type Row struct {
	importbody.ImportRow
	Position
	Type  string
	Key   string // its order, or else its SKU
	Phase int

	time state.Time
	rank int
}

// Position is a line of a file.
type Position struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

func (p Position) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Refusal is a row that is not imported.
type Refusal struct {
	Position
	Type   string `json:"type"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// Reader collects the rows of files.
type Reader struct {
	Shapes    []wire.Shape
	AsOf      time.Time         // of counts and reference data without a time
	Zone      *time.Location    // of times in CSV that have no offset
	DateOrder string            // see [textfile.ListTimeLayouts]
	Columns   map[string]string // the field of a CSV column, by its header
	Defaults  map[string]string // for fields that a CSV file lacks or leaves empty

	Rows    []*Row
	Refused []Refusal
	Notes   []string // what was assumed or left out

	buyers map[string]int
}

// ReadFile adds the rows of a file. Without a kind, each must have its type.
func (r *Reader) ReadFile(path, kind string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	text := textfile.NewReader(path, f)
	in := bufio.NewReaderSize(text, 64<<10)
	head, err := in.Peek(1024)
	if err != nil && err != io.EOF {
		return err
	}
	if head = bytes.TrimLeft(head, " \t\n["); len(head) == 0 || head[0] == '{' || head[0] == ']' {
		err = r.readDocuments(path, kind, in)
		r.Notes = append(r.Notes, text.Notes...)
		return err
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("%s: CSV must be in a file, not a pipe: %w", path, err)
	}
	return r.readTable(path, kind)
}

func (r *Reader) refuseRow(at Position, eventType string, cause error) {
	r.Refused = append(r.Refused, Refusal{at, eventType, "row_invalid", cause.Error()})
}

// chooseType returns the type of a row that names none.
func chooseType(kind string, hasReceipt bool) string {
	switch {
	case kind != History:
		return typeOfKind[kind]
	case hasReceipt:
		return typeSale
	}
	return typeOrder
}

// chooseTime returns the time of a row that has none, or 0 if it must have its own. Without AsOf, reference data are
// older than anything that a topic brings.
func (r *Reader) chooseTime(eventType string) state.Time {
	switch phase := steps[eventType].phase; {
	case phase <= phaseStock && !r.AsOf.IsZero():
		return state.TimeOf(r.AsOf)
	case phase == PhaseReference:
		return state.Day
	}
	return 0
}

// addRow completes a row. customer is any text by which a buyer's rows are alike.
func (r *Reader) addRow(row *Row, customer []byte) {
	row.Phase, row.rank = steps[row.Type].phase, steps[row.Type].rank
	if len(row.Open) > 0 { // before its copy in the history, so that it never counts as shipped
		row.rank = 0
	}
	if len(customer) > len("null") {
		if r.buyers == nil {
			r.buyers = map[string]int{}
		}
		row.Buyer = cmp.Or(r.buyers[string(customer)], len(r.buyers)+1)
		r.buyers[string(customer)] = row.Buyer
	}
	r.Rows = append(r.Rows, row)
}

// SortRows orders the rows by phase and time. What follows an order comes after it, whatever its time.
func (r *Reader) SortRows() {
	orders, ended, shipments := map[string]*Row{}, map[string]bool{}, false
	for _, row := range r.Rows {
		if row.Type == typeOrder && (orders[row.Key] == nil || len(row.Open) > 0) {
			orders[row.Key] = row
		}
	}
	for _, row := range r.Rows {
		if placed := orders[row.Key]; placed != nil && row.Phase == phaseTrade {
			row.time, row.Buyer, shipments = max(row.time, placed.time), placed.Buyer, shipments || row.Type == typeShipped
			if row.Type != typeOrder || len(row.Open) > 0 {
				ended[row.Key] = true
			}
		}
	}
	if n := len(orders) - len(ended); shipments && n > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("the history has no shipment for %d of its orders, which count as shipped; import those that are still open with --open-orders", n))
	}
	slices.SortStableFunc(r.Rows, func(a, b *Row) int {
		if a.Phase == phaseStock && b.Phase == phaseStock && a.Key != b.Key { // so that a node loads each SKU once
			return cmp.Compare(a.Key, b.Key)
		}
		return cmp.Or(cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.time, b.time), cmp.Compare(a.rank, b.rank))
	})
	r.noteRepeatedCounts()
}

// noteRepeatedCounts finds equal counts, such as of two bins, which a node can't tell from a repeat.
func (r *Reader) noteRepeatedCounts() {
	var repeated []Position
	sku, seen := "", map[string]bool{}
	for _, row := range r.Rows {
		if row.Type != TypeCount {
			continue
		}
		if row.Key != sku {
			sku = row.Key
			clear(seen)
		}
		if seen[string(row.Event)] {
			repeated = append(repeated, row.Position)
		}
		seen[string(row.Event)] = true
	}
	if len(repeated) > 0 {
		r.Notes = append(r.Notes, fmt.Sprintf("%d of the counts, such as %s, repeat another row and are not added to it; add up the bins or lots of a location", len(repeated), repeated[0]))
	}
}
