package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// engagement classifies a fact for value, stages and affinities.
type engagement int

const (
	noEngagement engagement = iota
	seen                    // was shown or searched for something
	looked                  // opened one product, or asked about it
	wanted                  // favourite, cart, coupon
	visited                 // came to a location
	tried                   // tried it on
	bought                  // ordered or paid for it
	recommended             // reviewed or shared it
)

// affinityPoints weights engagements for brand and category affinity.
var affinityPoints = [...]int64{seen: 1, looked: 2, wanted: 6, visited: 2, tried: 8, bought: 16, recommended: 16}

// engagementOf also reports whether a fact is a person's own act, as only those show that they are
// still active, and whether it is an act or an exposure at all.
func engagementOf(kind string) (d engagement, acted, counts bool) {
	switch kind {
	case "ad.shown":
		return seen, false, true
	case "product.searched", "product.listed", "promotion.viewed":
		d = seen
	case "product.clicked", "product.viewed", "promotion.clicked", "code.scanned", "staff.assisted", "cart.viewed":
		d = looked
	case "product.favourited", "cart.added", "checkout.started", "stock.asked", "coupon.claimed", "social.followed", event.FactOrderFailed:
		d = wanted
	case event.FactVisitEnded: // not the start, which is provisional and depends on arrival order
		d = visited
	case event.FactTriedOn:
		d = tried
	case "order.placed", "sale.completed":
		d = bought
	case "product.reviewed", "product.shared", "social.shared":
		d = recommended
	case "coupon.redeemed": // the purchase counts
	case "product.unfavourited", event.FactUnfollowed, "cart.removed", "feedback.given", "return.received", "order.cancelled",
		"service.contacted", "social.posted":
	default:
		return noEngagement, false, false
	}
	return d, true, true
}

// IsEngagement reports whether a fact is a person's act or an exposure, and so may count for their value.
func IsEngagement(f *event.Fact) bool {
	_, _, counts := engagementOf(f.Kind)
	return counts
}

// setToFact makes p the partial of a single fact without its goods, ready to be merged. It reuses p's lists.
func (p *PartialProfile) setToFact(f *event.Fact, level uint8) {
	p.clear()
	if f.Kind != event.FactTimezoneReported {
		p.Newest = max(f.Time, f.Until)
	}
	switch {
	case f.Case == "":
	case f.Kind == "service.contacted":
		p.Cases = []Case{{Case: f.Case, Asked: f.Time}}
	case f.Kind == "service.resolved":
		p.Cases = []Case{{Case: f.Case, Resolved: f.Time}}
	}
	if f.Kind == event.FactUnnamed {
		p.Anonymous = []AnonymousOrders{{Day: dayOf(cmp.Or(f.Ordered, f.Time)), Channel: f.Channel, Location: f.Location, Orders: 1}}
	}
	if f.Destination != nil {
		p.Destination = Destination{Time: f.Time, Lat: f.Destination.Lat, Lon: f.Destination.Lon}
	}
	if f.Timezone != "" {
		p.Timezone, p.TimezoneAt = f.Timezone, f.Time
	}
	d, acted, counts := engagementOf(f.Kind)
	if acted {
		p.First = touchOf(f)
		p.Last = p.First
		if c := channelOf(f); c != "" {
			p.Channels = append(p.Channels, ChannelUse{Channel: c, Last: f.Time})
		}
	} else if !counts {
		return
	}
	refundsMoney := d == bought && f.Receipt != "" && level >= feature.EarnedValue && hasNegativeTotal(f)
	for item := range f.Goods {
		if refundsMoney && item.Amount < 0 {
			p.addMoneyRefund(f, &item, level)
		} else {
			p.addItem(f, &item, d, level)
		}
	}
}

func hasNegativeTotal(f *event.Fact) bool {
	var total state.Decimal
	for i := range f.Items {
		total += max(-maxAmount, min(f.Items[i].Amount, maxAmount))
	}
	return total < 0
}

