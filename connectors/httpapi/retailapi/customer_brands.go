package retailapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
)

// This file shows customers as a brand knows them: by what they did with it, and under its own ids.

// refuseStranger is the one answer about everybody whom a brand does not know. Any difference would tell it that
// a person deals with other brands, is an employee, or was erased.
func refuseStranger() error {
	return problem.New(http.StatusNotFound, problem.CodeNotFound, "the brand has no such customer")
}

// hideIdentifier replaces the errors of a lookup that tell why an identifier is unknown, or show a part of its pseudonym.
func hideIdentifier(err error) error {
	var p *problem.Problem
	switch {
	case !errors.As(err, &p), p.Status == http.StatusBadRequest:
		return err
	case p.Status == http.StatusNotFound:
		return refuseStranger()
	}
	return problem.New(p.Status, p.Code, "the customer can't be read now; retry the request")
}

func isBrandID(id string) bool { return strings.HasPrefix(id, brandrecord.IDPrefix) }

// getBrandCustomer answers a tenant, and anybody who names a brand.
func (a *customerAPI) getBrandCustomer(ctx context.Context, in *customerInput) (*route.RawResponse, error) {
	c := access.CallerOf(ctx)
	if in.Brand != "" {
		if err := cmp.Or(c.RequireBrand("this customer", in.Brand), backend.CheckKey("brand", in.Brand)); err != nil {
			return nil, err
		}
	}
	p, err := a.findBrandCustomer(ctx, c, in)
	if err != nil {
		return nil, hideIdentifier(err)
	}
	if err := a.Audit.RecordCustomers(ctx, p.Profile.Customer); err != nil {
		return nil, err
	}
	k := &p.Profile
	return route.EncodeAnswer("answer", &Customer{
		Customer: p.BrandCustomer, Value: k.Value, Stages: k.Stages, Purchases: k.Purchases, Interests: k.Interests, Bought: k.Bought,
		Brands: k.Brands, Consents: k.Consents, FirstTouch: k.FirstTouch, LastTouch: k.LastTouch, Timeline: p.Timeline,
		PurchaseChance: p.PurchaseChance,
	}, p.index, nil)
}

func (a *customerAPI) findBrandCustomer(ctx context.Context, c *access.Caller, in *customerInput) (*person, error) {
	brands, isID := c.Brands, strings.EqualFold(in.Type, typeCustomer)
	if in.Brand != "" {
		brands = []string{in.Brand}
	}
	switch {
	case !a.people.homes.keepsBrands():
		return nil, refuseStranger()
	case isID && (c.IsTenant() || isBrandID(in.Value)):
		return a.people.homes.findByBrandID(ctx, in.Value, brands, in.Consistency)
	}
	return a.people.findPerson(ctx, in.Type, in.Value, detail{brand: brands[0]}, in.Consistency)
}

// keepsBrands reports whether every node understands a question about a brand. An older one would answer with the whole profile.
func (h *homeFinder) keepsBrands() bool { return h.stages.HasLevel(feature.BrandCustomers) }

// findByBrandID returns the customer whom one of some brands, or with nil any, knows by an id, or has known by it before a merge.
func (h *homeFinder) findByBrandID(ctx context.Context, id string, brands []string, consistency connectors.Consistency) (*person, error) {
	if !isBrandID(id) || backend.CheckKey("customer", id) != nil || !h.keepsBrands() {
		return nil, refuseStranger()
	}
	e, _, err := backend.Query[brandrecord.Entry](ctx, h.stages, "brand_directory", "entry", id, &operators.NoQuestion{}, consistency)
	switch {
	case errors.Is(err, connectors.ErrNotFound), err == nil && brands != nil && !slices.Contains(brands, e.Brand):
		return nil, refuseStranger()
	case err != nil:
		return nil, problem.Of("customer", err)
	}
	p, err := h.findByKey(ctx, e.Identifier, detail{brand: e.Brand}, consistency)
	return p, hideIdentifier(err)
}

// resolveBrandID returns the retailer's id of the customer whom one of some brands, or with nil any, knows by an id.
// For any other id, a retailer's too, the error is the 404 of [refuseStranger].
func (h *homeFinder) resolveBrandID(ctx context.Context, id string, brands []string, consistency connectors.Consistency) (string, error) {
	p, err := h.findByBrandID(ctx, id, brands, consistency)
	if err != nil {
		return "", err
	}
	return p.Profile.Customer, nil
}
