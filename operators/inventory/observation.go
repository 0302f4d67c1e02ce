package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Observation is what tags say about the SKU at one location.
type Observation struct {
	Live         []event.ZoneTags `v:"live"` // by fixed readers, with zones that have emptied
	Counts       []ZoneCount      `v:"counts"`
	Balances     []Balance        `v:"balances"` // the location's first
	Findings     []Finding        `v:"findings"`
	FullyCounted state.Time       `v:"fully_counted"` // end of the last session of the whole location
	Changed      state.Time       `v:"changed"`       // log time
}

// ZoneCount is what the last session found in a zone.
type ZoneCount struct {
	Seen  event.ZoneTags `v:"seen"`
	Ended state.Time     `v:"ended"`
	Left  int64          `v:"left"` // units that have left since, from this zone or another
}

// Balance compares the tags of a pool's zones with its book. The one without a pool stands for all
// other zones and pools.
type Balance struct {
	Pool    string     `v:"pool"`
	Watched bool       `v:"watched"` // shelf antennas have seen the SKU
	Counted state.Time `v:"counted"`
	// Gap is the last count minus the book. Sales and receipts change both, so it stays.
	Gap int64 `v:"gap"`
	// Hidden is how many units may lie out of the fixed readers' sight, as the last count showed.
	Hidden int64  `v:"hidden"`
	Lost   string `v:"lost"` // the zone that last lost tags
	// Sighted is how many units fixed readers have seen that no booking has taken away since.
	Sighted int64      `v:"sighted"`
	Gained  state.Time `v:"gained"` // log time of a gain of tags that is not yet in Sighted

	History []PastCount `v:"history" since:"feature.CountEvidence" rare:"true"` // see [pastCounts]
	Left    int64       `v:"left" since:"feature.CountEvidence" rare:"true"`    // the units that have left since the newest of those
	// Unconfirmed is the units that the last count has missed, and that Gap does not include.
	Unconfirmed int64 `v:"unconfirmed" since:"feature.CountEvidence" rare:"true"`
	// Added is the surplus that counts have booked since the book was last counted by other means.
	Added   int64          `v:"added" since:"feature.CountEvidence" rare:"true"`
	Surplus *BookedSurplus `v:"surplus" since:"feature.CountEvidence" rare:"true"`
	Taken   []TakenTag     `v:"taken" since:"feature.ExitEvidence" rare:"true"`   // oldest first
	Alerted state.Time     `v:"alerted" since:"feature.ExitEvidence" rare:"true"` // when a tag last left unpaid
	// Overdrawn is how many of Taken the gap does not include, because sales have left too few units in the book.
	Overdrawn int64 `v:"overdrawn" since:"feature.ExitEvidence" rare:"true"`
	// Excused are the latest alerted tags that were taken for a delivery on its way in.
	Excused []TakenTag `v:"excused" since:"feature.ExitEvidence" rare:"true"`
}

// Unseen marks a shelf that has a lasting difference. It is no field of [Shelf], which every order
// writes, and is only read where there is doubt.
type Unseen struct {
	Units int64         `v:"units"` // not to be promised
	Doubt state.Decimal `v:"doubt"` // added to the shelf's
}

// comparison is one call's working copy of an [Observation].
type comparison struct {
	Observation
	tx       *txn
	location string
	policy   *event.ShelvesPolicy
	product  *event.Product
	gtin     string // of 14 digits
}

var undescribed = &event.Product{}

func (tx *txn) beginComparison(location string) *comparison {
	v := &comparison{tx: tx, location: location, policy: policy.Shelves(tx.c, tx.o.Policies)}
	v.product = cmp.Or(tx.o.Products.Get(tx.c, tx.c.Key()), undescribed)
	v.gtin = event.PadGTIN(v.product.GTIN)
	v.Observation, _ = tx.o.observations.Get(tx.c, location)
	v.Counts, v.Balances = slices.Clone(v.Counts), slices.Clone(v.Balances)
	if len(v.Balances) == 0 {
		v.Balances = []Balance{{}}
	}
	for _, s := range tx.o.shelves.listAtLeast(tx.c, location) {
		if s.Location == location {
			tx.loadShelf(s.place())
		}
	}
	for i := range v.Balances {
		v.settleBalance(&v.Balances[i])
	}
	return v
}

