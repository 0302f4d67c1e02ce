package rehearsal

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Query is the name under which a stage answers a [Question]. All nodes know it from feature.ImportRehearsal on.
const Query = "rehearsal"

// Question has the rows of one key, in the order in which they would be applied.
type Question struct {
	Now   state.Time `v:"now"`
	Rows  []Row      `v:"rows"`
	Facts []Fact     `v:"facts"` // that earlier rows would have published
}

// Row is an imported event.
type Row struct {
	Time  state.Time `v:"time"`
	Event Payload    `v:"event"`
}

// Fact is a row of a broadcast table that exists only in the rehearsal. Lookups see it, but scans don't.
type Fact struct {
	Name  Name    `v:"name"`
	Value Payload `v:"value"` // empty if the row is withdrawn
}

// Name names a row of a broadcast table.
type Name struct {
	Table string `v:"table"`
	Row   string `v:"row"`
}

// Answer answers a [Question].
type Answer struct {
	Outcomes  []Outcome `v:"outcomes"` // one for each row
	Published []Fact    `v:"published"`
	// Read are the broadcast rows that were looked up in the cluster. An asker who has a fact for one must ask again with it.
	Read []Name `v:"read"`
}

// Outcome is empty for a row that would be applied.
type Outcome struct {
	IsDuplicate bool   `v:"duplicate"`
	Code        string `v:"code"` // of a refusal
	Detail      string `v:"detail"`
}

// Payload holds at most one value, in a form that can travel between nodes.
type Payload struct {
	Order    *event.OrderImported   `v:"order"`
	Sale     *event.SaleImported    `v:"sale"`
	Count    *event.StockCounted    `v:"count"`
	Product  *event.Product         `v:"product"`
	Location *event.Location        `v:"location"`
	Service  *event.DeliveryService `v:"service"`
	Price    *event.Price           `v:"price"`
	Staff    *event.Staff           `v:"staff"`
	Rate     *event.ExchangeRate    `v:"rate"`
}

// NewPayload reports false for a value that can't be rehearsed.
func NewPayload(value state.Visitable) (p Payload, ok bool) {
	switch v := value.(type) {
	case *event.OrderImported:
		p.Order = v
	case *event.SaleImported:
		p.Sale = v
	case *event.StockCounted:
		p.Count = v
	case *event.Product:
		p.Product = v
	case *event.Location:
		p.Location = v
	case *event.DeliveryService:
		p.Service = v
	case *event.Price:
		p.Price = v
	case *event.Staff:
		p.Staff = v
	case *event.ExchangeRate:
		p.Rate = v
	}
	return p, p != Payload{}
}

func (p *Payload) unwrap() state.Visitable {
	switch {
	case p.Order != nil:
		return p.Order
	case p.Sale != nil:
		return p.Sale
	case p.Count != nil:
		return p.Count
	case p.Product != nil:
		return p.Product
	case p.Location != nil:
		return p.Location
	case p.Service != nil:
		return p.Service
	case p.Price != nil:
		return p.Price
	case p.Staff != nil:
		return p.Staff
	case p.Rate != nil:
		return p.Rate
	}
	return nil
}
