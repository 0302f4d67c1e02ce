package proposal

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// StockFigures are the stock and the sales rate that an SKU's last review found. Quantities are in thousandths if the
// proposal has 3 decimals.
type StockFigures struct {
	Available int64 `v:"available"`  // the units that can be promised
	InTransit int64 `v:"in_transit"` // the inbound units in transit
	// The average units sold per day with stock; see docs/reference/features/worklists.md#export.
	SoldPerDay state.Decimal `v:"sold_per_day"`
	Reviewed   state.Time    `v:"reviewed"` // the time of the review
}

func (s *StockFigures) countSupply() int64 { return s.Available + s.InTransit }

// addFigures adds the figures of another place.
func (s *StockFigures) addFigures(more *StockFigures) {
	s.Available += more.Available
	s.InTransit += more.InTransit
	s.SoldPerDay = min(s.SoldPerDay+more.SoldPerDay, maxResult)
}

// measureStock takes a copy of a row. A row is not written while nothing sells, so that time is counted here.
// The rate is the plain average, because a review's forecast is not stored.
func measureStock(row Place, reviewed, window state.Time) *StockFigures {
	if row.At < reviewed {
		row.countSales(0, reviewed, window)
	}
	pace := row.currentPace()
	span := max(pace.Span, min(state.Day, window)) // a first busy hour is not multiplied by 24
	return &StockFigures{Available: row.Stock.Free, InTransit: row.Stock.InTransit,
		SoldPerDay: mulDiv(pace.Units, state.Day, span), Reviewed: reviewed}
}

// itemFigures completes the items of one SKU. Only items that are on the page need it, not the list's index.
type itemFigures struct {
	o        *Operator
	r        operators.Reader
	reviewed state.Time
	few      []Place
}

// completeItem adds what a planner needs to carry out the proposal.
func (f *itemFigures) completeItem(p *ProposalItem) {
	switch p.Kind {
	case event.ProposalPriceUp, event.ProposalPriceDown:
		p.Stock = f.sumPlaces("", func(at *Place) bool { return at.Campaign == p.Campaign })
		f.completePrice(p)
	case event.AssortmentAdd, event.AssortmentDeepen:
		p.Stock = f.sumPlaces(operators.RowKey(p.Location), func(at *Place) bool { return at.Stock.Location == p.Location })
		p.TaskQuantity = p.Quantity - p.Stock.countSupply()
	case event.ProposalTransfer:
		p.Stock, p.FromStock = f.measurePlace(p.Location, p.Pool), f.measurePlace(p.From, p.FromPool)
	default:
		p.Stock = f.measurePlace(p.Location, p.Pool)
	}
}

// measurePlace returns nil for a place that no review has seen.
func (f *itemFigures) measurePlace(location, pool string) *StockFigures {
	row := f.o.places.Stored(f.r, operators.RowKey(location, pool))
	if i := indexPlace(f.few, &event.StockPosition{Location: location, Pool: pool}); i >= 0 {
		row = &f.few[i]
	}
	if row == nil {
		return nil
	}
	return measureStock(*row, f.reviewed, readPolicy(f.r, f.o.Policies).PaceWindow)
}

// sumPlaces adds up the places that count. Their row keys must have the prefix.
func (f *itemFigures) sumPlaces(prefix string, counts func(*Place) bool) *StockFigures {
	sum, window := &StockFigures{Reviewed: f.reviewed}, readPolicy(f.r, f.o.Policies).PaceWindow
	addPlace := func(_ string, at *Place) {
		if counts(at) {
			sum.addFigures(measureStock(*at, f.reviewed, window))
		}
	}
	for i := range f.few {
		addPlace("", &f.few[i])
	}
	f.o.places.Each(f.r, prefix, addPlace)
	return sum
}

// completePrice finds the channels that charge the price. It also prices a proposal that is on no worklist.
func (f *itemFigures) completePrice(p *ProposalItem) {
	now := f.r.LogTime()
	prices := f.o.readPrices(f.r, now, func(state.Time) {})
	if p.State == "" {
		product := f.o.readProduct(f.r)
		base := event.ChannelPrice{Price: product.Price, Currency: product.Currency}
		step := readPolicy(f.r, f.o.Policies).PriceStep
		sorted := f.o.sortByWorth(f.r, slices.Clone(prices), now)
		if p.Kind == event.ProposalPriceDown {
			step = -step
			slices.Reverse(sorted)
		}
		if len(sorted) > 0 {
			base = sorted[0]
		}
		p.Price, p.Currency, p.Suggested = base.Price, base.Currency, mulDiv(base.Price, state.One+step, state.One)
	}
	for _, price := range prices {
		if price.Channel != "" && price.Price == p.Price && price.Currency == p.Currency {
			p.Channels = append(p.Channels, price.Channel)
		}
	}
}
