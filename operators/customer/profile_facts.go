package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// setToFact makes p what one fact says. It uses its lists again, but for those of goods.
func (p *Partial) setToFact(f *event.Fact, r *ValueRules) {
	*p = Partial{Newest: max(f.Time, f.Until), Stays: p.Stays[:0], Days: p.Days[:0], Purchases: p.Purchases[:0],
		Weeks: p.Weeks[:0], Channels: p.Channels[:0], Brands: p.Brands[:0]}
	switch {
	case f.Case == "":
	case f.Kind == "service.contacted":
		p.Cases = []Case{{Case: f.Case, Asked: f.Time}}
	case f.Kind == "service.resolved":
		p.Cases = []Case{{Case: f.Case, Resolved: f.Time}}
	}
	if f.Kind == event.FactUnnamed {
		p.Unnamed = []Unnamed{{Day: dayOf(f.Time), Channel: f.Channel, Location: f.Location, Orders: 1}}
	}
	if f.Destination != nil {
		p.Sent = Sent{Time: f.Time, Lat: f.Destination.Lat, Lon: f.Destination.Lon}
	}
	d, acted := deeds[f.Kind]
	if acted {
		p.First = touchOf(f)
		p.Last = p.First
		if c := channelOf(f); c != "" {
			p.Channels = append(p.Channels, Use{Channel: c, Last: f.Time})
		}
	} else if exposures[f.Kind] {
		d = seen
	} else {
		return
	}
	one := *f
	for item := range f.Goods {
		one.NarrowTo(item)
		p.addItem(&one, d, r)
	}
}

// addItem adds what was done and paid about one item of the fact that p is of.
func (p *Partial) addItem(f *event.Fact, d deed, r *ValueRules) {
	if f.SKU != "" {
		p.SKUs = addEntry(p.SKUs, skuOf(f))
	}
	amount := min(state.Decimal(magnitude(int64(f.Amount))), maxAmount)
	spent := state.Decimal(0)
	switch {
	case d == bought:
		p.Days = addEntry(p.Days, daysWith(dayOf(f.Time)))
		p.Spent = sum(p.Spent, amount)
		p.FirstSpent, spent = p.Spent, amount
		p.Purchases = addEntry(p.Purchases, purchaseOf(f, amount))
	case d == visited:
		p.Visits, p.Stays = p.Visits+1, addEntry(p.Stays, stayOf(f))
	case f.Kind == "return.received" || f.Kind == "order.cancelled":
		p.Returned = sum(p.Returned, amount)
		if f.Ordered != 0 {
			day := dayOf(f.Ordered)
			p.UndoneDay, p.Undone = state.Time(day)*state.Day, p.Returned
			p.Purchases = addEntry(p.Purchases, purchaseOf(f, amount))
			p.Weeks = addEntry(p.Weeks, Week{Week: day / daysOfWeek, Undone: amount})
		}
	}
	if d == nothing {
		return
	}
	p.Weeks = addEntry(p.Weeks, weekWith(dayOf(f.Time), d, spent))
	p.Brands = addEntry(p.Brands, brandOf(f.Brand, d, f.Time))
	if f.Category != "" {
		p.Categories = addEntry(p.Categories, categoryOf(f, d, r))
	}
}

// maxAmount is more than anybody pays for one line.
const maxAmount = 10_000_000_000 * state.One

// channelOf is the channel class that a fact shows in use. Who was seen in a place
// was in a store, even if nobody said whose.
func channelOf(f *event.Fact) string {
	switch {
	case slices.Contains(event.ChannelClasses, f.Channel):
		return f.Channel
	case f.Kind == event.FactVisitEnded || f.Kind == event.FactTriedOn:
		return "own_store"
	}
	return ""
}

func categoryOf(f *event.Fact, d deed, r *ValueRules) Category {
	day := dayOf(f.Time)
	c := Category{Category: f.Category, Liking: pointsOn(day, liking[d]), Last: f.Time}
	if d != bought || f.Quantity <= 0 || f.Amount <= 0 {
		return c
	}
	if fifth := r.fifth(f.Category, f.Amount/state.Decimal(f.Quantity)); fifth > 0 {
		c.Priced, c.Prices = pointsOn(day, 1), pointsOn(day, fifth)
	}
	return c
}

// deed is what a fact says that a person did, as far as it counts for his value,
// stages and likings.
type deed int

const (
	nothing     deed = iota
	seen             // was shown or looked for something
	looked           // chose to see one thing, or asked about it
	wanted           // set it aside: favourite, cart, coupon
	visited          // came to a place
	tried            // had it on
	bought           //
	recommended      // reviewed it or passed it on
)

