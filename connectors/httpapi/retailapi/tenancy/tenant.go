package tenancy

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/tenant"
)

// Tenant finds what the names in one request stand for. Its methods that resolve a name leave those of any other caller as they are.
type Tenant struct {
	caller   *access.Caller
	stages   *backend.Stages
	products *catalogue
	placed   map[string]bool // the orders of earlier events in the body, which are not applied yet
}

// Of returns the tenant that has sent a request.
func Of(ctx context.Context, stages *backend.Stages) *Tenant {
	return newTenant(access.CallerOf(ctx), stages)
}

func newTenant(c *access.Caller, stages *backend.Stages) *Tenant {
	return &Tenant{caller: c, stages: stages, products: newCatalogue(stages, connectors.Linearizable), placed: map[string]bool{}}
}

func (t *Tenant) hasMade(name string) bool { return t.caller.HasMade(name) }

// Qualify returns the stored form of a name that the tenant makes. It takes that form too.
func (t *Tenant) Qualify(name string) string {
	if !t.caller.IsTenant() || name == "" || t.hasMade(name) {
		return name
	}
	return tenant.Qualify(t.caller.Brands[0], name)
}

// hasSKU reports whether an SKU is the tenant's. Its product must have been loaded.
func (t *Tenant) hasSKU(sku string) bool {
	p := t.products.find(sku)
	return t.hasMade(sku) || p != nil && t.caller.HasBrand(p.Brand)
}

// loadOwners lets [Tenant.hasSKU] answer for some stored SKUs.
func (t *Tenant) loadOwners(ctx context.Context, skus []string) error {
	return t.products.load(ctx, slices.DeleteFunc(slices.Clone(skus), t.hasMade))
}

// limitTo returns the tenant as a token of one of its brands. So a token with several gives no brand what is another's.
func (t *Tenant) limitTo(brand string) *Tenant {
	caller := *t.caller
	caller.Brands = []string{brand}
	return &Tenant{caller: &caller, stages: t.stages, products: t.products, placed: t.placed}
}

// limitToMaker returns the tenant as the brand whose prefix a name has, or will get.
func (t *Tenant) limitToMaker(name string) *Tenant {
	if brand, _, _ := strings.Cut(name, tenant.Separator); t.hasMade(name) {
		return t.limitTo(brand)
	}
	return t.limitTo(t.caller.Brands[0])
}

// loadMeanings lets [Tenant.findSKU] answer for some SKUs as the tenant writes them.
func (t *Tenant) loadMeanings(ctx context.Context, names []string) error {
	var skus []string
	for _, name := range names {
		if !t.hasMade(name) {
			skus = append(skus, strings.TrimPrefix(name, tenant.Separator), t.Qualify(name))
		}
	}
	return t.products.load(ctx, skus)
}

// findSKU returns the tenant's own product of a name, or the one that the retailer has given its brand. If there
// is neither, it returns the SKU that the tenant would make.
func (t *Tenant) findSKU(name string) (sku string, isFound bool, err error) {
	made := t.Qualify(name)
	given, isExplicit := strings.CutPrefix(name, tenant.Separator)
	isMade := made == name || t.products.find(made) != nil
	switch {
	case made == name || !t.hasSKU(given):
		return made, isMade, nil
	case isMade && !isExplicit:
		return "", false, refuseAmbiguous("products", name, made)
	}
	return given, true, nil
}

func (t *Tenant) refuseSKU(name string) error {
	return t.caller.RefuseBrand(fmt.Sprintf("SKU %q is not a product of the token's brands", name))
}

// CodeAmbiguous refuses a name that would stand for two things.
//
// API error (409): A brand's token specified an order number, receipt number or SKU that matches both the brand's own
// record and a retailer's record that involves the brand. The field `detail` says how to specify each.
const CodeAmbiguous = "name_ambiguous"

