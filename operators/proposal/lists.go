package proposal

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// ProposalItem is a proposal whose condition lasts.
type ProposalItem struct {
	SKU      string `v:"sku"`
	Kind     string `v:"kind"`     // what is proposed
	Location string `v:"location"` // that it is made for; empty for a price
	Pool     string `v:"pool"`
	From     string `v:"from"`     // the location that a transfer takes from
	Quantity int64  `v:"quantity"` // to be transferred or ordered, or expected to sell in 28 days
	Decimals int64  `v:"decimals"`
	Query    string `v:"query"` // in place of an SKU: what was searched for in vain
	Because  string `v:"because"`

	Confidence string           `v:"confidence"` // low, medium or high; empty if none is stated
	Stake      state.Decimal    `v:"stake"`      // the amount at stake
	Currency   string           `v:"currency"`
	State      string           `v:"state"`  // open, accepted or declined; empty if it is on no worklist, and so can't be answered
	Answer     *worklist.Answer `v:"answer"` // the response to the proposal, if any

	// The units to transfer, buy or clear; 0 for a price change. Unlike `quantity`, it excludes the stock that a store
	// already has for `add` and `deepen`.
	TaskQuantity int64 `v:"task_quantity" since:"feature.ProposalFigures"`
	// For a transfer, the sending pool.
	FromPool string `v:"from_pool" since:"feature.ProposalFigures"`

	// For a price change, the current price in `currency`, or 0 if none is known.
	Price state.Decimal `v:"price" since:"feature.ProposalFigures"`
	// For a price change, the new price.
	Suggested state.Decimal `v:"suggested" since:"feature.ProposalFigures"`
	// The channels that charge `price`; empty if `price` is not channel-specific.
	Channels []string `v:"channels" since:"feature.ProposalFigures"`
	// The campaign for which the price should change, if any.
	Campaign string `v:"campaign" since:"feature.ProposalFigures"`

	// The stock of the proposal's pool. For `add` and `deepen` it covers the whole store, and for a price change all
	// locations concerned. Null for a search term, or if the token lacks the location.
	Stock *StockFigures `v:"stock" since:"feature.ProposalFigures"`
	// For a transfer, the stock of the sending pool. Null if the token lacks that location.
	FromStock *StockFigures `v:"from_stock" since:"feature.ProposalFigures"`
}

func describeProposals(read func(operators.Reader, operators.Listing)) []operators.List {
	return []operators.List{{
		Name: "proposals", Help: "Open proposals for stock, prices and assortment, by SKU", ByID: true, Read: read,
		NewItem: func() state.Visitable { return new(ProposalItem) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "the proposal's location, or a transfer's sending location"},
			{Name: "sku", Help: "product SKU"},
			{Name: "kind", Help: "proposal kind", Values: event.ProposalKinds},
			{Name: "state", Help: "proposal state",
				Values: []string{event.ProposalOpen, event.ProposalAccepted, event.ProposalDeclined}}},
	}}
}

// toProposal returns the item as a worklist knows it. detail tells it from others of its kind at its place:
// it is the row key of a transfer's donor, or the campaign of a price.
func (p ProposalItem) toProposal(detail string) worklist.Proposal {
	line := worklist.Line{SKU: p.SKU, Query: p.Query, Pool: p.Pool, Quantity: p.Quantity, Decimals: p.Decimals}
	if p.Kind == event.ProposalTransfer {
		line.FromPool = operators.SplitRowKey(detail)[1]
	} else {
		line.Campaign = detail
	}
	return worklist.Proposal{Location: cmp.Or(p.Location, event.HeadOffice), Kind: p.Kind, From: p.From, Line: line}
}

// proposalListing receives the proposals of one key.
type proposalListing struct {
	operators.Listing
	r         operators.Reader
	worklists *worklist.Reporter
	figures   *itemFigures // nil for search terms, which have neither stock nor a price
}

// addTo lists the proposal with its stake and its answer. detail is as in toProposal.
func (p ProposalItem) addTo(to proposalListing, at state.Time, detail string) {
	proposal := p.toProposal(detail)
	// Before that level, the items of other nodes lack the figures. One list must not mix both kinds of item.
	hasFigures := operators.LevelOf(to.r) >= feature.ProposalFigures
	if hasFigures {
		p.TaskQuantity = cmp.Or(p.TaskQuantity, p.Quantity)
		p.FromPool, p.Campaign = proposal.Line.FromPool, proposal.Line.Campaign
	} else {
		p.TaskQuantity = 0
	}
	if entry := to.worklists.FindEntry(to.r, &proposal); entry != nil {
		line := &entry.Proposal.Line
		p.Confidence, p.Stake, p.Currency, p.State = line.Confidence, line.Stake, line.Currency, event.ProposalOpen
		if hasFigures && (p.Kind == event.ProposalPriceUp || p.Kind == event.ProposalPriceDown) {
			p.Price, p.Suggested = line.Price, line.Suggested
		}
		if entry.Answer != nil {
			p.State, p.Answer = entry.Answer.Outcome, new(*entry.Answer)
		}
	}
	to.Add(operators.RowKey(cmp.Or(p.SKU, p.Query), p.Kind, p.Location, p.Pool, detail), at)
	to.Tag("sku", p.SKU)
	to.Tag("kind", p.Kind)
	to.Tag("state", p.State)
	to.Tag(operators.FilterLocation, p.Location)
	to.Tag(operators.FilterLocation, p.From)
	if hasFigures && to.figures != nil && to.IsWanted() {
		to.figures.completeItem(&p)
	}
	to.Show(&p)
}

