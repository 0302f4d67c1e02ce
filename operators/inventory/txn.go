package inventory

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// txn is one call's working copy of an SKU's shelves and accounts. A handler begins it, books on
// it and commits it; only commit writes these rows. Calls of a stage reuse one.
type txn struct {
	o        *Operator
	c        operators.Context
	rules    rules
	accounts Accounts
	before   Accounts
	shelves  []*shelf
	replan   bool // what became free in this call is not supply

	zones     reference.TimeZones
	distances reference.Distances
	version   operators.BroadcastVersion
	policy    *event.AllocationPolicy // of that version
	sku       string                  // whose rules are known under that version

	answers    operators.Slab[event.HoldAnswered]
	levels     operators.Slab[event.StockLevel]
	keys       operators.TextSlab
	rows       []*Shelf // buffer of listShelves
	collectRow func(row string, value *Shelf) bool
}

// shelf is the working copy of a Shelf row.
type shelf struct {
	at         hold.Place
	row        Shelf
	before     Shelf
	stored     *Shelf // nil for a new one
	atp        int64  // as last published
	sold       int64  // in this call, less returns
	unfinished bool   // waiting claims or a shortfall are left for another call

	counted   bool  // in this call
	carried   int64 // units that really came or left in this call, unlike corrections
	carriedAt state.Time
}

// rules are what policy and product say about an SKU.
type rules struct {
	safety   int64
	floor    state.Decimal
	weight   state.Decimal // how much of the doubt is taken off
	inspect  bool
	depleted string // which places alert when they run out

	unseen operators.Table[Unseen]
	reader operators.Reader
}

func (o *Operator) loadRules(r operators.Reader) rules {
	return o.rulesUnder(r, policy.Allocation(r, o.Policies).Allocation)
}

func (o *Operator) rulesUnder(r operators.Reader, p *event.AllocationPolicy) rules {
	rs := rules{safety: p.SafetyStock, floor: p.ConfidenceFloor, weight: p.ConfidenceWeight,
		inspect: p.ReturnsTo == policy.ReturnsToInspection, depleted: p.DepletionAlerts, unseen: o.unseen, reader: r}
	if p := o.Products.Get(r, r.Key()); p != nil && !p.Deleted {
		rs.safety = cmp.Or(p.SafetyStock, rs.safety*event.Scale(p.Decimals))
	}
	return rs
}

// reservableUnits is how many units of a shelf may be reserved at all.
func (rs *rules) reservableUnits(s *Shelf) int64 {
	units := rs.undoubtedUnits(s)
	if s.Doubt > 0 && units > 0 {
		units -= rs.doubtDiscount(units, s)
	}
	return units
}

// undoubtedUnits is reservableUnits before the discount for doubt.
func (rs *rules) undoubtedUnits(s *Shelf) int64 {
	switch {
	case s.Confidence() < rs.floor:
		return 0
	case planted.Is("inventory: withheld units promised"):
		return max(0, s.OnHand-rs.safety)
	}
	return max(0, s.OnHand-s.Withheld-rs.safety)
}

// doubtDiscount is how many of a shelf's units not to promise because of doubt: those whose tags are
// missing, and a share of the others, rounded up.
func (rs *rules) doubtDiscount(units int64, s *Shelf) int64 {
	mark, _ := rs.unseen.Get(rs.reader, hold.Key(s.Location, s.Pool))
	missing := min(units, mark.Units)
	units -= missing
	share := int64(rs.weight * s.Doubt / state.One)
	whole, rest := units/int64(state.One), units%int64(state.One)
	return missing + whole*share + (rest*share+int64(state.One)-1)/int64(state.One)
}

// keptBack is what of a shelf's free units is not promised for safety or doubt.
func (rs *rules) keptBack(s *Shelf) int64 {
	if s.Doubt == 0 {
		return rs.safety
	}
	return rs.safety + rs.doubtDiscount(max(0, s.OnHand-s.Withheld-rs.safety), s)
}

// atp is how many units of a shelf can still be promised.
func (rs *rules) atp(s *Shelf) int64 { return max(0, rs.reservableUnits(s)-s.Marks.Reserved) }

