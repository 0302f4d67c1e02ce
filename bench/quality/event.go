package main

import (
	"fmt"
	"strings"
	"time"
)

// Types of events.
const (
	eventLink  = "identity.linked"
	eventView  = "product.viewed"
	eventOrder = "order.placed"
	eventSale  = "sale.completed"
)

const sku = "shirt"

// object is a JSON object.
type object = map[string]any

// personEvent is an input event with its ground truth.
type personEvent struct {
	person        int // who really acted; the product never sees it
	id, typ       string
	time, arrival time.Duration // from the start of the season
	identifiers   []identifier

	isProved          bool   // the link is authenticated
	brand             string // the sender; empty for the retailer
	channel, location string
}

func (e *personEvent) isPurchase() bool { return e.typ == eventOrder || e.typ == eventSale }

func newEnvelope(id, typ string, t time.Duration) object {
	return object{"id": id, "source": "quality", "type": typ, "time": seasonStart.Add(t)}
}

// buildJSON returns the event as its sender would write it.
func (e *personEvent) buildJSON() object {
	body := newEnvelope(e.id, e.typ, e.time)
	var ids []object
	for _, id := range e.identifiers {
		switch {
		case id.typ == typePayment:
			body["payment_token"] = id.value
		case e.brand != "":
			ids = append(ids, object{"type": id.typ, "value": id.value, "brand": e.brand})
		default:
			ids = append(ids, object{"type": id.typ, "value": id.value})
		}
	}
	switch e.typ {
	case eventLink:
		body["identifiers"] = ids
		body["rule"] = "form"
		if e.isProved {
			body["rule"], body["authenticated"] = "login", true
		}
		return body
	case eventView:
		body["sku"] = sku
	case eventOrder:
		body["order"] = e.id
	case eventSale:
		body["receipt"], body["location"] = e.id, e.location
	}
	body["customer"], body["channel"] = ids, e.channel
	if e.isPurchase() {
		body["currency"] = "EUR"
		body["lines"] = []object{{"line": 1, "sku": sku, "quantity": 1, "unit_price": "30"}}
	}
	return body
}

func (e *personEvent) String() string {
	var parts []string
	for _, id := range e.identifiers {
		parts = append(parts, id.label+" "+id.value)
	}
	if e.isProved {
		parts = append(parts, "authenticated")
	}
	if e.brand != "" {
		parts = append(parts, "from "+e.brand)
	}
	return fmt.Sprintf("day %d, person %d, %s %s: %s", e.time/day, e.person, e.typ, e.id, strings.Join(parts, ", "))
}