// Lists implements [operators.Lister].
func (o *Operator) Lists() []operators.List { return describeProposals(o.addProposalItems) }

func (o *Operator) addProposalItems(r operators.Reader, listing operators.Listing) {
	head, _ := o.heads.Get(r, "")
	few, _ := o.fewPlaces.Get(r, "")
	to := proposalListing{listing, r, &o.Worklists, &itemFigures{o: o, r: r, reviewed: head.Reviewed, few: few.Places}}
	base := ProposalItem{SKU: r.Key(), Decimals: o.readProduct(r).Decimals}
	for _, change := range head.Repriced {
		p := base
		if p.Kind, p.Because = "price_"+change.Kind, "the stock sells too slowly"; change.Kind == event.PriceUp {
			p.Because = "the stock of all places will run out early"
		}
		if change.Campaign != "" {
			p.Because += " in campaign " + change.Campaign
		}
		p.addTo(to, head.Reviewed, change.Campaign)
	}
	sums := map[string]forecast{} // by location
	addPlace := func(_ string, at *Place) {
		p := base
		p.Location, p.Pool = at.Stock.Location, at.Stock.Pool
		here := sums[p.Location]
		here.addPlace(&forecast{free: at.Stock.Free, inTransit: at.Stock.InTransit, pace: *at.currentPace()})
		sums[p.Location] = here
		if at.Shortage != nil {
			at.Shortage.visitItems(p, func(item ProposalItem, detail string) { item.addTo(to, at.Shortage.Since, detail) })
		}
		if at.Delisted && at.Stock.Free > 0 {
			p.Kind, p.Because = event.AssortmentRemove, fmt.Sprintf("nothing has sold for %d days or more", at.Unsold/state.Day)
			p.TaskQuantity = at.Stock.Free
			p.addTo(to, head.Reviewed, "")
		}
	}
	for i := range few.Places {
		addPlace("", &few.Places[i])
	}
	o.places.Each(r, "", addPlace)
	o.demands.Each(r, "", func(store string, d *Demand) {
		p, here := base, sums[store]
		p.Kind, p.Location = here.chooseAssortmentKind(), store
		d.addItem(r, to, p, here.countSupply())
	})
}

// visitItems visits what is left of a shortage's proposals. Once some goods have come, their donors are not known.
func (s *Shortage) visitItems(p ProposalItem, visit func(item ProposalItem, detail string)) {
	p.Kind, p.Quantity, p.Because = event.AlertReplenish, s.Suggested-s.Arrived, "the place will run out, and no other can spare this"
	if s.Arrived > 0 {
		p.Because = "only a part of what was proposed has come"
	}
	for _, e := range s.Earmarks {
		transfer := p
		transfer.Kind, transfer.From, transfer.Quantity = event.ProposalTransfer, operators.SplitRowKey(e.Place)[0], e.Units
		transfer.Because = "the place will run out, and " + transfer.From + " can spare this"
		visit(transfer, e.Place)
		p.Quantity -= e.Units
	}
	if p.Quantity > 0 {
		visit(p, "")
	}
}

// addItem lists a demand that was reported, while it exceeds the store's supply.
func (d *Demand) addItem(r operators.Reader, to proposalListing, p ProposalItem, supply int64) {
	if p.Quantity = d.sumDays(r.LogTime()).sumSignals(); d.Suggested && p.Quantity > supply {
		p.Because = "customers in the store's catchment have wanted more than it has"
		p.addTo(to, state.Time(d.Days[len(d.Days)-1].Day)*state.Day, "")
		to.ReadAgain((r.LogTime()/state.Day + 1) * state.Day)
	}
}

// readStore returns the store whose key a call of [Catchment] has.
func readStore(r operators.Reader) string {
	_, store, _ := strings.Cut(r.Key(), "/")
	return store
}

// Lists implements [operators.Lister].
func (o *Catchment) Lists() []operators.List {
	return describeProposals(func(r operators.Reader, to operators.Listing) {
		o.searches.Each(r, "", func(_ string, d *Demand) {
			if d.Query != "" {
				d.addItem(r, proposalListing{to, r, &o.Worklists, nil},
					ProposalItem{Kind: event.AssortmentAdd, Location: readStore(r), Query: d.Query}, 0)
			}
		})
	})
}

// Lists implements [operators.Lister].
func (o *Campaigns) Lists() []operators.List {
	return []operators.List{{
		Name: "campaigns", Help: "Campaigns with a future end date, and all coupon campaigns",
		ByID: true, NewItem: o.Campaigns.Table.New,
		Filters: []operators.Filter{{Name: "brand", Help: "any of the campaign's brands"},
			{Name: "owner", Help: "brand of a single-brand campaign"}},
		Read: func(r operators.Reader, to operators.Listing) {
			_, name, _ := strings.Cut(r.Key(), "/")
			if k := cmp.Or(o.Coupons.Campaigns.Get(r, name), o.Campaigns.Get(r, r.Key())); k != nil {
				version, _ := o.versions.Get(r, "")
				to.Add(name, version.Time)
				for _, brand := range k.Brands {
					to.Tag("brand", brand)
				}
				to.Tag("owner", k.Owner())
				to.Show(k)
			}
		},
	}}
}
