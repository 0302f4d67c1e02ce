package inventory

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Finding is a difference with the log times at which it began and ended.
type Finding struct {
	Difference event.Difference `v:"difference"`
	Since      state.Time       `v:"since"`
	Ended      state.Time       `v:"ended"`
}

// findingKept is how long an alerted difference may pause without being alerted again. A sale hides
// one missing unit until the readers have lost the sold one.
const findingKept = state.Minute

func (f *Finding) isContinuedBy(d *event.Difference) bool {
	was := &f.Difference
	return was.Kind == d.Kind && was.Pool == d.Pool && (d.Kind != event.DifferenceMisplaced || was.Zone == d.Zone) &&
		(f.Ended == 0 || was.Units == d.Units)
}

// updateFindings alerts the differences that have lasted, and sets a timer for the others. What a
// session finds needs no waiting.
func (v *comparison) updateFindings(session string) {
	now, next := v.tx.c.LogTime(), state.Time(0)
	before := slices.DeleteFunc(slices.Clone(v.Findings), func(f Finding) bool { return f.Ended != 0 && now-f.Ended >= findingKept })
	v.Findings = nil
	bookable := v.mayBook(event.BookAlways) && cmp.Or(coverPools(v.listProvenGaps())...) != 0
	for _, d := range v.listDifferences() {
		since := now
		if i := slices.IndexFunc(before, func(f Finding) bool { return f.isContinuedBy(&d) }); i >= 0 {
			since, d.Lasting = before[i].Since, before[i].Difference.Lasting
			before = slices.Delete(before, i, i+1)
		}
		switch due := since + v.delayOf(d.Kind); {
		case !d.Lasting && (session != "" || due <= now):
			d.Lasting = true
			v.alertDifference(&d, session)
		case !d.Lasting:
			next = min(cmp.Or(next, due), due)
		}
		if due := now + v.delayOf(d.Kind); d.Lasting && d.Kind != event.DifferenceMisplaced && bookable {
			next = min(cmp.Or(next, due), due)
		}
		v.Findings = append(v.Findings, Finding{Difference: d, Since: since})
	}
	for _, f := range before {
		if f.Difference.Lasting {
			f.Ended = cmp.Or(f.Ended, now)
			v.Findings = append(v.Findings, f)
		}
	}
	if next == 0 {
		v.tx.o.findingTimer.Clear(v.tx.c, v.location)
		return
	}
	v.tx.o.findingTimer.Set(v.tx.c, v.location, next)
}

func (v *comparison) delayOf(kind string) state.Time {
	switch kind {
	case event.DifferenceMissing:
		return v.policy.MissingAfter
	case event.DifferenceSurplus:
		return v.policy.SurplusAfter
	}
	return v.policy.MisplacedAfter
}

// reviewFindings handles the finding timer. It books only numbers that have been at rest, not the
// unit that a customer has just picked up.
func (o *Operator) reviewFindings(c operators.Context, location string) error {
	v := o.beginTxn(c).beginComparison(location)
	v.updateFindings("")
	if v.mayBook(event.BookAlways) {
		gaps, atRest := v.listProvenGaps(), c.LogTime()-v.Changed
		for i, gap := range coverPools(gaps) {
			if gap < 0 && atRest >= v.policy.MissingAfter || gap > 0 && atRest >= v.policy.SurplusAfter {
				b := &v.Balances[i]
				b.Gap, b.Sighted = gaps[i], sumPool(v.Live, b.Pool)
				v.bookGap(b, gap, c.LogTime(), "")
			}
		}
		v.dropBookedFindings()
	}
	v.saveObservation()
	return v.tx.storeChanges()
}

// dropBookedFindings ends the findings that a booking has settled, for good: the next loss is news.
func (v *comparison) dropBookedFindings() {
	v.updateFindings("")
	v.Findings = slices.DeleteFunc(v.Findings, func(f Finding) bool { return f.Ended != 0 })
}

func (v *comparison) listDifferences() (list []event.Difference) {
	zones := v.listZones()
	for i, gap := range coverPools(v.estimateGaps()) {
		if gap == 0 {
			continue
		}
		b := &v.Balances[i]
		_, book := v.sumBook(b)
		d := event.Difference{Kind: event.DifferenceSurplus, Zone: findFullest(zones, b.Pool).Zone, Pool: b.Pool,
			Units: gap, Expected: book, Found: book + gap}
		if gap < 0 {
			d.Kind, d.Units, d.Zone = event.DifferenceMissing, -gap, cmp.Or(b.Lost, d.Zone, cmp.Or(v.listHomes()...))
			d.Unpaid = clampUnits(int64(len(b.Taken))-b.Overdrawn, 0, d.Units)
		}
		list = append(list, d)
	}
	list = append(list, v.listMisplaced(zones)...)
	for i := range list {
		list[i].SKU, list[i].GTIN = v.tx.c.Key(), v.gtin
	}
	return list
}

