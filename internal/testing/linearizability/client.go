package linearizability

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"syscall"
)

// client is one client of a [Shop]. It turns operations into HTTP requests and responses
// into outcomes.
type client struct {
	*Shop
	id     int
	rng    *rand.Rand
	placed []Operation // orders that it knows to be placed
}

func (s *Shop) newClient(id int) *client {
	return &client{Shop: s, id: id, rng: rand.New(rand.NewPCG(s.Seed, uint64(id)+100))}
}

const (
	eventsPath = "/v1/events"
	ordersPath = "/v1/orders"
)

// sendRequest performs an operation at a node and records it. read parses a 200 response
// and reports whether it is valid.
func (c *client) sendRequest(ctx context.Context, node int, o Operation, r *Request, read func(o *Operation, a *Answer) bool) Operation {
	o.Client, o.Node = c.id, node
	begun := c.History.recordCall(o)
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()
	a, err := c.API(ctx, node, r)
	c.History.recordReturn(begun, func(o *Operation) {
		if errors.Is(err, syscall.ECONNREFUSED) {
			o.Outcome = NotDone // it has reached no process
		}
		if err != nil {
			return // else the outcome stays Maybe
		}
		o.Index, o.Life = a.Index, a.Life
		switch {
		case a.Status == http.StatusOK && read(o, a):
		case a.Status == http.StatusOK:
			c.recordUnexpected(o, a)
		default:
			c.classifyError(o, a)
		}
	})
	return *begun
}

// classifyError derives the outcome from an error response.
func (c *client) classifyError(o *Operation, a *Answer) {
	var problem struct{ Code string }
	if err := json.Unmarshal(a.Body, &problem); err != nil {
		c.recordUnexpected(o, a)
	}
	switch {
	case o.Kind == Place && problem.Code == "idempotency_key_reused":
		o.Outcome = KeyReused
	case o.Kind == Read && a.Status == http.StatusNotFound && !o.Stale:
		o.Outcome, o.Stock = Done, Stock{-1, -1, -1} // impossible: the SKU exists from the start
	case o.Kind == Read && a.Status == http.StatusNotFound:
		o.Outcome = NotDone // a lagging replica
	case a.Status == http.StatusServiceUnavailable:
		o.Outcome = NotDone // the API's promise; an unknown outcome is 504
	case a.Status != http.StatusGatewayTimeout:
		c.recordUnexpected(o, a)
	}
}

func (c *client) readStock(ctx context.Context, node int, sku string, stale bool) Operation {
	path := "/v1/stock/" + c.Name + sku
	if stale {
		path += "?consistency=stale"
	}
	return c.sendRequest(ctx, node, Operation{Kind: Read, SKU: sku, Stale: stale}, &Request{Method: http.MethodGet, Path: path}, func(o *Operation, a *Answer) bool {
		var stock struct {
			Places []struct {
				OnHand   int64 `json:"on_hand"`
				Reserved int64
				ATP      int64
			}
		}
		if err := json.Unmarshal(a.Body, &stock); err != nil || len(stock.Places) != 1 || a.Index == 0 {
			return false
		}
		o.Outcome, o.Stock = Done, Stock(stock.Places[0])
		return true
	})
}

// submitEvent submits an event, which the cluster deduplicates by id.
func (c *client) submitEvent(ctx context.Context, node int, o Operation, body string) Operation {
	return c.sendRequest(ctx, node, o, &Request{Method: http.MethodPost, Path: eventsPath, Body: body}, func(o *Operation, a *Answer) bool {
		var reply struct{ Outcome string }
		if err := json.Unmarshal(a.Body, &reply); err != nil {
			return false
		}
		switch reply.Outcome {
		case "applied":
			o.Outcome = Done
		case "duplicate":
			o.Outcome = Duplicate
		}
		return o.Outcome != Maybe
	})
}

func (c *client) receiveStock(ctx context.Context, node int, o Operation) Operation {
	id := fmt.Sprintf("%s%s-received-%d", c.Name, o.SKU, o.Command)
	return c.submitEvent(ctx, node, o, fmt.Sprintf(`{"id":%q,"type":"stock.received","sku":%q,"location":"riverside","pool":"store","quantity":%d}`,
		id, c.Name+o.SKU, o.Quantity))
}

func (c *client) orderOf(o *Operation) string {
	return fmt.Sprintf("%s%s-%d", c.Name, o.SKU, o.Command)
}

func (c *client) cancelOrder(ctx context.Context, node int, o Operation) Operation {
	return c.submitEvent(ctx, node, o, fmt.Sprintf(`{"id":"cancel-%[1]s","type":"order.cancelled","order":%[1]q,"currency":"CNY"}`, c.orderOf(&o)))
}

// placeOrder places an order under its idempotency key.
func (c *client) placeOrder(ctx context.Context, node int, o Operation) Operation {
	body := fmt.Sprintf(`{"order":%q,"channel":"own_online","location":"riverside","currency":"CNY","lines":[{"line":1,"sku":%q,"quantity":%d,"unit_price":"8.00"}]}`,
		c.orderOf(&o), c.Name+o.SKU, o.Quantity)
	return c.sendRequest(ctx, node, o, &Request{Method: http.MethodPost, Path: ordersPath, Key: c.Name + "key-" + o.idempotencyKey(), Body: body}, func(o *Operation, a *Answer) bool {
		var order struct {
			Decision struct{ ID string }
			Lines    []struct{ Parts []struct{ Quantity int64 } }
		}
		if err := json.Unmarshal(a.Body, &order); err != nil || order.Decision.ID == "" || len(order.Lines) != 1 {
			return false
		}
		for _, p := range order.Lines[0].Parts {
			o.Granted += p.Quantity
		}
		o.Outcome, o.Decision = Done, order.Decision.ID
		return true
	})
}

// API sends a request to a node. An error means that no answer came.
type API func(ctx context.Context, node int, r *Request) (*Answer, error)

// Request is an HTTP request.
type Request struct {
	Method, Path string
	Key          string // Idempotency-Key, empty for none
	Body         string
}

// Answer is a node's HTTP response.
type Answer struct {
	Status int
	Index  uint64 // Anabranch-Index, 0 for none
	Life   int    // counts the node's starts; 0 if unknown
	Body   []byte
}
