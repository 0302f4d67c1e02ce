package worklist

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Worklist ("worklist.suggested") lists a location's proposals for one day, ranked by money at stake.
type Worklist struct {
	Location      string        `v:"location"`       // the location, or `head-office` for price proposals
	Day           string        `v:"day"`            // the location's local day
	Currency      string        `v:"currency"`       // the currency of all amounts outside `lines`
	Stake         state.Decimal `v:"stake"`          // the money at stake in all items; see docs/reference/features/worklists.md#the-amount-at-stake
	Spend         state.Decimal `v:"spend"`          // the total cost of goods for all items
	MaxItems      int64         `v:"max_items"`      // the daily item limit
	MaxSpend      state.Decimal `v:"max_spend"`      // the daily budget for goods; 0 means unlimited
	AcceptedItems int64         `v:"accepted_items"` // the number of items accepted on this day, which counts towards `max_items`
	AcceptedSpend state.Decimal `v:"accepted_spend"` // the accepted items' cost of goods, which counts towards `max_spend`
	Items         []Item        `v:"items"`          // the tasks, highest `stake` first
	LeftOut       []Omission    `v:"left_out"`       // the proposals that are not on the list, by reason
}

// Item is one thing to do: all transfers from one location, or another proposal for one SKU.
type Item struct {
	Kind     string        `v:"kind"`     // `transfer`, `replenish`, `add`, `deepen`, `remove`, `price_up` or `price_down`
	From     string        `v:"from"`     // for a combined transfer, the sending location
	SKU      string        `v:"sku"`      // the product; empty for a transfer
	Query    string        `v:"query"`    // instead of an SKU, the text of searches that found nothing
	Stake    state.Decimal `v:"stake"`    // the money at stake
	Spend    state.Decimal `v:"spend"`    // the cost of the goods
	Unpriced bool          `v:"unpriced"` // true if a line is missing a price or exchange rate, and so counts as 0
	Lines    []Line        `v:"lines"`    // the proposals
}

// Omission counts the proposals that are not on a list for one reason.
type Omission struct {
	Reason    string        `v:"reason"`    // why the proposals were omitted; see docs/reference/features/worklists.md#the-budget
	Proposals int64         `v:"proposals"` // the number of omitted proposals
	Stake     state.Decimal `v:"stake"`     // the money at stake; 0 for accepted, declined or unranked proposals
}

// Reasons for an [Omission], besides the outcomes of answers.
const (
	ReasonMaxItems    = "max_items"
	ReasonMaxSpend    = "max_spend"
	ReasonCostUnknown = "cost_unknown"
	ReasonTooLong     = "too_long"
	ReasonNotCompared = "not_compared"
)

const (
	// A list compares so many proposals for each item that it may have, or the minimum.
	candidatesPerItem = 20
	// Limit (reports): Proposals ranked for one worklist. The limit rises to 20 × `max_items` if that is higher.
	// Beyond (steps): The proposals with the least money at stake are omitted and counted in `left_out`. They are
	// considered once other items are accepted or declined.
	minCandidates = 1000

	// Limit (reports): Lines per combined transfer on a worklist.
	// Beyond (steps): Further lines are omitted and counted in `left_out`. They appear once other lines are accepted or
	// declined.
	maxBundleLines = 100

	// Limit (reports): Estimated JSON size of one worklist's items.
	// Beyond (steps): Further items are omitted and counted in `left_out`. They appear once other items are accepted or
	// declined.
	maxListBytes = 512 << 10
)

// draft is a list in the making.
type draft struct {
	*txn
	list        *Worklist
	candidates  []*Proposal
	conversions map[string]reference.Conversion // to the list's currency
}

func (tx *txn) newDraft() *draft {
	d := &draft{txn: tx, candidates: tx.readCandidates(), conversions: map[string]reference.Conversion{}}
	d.list = &Worklist{Location: tx.r.Key(), Day: reference.FormatDay(tx.today), Currency: d.chooseCurrency(),
		MaxItems: tx.policy.MaxItems, MaxSpend: tx.policy.MaxSpend, AcceptedItems: tx.head.Used.Items}
	return d
}

// composeWorklist takes each item that still fits the day's budget, in the order of their stakes.
func (tx *txn) composeWorklist() *Worklist {
	d := tx.newDraft()
	w, room := d.list, maxListBytes
	for _, s := range tx.head.Used.Spent {
		w.AcceptedSpend = d.addAmounts(w.AcceptedSpend, d.convertAmount(d.findConversion(s.Currency), s.Amount))
	}
	for _, item := range d.rankItems() {
		if reason := w.findObstacle(&item, room); reason != "" {
			d.leaveOut(reason, int64(len(item.Lines)), item.Stake)
			continue
		}
		w.Items, room = append(w.Items, item), room-item.estimateBytes()
		w.Stake, w.Spend = d.addAmounts(w.Stake, item.Stake), d.addAmounts(w.Spend, item.Spend)
	}
	d.leaveOut(ReasonNotCompared, int64(tx.o.ranks.Count(tx.r)-len(d.candidates)), 0)
	d.leaveOut(event.ProposalAccepted, tx.head.Accepted, 0)
	d.leaveOut(event.ProposalDeclined, tx.head.Declined, 0)
	return w
}

