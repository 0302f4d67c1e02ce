package report

import (
	"hash/maphash"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/policy"
)

// This file has the census for a token that is limited to brands. It counts only from those brands' own records,
// because a customer's profile has limits that all brands share.

const (
	limitOfOwnRecords = "Only events that were sent or first imported while the feature brand-customers was on are " +
		"counted. Repeating an earlier import adds nothing."
	limitOfLapses    = "A lifecycle phase may expire up to a week late."
	limitOfDiscounts = "In a purchase of several brands, every discount is spread over all lines, " +
		"even if the discount has a product's SKU."
)

// warnIfNoRecords says how to switch on the brands' own records, and that they do not reach back.
func (s *scan) warnIfNoRecords(r operators.Reader) {
	feature := policy.FindSwitch(policy.SwitchBrandCustomers)
	s.warnIf(feature.IsOff(r, s.findPolicies()),
		"This report needs per-brand customer records, which are switched off. They cannot be backfilled, "+
			"so switch them on before you import history. %s", feature.Explain())
}

// limitToBrands prepares such a census.
func (c *census) limitToBrands(r operators.Reader) error {
	if c.uses(bySegment) {
		return refusef("a report that is limited to brands cannot use segments, " +
			"because segments are based on a customer's activity with all brands")
	}
	c.warnIfNoRecords(r)
	if c.severalGroups {
		isOwn := func(e *brandrecord.Entry) bool { return c.hasBrand(e.Brand) }
		c.laterPasses = []pass{countUnseen(c, "brand_directory", "entries", isOwn)}
	}
	if at := slices.Index(c.limits, limitOfBrands); at >= 0 {
		c.limits = slices.Replace(c.limits, at, at+1, limitOfOwnRecords, limitOfLapses)
	}
	return nil
}

// readOwnHome is readHome. It passes over the homes that the brands do not know, so that those cause no warning.
func (c *census) readOwnHome(r operators.Reader) {
	ids := c.records.ListIDs(r, c.Brands)
	if ids == nil {
		return
	}
	if leftOut := c.homes.ReadHome(r, c.countOwnCustomer); leftOut > 0 {
		c.leftOut += len(ids)
	}
	if c.severalGroups && len(c.seen) < maxSeen {
		for _, id := range ids {
			c.seen = append(c.seen, maphash.String(c.seed, id))
		}
	}
}

// countOwnCustomer counts a customer once for all the token's brands, or for each if the question is about brands.
func (c *census) countOwnCustomer(x *customer.Record) {
	brands := slices.Compact(slices.Sorted(slices.Values(c.Brands)))
	together := max(1, len(brands))
	if c.uses(byBrand) {
		together = 1
	}
	for some := range slices.Chunk(brands, together) {
		if own := x.NarrowTo(c.records, some); own != nil {
			c.beginCustomer(own)
			f := c.describeFirstTouch()
			f[byBrand] = some[0] // any of them passes the token's filter
			c.countSegments(f)
		}
	}
}

// isReachable reports whether the current customer allows marketing for the brand of a fact, or for any that it stands for.
func (c *census) isReachable(f *fact) bool {
	if c.Brands == nil || c.uses(byBrand) {
		return c.customer.IsReachable(f[byBrand])
	}
	return slices.ContainsFunc(c.Brands, c.customer.IsReachable)
}