// addMoneyRefund adds a negative line of a receipt that pays money out. No discount does that, so the line refunds an
// earlier purchase.
func (p *PartialProfile) addMoneyRefund(f *event.Fact, item *event.FactItem, level uint8) {
	amount := -max(item.Amount, -maxAmount)
	p.Returned = saturatingAdd(p.Returned, amount)
	week := weekWithTillRefund(f, item, amount, level)
	week.ExchangeDays |= moneyRefund // an SKU on such a line names no goods that came back
	p.Weeks = addEntry(p.Weeks, week)
}

// addItem adds the engagement and spending for one item of the fact.
func (p *PartialProfile) addItem(f *event.Fact, item *event.FactItem, d engagement, level uint8) {
	amount := min(state.Decimal(saturatingAbs(int64(item.Amount))), maxAmount)
	spent := state.Decimal(0)
	switch {
	case item.Amount <= 0 && isDiscount(f, item, d, level):
		p.addDiscount(f, d, amount, level)
		return
	case d == bought:
		p.Days = addEntry(p.Days, daysWith(dayOf(f.Time)))
		p.Spent = saturatingAdd(p.Spent, amount)
		p.FirstSpent, spent = p.Spent, amount
		p.Purchases = addEntry(p.Purchases, purchaseOf(f, item, amount))
	case d == visited:
		p.Visits, p.Stays = p.Visits+1, addEntry(p.Stays, stayOf(f))
	case IsRefund(f):
		p.Returned = saturatingAdd(p.Returned, amount)
		if f.Ordered != 0 {
			day := dayOf(f.Ordered)
			p.FirstRefundDay, p.FirstRefund = state.Time(day)*state.Day, p.Returned
			p.Purchases = addEntry(p.Purchases, purchaseOf(f, item, amount))
			p.Weeks = addEntry(p.Weeks, Week{Week: day / daysPerWeek, Refunded: amount})
		} else if f.Receipt != "" {
			p.Weeks = addEntry(p.Weeks, weekWithTillRefund(f, item, amount, level))
		}
	}
	if item.WithoutStock {
		p.addNonStock(f, item, d, amount)
	}
	if d == noEngagement {
		return
	}
	p.Weeks = addEntry(p.Weeks, weekWith(dayOf(f.Time), d, spent))
	p.Brands = addEntry(p.Brands, brandOf(item.Brand, d, f.Time))
}

// IsRefund reports whether a fact undoes a purchase.
func IsRefund(f *event.Fact) bool { return f.Kind == "return.received" || f.Kind == "order.cancelled" }

// isDiscount also knows a discount whose amount waits for an exchange rate, by its having no goods.
func isDiscount(f *event.Fact, item *event.FactItem, d engagement, level uint8) bool {
	var empty event.FactItem
	if level >= feature.MinorUnits { // a discount may have a brand
		empty.Brand = item.Brand
	}
	return item.Amount < 0 || (d == bought || IsRefund(f)) && f.Currency != "" && *item == empty
}

// addDiscount books a discount as a refund without units, and one that is taken back as spending, so that no
// sum is negative. Either way, both the spending and the refunds of the purchase day exceed what was really paid and
// refunded by that amount, which Discounted records.
func (p *PartialProfile) addDiscount(f *event.Fact, d engagement, amount state.Decimal, level uint8) {
	day := dayOf(cmp.Or(f.Ordered, f.Time))
	var discounted state.Decimal
	if level >= feature.EarnedValue && (d == bought || f.Ordered != 0) {
		discounted = amount
	}
	switch {
	case d == bought:
		p.Returned = saturatingAdd(p.Returned, amount)
		p.FirstRefundDay, p.FirstRefund = state.Time(day)*state.Day, p.Returned
		p.Purchases = addEntry(p.Purchases, Purchase{Day: day, Refunded: amount, Discounted: discounted})
		p.Weeks = addEntry(p.Weeks, Week{Week: day / daysPerWeek, Refunded: amount, Discounted: discounted})
	case IsRefund(f):
		p.Spent = saturatingAdd(p.Spent, amount)
		p.Weeks = addEntry(p.Weeks, Week{Week: day / daysPerWeek, Spent: amount, Discounted: discounted})
		if f.Ordered != 0 {
			p.Days, p.FirstSpent = addEntry(p.Days, daysWith(day)), p.Spent
			p.Purchases = addEntry(p.Purchases, Purchase{Day: day, Spent: amount, Discounted: discounted})
		}
	}
}

