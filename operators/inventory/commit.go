package inventory

import (
	"bytes"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// commit ends a call that has booked or reserved.
func (tx *txn) commit() error {
	if err := tx.followBook(); err != nil {
		return err
	}
	return tx.storeChanges()
}

// followBook enters new shelves in their locations' indexes, and compares changed stock with what
// RFID readers have seen there. It does nothing for a call that only reserves.
func (tx *txn) followBook() error {
	var locations []string
	for _, sh := range tx.shelves {
		if !sh.isRebooked() || tx.c.Level() < feature.ShelfObservations || slices.Contains(locations, sh.at.Location) {
			continue
		}
		locations = append(locations, sh.at.Location)
		if sh.stored == nil {
			tx.o.listAt(tx.c, sh.at.Location)
		}
	}
	if len(locations) == 0 {
		return nil
	}
	for _, location := range locations {
		if tx.o.observations.Stored(tx.c, location) == nil {
			continue
		}
		v := tx.beginComparison(location)
		for i := range v.Balances {
			v.carryForward(&v.Balances[i])
		}
		v.updateFindings("")
		v.saveObservation()
	}
	return tx.o.beginListing(tx.c)
}

// isRebooked reports whether the call has counted or moved a shelf's stock. Reserving units does neither.
func (sh *shelf) isRebooked() bool {
	return sh.row.OnHand != sh.before.OnHand || sh.counted || sh.carried != 0 || sh.backdated != 0 ||
		sh.stored == nil && sh.row != sh.before
}

// storeChanges reclaims reservations without stock, answers queued claims, checks the ledger, writes what
// changed and wakes backorders.
func (tx *txn) storeChanges() error {
	reclaimer{tx}.reclaimShortfalls()
	tx.serveQueues()
	tx.checkInvariants()
	tx.updateAlerts()
	tx.recorder.storeBookings()
	if tx.accounts.ListEdition != 0 {
		tx.accounts.summarizeShelves(tx.shelves)
	}
	if tx.accounts != tx.before {
		tx.o.accounts.Set(tx.c, "", tx.accounts)
	}
	for _, sh := range tx.shelves {
		if sh.unfinished {
			tx.o.resumeSteps.Start(tx.c, sh.at.Key())
		}
		sh.row.Safety, sh.row.Promised = tx.rules.safety, tx.finder.publishedATP(&sh.row)
		sh.row.Demands += tx.countDemand(sh)
		tx.meterSupply(sh)
		switch {
		case sh.row != sh.before && tx.keepsLevelNumber(sh):
			if key, level := tx.describeLevel(sh); level != nil {
				sh.row.LevelNumber = operators.EmitNumbered(tx.c, tx.o.Level, key, level, sh.row.LevelNumber)
			}
			tx.storeShelf(sh)
		case sh.row != sh.before:
			tx.storeShelf(sh) // first, since that decides the dead letter's code if storing and emitting both fail
			if key, level := tx.describeLevel(sh); level != nil {
				tx.o.Level.Emit(tx.c, key, level)
			}
		case sh.isRemarked && sh.stored != nil:
			tx.indexer.followShelf(sh, tx.indexer.readIndexState())
		}
	}
	if len(tx.followedGroups) > 0 {
		tx.finder.announceGroups()
	}
	tx.announceSupply()
	tx.requestReview()
	if tx.pricing != nil {
		tx.pricer.requestBidPrices()
	}
	return nil
}

func (tx *txn) storeShelf(sh *shelf) {
	if wereMany := tx.o.shelves.Put(tx.c, new(sh.row), sh.stored); !wereMany {
		return
	}
	if status := tx.indexer.readIndexState(); status == indexNeedless {
		tx.o.shelves.joinRows(tx.c)
	} else {
		tx.indexer.followShelf(sh, status)
	}
	// Every SKU's first shelf has a row of its own until it is joined above.
	if tx.accounts.ListEdition == 0 && tx.o.shelves.listFew(tx.c) == nil {
		tx.indexer.beginSummary()
	}
}

func sumUnits(parts []event.HoldPart) (n int64) {
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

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
		if sh.before.isOverbooked() && tx.c.Level() >= feature.SteppedShortfalls {
			reclaimer{tx}.postponeShortfall(sh)
		}
	}
}

