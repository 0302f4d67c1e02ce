package gate

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Verdict is what became of a passage at a till or an exit. A tag at a till is never suspect, but
// it takes up its sale, which would otherwise cover a second tag.
type Verdict struct {
	Passage  Passage `v:"passage"`
	Kind     string  `v:"kind"`     // of the movement that covers it
	Cover    string  `v:"cover"`    // that movement's row
	Incident string  `v:"incident"` // while it is suspect
	Returned bool    `v:"returned"` // a return without EPCs was attributed to it
}

const (
	// tillWindow is how far apart a till's read and its sale may be.
	tillWindow = 5 * state.Minute
	// maxRevised bounds the passages that one movement revises, to fit the effects of a call.
	//
	// Limit (stores): Tags whose alerts one late movement withdraws, or that one return without EPCs takes back.
	// Beyond (forgets revised_passages): The verdicts on those farthest in time stay.
	maxRevised = 2500
)

func (p *Passage) rowKey() string {
	return operators.RowKey(p.Tag.SKU) + timeKey(p.Time) + operators.RowKey(p.Role, p.Tag.EPC)
}

func (v *Verdict) needsCover() bool { return !v.Passage.Cleared && v.Cover == "" }

func (o *Operator) judgePassage(c operators.Context, p *Passage) {
	v, known := o.passages.Get(c, p.rowKey())
	if known && v.Passage.Cleared == p.Cleared {
		return
	}
	v.Passage = *p
	if !p.Cleared {
		o.seekCover(c, &v)
		return
	}
	freed := o.releaseCover(c, &v)
	o.saveVerdict(c, &v)
	if freed != nil {
		o.offerCover(c, freed)
	}
}

// saveVerdict stores a verdict and keeps its incident up to date.
func (o *Operator) saveVerdict(c operators.Context, v *Verdict) {
	switch suspect := v.Passage.Role == event.RoleExit && v.needsCover(); {
	case suspect && v.Incident == "":
		v.Incident = o.joinIncident(c, &v.Passage)
		o.setSuspect(c, v.Incident, v.Passage.Tag, true)
	case !suspect && v.Incident != "":
		o.setSuspect(c, v.Incident, v.Passage.Tag, false)
		v.Incident = ""
	}
	o.passages.Set(c, v.Passage.rowKey(), *v)
}

func (o *Operator) canCover(c operators.Context, m *Movement, p *Passage) bool {
	switch {
	case p.Role == event.RoleTill:
		return m.Kind == event.BookedSale && timeBetween(m.Time, p.Time) <= tillWindow
	case m.Kind != event.BookedSale && p.Time < m.Time-o.readPolicy(c).DockWait:
		return false // the evening's parcels don't explain the morning's theft
	}
	return m.From <= p.Time && p.Time <= m.Until
}

// seekCover gives a passage the first movement that has a unit for it.
func (o *Operator) seekCover(c operators.Context, v *Verdict) {
	p := &v.Passage
	movements := o.listNearMovements(c, p.Tag.SKU, p.Time, event.BookedSale, event.BookedShipment, event.BookedTransferOut)
	movements = slices.DeleteFunc(movements, func(m Movement) bool { return !o.canCover(c, &m, p) })
	if i := slices.IndexFunc(movements, func(m Movement) bool { return m.freeUnits() > 0 }); i >= 0 {
		o.takeCover(c, v, &movements[i])
		return
	}
	reclaim := o.reclaimSale
	if p.Role == event.RoleTill {
		reclaim = o.reclaimCover
	}
	if !reclaim(c, v, movements) {
		o.saveVerdict(c, v)
	}
}

