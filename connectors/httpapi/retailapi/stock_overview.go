package retailapi

import (
	"cmp"
	"context"
	"slices"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/inventory"
)

func (a *stockAPI) addOverviewRoute(r *route.Router, rule access.Rule) {
	route.Add(r, route.Route{Pattern: "GET /v1/stock/{sku}/overview", Rule: rule,
		ID: "get-stock-overview", Summary: "Get an SKU's stock totals and a page of its stock pools, " +
			"the highest available-to-promise quantity first",
		Response: r.Schemas.RegisterSchema("StockOverview", r.Schemas.DescribeOutput(new(StockOverview)))}, a.getOverview)
}

type stockOverviewInput struct {
	route.ReadInput
	SKU      string `path:"sku"`
	Location string `query:"location" doc:"limit the lists to this location; the totals still cover all locations"`
	Offset   int    `query:"offset" minimum:"0" doc:"number of stock pools to skip"`
	Limit    int    `query:"limit" minimum:"1" maximum:"1000" default:"25" doc:"maximum number of items in each list"`
}

// StockOverview is as much of an SKU's stock as a person reads at once.
type StockOverview struct {
	SKU       string `v:"sku"`
	OnHand    int64  `v:"on_hand"`
	Reserved  int64  `v:"reserved"` // the reserved units
	ATP       int64  `v:"atp"`
	InTransit int64  `v:"in_transit"`

	Places     []inventory.StockPlace `v:"places"`      // the stock in each listed pool
	PlaceCount int64                  `v:"place_count"` // the number of pools on all pages

	Inbound        []event.Inbound   `v:"inbound"`      // the earliest first, and then the other goods in transit without a time
	HasMoreInbound bool              `v:"more_inbound"` // whether some expected supply is not listed
	Unmet          []inventory.Unmet `v:"unmet"`        // the latest day first
	HasMoreUnmet   bool              `v:"more_unmet"`   // whether some unmet demand is not listed
}

func (a *stockAPI) getOverview(ctx context.Context, in *stockOverviewInput) (*route.RawResponse, error) {
	whole, index, err := a.readStock(ctx, &stockInput{ReadInput: in.ReadInput, SKU: in.SKU})
	if err != nil {
		return nil, err
	}
	// That comes before narrowing, which makes another store's supplier order look like a transfer.
	undated := listUndatedTransfers(whole)
	stock := viewOf(ctx).narrowStock(whole)

	overview := &StockOverview{SKU: stock.SKU}
	for i := range stock.Places {
		p := &stock.Places[i]
		overview.OnHand += p.OnHand
		overview.Reserved += p.Reserved
		overview.ATP += p.ATP
		overview.InTransit += p.InTransit
	}
	isWanted := func(location string) bool { return in.Location == "" || location == in.Location }

	places := selectItems(stock.Places, func(p *inventory.StockPlace) bool { return isWanted(p.Location) })
	slices.SortStableFunc(places, func(x, y inventory.StockPlace) int {
		return cmp.Or(cmp.Compare(y.ATP, x.ATP), cmp.Compare(y.OnHand, x.OnHand))
	})
	overview.Places = keepFirst(places[min(in.Offset, len(places)):], in.Limit)
	overview.PlaceCount = int64(len(places))

	inbound := selectItems(slices.Concat(stock.Inbound, undated), func(d *event.Inbound) bool { return isWanted(d.Location) })
	overview.Inbound = keepFirst(inbound, in.Limit)
	overview.HasMoreInbound = len(inbound) > in.Limit || len(stock.Inbound) == inventory.MaxInbound

	unmet := selectItems(stock.Unmet, func(u *inventory.Unmet) bool { return isWanted(u.Location) })
	overview.Unmet = keepFirst(unmet, in.Limit)
	overview.HasMoreUnmet = len(unmet) > in.Limit || stock.HasMoreUnmet
	return route.EncodeAnswer("stock "+stock.SKU, overview, index, nil)
}

// listUndatedTransfers returns what is in transit to each place beyond the transfers that the answer lists with a time.
func listUndatedTransfers(stock *inventory.StockAnswer) (undated []event.Inbound) {
	dated := map[hold.Place]int64{}
	for _, d := range stock.Inbound {
		if d.SupplierOrder == "" {
			dated[hold.Place{Location: d.Location, Pool: d.Pool}] += d.Quantity
		}
	}
	for i := range stock.Places {
		p := &stock.Places[i]
		if rest := p.InTransit - dated[hold.Place{Location: p.Location, Pool: p.Pool}]; rest > 0 {
			undated = append(undated, event.Inbound{Location: p.Location, Pool: p.Pool, Quantity: rest})
		}
	}
	return undated
}
