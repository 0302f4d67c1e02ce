package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The simple way to review an SKU is one call that has all its places. With thousands of them it would hold up the orders.
// So such a review passes over its places several times, in steps, and a [Review] carries what is known of all of them. Each
// step loads some places into a txn, and does with them what the simple way does.
//
// Invariants:
//
//   - All steps count time up to the review's start. So loading a place again gives what the first pass has made of it.
//   - A step has whole locations.
//   - The proposals are those of the simple way, apart from which donors serve when several places are short (donors.go).

// Review is a review in steps that is under way.
type Review struct {
	Now  state.Time `v:"now"`
	Pass int64      `v:"pass"`
	From string     `v:"from"` // the first row of the next step
	Next state.Time `v:"next"` // see [txn.reviewBy]

	// From passCount.
	Pooled   []PooledPace `v:"pooled"`
	Category Pace         `v:"category"` // see [txn.sumUsualPaces]
	Fullest  RankedPlace  `v:"fullest"`
	Stocked  bool         `v:"stocked"`

	// From passSum on.
	Sums         []CampaignSum `v:"sums"`
	UsualDemands state.Decimal `v:"usual_demands"`
	Needy        []RankedPlace `v:"needy"`
	Donors       []RankedPlace `v:"donors"`
	HasMoreNeedy bool          `v:"has_more_needy"`
	Refilled     int64         `v:"refilled"` // places, in all rounds

	Outcome *Outcome `v:"outcome" since:"feature.ShopTrend" rare:"true"` // from passCount
}

func (r *Review) readOutcome() Outcome { return *cmp.Or(r.Outcome, &Outcome{}) }

// The passes of a review, in their order.
const (
	passCount   = iota // reads the stock, and adds the sales to the paces
	passPast           // adds imported sales of locations without stock; passCount then runs again
	passSum            // sums the forecasts, and finds the places that run short
	passJudge          // finds slow sellers and donors
	passRefill         // one step; if more places are short, passSum follows again
	passDemands        // compares the catchments' demand with their stores
	passSweep          // ends the proposals that no pass has met
)

// PooledPace is a [pooledPace] between two steps.
type PooledPace struct {
	Campaign uint64 `v:"campaign"` // see [hashCampaign]
	Sum      Pace   `v:"sum"`
}

// CampaignSum is the [forecast] of a campaign's places between two steps.
type CampaignSum struct {
	Campaign  uint64        `v:"campaign"` // see [hashCampaign]
	Free      int64         `v:"free"`
	InTransit int64         `v:"in_transit"`
	Pace      Pace          `v:"pace"`
	PerDay    state.Decimal `v:"per_day"`
	Stocked   state.Time    `v:"stocked"`
	Unsold    state.Time    `v:"unsold"`
	Left      state.Time    `v:"left"`
}

// stepPlaces is how many places, stores or proposals one step takes.
const stepPlaces = 128

// step is one call of a review in steps.
type step struct {
	*txn
	review  Review
	isEnded bool
}

func (o *Operator) beginStep(c operators.Context, review Review) *step {
	s := &step{txn: o.beginTxn(c, review.Now), review: review}
	s.isInSteps, s.next, s.usualDemands = true, review.Next, review.UsualDemands
	s.campaigns = s.listCampaigns()
	for _, stored := range review.Pooled {
		if k, isRunning := s.resolveCampaign(stored.Campaign); isRunning {
			s.pooled = append(s.pooled, pooledPace{campaign: k, sum: stored.Sum})
		}
	}
	for _, f := range review.Sums {
		if k, isRunning := s.resolveCampaign(f.Campaign); isRunning {
			s.sums = append(s.sums, forecast{campaign: k, free: f.Free, inTransit: f.InTransit, pace: f.Pace, perDay: f.PerDay,
				stocked: f.Stocked, unsold: f.Unsold, left: f.Left})
		}
	}
	return s
}

// hashCampaign stands for a campaign's name, which may be long. A place without one has nil.
func hashCampaign(k *event.Campaign) uint64 { return event.HashContent(nil, nameOf(k)) }

// resolveCampaign undoes hashCampaign. A campaign may be deleted between two steps.
func (s *step) resolveCampaign(hash uint64) (_ *event.Campaign, isRunning bool) {
	if i := slices.IndexFunc(s.campaigns, func(k *event.Campaign) bool { return hashCampaign(k) == hash }); i >= 0 {
		return s.campaigns[i], true
	}
	return nil, hash == hashCampaign(nil)
}

