package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// OrderImported ("order.imported") is a past event of an order. Exactly one of the events is set.
type OrderImported struct {
	Order     string          `v:"order"` // or the document of a return without one
	Placed    *OrderPlaced    `v:"placed"`
	Open      []OpenLine      `v:"open"` // of an open order: one for each line of Placed
	Cancelled *OrderCancelled `v:"cancelled"`
	Shipped   *OrderShipped   `v:"shipped"`
	Returned  *ReturnReceived `v:"returned"`
}

// OpenLine says what has become of a line of an open order.
type OpenLine struct {
	Reserved  []Part `v:"reserved"`
	Shipped   []Part `v:"shipped"`
	Cancelled int64  `v:"cancelled"`
}

// SaleImported ("sale.imported") is a past sale, or a past return that names its receipt. It moves no stock.
type SaleImported struct {
	Sold     *SaleCompleted  `v:"sold"`
	Returned *ReturnReceived `v:"returned"`
}

// ClockMoved is the payload of [operators.TypeImportClock]. Its key chooses the group.
type ClockMoved struct {
	Key string `v:"key"`
}

// HoldImported ("hold.imported", order → SKU → order) states what another system has reserved. The answer has
// the same parts with their pools, each cut down to what the stock covers.
type HoldImported struct {
	Order  string     `v:"order"`
	Wanted []HoldPart `v:"wanted"`
	Held   []HoldPart `v:"held"` // of the answer: one for each wanted part, or none if the request has failed
}

// DemandImported ("demand.imported", key SKU) is a past sale or order, for the forecast. Negative numbers take one back.
type DemandImported struct {
	Location string     `v:"location"`
	Time     state.Time `v:"time"`
	Units    int64      `v:"units"`
	Demands  int64      `v:"demands"`
}

// MarkKept ("mark.kept", order or receipt → identifier) says that the mark of an import holds a hash of the identifier.
type MarkKept struct {
	Key       string `v:"key"` // of the order or receipt
	Row       string `v:"row"`
	IsReceipt bool   `v:"receipt"`
}

// MarkLeft ("mark.left", identifier → order or receipt) makes the mark of an import forget its buyer.
type MarkLeft struct {
	Row    string `v:"row"`
	Erased bool   `v:"erased"`
}

// Erases implements operators.Erasing, so that the files which hold the former mark are swept.
func (e *MarkLeft) Erases(string) (name string, erases bool) { return "", e.Erased }

// IsImported reports whether a fact tells of the past, so that nobody should act on it.
func (f *Fact) IsImported(c operators.Context) bool {
	return (f.Source == operators.ImportSource || f.Source == SourceAllocation || f.Source == "") && f.followsImport(c)
}

// followsImport is apart so that its caller is inlined, and other facts pay for no call.
func (f *Fact) followsImport(c operators.Context) bool {
	if c.Cause().Source == operators.ImportSource { // which a topic's record may claim too
		return operators.IsImport(c)
	}
	return f.Source == operators.ImportSource && c.Level() >= feature.Imports
}