// isOverbooked reports whether reservations must be taken back. Undecided holds may exceed the stock,
// and are reclaimed once decided.
func (s *Shelf) isOverbooked() bool {
	return s.Marks.Reserved > s.OnHand && s.Marks.Reserved > s.Marks.Undecided
}

// checkInvariants asserts what must hold after every call; a broken assertion undoes it.
func (tx *txn) checkInvariants() {
	onHand, inTransit := tx.before.OnHand, tx.before.InTransit
	for _, sh := range tx.shelves {
		row, m := &sh.row, sh.row.Marks
		onHand += row.OnHand - sh.before.OnHand
		inTransit += row.InTransit - sh.before.InTransit
		if row.OnHand < 0 || row.Withheld < 0 || row.InTransit < 0 {
			panic("inventory: negative stock")
		}
		if m.Undecided < 0 || m.Reserved < m.Undecided || m.Queued < 0 {
			panic("inventory: marks out of order")
		}
		if row.isOverbooked() && !sh.unfinished && !(reclaimer{tx}).mayStayOverbooked(row) {
			panic("inventory: reserved more than there is")
		}
	}
	if onHand != tx.accounts.OnHand || inTransit != tx.accounts.InTransit {
		panic("inventory: shelves and account differ")
	}
	if tx.accounts.Sum() != 0 {
		panic("inventory: accounts do not sum to zero")
	}
}

// Supply is the sum of a shelf's changes other than sales and returns, since feature.Proposals. The
// periodic review in package proposal takes what was supplied and is no longer there as sold,
// because counting the sales themselves would cost every order a row.
type Supply struct {
	Units int64 `v:"units"`
}

// suppliedUnits is what a call has changed apart from sales.
func (sh *shelf) suppliedUnits() int64 { return sh.row.OnHand - sh.before.OnHand + sh.sold }

func (tx *txn) meterSupply(sh *shelf) {
	switch units := sh.suppliedUnits(); {
	case units == 0:
	case tx.c.Level() < feature.ShelfSupply:
		meterLegacySupply(tx, sh, units)
	default:
		sh.row.Supplied += units
	}
}

// countDemand returns 1 for a call that has sold or reserved units, and -1 for one that has freed reserved units.
func (tx *txn) countDemand(sh *shelf) int64 {
	is, was := &sh.row.Marks, &sh.before.Marks
	switch units := sh.sold + is.Reserved - is.Undecided - was.Reserved + was.Undecided; {
	case units == 0 || sh.sameDemand || tx.c.Level() < feature.DemandPosterior:
	case units > 0:
		return 1
	case sh.sold == 0:
		return -1
	}
	return 0
}

func (tx *txn) keepsLevelNumber(sh *shelf) bool {
	return sh.row.LevelNumber > 0 || sh.stored == nil && tx.c.Level() >= feature.ShelfNumbers
}

// RecordKey is the key of the stock records of a place: sku/location/pool.
func RecordKey(sku string, at hold.Place) string {
	return string(appendRecordKey(make([]byte, 0, 96), sku, at))
}

// appendRecordKey writes the key into an empty buffer.
func appendRecordKey(buffer []byte, sku string, at hold.Place) []byte {
	key := append(append(buffer, sku...), '/')
	key = append(append(append(key, at.Location...), '/'), at.Pool...)
	if bytes.Count(key, []byte{'/'}) == 2 && bytes.IndexByte(key, '%') < 0 {
		return key
	}
	return append(buffer, event.JoinRecordKey(sku, at.Location, at.Pool)...)
}

