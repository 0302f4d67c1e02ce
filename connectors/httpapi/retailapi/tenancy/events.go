package tenancy

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// Sender turns the events of one body into the tenant's own, or refuses them.
type Sender struct {
	*Tenant
	campaigns map[string]string // the stored name of each that the body has named
	sold      map[string]bool   // the keys of the body's earlier receipts, which are not applied yet
	dropped   []string          // the fields that the event at hand has lost
	prefixes  []string          // of the campaigns that it names
}

// NewSender returns the sender of one body.
func NewSender(c *access.Caller, stages *backend.Stages) *Sender {
	return &Sender{Tenant: newTenant(c, stages), campaigns: map[string]string{}, sold: map[string]bool{}}
}

// AdoptEvent gives each name in an event its stored form, and returns the fields that the event has lost.
// adopt calls the sender's method for the event's type. TestEveryFieldHasARule lists what becomes of each field.
func (s *Sender) AdoptEvent(e *operators.Event, adopt func() error) (dropped []string, err error) {
	if e.Change != nil { // its table and key would order it among the rows of others
		return nil, s.caller.RequireAllBrands("a change data capture record")
	}
	s.dropped, s.prefixes = nil, nil
	if err := adopt(); err != nil {
		return nil, err
	}
	s.adoptSource(e)
	return s.dropped, nil
}

// adoptSource puts the brands of an event's campaigns before its source, since only that makes a campaign without a
// record the brand's. A click may have two. Any other event gets the token's first brand there.
func (s *Sender) adoptSource(e *operators.Event) {
	prefixes := strings.Join(slices.Compact(s.prefixes), event.SecondBrandMark)
	if !strings.HasPrefix(e.Source, prefixes) {
		e.Source = prefixes + cmp.Or(e.Source, backend.APISource)
	}
}

