package retailapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
)

var referenceEntries = []accessEntry{
	entryFor(func(e *event.Product) eventAccess {
		return eventAccess{brand: func(s sending) error { return s.sender.AdoptProduct(s.ctx, e) }}
	}),
	entryFor(func(e *event.Price) eventAccess { return eventAccess{brand: adoptSKU(&e.SKU)} }),
	fixedEntry(eventAccess{}, &event.Location{}, &event.District{}, &event.Neighbours{}, &event.DeliveryService{},
		&event.ExchangeRate{}),
	fixedEntry(recordAccess{}, &event.ExchangeRateMissing{}, &event.MasterDataAlert{}),
	fixedEntry(answerAccess{}, &event.Location{}, &event.Product{}),
}

var stockEntries = []accessEntry{
	entryFor(func(e *event.StockCounted) eventAccess { return stockEventAt(e.Location, &e.SKU) }),
	entryFor(func(e *event.StockOrdered) eventAccess { return stockEventAt(e.Location, &e.SKU) }),
	entryFor(func(e *event.StockAdjusted) eventAccess { return stockEventAt(e.Location, &e.SKU) }),
	entryFor(func(e *event.StockWithheld) eventAccess { return stockEventAt(e.Location, &e.SKU) }),
	entryFor(func(e *event.StockReleased) eventAccess { return stockEventAt(e.Location, &e.SKU) }),
	entryFor(func(e *event.StockReceived) eventAccess {
		return eventAccess{
			brand:    adoptSKU(&e.SKU),
			location: e.Location,
			check:    func(s sending) error { return s.checkArrival(s.ctx, e) },
		}
	}),
	entryFor(func(e *event.StockTransferred) eventAccess {
		return eventAccess{
			brand:    adoptSKU(&e.SKU),
			location: e.Location,
			check:    func(s sending) error { return s.checkDispatch(s.ctx, e) },
		}
	}),
	fixedEntry(eventAccess{rule: access.OperatorsOnly}, &event.StockValued{}),
	fixedEntry(eventAccess{}, &event.TransactionEnded{}),
	entryFor(func(r *event.StockLevel) recordAccess {
		return recordAccess{owners: []string{r.Location}, forBrands: tenancy.DescribeStockRecord(r, r.SKU)}
	}),
	entryFor(func(r *event.StockMoved) recordAccess {
		return recordAccess{owners: []string{r.Location}, forBrands: tenancy.DescribeStockRecord(r, r.SKU)}
	}),
	fixedEntry(recordAccess{}, &event.AvailabilityChanged{}, &operators.Tombstone{}),
	fixedEntry(answerAccess{}, &inventory.BidPricesAnswer{}, &inventory.StockItem{}, &inventory.ReceiptItem{},
		&inventory.TransferItem{}),
}

func stockEventAt(location string, sku *string) eventAccess {
	return eventAccess{brand: adoptSKU(sku), location: location}
}

// adoptSKU leaves a stock document's number as it is. The number is unique only within its SKU, which is the brand's.
func adoptSKU(sku *string) checkStep {
	return func(s sending) error { return s.sender.ResolveSKUs(s.ctx, sku) }
}