func refuseAmbiguous(what, name, made string) error {
	return problem.New(http.StatusConflict, CodeAmbiguous,
		fmt.Sprintf("two %s have the name %q; write %q for the token's own, or %q for the retailer's", what, name, made, tenant.Separator+name))
}

// ResolveSKUs replaces SKUs with their stored forms, and refuses one that is not the tenant's.
func (t *Tenant) ResolveSKUs(ctx context.Context, names ...*string) error {
	if !t.caller.IsTenant() {
		return nil
	}
	sent := route.MapBodies(names, func(name *string) string { return *name })
	if err := t.loadMeanings(ctx, sent); err != nil {
		return err
	}
	for _, name := range names {
		sku, isFound, err := t.findSKU(*name)
		if err != nil {
			return err
		}
		if !isFound {
			return t.refuseSKU(*name)
		}
		*name = sku
	}
	return nil
}

// PointTo returns a pointer to each name, for [Tenant.ResolveSKUs].
func PointTo(names []string) (pointers []*string) {
	for i := range names {
		pointers = append(pointers, &names[i])
	}
	return pointers
}

// ResolveOrder returns the order that a number stands for: one that the tenant has placed, or one of the retailer's
// that has a line of the tenant. A number that is neither stands for an order that the tenant has yet to place.
func (t *Tenant) ResolveOrder(ctx context.Context, number string) (string, error) {
	own := t.Qualify(number)
	if own == number {
		return number, nil
	}
	retailers, isExplicit := strings.CutPrefix(number, tenant.Separator)
	hasShare, err := t.hasShareOf(ctx, retailers)
	switch {
	case err != nil:
		return "", err
	case isExplicit && !hasShare:
		return "", problem.Of("order "+retailers+" of the retailer", connectors.ErrNotFound)
	case isExplicit:
		return retailers, nil
	case !hasShare:
		return own, nil
	}
	known, err := t.readOrder(ctx, own)
	if err == nil && (known != nil || t.placed[own]) {
		err = refuseAmbiguous("orders", number, own)
	}
	return number, err
}

func (t *Tenant) hasShareOf(ctx context.Context, number string) (bool, error) {
	s, err := t.readOrder(ctx, number)
	if err != nil || s == nil {
		return false, err
	}
	return t.hasOrder(ctx, s.Order, listSKUs(s.Lines, skuOfLine))
}

// hasOrder reports whether the tenant has placed an order or a reservation, or has a line in an order.
func (t *Tenant) hasOrder(ctx context.Context, key string, skus []string) (bool, error) {
	if number, isReservation := strings.CutPrefix(key, order.ReservationPrefix); isReservation || t.hasMade(key) {
		return t.hasMade(number), nil
	}
	err := t.loadOwners(ctx, skus)
	return slices.ContainsFunc(skus, t.hasSKU), err
}

// readOrder returns nil if there is no such order.
func (t *Tenant) readOrder(ctx context.Context, key string) (*orderrow.State, error) {
	return backend.QueryIfKnown[orderrow.State](ctx, t.stages, "allocation", "order", key, &order.Question{})
}

// ResolveCampaign returns the campaign of a name that the retailer runs for one of the tenant's brands, or else the tenant's own.
func (t *Tenant) ResolveCampaign(ctx context.Context, name string) (string, error) {
	own := t.Qualify(name)
	if own == name || backend.CheckKey("campaign", name) != nil {
		return own, nil
	}
	owner, _, err := backend.Query[event.CampaignOwner](ctx, t.stages, "budget", "owner", name, &operators.NoQuestion{}, connectors.Linearizable)
	if err != nil || !t.caller.HasBrand(owner.Brand) {
		return own, err
	}
	return name, nil
}

func listSKUs[L any](lines []L, skuOf func(*L) string) (skus []string) {
	for i := range lines {
		skus = append(skus, skuOf(&lines[i]))
	}
	return skus
}

func skuOfLine(l *orderrow.Line) string { return l.SKU }
