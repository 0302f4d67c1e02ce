package inventory

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// States of a transfer in a list.
const (
	transferInTransit   = "in_transit"
	transferReceived    = "received"
	transferUnannounced = "unannounced" // received, and never sent
)

// Lists implements [operators.Lister].
func (o *Operator) Lists() []operators.List {
	sku := operators.Filter{Name: tenant.FilterSKU, Help: "product SKU"}
	return []operators.List{{
		Name: "stock", Help: "Stock per SKU, summed over all or the specified locations", ByID: true, Read: o.addStockItem,
		NewItem: func() state.Visitable { return new(StockItem) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "location that stocks or has stocked the SKU"}},
	}, {
		Name: "receipts", Help: "Goods receipts with a document number from the last 31 days", Read: o.addReceiptItems,
		NewItem: func() state.Visitable { return new(ReceiptItem) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "receiving location"}, sku},
	}, {
		Name: "transfers", Help: "Transfers between locations, with one item for each SKU", Read: o.addTransferItems,
		NewItem: func() state.Visitable { return new(TransferItem) },
		Filters: []operators.Filter{{Name: "state", Help: "transfer state",
			Values: []string{transferInTransit, transferReceived, transferUnannounced}},
			{Name: operators.FilterLocation, Help: "sending or receiving location"}, sku},
	}}
}

// StockItem is the stock of an SKU in a list.
type StockItem struct {
	SKU       string     `v:"sku"`
	Locations int64      `v:"locations"` // in the sums
	OnHand    int64      `v:"on_hand"`
	Reserved  int64      `v:"reserved"`
	Withheld  int64      `v:"withheld"`
	InTransit int64      `v:"in_transit"`
	ATP       int64      `v:"atp"`
	Decimals  int64      `v:"decimals"` // of the quantities
	Changed   state.Time `v:"changed"`  // event time of the last movement or count
}

func (o *Operator) addStockItem(r operators.Reader, to operators.Listing) {
	var shelves []*Shelf
	var changed state.Time
	o.shelves.Scan(r, "", func(_ string, s *Shelf) bool {
		if to.Selects(operators.FilterLocation, s.Location) {
			shelves, changed = append(shelves, s), max(changed, s.Moved, s.Counted)
		}
		return true
	})
	if len(shelves) == 0 {
		return
	}
	item := &StockItem{SKU: r.Key(), Changed: changed}
	to.Add(item.SKU, changed)
	tenant.TagSKU(to, item.SKU)
	for i, s := range shelves {
		if i == 0 || s.Location != shelves[i-1].Location {
			to.Tag(operators.FilterLocation, s.Location)
			item.Locations++
		}
	}
	if !to.IsWanted() {
		return
	}
	rules := o.loadRules(r)
	for _, s := range shelves {
		item.OnHand, item.Reserved, item.Withheld = item.OnHand+s.OnHand, item.Reserved+s.Marks.Reserved, item.Withheld+s.Withheld
		item.InTransit += s.InTransit
		if o.Deletions.Get(r, s.Location) == nil {
			item.ATP += rules.atp(s)
		}
	}
	item.Decimals = o.readDecimals(r)
	to.Show(item)
}

func (o *Operator) readDecimals(r operators.Reader) int64 {
	if p := o.Products.Get(r, r.Key()); p != nil {
		return p.Decimals
	}
	return 0
}

// ReceiptItem is a stock.received in a list.
type ReceiptItem struct {
	Document string     `v:"document"`
	Time     state.Time `v:"time"`
	Location string     `v:"location"`
	Pool     string     `v:"pool"` // as the event named it
	SKU      string     `v:"sku"`
	Quantity int64      `v:"quantity"` // 0 if it was booked below feature level 6
	Decimals int64      `v:"decimals"`
}

func (o *Operator) addReceiptItems(r operators.Reader, to operators.Listing) {
	prefix := operators.RowKey(kindReceived)
	o.documents.Each(r, prefix, func(row string, d *Document) {
		names := operators.SplitRowKey(row[len(prefix):]) // document, location, pool
		to.Add(row[len(prefix):], d.Time)
		to.Tag(operators.FilterLocation, names[1])
		tenant.TagSKU(to, r.Key())
		if to.IsWanted() {
			to.Show(&ReceiptItem{Document: names[0], Time: d.Time, Location: names[1], Pool: names[2], SKU: r.Key(), Quantity: d.Quantity, Decimals: o.readDecimals(r)})
		}
	})
}

// TransferItem is one SKU of a transfer in a list.
type TransferItem struct {
	Document string     `v:"document"`
	Time     state.Time `v:"time"` // of its first event; not known of one that began below feature level 6
	State    string     `v:"state"`
	SKU      string     `v:"sku"`
	From     string     `v:"from"` // of its first consignment
	To       string     `v:"to"`
	Sent     int64      `v:"sent"`
	Received int64      `v:"received"`
	Decimals int64      `v:"decimals"`
	Arrives  state.Time `v:"arrives"`
}

func (o *Operator) addTransferItems(r operators.Reader, to operators.Listing) {
	o.transfers.Each(r, "", func(document string, t *Transfer) {
		status := transferReceived
		if !t.Known {
			status = transferUnannounced
		} else if t.Coming() > 0 {
			status = transferInTransit
		}
		to.Add(document, cmp.Or(t.Began, t.Arrives))
		to.Tag("state", status)
		to.Tag(operators.FilterLocation, t.From)
		to.Tag(operators.FilterLocation, t.Location)
		tenant.TagSKU(to, r.Key())
		if to.IsWanted() {
			to.Show(&TransferItem{Document: document, Time: t.Began, State: status, SKU: r.Key(), From: t.From, To: t.Location,
				Sent: t.Sent, Received: t.Received, Decimals: o.readDecimals(r), Arrives: t.Arrives})
		}
	})
}
