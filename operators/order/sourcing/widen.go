package sourcing

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// An SKU of a large chain does not list its shelves. It gives a survey of the places that have it, and the order names those
// that it wants to know about. The market has only these, and chooses among them as it does among the few of a small chain.
// [Market.Widen] then names the places outside that could change the choice. When there is none, the choice is
// the one that all places would have given.
//
// A place outside could change it in three ways, which are tried in this order:
//
//  1. It has an SKU of which the market has too little (cover.go). If none has, the order settles for later days, and then
//     for worse ranks, as it does in a small chain.
//  2. It may have all that can be filled, and its bound is below the plan's cost (cheaper.go).
//  3. It may have a part of a few units, and its bound is below what that part costs in the market (partition.go). For more
//     than [MaxExactUnits], the best split that the surveys allow has it (widesplit.go).
//
// Invariants:
//
//   - A survey leaves out no place that has stock, and no bound is too high (bounds.go). Otherwise a better place would
//     never be named. Errors on the other side cost only a question.
//   - Every step names a place that was never named, or settles for something, so the search ends.
//   - A place leaves the market only if no later choice can need it (drop.go), or it may be named again.

// widener works out one step of a search.
type widener struct {
	m        *Market
	frontier *Frontier
	choice   *Choice
	bounds   bounds

	skus   []stockedPlaces // as the market's
	seen   placeset.Set    // named now or before
	low    placeset.Set    // the places that rank last
	ranked *rankedSets

	// The step so far.
	kept      []string // of the named
	names     []string // new ones
	room      int      // for more
	after     string
	loads     []string
	isCut     bool // a place found no room
	isCrowded bool // see [widener.thinOut]
	isPaged   bool // some SKU has more places without a number

	// Buffers.
	set     placeset.Set
	counter counter
	outside outsiders
	keeps   []bool
	cover   []atlas.Ranked
	covered []int // SKUs
	needed  []int // SKUs
}

// Widen returns the next step of the market's search, and moves its [Frontier] on. choice is its last.
func (m *Market) Widen(choice *Choice) Step {
	w := &m.widener
	w.bounds.begin(m, int(m.Frontier.LaterDays))
	if key := w.bounds.timetable.findCommonLoads(); key != "" && m.Store == "" { // every ranking would end with this question
		return Step{Loads: []string{key}}
	}
	w.begin(m, choice)
	for _, location := range m.Pinned {
		w.nameLocation(location)
	}
	if m.Pickup.MayBeShipped() && w.hasQuestion() { // others are needed only for what the store lacks
		return w.takeStep()
	}
	isSettled := m.Store != "" && m.isCollectedAtSource() || m.hasPreferred // no other place may serve
	if m.Move != nil && m.Move.To != "" {
		isSettled = true
	}
	if !isSettled {
		w.nameUnnumbered()
		w.nameSuppliers()
	}
	if w.hasQuestion() {
		return w.takeStep()
	}
	m.Frontier.Rest.IsCut = w.isCut || m.Frontier.IsCrowded // later, a lack of room costs no unit
	if m.Earlier != nil && !isSettled {
		w.nameOpenParcels()
	}
	if w.hasQuestion() {
		return w.takeStep()
	}
	if step, isRelaxed := w.relaxTerms(); isRelaxed {
		return step
	}
	if isSettled {
		return Step{}
	}
	if !m.SeeksStore() {
		w.nameCheaperPlaces()
	}
	if !w.hasQuestion() {
		w.nameObjections()
	}
	if w.hasQuestion() {
		return w.takeStep()
	}
	if !m.SeeksStore() { // the places that are farther away have no cost to tell of
		w.describeRest()
	}
	return Step{}
}

