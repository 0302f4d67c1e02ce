package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// orderStates are the states that an order's units can be in, in the order of [OrderItem.countLine].
var orderStates = [...]string{Deciding, "reserved", event.Backordered, event.Failed, "shipped", "returned", reasonCancelled, reasonExpired}

var (
	locationFilter = operators.Filter{Name: operators.FilterLocation, Help: "location where the order was placed or is fulfilled"}
	skuFilter      = operators.Filter{Name: tenant.FilterSKU, Help: "SKU on any order line"}
)

// Lists implements [operators.Lister].
func (o *Allocation) Lists() []operators.List {
	return []operators.List{{
		Name: "orders", Help: "Orders, most recently placed first", Read: o.lister.addOrderItem,
		NewItem: func() state.Visitable { return new(OrderItem) },
		Ranking: operators.Ranking{Name: "urgency",
			Help: "only orders at risk, sorted by their most urgent risk, then by deadline, then oldest first"},
		Filters: []operators.Filter{{Name: "state", Help: "state of any of the order's units",
			Values: orderStates[:]}, locationFilter, skuFilter,
			{Name: "at_risk", Help: "only orders that need manual attention", Values: []string{operators.FilterOn}},
			{Name: "risk", Help: "reason why the order needs attention", Values: deadline.Risks},
			{Name: "channel", Help: "sales channel", Values: event.ChannelClasses[:]},
			{Name: operators.FilterCustomer, Help: "buyer's customer id; orders stay linked to buyers for 62 days"}},
	}, {
		Name: "decisions", Help: "Allocation decisions of the last 7 days", Read: o.lister.addDecisionItems,
		NewItem: func() state.Visitable { return new(DecisionItem) },
		Filters: []operators.Filter{{Name: "outcome", Help: "decision outcome",
			Values: []string{outcomeDecided, event.Failed}}, locationFilter},
	}}
}

// OrderItem is an order in a list.
type OrderItem struct {
	Order    string        `v:"order"`
	Placed   state.Time    `v:"placed"` // when the order was placed
	States   []string      `v:"states"` // that some of its units are in
	Channel  string        `v:"channel"`
	Location string        `v:"location"`  // where it was placed
	ServedBy []string      `v:"served_by"` // the locations that hold or have sent its goods
	Lines    int64         `v:"lines"`     // the number of lines
	Amount   state.Decimal `v:"amount"`    // the amount as ordered
	Currency string        `v:"currency"`

	Risks []string `v:"risks" since:"feature.Deadlines" rare:"true"` // why it needs a person

	// The next deadline, which may have passed; null if the order has none.
	Deadline *deadline.Next `v:"deadline" since:"feature.OrderDesk" rare:"true"`
	// The order's first 5 lines.
	Goods []ListedLine `v:"goods" since:"feature.OrderDesk" rare:"true"`
}

// ListedLine is a line of an order in a list.
type ListedLine struct {
	SKU      string `v:"sku"`
	Quantity int64  `v:"quantity"` // ordered
	Decimals int64  `v:"decimals"` // the decimal places of the quantity
}

// maxListedLines keeps a page small, since an order may have thousands of lines.
const maxListedLines = 5

// ListGoods returns what a list shows of some lines.
func ListGoods(lines []orderrow.Line) (goods []ListedLine) {
	for i := 0; i < len(lines) && len(goods) < maxListedLines; i++ {
		if l := &lines[i]; l.Quantity > 0 {
			goods = append(goods, ListedLine{SKU: l.SKU, Quantity: l.Quantity, Decimals: l.Decimals})
		}
	}
	return goods
}

// countLine adds a line to the sums, and returns the states of its units as bits.
func (item *OrderItem) countLine(l *orderrow.Line) (states uint) {
	item.Lines++
	item.Amount += event.Amount(l.UnitPrice, l.Quantity, l.Decimals)
	for i, units := range [len(orderStates)]int64{l.Waiting, l.Reserved() + l.Unshipped, l.Backordered, l.Failed, l.Shipped, l.Returned, l.Cancelled, l.Expired} {
		if units > 0 {
			states |= 1 << i
		}
	}
	return states
}

