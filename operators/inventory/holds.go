package inventory

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// Limit implements [hold.Resource].
func (tx *txn) Limit(p hold.Place) int64 { return tx.rules.reservableUnits(&tx.loadShelf(p).row) }

// Marks implements [hold.Resource].
func (tx *txn) Marks(p hold.Place) *hold.Marks { return &tx.loadShelf(p).row.Marks }

// Answer implements [hold.Resource]. A refusal says what could be promised now.
func (tx *txn) Answer(claim hold.Claim, granted bool, reason string) {
	a := tx.answers.New()
	*a = event.HoldAnswered{Order: claim.Order, Attempt: claim.Attempt, Round: claim.Round,
		Resource: tx.c.Key(), Granted: granted, Reason: reason}
	if !granted {
		a.Places = tx.listAvailability(nil, tx.demandOf(&claim))
	}
	tx.o.HoldAnswered.Emit(tx.c, claim.Order, a)
}

func (o *Operator) answerAvailability(c operators.Context, e *event.AvailabilityRequested) error {
	a := e.Room
	if a == nil {
		a = new(event.AvailabilityAnswered)
	}
	*a = event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt, Round: e.Round, Resource: c.Key(),
		Places:  o.beginRead(c).listAvailability(a.Places, demand{units: e.Quantity, lat: e.Lat, lon: e.Lon}),
		Inbound: o.promisableInbound(c)}
	o.Answered.Emit(c, e.Order, a)
	return nil
}

func (o *Operator) requestHold(c operators.Context, e *event.HoldRequested) error {
	tx := o.beginTxn(c)
	ask := *e
	ask.Parts = tx.resolvePools(e.Parts)
	if err := o.book.RequestHold(c, tx, &ask); err != nil {
		return err
	}
	return tx.commit()
}

func (o *Operator) decideHold(c operators.Context, e *event.HoldDecided) error {
	tx := o.beginTxn(c)
	if err := o.book.DecideHold(c, tx, e); err != nil {
		return err
	}
	return tx.commit()
}

// releaseHold frees a hold. Units of a reservation are supply at once. Those of a replanning
// order are not, or orders that can't use them would wake each other for ever.
func (o *Operator) releaseHold(c operators.Context, e *event.HoldReleased) error {
	tx := o.beginTxn(c)
	release := *e
	release.Parts = tx.resolvePools(e.Parts)
	if e.Number > 0 && !tx.recordDocument("released", e.Order, strconv.FormatInt(e.Attempt, 10), strconv.FormatInt(e.Round, 10), strconv.FormatInt(e.Number, 10)) {
		return operators.ErrDuplicate
	}
	given, decided := o.book.ReleaseHold(c, tx, &release)
	tx.replan = !decided || e.Reason == ReasonReplan
	if e.Reason == ReasonRejected {
		tx.doubtRejected(given)
	}
	return tx.commit()
}

// Release reasons that matter to the stock.
const (
	ReasonRejected = "rejected" // by a place that can't find the goods
	ReasonReplan   = "replan"   // by an order that is still looking, or has found something else
)

// doubtRejected lowers the confidence of places that could not find what they hold.
func (tx *txn) doubtRejected(given []event.HoldPart) {
	for i, p := range given {
		sh := tx.loadShelf(hold.Place{Location: p.Location, Pool: p.Pool})
		units, again := int64(0), false
		for j, q := range given {
			if q.Location == p.Location && q.Pool == p.Pool {
				units += q.Quantity
				again = again || j < i
			}
		}
		if again {
			continue
		}
		if sh.row.Discrepant {
			tx.addDoubt(sh)
		}
		tx.openDiscrepancy(sh, sh.row.OnHand, max(0, sh.row.OnHand-units), "")
	}
}