// lookupLocation returns a location's reference data, or nil.
func (o *Operator) lookupLocation(r operators.Reader, name string) *event.Location {
	if l := o.Locations.Get(r, name); l != nil && !l.Deleted {
		return l
	}
	return nil
}

// DefaultPool is the pool of a location that names none.
const DefaultPool = "store"

// resolvePlace resolves a location and pool: an empty pool is the location's first.
func (o *Operator) resolvePlace(r operators.Reader, location, pool string) hold.Place {
	if pool == "" {
		pool = DefaultPool
		if l := o.lookupLocation(r, location); l != nil && len(l.Pools) > 0 {
			pool = l.Pools[0]
		}
	}
	return hold.Place{Location: location, Pool: pool}
}

// beginRead starts a txn that is never committed.
func (o *Operator) beginRead(c operators.Context) *txn {
	tx := operators.Scratch[txn](c)
	if tx.version.Update(c) {
		tx.policy, tx.sku = policy.Allocation(c, o.Policies).Allocation, ""
	}
	if sku := c.Key(); sku != tx.sku {
		tx.rules, tx.sku = o.rulesUnder(c, tx.policy), sku
	}
	tx.o, tx.c, tx.rules.reader, tx.shelves, tx.replan = o, c, c, tx.shelves[:0], false
	return tx
}

func (o *Operator) beginTxn(c operators.Context) *txn {
	tx := o.beginRead(c)
	tx.accounts, _ = o.accounts.Get(c, "")
	tx.before = tx.accounts
	return tx
}

// loadShelf returns the working copy of a place, new or not.
func (tx *txn) loadShelf(at hold.Place) *shelf {
	if sh := tx.loadedShelf(at); sh != nil {
		return sh
	}
	sh := tx.allocShelf()
	*sh = shelf{}
	sh.at = at
	if sh.stored = tx.o.shelves.Find(tx.c, at); sh.stored != nil {
		sh.row = *sh.stored
	} else {
		sh.row.Location, sh.row.Pool = at.Location, at.Pool
	}
	sh.before, sh.atp = sh.row, sh.row.Promised
	return sh
}

// allocShelf appends a shelf, reusing an earlier call's memory.
func (tx *txn) allocShelf() *shelf {
	n := len(tx.shelves)
	tx.shelves = slices.Grow(tx.shelves, 1)[:n+1]
	if tx.shelves[n] == nil {
		tx.shelves[n] = &shelf{}
	}
	return tx.shelves[n]
}

// loadedShelf is the working copy of a place if there is one.
func (tx *txn) loadedShelf(at hold.Place) *shelf {
	for _, sh := range tx.shelves {
		if sh.at == at {
			return sh
		}
	}
	return nil
}

// resolveShelf is loadShelf with the default pool resolved.
func (tx *txn) resolveShelf(location, pool string) *shelf {
	return tx.loadShelf(tx.o.resolvePlace(tx.c, location, pool))
}

// listShelves returns all shelves as this call sees them, in row order. The result is valid until the next
// use.
func (tx *txn) listShelves() []*Shelf {
	if tx.rows = append(tx.rows[:0], tx.o.shelves.listFew(tx.c)...); len(tx.rows) == 0 {
		if tx.collectRow == nil {
			tx.collectRow = func(_ string, row *Shelf) bool {
				tx.rows = append(tx.rows, row)
				return true
			}
		}
		tx.o.shelves.many.Scan(tx.c, "", tx.collectRow)
	}
	for i := 0; len(tx.shelves) > 0 && i < len(tx.rows); i++ {
		if sh := tx.loadedShelf(tx.rows[i].place()); sh != nil {
			tx.rows[i] = &sh.row
		}
	}
	return tx.rows
}

// commit ends a call that has booked or reserved.
func (tx *txn) commit() error {
	if err := tx.followBook(); err != nil {
		return err
	}
	return tx.storeChanges()
}

