package access

import (
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
)

// IsTenant reports whether the caller is limited to brands.
func (c *Caller) IsTenant() bool { return c.Brands != nil }

// HasBrand reports whether the caller may see what belongs to a brand. What belongs to none is hidden from a tenant.
func (c *Caller) HasBrand(brand string) bool {
	return !c.IsTenant() || slices.Contains(c.Brands, brand)
}

// HasMade reports whether a stored name begins with one of a tenant's brands.
func (c *Caller) HasMade(name string) bool {
	brand, _, isQualified := strings.Cut(name, tenant.Separator)
	return isQualified && slices.Contains(c.Brands, brand)
}

// RequireBrand refuses a caller that lacks a brand which its request names.
func (c *Caller) RequireBrand(what, brand string) error {
	if c.HasBrand(brand) {
		return nil
	}
	return c.RefuseBrand(what + " needs access to the brand " + strconv.Quote(brand))
}

// RequireAllBrands refuses a tenant.
func (c *Caller) RequireAllBrands(what string) error {
	if !c.IsTenant() {
		return nil
	}
	return c.RefuseBrand(what + " needs a token for all brands")
}

// RefuseBrand returns the refusal of a tenant, with the reason and the brands that it has.
func (c *Caller) RefuseBrand(why string) error {
	return problem.New(http.StatusForbidden, problem.CodeBrandForbidden, why+"; token "+c.Name+" is limited to the brands "+strings.Join(c.Brands, ", "))
}

// No limit: it is that of a token's name, and leaves room in a key for the names that begin with the brand.
const maxBrandBytes = 64

// IsTenantName reports whether a token can be limited to a brand. A colon would let one brand's names begin with another's,
// and the withdrawal of a consent to the brand "all" would hold for every brand.
func IsTenantName(brand string) bool {
	return !event.IsWildcard(brand) && len(brand) <= maxBrandBytes && !strings.ContainsFunc(brand, func(r rune) bool { return string(r) == tenant.Separator || unicode.IsControl(r) })
}
