package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// maxToldRejections bounds what a backorder tells its SKU. What it leaves out may cost a needless decision, but never a unit.
const maxToldRejections = 16

// describeWait returns the terms by which an SKU tells whether the order could take a unit. last is what this call has
// told another SKU, or nil.
func (c *call) describeWait(
	rejections operators.Table[orderrow.Rejection], sku string, last *event.BackorderTerms,
) *event.BackorderTerms {
	if c.level < feature.FittingWakes {
		return nil
	}
	if last != nil && (c.level < feature.WholeOrders || !rejections.HasRows(c.c)) {
		return last
	}
	h := &c.head
	r := sourcing.Request{KnownBuyer: h.Known, LineCount: h.Lines, IsReservation: h.IsReservation()}
	h.ReadTerms(&r.Terms)
	rejecting := rejections.FirstKeys(c.c, "", maxToldRejections)
	rejecting = slices.DeleteFunc(rejecting, func(location string) bool {
		r := rejections.Stored(c.c, location) // a place that units were moved away from may still supply them
		return !r.IsOfWholeOrder() && !slices.Contains(r.SKUs, sku)
	})
	if last != nil {
		return r.DescribeWait(rejecting, last.OpenAt)
	}
	return r.DescribeWait(rejecting, c.listLimitedParcels())
}

// listLimitedParcels returns the locations with a daily capacity at which later units can join an unpicked parcel.
// It has the limits of [attempt.describeEarlier].
func (c *call) listLimitedParcels() (locations []string) {
	if c.level < feature.WholeOrders || c.head.Reserved == 0 || c.head.IsReservation() {
		return nil
	}
	lines := 0
	c.rows.ScanLines(func(l *orderrow.Line) bool {
		for _, p := range l.Parts {
			at := c.Locations.Get(c.c, p.Location)
			if at != nil && at.DailyCapacity > 0 && len(locations) < maxOpenParcels &&
				!slices.Contains(locations, p.Location) && !c.rows.IsPicked(p.Location, p.DecidedBy()) {
				locations = append(locations, p.Location)
			}
		}
		lines++
		return lines < maxParcelLines
	})
	return locations
}

// opensParcelForBackorders reports whether a later decision has a parcel at a location with a daily capacity, while
// other lines wait for supply.
func (d *decision) opensParcelForBackorders() bool {
	if d.head.Attempt == 1 || !d.head.Backorder || d.level < feature.WholeOrders {
		return false
	}
	opens := slices.ContainsFunc(d.usedPlaces(), func(k int) bool {
		at := d.shared.Locations.Get(d.c, d.market.Places[k].Location)
		return at != nil && at.DailyCapacity > 0
	})
	return opens && slices.ContainsFunc(d.rows.ListLines(nil), func(l *orderrow.Line) bool { return l.Backordered > 0 })
}

// listWoken returns the lines whose supply is parked. Their SKUs would take a request for the report of their decision.
func listWoken(c operators.Context, parking *intake.Parking) map[int64]bool {
	var events []string
	parking.ScanWaiting(c, func(event string, p *intake.Parked) {
		if p.Kind == intake.KindReady {
			events = append(events, event)
		}
	})
	woken := map[int64]bool{}
	for _, event := range events {
		p, _ := parking.LoadParked(c, event)
		for _, l := range p.Lines {
			woken[l.Line] = true
		}
	}
	return woken
}

// listFullDays returns the capacities that the running attempt has found used up, for one of its SKUs.
func listFullDays(w *orderrow.Rows, m *sourcing.Market, sku string) []string {
	days := sourcing.FullDays{SKU: sku}
	for _, r := range w.ListResources(nil, orderrow.KindCapacity) {
		m.AddFullDays(&days, orderrow.ResourceOf(r.Key), r.Places, r.Loads)
	}
	return days.Keys
}

// resendTerms sends the order's changed terms to the SKUs for which it waits, in a separate call.
func (sg *saga) resendTerms() {
	if sg.level >= feature.FittingWakes {
		sg.Resume.Emit(sg.c, sg.c.Key(), &Resumed{Row: resumeRest})
	}
}
