package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/placeset"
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

	zones          reference.TimeZones
	distances      reference.Distances
	version        operators.BroadcastVersion
	anyDeleted     bool // some location is
	scoresOn       bool
	policy         *event.AllocationPolicy // of that version
	followedGroups []string                // of the stock policy
	sku            string                  // whose rules are known under that version

	pricing            *event.AllocationPolicy // see [policy.FindBidPricing]
	publishesMovements bool                    // by the stock policy

	answers    operators.Slab[event.HoldAnswered]
	levels     operators.Slab[event.StockLevel]
	keys       operators.TextSlab
	rows       []*Shelf // buffer of listShelves
	collectRow func(row string, value *Shelf) bool
	set        placeset.Set // a buffer

	// Its parts, each with the memory that it reuses.
	indexer  indexer
	surveyor surveyor
	finder   finder
	pricer   pricer
	waker    waker
	counter  counter
	arrivals arrivalReader
	recorder recorder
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
	hasGotRank bool   // the call is an order's answer to a [event.RankRequested]
	isRemarked bool   // its mark of unseen units may have changed, and with it its ATP

	counted   bool  // in this call
	carried   int64 // units that really came or left in this call, unlike corrections
	carriedAt state.Time
	backdated int64 // units that came or left before the last count, and change the surplus that it has booked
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
	if tx.version.Update(c) { // as in the first call
		tx.indexer.txn, tx.surveyor.txn, tx.finder.txn, tx.pricer.txn = tx, tx, tx, tx
		tx.waker.txn, tx.counter.txn, tx.arrivals.txn, tx.recorder.txn = tx, tx, tx, tx
		tx.policy, tx.sku = policy.Allocation(c, o.Policies).Allocation, ""
		tx.scoresOn = policy.Scores(c, o.Policies).Scores.Enabled
		stock := policy.Stock(c, o.Policies).Stock
		tx.followedGroups, tx.publishesMovements = stock.FollowedGroups, stock.PublishMovements
		_, deletion := o.Deletions.First(c, "")
		tx.anyDeleted = deletion != nil
		tx.pricing = policy.FindBidPricing(c, o.Policies)
		tx.zones.UseLevel(c.Level())
	}
	if sku := c.Key(); sku != tx.sku {
		tx.rules, tx.sku = o.rulesUnder(c, tx.policy), sku
	}
	tx.o, tx.c, tx.rules.reader, tx.shelves, tx.replan = o, c, c, tx.shelves[:0], false
	return tx
}

// beginQuery is beginRead for a query, as of log time.
func (o *Operator) beginQuery(r operators.Reader) *txn {
	run := operators.NewDryRun(r, 0)
	run.Now = r.LogTime()
	return o.beginRead(run)
}

func (o *Operator) beginTxn(c operators.Context) *txn {
	tx := o.beginRead(c)
	tx.accounts, _ = o.accounts.Get(c, "")
	tx.before = tx.accounts
	tx.recorder.bookings = tx.recorder.bookings[:0]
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
		if len(p.Parts) > 0 && operators.LevelOf(r) >= feature.BundleStock {
			rs.floor = floorOfBundles
		}
	}
	return rs
}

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