// deeds are the facts in which a person did something himself. What is done for or
// to him is no sign that he is still there.
var deeds = map[string]deed{
	"product.searched":   seen,
	"product.listed":     seen,
	"promotion.viewed":   seen,
	"product.clicked":    looked,
	"product.viewed":     looked,
	"promotion.clicked":  looked,
	"code.scanned":       looked,
	"staff.assisted":     looked,
	"cart.viewed":        looked,
	"product.favourited": wanted,
	"cart.added":         wanted,
	"checkout.started":   wanted,
	"stock.asked":        wanted,
	"coupon.claimed":     wanted,
	"social.followed":    wanted,

	event.FactVisitEnded: visited, // that it began is a quick look, and depends on what came first
	event.FactTriedOn:    tried,

	event.FactOrderFailed: wanted, // what is not sold is not bought

	"order.placed":     bought,
	"sale.completed":   bought,
	"product.reviewed": recommended,
	"product.shared":   recommended,
	"social.shared":    recommended,

	"product.unfavourited": nothing,
	event.FactUnfollowed:   nothing,
	"cart.removed":         nothing,
	"coupon.redeemed":      nothing, // the purchase counts
	"feedback.given":       nothing,
	"return.received":      nothing,
	"order.cancelled":      nothing,
	"service.contacted":    nothing,
	"social.posted":        nothing,
}

// exposures are shown to a person whatever he does.
var exposures = map[string]bool{"ad.shown": true}

// liking is what a deed says of how much a person likes what it was about.
var liking = [...]int64{seen: 1, looked: 2, wanted: 6, visited: 2, tried: 8, bought: 16, recommended: 16}

func touchOf(f *event.Fact) event.Touch {
	return event.Touch{Time: f.Time, Kind: f.Kind, Channel: f.Channel, Location: f.Location, Campaign: f.Campaign}
}

// inOrder compares two touches by time; of those at one time any order will do.
func inOrder(t, o *event.Touch) int {
	if t.Time != o.Time {
		return cmp.Compare(t.Time, o.Time)
	}
	return cmp.Or(cmp.Compare(t.Kind, o.Kind), cmp.Compare(t.Channel, o.Channel),
		cmp.Compare(t.Location, o.Location), cmp.Compare(t.Campaign, o.Campaign))
}

// widen makes first and last hold the touches of others too, if there are any.
func widen(first, last *event.Touch, otherFirst, otherLast *event.Touch) {
	if otherFirst.Kind == "" {
		return
	}
	if first.Kind == "" || inOrder(otherFirst, first) < 0 {
		*first = *otherFirst
	}
	if last.Kind == "" || inOrder(otherLast, last) > 0 {
		*last = *otherLast
	}
}

// Use is when a channel class was last used.
type Use struct {
	Channel string     `v:"channel"`
	Last    state.Time `v:"last"`
}

func (u *Use) compare(o *Use) int { return cmp.Compare(u.Channel, o.Channel) }

func (u *Use) add(o *Use) { u.Last = max(u.Last, o.Last) }

// Case is a case of the service. It is open if he asked last.
type Case struct {
	Case     string     `v:"case"`
	Asked    state.Time `v:"asked"`
	Resolved state.Time `v:"resolved"`
}

func (c *Case) compare(o *Case) int { return cmp.Compare(c.Case, o.Case) }

func (c *Case) add(o *Case) {
	c.Asked, c.Resolved = max(c.Asked, o.Asked), max(c.Resolved, o.Resolved)
}

func (c *Case) keep() (state.Time, int) { return max(c.Asked, c.Resolved), len(c.Case) }

func (c *Case) open() bool { return c.Asked > c.Resolved }

// Sent is where the newest order goes.
type Sent struct {
	Time state.Time    `v:"time"`
	Lat  state.Decimal `v:"lat"`
	Lon  state.Decimal `v:"lon"`
}

func (s *Sent) compare(o *Sent) int {
	return cmp.Or(cmp.Compare(s.Time, o.Time), cmp.Compare(s.Lat, o.Lat), cmp.Compare(s.Lon, o.Lon))
}

// StoreVisit is a visit to a place, as one identifier shows it.
type StoreVisit struct {
	From     state.Time `v:"from"`
	Until    state.Time `v:"until"`
	Location string     `v:"location"`
	Times    int64      `v:"times"`   // identifiers that show the very same
	Unheard  bool       `v:"unheard"` // by what he did there, not by a signal
}

