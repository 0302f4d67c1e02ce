package retailapi

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/state"
)

// pastRow is a row of an import on its way to the log.
type pastRow struct {
	importbody.ImportOutcome
	sent     *importbody.ImportRow
	events   []operators.Event // the row's, and its variants
	subjects []string          // see [importAPI.submitRows]
	reserved []reservedLine
	before   []*pastRow
	done     chan struct{} // closed when the outcome is final
	index    uint64
}

// Codes of refused rows.
const (
	// API error (of one row): An import row has no event, or its event type cannot be imported. Send such types as live
	// events.
	codeNotImportable = "not_importable"
	// API error (of one row): An import row's reserved, shipped or cancelled quantities do not match the order lines.
	codeOpenInvalid = "open_line_invalid"
)

// maxOpenParts bounds the places of one line, so that it fits into its row.
//
// Limit (api): Stock pools at which one line of an imported order is reserved or shipped.
// Beyond (refusal): The row is rejected with `open_line_invalid`.
const maxOpenParts = 32

func (r *pastRow) refuse(code, detail string) *pastRow {
	r.Outcome, r.Code, r.Detail = importbody.ImportRefused, code, problem.TruncateDetail(detail)
	return r
}

// importHeaders give no time, or a repeat would have another.
var importHeaders = []connectors.Header{{Key: "ce_source", Value: []byte(backend.APISource)}, {Key: "ce_id", Value: []byte("row")}}

// findFormerEvent returns a conflicting row's event with the pseudonyms of release 0.4.0, if they are others. The
// row may be a repeat of one that was imported with those.
func (a *importAPI) findFormerEvent(row *pastRow, code string) *operators.Event {
	if code != importmark.CodeImportConflict {
		return nil
	}
	former := a.decodeRow(row.sent, true)
	if former.Outcome == importbody.ImportRefused || former.events[0].ID == row.events[0].ID {
		return nil
	}
	return &former.events[0]
}

func (a *importAPI) decodeRow(in *importbody.ImportRow, keepsFormerPseudonyms bool) *pastRow {
	row := &pastRow{sent: in, ImportOutcome: importbody.ImportOutcome{Outcome: importbody.ImportValid}}
	record := connectors.RawRecord{Value: in.Event, Headers: importHeaders, KeepsFormerPseudonyms: keepsFormerPseudonyms}
	record.OnUnknown = func(field string) { row.Unknown = wire.AddUnknownName(row.Unknown, field) }
	if len(in.Event) > 0 {
		a.Decoder.Decode("", &record, func(e operators.Event) { row.events = append(row.events, e) })
	}
	if len(row.events) == 0 {
		return row.refuse(codeNotImportable, "the row contains no event")
	}
	for i := range row.events {
		e := &row.events[i]
		switch {
		case e.Reject != nil:
			_, why := wire.ExplainReject(e.Reject)
			return row.refuse(e.Reject.Code, why)
		case i > 0 && !connectors.IsVariant(e):
			return row.refuse(problem.CodeManyEvents, "the row contains several events; put exactly one event in each row")
		case e.Time > state.TimeOf(time.Now())+core.MaxClockAhead:
			return row.refuse(operators.CodeClockAhead, fmt.Sprintf("time %s is in the future", e.Time))
		case !a.convertToImport(e, row):
			return row.refuse(codeNotImportable, e.Type+" can't be imported; send it as a live event")
		}
		// Replies are found by the id, and timelines show it. It is made of pseudonyms, so it tells nothing.
		content, err := wire.MarshalJSON(a.trimNames(e.Payload.Value))
		if err != nil {
			return row.refuse(problem.CodeInternal, err.Error())
		}
		if a.mayNeedRecount(e.Type) {
			content = append(content, event.KindRecount...)
		}
		sum := sha256.Sum256(strconv.AppendInt(append(content, e.Type...), int64(e.Time), 10))
		e.Source, e.ID = operators.ImportSource, hex.EncodeToString(sum[:10])
	}
	if in.Buyer != 0 {
		row.subjects = append(row.subjects, "buyer/"+strconv.Itoa(in.Buyer))
	}
	if len(in.Open) > 0 {
		if err := row.addOpenLines(in.Open); err != nil {
			return row.refuse(codeOpenInvalid, err.Error())
		}
	}
	return row
}

