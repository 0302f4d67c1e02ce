package linearizability

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"anabranch.dev/internal/lib/wait"
)

// Shop runs clients that send random requests to random nodes and record them in a [History].
type Shop struct {
	API     API
	Name    string // prefix of its SKUs, orders and keys
	Nodes   int
	Seed    uint64
	Timeout time.Duration // how long a client waits for an answer
	Pause   time.Duration // between two requests of a client, at most
	History *History

	mu         sync.Mutex // guards unexpected
	unexpected []error
}

// Counted is the SKU whose n-th delivery has 2ⁿ units, so its stock shows which
// deliveries were applied.
const Counted = "counted"

// Scarce are the SKUs that orders compete for. Several short histories are checked
// faster than a long one.
var Scarce = []string{"scarce-1", "scarce-2", "scarce-3"}

func allSKUs() []string { return append([]string{Counted}, Scarce...) }

// Rivals is how many orders compete for one idempotency key at most.
const Rivals = 2

// maxCounted limits the deliveries of Counted to quantities that an event may have.
const maxCounted = 20

// Open creates the location and products, outside the history, and receives the first stock.
func (s *Shop) Open(ctx context.Context) error {
	bodies := []string{`{"id":"l-1","type":"location","location":"riverside","kind":"store","channel":"own_store","lat":39.93,"lon":116.45,"pools":["store"]}`}
	for _, sku := range allSKUs() {
		bodies = append(bodies, fmt.Sprintf(`{"id":"p-%[1]s","type":"product","sku":%[1]q,"price":"8.00","currency":"CNY"}`, s.Name+sku))
	}
	for _, body := range bodies {
		if err := s.tryNodes(ctx, func(node int) bool {
			a, err := s.API(ctx, node, &Request{Method: http.MethodPost, Path: eventsPath, Body: body})
			return err == nil && a.Status == http.StatusOK
		}); err != nil {
			return fmt.Errorf("%s: %w", body, err)
		}
	}
	c := s.newClient(0)
	for _, sku := range allSKUs() {
		first := c.nextDelivery(sku)
		if err := s.tryNodes(ctx, func(node int) bool { return c.receiveStock(ctx, node, first).Outcome >= Done }); err != nil {
			return err
		}
	}
	return nil
}

// tryNodes tries the nodes in turn until done returns true.
func (s *Shop) tryNodes(ctx context.Context, done func(node int) bool) error {
	for node := 0; !done(node % s.Nodes); node++ {
		if !wait.Sleep(ctx, 20*time.Millisecond) {
			return ctx.Err()
		}
	}
	return nil
}

// Run runs the clients until ctx ends.
func (s *Shop) Run(ctx context.Context, clients int) {
	var running sync.WaitGroup
	for id := 1; id <= clients; id++ {
		c := s.newClient(id)
		running.Go(func() {
			for wait.Sleep(ctx, time.Duration(c.rng.Int64N(int64(s.Pause)))) {
				c.doRandomOperation(ctx)
			}
		})
	}
	running.Wait()
}

// Close reads the final stock from every node. It fails if a node never answers or if
// there were unexpected responses.
func (s *Shop) Close(ctx context.Context) error {
	for _, stale := range []bool{false, true} {
		for node := range s.Nodes {
			for _, sku := range allSKUs() {
				c := s.newClient(node)
				for c.readStock(ctx, node, sku, stale).Outcome != Done {
					if !wait.Sleep(ctx, 20*time.Millisecond) {
						return fmt.Errorf("node %d does not answer: %w", node+1, ctx.Err())
					}
				}
			}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return errors.Join(s.unexpected...)
}

// recordUnexpected records a response that no fault can explain.
func (s *Shop) recordUnexpected(o *Operation, a *Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unexpected = append(s.unexpected, fmt.Errorf("%v: status %d: %s", o, a.Status, a.Body))
}

func (c *client) doRandomOperation(ctx context.Context) {
	sku := allSKUs()[c.rng.IntN(len(allSKUs()))]
	switch n := c.rng.IntN(100); {
	case n < 30:
		c.readStock(ctx, c.rng.IntN(c.Nodes), sku, false)
	case n < 55:
		c.readStock(ctx, c.rng.IntN(c.Nodes), sku, true)
	case n < 75:
		c.placeRandomOrder(ctx)
	case n < 85 && len(c.placed) > 0:
		o := c.placed[c.rng.IntN(len(c.placed))]
		c.sendWithRetries(ctx, Operation{Kind: Cancel, SKU: o.SKU, Command: o.Command}, c.cancelOrder)
	default:
		if o := c.nextDelivery(sku); sku != Counted || o.Command < maxCounted {
			c.sendWithRetries(ctx, o, c.receiveStock)
		}
	}
}

func (c *client) nextDelivery(sku string) Operation {
	o := Operation{Kind: Receive, SKU: sku, Command: c.History.nextCommand(sku + " received"), Quantity: 1 + c.rng.Int64N(3)}
	if sku == Counted {
		o.Quantity = 1 << min(o.Command, maxCounted)
	}
	return o
}

// placeRandomOrder places one order, or two that compete for a key through different nodes.
func (c *client) placeRandomOrder(ctx context.Context) {
	sku := Scarce[c.rng.IntN(len(Scarce))]
	o := Operation{Kind: Place, SKU: sku, Command: Rivals * c.History.nextCommand(sku), Content: 1, Quantity: 1 + c.rng.Int64N(3)}
	if c.rng.IntN(6) > 0 {
		if done := c.sendWithRetries(ctx, o, c.placeOrder); done.Outcome == Done {
			c.placed = append(c.placed, done)
		}
		return
	}
	rival, node := o, c.rng.IntN(c.Nodes)
	rival.Command, rival.Content = o.Command+1, 2
	var both sync.WaitGroup
	both.Go(func() { c.placeOrder(ctx, node, o) })
	both.Go(func() { c.placeOrder(ctx, (node+1)%c.Nodes, rival) })
	both.Wait()
	if c.rng.IntN(2) == 0 {
		c.placeOrder(ctx, c.rng.IntN(c.Nodes), rival)
	}
}

// sendWithRetries sends a command to a random node, sometimes to two at once. It nearly
// always retries a failure and sometimes a success, and returns the last result.
func (c *client) sendWithRetries(ctx context.Context, o Operation, do func(ctx context.Context, node int, o Operation) Operation) (last Operation) {
	for range 6 {
		node := c.rng.IntN(c.Nodes)
		twice := c.rng.IntN(4) == 0
		var both sync.WaitGroup
		if twice {
			both.Go(func() { do(ctx, (node+1)%c.Nodes, o) })
		}
		last = do(ctx, node, o)
		both.Wait()
		enough := 10 // of 12
		if last.Outcome != Done && last.Outcome != Duplicate {
			enough = 1
		}
		if c.rng.IntN(12) < enough || ctx.Err() != nil {
			break
		}
	}
	return last
}