// finish stores what the step has changed.
func (s *step) finish() operators.Progress {
	o, c, r := s.o, s.c, &s.review
	s.storePlaces()
	if s.isEnded {
		o.reviews.Delete(c, "")
		s.scheduleNext(r.Stocked)
		return operators.Done()
	}
	r.Next, r.UsualDemands, r.Pooled, r.Sums = s.next, s.usualDemands, nil, nil
	for _, p := range s.pooled {
		r.Pooled = append(r.Pooled, PooledPace{Campaign: hashCampaign(p.campaign), Sum: p.sum})
	}
	for _, f := range s.sums {
		r.Sums = append(r.Sums, CampaignSum{Campaign: hashCampaign(f.campaign), Free: f.free, InTransit: f.inTransit, Pace: f.pace, PerDay: f.perDay,
			Stocked: f.stocked, Unsold: f.unsold, Left: f.left})
	}
	o.reviews.Put(c, "", r)
	o.heads.Set(c, "", s.head)
	return operators.More("")
}

// moveOn sets where the next step begins. If that is "", it begins another pass.
func (s *step) moveOn(from string, nextPass int64) {
	s.review.From = from
	if from == "" {
		s.review.Pass = nextPass
	}
}

// continueReview makes the next step.
func (o *Operator) continueReview(c operators.Context, _ string) (operators.Progress, error) {
	review, isRunning := o.reviews.Get(c, "")
	if !isRunning {
		return operators.Done(), nil
	}
	if review.Pass == passCount {
		return operators.Done(), o.askPositions(c, review.From) // countPositions continues with the response
	}
	s := o.beginStep(c, review)
	switch review.Pass {
	case passPast:
		s.addOtherPastSales()
	case passSum:
		s.sumPlaces()
	case passJudge:
		s.judgePlaces()
	case passRefill:
		s.refillNeedy()
	case passDemands:
		s.judgeDemands()
	case passSweep:
		s.review.From = o.Worklists.EndUnseen(c, review.Now, review.From, stepPlaces)
		s.isEnded = s.review.From == ""
	}
	return s.finish(), nil
}

// countPositions makes a step of passCount, or begins a review with it.
func (o *Operator) countPositions(c operators.Context, e *event.PositionsReported) {
	review, isRunning := o.reviews.Get(c, "")
	if review.Pass != passCount || review.From != e.From { // it was asked twice
		return
	}
	if !isRunning {
		review.Now = c.LogTime()
		o.splitFewPlaces(c)
	}
	s := o.beginStep(c, review)
	s.loadPlaces(e.Places)
	if s.head.HasPast {
		s.addPastSales(s.listPastLocations())
	}
	s.countOrdered(e.Ordered)
	s.noteCounted()
	if s.head.QuietUntil != 0 {
		s.updateQuiet()
	}
	s.moveOn(e.Next, passSum)
	if e.Next == "" {
		s.endCount()
	}
	o.steps.Continue(c, s.finish())
}

// splitFewPlaces gives a row of its own to each place that has shared one.
func (o *Operator) splitFewPlaces(c operators.Context) {
	few, isShared := o.fewPlaces.Get(c, "")
	for _, p := range few.Places {
		o.places.Set(c, operators.RowKey(p.Stock.Location, p.Stock.Pool), p)
	}
	if isShared {
		o.fewPlaces.Delete(c, "")
	}
}

// noteCounted adds the places to the review's sums, and keeps in their rows what the later passes could not know.
func (s *step) noteCounted() {
	r := &s.review
	r.Category = r.Category.addPace(s.sumUsualPaces())
	if s.followsTrend() {
		r.Outcome = new(r.readOutcome().addOutcome(s.sumOutcomes()))
	}
	s.poolPaces()
	for i := range s.places {
		p := &s.places[i]
		s.noteOnOrder(p)
		p.noteArrival()
		r.Stocked = r.Stocked || p.countSupply() > 0
		if r.Fullest.Key == "" || p.free > r.Fullest.Units {
			r.Fullest = RankedPlace{Key: p.key, Units: p.free}
		}
	}
}

// noteOnOrder does not make an idle place count as changed. Storing its pace at another time than the simple way does would
// round it differently.
func (s *step) noteOnOrder(p *place) {
	if p.row == p.idle && p.row.OnOrder != p.onOrder {
		stored, _ := s.o.places.Get(s.c, p.key)
		stored.OnOrder, p.idle.OnOrder = p.onOrder, p.onOrder
		s.o.places.Set(s.c, p.key, stored)
	}
	p.row.OnOrder = p.onOrder
}