// settleBalance draws the conclusions that had to wait until the numbers stood still.
func (v *comparison) settleBalance(b *Balance) {
	now, live := v.tx.c.LogTime(), sumPool(v.Live, b.Pool)
	if b.Gained != 0 && now-b.Gained >= event.Epoch/2 { // a tag that moves is in both zones for a moment
		b.Sighted, b.Gained = max(b.Sighted, live), 0
	}
	// What has come into sight or was sold is hidden no more. That shows only once book and readers
	// have both come to rest.
	if now-v.Changed >= v.policy.MissingAfter {
		before, _ := v.sumBook(b)
		b.Hidden, b.Sighted = clampUnits(before+b.Gap-live, 0, b.Hidden), clampUnits(b.Sighted, live, before+b.Gap)
	}
}

func clampUnits(n, least, most int64) int64 { return max(least, min(n, most)) }

func sumPool(zones []event.ZoneTags, pool string) (tags int64) {
	for _, z := range zones {
		if z.Pool == pool {
			tags += z.Tags
		}
	}
	return tags
}

func findZone(zones []event.ZoneTags, z event.ZoneTags) (tags int64, found bool) {
	for _, other := range zones {
		if other.Zone == z.Zone && other.Pool == z.Pool {
			return other.Tags, true
		}
	}
	return 0, false
}

// ensureBalance sets a pool apart. Those of its units that were counted in zones without a pool
// stay there.
func (v *comparison) ensureBalance(pool string) *Balance {
	if b := v.balanceOf(pool); b.Pool == pool {
		return b
	}
	v.Balances = append(v.Balances, Balance{Pool: pool, Counted: v.Balances[0].Counted})
	rest, b := &v.Balances[0], v.balanceOf(pool)
	if rest.Counted != 0 {
		_, restBook := v.sumBook(rest)
		_, book := v.sumBook(b)
		b.Gap = -clampUnits(sumPool(v.listZones(), "")-restBook-rest.Gap, 0, book)
		rest.Gap -= b.Gap
	}
	return b
}

func (v *comparison) balanceOf(pool string) *Balance {
	return &v.Balances[max(0, slices.IndexFunc(v.Balances, func(b Balance) bool { return b.Pool == pool }))]
}

func (v *comparison) isShelfOf(b *Balance, sh *shelf) bool {
	return sh.at.Location == v.location && v.balanceOf(sh.at.Pool) == b
}

// shelvesOf lists a balance's shelves in the order in which they take a difference: the location's
// first pool, then by name.
func (v *comparison) shelvesOf(b *Balance) (list []*shelf) {
	for _, sh := range v.tx.shelves {
		if v.isShelfOf(b, sh) {
			list = append(list, sh)
		}
	}
	if len(list) < 2 {
		return list
	}
	first := v.tx.o.resolvePlace(v.tx.c, v.location, "")
	rank := func(sh *shelf) string {
		if sh.at == first {
			return ""
		}
		return sh.at.Pool
	}
	slices.SortFunc(list, func(x, y *shelf) int { return cmp.Compare(rank(x), rank(y)) })
	return list
}

// sumBook is what a balance had on hand before this call, and has now.
func (v *comparison) sumBook(b *Balance) (before, now int64) {
	for _, sh := range v.tx.shelves {
		if v.isShelfOf(b, sh) {
			before, now = before+sh.before.OnHand, now+sh.row.OnHand
		}
	}
	return before, now
}

