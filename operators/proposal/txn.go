package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// txn is the working state of one review, or of one step of it.
type txn struct {
	o      *Operator
	c      operators.Context
	policy *event.ProposalsPolicy
	now    state.Time
	scale  int64
	head   Head
	few    []Place    // as stored
	places []place    // in key order
	next   state.Time // when the next review is needed; 0: no date is known
	opened int        // conditions
	stores []string   // in whose catchments there is demand

	usesPosterior bool // otherwise average sales are taken for certain
	method        *method
	minEvidence   int64
	prior         Pace // of the category
	pooled        []pooledPace

	campaigns    []*event.Campaign          // that are running
	districts    map[string]*event.District // see readDistrict
	sums         []forecast                 // of all places, by campaign
	usualDemands state.Decimal              // of all places
	isInSteps    bool                       // places has only some
}

// place is the working copy of a Place row.
type place struct {
	forecast
	key       string
	posterior posterior // set if its pace is active
	row       Place
	idle      Place   // the row if only time had passed
	arrived   int64   // supplied since the last review
	spare     int64   // see listDonors
	onOrder   int64   // see countOrdered
	outcome   Outcome // since the last review

	usesUsualPace bool // see fallBackToUsualPace
}

const (
	// maxOpened bounds the conditions that one review reports. The next follows in a second.
	//
	// Limit (reports): New proposals per review of an SKU's stock.
	// Beyond (steps): Another review follows in a second.
	maxOpened = 512
	// campaignReviews is how often an SKU is reviewed during a campaign.
	campaignReviews = 32
)

// beginTxn starts a review, or a step of one, that counts time up to now.
func (o *Operator) beginTxn(c operators.Context, now state.Time) *txn {
	tx := operators.Scratch[txn](c)
	*tx = txn{o: o, c: c, policy: readPolicy(c, o.Policies), now: now, scale: o.readScale(c),
		places: tx.places[:0], pooled: tx.pooled[:0], sums: tx.sums[:0]}
	tx.minEvidence = policy.MinEvidence(c.Level(), tx.policy)
	tx.usesPosterior = tx.minEvidence > 0
	tx.head, _ = o.heads.Get(c, "")
	tx.method = selectMethod(c.Level(), tx.head.Trend)
	return tx
}

// loadAllPlaces prepares a review in one call.
func (tx *txn) loadAllPlaces(stock []event.StockPosition) {
	few, _ := tx.o.fewPlaces.Get(tx.c, "")
	tx.few, tx.campaigns = few.Places, tx.listCampaigns()
	tx.loadPlaces(stock)
	if tx.head.HasPast && len(stock) > 0 {
		tx.addPastSales(tx.o.pastSales.Keys(tx.c, ""))
		tx.head.HasPast = false
	}
	tx.updateTrend(tx.sumOutcomes())
	if !tx.usesPosterior {
		return
	}
	category := tx.o.readProduct(tx.c).Category
	tx.prior = tx.readCategoryPrior(category)
	if category != "" && tx.isPaceDue() {
		tx.reportPace(category, tx.sumUsualPaces())
	}
	tx.poolPaces()
	tx.noteDemandSize()
	tx.estimatePlaces()
}

func (tx *txn) loadPlaces(stock []event.StockPosition) {
	tx.places = slices.Grow(tx.places[:0], len(stock))[:len(stock)]
	for i := range stock {
		p := &tx.places[i]
		tx.loadPlace(p, &stock[i], i)
		tx.forecastPlace(p, tx.findCampaign(tx.campaigns, stock[i].Location))
	}
}

