package check

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/ordering"
)

// State checks stock, capacity and orders over the views of a whole cluster. quiet means that
// all lanes are empty and no saga awaits an answer; only then must orders and SKUs agree.
func State(plan *topology.Plan, views []View, quiet bool) (Violations, error) {
	var vs Violations
	held := map[reservation]int64{}
	stock, days, orders := plan.Stage(ordering.StageInventory), plan.Stage(ordering.StageCapacity), plan.Stage(ordering.StageAllocation)
	stages := []*topology.Stage{stock, days, orders}
	if slices.Contains(stages, nil) {
		return nil, errors.New("the plan is not the retail plan: a stage is missing")
	}
	checkCell := func(c *cell) {
		switch c.stage {
		case stock:
			checkSKU(c, &vs, held, quiet)
			checkUnmet(c, &vs)
		case days:
			checkDay(c, &vs, held, quiet)
		case orders:
			checkOrder(c, &vs, held, quiet)
		}
	}
	for _, v := range views {
		for _, shard := range v.Shards {
			if err := visitCells(v.Reader, shard, stages, checkCell); err != nil {
				return nil, err
			}
			if !quiet {
				clear(held) // it is not compared, and would grow with the whole state
			}
		}
	}
	if quiet {
		reportDifferences(&vs, held)
	}
	return vs, nil
}

// reservation identifies an order line's stock at a location or, with line 0, a parcel of a
// day's capacity.
type reservation struct {
	order, sku, location, pool string
	attempt, line              int64
}

// checkSKU checks one ledger and its claims, and adds decided claims to held.
func checkSKU(c *cell, vs *Violations, held map[reservation]int64, quiet bool) {
	sku := c.id.Key
	reserved, undecided := map[hold.Place]int64{}, map[hold.Place]int64{}
	forEachClaim(c, func(claim hold.Claim) {
		for _, p := range claim.Parts {
			at := hold.Place{Location: p.Location, Pool: p.Pool}
			switch claim.State {
			case hold.Decided:
				reserved[at] += p.Quantity
				held[reservation{claim.Order, sku, p.Location, p.Pool, claim.Attempt, p.Line}] += p.Quantity
			case hold.Granted:
				reserved[at] += p.Quantity
				undecided[at] += p.Quantity
			}
		}
		if quiet && claim.State != hold.Decided {
			vs.addf(CodeUndecided, sku, "claim of order %s attempt %d is %s", claim.Order, claim.Attempt, claim.State)
		}
	})
	forEachRow(c, "transfers", func(_ string, t *inventory.Transfer) {
		if t.Earmark == nil {
			return
		}
		var units int64
		for _, l := range t.Earmark.Lines {
			held[reservation{t.Earmark.Order, sku, t.Location, t.Pool, t.Earmark.Claim, l.Line}] += l.Quantity
			units += l.Quantity
		}
		if quiet && units > t.Coming() {
			vs.addf(CodeMarks, sku, "transfer %s: %d earmarked, %d to come", t.Document, units, t.Coming())
		}
	})
	var onHand, inTransit int64
	checkShelf := func(_ string, s *inventory.Shelf) {
		at := hold.Place{Location: s.Location, Pool: s.Pool}
		onHand += s.OnHand
		inTransit += s.InTransit
		if s.OnHand < 0 || s.Withheld < 0 || s.InTransit < 0 {
			vs.addf(CodeLedger, sku, "%s/%s: on hand %d, withheld %d, in transit %d", s.Location, s.Pool, s.OnHand, s.Withheld, s.InTransit)
		}
		if s.Marks.Reserved != reserved[at] || s.Marks.Undecided != undecided[at] {
			vs.addf(CodeMarks, sku, "%s/%s: %d reserved of which %d undecided; claims hold %d and %d",
				s.Location, s.Pool, s.Marks.Reserved, s.Marks.Undecided, reserved[at], undecided[at])
		}
		if decided := s.Marks.Reserved - s.Marks.Undecided; decided > s.OnHand && !awaitsRank(c, at, quiet) {
			vs.addf(CodeOversell, sku, "%s/%s: %d reserved for decided orders, %d on hand", s.Location, s.Pool, decided, s.OnHand)
		}
	}
	forEachRow(c, "shelves", checkShelf)
	forEachRow(c, "few_shelves", func(row string, few *inventory.Shelves) {
		for _, s := range few.List {
			checkShelf(row, s)
		}
	})
	forEachRow(c, "accounts", func(_ string, a *inventory.Accounts) {
		if sum := a.Sum(); sum != 0 {
			vs.addf(CodeLedger, sku, "accounts sum to %d", sum)
		}
		if a.OnHand != onHand || a.InTransit != inTransit {
			vs.addf(CodeLedger, sku, "accounts say %d on hand and %d in transit, shelves %d and %d",
				a.OnHand, a.InTransit, onHand, inTransit)
		}
	})
}

