package tenancy

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Sender turns the events of one body into the tenant's own, or refuses them.
type Sender struct {
	*Tenant
	dropped []string // the fields that the event at hand has lost
}

// NewSender returns the sender of one body.
func NewSender(c *access.Caller, stages *backend.Stages) *Sender {
	return &Sender{Tenant: newTenant(c, stages)}
}

// MaySend reports whether a tenant may send events of a type.
func MaySend(e state.Visitable) bool { return new(Sender).findRule(e) != nil }

// AdoptEvent is an [access.EventCheck]. It gives each name in the event its stored form.
func (s *Sender) AdoptEvent(ctx context.Context, e *operators.Event) (dropped []string, err error) {
	adopt := s.findRule(e.Payload.Value)
	if adopt == nil {
		return nil, s.caller.RequireAllBrands(e.Type)
	}
	if e.Change != nil { // its table and key would order it among the rows of others
		return nil, s.caller.RequireAllBrands("a change record of a database")
	}
	s.dropped = nil
	err = adopt(ctx, e.Type)
	return s.dropped, err
}

// rule adopts one event of a type.
type rule func(ctx context.Context, eventType string) error

// findRule returns nil for a type that no tenant may send. TestEveryFieldHasARule lists what becomes of each field.
//
// The documents of stock events keep their numbers: they are unique only within their SKU, which is the tenant's.
func (s *Sender) findRule(payload state.Visitable) rule {
	switch e := payload.(type) {
	case *event.Product:
		return ruleOf(e, s.adoptProduct)
	case *event.Campaign:
		return ruleOf(e, s.adoptCampaign)
	case *event.Price:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockCounted:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockReceived:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockOrdered:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockTransferred:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockAdjusted:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockWithheld:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockReleased:
		return s.ruleOfSKU(&e.SKU)
	case *event.StockAsked:
		return ruleOf(e, s.adoptEnquiry)
	case *event.Click:
		return ruleOf(e, s.adoptClick)
	case *event.AdShown:
		return ruleOf(e, s.adoptAd)
	case *event.FeedbackGiven:
		return ruleOf(e, s.adoptFeedback)
	case *event.ConsentChanged:
		return ruleOf(e, s.adoptConsent)
	}
	return s.findRuleOfTrade(payload)
}

func ruleOf[E any](e *E, adopt func(context.Context, *E) error) rule {
	return func(ctx context.Context, _ string) error { return adopt(ctx, e) }
}

func (s *Sender) ruleOfSKU(sku *string) rule {
	return func(ctx context.Context, _ string) error { return s.ResolveSKUs(ctx, sku) }
}

// qualifyAll gives some names that the tenant makes their stored form.
func (s *Sender) qualifyAll(names ...*string) error {
	for _, name := range names {
		*name = s.Qualify(*name)
		if len(*name) > state.MaxKeyBytes {
			return backend.CheckKey("with the brand before it, a name of this event is too long", *name)
		}
	}
	return nil
}

// drop empties a field that names something of the retailer's, on which the event would have an effect.
func (s *Sender) drop(field string, value *string) {
	if *value != "" {
		*value, s.dropped = "", append(s.dropped, field)
	}
}

// adoptBrand gives an event that names no brand the tenant's first.
func (s *Sender) adoptBrand(what string, brand *string) error {
	if *brand == "" {
		*brand = s.caller.Brands[0]
	}
	return s.caller.RequireBrand(what, *brand)
}

