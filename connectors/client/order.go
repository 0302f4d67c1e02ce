package client

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"unicode"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Placement is the response to an order. The lookup "decisions" has the decision's full explanation.
type Placement struct {
	Order    string       `v:"order"`
	Decision Decision     `v:"decision"`
	Lines    []PlacedLine `v:"lines"`
}

// Decision sums up how an order is sourced.
type Decision struct {
	ID         string           `v:"id"`
	Attempt    int64            `v:"attempt"`
	Time       state.Time       `v:"time"`
	Failed     bool             `v:"failed"`  // true for the decision of an allocation.failed record
	Because    string           `v:"because"` // a human-readable explanation
	Policy     event.PolicyRef  `v:"policy"`
	Cost       event.Cost       `v:"cost"`
	Deliveries []event.Delivery `v:"deliveries"`
}

// PlacedLine is the outcome of one line. Its fields mean the same as those of [event.DecidedLine].
type PlacedLine struct {
	Line     int64        `v:"line"`
	SKU      string       `v:"sku"`
	Quantity int64        `v:"quantity"`
	Outcome  string       `v:"outcome"` // "allocated", "backordered" or "failed"
	Reason   string       `v:"reason"`
	Parts    []event.Part `v:"parts"`
}

// PlaceOrder places an order and returns its decision. An order without stock is no error: see the lines' outcomes.
//
// key is the idempotency key, such as the checkout's id. Repeating a call with the same key and order returns the same
// decision, and reserves nothing more.
func (c *Client) PlaceOrder(ctx context.Context, key string, order *event.OrderPlaced) (*Placement, error) {
	if key == "" || key != strings.TrimSpace(key) || strings.ContainsFunc(key, unicode.IsControl) {
		return nil, fmt.Errorf("place order: the idempotency key %q is empty, "+
			"or has control characters or surrounding spaces", key)
	}
	if order == nil {
		return nil, fmt.Errorf("place order with key %q: the order is nil", key)
	}
	request := transport.Post(Event{ID: key, Data: order}, "orders")
	request.Header = http.Header{"Idempotency-Key": {key}}
	var placement Placement
	response, err := c.call(ctx, request, &placement)
	if err != nil {
		return nil, fmt.Errorf("place order %q: %w", order.Order, err)
	}
	if placement.Decision.ID == "" {
		return nil, fmt.Errorf("place order %q: %s: the response has no decision; check Config.Addresses",
			order.Order, response.Addr)
	}
	return &placement, nil
}