// convertToImport gives an event the type that only notes the past, and adds its subjects to the row. It reports
// whether there is one. Reference data and what is said about persons keep theirs, because the latest time wins.
func (a *importAPI) convertToImport(e *operators.Event, row *pastRow) bool {
	var people []event.Identifier
	asOrder := func(past *event.OrderImported) { e.Type, e.Payload.Value = "order.imported", past }
	asSale := func(past *event.SaleImported) { e.Type, e.Payload.Value = "sale.imported", past }
	place := ""
	switch v := e.Payload.Value.(type) {
	case *event.StockCounted:
		e.Type, place = "stock.imported", v.Location
	case *event.OrderPlaced:
		people = identity.BuyerIdentifiers(v.Customer, v.PaymentToken)
		asOrder(&event.OrderImported{Order: v.Order, Placed: v})
	case *event.OrderCancelled:
		asOrder(&event.OrderImported{Order: v.Order, Cancelled: v})
	case *event.OrderShipped:
		asOrder(&event.OrderImported{Order: v.Order, Shipped: a.trimShipment(v)})
	case *event.OrderCollected:
		asOrder(&event.OrderImported{Order: v.Order, Shipped: &event.OrderShipped{Order: v.Order, Document: v.Document, Location: v.Location, Lines: v.Lines, Substitutes: v.Substitutes}})
	case *event.SaleCompleted:
		people = identity.BuyerIdentifiers(v.Customer, v.PaymentToken)
		asSale(&event.SaleImported{Sold: v})
	case *event.ReturnReceived:
		if v.NamesReceipt() && v.Order == "" {
			asSale(&event.SaleImported{Returned: v})
		} else {
			asOrder(&event.OrderImported{Order: order.ReturnKey(v), Returned: v})
		}
	case *event.IdentityLinked, *event.IdentitySplit, *event.ConsentChanged, *event.TraitsChanged:
	case *event.Location, *event.Product, *event.Price, *event.Staff, *event.ExchangeRate, *event.DeliveryService:
	default:
		return false
	}
	input := a.Plan.Input(e.Type)
	if input == nil {
		return false
	}
	row.subjects = append(row.subjects, operators.RowKey(input.Port.Stage, input.Key(e.Payload.Value), place))
	for _, id := range people {
		row.subjects = append(row.subjects, id.Value)
	}
	return true
}

// addOpenLines makes the row's order an open one. Orders that reserve at the same place get its stock in their order.
func (r *pastRow) addOpenLines(lines []importbody.ImportLine) error {
	e, _ := r.events[0].Payload.Value.(*event.OrderImported)
	if e == nil || e.Placed == nil || len(lines) != len(e.Placed.Lines) {
		return fmt.Errorf("the row's field 'open' lists %d lines, "+
			"so the event must be an order.placed with that many lines", len(lines))
	}
	for i, l := range lines {
		ordered, units := &e.Placed.Lines[i], l.Cancelled
		valid := 0 <= units && units <= ordered.Quantity && len(l.Reserved)+len(l.Shipped) <= maxOpenParts
		convert := func(p importbody.ImportPart) event.Part {
			valid = valid && 0 < p.Quantity && p.Quantity <= event.MaxQuantity && (p.Location+p.Pool == "" || event.CheckName("location", p.Location+p.Pool) == nil)
			units += p.Quantity
			return event.Part{Location: strings.TrimSpace(p.Location), Pool: strings.TrimSpace(p.Pool), Quantity: p.Quantity}
		}
		open := event.OpenLine{Reserved: route.MapBodies(l.Reserved, convert), Shipped: route.MapBodies(l.Shipped, convert), Cancelled: l.Cancelled}
		if units > ordered.Quantity {
			return fmt.Errorf("line %d: %d units are reserved, shipped or cancelled, but %d were ordered", ordered.Line,
				units, ordered.Quantity)
		}
		if !valid {
			return fmt.Errorf("line %d: 'reserved' and 'shipped' together may have at most %d entries, each with valid "+
				"location and pool names and a quantity above 0, and 'cancelled' must not be negative",
				ordered.Line, maxOpenParts)
		}
		for _, p := range open.Reserved {
			if p.Location == "" {
				return fmt.Errorf("line %d: the location of the reserved units is missing", ordered.Line)
			}
			r.subjects = append(r.subjects, operators.RowKey("inventory", ordered.SKU, p.Location))
			r.reserved = append(r.reserved, reservedLine{ordered, p.Location})
		}
		e.Open = append(e.Open, open)
	}
	return nil
}

// mayNeedRecount reports whether a row needs another id than it had below feature.HistoryCounts. With the same id, a
// repeat soon after the upgrade would be dropped before the reports of sales could gain it. Its mark still makes it known.
func (a *importAPI) mayNeedRecount(eventType string) bool {
	if eventType != "order.imported" && eventType != "sale.imported" {
		return false
	}
	levels, ok := a.Cluster.(connectors.LevelReader)
	return ok && levels.ReadLevel() >= feature.HistoryCounts
}

// trimNames returns what the cluster keeps of a record with a name, and any other payload as it is. If dropped names
// counted for a row's id, the import that brings them after the upgrade would be taken for a repeat.
func (a *importAPI) trimNames(payload state.Visitable) state.Visitable {
	levels, ok := a.Cluster.(connectors.LevelReader)
	if !ok {
		return payload
	}
	switch record := payload.(type) {
	case *event.Product:
		return record.TrimToLevel(uint64(levels.ReadLevel()))
	case *event.Location:
		return record.TrimToLevel(uint64(levels.ReadLevel()))
	case *event.Staff:
		return record.TrimToLevel(uint64(levels.ReadLevel()))
	}
	return payload
}

// trimShipment drops the tracking while the cluster cannot store it. The leader trims only live shipments.
func (a *importAPI) trimShipment(shipped *event.OrderShipped) *event.OrderShipped {
	if levels, ok := a.Cluster.(connectors.LevelReader); ok {
		return shipped.TrimToLevel(uint64(levels.ReadLevel())).(*event.OrderShipped)
	}
	return shipped
}