func (w *widener) begin(m *Market, choice *Choice) {
	f, network := m.Frontier, m.assessor.network
	w.ranked = w.bounds.chain.findRankedSets(&w.bounds.assessor)
	w.m, w.frontier, w.choice, w.low = m, f, choice, w.ranked.after[rankUsual]
	w.names, w.after, w.loads, w.isCut, w.isPaged = w.names[:0], f.After, nil, false, false
	w.isCrowded, f.Rest = false, Rest{}
	w.seen = collectNumbers(w.seen.Unpack(f.Dropped), &network.Atlas, f.Named)

	w.skus = resizeBuffer(w.skus, len(m.SKUs))
	for i := range m.SKUs {
		sku, s, want := &m.SKUs[i], &w.skus[i], &m.problem.wants[i]
		s.readSurvey(sku, network, f.After)
		s.all = s.all.Without(w.seen)
		s.some = network.Atlas.KeepGroup(s.some.CopyOf(s.all), m.LocationGroup)
		needed, isFilled := m.findNeededRank(sku, sku.Quantity)
		s.target, s.lacks = min(want.quantity, want.sumSupply()), !isFilled || needed > rank(f.Rank)
		if s.lacks {
			needed = rank(f.Rank)
		}
		s.some = w.ranked.keepUpTo(s.some, needed)
		s.plenty = s.plenty.And(s.some)
	}
	w.kept = w.listKept()
	w.room = m.weighRoom() - weighNames(w.kept)
}

// quantityOf returns what the order wants of an SKU, in the market's decimals.
func (w *widener) quantityOf(sku int) int64 {
	return w.m.SKUs[sku].Quantity * w.m.ScaleOf(&w.m.SKUs[sku])
}

// Bounds of the places that one ranking names.
const (
	firstWidth  = 8  // enough for an explanation, and for most places that turn out to have less than their survey says
	firstOffers = 32 // each place costs a shelf of every SKU, so an order of many names fewer
	maxWidth    = 128
)

// width returns how many places a ranking may name. It grows fourfold with each step, so that few steps reach far.
func (w *widener) width() int {
	first := max(1, min(firstWidth, firstOffers/max(1, len(w.skus))))
	return min(first<<(2*min(w.frontier.Steps, 3)), maxWidth)
}

// partWidth is width for a ranking that is one of several.
func (w *widener) partWidth() int { return max(1, w.width()/4) }

// nameLocation adds a place to the market, and reports whether there was room.
func (w *widener) nameLocation(location string) bool {
	if w.frontier.IsNamed(location) || slices.Contains(w.names, location) {
		return true
	}
	if w.room < weighName(location) && len(w.kept)+len(w.names) > 0 {
		w.isCut = true
		return false
	}
	w.names, w.room = append(w.names, location), w.room-weighName(location)
	return true
}

// namePlaces adds ranked places to the market. If a bound has lacked the loads of its day, those are asked for instead.
func (w *widener) namePlaces(ranked []atlas.Ranked) {
	for _, at := range ranked {
		w.nameLocation(at.Location)
		if key := w.bounds.timetable.findMissingLoads(at.Place); key != "" && !slices.Contains(w.loads, key) {
			w.loads = append(w.loads, key)
		}
	}
}

// nameUnnumbered names the next places without a number. They have no bounds, so all must be asked.
func (w *widener) nameUnnumbered() {
	var locations []string
	end := "" // all surveys are complete up to it
	for i := range w.skus {
		s := &w.skus[i]
		locations = append(locations, s.others...)
		if n := len(s.others); s.hasMore && n > 0 && (end == "" || s.others[n-1] < end) {
			end = s.others[n-1]
		}
		w.isPaged = w.isPaged || s.hasMore
	}
	slices.Sort(locations)
	for _, location := range slices.Compact(locations) {
		if end != "" && location > end || len(w.names) >= maxWidth || !w.nameLocation(location) {
			return
		}
		w.after = location
	}
}

// nameSuppliers names places for what the market lacks.
func (w *widener) nameSuppliers() {
	if w.m.SeeksStore() {
		w.nameNearerStores()
		return
	}
	w.coverLackingSKUs()
	if w.frontier.Steps == 0 && len(w.low) > 0 && w.room > 0 {
		w.namePassedOver()
	}
}

// namePassedOver names the cheapest place that has stock and ranks last, so that the decision's reason can tell of it.
func (w *widener) namePassedOver() {
	w.set = w.set[:0]
	for i := range w.skus {
		w.set = w.set.Or(w.skus[i].all)
	}
	for _, at := range w.bounds.rankByCost(w.set.And(w.low), 0, 1, atlas.NoLimit) {
		w.nameLocation(at.Location)
	}
}