// adoptProduct takes a name that is none of the tenant's products yet for a new one, whoever else has such an SKU.
func (s *Sender) adoptProduct(ctx context.Context, e *event.Product) error {
	name := e.SKU
	if err := s.loadMeanings(ctx, []string{name}); err != nil {
		return err
	}
	sku, isKnown := s.findSKU(name)
	if !isKnown {
		if err := s.qualifyAll(&sku); err != nil {
			return err
		}
	}
	if err := s.products.load(ctx, []string{sku}); err != nil {
		return err
	}
	before := s.products.find(sku)
	if before == nil {
		before = new(event.Product)
	}
	if e.Brand == "" && s.caller.HasBrand(before.Brand) {
		e.Brand = before.Brand
	}
	if err := s.adoptBrand("product "+name, &e.Brand); err != nil {
		return err
	}
	// A GTIN leads every reader's tags to one SKU, so with another's a tenant would take over their stock.
	if e.GTIN != before.GTIN {
		s.drop("gtin", &e.GTIN)
		e.GTIN = before.GTIN
	}
	e.SKU = sku
	s.products.note(sku, e) // later events of the body may name it
	return s.adoptRelatives(ctx, e)
}

// adoptRelatives resolves the other products that a product names. Its sizes name each other, so some are yet to be described.
func (s *Sender) adoptRelatives(ctx context.Context, e *event.Product) error {
	for i := range e.Parts {
		if err := s.ResolveSKUs(ctx, &e.Parts[i].SKU); err != nil {
			return err
		}
	}
	if err := s.loadMeanings(ctx, e.Sizes); err != nil {
		return err
	}
	for i, name := range e.Sizes {
		if _, isKnown := s.findSKU(name); !isKnown || s.products.find(s.Qualify(name)) != nil {
			e.Sizes[i] = s.Qualify(name)
		}
	}
	return nil
}

func (s *Sender) adoptCampaign(_ context.Context, e *event.Campaign) error {
	if len(e.Brands) == 0 {
		e.Brands = []string{s.caller.Brands[0]}
	}
	if at := slices.IndexFunc(e.Brands, func(brand string) bool { return !s.caller.HasBrand(brand) }); at >= 0 {
		return s.caller.RequireBrand("campaign "+e.Campaign, e.Brands[at])
	}
	return s.qualifyAll(&e.Campaign)
}

func (s *Sender) adoptEnquiry(ctx context.Context, e *event.StockAsked) error {
	s.drop("staff", &e.Staff)
	return s.ResolveSKUs(ctx, &e.SKU)
}

// adoptTouch adopts what a customer has seen or done. With an SKU, the brand is that of its product.
func (s *Sender) adoptTouch(ctx context.Context, sku, brand, campaign *string) error {
	if *sku != "" {
		if err := s.ResolveSKUs(ctx, sku); err != nil {
			return err
		}
		if p := s.products.find(*sku); p != nil && *brand == "" && s.caller.HasBrand(p.Brand) {
			*brand = p.Brand
		}
	}
	if err := s.adoptBrand("the event", brand); err != nil {
		return err
	}
	return s.qualifyAll(campaign)
}

func (s *Sender) adoptClick(ctx context.Context, e *event.Click) error {
	return s.adoptTouch(ctx, &e.SKU, &e.Brand, &e.Campaign)
}

func (s *Sender) adoptAd(ctx context.Context, e *event.AdShown) error {
	return s.adoptTouch(ctx, &e.SKU, &e.Brand, &e.Campaign)
}

// adoptFeedback names only an order of the tenant's own, since a complaint counts against all who have served it.
func (s *Sender) adoptFeedback(ctx context.Context, e *event.FeedbackGiven) error {
	if e.SKU == "" {
		return s.caller.RefuseBrand("feedback without an SKU is about no brand")
	}
	s.drop("staff", &e.Staff)
	if err := s.qualifyAll(&e.Order); err != nil {
		return err
	}
	return s.ResolveSKUs(ctx, &e.SKU)
}

func (s *Sender) adoptConsent(_ context.Context, e *event.ConsentChanged) error {
	if len(e.Identifiers) > 1 {
		return s.caller.RefuseBrand(fmt.Sprintf("a consent has %d identifiers; send one for each", len(e.Identifiers)))
	}
	return s.adoptBrand("the consent", &e.Brand)
}