// lister shows orders and decisions in lists.
type lister struct {
	decisionLog *decisionLog
	inspector   deadline.Inspector
	tables      orderrow.Tables

	shippers   operators.Table[Shipper]
	buyerKeys  operators.Table[BuyerKey]
	rejections operators.Table[orderrow.Rejection]
}

// readListed returns an order as it is stored, which is much cheaper than its working copy. The head is nil for a reservation.
func (ls *lister) readListed(r operators.Reader) (h *orderrow.Head, lines []orderrow.Line) {
	h = ls.tables.Heads.Stored(r, orderrow.HeadKey)
	switch {
	case h == nil || h.IsReservation():
		return nil, nil
	case h.Small != nil:
		return h, h.Small.Lines
	}
	ls.tables.Lines.Each(r, "", func(_ string, l *orderrow.Line) { lines = append(lines, *l) })
	return h, lines
}

// listHolding returns the locations at which goods of some lines are reserved, sorted.
func listHolding(lines []orderrow.Line) (locations []string) {
	for i := range lines {
		for _, p := range lines[i].Parts {
			locations = append(locations, p.Location)
		}
	}
	slices.Sort(locations)
	return slices.Compact(locations)
}

// listServing returns the locations that hold or have sent an order's goods, sorted.
func (ls *lister) listServing(r operators.Reader, h *orderrow.Head, lines []orderrow.Line) (locations []string) {
	locations = listHolding(lines)
	if h.Extras != nil && h.Extras.Store != "" {
		locations = append(locations, h.Extras.Store)
	}
	if slices.ContainsFunc(lines, func(l orderrow.Line) bool { return l.Shipped > 0 }) {
		locations = append(locations, ls.listSenders(r, h)...)
	}
	slices.Sort(locations)
	return slices.Compact(locations)
}

// listSenders returns who has shipped. Unless that is recorded, it is those who were chosen and have not rejected the order.
func (ls *lister) listSenders(r operators.Reader, h *orderrow.Head) (locations []string) {
	locations = ls.shippers.Keys(r, "")
	if len(locations) > 0 {
		return locations
	}
	for _, d := range ls.decisionLog.listDecisions(r, h) {
		locations = append(locations, listChosen(d, h)...)
	}
	return slices.DeleteFunc(locations, func(location string) bool {
		rejection := ls.rejections.Stored(r, location)
		return rejection != nil && !(rejection.IsMove && ls.tables.HasShippedDespiteMove(r, location))
	})
}

func listChosen(d *explanation.Decision, h *orderrow.Head) (locations []string) {
	for _, p := range d.Render(h.DescribeSubject()).Places {
		if p.Chosen {
			locations = append(locations, p.Location)
		}
	}
	return locations
}

func tagLocations(to operators.Listing, h *orderrow.Head, serving []string) {
	to.Tag(operators.FilterLocation, h.Location)
	for _, location := range serving {
		to.Tag(operators.FilterLocation, location)
	}
}

