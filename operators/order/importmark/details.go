package importmark

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
)

// Details are what an imported event has said. The numbers are short hashes, and 0 if it has said nothing of the kind.
type Details struct {
	SKUs   uint64 `v:"skus"`
	Goods  uint64 `v:"goods"`  // the SKUs with their quantities
	Prices uint64 `v:"prices"` // the goods with their prices
	Booked uint64 `v:"booked"` // of a document that lacks prices: Prices, with its order's in their place

	Currency string `v:"currency"`
	Channel  uint64 `v:"channel"`
	Location uint64 `v:"location"`
	Pool     uint64 `v:"pool"`
	Staff    uint64 `v:"staff"`
	Reason   uint64 `v:"reason"`
	Delivery uint64 `v:"delivery"` // see [hashDelivery]
	Shippers uint64 `v:"shippers"` // of an open order: from where its units have left
	Day      uint64 `v:"day"`      // of a return: that of its receipt
	IsOpen   bool   `v:"open"`     // they are from a file of open orders

	Buyer            []HashedIdentifier `v:"buyer"`
	Destination      uint64             `v:"destination"`
	IsBuyerForgotten bool               `v:"buyer_forgotten"` // with the destination
}

// HashedIdentifier stands for one identifier of a buyer.
type HashedIdentifier struct {
	Type  uint64 `v:"type"`
	Value uint64 `v:"value"` // hashed with the mark's key, so that two marks don't show that they are of one person
}

// describeLines begins the details of an event. Neither the sequence of its lines nor their numbers count.
func describeLines(lines []event.Line) *Details {
	var skus, goods uint64
	for _, l := range lines {
		skus += event.HashContent(nil, l.SKU)
		goods += event.HashContent([]int64{l.Quantity, l.Decimals}, l.SKU)
	}
	return &Details{SKUs: shortenHash(skus), Goods: shortenHash(goods)}
}

// shortenHash keeps 32 bits, since a hash is only ever compared with the same one of a repeat.
func shortenHash(hash uint64) uint64 {
	if hash == 0 {
		return 0
	}
	return max(1, hash>>32)
}

func hashText(text string) uint64 {
	if text == "" {
		return 0
	}
	return shortenHash(event.HashContent(nil, text))
}

func hashBuyer(key string, buyer []event.Identifier) (hashes []HashedIdentifier) {
	for _, id := range buyer {
		h := HashedIdentifier{Type: hashText(id.Type), Value: shortenHash(event.HashContent(nil, key, id.Value))}
		if !slices.Contains(hashes, h) {
			hashes = append(hashes, h)
		}
	}
	return hashes
}

// describeSold is [describeLines] for an order or a receipt, whose lines always have prices.
func describeSold(lines []event.Line) *Details {
	d := describeLines(lines)
	d.Prices = shortenHash(terms.HashLines(lines))
	return d
}
