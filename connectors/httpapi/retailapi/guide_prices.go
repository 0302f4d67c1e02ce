package retailapi

import (
	"context"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// GuidePrice is what an item costs in the store.
type GuidePrice struct {
	Amount   string `json:"amount" doc:"a decimal number, such as 39.9"`
	Currency string `json:"currency" doc:"an ISO 4217 code"`
	IsLowest bool   `json:"from,omitempty" doc:"true if the item is a style, and some of its variants cost more"`
}

// addPrices reads stale, like the rest of a card's items.
func (a *guideAPI) addPrices(ctx context.Context, card *GuideCard, list *action.Shortlist) error {
	question := &reference.PricesQuestion{Location: list.Location, Now: state.TimeOf(time.Now())}
	for _, x := range card.Interests {
		question.SKUs = append(question.SKUs, list.FindVariants(x.SKU).SKUs...)
	}
	for _, x := range card.Suggestions {
		question.SKUs = append(question.SKUs, x.SKU)
	}
	if len(question.SKUs) == 0 || !a.Stages.HasLevel(feature.StoreQueries) {
		return nil
	}
	answer, _, err := backend.Query[reference.PricesAnswer](ctx, a.Stages, referenceStage, "prices", "products",
		question, connectors.Stale)
	if err != nil {
		return err
	}
	for i, x := range card.Interests {
		card.Interests[i].Price = findLowestPrice(answer.Prices, list.FindVariants(x.SKU).SKUs)
	}
	for i, x := range card.Suggestions {
		card.Suggestions[i].Price = findLowestPrice(answer.Prices, []string{x.SKU})
	}
	return nil
}

// findLowestPrice returns nil if none of the SKUs has a price, or if their currencies differ.
func findLowestPrice(prices []reference.StorePrice, skus []string) *GuidePrice {
	var amounts []state.Decimal
	currency := ""
	for _, p := range prices {
		if !slices.Contains(skus, p.SKU) {
			continue
		}
		if currency != "" && p.Currency != currency {
			return nil
		}
		amounts, currency = append(amounts, p.Price), p.Currency
	}
	if len(amounts) == 0 {
		return nil
	}
	lowest := slices.Min(amounts)
	return &GuidePrice{Amount: lowest.String(), Currency: currency, IsLowest: slices.Max(amounts) > lowest}
}