// loadPlace reads a place's row and adds the sales since the last review.
func (tx *txn) loadPlace(p *place, stock *event.StockPosition, position int) {
	key := p.key // of the SKU before, which mostly has the same places
	if key == "" || !isSamePlace(&p.row.Stock, stock) {
		key = operators.RowKey(stock.Location, stock.Pool)
	}
	*p = place{}
	row, stored := &p.row, tx.findPlace(key, stock, position)
	if stored != nil {
		*row = *stored
		p.outcome = row.dampRush(tx.measureOutcome(stored, stock))
	} else {
		// New stock asks for a review, so it is no older than the shortest pause.
		row.Stock, row.At = *stock, tx.now
		if tx.head.Reviewed != 0 { // else the meter may be older than the reviews
			row.Stock.Sold, row.Stock.Demands, row.At = 0, 0, max(tx.head.Reviewed, tx.now-tx.policy.MinPause)
		}
	}
	sold := stock.Sold - row.Stock.Sold
	if sold != 0 && row.At < tx.head.Reviewed {
		tx.countIdleTime(row, tx.head.Reviewed)
	}
	tx.discountPast(row, row.measureSpan(sold, tx.now))
	row.countSales(tx.recordDemands(row, stock.Demands-row.Stock.Demands, sold), tx.now, tx.policy.PaceWindow)
	if row.Stock.Demands <= 0 && stock.Demands > 0 && tx.followsTrend() {
		row.OpeningSpan, row.OpeningDemands = row.Usual.Span, row.Usual.Demands
	}
	if stored != nil {
		p.idle = *row
	}
	p.key, p.arrived = key, stock.Supplied-row.Stock.Supplied
	row.Stock = *stock
}

// measureSpan returns how much of the period up to a time counts. One without stock says nothing about demand.
func (p *Place) measureSpan(sold int64, until state.Time) state.Time {
	if p.Stock.Free == 0 && sold <= 0 {
		return 0
	}
	return max(0, until-p.At)
}

func (tx *txn) countIdleTime(row *Place, until state.Time) {
	tx.discountPast(row, row.measureSpan(0, until))
	row.countSales(0, until, tx.policy.PaceWindow)
}

// countSales counts the period up to a time.
func (p *Place) countSales(sold int64, until, window state.Time) {
	span := p.measureSpan(sold, until)
	p.At = until
	p.Stocked += span
	if p.Unsold += span; sold > 0 {
		p.Unsold = 0
	}
	if p.Campaign == "" {
		p.fadeOpening(span, window)
	}
	p.currentPace().addSales(sold, span, window)
}

func (p *Place) currentPace() *Pace {
	if p.Campaign != "" {
		return &p.Promoted
	}
	return &p.Usual
}

// recordDemands adds the demands since the last review, and returns how many of the units sold should count.
func (tx *txn) recordDemands(row *Place, demands, sold int64) int64 {
	if !tx.usesPosterior {
		row.Usual.Demands, row.Promoted.Demands = 0, 0
		return sold
	}
	row.Usual.assumeDemands(tx.scale)
	row.Promoted.assumeDemands(tx.scale)
	if sold == 0 {
		return 0
	}
	pace := row.currentPace()
	counted := pace.addDemands(demands, sold, tx.head.DemandSize)
	if tx.method.protectsDonors {
		pace.Excess = addUnits(pace.Excess, sold-counted)
	}
	return counted
}

// forecastPlace derives the pace. A campaign has its own, so that neither the calm before it nor
// its rush is taken for the other.
func (tx *txn) forecastPlace(p *place, k *event.Campaign) {
	row := &p.row
	p.forecast = forecast{free: row.Stock.Free, inTransit: row.Stock.InTransit, stocked: row.Stocked, unsold: row.Unsold,
		campaign: k, left: tx.policy.LeadTime, allDemands: row.Stock.Demands}
	if name := p.campaignName(); name != row.Campaign {
		row.Campaign, row.Promoted, row.Shortage = name, Pace{}, nil
		if k != nil { // it may have run for a while
			row.Promoted = row.Usual
			row.Promoted.addSales(0, 0, tx.now-k.From)
		}
	}
	// A first busy hour is not multiplied by 24.
	pace, minSpan := row.Usual, min(state.Day, tx.policy.PaceWindow)
	if k != nil {
		pause := max(settleTime, (k.Until-k.From)/campaignReviews)
		pace, minSpan, p.left = row.Promoted, min(minSpan, pause), k.Until-tx.now
		if tx.usesPosterior { // nor is the opening rush taken for the whole campaign
			minSpan = max(minSpan, min(state.Day, (k.Until-k.From)/8))
		}
		tx.reviewBy(min(tx.now+pause, k.Until))
	}
	pace.Span = max(pace.Span, minSpan)
	p.pace, p.perDay = pace, mulDiv(pace.Units, state.Day, pace.Span)
}

// reviewBy asks for another review no later than at a time, unless that has passed.
func (tx *txn) reviewBy(at state.Time) {
	if at > tx.now && (tx.next == 0 || at < tx.next) {
		tx.next = at
	}
}