// reclaimCover serves a till's read that arrives after a tag at an exit has taken its sale.
func (o *Operator) reclaimCover(c operators.Context, till *Verdict, sales []Movement) bool {
	sales = slices.DeleteFunc(sales, func(m Movement) bool { return m.Time < till.Passage.Time }) // the previous customers'
	if len(sales) == 0 {
		return false
	}
	w := window{from: till.Passage.Time - tillSkew, until: sales[len(sales)-1].Until, centre: till.Passage.Time}
	exits, _ := o.listVerdicts(c, till.Passage.Tag.SKU, w, func(v *Verdict) bool { return v.Passage.Role == event.RoleExit })
	byCover := map[string][]Verdict{}
	for _, v := range exits {
		byCover[v.Cover] = append(byCover[v.Cover], v)
	}
	for _, m := range sales {
		holders := byCover[m.rowKey()]
		// If the tag holds the sale itself, its exit is about to be cleared, which frees it.
		if slices.ContainsFunc(holders, func(v Verdict) bool { return v.Passage.Tag.EPC == till.Passage.Tag.EPC }) {
			return false
		}
		if len(holders) > 0 {
			o.moveCover(c, &holders[len(holders)-1], till)
			return true
		}
	}
	return false
}

// moveCover gives one passage's cover to another. The first seeks a new one.
func (o *Operator) moveCover(c operators.Context, from, to *Verdict) {
	o.takeCover(c, to, o.releaseCover(c, from))
	o.seekCover(c, from)
}

// offerCover gives a movement's free units to passages that lack one: those at tills first, then
// the nearest in time, but those that left before a sale last.
func (o *Operator) offerCover(c operators.Context, m *Movement) {
	w := window{from: m.From - tillWindow, until: m.Until, centre: m.Time, units: min(m.Quantity, maxRevised)}
	waiting, _ := o.listVerdicts(c, m.SKU, w, func(v *Verdict) bool {
		return v.needsCover() && o.canCover(c, m, &v.Passage)
	})
	rank := func(p *Passage) state.Time {
		if p.Role == event.RoleTill {
			return timeBetween(p.Time, m.Time) - tillWindow - 1
		}
		if leftBeforeSale(c, p, m) {
			return m.Until - p.Time
		}
		return timeBetween(p.Time, m.Time)
	}
	slices.SortStableFunc(waiting, func(a, b Verdict) int { return cmp.Compare(rank(&a.Passage), rank(&b.Passage)) })
	operators.CountForgotten(c, "revised_passages", int(min(int64(len(waiting)), m.freeUnits())-maxRevised))
	for i := range min(int64(len(waiting)), m.freeUnits(), maxRevised) {
		if o.awaitsBuyer(c, &waiting[i], m) {
			o.buyerTimer.Set(c, m.rowKey(), m.Until)
		} else {
			o.takeCover(c, &waiting[i], m)
		}
	}
}

func (o *Operator) takeCover(c operators.Context, v *Verdict, m *Movement) {
	v.Kind, v.Cover = m.Kind, m.rowKey()
	o.addExited(c, m, &v.Passage, 1)
	o.saveVerdict(c, v)
}

// releaseCover returns the movement that has a unit free again, if any.
func (o *Operator) releaseCover(c operators.Context, v *Verdict) *Movement {
	m, known := o.tableOf(v.Kind).Get(c, v.Cover)
	v.Kind, v.Cover = "", ""
	if !known {
		return nil
	}
	o.addExited(c, &m, &v.Passage, -1)
	return &m
}

func (o *Operator) addExited(c operators.Context, m *Movement, p *Passage, units int64) {
	m.Exited += units
	o.saveMovement(c, m)
	if m.Kind == event.BookedTransferOut { // still the retailer's
		o.scheduleReport(c, m.Delivery, o.readPolicy(c).DockQuiet)
		return
	}
	o.Covered.Emit(c, p.Tag.EPC, &TagCovered{Time: p.Time, Revoked: units < 0})
}

// listVerdicts returns copies of those of an SKU within a window, oldest first, and whether it has left some out.
func (o *Operator) listVerdicts(c operators.Context, sku string, w window, keep func(*Verdict) bool) (list []Verdict, isCut bool) {
	w.prefix = operators.RowKey(sku)
	isCut = scanWindow(c, o.passages, w, func(v *Verdict) state.Time { return v.Passage.Time }, func(v *Verdict) {
		if keep(v) {
			list = append(list, *v)
		}
	})
	return list, isCut
}

