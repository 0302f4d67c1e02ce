package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// item is an SKU that an action may be about. Items come from the trigger, the profile and the
// ranking, and their stock is requested before the decision.
type item struct {
	StockLookup
	interest   *event.Interest // or nil
	inCoolDown bool            // bought recently, or in another size
}

// maxInterests is how many interests an action mentions.
//
// No limit: an offer is about the strongest ones.
const maxInterests = 3

// collectItems lists the SKUs that the matching rules are about, and reports whether there are
// any.
func (tx *txn) collectItems() bool {
	for _, r := range tx.matched {
		switch r.About {
		case event.AboutTrigger:
			tx.addItem(tx.trigger.SKU, false)
		case event.AboutExchange:
			tx.addExchanges()
		case event.AboutInterests:
			tx.addInterests()
			if tx.head.isNewItemDue(len(tx.items), tx.actions.NewShare) {
				tx.addNewItem()
			}
		case event.AboutNew:
			tx.addNewItem()
		}
	}
	return len(tx.items) > 0
}

func canBeKey(name string) bool { return name != "" && event.CheckName("", name) == nil }

func (tx *txn) addItem(sku string, exchange bool) {
	if !canBeKey(sku) ||
		slices.ContainsFunc(tx.items, func(it item) bool { return it.SKU == sku && it.Exchange == exchange }) {
		return
	}
	l := StockLookup{SKU: sku, Exchange: exchange}
	if !exchange {
		first, isAmbiguous := tx.o.openCatalogue().FindStyle(tx.r, sku, tx.findReportedBrand(sku))
		if isAmbiguous {
			return // its stock is unknown, and must not be reported as 0
		}
		if first != nil {
			l.Style = &event.StyleStock{Brand: first.Brand}
		}
	}
	tx.items = append(tx.items, tx.itemOf(l))
}

// itemOf joins a lookup with the customer's interest in the SKU.
func (tx *txn) itemOf(l StockLookup) item {
	it := item{StockLookup: l, interest: findInterest(tx.profile.Interests, l.SKU)}
	if l.Style != nil {
		it.interest = tx.describeStyleInterest(&l, it.interest)
	} else {
		it.interest = tx.addStyleViews(l.SKU, it.interest)
	}
	it.inCoolDown = tx.isResting(l.SKU, it.interest) || !l.Exchange && tx.isWrongSize(l.SKU)
	return it
}

// inCoolDown reports whether the customer's purchases speak against offering an SKU.
func (tx *txn) inCoolDown(sku string, x *event.Interest) bool {
	return tx.isResting(sku, tx.sizes.addVariantPurchases(tx.o, tx.r, tx.profile, x)) || tx.isWrongSize(sku)
}

func (tx *txn) isWrongSize(sku string) bool {
	return tx.sizes.isWrongSize(tx.o, tx.r, tx.profile, sku, tx.now-tx.actions.CoolDown)
}

// isResting reports whether an SKU was bought too recently to be offered.
func (tx *txn) isResting(sku string, x *event.Interest) bool {
	return tx.isBoughtRecently(sku, x) && !tx.o.isBoughtRegularly(tx.r, tx.profile, sku)
}

func (tx *txn) isBoughtRecently(sku string, x *event.Interest) bool {
	after := tx.now - tx.actions.CoolDown
	if x != nil && x.LastBought > after {
		return true
	}
	if earlier := event.FindEarlierPurchase(tx.profile.Earlier, sku); earlier != 0 && earlier > after {
		return true
	}
	return slices.ContainsFunc(tx.profile.Bought, func(b event.Interest) bool { return b.SKU == sku && b.LastBought > after })
}

// addInterests adds the top interests that are not in cool-down and, if none of them is, one
// that is a favourite or in the cart.
func (tx *txn) addInterests() {
	added, chosen := 0, false
	for i := range tx.profile.Interests {
		x := &tx.profile.Interests[i]
		decided := x.Favourite || x.InCart > 0
		if !policy.IsInterested(x) || added >= maxInterests && (chosen || !decided) || tx.inCoolDown(x.SKU, x) {
			continue
		}
		tx.addItem(x.SKU, false)
		added, chosen = added+1, chosen || decided
	}
}

// decideWithStock decides as soon as the stock of the items is known.
func (o *Operator) decideWithStock(c operators.Context, tx *txn) {
	for o.readStock(c, tx) {
		if !tx.searchNewItem() {
			o.decideAction(c, tx)
			return
		}
	}
	if !o.requestStock(c, tx) {
		o.decideAction(c, tx)
	}
}