// sumDeficit returns the units that a balance without stock had given out beyond its book before this call, and has now.
func (v *comparison) sumDeficit(b *Balance) (before, now int64) {
	bookBefore, book := v.sumBook(b)
	for _, sh := range v.tx.shelves {
		if !v.isShelfOf(b, sh) {
			continue
		}
		if bookBefore == 0 {
			before += sh.before.Found
		}
		if book == 0 {
			now += sh.row.Found
		}
	}
	return before, now
}

// estimateGaps returns, by balance, what is there minus the book: the last count carried forward,
// as far as fixed readers allow.
func (v *comparison) estimateGaps() []int64 {
	gaps := make([]int64, len(v.Balances))
	// Fitting rooms alone prove nothing: they also see what customers wear.
	watched := slices.ContainsFunc(v.Balances, func(b Balance) bool { return b.Watched })
	for i := range v.Balances {
		b := &v.Balances[i]
		_, book := v.sumBook(b)
		live := sumPool(v.Live, b.Pool)
		there := book + b.Gap
		if watched {
			there = max(there, live)
		}
		if b.Watched {
			there = min(there, live+b.Hidden)
		}
		gaps[i] = there - book
	}
	return gaps
}

// listProvenGaps limits the estimated gaps to units that a session has missed or that have vanished
// from the antennas. What they never saw may lie where they don't look.
func (v *comparison) listProvenGaps() []int64 {
	gaps := v.estimateGaps()
	for i, b := range v.Balances {
		vanished := max(0, b.Sighted-sumPool(v.Live, b.Pool))
		gaps[i] = max(gaps[i], min(0, b.Gap-vanished))
	}
	return gaps
}

// coverPools lets a surplus in zones without a pool, such as fitting rooms, explain what pools lack.
func coverPools(gaps []int64) []int64 {
	if len(gaps) < 2 {
		return gaps
	}
	gaps = slices.Clone(gaps)
	for i := 1; i < len(gaps); i++ {
		covered := max(0, min(gaps[0], -gaps[i]))
		gaps[0], gaps[i] = gaps[0]-covered, gaps[i]+covered
	}
	return gaps
}

// listZones says where the tags are: by fixed readers where they look, elsewhere as counted.
func (v *comparison) listZones() []event.ZoneTags {
	zones := slices.Clone(v.Live)
	for _, count := range v.Counts {
		z := count.Seen
		if _, live := findZone(v.Live, z); live {
			continue
		}
		// Handhelds need not name zones as antennas do; the same tags must not show twice.
		if b := v.balanceOf(z.Pool); b.Watched {
			z.Tags = min(z.Tags, b.Hidden+sumPool(v.Live, z.Pool)-sumPool(zones, z.Pool))
		}
		zones = append(zones, z)
	}
	slices.SortStableFunc(zones, func(x, y event.ZoneTags) int { return cmp.Compare(x.Zone, y.Zone) })
	return slices.DeleteFunc(zones, func(z event.ZoneTags) bool { return z.Tags <= 0 })
}

// recordPresence takes what fixed readers see now.
func (o *Operator) recordPresence(c operators.Context, e *event.ItemSeen) error {
	v := o.beginTxn(c).beginComparison(e.Location)
	if !v.isCountable() {
		v.forgetObservation()
		return v.tx.storeChanges()
	}
	v.markTagged()
	live := slices.Clone(e.Zones)
	for _, z := range v.Live {
		if tags, _ := findZone(live, z); tags < z.Tags {
			v.balanceOf(z.Pool).Lost = z.Zone
		}
		live = event.AddTags(live, event.ZoneTags{Zone: z.Zone, Pool: z.Pool})
	}
	was := v.Live
	v.Live = live
	for _, z := range live {
		b := v.ensureBalance(z.Pool)
		b.Watched = b.Watched || slices.Contains(e.Shelved, z.Pool)
		if b.Watched && sumPool(live, z.Pool) > sumPool(was, z.Pool) {
			b.Gained = c.LogTime()
		}
	}
	v.updateFindings("")
	v.saveObservation()
	return v.tx.storeChanges()
}

