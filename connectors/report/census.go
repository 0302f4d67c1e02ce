package report

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"sync"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

const stageOfHomes = "customer"

// census is a scan of all customers.
//
// Groups are read at different moments, so an identifier that moves between two of them may be in neither home, or
// in both. The census looks for either case, and warns of it.
type census struct {
	*scan
	homes     *customer.Census
	records   *brandrecord.Store
	segmenter *policy.Segmenter    // nil unless the question needs it
	tiers     tierMap              // likewise
	visit     func(*census)        // counts a customer
	count     func(*census, *fact) // see [readCustomers]

	// Of the customer who is being counted.
	customer   *customer.Record
	fact       fact
	brand      *profile.Brand // nil unless the question is about brands
	segments   []string       // only "" if they are in none
	goods      *profile.Goods // nil until they are read
	onlineTier *string        // likewise

	severalGroups bool
	seed          maphash.Seed
	seen          []uint64 // hashes of identifiers, if there are several groups
	leftOut       int      // identifiers
	full          int      // customers with as many SKUs as are kept
	remote        int      // customers whose orders go where no location has a tier
}

// maxSeen bounds the memory for finding identifiers in two homes or in none, to 64 MiB.
const maxSeen = 8 << 20

// maxPastFacts bounds the memory for looking back on one customer, to some 50 MB a scan. The reports warn of the purchases beyond it.
const maxPastFacts = 50_000

// readCustomers has count called for each customer. If the question is about brands or segments, it is called for each of theirs.
func readCustomers(count func(*census, *fact)) func(*scan, operators.Reader) (readKey, error) {
	return func(s *scan, r operators.Reader) (readKey, error) {
		c, err := beginCensus(s, r)
		c.visit, c.count = (*census).countBrands, count
		return c.readHome, err
	}
}

// beginCensus returns a census that lacks only its visit.
func beginCensus(s *scan, r operators.Reader) (*census, error) {
	homes := s.plan.Stage(stageOfHomes).Operator.(*customer.Operator)
	c := &census{scan: s, homes: homes.NewCensus(r), records: &homes.Brands, segments: inNoSegment,
		severalGroups: len(s.view.Positions()) > 1, seed: maphash.MakeSeed()}
	s.finish = c.addWarnings
	if s.limits == nil {
		s.limits = slices.Clone(s.measure.limits)
	}
	if at := slices.Index(s.limits, limitOfFirstTouch); at >= 0 && s.LocalDays {
		s.limits[at] = limitOfLocalFirstTouch
	}
	if s.uses(byCityTier) {
		c.tiers, s.limits = readTierMap(r, s.locations), append(s.limits, limitOfOnlineTiers)
		s.findMissingTier = c.findOnlineTier
	}
	if c.severalGroups {
		hasHome := func(status *identity.Status) bool { return status.Home != "" && status.Excluded == "" }
		s.laterPasses = []pass{countUnseen(c, "identifier", "place", hasHome)}
	}
	switch {
	case s.Brands != nil:
		return c, c.limitToBrands(r)
	case s.uses(bySegment):
		return c, c.compileSegments(r)
	}
	return c, nil
}

var inNoSegment = []string{""}

func (c *census) compileSegments(r operators.Reader) (err error) {
	p := policy.Segments(r, c.findPolicies()).Segments
	var names []string
	for _, declared := range p.Declared {
		names = append(names, declared.Segment)
	}
	if name := c.filters[bySegment]; name != "" && !slices.Contains(names, name) {
		return refusef("there is no segment %q; the segments policy declares %s",
			name, cmp.Or(strings.Join(names, ", "), "none"))
	}
	c.warnIf(names == nil, "%s", policy.FindSwitch("segments").Explain())
	c.segmenter, err = policy.NewSegmenter(p)
	if err != nil {
		return err
	}
	metered := c.segmenter.ListMetered()
	c.warnIf(metered != nil, "Customers for whom a condition takes too many steps are omitted from these segments: "+
		"%s. Publish a simpler condition.", strings.Join(metered, ", "))
	return nil
}

