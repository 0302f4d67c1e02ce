package gate

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A passage takes the first movement that has a unit for it. Failing that, it takes a sale from a less likely tag, which then
// seeks a cover in turn. Each link of that chain gives a sale a likelier tag, so the chain ends.
//
// Invariants of a search that goes on in steps:
//
//   - Its passage is stored, but not suspect. Otherwise a buyer would raise an alert.
//   - A unit that is booked or freed behind its row is offered to the passage like any other; see offer.go.

// Search is how far a passage has come in seeking a cover.
type Search struct {
	Pass  int64  `v:"pass"`
	From  string `v:"from"`  // the row at which the pass goes on, or "" for its first
	First string `v:"first"` // the rows of the first and the last sale that it may take from another tag
	Last  string `v:"last"`
	Later string `v:"later"` // the row of the last tag that passLater has found

	OlderPasses int64 `v:"older_passes" since:"feature.ExitEvidence" rare:"true"` // how often passOlder has ended
}

// coveringKinds are searched for a free unit by the first passes.
var coveringKinds = [...]string{event.BookedSale, event.BookedShipment, event.BookedTransferOut}

// The further passes of a tag at an exit seek the holder of its sale.
const (
	passEarlier = int64(len(coveringKinds)) // the first tag that left before that sale
	passLater   = passEarlier + 1           // or else the last that left after this tag
)

// passOlder comes before passEarlier. It reads the sales whose sale window is over. If the first pass did, each
// buyer would take the unit of a missed one and leave a newer unit over, which in the end a thief would take. It is made
// once for each of the lingerWindows, the newest first.
const passOlder = passLater + 1

// seeker is the working state of one step of a search.
type seeker struct {
	Search
	o        *Operator
	c        operators.Context
	rows     int // that the step may still read
	isPaused bool
	isSpent  bool // it has read a till's window, which may be larger than a step
}

// searchRows is what a step is charged for taking up a search and storing its result.
const searchRows = 8

// seekCover begins the search of a passage. It does not overtake those of its SKU that are under way.
func (o *Operator) seekCover(c operators.Context, v *Verdict) {
	s := seeker{o: o, c: c, rows: findStepRows(c, &o.searchSteps)}
	if len(o.searches.FirstKeys(c, operators.RowKey(v.Passage.Tag.SKU), 1)) > 0 {
		s.rows = 0
	}
	s.followChain(v)
}

// continueSearch makes a step of the location's first searches. If it ended only one, tags could join the queue faster than they leave it.
func (o *Operator) continueSearch(c operators.Context, _ string) (operators.Progress, error) {
	s := seeker{o: o, c: c, rows: findStepRows(c, &o.searchSteps)}
	for s.rows > 0 && !s.isPaused && !s.isSpent {
		first := o.searches.FirstKeys(c, "", 1)
		if len(first) == 0 {
			break
		}
		row := first[0]
		s.Search, _ = o.searches.Get(c, row)
		o.searches.Delete(c, row)
		if v, known := o.passages.Get(c, row); known && v.needsCover() {
			s.followChain(&v)
		}
		s.rows = max(0, s.rows-searchRows)
	}
	return operators.MoreIf(o.searches.HasRows(c), ""), nil
}

func (s *seeker) followChain(v *Verdict) {
	for v != nil {
		v = s.coverPassage(v)
		s.Search = Search{}
	}
}

// coverPassage covers a passage, finds that nothing does, or pauses. It returns the passage that has lost its sale, or nil.
func (s *seeker) coverPassage(v *Verdict) (holder *Verdict) {
	o, c, p := s.o, s.c, &v.Passage
	if free := s.findFreeUnit(v); free != nil {
		o.takeCover(c, v, free)
		return nil
	}
	switch {
	case s.isPaused || s.First == "" || p.IsFaint && p.Earlier > 0:
	case p.Role == event.RoleTill:
		holder = s.findHolderForTill(p)
	case c.Level() >= feature.BuyerLeavesAfter:
		holder = s.findHolderForExit(p)
	}
	switch {
	case s.isPaused:
		s.storeSearch(v)
	case holder == nil:
		o.saveVerdict(c, v)
	default:
		holder.Passage.IsFaint = holder.Passage.IsFaint || o.isMuchWeaker(c, &holder.Passage, p)
		o.takeCover(c, v, o.releaseCover(c, holder))
	}
	return holder
}