// readStock fills in the stock of all items and returns true, if this group can tell it at once.
func (o *Operator) readStock(c operators.Context, tx *txn) bool {
	var few [maxInterests + 2]*event.StockFound
	answers := few[:0]
	at, lat, lon := tx.customerPosition()
	for i := range tx.items {
		it := &tx.items[i]
		found := &it.Found
		if !it.Known {
			tx.stockRequest = tx.requestFor(it, int64(i), at, lat, lon)
			if it.Style != nil {
				found = readStyleStock(c, tx, it)
			} else {
				found = operators.TryRead[event.StockFound](c, o.RequestStock, it.SKU, &tx.stockRequest)
			}
		}
		if found == nil {
			return false
		}
		answers = append(answers, found)
	}
	for i, found := range answers {
		tx.items[i].Known, tx.items[i].Found = true, *found
	}
	return true
}

// requestStock asks each SKU for its stock and stores the trigger until all have answered. It
// returns false if there is no room; the decision is then made without stock.
func (o *Operator) requestStock(c operators.Context, tx *txn) bool {
	profile := *tx.profile
	slot, free := o.freeSlot(c)
	if !free || !fitIntoRow(c, &profile, nil) {
		operators.CountForgotten(c, "waiting_triggers", 1)
		return false
	}
	w := &Waiting{Request: event.ActionTriggered{Trigger: *tx.trigger, Causes: tx.causes, Portrait: profile,
		Rule: tx.onlyRule, Complaint: tx.request.Complaint, Deferred: tx.request.Deferred},
		Items: make([]StockLookup, len(tx.items)), NewAsked: int64(tx.newAsked)}
	at, lat, lon := tx.customerPosition()
	for i := range tx.items {
		it := &tx.items[i]
		if w.Items[i] = it.StockLookup; it.Known {
			continue
		}
		w.Pending++
		ask := tx.requestFor(it, int64(slot)<<itemBits|int64(i), at, lat, lon)
		if it.Style != nil {
			w.Items[i] = requestStyleStock(c, tx, it, ask)
			continue
		}
		o.RequestStock.Emit(c, it.SKU, &ask)
	}
	o.waiting.Put(c, operators.RowNumber(slot), w)
	return true
}

// requestFor asks relative to the customer's location or, for an exchange, to coordinates.
func (tx *txn) requestFor(it *item, number int64, at string, lat, lon state.Decimal) event.StockRequested {
	ask := event.StockRequested{Customer: tx.r.Key(), Number: number, SKU: it.SKU, Location: at, Returns: it.Exchange, OpenFirst: tx.actions.OpenStoresFirst}
	if it.Exchange {
		ask.Location, ask.Lat, ask.Lon = "", lat, lon
	}
	return ask
}

// customerPosition returns the customer's location, and the coordinates for an exchange:
// preferably their order's destination.
func (tx *txn) customerPosition() (location string, lat, lon state.Decimal) {
	location = tx.trigger.Location
	if location == "" && tx.profile.Presence != nil {
		location = tx.profile.Presence.Location
	}
	if l := tx.o.Locations.Get(tx.r, location); l != nil {
		lat, lon = l.Lat, l.Lon
	}
	for _, d := range []*event.Destination{tx.profile.Destination, tx.trigger.Destination} {
		if d != nil {
			lat, lon = d.Lat, d.Lon
		}
	}
	return location, lat, lon
}

// itemBits divides the number of a stock request into the trigger's slot and the item's index.
const itemBits = 8

// recordStock stores an SKU's answer, and decides after the last one.
func (o *Operator) recordStock(c operators.Context, e *event.StockFound) error {
	row, i := operators.RowNumber(uint64(e.Number)>>itemBits), int(e.Number&(1<<itemBits-1))
	w, known := o.waiting.Get(c, row)
	if !known || i >= len(w.Items) || w.Items[i].SKU != e.SKU && w.Items[i].Unanswered == 0 || w.Items[i].Known {
		return nil
	}
	w.Items = slices.Clone(w.Items)
	answered := &w.Items[i]
	if answered.Style != nil {
		recordVariantStock(o, c, answered, e)
	} else {
		answered.Known, answered.Found = e.Fault == "", *e
	}
	if answered.Unanswered == 0 {
		w.Pending--
	}
	if w.Pending > 0 {
		o.waiting.Set(c, row, w)
		return nil
	}
	o.waiting.Delete(c, row)
	head, _ := o.heads.Get(c, "")
	if head.SurvivorID != "" || head.PendingHandovers > 0 {
		w.Request.Again = true
		o.Forward.Emit(c, c.Key(), new(w.Request)) // merged or split meanwhile: start again
		return nil
	}
	tx := operators.Scratch[txn](c)
	tx.loadRules(o, c, c.Level())
	tx.head, tx.request = head, w.Request
	tx.matchRules(o, c, c.Level())
	tx.ranksNew, tx.newAsked = w.NewAsked > 0, int(w.NewAsked)
	for _, l := range w.Items {
		if l.New && tx.wasOffered(l.SKU) { // by another trigger, while this one waited
			tx.newAsked = max(0, tx.newAsked-1) // it has left the ranking, so the next has moved up
			continue
		}
		tx.items = append(tx.items, tx.itemOf(l))
	}
	if tx.searchNewItem() {
		o.decideWithStock(c, tx)
	} else {
		o.decideAction(c, tx)
	}
	return nil
}