// announceSupply wakes backorders and schedules restock notices if this call raised ATP.
func (tx *txn) announceSupply() {
	more := false
	for _, sh := range tx.shelves {
		more = more || sh.row.Promised > sh.atp
	}
	if more && tx.o.watchers.Count(tx.c) > 0 {
		tx.o.restockTimer.Set(tx.c, "", tx.c.LogTime())
	}
	if more && tx.o.backorders.HasWaiters(tx.c) {
		tx.waker.offerSupply()
	}
}

// requestReview asks for a review after supply, and when a place's last unit goes or returns.
func (tx *txn) requestReview() {
	due := false
	for _, sh := range tx.shelves {
		due = due || sh.suppliedUnits() != 0 || sh.row.unsellableUnits() != sh.before.unsellableUnits() ||
			(sh.row.Promised == 0) != (sh.atp == 0)
	}
	if due {
		tx.o.RequestReview.Emit(tx.c, tx.c.Key(), &event.ReviewRequested{})
	}
}

// catchUp continues work that one call could not finish.
func (o *Operator) catchUp(c operators.Context, id string) (operators.Progress, error) {
	if id == "" {
		return operators.Done(), o.refreshLevels(c, "")
	}
	var row *Shelf
	o.shelves.Scan(c, id, func(key string, s *Shelf) bool {
		if key == id {
			row = s
		}
		return false
	})
	if row == nil {
		return operators.Done(), nil
	}
	tx := o.beginTxn(c)
	tx.loadShelf(row.place())
	return operators.Done(), tx.commit() // which starts the next step for each unfinished shelf
}

// refreshProduct refreshes levels now and again in a minute, since the product's broadcast may arrive
// later.
func (o *Operator) refreshProduct(c operators.Context, e *event.ProductDescribed) error {
	// A change of price needs a review, as does any change of a product that has stock.
	if !e.Resent && (e.Repriced || o.shelves.HasRows(c)) {
		o.RequestReview.Emit(c, c.Key(), &event.ReviewRequested{Urgent: e.Repriced})
	}
	if e.Repriced || !o.shelves.HasRows(c) {
		return nil
	}
	if c.Level() >= feature.ShelfObservations {
		if err := o.beginListing(c); err != nil {
			return err
		}
	}
	o.resumeSteps.Set(c, "", c.LogTime()+state.Minute)
	return o.refreshLevels(c, "")
}

// maxRefreshed bounds the levels that one call refreshes.
//
// Limit (stock): Stock levels per SKU republished in one step.
// Beyond (steps): A timer publishes the others.
const maxRefreshed = 256

func (o *Operator) continueRefresh(c operators.Context, from string) (operators.Progress, error) {
	return operators.Done(), o.refreshLevels(c, from) // which schedules its next step
}

// refreshLevels commits the shelves whose ATP or safety stock a new policy or product has changed. It
// goes through many shelves in steps, from a row key on.
func (o *Operator) refreshLevels(c operators.Context, from string) error {
	tx := o.beginTxn(c)
	if tx.indexer.readIndexState() != indexNeedless {
		return tx.refreshSomeLevels(from)
	}
	stale := tx.listStale(tx.listShelves())
	for _, at := range stale[:min(len(stale), maxRefreshed)] {
		tx.loadShelf(at)
	}
	if len(stale) > maxRefreshed {
		o.resumeSteps.Start(c, "")
	}
	return tx.commit()
}

func (tx *txn) refreshSomeLevels(from string) error {
	shelves, next := tx.listStep(from)
	// The order in which timers are set is stored, so this must precede the commit.
	tx.o.refreshSteps.Continue(tx.c, operators.MoreFrom(next))
	for _, at := range tx.listStale(shelves) {
		tx.loadShelf(at)
	}
	return tx.commit()
}

// listStale returns the shelves whose published ATP or safety stock is out of date.
func (tx *txn) listStale(shelves []*Shelf) (stale []hold.Place) {
	for _, row := range shelves {
		if row.Safety != tx.rules.safety || row.Promised != tx.finder.publishedATP(row) {
			stale = append(stale, row.place())
		}
	}
	return stale
}