func (s *step) endCount() {
	s.updateTrend(s.review.readOutcome())
	if s.usesPosterior {
		s.noteDemandSize()
	}
	if s.head.HasPast && s.review.Fullest.Key != "" {
		s.review.Pass = passPast
		return
	}
	if category := s.o.readProduct(s.c).Category; category != "" && s.usesPosterior && s.isPaceDue() {
		s.reportPace(category, s.review.Category)
	}
	s.isEnded = s.head.QuietUntil != 0
}

func (s *step) listPastLocations() (locations []string) {
	for i := range s.places {
		location := s.places[i].row.Stock.Location
		if !slices.Contains(locations, location) && s.o.pastSales.Stored(s.c, location) != nil {
			locations = append(locations, location)
		}
	}
	return locations
}

// addOtherPastSales leaves what has been imported meanwhile for a location with stock to the next passCount.
func (s *step) addOtherPastSales() {
	locations, next := listStepKeys(s.c, s.o.pastSales, s.review.From)
	s.reloadPlaces(s.readStock(s.review.Fullest.Key))
	s.addPastSales(slices.DeleteFunc(locations, func(location string) bool {
		return len(s.o.places.FirstKeys(s.c, operators.RowKey(location), 1)) > 0
	}))
	s.review.From = next
	if next == "" {
		s.head.HasPast, s.pooled, s.review = s.o.pastSales.HasRows(s.c), nil, Review{Now: s.now}
	}
}

// listStepKeys returns one step's row keys of a table, and where the next step begins. That is "" after the last.
func listStepKeys[R any](r operators.Reader, table operators.Table[R], from string) (keys []string, next string) {
	next = operators.ScanPage(r, table, from, stepPlaces, func(key string, _ *R) { keys = append(keys, key) })
	return keys, next
}

// readStock returns the stock of some places as passCount has found it.
func (s *step) readStock(keys ...string) (stock []event.StockPosition) {
	for _, key := range keys {
		stock = append(stock, s.o.places.Stored(s.c, key).Stock)
	}
	return stock
}

// reloadPlaces loads places that passCount has seen, and estimates their demand.
func (s *step) reloadPlaces(stock []event.StockPosition) {
	s.loadPlaces(stock)
	for i := range s.places {
		s.places[i].onOrder = s.places[i].row.OnOrder
	}
	if s.usesPosterior {
		s.prior = s.readCategoryPrior(s.o.readProduct(s.c).Category)
		s.estimatePlaces()
	}
}

// reloadNextPlaces loads the places of this step, and returns where the next begins.
func (s *step) reloadNextPlaces() (next string) {
	var stock []event.StockPosition
	s.o.places.ScanFrom(s.c, "", s.review.From, func(key string, p *Place) bool {
		if n := len(stock); n >= stepPlaces && stock[n-1].Location != p.Stock.Location {
			next = key
			return false
		}
		stock = append(stock, p.Stock)
		return true
	})
	s.reloadPlaces(stock)
	return next
}

func (s *step) sumPlaces() {
	next := s.reloadNextPlaces()
	s.addToSums()
	s.rankNeedy(s.listNeedy())
	s.noteEarmarks()
	s.moveOn(next, passJudge)
}

func (s *step) judgePlaces() {
	next := s.reloadNextPlaces()
	s.rankDonors()
	s.reviewSlowSellers()
	s.reviewRemovals()
	s.reportSeen((*appraisal).addPlaces)
	s.moveOn(next, passRefill)
}

func (s *step) judgeDemands() {
	var next string
	s.stores, next = listStepKeys(s.c, s.o.demands, s.review.From)
	var stock []event.StockPosition
	for _, store := range s.stores {
		s.o.places.Each(s.c, operators.RowKey(store), func(_ string, p *Place) { stock = append(stock, p.Stock) })
	}
	s.reloadPlaces(stock)
	s.reviewDemands()
	s.reportSeen((*appraisal).addDemands)
	s.moveOn(next, passSweep)
}

// reportSeen brings the worklists up to date with some proposals, and keeps them from passSweep.
func (s *step) reportSeen(collect func(*appraisal)) {
	a := appraisal{txn: s.txn}
	collect(&a)
	s.o.Worklists.ReportSeen(s.c, s.now, a.proposals)
}