// awaitsRank reports whether a shortfall at a place still needs the ranks of claims from before an upgrade.
// An open request does not excuse a quiet cluster, which awaits no answer.
func awaitsRank(c *cell, at hold.Place, quiet bool) (isWaiting bool) {
	forEachRow(c, "rank_waits", func(key string, wait *inventory.RankWait) {
		isWaiting = isWaiting || key == at.Key() && !(quiet && wait.Open > 0)
	})
	return isWaiting
}

func forEachClaim(c *cell, fn func(claim hold.Claim)) {
	forEachRow(c, "claims", func(key string, row *hold.Claim) { fn(hold.ExpandClaim(key, row)) })
	forEachRow(c, "few_claims", func(_ string, few *hold.Claims) {
		for _, k := range few.List() {
			fn(k.Claim)
		}
	})
}

// checkDay checks the parcels of one location's day.
func checkDay(c *cell, vs *Violations, held map[reservation]int64, quiet bool) {
	day := c.id.Key
	var reserved, undecided int64
	forEachClaim(c, func(claim hold.Claim) {
		for _, p := range claim.Parts {
			switch claim.State {
			case hold.Decided:
				reserved += p.Quantity
				held[reservation{order: claim.Order, sku: day, attempt: claim.Attempt}] += p.Quantity
			case hold.Granted:
				reserved += p.Quantity
				undecided += p.Quantity
			}
		}
		if quiet && claim.State != hold.Decided {
			vs.addf(CodeUndecided, day, "claim of order %s attempt %d is %s", claim.Order, claim.Attempt, claim.State)
		}
	})
	forEachRow(c, "days", func(_ string, d *hold.CapacityDay) {
		if d.Marks.Reserved != reserved || d.Marks.Undecided != undecided {
			vs.addf(CodeMarks, day, "%d reserved of which %d undecided; claims hold %d and %d",
				d.Marks.Reserved, d.Marks.Undecided, reserved, undecided)
		}
	})
}

// checkOrder checks one order's lines, and takes what it has reserved out of
// held.
func checkOrder(c *cell, vs *Violations, held map[reservation]int64, quiet bool) {
	number := c.id.Key
	var head *orderrow.Head
	forEachRow(c, "heads", func(_ string, h *orderrow.Head) { head = new(h.Expand()) })
	if head == nil {
		return // a return without order, or a tombstone
	}
	var reserved, lines int64
	line := func(_ string, l *orderrow.Line) {
		lines++
		reserved += l.Reserved()
		checkLine(vs, number, head, l)
		for _, p := range l.Parts {
			held[reservation{number, l.SKU, p.Location, p.Pool, p.Attempt, l.Line}] -= p.Quantity
		}
	}
	if head.Small != nil {
		for i := range head.Small.Lines {
			line("", &head.Small.Lines[i])
		}
	}
	forEachRow(c, "lines", line)
	forEachRow(c, "parcels", func(row string, p *orderrow.Parcel) {
		if p.Capacity != "" && p.Reserved > 0 && !p.Shipped {
			held[reservation{order: number, sku: p.Capacity, attempt: p.Attempt}]--
		}
		if p.Reserved < 0 {
			vs.addf(CodeAccounting, number, "parcel %s: %d units reserved", row, p.Reserved)
		}
	})
	if head.Lines != lines || head.Reserved != reserved {
		vs.addf(CodeAccounting, number, "head says %d lines and %d reserved, lines say %d and %d", head.Lines, head.Reserved, lines, reserved)
	}
	if head.IsDecided() {
		checkNoAttempt(c, vs, head)
	} else if quiet {
		vs.addf(CodeUndecided, number, "is %s in attempt %d round %d, %d answers out", head.Phase, head.Attempt, head.Round, head.Pending)
	}
}

// checkNoAttempt checks that a decided order keeps nothing of an attempt, which would steer the next one.
func checkNoAttempt(c *cell, vs *Violations, head *orderrow.Head) {
	number := c.id.Key
	if head.Pending != 0 || head.Refused != 0 || head.Request != "" {
		vs.addf(CodeAccounting, number, "is decided and has %d answers out, %d refusals and the request %q",
			head.Pending, head.Refused, head.Request)
	}
	if a := head.ReadAttempt(); a != (orderrow.Attempt{}) {
		vs.addf(CodeAccounting, number, "is decided and still has the attempt %+v", a)
	}
	if s := head.Small; s != nil && len(s.Demands)+len(s.Resources)+len(s.Plan) > 0 {
		vs.addf(CodeAccounting, number, "is decided and still has %d demands and %d resources", len(s.Demands), len(s.Resources))
	}
	for _, table := range []string{"demands", "resources", "plans", "searches", "buyers"} {
		rows := 0
		forEachRow(c, table, func(string, state.Visitable) { rows++ })
		if rows > 0 {
			vs.addf(CodeAccounting, number, "is decided and has %d rows of %s left", rows, table)
		}
	}
}

