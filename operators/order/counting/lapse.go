package counting

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// A promise lapses if its goods fail, expire, or are cancelled when they are overdue. That counts as a broken promise.
// Such goods may still be sourced again or shipped. Their shipment then replaces the lapse, so that they count once.

// CountLapses counts the promises of holdings that have ended without a shipment. With ifLate, it counts only those
// that were overdue. A location that still has units is judged when these ship or end.
func (k *Counter) CountLapses(c operators.Context, policy *event.AllocationPolicy, at state.Time, ended []Holding,
	ifLate bool) {
	open, isWaiting := k.ListOpenLocations()
	if isWaiting { // an edit has replaced the goods
		return
	}
	if k.isPickup() {
		if len(open) > 0 || k.wasReady(k.Rows.Head.ReadExtras().Store) {
			return
		}
		ended = []Holding{k.joinPickup(ended)}
	}
	var broken []Holding
	for _, held := range ended {
		if open[held.Location] || ifLate && at <= k.findDue(c, held.Location) {
			continue
		}
		held.Lines = k.listUncounted(c, held.Lines)
		broken = append(broken, held)
	}
	for i := range broken { // only now, since a line may have had units at several locations
		held := &broken[i]
		isExcused := held.FirstAttempt == 0 || held.Received > k.FindHolderDue(c, held.Location)
		k.countLapse(c, policy, at, held, k.findBlamed(c, held, isExcused))
	}
}

// ListOpenLocations returns the locations that have reserved units, and "" if units are backordered. It also reports
// whether goods wait for an attempt.
func (k *Counter) ListOpenLocations() (open map[string]bool, isWaiting bool) {
	open = map[string]bool{}
	for _, l := range k.Rows.ListLines(nil) {
		for i := range l.Parts {
			open[l.Parts[i].Location] = true
		}
		if l.Backordered > 0 {
			open[""] = true
		}
		isWaiting = isWaiting || l.Waiting > 0 && !l.WithoutStock
	}
	return open, isWaiting
}

// joinPickup makes one holding of a pickup, which is one promise. The holding is that of whatever the store was waiting
// for: a source, or else supply.
func (k *Counter) joinPickup(ended []Holding) Holding {
	store := k.Rows.Head.ReadExtras().Store
	joined := ended[0] // backordered units sort first
	var lines []int64
	for _, held := range ended {
		lines = append(lines, held.Lines...)
		if held.Location != store && (joined.Location == store || joined.Location == "") {
			joined = held
		}
	}
	joined.Lines = lines
	return joined
}

// countFailure counts the promise that a later decision breaks.
func (k *Counter) countFailure(c operators.Context, policy *event.AllocationPolicy, at state.Time) {
	held := Holding{Lines: k.lost}
	if c.Level() < feature.BrokenPromises {
		k.writePromise(c, policy, at, k.Rows.Head.ReadExtras().Store, k.listBrands(c, held.Lines))
		return
	}
	held.Lines = k.listUncounted(c, held.Lines)
	k.countLapse(c, policy, at, &held, k.findBlamed(c, &held, true))
}

// countLapse counts one broken promise, unless the holding has no lines. A pickup's store takes what has no other cause.
func (k *Counter) countLapse(c operators.Context, policy *event.AllocationPolicy, at state.Time, held *Holding,
	blamed string) {
	h, brands := k.Rows.Head, k.listBrands(c, held.Lines)
	if held.FirstAttempt == 0 {
		blamed = cmp.Or(blamed, h.ReadExtras().Store)
	}
	k.writePromise(c, policy, at, blamed, brands)
	for i, line := range held.Lines {
		k.Lapses.Set(c, prefixLapses(line)+held.Location, orderrow.Lapse{Promise: h.PromisedBy, At: at,
			Holder: held.Location, Blamed: blamed, Brand: brands[i].Brand, Line: line, Lost: k.countLost(line)})
	}
}

// listBrands returns the journal's lines for a broken promise, one for each line of the order.
func (k *Counter) listBrands(c operators.Context, lines []int64) (brands []journal.Line) {
	for _, line := range lines {
		l, _ := k.Rows.ReadLine(line)
		brands = append(brands, journal.Line{Brand: k.Writer.FindBrand(c, l.SKU), Units: 1, IsUnserved: true})
	}
	return brands
}

func prefixLapses(line int64) string { return orderrow.LineRow(line) + "/" }

func (k *Counter) countLost(line int64) int64 {
	l, _ := k.Rows.ReadLine(line)
	return l.Failed + l.Expired + l.Cancelled
}

// listUncounted leaves out the lines whose promise already counts as broken.
func (k *Counter) listUncounted(c operators.Context, lines []int64) []int64 {
	return slices.DeleteFunc(slices.Clone(lines), func(line int64) bool { return len(k.listLapses(c, line)) > 0 })
}

// listLapses returns the lapses of a line under the order's current promise.
func (k *Counter) listLapses(c operators.Context, line int64) (lapses []orderrow.Lapse) {
	k.Lapses.Each(c, prefixLapses(line), func(_ string, lapse *orderrow.Lapse) {
		if lapse.Promise == k.Rows.Head.PromisedBy {
			lapses = append(lapses, *lapse)
		}
	})
	return lapses
}

// takeBackLapses takes back the broken promises of lines whose lost units are being served after all.
func (k *Counter) takeBackLapses(c operators.Context, policy *event.AllocationPolicy, served []int64) {
	if c.Level() < feature.BrokenPromises || !k.Lapses.HasRows(c) {
		return
	}
	for _, line := range served {
		for _, lapse := range k.listLapses(c, line) {
			if k.countLost(line) < lapse.Lost {
				k.takeBackLapse(c, policy, &lapse)
			}
		}
	}
}

// takeBackLapse takes back one promise with all its lines, unless one of these is still lost.
func (k *Counter) takeBackLapse(c operators.Context, policy *event.AllocationPolicy, of *orderrow.Lapse) {
	var rows []string
	var brands []journal.Line
	isLost := false
	k.Lapses.Scan(c, "", func(row string, lapse *orderrow.Lapse) bool {
		if lapse.At == of.At && lapse.Holder == of.Holder {
			rows = append(rows, row)
			brands = append(brands, journal.Line{Brand: lapse.Brand, Units: -1, IsUnserved: true})
			isLost = k.countLost(lapse.Line) >= lapse.Lost
		}
		return !isLost
	})
	if !isLost {
		k.Lapses.DeleteKeys(c, rows)
		k.writePromise(c, policy, of.At, of.Blamed, brands)
	}
}
