package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Shortage is what was suggested for a place that runs short.
type Shortage struct {
	Since     state.Time `v:"since"`
	Suggested int64      `v:"suggested"`
	Arrived   int64      `v:"arrived"`
	Earmarks  []Earmark  `v:"earmarks"`
}

// Earmark keeps a donor's units from being suggested twice, until goods are sent or a lead time has passed.
type Earmark struct {
	Place string `v:"place"` // its row key
	Units int64  `v:"units"`
}

// maxDonors bounds the transfers for one shortage.
//
// No limit: it is a rule of the proposal, which asks for replenishment if the transfers leave too much open.
const maxDonors = 3

// coverLimits returns the cover below which a place is short, and that to which it is refilled.
func (tx *txn) coverLimits(f *forecast) (short, full state.Time) {
	if f.campaign != nil {
		return f.left / 2, f.left
	}
	short = mulDiv(f.left, tx.policy.ShortBelow, state.One)
	return short, short + tx.policy.Cover
}

// refillLimits are the coverLimits of a place that is to be refilled. A young pace is not trusted far beyond the lead time.
func (tx *txn) refillLimits(p *place) (short, full state.Time) {
	short, full = tx.coverLimits(&p.forecast)
	if tx.usesPosterior && p.campaign == nil {
		full = min(full, short+3*max(p.stocked, state.Day))
	}
	return short, full
}

// estimateSafeCover is how long a place's stock lasts, apart from what it needs against the spread of demand within a time.
func (tx *txn) estimateSafeCover(p *place, span state.Time) state.Time {
	f := p.withOrdered()
	f.free -= min(f.countSupply(), max(0, tx.countNeeded(p, span)-p.demandIn(span)))
	return f.estimateCover()
}

// countOrdered gives each place the goods on order that it may count on: those that are due before a full
// refill would be used up, and are at most a lead time late.
func (tx *txn) countOrdered(ordered []event.Inbound) {
	for _, in := range ordered {
		i, found := slices.BinarySearchFunc(tx.places, operators.RowKey(in.Location, in.Pool), func(p place, key string) int { return cmp.Compare(p.key, key) })
		if !found {
			continue
		}
		p, givenUp := &tx.places[i], in.Arrives+tx.policy.LeadTime
		if _, full := tx.coverLimits(&p.forecast); in.Arrives <= tx.now+full && tx.now < givenUp {
			p.onOrder += in.Quantity
			tx.reviewBy(givenUp)
		}
	}
}

// withOrdered is a place's forecast as if the goods on order were on their way. Only a shortage is judged by it: a place
// can't give such goods away, and they are not slow.
func (p *place) withOrdered() *forecast {
	f := p.forecast
	f.inTransit += p.onOrder
	return &f
}

func (tx *txn) describePlace(p *place, confidence string) event.Outlook {
	o := tx.describeForecast(&p.forecast, confidence)
	o.OnOrder = p.onOrder
	return o
}

// reviewShortages refills the places that have begun to run short, the most urgent first.
func (tx *txn) reviewShortages() {
	needy := tx.listNeedy()
	if len(needy) == 0 {
		return
	}
	slices.SortStableFunc(needy, func(a, b *place) int { return cmp.Compare(a.estimateCover(), b.estimateCover()) })
	donors := tx.listDonors()
	for _, p := range needy {
		if tx.admitCondition() {
			tx.refillPlace(p, donors[tx.locationOf(p).Owner])
		}
	}
}

// listNeedy ends the shortages that are over, and returns the places that have begun to run short.
func (tx *txn) listNeedy() (needy []*place) {
	for i := range tx.places {
		p := &tx.places[i]
		p.noteArrival()
		tx.updateShortage(p)
		if tx.isNeedy(p) {
			needy = append(needy, p)
		}
	}
	return needy
}

// isNeedy reports whether a place has begun to run short. If not, it has the SKU reviewed when that may be so.
func (tx *txn) isNeedy(p *place) bool {
	if p.row.Shortage != nil || !p.usesUsualPace && !tx.isSelling(&p.forecast) {
		return false
	}
	if tx.o.Deletions.Get(tx.c, p.row.Stock.Location) != nil {
		return false // clearing out a deleted location must not get it refilled
	}
	short, full := tx.refillLimits(p)
	f, cover := p.withOrdered(), tx.estimateSafeCover(p, short)
	if cover < short && tx.countNeeded(p, full) > f.countSupply() {
		return true
	}
	if f.countSupply() > 0 {
		wait := cover - short
		if tx.isEstablished(f) { // a sale asks for no review, and half of all places run short before they are expected to
			wait /= 2
		}
		tx.reviewBy(tx.now + max(wait, short/8, tx.policy.MinPause))
	}
	return false
}