func stayOf(f *event.Fact) StoreVisit {
	return StoreVisit{From: f.Time, Until: max(f.Time, f.Until), Location: f.Location, Times: 1, Unheard: f.Reason != ""}
}

func (s *StoreVisit) compare(o *StoreVisit) int {
	return cmp.Or(cmp.Compare(s.From, o.From), cmp.Compare(s.Location, o.Location), cmp.Compare(s.Until, o.Until))
}

func (s *StoreVisit) add(o *StoreVisit) {
	s.Times += o.Times
	s.Unheard = s.Unheard && o.Unheard
}

func (s *StoreVisit) keep() (state.Time, int) { return s.From, len(s.Location) }

// How far apart the stays of one visit may be: he pays just after his phone was heard
// last; what he does without a phone may be half an hour apart.
const (
	sameVisit  = 5 * state.Minute
	sameErrand = 30 * state.Minute
)

// continues says whether this is still the visit that another stay is of.
func (s *StoreVisit) continues(before *StoreVisit) bool {
	apart := sameVisit
	if s.Unheard && before.Unheard {
		apart = sameErrand
	}
	return s.From <= before.Until+apart
}

// once counts each visit once: a phone that was heard, a card that was paid with and a
// code that was scanned in one place at one time are one person there. Of long ago, when
// stays are forgotten, visits remain as they were counted.
func (p *Partial) once() *Partial {
	latest := map[string]*StoreVisit{} // by location, the one that lasted longest
	one := p
	for i := range p.Stays {
		s := &p.Stays[i]
		again := s.Times - 1
		last := latest[s.Location]
		if last != nil && s.continues(last) {
			again++
		}
		if last == nil || s.Until >= last.Until {
			latest[s.Location] = s
		}
		if again == 0 {
			continue
		}
		if one == p {
			fold := *p
			fold.Weeks = slices.Clone(p.Weeks) // those of p may be a stored row's
			one = &fold
		}
		one.Visits -= again
		if w, known := slices.BinarySearchFunc(one.Weeks, dayOf(s.From)/daysOfWeek, func(w Week, week int64) int { return cmp.Compare(w.Week, week) }); known {
			one.Weeks[w].Visited -= again
		}
	}
	return one
}

// Unnamed is how many orders of a day, channel and place named nobody, and have come to
// an identifier all the same: that of a payment.
type Unnamed struct {
	Day      int64  `v:"day"`
	Channel  string `v:"channel"`
	Location string `v:"location"`
	Orders   int64  `v:"orders"`
}

func (u *Unnamed) compare(o *Unnamed) int {
	return cmp.Or(cmp.Compare(u.Day, o.Day), cmp.Compare(u.Channel, o.Channel), cmp.Compare(u.Location, o.Location))
}

func (u *Unnamed) add(o *Unnamed) { u.Orders += o.Orders }

func (u *Unnamed) keep() (state.Time, int) {
	return state.Time(u.Day) * state.Day, len(u.Channel) + len(u.Location)
}

// Found tells each place that it is known now whose the unnamed orders of an identifier
// are, or with lost that it is known no more. It is for when the identifier comes to a
// customer of whom a name is known, or leaves one.
func (p *Partial) Found(lost bool) (told []event.OrdersCounted) {
	for _, u := range p.Unnamed {
		found := u.Orders
		if lost {
			found = -found
		}
		told = append(told, event.OrdersCounted{Location: u.Location, Channel: u.Channel, Time: state.Time(u.Day) * state.Day, Found: found})
	}
	return told
}

// StageMoves lists what has changed between two lists of stages, each sorted by brand as a
// portrait has them. Who merges tells the moves of both customers: the loser's to none.
func StageMoves(before, now []event.BrandStage) (moves []event.StageMoved) {
	for len(before) > 0 || len(now) > 0 {
		switch {
		case len(now) == 0 || len(before) > 0 && before[0].Brand < now[0].Brand:
			moves = append(moves, event.StageMoved{Brand: before[0].Brand, From: before[0].Stage})
			before = before[1:]
		case len(before) == 0 || now[0].Brand < before[0].Brand:
			moves = append(moves, event.StageMoved{Brand: now[0].Brand, To: now[0].Stage})
			now = now[1:]
		default:
			if before[0].Stage != now[0].Stage {
				moves = append(moves, event.StageMoved{Brand: now[0].Brand, From: before[0].Stage, To: now[0].Stage})
			}
			before, now = before[1:], now[1:]
		}
	}
	return moves
}