// carryForward moves the last count along with goods that came or left after it. Any other change
// corrects the book, and closes the gap as far as it goes.
func (v *comparison) carryForward(b *Balance) {
	before, now := v.sumBook(b)
	was, correction, shelves := before+b.Gap, now-before, v.shelvesOf(b)
	recounted, came, cameAt := len(shelves) > 0, int64(0), state.Time(0)
	for _, sh := range shelves {
		if sh.carriedAt >= b.Counted {
			correction -= sh.carried
			came, cameAt = came+sh.carried, max(cameAt, sh.carriedAt)
		}
		recounted = recounted && sh.row.Counted > max(b.Counted, b.Alerted)
	}
	gap := b.Gap
	corrected := closeGap(gap, correction)
	b.Gap = max(-now, corrected)
	b.Overdrawn = min(b.Overdrawn+b.Gap-corrected, int64(len(b.Taken)))
	if b.Surplus != nil {
		b.Surplus = b.Surplus.followBook(shelves, now-before, now)
	}
	if recounted {
		b.Gap, b.Unconfirmed, b.Added, b.Surplus = 0, 0, 0, nil
		b.Taken, b.Overdrawn = nil, 0
	}
	if len(b.History) > 0 {
		deficitBefore, deficit := v.sumDeficit(b)
		b.History = pastCounts(b.History).afterBooking(came, correction+deficitBefore-deficit)
		b.Left += max(0, -came)
	}
	b.Unconfirmed = clampUnits(b.Unconfirmed+min(0, correction+b.Gap-gap), 0, now+b.Gap)
	b.followTaken(came, cameAt, corrected-gap)
	// What a pool gives up beyond the tags of its own zones lay in the others.
	if rest := &v.Balances[0]; b != rest && correction == 0 {
		rest.Gap -= max(0, min(b.Gap-gap, rest.Gap))
	}
	change := now + b.Gap - was
	b.Sighted = max(0, b.Sighted+min(0, change))
	if b.Hidden > 0 {
		b.Hidden += max(0, change)
	}
	for i := range v.Counts {
		if count := &v.Counts[i]; count.Seen.Pool == b.Pool || count.Seen.Pool == "" {
			count.Left += max(0, -change)
		}
	}
}

// saveObservation stores the observation, marks its shelves and tells the location.
func (v *comparison) saveObservation() {
	o, c := v.tx.o, v.tx.c
	v.Changed = c.LogTime()
	v.markShelves()
	o.observations.Set(c, v.location, v.Observation)
	o.Listed.Emit(c, v.location, new(v.describeItem()))
}

// sumSinceCount is what counted balances hold now, less the tags in their zones.
func (v *comparison) sumSinceCount(zones []event.ZoneTags) (units int64) {
	for i, gap := range v.estimateGaps() {
		if b := &v.Balances[i]; b.Counted != 0 {
			_, book := v.sumBook(b)
			units += book + gap
		}
	}
	for _, z := range zones {
		if v.balanceOf(z.Pool).Counted != 0 {
			units -= z.Tags
		}
	}
	return units
}

func (v *comparison) describeItem() event.ShelfItem {
	item := event.ShelfItem{SKU: v.tx.c.Key(), GTIN: v.gtin, Observed: true, Zones: v.listZones()}
	item.Seen = event.SumTags(item.Zones)
	for i := range v.Balances {
		_, book := v.sumBook(&v.Balances[i])
		item.Book, item.Counted = item.Book+book, max(item.Counted, v.Balances[i].Counted)
		item.Unconfirmed += v.Balances[i].Unconfirmed
	}
	if item.Counted == 0 && len(v.Live) == 0 && v.Balances[0].Alerted != 0 { // only an exit has read it
		item.Observed = false
	}
	if item.Counted != 0 && v.tx.c.Level() >= feature.UnitsSinceCount {
		item.Since = v.sumSinceCount(item.Zones)
	}
	for _, f := range v.Findings {
		if f.Ended == 0 {
			item.Differences = append(item.Differences, f.Difference)
		}
	}
	return item
}
