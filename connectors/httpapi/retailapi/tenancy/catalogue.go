package tenancy

import (
	"context"
	"errors"
	"slices"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// catalogue holds the products that one request or one record names. It is safe for any goroutine.
type catalogue struct {
	stages      *backend.Stages
	consistency connectors.Consistency

	mu       sync.Mutex                // guards products
	products map[string]*event.Product // nil for an SKU that nobody has described
}

func newCatalogue(stages *backend.Stages, consistency connectors.Consistency) *catalogue {
	return &catalogue{stages: stages, consistency: consistency, products: map[string]*event.Product{}}
}

// load asks for each product at its own key, which knows it as soon as its event was answered.
func (c *catalogue) load(ctx context.Context, skus []string) error {
	missing := slices.Compact(slices.Sorted(slices.Values(skus)))
	missing = slices.DeleteFunc(missing, func(sku string) bool { return c.isLoaded(sku) || backend.CheckKey("sku", sku) != nil })
	_, err := backend.ReadEach(ctx, missing, func(ctx context.Context, sku string) (*event.Product, error) {
		key := reference.ProductKey(&event.Product{SKU: sku})
		p, _, err := backend.Query[event.Product](ctx, c.stages, "reference", "product", key, &operators.NoQuestion{}, c.consistency)
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, err
		}
		c.note(sku, p)
		return p, nil
	})
	return err
}

func (c *catalogue) isLoaded(sku string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, isLoaded := c.products[sku]
	return isLoaded
}

func (c *catalogue) note(sku string, p *event.Product) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.products[sku] = p
}

// find returns nil for an SKU that has no product, or that was not loaded.
func (c *catalogue) find(sku string) *event.Product {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.products[sku]
}
