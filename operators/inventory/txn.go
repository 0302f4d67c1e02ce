package inventory

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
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
	scoresOn  bool
	policy    *event.AllocationPolicy // of that version
	sku       string                  // whose rules are known under that version

	pricing *event.AllocationPolicy // see [policy.FindBidPricing]
	solver  bidprice.Solver
	problem bidprice.Problem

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
	sameDemand bool   // the call goes on with a sale that was counted
	unfinished bool   // waiting claims or a shortfall are left for another call

	counted   bool  // in this call
	carried   int64 // units that really came or left in this call, unlike corrections
	carriedAt state.Time
}

// rules are what policy and product say about an SKU.
type rules struct {
	safety   int64
	decimals int64
	floor    state.Decimal
	weight   state.Decimal // how much of the doubt is taken off
	inspect  bool
	depleted string // which places alert when they run out

	unseen operators.Table[Unseen]
	reader operators.Reader
}

// beginRead starts a txn that is never committed.
func (o *Operator) beginRead(c operators.Context) *txn {
	tx := operators.Scratch[txn](c)
	if tx.version.Update(c) {
		tx.policy, tx.sku = policy.Allocation(c, o.Policies).Allocation, ""
		tx.scoresOn = policy.Scores(c, o.Policies).Scores.Enabled
		tx.pricing = policy.FindBidPricing(c, o.Policies)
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

func (o *Operator) loadRules(r operators.Reader) rules {
	return o.rulesUnder(r, policy.Allocation(r, o.Policies).Allocation)
}

func (o *Operator) rulesUnder(r operators.Reader, p *event.AllocationPolicy) rules {
	rs := rules{safety: p.SafetyStock, floor: p.ConfidenceFloor, weight: p.ConfidenceWeight,
		inspect: p.ReturnsTo == policy.ReturnsToInspection, depleted: p.DepletionAlerts, unseen: o.unseen, reader: r}
	if p := o.Products.Get(r, r.Key()); p != nil && !p.Deleted {
		rs.safety, rs.decimals = cmp.Or(p.SafetyStock, rs.safety*event.Scale(p.Decimals)), p.Decimals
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
	mark, _ := rs.unseen.Get(rs.reader, operators.RowKey(s.Location, s.Pool))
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

// shelfStore hides how an SKU's shelves are stored. Every order reads all of them, so a few are one
// row. Many have a row each, because a change stores its whole row. An SKU takes the form that suits
// it when one of its shelves changes.
type shelfStore struct {
	few  operators.Table[Shelves] `name:"few_shelves" rows:"1"`
	many operators.Table[Shelf]   `name:"shelves" rows:"MaxShelves"` // by location and pool
}

// Shelves is the row of an SKU that has few shelves, in order of location and pool.
type Shelves struct{ List []*Shelf }

const (
	maxFewShelves   = 16
	maxFewNameBytes = 1 << 10 // of the names in one of them
)

// Visit implements [state.Visitable]. The shelves are pointers, so that a change copies only one.
func (s *Shelves) Visit(v state.Visitor) { state.VisitPointers(v, "shelves", &s.List) }

// MostBytes implements [operators.Sized].
func (s *Shelves) MostBytes() int {
	return (len(s.List) + 1) * (maxFewNameBytes + maxMovementsBytes + 256)
}

func (s *Shelf) place() hold.Place { return hold.Place{Location: s.Location, Pool: s.Pool} }

// listFew returns nil if the shelves have a row each, or there is none.
func (s *shelfStore) listFew(r operators.Reader) []*Shelf {
	if row := s.few.Stored(r, ""); row != nil {
		return row.List
	}
	return nil
}

func findShelf(list []*Shelf, at hold.Place) int {
	for i, shelf := range list {
		if endsAlike(shelf.Location, at.Location) && shelf.Location == at.Location && shelf.Pool == at.Pool {
			return i
		}
	}
	return -1
}

// endsAlike tells most numbered names apart without a call.
func endsAlike(a, b string) bool { return a == "" || b == "" || a[len(a)-1] == b[len(b)-1] }

// Find returns a shelf, which must not be changed, or nil.
func (s *shelfStore) Find(r operators.Reader, at hold.Place) *Shelf {
	few := s.listFew(r)
	if few == nil {
		return s.many.Stored(r, at.Key())
	}
	if i := findShelf(few, at); i >= 0 {
		return few[i]
	}
	return nil
}

func (s *shelfStore) Count(r operators.Reader) int { return len(s.listFew(r)) + s.many.Count(r) }

// listAtLeast returns at least the shelves of a location, or all if none is given, in row order. Unlike
// a scan it makes no keys. They must not be changed.
func (s *shelfStore) listAtLeast(r operators.Reader, location ...string) []*Shelf {
	if few := s.listFew(r); few != nil {
		return few
	}
	var list []*Shelf
	s.many.Scan(r, operators.RowKey(location...), func(_ string, shelf *Shelf) bool {
		list = append(list, shelf)
		return true
	})
	return list
}

// Scan and ScanFrom are those of [operators.Table], by [hold.Place.Key].
func (s *shelfStore) Scan(r operators.Reader, prefix string, fn func(key string, shelf *Shelf) bool) {
	s.ScanFrom(r, prefix, "", fn)
}

func (s *shelfStore) ScanFrom(r operators.Reader, prefix, from string, fn func(key string, shelf *Shelf) bool) {
	few := s.listFew(r)
	if few == nil {
		s.many.ScanFrom(r, prefix, from, fn)
	}
	for _, shelf := range few {
		if key := shelf.place().Key(); key >= from && strings.HasPrefix(key, prefix) && !fn(key, shelf) {
			return
		}
	}
}

// Put stores a shelf, which must not be changed afterwards. found is what Find gave for its place.
func (s *shelfStore) Put(c operators.Context, shelf, found *Shelf) {
	old := s.listFew(c)
	if old == nil {
		s.many.Put(c, shelf.place().Key(), shelf)
		s.joinRows(c)
		return
	}
	row := &struct { // one allocation for most SKUs
		Shelves
		room [maxFewShelves / 2]*Shelf
	}{}
	row.List = append(row.room[:0], old...)
	i := slices.Index(old, found)
	if i < 0 {
		i = findShelf(old, shelf.place())
	}
	if i >= 0 {
		row.List[i] = shelf
	} else {
		row.List = append(row.List, shelf)
		slices.SortFunc(row.List, func(a, b *Shelf) int { return strings.Compare(a.place().Key(), b.place().Key()) })
	}
	if len(row.List) <= maxFewShelves && hasShortNames(shelf) {
		s.few.Put(c, "", &row.Shelves)
		return
	}
	s.few.Delete(c, "")
	for _, shelf := range row.List {
		s.many.Put(c, shelf.place().Key(), shelf)
	}
}

func hasShortNames(s *Shelf) bool {
	return len(s.Location)+len(s.Pool)+len(s.CountDocument) <= maxFewNameBytes
}

// joinRows makes one row of the shelves' rows, if they are few.
func (s *shelfStore) joinRows(c operators.Context) {
	if c.Level() < feature.FewShelves || s.many.Count(c) > maxFewShelves {
		return
	}
	var all []*Shelf
	short := true
	s.many.Scan(c, "", func(_ string, shelf *Shelf) bool {
		all, short = append(all, shelf), hasShortNames(shelf)
		return short
	})
	if !short {
		return
	}
	for _, shelf := range all {
		s.many.Delete(c, shelf.place().Key())
	}
	s.few.Put(c, "", &Shelves{List: all})
}