// undoSales attributes a return without EPCs: to sold tags that were just carried in, then to sales
// whose goods have not left, then to the tags sold here lately if all of them must be meant.
func (o *Operator) undoSales(c operators.Context, ret *Movement) {
	units := min(ret.Quantity, maxRevised)
	var others []Verdict
	listed := map[string]bool{}
	operators.CountForgotten(c, "revised_passages", int(ret.Quantity-units))
	sold, isCut := o.listVerdicts(c, ret.SKU, window{from: ret.Time - passagesKept, until: ret.Time, centre: ret.Time, units: units}, (*Verdict).isSold)
	for _, v := range slices.Backward(sold) {
		switch p := &v.Passage; {
		case listed[p.Tag.EPC] || v.Returned:
		case units > 0 && p.Back && ret.Time-p.Time <= visitGap:
			o.markReturned(c, v, ret.Time)
			units--
		default:
			others = append(others, v)
		}
		listed[v.Passage.Tag.EPC] = true
	}
	for _, m := range o.listNearMovements(c, ret.SKU, ret.Time, event.BookedSale) {
		if n := min(units, m.freeUnits()); n > 0 && m.Time <= ret.Time {
			m.Exited, units = m.Exited+n, units-n
			o.saveMovement(c, &m)
		}
	}
	if int64(len(others)) <= units && !isCut {
		for _, v := range others {
			o.markReturned(c, v, ret.Time)
		}
	}
}

func (v *Verdict) isSold() bool { return v.Incident == "" && v.Kind != event.BookedTransferOut }

func (o *Operator) markReturned(c operators.Context, v Verdict, at state.Time) {
	v.Returned = true
	o.saveVerdict(c, &v)
	o.Marked.Emit(c, v.Passage.Tag.EPC, &event.TagMarked{Time: at})
}

// A sale without EPCs belongs to the first tags that leave after it. One that left just before it
// may be the buyer's too, since clocks differ, but gets only a unit that no later tag needs.
// Below feature.BuyerLeavesAfter the tag that is judged first keeps the sale.

func leftBeforeSale(c operators.Context, p *Passage, m *Movement) bool {
	return m.Kind == event.BookedSale && p.Role == event.RoleExit && p.Time < m.Time && c.Level() >= feature.BuyerLeavesAfter
}

// awaitsBuyer reports whether a sale must not withdraw a tag's alert yet, because its buyer may still
// be in the store. A tag without an alert is covered at once, and alerts if it loses the sale.
func (o *Operator) awaitsBuyer(c operators.Context, v *Verdict, m *Movement) bool {
	if !leftBeforeSale(c, &v.Passage, m) || c.LogTime() >= m.Until {
		return false
	}
	s, _ := o.suspects.Get(c, v.Incident+v.Passage.Tag.EPC)
	return s.Reported
}

// closeSale offers what no buyer has carried out to the tags that left before the sale.
func (o *Operator) closeSale(c operators.Context, row string) error {
	if m, known := o.sales.Get(c, row); known {
		o.offerCover(c, &m)
	}
	return nil
}

// reclaimSale serves a tag at an exit whose sale another has taken: one that left before that sale,
// or else after this tag. Each step gives a sale a likelier tag, so the chain ends.
func (o *Operator) reclaimSale(c operators.Context, v *Verdict, movements []Movement) bool {
	p := &v.Passage
	sales := slices.DeleteFunc(movements, func(m Movement) bool { return m.Kind != event.BookedSale || m.Time > p.Time })
	if len(sales) == 0 || c.Level() < feature.BuyerLeavesAfter {
		return false
	}
	byRow := make(map[string]*Movement, len(sales))
	for i := range sales {
		byRow[sales[i].rowKey()] = &sales[i]
	}
	mayYield := func(h *Verdict) bool {
		m := byRow[h.Cover]
		return m != nil && h.Passage.Role == event.RoleExit && !h.Returned && (h.Passage.Time < m.Time || h.Passage.Time > p.Time)
	}
	first, last := &sales[0], &sales[len(sales)-1]
	if earlier, _ := o.listVerdicts(c, p.Tag.SKU, window{from: first.From, until: last.Time, centre: last.Time}, mayYield); len(earlier) > 0 {
		o.moveCover(c, &earlier[0], v)
		return true
	}
	later, _ := o.listVerdicts(c, p.Tag.SKU, window{from: p.Time + 1, until: last.Until, centre: last.Until}, mayYield)
	if len(later) > 0 {
		o.moveCover(c, &later[len(later)-1], v)
	}
	return len(later) > 0
}