// maxAmount is more than anybody pays for one line.
const maxAmount = 10_000_000_000 * state.One

// channelOf returns the channel class that a fact shows in use. Visits and try-ons default to
// an own store.
func channelOf(f *event.Fact) string {
	switch {
	case slices.Contains(event.ChannelClasses, f.Channel):
		return f.Channel
	case f.Kind == event.FactVisitEnded || f.Kind == event.FactTriedOn:
		return "own_store"
	}
	return ""
}

// WeeksKept is how many weeks of engagement a profile keeps.
const WeeksKept = 104

// Week counts one week's engagements and spending. Weeks are numbered from the Unix epoch, so
// they begin on Thursdays.
type Week struct {
	Week        int64         `v:"week"`
	Seen        int64         `v:"seen"`
	Looked      int64         `v:"looked"`
	Wanted      int64         `v:"wanted"`
	Visited     int64         `v:"visited"`
	Tried       int64         `v:"tried"`
	Recommended int64         `v:"recommended"`
	Spent       state.Decimal `v:"spent"`
	Refunded    state.Decimal `v:"undone"` // of that week's purchases

	// Exchanged is what receipts of that week have refunded for purchases that they do not name.
	Exchanged state.Decimal `v:"exchanged" since:"feature.TillReceipts" rare:"true"`
	// The units of those refunds, and a bitmap of their days, whose lowest bit is the week's first day.
	ExchangedUnits int64 `v:"exchanged_units" since:"feature.EarnedValue" rare:"true"`
	ExchangeDays   int64 `v:"exchange_days" since:"feature.EarnedValue" rare:"true"`

	Discounted    state.Decimal `v:"discounted" since:"feature.EarnedValue" rare:"true"`      // as in [Purchase]
	NonStockSpent state.Decimal `v:"non_stock_spent" since:"feature.EarnedValue" rare:"true"` // likewise
}

const daysPerWeek = 7

// weekWith returns a week with one engagement.
func weekWith(day int64, d engagement, spent state.Decimal) Week {
	w := Week{Week: day / daysPerWeek, Spent: spent}
	switch d {
	case seen:
		w.Seen = 1
	case looked:
		w.Looked = 1
	case wanted:
		w.Wanted = 1
	case visited:
		w.Visited = 1
	case tried:
		w.Tried = 1
	case recommended:
		w.Recommended = 1
	}
	return w
}

// weekWithTillRefund returns a week with one refund that names no purchase.
func weekWithTillRefund(f *event.Fact, item *event.FactItem, amount state.Decimal, level uint8) Week {
	day := dayOf(f.Time)
	w := Week{Week: day / daysPerWeek, Exchanged: amount}
	if level >= feature.EarnedValue {
		w.ExchangedUnits, w.ExchangeDays = countUnits(f, item), 1<<(day%daysPerWeek)
		if item.SKU == "" {
			w.ExchangeDays |= moneyRefund
		}
		if item.WithoutStock {
			w.ExchangeDays |= nonStockRefund
		}
	}
	return w
}

// moneyRefund is the bit of [Week.ExchangeDays] for a refund without goods, which may stand for any number of units.
const moneyRefund = unknownExchangeDay << 1

// nonStockRefund is the bit of [Week.ExchangeDays] for the refund of a non-stock product.
const nonStockRefund = moneyRefund << 1

func (w *Week) compareKey(o *Week) int { return cmp.Compare(w.Week, o.Week) }