func findFullest(zones []event.ZoneTags, pool string) (fullest event.ZoneTags) {
	for _, z := range zones {
		if z.Pool == pool && z.Tags > fullest.Tags {
			fullest = z
		}
	}
	return fullest
}

// AttributeZone is the product attribute that names, with commas, the zones where it belongs.
const AttributeZone = "zone"

func (v *comparison) listHomes() (homes []string) {
	for _, a := range v.product.Attributes {
		if a.Name == AttributeZone && a.Value != "" {
			for zone := range strings.SplitSeq(a.Value, ",") {
				homes = append(homes, strings.TrimSpace(zone))
			}
		}
	}
	return homes
}

// minHomeTags make a zone the home of a product that names none; a lone tag elsewhere has strayed.
const minHomeTags = 3

func (v *comparison) listMisplaced(zones []event.ZoneTags) (list []event.Difference) {
	storage, homes := v.policy.StorageZones, v.listHomes()
	if len(storage) == 0 {
		storage = []string{"backroom", "stockroom"}
	}
	if len(homes) == 0 && len(zones) < 2 { // a tag can only have strayed from another zone
		return nil
	}
	zones = slices.DeleteFunc(slices.Clone(zones), func(z event.ZoneTags) bool {
		return z.Zone == "" || slices.ContainsFunc(storage, func(zone string) bool { return event.IsSameWord(v.tx.c.Level(), zone, z.Zone) })
	})
	for _, z := range zones {
		home := cmp.Or(homes...)
		if fullest := findFullest(zones, z.Pool); home == "" && z.Tags == 1 && fullest.Tags >= minHomeTags {
			home = fullest.Zone
		}
		if home != "" && !slices.Contains(homes, z.Zone) {
			list = append(list, event.Difference{Kind: event.DifferenceMisplaced, Zone: z.Zone, Pool: z.Pool, Units: z.Tags, Found: z.Tags, Home: home})
		}
	}
	return list
}

// alertDifference names the pool if only one can be meant.
func (v *comparison) alertDifference(d *event.Difference, session string) {
	at := hold.Place{Location: v.location, Pool: d.Pool}
	if shelves := v.shelvesOf(v.balanceOf(d.Pool)); len(shelves) == 1 {
		at = shelves[0].at
	}
	a := &event.StockAlert{Kind: event.AlertDiscrepancy, Expected: d.Expected, Found: d.Found, Document: session, Zone: d.Zone, Home: d.Home}
	if d.Kind == event.DifferenceMisplaced {
		a.Kind = event.AlertMisplaced
	}
	v.tx.emitAlert(at, a)
}

// markShelves lowers the confidence of shelves with a lasting difference and keeps proven losses
// from being promised. It restores the others.
func (v *comparison) markShelves() {
	for i, proven := range coverPools(v.listProvenGaps()) {
		b, gap := &v.Balances[i], int64(0)
		for _, f := range v.Findings {
			if d := &f.Difference; f.Ended == 0 && d.Lasting && d.Pool == b.Pool && d.Kind != event.DifferenceMisplaced {
				gap = d.Found - d.Expected
			}
		}
		shelves, missing := v.shelvesOf(b), max(0, -max(gap, proven))
		doubled := v.countDoubled(b, missing)
		missing += doubled
		if v.policy.PromiseMissing {
			missing = 0
		}
		for j, units := range spreadLoss(shelves, missing) {
			v.tx.markShelf(shelves[j], gap != 0 || doubled > 0, units)
		}
	}
}

// spreadLoss takes units from shelves, free ones first so that orders keep theirs.
func spreadLoss(shelves []*shelf, units int64) []int64 {
	shares := make([]int64, len(shelves))
	for i, sh := range shelves {
		shares[i] = clampUnits(sh.row.position(0).Unclaimed(), 0, units)
		units -= shares[i]
	}
	for i, sh := range shelves {
		more := min(sh.row.OnHand-shares[i], units)
		shares[i], units = shares[i]+more, units-more
	}
	return shares
}

func (tx *txn) markShelf(sh *shelf, differs bool, missing int64) {
	if !differs && !tx.o.unseen.HasRows(tx.c) {
		return
	}
	was, marked := tx.o.unseen.Get(tx.c, sh.at.Key())
	sh.isRemarked = sh.isRemarked || differs || marked
	if !sh.counted { // which has cleared all doubt
		sh.row.Doubt = max(0, sh.row.Doubt-was.Doubt)
	}
	if differs {
		mark := Unseen{Units: missing, Doubt: min(DoubtStep, state.One-sh.row.Doubt)}
		sh.row.Doubt += mark.Doubt
		tx.o.unseen.Set(tx.c, sh.at.Key(), mark)
	} else if marked {
		tx.o.unseen.Delete(tx.c, sh.at.Key())
	}
	if missing < was.Units && tx.rules.atp(&sh.row) > 0 { // as if goods had arrived
		tx.closeCondition(event.AlertOutOfStock, sh.at)
	}
}