// checkLine checks that every unit of a line is somewhere, once.
func checkLine(vs *Violations, number string, head *orderrow.Head, l *orderrow.Line) {
	if l.Accounted() != l.Quantity {
		vs.addf(CodeAccounting, number, "line %d: %d ordered, %d accounted for", l.Line, l.Quantity, l.Accounted())
	}
	for _, n := range []int64{l.Waiting, l.Backordered, l.Failed, l.Cancelled, l.Expired, l.Shipped, l.Returned, l.Unshipped, l.Excess, l.Substituted} {
		if n < 0 {
			vs.addf(CodeAccounting, number, "line %d: a quantity is below zero", l.Line)
		}
	}
	if l.Returned > l.Shipped {
		vs.addf(CodeAccounting, number, "line %d: %d returned of %d shipped", l.Line, l.Returned, l.Shipped)
	}
	if l.Waiting > 0 && head.IsDecided() {
		vs.addf(CodeAccounting, number, "line %d: %d units wait for no attempt", l.Line, l.Waiting)
	}
}

// reportDifferences reports reservations that only one side knows, in order.
func reportDifferences(vs *Violations, held map[reservation]int64) {
	var differ []reservation
	for r, n := range held {
		if n != 0 {
			differ = append(differ, r)
		}
	}
	slices.SortFunc(differ, func(a, b reservation) int {
		return slices.Compare([]string{a.order, a.sku, a.location, a.pool}, []string{b.order, b.sku, b.location, b.pool})
	})
	for _, r := range differ {
		vs.addf(CodeReservation, r.order, "attempt %d line %d: %s holds %d more at %s/%s than the order knows",
			r.attempt, r.line, r.sku, held[r], r.location, r.pool)
	}
}

// checkUnmet checks that every stored inquiry is counted as unmet demand at its location.
// Inquiries expire before counts do, so counts can be higher.
func checkUnmet(c *cell, vs *Violations) {
	asked := map[string]int64{}
	forEachRow(c, "askers", func(_ string, a *inventory.Enquiry) {
		asked[a.Location]++
		if a.Units <= 0 {
			vs.addf(CodeUnmet, c.id.Key, "%s: a wish for %d units", a.Location, a.Units)
		}
	})
	counted := map[string]int64{}
	forEachRow(c, "unmet_demand", func(_ string, u *inventory.Unmet) {
		counted[u.Location] += u.Customers
		if u.Customers < 0 || u.Anonymous < 0 || u.Units < u.Customers+u.Anonymous {
			vs.addf(CodeUnmet, c.id.Key, "%s on %s: %d customers, %d anonymous, %d units", u.Location, u.Day, u.Customers, u.Anonymous, u.Units)
		}
	})
	for location, n := range asked {
		if counted[location] < n {
			vs.addf(CodeUnmet, c.id.Key, "%s: %d customers asked, %d are counted", location, n, counted[location])
		}
	}
}

// cell is a read-only copy of one key's rows in a stage, on which invariants are checked.
type cell struct {
	stage *topology.Stage
	id    state.CellID
	rows  []cellRow
}

type cellRow struct {
	table state.TableID
	key   string
	value state.Visitable
}

// visitCells calls fn for every cell that the stages have in a shard; the cell is valid
// until fn returns. The shard is read once and in order: a seek per key and table
// would look into every file of the store, and those grow in number with the keys.
func visitCells(r state.Reader, shard state.Shard, stages []*topology.Stage, fn func(c *cell)) error {
	var c cell
	err := r.Rows(shard, func(id state.CellID, t *state.Table, key string, value state.Visitable) bool {
		i := slices.IndexFunc(stages, func(s *topology.Stage) bool { return s.ID == id.Stage })
		if i < 0 {
			return true
		}
		if id != c.id && len(c.rows) > 0 {
			fn(&c)
			c.rows = c.rows[:0]
		}
		c.stage, c.id, c.rows = stages[i], id, append(c.rows, cellRow{t.ID, key, value})
		return true
	})
	if err != nil {
		return fmt.Errorf("shard %d: %w", shard, err)
	}
	if len(c.rows) > 0 {
		fn(&c)
	}
	return nil
}

func forEachRow[R state.Visitable](c *cell, table string, fn func(row string, value R)) {
	id := c.stage.MustTable(table).ID
	for _, r := range c.rows {
		if r.table == id {
			fn(r.key, r.value.(R))
		}
	}
}