// storeChanges reclaims reservations without stock, answers queued claims, checks the ledger, writes what
// changed and wakes backorders.
func (tx *txn) storeChanges() error {
	tx.reclaimShortfalls()
	tx.serveQueues()
	tx.checkInvariants()
	tx.updateAlerts()
	if tx.accounts != tx.before {
		tx.o.accounts.Set(tx.c, "", tx.accounts)
	}
	for _, sh := range tx.shelves {
		if sh.unfinished {
			tx.o.resumeTimer.Set(tx.c, sh.at.Key(), tx.c.LogTime())
		}
		sh.row.Safety, sh.row.Promised = tx.rules.safety, tx.rules.atp(&sh.row)
		if tx.meterSupply(sh); sh.row == sh.before {
			continue
		}
		tx.o.shelves.Put(tx.c, new(sh.row), sh.stored)
		tx.publishLevel(sh)
	}
	tx.announceSupply()
	tx.requestReview()
	return nil
}

// publishLevel emits a shelf's level if it changed.
func (tx *txn) publishLevel(sh *shelf) {
	row, was, sku := &sh.row, &sh.before, tx.c.Key()
	if sh.stored != nil && row.Promised == was.Promised && row.OnHand == was.OnHand && row.Marks.Reserved == was.Marks.Reserved &&
		row.Withheld == was.Withheld && row.InTransit == was.InTransit && row.Safety == was.Safety && row.Doubt == was.Doubt {
		return
	}
	e := tx.levels.New()
	e.SKU, e.Location, e.Pool, e.OnHand, e.Reserved = sku, row.Location, row.Pool, row.OnHand, row.Marks.Reserved
	e.Withheld, e.InTransit, e.SafetyStock, e.ATP, e.Confidence = row.Withheld, row.InTransit, row.Safety, row.Promised, row.Confidence()
	tx.o.Level.Emit(tx.c, tx.keys.New(appendRecordKey(make([]byte, 0, 96), sku, sh.at)), e)
}

// refreshProduct refreshes levels now and again in a minute, since the product's broadcast may arrive
// later.
func (o *Operator) refreshProduct(c operators.Context, e *event.ProductDescribed) error {
	o.reviewProduct(c, e)
	if e.Repriced || o.shelves.Count(c) == 0 {
		return nil
	}
	if c.Level() >= shelfLevel {
		if err := o.beginListing(c); err != nil {
			return err
		}
	}
	o.resumeTimer.Set(c, "", c.LogTime()+state.Minute)
	return o.refreshLevels(c)
}

// maxRefreshed bounds the levels that one call refreshes.
const maxRefreshed = 256

// refreshLevels commits the shelves whose ATP or safety stock a new policy or product has changed.
func (o *Operator) refreshLevels(c operators.Context) error {
	tx := o.beginTxn(c)
	var stale []hold.Place
	for _, row := range tx.listShelves() {
		if row.Safety != tx.rules.safety || row.Promised != tx.rules.atp(row) {
			stale = append(stale, hold.Place{Location: row.Location, Pool: row.Pool})
		}
	}
	for _, at := range stale[:min(len(stale), maxRefreshed)] {
		tx.loadShelf(at)
	}
	if len(stale) > maxRefreshed {
		o.resumeTimer.Set(c, "", c.LogTime())
	}
	return tx.commit()
}

// keyEscaper keeps record keys apart whose parts hold a slash.
var keyEscaper = strings.NewReplacer("%", "%25", "/", "%2F")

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
	return append(buffer, keyEscaper.Replace(sku)+"/"+keyEscaper.Replace(at.Location)+"/"+keyEscaper.Replace(at.Pool)...)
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
		if row.isOverbooked() && !sh.unfinished {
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

// catchUp continues work that one call could not finish.
func (o *Operator) catchUp(c operators.Context, id string) error {
	if id == "" {
		return o.refreshLevels(c)
	}
	var row *Shelf
	o.shelves.Scan(c, id, func(key string, s *Shelf) bool {
		if key == id {
			row = s
		}
		return false
	})
	if row == nil {
		return nil
	}
	tx := o.beginTxn(c)
	tx.loadShelf(row.place())
	return tx.commit()
}
