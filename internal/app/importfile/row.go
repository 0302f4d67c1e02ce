package importfile

import (
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/state"
)

// Event types that are treated apart.
const (
	TypeCount     = "stock.counted"
	typeOrder     = "order.placed"
	typeSale      = "sale.completed"
	typeShipped   = "order.shipped"
	typeCancelled = "order.cancelled"
	typeReturned  = "return.received"
	typeLink      = "identity.linked"
	typeConsent   = "consent.changed"
	typeProduct   = "product"
	typeLocation  = "location"
)

var typeOfKind = map[string]string{Locations: typeLocation, Products: typeProduct, Stock: TypeCount, Links: typeLink,
	Consents: typeConsent, History: typeOrder, OpenOrders: typeOrder}

// Phases of an import. Each needs the one before it to have reached all groups.
const (
	PhaseReference = iota
	phaseStock
	phasePeople
	phaseTrade
)

// steps orders the event types: by phase, and among events of one time by rank. Other types count as reference data.
var steps = map[string]struct{ phase, rank int }{
	typeLocation: {PhaseReference, 0}, typeProduct: {PhaseReference, 0},
	TypeCount: {phaseStock, 0},
	typeLink:  {phasePeople, 0}, "identity.split": {phasePeople, 1}, typeConsent: {phasePeople, 2}, "traits.changed": {phasePeople, 2},
	typeSale: {phaseTrade, 0}, typeOrder: {phaseTrade, 1}, typeCancelled: {phaseTrade, 2},
	typeShipped: {phaseTrade, 3}, "order.collected": {phaseTrade, 3}, typeReturned: {phaseTrade, 4},
}

// Row is one event, and where it was read.
type Row struct {
	importbody.ImportRow
	Position
	Type    string
	Key     string // its order, or else its SKU
	Subject string // what the events of one order, receipt or shelf have in common; empty for others
	Phase   int
	Index   int        // among all rows, in the order in which they are sent
	Time    state.Time // its own, or its order's if that is later

	from origin
}

// origin is what is known of an event beside its fields.
type origin struct {
	file          *file
	line, section int
	unusedHash    uint64 // of the cells that no field has
	cancelledBy   string // the header of an unused column that marks it as cancelled
}

func (o origin) locate() Position { return Position{o.file.Path, o.line} }

// Label names the row's type in summaries.
func (row *Row) Label() string {
	if len(row.Open) > 0 {
		return typeOrder + ", open"
	}
	return row.Type
}

// appendOrder completes a key by which rows are sorted in time.
func (row *Row) appendOrder(key encoder) encoder {
	rank := steps[row.Type].rank
	if len(row.Open) > 0 { // before its copy in the history, so that it never counts as shipped
		rank = 0
	}
	key.addSortedInt(int64(row.Time))
	key = append(key, byte(rank))
	key.addSortedInt(int64(row.from.file.index)<<40 | int64(row.Line))
	return key
}

func (row *Row) encode(e encoder) encoder {
	e.addInts(row.from.file.index, row.Line, row.from.section, row.Buyer, row.Phase)
	e.addInt64(int64(row.from.unusedHash))
	e.addInt64(int64(row.Time))
	for _, text := range [...]string{row.Type, row.Key, row.Subject, row.from.cancelledBy} {
		e.addText(text)
	}
	e.addInts(len(row.Open))
	for _, l := range row.Open {
		e.addParts(l.Reserved)
		e.addParts(l.Shipped)
		e.addInt64(l.Cancelled)
	}
	return append(e, row.Event...)
}

func decodeRow(value []byte, files []*file) *Row {
	d, row := newDecoder(value), new(Row)
	row.from = origin{file: files[d.readInt()], line: d.readInt(), section: d.readInt()}
	row.Position, row.Buyer, row.Phase = row.from.locate(), d.readInt(), d.readInt()
	row.from.unusedHash, row.Time = uint64(d.readInt64()), state.Time(d.readInt64())
	row.Type, row.Key, row.Subject, row.from.cancelledBy = d.readText(), d.readText(), d.readText(), d.readText()
	for range d.readInt() {
		row.Open = append(row.Open, importbody.ImportLine{Reserved: d.readParts(), Shipped: d.readParts(), Cancelled: d.readInt64()})
	}
	row.Event = []byte(d.text[d.at:])
	return row
}

func (e *encoder) addParts(parts []importbody.ImportPart) {
	e.addInts(len(parts))
	for _, p := range parts {
		e.addText(p.Location)
		e.addText(p.Pool)
		e.addInt64(p.Quantity)
	}
}

func (d *decoder) readParts() (parts []importbody.ImportPart) {
	for range d.readInt() {
		parts = append(parts, importbody.ImportPart{Location: d.readText(), Pool: d.readText(), Quantity: d.readInt64()})
	}
	return parts
}