func (w *Week) mergeFrom(o *Week) {
	w.Seen += o.Seen
	w.Looked += o.Looked
	w.Wanted += o.Wanted
	w.Visited += o.Visited
	w.Tried += o.Tried
	w.Recommended += o.Recommended
	w.Spent = saturatingAdd(w.Spent, o.Spent)
	w.Refunded = saturatingAdd(w.Refunded, o.Refunded)
	if o.Discounted|o.NonStockSpent != 0 {
		w.Discounted = saturatingAdd(w.Discounted, o.Discounted)
		w.NonStockSpent = saturatingAdd(w.NonStockSpent, o.NonStockSpent)
	}
	if o.Exchanged != 0 || o.ExchangeDays != 0 {
		w.mergeExchanges(o)
	}
}

func (w *Week) mergeExchanges(o *Week) {
	days := w.ExchangeDays | o.ExchangeDays
	if days != 0 && (w.hasLegacyRefunds() || o.hasLegacyRefunds()) {
		days |= unknownExchangeDay
	}
	w.Exchanged, w.ExchangeDays = saturatingAdd(w.Exchanged, o.Exchanged), days
	w.ExchangedUnits += o.ExchangedUnits
}

// trimWeeks keeps the last [WeeksKept] weeks, counted from the newest.
func trimWeeks(weeks []Week) []Week {
	for len(weeks) > 0 && weeks[0].Week <= weeks[len(weeks)-1].Week-WeeksKept {
		weeks = weeks[1:]
	}
	return weeks
}

func touchOf(f *event.Fact) event.Touch {
	return event.Touch{Time: f.Time, Kind: f.Kind, Channel: f.Channel, Location: f.Location, Campaign: f.Campaign}
}

// compareTouches orders touches by time; the other fields only break ties.
func compareTouches(t, o *event.Touch) int {
	if t.Time != o.Time {
		return cmp.Compare(t.Time, o.Time)
	}
	return cmp.Or(cmp.Compare(t.Kind, o.Kind), cmp.Compare(t.Channel, o.Channel),
		cmp.Compare(t.Location, o.Location), cmp.Compare(t.Campaign, o.Campaign))
}

// widenTouches extends first and last to include another pair, if that is set.
func widenTouches(first, last *event.Touch, otherFirst, otherLast *event.Touch) {
	if otherFirst.Kind == "" {
		return
	}
	if first.Kind == "" || compareTouches(otherFirst, first) < 0 {
		*first = *otherFirst
	}
	if last.Kind == "" || compareTouches(otherLast, last) > 0 {
		*last = *otherLast
	}
}

// ChannelUse is when a channel class was last used.
type ChannelUse struct {
	Channel string     `v:"channel"`
	Last    state.Time `v:"last"`
}

func (u *ChannelUse) compareKey(o *ChannelUse) int { return cmp.Compare(u.Channel, o.Channel) }

func (u *ChannelUse) mergeFrom(o *ChannelUse) { u.Last = max(u.Last, o.Last) }

// Case is a service case. It is open if the last contact is after the last resolution.
type Case struct {
	Case     string     `v:"case"`
	Asked    state.Time `v:"asked"`
	Resolved state.Time `v:"resolved"`
}

func (c *Case) compareKey(o *Case) int { return cmp.Compare(c.Case, o.Case) }

func (c *Case) mergeFrom(o *Case) {
	c.Asked, c.Resolved = max(c.Asked, o.Asked), max(c.Resolved, o.Resolved)
}

func (c *Case) ageAndSize() (state.Time, int) { return max(c.Asked, c.Resolved), len(c.Case) }

func (c *Case) isOpen() bool { return c.Asked > c.Resolved }

// Destination is where the newest order goes.
type Destination struct {
	Time state.Time    `v:"time"`
	Lat  state.Decimal `v:"lat"`
	Lon  state.Decimal `v:"lon"`
}

func (s *Destination) compare(o *Destination) int {
	return cmp.Or(cmp.Compare(s.Time, o.Time), cmp.Compare(s.Lat, o.Lat), cmp.Compare(s.Lon, o.Lon))
}