// nameNearerStores names the stores that may have everything for a pickup, and are nearer than the chosen one.
func (w *widener) nameNearerStores() {
	limit, set := atlas.NoLimit, w.findPlacesWith(w.quantityOf)
	if best := w.choice.Best.Places; len(best) > 0 {
		if p := &w.m.Places[best[0]]; p.rank <= rank(w.frontier.Rank) {
			limit = atlas.Ranked{Location: p.Location, Cost: state.Decimal(p.Metres)}
		}
	}
	w.namePlaces(w.bounds.rankByDistance(set, w.width(), limit))
}

// relaxTerms settles for the next best thing, if the order can't be filled and that may help.
func (w *widener) relaxTerms() (_ Step, isRelaxed bool) {
	if w.choice.Best.Filled == w.m.Wanted && !w.m.NeedsLastRanked {
		return Step{}, false
	}
	f := w.frontier
	mayWait := f.HasDropped && (w.bounds.chain.anyLimited || f.After != "") || slices.ContainsFunc(w.m.Places, func(p Place) bool { return p.Why == WhyCapacity })
	worse := w.ranked.after[f.Rank]
	mayRankLast := f.HasDropped && len(worse) > 0
	for i := range w.skus {
		s := &w.skus[i]
		mayWait = mayWait || w.bounds.chain.anyLimited && s.all.End() > 0 // as in a small chain, all lines may then wait
		mayRankLast = mayRankLast || s.lacks && s.all.Overlaps(worse)
	}
	switch {
	case w.hasLostStock():
		f.Losses++
	case mayWait && f.LaterDays < MaxParcelDays-1:
		f.LaterDays++
	case mayRankLast:
		f.Rank = int64(w.ranked.findNext(rank(f.Rank)))
	default:
		return Step{}, false
	}
	if f.HasDropped {
		f.Reopen()
		return Step{Stock: true, Surveys: true}, true
	}
	return Step{Again: true}, true
}

// nameObjections names the nearest place of each SKU that only excluded places have. It can't serve, but gives the line its reason.
func (w *widener) nameObjections() {
	if w.frontier.HasExplained {
		return
	}
	for i := range w.skus {
		if s := &w.skus[i]; s.target == 0 && findStockedOffer(&w.m.SKUs[i]) == nil && w.room > 0 {
			for _, at := range w.bounds.findNearest(s.all) {
				w.frontier.HasExplained = w.nameLocation(at.Location)
			}
		}
	}
}

func (w *widener) hasQuestion() bool {
	return len(w.names) > 0 || w.isPaged && !w.isCut
}

// takeStep moves the frontier on to the places that were named, unless loads must be asked for first.
func (w *widener) takeStep() Step {
	if len(w.loads) > 0 {
		return Step{Loads: w.loads}
	}
	f := w.frontier
	if len(w.kept) < len(f.Named) {
		w.dropOthers()
	}
	f.Named = slices.Concat(w.kept, w.names)
	slices.Sort(f.Named)
	f.After = w.after
	f.Steps++
	return Step{Stock: true, Surveys: w.isPaged}
}

// describeRest notes what the explanation says of the places outside the market.
func (w *widener) describeRest() {
	f, best := w.frontier, &w.choice.Best
	if w.m.Level >= feature.OptimalSplits && (w.isCut || f.IsCrowded) {
		f.Rest.IsUnproven = true
	}
	if f.HasDropped { // none of those was better than the places that stayed, and nothing else is known of them
		hasWhole := best.Filled > 0 && slices.ContainsFunc(w.choice.Places, func(c Candidate) bool { return c.Fills == best.Filled })
		f.Rest.Bound, f.Rest.HasWhole, f.Rest.HasNearer = best.Cost, f.Rest.HasWhole || hasWhole, true
	} else if f.Rest.HasWhole && len(best.Places) == 1 && w.m.HasDistances() {
		chosen, set := &w.m.Places[best.Places[0]], w.findPlacesWith(func(sku int) int64 { return w.skus[sku].target })
		f.Rest.HasNearer = len(w.bounds.rankByDistance(set, 1, atlas.Ranked{Cost: state.Decimal(chosen.Metres)})) > 0
	}
	w.set = w.set.Unpack(f.Dropped).Without(w.low)
	for i := range w.skus {
		w.set = w.set.Or(w.skus[i].some)
	}
	f.Rest.Places = int64(w.set.Count())
}