// admitCondition reports whether this review has room for another condition.
func (tx *txn) admitCondition() bool {
	if tx.opened == maxOpened {
		tx.reviewBy(tx.now + state.Second)
		return false
	}
	tx.opened++
	return true
}

var undescribed = &event.Location{}

func (tx *txn) locationOf(p *place) *event.Location {
	return cmp.Or(tx.o.Locations.Get(tx.c, p.row.Stock.Location), undescribed)
}

// recordKey has a prefix, since locations and customers are keys on the same topic.
func (tx *txn) recordKey() string { return "sku/" + tx.c.Key() }

func (tx *txn) raiseAlert(kind string, p *place, quantity int64, confidence string) {
	tx.o.Alert.Emit(tx.c, tx.c.Key(), &event.StockAlert{Kind: kind, Location: p.row.Stock.Location, Pool: p.row.Stock.Pool,
		Here: p.free, Quantity: quantity, Outlook: new(tx.describePlace(p, confidence))})
}

// commitChanges writes what has changed and schedules the next review.
func (tx *txn) commitChanges() {
	tx.storePlaces()
	stocked := false
	for i := range tx.places {
		stocked = stocked || tx.places[i].countSupply() > 0
	}
	tx.scheduleNext(stocked)
}

// scheduleNext ends a review. Without stock no further one is needed.
func (tx *txn) scheduleNext(stocked bool) {
	pause := state.Time(0)
	if stocked {
		pause = min(max(2*tx.head.Pause, tx.policy.MinPause), tx.policy.MaxPause)
		// SKUs that were loaded together must not be reviewed together.
		const slots = 256
		tx.reviewBy(tx.now + pause - pause/4*state.Time(state.ShardOf(tx.c.Key(), slots))/slots)
	}
	if tx.head.Due > tx.now { // requested while the positions were on their way
		tx.reviewBy(min(tx.head.Due, tx.now+tx.policy.MaxPause))
	}
	tx.head.Reviewed, tx.head.Pause = tx.now, pause
	tx.o.scheduleReview(tx.c, tx.head, tx.next)
}

// FewPlaces is the row that a few places of an SKU share, because a review reads all and changes most.
// A place with a shortage has its own row, since its earmarks may be many.
//
// Invariant: a place is in at most one of the two tables.
type FewPlaces struct {
	Places []Place `v:"places"`
}

const (
	maxFewPlaces    = 16
	maxFewNameBytes = 2 << 10 // of the names in one of them
)

func indexPlace(list []Place, at *event.StockPosition) int {
	for i := range list {
		if isSamePlace(&list[i].Stock, at) {
			return i
		}
	}
	return -1
}

// findPlace returns a place's stored row or nil. Rows mostly have the position of their stock.
func (tx *txn) findPlace(key string, at *event.StockPosition, position int) *Place {
	if position < len(tx.few) && isSamePlace(&tx.few[position].Stock, at) {
		return &tx.few[position]
	}
	if i := indexPlace(tx.few, at); i >= 0 {
		return &tx.few[i]
	}
	return tx.o.places.Stored(tx.c, key)
}

func isSamePlace(a, b *event.StockPosition) bool {
	return a.Location == b.Location && a.Pool == b.Pool
}

// storePlaces writes the places that have changed.
func (tx *txn) storePlaces() {
	o, c := tx.o, tx.c
	mayShare, few := c.Level() >= feature.FewPlaces && !tx.isInSteps && len(tx.places) <= maxFewPlaces, tx.few
	for i, copied := 0, false; i < len(tx.places); i++ {
		p := &tx.places[i]
		if p.row == p.idle {
			continue
		}
		at := indexPlace(few, &p.row.Stock)
		shares := mayShare && p.row.Shortage == nil && len(p.key)+len(p.row.Campaign) <= maxFewNameBytes
		if (shares || at >= 0) && !copied {
			few, copied = append(make([]Place, 0, min(len(tx.places), maxFewPlaces)), few...), true
		}
		switch {
		case shares && at >= 0:
			few[at] = p.row
		case shares:
			few = append(few, p.row)
			o.places.Delete(c, p.key)
		case at >= 0:
			few = slices.Delete(few, at, at+1)
			fallthrough
		default:
			o.places.Set(c, p.key, p.row)
		}
	}
	if !slices.Equal(few, tx.few) {
		o.fewPlaces.Set(c, "", FewPlaces{Places: few})
	}
}