// QualifyAll gives some names that the tenant makes their stored form.
func (t *Tenant) QualifyAll(names ...*string) error {
	for _, name := range names {
		*name = t.Qualify(*name)
		if len(*name) > state.MaxKeyBytes {
			return backend.CheckKey("an id in this event is too long once the brand prefix is added", *name)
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

// limitToOwner returns the tenant as the brand that an event names, or else as the one whose prefix its name has.
func (s *Sender) limitToOwner(what, brand, name string) (*Tenant, error) {
	if brand == "" {
		return s.limitToMaker(name), nil
	}
	if err := s.caller.RequireBrand(what, brand); err != nil {
		return nil, err
	}
	if s.hasMade(name) && !s.limitTo(brand).hasMade(name) {
		return nil, s.caller.RefuseBrand(fmt.Sprintf("%s has the prefix of a brand other than %q", what, brand))
	}
	return s.limitTo(brand), nil
}

// AdoptProduct takes a name that is none of the tenant's products yet for a new one, whoever else has such an SKU.
func (s *Sender) AdoptProduct(ctx context.Context, e *event.Product) error {
	what := "product " + e.SKU
	if err := s.loadMeanings(ctx, []string{e.SKU}); err != nil {
		return err
	}
	if given := s.products.find(strings.TrimPrefix(e.SKU, tenant.Separator)); e.Brand == "" && given != nil && s.caller.HasBrand(given.Brand) {
		e.Brand = given.Brand
	}
	owner, err := s.limitToOwner(what, e.Brand, e.SKU)
	if err != nil {
		return err
	}
	if e.SKU, err = owner.findOrMakeSKU(ctx, e.SKU); err != nil {
		return err
	}
	if e.Deleted && !owner.hasMade(e.SKU) { // without its product, its stock and its open lines would be nobody's
		return s.caller.RefuseBrand(what + " was assigned to the brand by the retailer, so only the retailer can delete it")
	}
	if err := s.products.load(ctx, []string{e.SKU}); err != nil {
		return err
	}
	// A GTIN leads every reader's tags to one SKU, so with another's a tenant would take over their stock.
	if before := cmp.Or(s.products.find(e.SKU), new(event.Product)); e.GTIN != before.GTIN {
		s.drop("gtin", &e.GTIN)
		e.GTIN = before.GTIN
	}
	e.Brand = owner.caller.Brands[0]
	s.products.note(e.SKU, e) // later events of the body may name it
	return owner.adoptRelatives(ctx, e)
}

// findOrMakeSKU is for what may come before its product is described.
func (t *Tenant) findOrMakeSKU(ctx context.Context, name string) (string, error) {
	if err := t.loadMeanings(ctx, []string{name}); err != nil {
		return "", err
	}
	sku, isFound, err := t.findSKU(name)
	if err == nil && !isFound {
		err = t.QualifyAll(&sku)
	}
	return sku, err
}

// adoptRelatives resolves the other products that a product names. Its sizes name each other, so some are yet to be described.
func (t *Tenant) adoptRelatives(ctx context.Context, e *event.Product) (err error) {
	for i := range e.Parts {
		if err := t.ResolveSKUs(ctx, &e.Parts[i].SKU); err != nil {
			return err
		}
	}
	for i, name := range e.Sizes {
		if e.Sizes[i], err = t.findOrMakeSKU(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// AdoptCampaign accepts only a campaign that the tenant runs itself, for one brand.
func (s *Sender) AdoptCampaign(ctx context.Context, e *event.Campaign) error {
	what := "campaign " + e.Campaign
	if len(e.Brands) > 1 {
		return s.caller.RefuseBrand(what + " is for several brands, so only the retailer can run it")
	}
	owner, err := s.limitToOwner(what, cmp.Or(e.Brands...), e.Campaign)
	if err != nil {
		return err
	}
	if err := s.adoptCampaignName(ctx, owner, &e.Campaign); err != nil {
		return err
	}
	if !owner.hasMade(e.Campaign) {
		return s.caller.RefuseBrand(what + " is run by the retailer for the brand, so only the retailer can change it")
	}
	e.Brands = owner.caller.Brands
	return nil
}

// AdoptSpending resolves the campaign on which money was spent.
func (s *Sender) AdoptSpending(ctx context.Context, e *event.CampaignSpent) error {
	return s.adoptCampaignName(ctx, s.Tenant, &e.Campaign)
}

// AdoptEnquiry resolves the SKU, and drops the employee.
func (s *Sender) AdoptEnquiry(ctx context.Context, e *event.StockAsked) error {
	s.drop("staff", &e.Staff)
	return s.ResolveSKUs(ctx, &e.SKU)
}

// AdoptTouch adopts what a customer has seen or done. It refuses nothing for its names, since an analytics tool
// sends its batch only once: a brand that is spelt otherwise, or a product that is yet to be described, must not lose it.
func (s *Sender) AdoptTouch(ctx context.Context, sku, brand, campaign *string) (err error) {
	if !s.caller.HasBrand(*brand) {
		s.drop("brand", brand)
	}
	owner := s.limitToMaker(*campaign)
	if *brand != "" {
		owner = s.limitTo(*brand)
	}
	if *sku != "" {
		if *sku, err = s.findOrMakeSKU(ctx, *sku); err != nil {
			return err
		}
		owner = s.limitToMaker(*sku)
		if !s.hasMade(*sku) {
			owner = s.limitTo(s.products.find(*sku).Brand)
		}
	}
	*brand = owner.caller.Brands[0]
	return s.adoptCampaignName(ctx, owner, campaign)
}

func (s *Sender) adoptCampaignName(ctx context.Context, owner *Tenant, name *string) (err error) {
	if *name != "" && !s.hasMade(*name) {
		own := owner.Qualify(*name)
		if s.campaigns[own] == "" {
			if s.campaigns[own], err = owner.ResolveCampaign(ctx, *name); err != nil {
				return err
			}
		}
		*name = s.campaigns[own]
	}
	if s.hasMade(*name) {
		s.prefixes = append(s.prefixes, tenant.FindPrefix(*name))
	}
	return nil
}

// AdoptClick is [Sender.AdoptTouch], and also resolves the UTM campaign.
func (s *Sender) AdoptClick(ctx context.Context, e *event.Click) error {
	s.drop("timezone", &e.Timezone) // it would move the quiet hours of the retailer and of all other brands
	if err := s.AdoptTouch(ctx, &e.SKU, &e.Brand, &e.Campaign); err != nil || e.UTM == nil {
		return err
	}
	return s.adoptCampaignName(ctx, s.limitTo(e.Brand), &e.UTM.Campaign)
}

// AdoptFeedback names only an order of the tenant's own, since a complaint counts against all who have served it.
func (s *Sender) AdoptFeedback(ctx context.Context, e *event.FeedbackGiven) error {
	if e.SKU == "" {
		return s.caller.RefuseBrand("feedback without an SKU can't be assigned to a brand")
	}
	s.drop("staff", &e.Staff)
	s.drop("case", &e.Case)
	if err := s.QualifyAll(&e.Order); err != nil {
		return err
	}
	return s.ResolveSKUs(ctx, &e.SKU)
}

// AdoptLink drops the decoder's own rule. Such a link counts as the retailer's, and passes an erasure on.
func (s *Sender) AdoptLink(e *event.IdentityLinked) {
	if e.Rule == event.RuleRespelled {
		s.drop("rule", &e.Rule)
	}
}

// AdoptConsent accepts only one identifier's consent to marketing by the tenant's brand.
func (s *Sender) AdoptConsent(e *event.ConsentChanged) error {
	switch {
	case len(e.Identifiers) > 1:
		return s.caller.RefuseBrand(fmt.Sprintf("the consent has %d identifiers; "+
			"send a separate event for each identifier", len(e.Identifiers)))
	case !vocabulary.Equal(e.Purpose, "marketing"):
		return s.caller.RefuseBrand("only marketing consent can be limited to one brand, " +
			"so only the retailer can send a consent for the purpose " + e.Purpose)
	}
	e.Brand = cmp.Or(e.Brand, s.caller.Brands[0])
	return s.caller.RequireBrand("the consent", e.Brand)
}