// findObstacle returns the reason for which an item can't be added, if there is one.
func (w *Worklist) findObstacle(item *Item, room int) string {
	switch limited := w.MaxSpend > 0 && buysGoods(item.Kind); {
	case w.AcceptedItems+int64(len(w.Items)) >= w.MaxItems:
		return ReasonMaxItems
	case limited && item.Unpriced:
		return ReasonCostUnknown
	case limited && w.AcceptedSpend+w.Spend+item.Spend > w.MaxSpend:
		return ReasonMaxSpend
	case item.estimateBytes() > room:
		return ReasonTooLong
	}
	return ""
}

// estimateBytes is about the size of an item as JSON.
func (item *Item) estimateBytes() int {
	const withoutNames = 256
	n := withoutNames + len(item.From) + len(item.SKU) + len(item.Query)
	for i := range item.Lines {
		l := &item.Lines[i]
		n += withoutNames + len(l.SKU) + len(l.Query) + len(l.Pool) + len(l.FromPool) + len(l.Campaign)
	}
	return n
}

func (d *draft) leaveOut(reason string, proposals int64, stake state.Decimal) {
	w := d.list
	if i := slices.IndexFunc(w.LeftOut, func(o Omission) bool { return o.Reason == reason }); i >= 0 {
		w.LeftOut[i] = Omission{reason, w.LeftOut[i].Proposals + proposals, d.addAmounts(w.LeftOut[i].Stake, stake)}
	} else if proposals > 0 {
		w.LeftOut = append(w.LeftOut, Omission{reason, proposals, stake})
	}
}

// readCandidates returns the best proposals of each queue. If there are too many, the queues get equal shares.
func (tx *txn) readCandidates() (candidates []*Proposal) {
	o, r := tx.o, tx.r
	queues, limit := []string{""}, max(minCandidates, candidatesPerItem*int(tx.policy.MaxItems))
	if o.ranks.Count(r) > limit {
		queues = tx.listQueues(limit)
	}
	for _, queue := range queues {
		ranks, _ := o.ranks.Page(r, queue, "", limit/len(queues))
		for _, rank := range ranks {
			candidates = append(candidates, o.proposals.Stored(r, rank.ID))
		}
	}
	return candidates
}

func (tx *txn) listQueues(limit int) (queues []string) {
	for from := ""; len(queues) < limit; {
		first, _ := tx.o.ranks.Page(tx.r, "", from, 1)
		if len(first) == 0 {
			break
		}
		queue := tx.o.proposals.Stored(tx.r, first[0].ID).queue()
		queues, from = append(queues, queue), queue+"g" // after all hex digits
	}
	return queues
}

// chooseCurrency falls back on the currency in which most proposals are priced.
func (d *draft) chooseCurrency() string {
	counts, commonest := map[string]int{}, ""
	for _, s := range d.head.Used.Spent { // in case nothing is left to do
		commonest = cmp.Or(commonest, s.Currency)
	}
	for _, p := range d.candidates {
		if currency := p.Line.Currency; currency != "" {
			if counts[currency]++; counts[currency] > counts[commonest] {
				commonest = currency
			}
		}
	}
	return cmp.Or(d.policy.Currency, d.location.Currency, policy.Allocation(d.r, d.o.Policies).Allocation.Currency, commonest)
}

// findConversion takes a price without a currency to be in that of the list.
func (d *draft) findConversion(currency string) reference.Conversion {
	if currency == "" || currency == d.list.Currency {
		return reference.Conversion{Source: state.One, Target: state.One}
	}
	conversion, known := d.conversions[currency]
	if !known {
		conversion = reference.FindConversion(d.r, d.o.ExchangeRates, currency, d.list.Currency, d.r.LogTime())
		d.conversions[currency] = conversion
	}
	return conversion
}

func (d *draft) convertStake(p *Proposal) state.Decimal {
	return d.convertAmount(d.findConversion(p.Line.Currency), p.Line.Stake)
}

// rankItems bundles the candidates, and sorts both items and their lines by stake.
func (d *draft) rankItems() (items []Item) {
	slices.SortStableFunc(d.candidates, func(a, b *Proposal) int {
		return cmp.Or(cmp.Compare(d.convertStake(b), d.convertStake(a)), cmp.Compare(b.Line.countUnits(), a.Line.countUnits()))
	})
	type name struct{ kind, from, sku, query string }
	positions := map[name]int{}
	for _, p := range d.candidates {
		n := name{p.Kind, p.From, p.Line.SKU, p.Line.Query}
		if p.Kind == event.ProposalTransfer {
			n.sku = ""
		}
		if _, begun := positions[n]; !begun {
			positions[n] = len(items)
			items = append(items, Item{Kind: n.kind, From: n.from, SKU: n.sku, Query: n.query})
		}
		item, conversion := &items[positions[n]], d.findConversion(p.Line.Currency)
		if len(item.Lines) == maxBundleLines {
			d.leaveOut(ReasonTooLong, 1, d.convertStake(p))
			continue
		}
		item.Lines = append(item.Lines, p.Line)
		item.Stake, item.Spend = d.addAmounts(item.Stake, d.convertStake(p)), d.addAmounts(item.Spend, d.convertAmount(conversion, d.estimateCost(p, p.Line.Quantity)))
		item.Unpriced = item.Unpriced || p.Line.Price == 0 || !conversion.IsKnown()
	}
	slices.SortStableFunc(items, func(a, b Item) int { return cmp.Compare(b.Stake, a.Stake) })
	return items
}