func (ls *lister) addOrderItem(r operators.Reader, to operators.Listing) {
	h, lines := ls.readListed(r)
	if h == nil {
		return
	}
	item, states := OrderItem{Order: r.Key(), Placed: h.Placed, Channel: h.Channel, Location: h.Location, Currency: h.Currency}, uint(0)
	isWhole := tenant.ShowsWhole(to, item.Order)
	if isWhole {
		item.ServedBy = ls.listServing(r, h, lines)
	} else { // who has shipped, and what is overdue, is not known by line
		lines = slices.DeleteFunc(slices.Clone(lines), func(l orderrow.Line) bool { return !tenant.ShowsSKU(to, l.SKU) })
		item.ServedBy = listHolding(lines)
	}
	to.Add(item.Order, h.Placed)
	to.Tag("channel", h.Channel)
	tagLocations(to, h, item.ServedBy)
	if buyer := ls.buyerKeys.Stored(r, ""); buyer != nil {
		to.Tag(operators.FilterCustomer, buyer.Key)
	}
	for i := range lines {
		if l := &lines[i]; l.Quantity > 0 { // else an edit has removed it
			states |= item.countLine(l)
			tenant.TagSKU(to, l.SKU)
			if l.Bundle != nil {
				tenant.TagSKU(to, l.Bundle.SKU)
			}
		}
	}
	for i, name := range orderStates {
		if states&(1<<i) != 0 {
			to.Tag("state", name)
			item.States = append(item.States, name)
		}
	}
	if isWhole {
		item.Risks, item.Deadline = ls.tagRisks(r, to, h, lines)
	}
	if !to.IsWanted() {
		return
	}
	if isWhole && len(item.Risks) == 0 { // deadlines are dear, so the index has only those of orders at risk
		item.Deadline = ls.inspector.FindNext(r, h, lines, &deadline.Findings{})
	}
	if operators.LevelOf(r) >= feature.OrderDesk {
		isHidden := func(l orderrow.Line) bool { return !tenant.ShowsSKU(to, l.SKU) }
		item.Goods = ListGoods(slices.DeleteFunc(slices.Clone(lines), isHidden))
	} else { // the items of other nodes would lack these fields
		item.Deadline = nil
	}
	to.Show(new(item))
}

// tagRisks tags and ranks an order that is at risk. It returns the risks, and the deadline of such an order.
func (ls *lister) tagRisks(r operators.Reader, to operators.Listing, h *orderrow.Head,
	lines []orderrow.Line) (risks []string, next *deadline.Next) {
	found := ls.inspector.FindRisks(r, h, lines)
	for _, risk := range found.Risks {
		to.Tag("risk", risk)
	}
	if len(found.Risks) > 0 {
		to.Tag("at_risk", operators.FilterOn)
		next = ls.inspector.FindNext(r, h, lines, &found)
		operators.RankItem(to, deadline.RankUrgency(found.Risks, next))
	}
	if found.Until != 0 {
		to.ReadAgain(found.Until)
	}
	return found.Risks, next
}

const outcomeDecided = "decided"

// DecisionItem is a decision in a list.
type DecisionItem struct {
	ID       string        `v:"id"`   // the decision's id
	Time     state.Time    `v:"time"` // log time
	Order    string        `v:"order"`
	Attempt  int64         `v:"attempt"`
	Outcome  string        `v:"outcome"` // decided or failed
	Chosen   []string      `v:"chosen"`  // locations
	Cost     state.Decimal `v:"cost"`    // the total cost of the chosen plan
	Currency string        `v:"currency"`
	Because  string        `v:"because"`
}

func (ls *lister) addDecisionItems(r operators.Reader, to operators.Listing) {
	h, lines := ls.readListed(r)
	if h == nil {
		return
	}
	serving := ls.listServing(r, h, lines)
	for _, d := range ls.decisionLog.listDecisions(r, h) {
		outcome := outcomeDecided
		if d.Failed {
			outcome = event.Failed
		}
		to.Add(d.ID, d.Time)
		to.Tag("outcome", outcome)
		to.Tag(tenant.FilterSKU, tenant.FindPrefix(r.Key())) // a brand lists only the decisions of the orders that it has placed
		tagLocations(to, h, serving)
		if to.IsWanted() {
			to.Show(&DecisionItem{ID: d.ID, Time: d.Time, Order: r.Key(), Attempt: d.Attempt, Outcome: outcome, Chosen: listChosen(d, h),
				Cost: d.Cost.Total, Currency: d.Cost.Currency, Because: d.Because})
		}
	}
}