// noteArrival counts what was supplied since the last review towards the place's shortage.
func (p *place) noteArrival() {
	if s := p.row.Shortage; s != nil && p.arrived > 0 {
		p.row.Shortage = &Shortage{Since: s.Since, Suggested: s.Suggested, Arrived: s.Arrived + p.arrived}
	}
}

// updateShortage ends a shortage once the suggestion was followed or the cover is half way to full.
// Supplier orders may not be reported, so the rest of a partial delivery is awaited for a lead time.
func (tx *txn) updateShortage(p *place) {
	s := p.row.Shortage
	if s == nil {
		return
	}
	short, full := tx.refillLimits(p)
	overdue := tx.findOverdue(s)
	switch {
	case s.Arrived >= s.Suggested, s.Arrived > 0 && tx.now >= overdue, tx.estimateSafeCover(p, (short+full)/2) >= (short+full)/2:
		if s.Arrived > 0 || p.onOrder > 0 {
			tx.noteFollowed()
		}
		s = nil
	case s.Arrived > 0:
		tx.reviewBy(overdue)
	}
	p.row.Shortage = s
}

// visitEarmarks visits the earmarks of the places' shortages that still count.
func (tx *txn) visitEarmarks(visit func(Earmark)) {
	for i := range tx.places {
		if s := tx.places[i].row.Shortage; s != nil && tx.now < s.Since+tx.policy.LeadTime {
			for _, e := range s.Earmarks {
				visit(e)
			}
		}
	}
}

// countSpare returns how many units a place can give away, or less than 1.
func (tx *txn) countSpare(p *place, earmarked int64) int64 {
	_, full := tx.coverLimits(&p.forecast)
	return p.free - earmarked - tx.countKept(p, mulDiv(full, tx.policy.DonorKeeps, state.One))
}

// listDonors returns, by owner, the places that can spare units, the longest cover first.
func (tx *txn) listDonors() map[string][]*place {
	earmarked := map[string]int64{}
	tx.visitEarmarks(func(e Earmark) { earmarked[e.Place] += e.Units })
	var all []*place
	for i := range tx.places {
		p := &tx.places[i]
		p.spare = tx.countSpare(p, earmarked[p.key])
		if p.spare > 0 {
			all = append(all, p)
		}
	}
	slices.SortStableFunc(all, func(a, b *place) int {
		return cmp.Or(cmp.Compare(b.estimateCover(), a.estimateCover()), cmp.Compare(b.spare, a.spare))
	})
	donors := map[string][]*place{}
	for _, p := range all {
		owner := tx.locationOf(p).Owner
		donors[owner] = append(donors[owner], p)
	}
	return donors
}

// refillPlace suggests transfers, and replenishment if they leave the place well below full.
func (tx *txn) refillPlace(p *place, donors []*place) {
	short, full := tx.refillLimits(p)
	supply := p.withOrdered().countSupply()
	need, s := tx.countNeeded(p, full)-supply, &Shortage{Since: tx.now}
	confidence := tx.gradePace(&p.forecast)
	least := tx.policy.MinTransfer * tx.scale
	if tx.usesPosterior { // a smaller transfer would not save the purchase
		least = max(least, need/maxDonors)
	}
	for _, d := range donors {
		if s.Suggested == need || len(s.Earmarks) == maxDonors {
			break
		}
		units := min(need-s.Suggested, d.spare, event.MaxQuantity)
		if units < min(least, event.MaxQuantity) {
			continue
		}
		d.spare -= units
		s.Suggested += units
		s.Earmarks = append(s.Earmarks, Earmark{Place: d.key, Units: units})
		from, to := &d.row.Stock, &p.row.Stock
		tx.o.Transfer.Emit(tx.c, tx.recordKey(), &event.TransferSuggested{SKU: tx.c.Key(), Location: from.Location, Pool: from.Pool,
			To: to.Location, ToPool: to.Pool, Quantity: units,
			Outlook: tx.describePlace(p, confidence), Donor: tx.describeForecast(&d.forecast, tx.gradePace(&d.forecast))})
	}
	if s.Suggested == 0 || supply+s.Suggested < tx.countNeeded(p, (short+full)/2) {
		tx.raiseAlert(event.AlertReplenish, p, need-s.Suggested, confidence)
		s.Suggested = need
	}
	p.row.Shortage = s
}