// settleHold books goods that have left for an order, whether they were
// reserved or not. A repeat of the same document and part is ignored.
func (o *Operator) settleHold(c operators.Context, e *event.HoldSettled) error {
	for _, p := range e.Parts {
		if err := checkMoved(p.Location, p.Quantity); err != nil {
			return err
		}
	}
	tx := o.beginTxn(c)
	parts := make([]event.HoldPart, 0, len(e.Parts))
	for _, p := range mergeParts(tx.resolvePools(e.Parts)) {
		if tx.recordDocument("settled", hold.Key(e.Order, strconv.FormatInt(e.Attempt, 10), e.Document),
			strconv.FormatInt(p.Line, 10), p.Location, p.Pool) {
			parts = append(parts, p)
		}
	}
	o.book.SettleHold(c, tx, e.Order, e.Attempt, parts)
	for _, p := range parts {
		sh := tx.loadShelf(hold.Place{Location: p.Location, Pool: p.Pool})
		tx.bookMovement(sh, &tx.accounts.Sold, -p.Quantity, cmp.Or(e.Time, c.EventTime()))
		tx.notifyGates(sh, tx.accounts.Sold, event.GoodsBooked{Kind: event.BookedShipment, Document: e.Order,
			Quantity: p.Quantity, Time: cmp.Or(e.Time, c.EventTime())})
	}
	return tx.commit()
}

// resolvePools fills in default pools, on a copy.
func (tx *txn) resolvePools(parts []event.HoldPart) []event.HoldPart {
	if !slices.ContainsFunc(parts, func(p event.HoldPart) bool { return p.Pool == "" }) {
		return parts
	}
	parts = slices.Clone(parts)
	for i, p := range parts {
		parts[i].Pool = tx.o.resolvePlace(tx.c, p.Location, p.Pool).Pool
	}
	return parts
}

// mergeParts sums a line's parts at one place, which differ only until pools are resolved. A line's
// parts must be adjacent.
func mergeParts(parts []event.HoldPart) []event.HoldPart {
	list := make([]event.HoldPart, 0, len(parts))
next:
	for _, p := range parts {
		for i := len(list) - 1; i >= 0 && list[i].Line == p.Line; i-- {
			if list[i].Location == p.Location && list[i].Pool == p.Pool {
				list[i].Quantity += p.Quantity
				continue next
			}
		}
		list = append(list, p)
	}
	return list
}

// reclaimShortfalls takes reservations back, the newest first, where less is on hand than
// is reserved.
func (tx *txn) reclaimShortfalls() {
	budget := hold.MaxAnswers
	for i := 0; i < len(tx.shelves); i++ {
		sh := tx.shelves[i]
		short := sh.row.Marks.Reserved - sh.row.OnHand
		if short <= 0 {
			continue
		}
		if budget, short = tx.o.book.ReclaimUnits(tx.c, tx, sh.at, short, budget, tx.emitShortfall); budget == 0 && short > 0 {
			sh.unfinished = true
		}
	}
}

func (tx *txn) emitShortfall(claim *hold.Claim, parts []event.HoldPart) {
	tx.o.Shortfall.Emit(tx.c, claim.Order, &event.ShortfallFound{Order: claim.Order, Attempt: claim.Attempt,
		SKU: tx.c.Key(), Left: sumUnits(claim.Parts) - sumUnits(parts), Parts: parts})
}

func sumUnits(parts []event.HoldPart) (n int64) {
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

// postponedShortfallLevel is the feature level from which a call may meet a shelf whose shortfall an
// earlier call has left to its timer.
const postponedShortfallLevel = 6

// serveQueues answers waiting claims wherever something changed. That loads their other shelves.
func (tx *txn) serveQueues() {
	budget, reclaimed := hold.MaxAnswers, len(tx.shelves)
	for i := 0; i < len(tx.shelves); i++ {
		if sh := tx.shelves[i]; sh.row.Marks.Queued > 0 {
			if budget = tx.o.book.ServeQueue(tx.c, tx, sh.at, budget); budget == 0 {
				sh.unfinished = sh.unfinished || sh.row.Marks.Queued > 0
			}
		}
	}
	for _, sh := range tx.shelves[reclaimed:] {
		sh.unfinished = sh.unfinished || sh.before.isOverbooked() && tx.c.Level() >= postponedShortfallLevel
	}
}
