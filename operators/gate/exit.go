package gate

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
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

	// The rest is set only at exits.
	Arrived state.Time `v:"arrived" since:"feature.ExitEvidence" rare:"true"` // log time
	Band    int64      `v:"band" since:"feature.ExitEvidence" rare:"true"`    // as counted at its [Door]
	Outcome int64      `v:"outcome" since:"feature.ExitEvidence" rare:"true"`
	IsTimed bool       `v:"timed" since:"feature.ExitEvidence" rare:"true"` // [Tills] has learned from its sale
}

const (
	// tillWindow is how far apart a till's read and its sale may be.
	tillWindow = 5 * state.Minute
	// quickReturn is how soon customers return goods that they have not carried out.
	quickReturn = 5 * state.Minute
	// maxRevised bounds the passages that one call revises, to fit its effects.
	//
	// Limit (stores): RFID tags marked as returned by one return that lists no EPCs.
	// Beyond (forgets revised_passages): Further tags stay marked as sold.
	maxRevised = 2500
)

func (p *Passage) rowKey() string {
	return operators.RowKey(p.Tag.SKU) + timeKey(p.Time) + operators.RowKey(p.Role, p.Tag.EPC)
}

func (v *Verdict) needsCover() bool { return !v.Passage.Cleared && !v.Passage.IsFound && v.Cover == "" }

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
	o.settlePassage(c, &v)
}

// settlePassage stores a passage that needs no cover, and offers the one that it had to others.
func (o *Operator) settlePassage(c operators.Context, v *Verdict) {
	freed := o.releaseCover(c, v)
	o.saveVerdict(c, v)
	if freed != nil {
		o.offerCover(c, freed)
	}
}

// saveVerdict stores a verdict and keeps its incident up to date.
func (o *Operator) saveVerdict(c operators.Context, v *Verdict) {
	switch suspect := v.Passage.Role == event.RoleExit && v.needsCover() && !v.Passage.IsFaint; {
	case suspect && v.Incident == "":
		v.Incident = o.joinIncident(c, v)
		o.setSuspect(c, v, true)
	case suspect && v.Arrived != 0:
		o.strengthenSuspect(c, v)
	case !suspect && v.Incident != "":
		o.setSuspect(c, v, false)
		v.Incident = ""
	}
	if v.Arrived != 0 {
		o.countAtDoor(c, v)
	}
	o.passages.Set(c, v.Passage.rowKey(), *v)
}

func (o *Operator) canCover(c operators.Context, m *Movement, p *Passage) bool {
	switch {
	case p.Role == event.RoleTill:
		return m.Kind == event.BookedSale && timeBetween(m.Time, p.Time) <= tillWindow
	case p.IsFaint:
		return m.Kind == event.BookedSale && m.Time <= p.Time && p.Time <= min(m.Until, m.Time+faintWalk)
	case m.Kind != event.BookedSale && p.Time < m.Time-o.readPolicy(c).DockWait:
		return false // the evening's parcels don't explain the morning's theft
	case p.Time < m.Arrived && m.isBetweenTimes(p, o.readPolicy(c)):
		return false
	}
	return m.From <= p.Time && p.Time <= m.Until
}

func (o *Operator) takeCover(c operators.Context, v *Verdict, m *Movement) {
	v.Kind, v.Cover = m.Kind, m.rowKey()
	o.addExited(c, m, &v.Passage, 1)
	if m.Kind == event.BookedSale {
		o.learnFromSale(c, v, m.Time+m.Offset, m.Arrived)
	}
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

// undoSales attributes a return without EPCs: to sold tags that were just carried in, then to sales
// whose goods have not left, then to the tags sold here lately if all of them must be meant.
func (o *Operator) undoSales(c operators.Context, ret *Movement) {
	units := min(ret.Quantity, maxRevised)
	rows := boundRows(c, maxCompared+int(units))
	w := window{sku: ret.SKU, from: ret.Time - passagesKept, until: ret.Time}
	sold, next := o.listVerdicts(c, w, rows, (*Verdict).isSold)
	hasAll := next == ""
	if !hasAll { // of so many, only one that was just carried in can be meant
		w.from = ret.Time - visitGap
		sold, next = o.listVerdicts(c, w, rows, (*Verdict).isSold)
	}
	if next != "" { // a guess could take another customer's tag or sale
		operators.CountForgotten(c, "exit_comparisons", 1)
		return
	}
	operators.CountForgotten(c, "revised_passages", int(min(ret.Quantity, int64(len(sold)))-maxRevised))
	var others []Verdict
	listed := map[string]bool{}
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
	unread := units
	sales, hasMore := o.pageSales(c, ret.SKU, ret.Time, rows)
	if o.isComparing(c, ret.SKU) { // a free unit may belong to a tag that has left
		sales, hasMore = nil, true
	}
	isWeighed := c.Level() >= feature.ExitEvidence
	for _, m := range sales {
		if isWeighed && len(others) > 0 && ret.Time-m.Time-max(0, m.Offset) > quickReturn {
			continue // its buyer is more likely to linger
		}
		if n := min(units, m.freeUnits()); n > 0 && m.Time <= ret.Time {
			m.Exited, units = m.Exited+n, units-n
			o.saveMovement(c, &m)
		}
	}
	if isWeighed && units > 0 {
		left := o.clearCarriedIn(c, ret, units)
		unread, units = unread-(units-left), left
	}
	guessed := int64(0)
	switch {
	case hasMore && units > 0:
		operators.CountForgotten(c, "exit_comparisons", 1)
	case hasAll && int64(len(others)) <= units:
		for _, v := range others {
			o.markReturned(c, v, ret.Time)
		}
		guessed = int64(len(others))
	}
	if isWeighed {
		o.addOpenReturns(c, ret, unread-guessed, guessed)
	}
}

// isComparing reports whether a search or a sale's offer of an SKU is under way.
func (o *Operator) isComparing(c operators.Context, sku string) bool {
	return len(o.searches.FirstKeys(c, operators.RowKey(sku), 1)) > 0 ||
		len(o.offers.FirstKeys(c, operators.RowKey(event.BookedSale, sku), 1)) > 0
}

func (v *Verdict) isSold() bool {
	isStray := v.Passage.IsFound || v.Passage.IsFaint && v.needsCover()
	return v.Incident == "" && v.Kind != event.BookedTransferOut && !isStray
}

func (o *Operator) markReturned(c operators.Context, v Verdict, at state.Time) {
	v.Returned = true
	o.saveVerdict(c, &v)
	o.Marked.Emit(c, v.Passage.Tag.EPC, &event.TagMarked{Time: at})
}
