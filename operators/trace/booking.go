package trace

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Booking adds up what one event moves of one GTIN, and keeps the inventory at that sum.
type Booking struct {
	Shared  operators.In[Share]   `name:"booking.shared" call:"recordShare"`
	Retried operators.In[Refusal] `name:"booking.refused" call:"retryBooking"`

	Moved   operators.Out[event.GoodsMoved]  `name:"goods.moved"`     // key: SKU
	Booked  operators.Out[event.GoodsBooked] `name:"goods.booked"`    // key: location
	Refused operators.Out[Refusal]           `name:"booking.refused"` // to Retried

	Sites    operators.Broadcast[reference.Site] `name:"sites"`
	Items    operators.Broadcast[reference.Item] `name:"items"`
	Products operators.Broadcast[event.Product]  `name:"products"`
	Gates    reference.GateIndex                 `opts:"part"`

	// Shares and their total outlast the moves that can take a share back.
	shares  operators.Table[event.Object]    `name:"shares" lifetime:"Kept+maxBookingAge"` // by key
	total   operators.Table[total]           `name:"total" lifetime:"Kept+maxBookingAge"`  // one row
	awaited operators.Table[operators.Cause] `name:"awaited" rows:"1"`                     // one row, while the timer is set
	timer   operators.Timer                  `name:"packing" call:"endWait"`
}

// Share ("booking.shared", object → booking) sets an object's part in a booking.
type Share struct {
	Move   Move         `v:"move"`
	Object event.Object `v:"object"`
}

// Refusal ("booking.refused") becomes the one dead letter of a booking, whose redrive tries again.
type Refusal struct {
	Hash  string `v:"hash"`
	Empty bool   `v:"empty" since:"feature.EPCISDoubts"` // the event names no goods
}

// total keeps SKU and location, so that a reversal finds them after reference data has changed.
type total struct {
	Sum      Share  `v:"sum"`
	SKU      string `v:"sku"`
	Decimals int64  `v:"decimals"`
	Booked   int64  `v:"booked"` // in the product's units
	Lines    int64  `v:"lines"`  // sent to the inventory
	Refused  bool   `v:"refused"`

	Unnamed state.Decimal `v:"unnamed"` // the part of the sum that names no tags
}

// CodeNotBooked rejects a booking whose place, goods or unit do not fit the reference data.
//
// Dead letter: An EPCIS event's location, goods or unit of measure do not match master data.
// Remedy: Send the missing `location`, `product` or aggregation event, then redrive.
const CodeNotBooked = "epcis_not_booked"

func (o *Booking) recordShare(c operators.Context, e *Share) error {
	t, known := o.total.Get(c, "")
	if !known {
		t.Sum = Share{Move: e.Move, Object: event.Object{GTIN: e.Object.GTIN, Unit: e.Object.Unit}}
	}
	before, _ := o.shares.Get(c, e.Object.Key)
	quantity := t.fitShare(c.Level(), e.Object.Quantity)
	o.shares.Set(c, e.Object.Key, event.Object{Quantity: quantity})
	t.Sum.Object.Quantity += quantity - before.Quantity
	if e.Object.Class {
		t.Unnamed += quantity - before.Quantity
	}
	refused := o.bookDifference(c, &t) != nil
	switch {
	case !refused || t.Refused:
	case e.Object.GTIN == "" && !operators.IsReplay(c):
		o.awaited.Set(c, "", c.Cause())
		o.timer.Set(c, "", c.LogTime()+packingWait)
	default:
		o.Refused.Emit(c, c.Key(), &Refusal{Hash: e.Move.Hash})
	}
	t.Refused = refused
	o.total.Set(c, "", t)
	return nil
}

// fitShare cuts a share that could make the sum wrap. What is left of it is still refused, also if all others are taken back.
func (t *total) fitShare(level uint8, quantity state.Decimal) state.Decimal {
	switch {
	case level < feature.WideSums:
		return quantity
	case t.Sum.Object.Quantity >= absurdQuantity:
		return min(quantity, (hold.MaxQuantity+1)*state.One)
	}
	return min(quantity, absurdQuantity)
}

// packingWait lets a container's content catch up with its move, which takes another way through the groups.
const packingWait = 500 * state.Millisecond

func (o *Booking) endWait(c operators.Context, _ string) error {
	cause, _ := o.awaited.Get(c, "")
	o.awaited.Delete(c, "")
	if t, _ := o.total.Get(c, ""); t.Refused {
		operators.EngineOf(c).RestoreCause(cause)
		o.Refused.Emit(c, c.Key(), &Refusal{Hash: t.Sum.Move.Hash})
	}
	return nil
}

func (o *Booking) retryBooking(c operators.Context, _ *Refusal) error {
	t, _ := o.total.Get(c, "")
	if err := o.bookDifference(c, &t); err != nil {
		return err
	}
	t.Refused = false
	o.total.Set(c, "", t)
	return nil
}