func (s *seeker) storeSearch(v *Verdict) {
	o, c := s.o, s.c
	if !o.searches.HasRows(c) { // resetting a running timer could postpone it for ever
		o.searchSteps.Start(c, "")
	}
	o.searches.Set(c, v.Passage.rowKey(), s.Search)
	o.passages.Set(c, v.Passage.rowKey(), *v)
}

// scanPass visits the rows with a prefix from a time on, or from where the pass was paused, until visit returns false.
// Then the next pass is due, unless the step's rows have run out first.
func scanPass[R any](s *seeker, table operators.Table[R], prefix string, from state.Time, visit func(row string, value *R) bool) {
	start := cmp.Or(s.From, prefix+timeKey(from))
	s.From = ""
	table.ScanFrom(s.c, prefix, start, func(row string, value *R) bool {
		if s.rows == 0 {
			s.From, s.isPaused = row, true
			return false
		}
		s.rows--
		return visit(row, value)
	})
	if !s.isPaused {
		s.Pass++
	}
}

// findFreeUnit returns a copy of the first movement that has a unit for a passage, or nil.
func (s *seeker) findFreeUnit(v *Verdict) (free *Movement) {
	p, kinds := &v.Passage, coveringKinds[:]
	if p.Role == event.RoleTill {
		kinds = kinds[:1]
	}
	recent := s.findRecentEnd(p)
	for s.Pass < int64(len(kinds)) && free == nil && !s.isPaused {
		kind, from := kinds[s.Pass], p.Time
		if kind == event.BookedSale {
			from = recent
		}
		free = s.scanMovements(p, kind, from, math.MaxInt64)
	}
	switch {
	case s.isPaused || recent == p.Time || s.OlderPasses == lingerWindows:
		return free
	case free != nil:
		s.o.probeOldSales(s.c, p.Tag.SKU, p.Time, recent)
		return free
	}
	return s.findOldSale(v, recent)
}

// findOldSale goes on with passOlder.
func (s *seeker) findOldSale(v *Verdict, recent state.Time) (free *Movement) {
	p := &v.Passage
	for free == nil && s.OlderPasses < lingerWindows {
		s.Pass = passOlder
		from, until := splitSpan(p.Time, recent, s.OlderPasses+1), splitSpan(p.Time, recent, s.OlderPasses)
		if free = s.scanMovements(p, event.BookedSale, from, until); s.isPaused {
			return nil
		}
		s.OlderPasses++
	}
	s.Pass, s.OlderPasses = passEarlier, lingerWindows
	if free == nil || !s.o.acceptOldSale(s.c, v, free) {
		return nil
	}
	return free
}

// splitSpan goes back from the end of a span by some of its lingerWindows parts.
func splitSpan(from, until state.Time, parts int64) state.Time {
	return until - (until-from)*state.Time(parts)/lingerWindows
}

// findRecentEnd returns the end of the oldest sale that the first pass reads.
func (s *seeker) findRecentEnd(p *Passage) state.Time {
	if p.Role != event.RoleExit || p.Signal.Reads == 0 {
		return p.Time
	}
	slowness := max(0, -s.o.readTills(s.c).Clock.findOffset())
	if slowness > longestLinger { // such sales end after their arrival
		slowness = 0
	}
	return p.Time + max(0, findLingerSpan(s.o.readPolicy(s.c))-slowness)
}

// scanMovements makes a pass over the movements that end within a span, and returns a copy of the first with a free unit.
func (s *seeker) scanMovements(p *Passage, kind string, from, until state.Time) (free *Movement) {
	scanPass(s, s.o.tableOf(kind), operators.RowKey(kind, p.Tag.SKU), from, func(row string, m *Movement) bool {
		switch {
		case m.Until >= until:
			return false
		case !s.o.canCover(s.c, m, p):
		case m.freeUnits() > 0:
			free = new(*m)
		case mayBeBoughtBy(m, p):
			s.First, s.Last = min(cmp.Or(s.First, row), row), max(s.Last, row)
		}
		return free == nil
	})
	return free
}