func (c *census) readHome(r operators.Reader) error {
	if c.Brands != nil {
		c.readOwnHome(r)
		return nil
	}
	c.leftOut += c.homes.ReadHome(r, c.countCustomer)
	if c.severalGroups && len(c.seen) < maxSeen {
		for _, key := range c.homes.ListIdentifiers(r) {
			c.seen = append(c.seen, maphash.String(c.seed, key))
		}
	}
	return nil
}

// countUnseen returns the pass that counts a stage's keys as left out if the census should have seen them, and has not.
func countUnseen[R any](c *census, stage, table string, isExpected func(*R) bool) pass {
	sortSeen := sync.OnceFunc(func() { slices.Sort(c.seen) })
	return pass{stage: stage, read: readRowsOf(c.plan, stage, table, func(r operators.Reader, stored *R) {
		sortSeen()
		_, found := slices.BinarySearch(c.seen, maphash.String(c.seed, r.Key()))
		if !found && isExpected(stored) && len(c.seen) < maxSeen {
			c.leftOut++
		}
	})}
}

func (c *census) countCustomer(x *customer.Record) {
	c.beginCustomer(x)
	c.visit(c)
}

func (c *census) beginCustomer(x *customer.Record) {
	c.customer, c.goods, c.onlineTier = x, nil, nil
	if c.segmenter != nil { // a report is not replicated, so it meters conditions at every level
		c.segments = c.segmenter.ListSegments(c.reader, new(x.ReadProfile()), feature.Newest)
		if len(c.segments) == 0 {
			c.segments = inNoSegment
		}
	}
}

// describeFirstTouch returns the dimensions that follow from the current customer's first touch.
func (c *census) describeFirstTouch() *fact {
	f := &c.fact
	clear(f[:])
	if first := &c.customer.Facts.First; first.Kind != "" {
		f[byPlace], f[byChannel], f[byDay] = first.Location, first.Channel, c.formatDay(first.Location, first.Time)
	}
	return f
}

func (c *census) countBrands() {
	x, f := c.customer, c.describeFirstTouch()
	if !c.uses(byBrand) {
		c.countSegments(f)
		return
	}
	for i := range x.Facts.Brands {
		c.brand, f[byBrand] = &x.Facts.Brands[i], x.Facts.Brands[i].Brand
		c.countSegments(f)
	}
}

func (c *census) countSegments(f *fact) {
	highest := 0
	for _, with := range c.customer.Stages {
		if c.brand == nil || c.brand.Brand == with.Brand {
			highest = max(highest, slices.Index(stages, with.Stage))
		}
	}
	for _, segment := range c.segments {
		f[byStage], f[bySegment] = stages[highest], segment
		c.count(c, f)
	}
}

func (c *census) readGoods() *profile.Goods {
	if c.goods == nil {
		goods, full := c.customer.ReadGoods()
		c.goods = &goods
		if full && c.hasPlace(c.customer.Facts.First.Location) {
			c.full++
		}
	}
	return c.goods
}

// hasPlace reports whether the token may see what belongs to a location.
func (c *census) hasPlace(place string) bool {
	return c.Places == nil || slices.Contains(c.Places, place)
}

func (c *census) addWarnings() {
	twice := len(c.seen) - len(slices.Compact(c.seen))
	c.warnIf(c.leftOut > 0, "Identifiers omitted because they were being added, merged or split: %d. "+
		"Run the report again to count them.", c.leftOut)
	c.warnIf(twice > 0, "Identifiers that moved between groups, and are counted twice: %d. "+
		"Run the report again to count them once.", twice)
	c.warnIf(len(c.seen) >= maxSeen,
		"There are more than %d identifiers, so the check for identifiers moving between groups is incomplete.", maxSeen)
	c.warnIf(c.remote > 0, "Customers without a city tier, because their newest order's destination has no "+
		"coordinates or is more than %d km from any location with a tier: %d.",
		maxTierKilometres, c.remote)
	c.warnIf(c.full > 0 && c.uses(byCategory),
		"Customers whose profile has reached the limit of SKUs, and who may have bought in more categories: %d.", c.full)
}