func (o *Booking) bookDifference(c operators.Context, t *total) error {
	m, goods := &t.Sum.Move, &t.Sum.Object
	if t.Booked == 0 {
		if goods.Quantity == 0 {
			return nil
		}
		if err := o.resolveNames(c, t); err != nil {
			return err
		}
	}
	units, ok := convertQuantity(goods, t.Decimals)
	if !ok {
		return operators.Rejectf(CodeNotBooked, "quantity %s with uom %q does not fit product %s", goods.Quantity, goods.Unit, t.SKU)
	}
	if units != t.Booked {
		t.Lines++
		o.Moved.Emit(c, t.SKU, &event.GoodsMoved{SKU: t.SKU, Kind: m.Step, Document: c.Key(), Line: t.Lines,
			Location: m.Location, Quantity: units - t.Booked, Time: m.Time})
		t.Booked = units
		o.notifyGates(c, t)
	}
	return nil
}

// notifyGates sends the booking's total, which replaces the one before.
func (o *Booking) notifyGates(c operators.Context, t *total) {
	m := &t.Sum.Move
	if !o.Gates.HadAnyGate(c, m.Location) {
		return
	}
	e := &event.GoodsBooked{ID: event.HashContent(nil, c.Key()), SKU: t.SKU, Document: m.Hash, Quantity: t.Booked, Time: m.Time}
	switch m.Step {
	case event.StepReceived:
		e.Kind = event.BookedReceipt
	case event.StepShipped:
		e.Kind = event.BookedShipment
	case event.StepSold: // a named tag is marked as sold, and must not cover a second one
		e.Kind, e.Quantity = event.BookedSale, int64(t.Unnamed/state.One)
		e.IsTotal = c.Level() >= feature.ExitEvidence
	default:
		return
	}
	o.Booked.Emit(c, m.Location, e)
}

func (o *Booking) resolveNames(c operators.Context, t *total) error {
	m := &t.Sum.Move
	if t.Sum.Object.GTIN == "" {
		return o.rejectGoods(c)
	}
	if m.Location, _ = reference.FindSite(c, o.Sites, m.GLN); m.Location == "" {
		return rejectPlace(c, m.GLN)
	}
	p := o.Products.Get(c, reference.FindItem(c, o.Items, t.Sum.Object.GTIN))
	if p == nil {
		return operators.Rejectf(CodeNotBooked, "no product has the GTIN %s", t.Sum.Object.GTIN)
	}
	t.SKU, t.Decimals = p.SKU, p.Decimals
	return nil
}

// rejectGoods names the first of the objects that stand for no amount of a product.
func (o *Booking) rejectGoods(c operators.Context) error {
	first, count := "", 0
	o.shares.Each(c, "", func(key string, share *event.Object) {
		if share.Quantity != 0 {
			first, count = cmp.Or(first, key), count+1
		}
	})
	name, _, isClass := strings.Cut(first, hashScheme)
	fault := "is no GTIN, and nothing is known to be packed in it"
	if name = strings.TrimSpace(name); isClass && strings.HasPrefix(name, "(01)") {
		fault = "has no quantity"
	} else if isClass {
		fault = "is no GTIN"
	}
	if count > 1 {
		fault += fmt.Sprintf("; %d objects of the event are not booked", count)
	}
	return operators.Rejectf(CodeNotBooked, "%s %s", operators.Public(name), operators.Public(fault))
}

func rejectPlace(c operators.Context, place string) error {
	switch {
	case c.Level() < feature.EPCISDoubts:
		return operators.Rejectf(CodeNotBooked, "no location has the GLN %q", place)
	case place == "":
		return operators.Rejectf(CodeNotBooked, "the event has neither bizLocation nor readPoint")
	}
	return operators.Rejectf(CodeNotBooked, "no location has the gln %s", operators.Public(strings.ReplaceAll(place, " ", " or ")))
}

// thousandths says how much of a unit of measure is a thousandth of a kilogram, litre or metre.
var thousandths = map[string]state.Decimal{
	"KGM": state.One / 1000, "LTR": state.One / 1000, "MTR": state.One / 1000,
	"GRM": state.One, "MLT": state.One, "MMT": state.One,
}

// convertQuantity returns pieces, or thousandths of weighed goods.
func convertQuantity(goods *event.Object, decimals int64) (units int64, ok bool) {
	size, ok := state.One, goods.Unit == "" && goods.Quantity%state.One == 0
	if decimals == event.Weighed {
		size, ok = thousandths[goods.Unit]
	}
	if !ok {
		return 0, false
	}
	units = int64((goods.Quantity + size/2) / size)
	return units, units >= 0 && units <= hold.MaxQuantity
}