// mayBeBoughtBy reports whether a movement is a sale that comes where a passage's own would: after the till, and before the exit.
func mayBeBoughtBy(m *Movement, p *Passage) bool {
	if p.Role == event.RoleTill {
		return m.Kind == event.BookedSale && m.Time >= p.Time
	}
	return m.Kind == event.BookedSale && m.Time <= p.Time
}

// findHolderForExit returns a tag that has taken a sale which fits p better, or nil.
func (s *seeker) findHolderForExit(p *Passage) (holder *Verdict) {
	o, c, prefix := s.o, s.c, operators.RowKey(p.Tag.SKU)
	first, _ := o.sales.Get(c, s.First)
	last, _ := o.sales.Get(c, s.Last)
	if s.Pass == passEarlier {
		until := last.Time
		if p.Signal.Reads > 0 { // a stray read yields even if it came after the sale
			until = p.Time
		}
		scanPass(s, o.passages, prefix, first.From, func(_ string, h *Verdict) bool {
			if h.Passage.Time <= until && s.mayYield(h, p) {
				holder = new(*h)
			}
			return h.Passage.Time <= until && holder == nil
		})
	}
	if s.Pass != passLater || holder != nil {
		return holder
	}
	scanPass(s, o.passages, prefix, p.Time+1, func(row string, h *Verdict) bool {
		if h.Passage.Time <= last.Until && s.mayYield(h, p) {
			s.Later = row
		}
		return h.Passage.Time <= last.Until
	})
	if s.isPaused || s.Later == "" {
		return nil
	}
	later, _ := o.passages.Get(c, s.Later)
	if !s.mayYield(&later, p) { // it has lost the sale since an earlier step
		s.Search, s.isPaused = Search{}, true
		return nil
	}
	return &later
}

// mayYield reports whether h holds a sale that p may take: it is a stray read, or left before that sale or after p.
func (s *seeker) mayYield(h *Verdict, p *Passage) bool {
	if h.Kind != event.BookedSale || h.Passage.Role != event.RoleExit || h.Returned {
		return false
	}
	m := s.o.sales.Stored(s.c, h.Cover)
	switch {
	case m == nil || !mayBeBoughtBy(m, p) || !s.o.canCover(s.c, m, p) || s.o.isMuchWeaker(s.c, p, &h.Passage):
		return false
	case p.IsFaint:
		return h.Passage.Time < m.Time
	case h.Passage.IsFaint && h.Passage.Earlier == 0:
		// One faint read after a sale is more often its buyer's shielded bag than a stray read before the buyer lingers.
		return p.Time <= m.Time+faintWalk
	}
	return h.Passage.IsFaint || s.o.isMuchWeaker(s.c, &h.Passage, p) || h.Passage.Time < m.Time || h.Passage.Time > p.Time
}

// findHolderForTill serves a till's read that arrives after a tag at an exit has taken its sale.
func (s *seeker) findHolderForTill(till *Passage) *Verdict {
	o, c, rows := s.o, s.c, boundRows(s.c, maxCompared)
	s.isSpent = true
	first, _ := o.sales.Get(c, s.First)
	last, _ := o.sales.Get(c, s.Last)
	sales, _ := o.pageSales(c, till.Tag.SKU, first.Until, rows)
	sales = slices.DeleteFunc(sales, func(m Movement) bool { return !mayBeBoughtBy(&m, till) || !o.canCover(c, &m, till) })
	w := window{sku: till.Tag.SKU, from: till.Time - tillSkew, until: last.Until}
	exits, next := o.listVerdicts(c, w, rows, func(v *Verdict) bool { return v.Passage.Role == event.RoleExit })
	if next != "" || len(sales) == 0 || sales[len(sales)-1].rowKey() != s.Last {
		operators.CountForgotten(c, "exit_comparisons", 1)
		return nil
	}
	byCover := map[string][]Verdict{}
	for _, v := range exits {
		byCover[v.Cover] = append(byCover[v.Cover], v)
	}
	for _, m := range sales {
		holders := byCover[m.rowKey()]
		// If the tag holds the sale itself, its exit is about to be cleared, which frees it.
		if slices.ContainsFunc(holders, func(v Verdict) bool { return v.Passage.Tag.EPC == till.Tag.EPC }) {
			return nil
		}
		if len(holders) > 0 {
			return &holders[len(holders)-1]
		}
	}
	return nil
}
