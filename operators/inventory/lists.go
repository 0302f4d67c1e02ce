package inventory

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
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
	Reserved  int64      `v:"reserved"` // the reserved units
	Withheld  int64      `v:"withheld"`
	InTransit int64      `v:"in_transit"`
	ATP       int64      `v:"atp"`
	Decimals  int64      `v:"decimals"` // the quantities' decimal places
	Changed   state.Time `v:"changed"`  // event time of the last movement or count
}

// The list index needs only the locations of an SKU and the time of its last change. The simple way is to read all its
// shelves whenever one changes, but a chain has thousands. So the accounts of an SKU with many shelves have a summary:
//
//   - While ListEdition stays the same, no shelf is added, and no shelf's time goes back.
//   - ListChanged is the latest time that any shelf was given in this edition.
//
// The index reads the shelves once for each edition. The summary therefore need not cover older changes, and can begin
// at any moment. Once begun it goes on, even if the shelves become one row.

// changedAt returns the event time of the last movement or count.
func (s *Shelf) changedAt() state.Time { return max(s.Moved, s.Counted) }

// beginSummary stores the first edition. The call's other changes of the accounts must be made already.
func (ix *indexer) beginSummary() {
	if ix.c.Level() >= feature.ShelfSummaries {
		ix.accounts.ListEdition = 1
		ix.o.accounts.Set(ix.c, "", ix.accounts)
	}
}

// summarizeShelves changes nothing for a call that only reserves, which therefore does not store the accounts.
func (a *Accounts) summarizeShelves(shelves []*shelf) {
	for _, sh := range shelves {
		now, before := sh.row.changedAt(), sh.before.changedAt()
		switch {
		case sh.stored == nil || now < before:
			a.ListEdition, a.ListChanged = a.ListEdition+1, 0
		case now > before:
			a.ListChanged = max(a.ListChanged, now)
		}
	}
}

func (o *Operator) addStockItem(r operators.Reader, to operators.Listing) {
	if o.shelves.listFew(r) == nil {
		accounts, _ := o.accounts.Get(r, "")
		if operators.KeepItems(to, accounts.ListEdition, accounts.ListChanged) {
			return
		}
	}
	var shelves []*Shelf
	var changed state.Time
	o.shelves.Scan(r, "", func(_ string, s *Shelf) bool {
		if to.Selects(operators.FilterLocation, s.Location) {
			shelves, changed = append(shelves, s), max(changed, s.changedAt())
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
	Document string     `v:"document"` // the delivery's number
	Time     state.Time `v:"time"`     // when the goods were received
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
	Document string     `v:"document"` // the transfer's number
	Time     state.Time `v:"time"`     // the time of the first event; unknown if the transfer began below feature level 6
	State    string     `v:"state"`    // how far the transfer has progressed
	SKU      string     `v:"sku"`
	From     string     `v:"from"`     // the sender of the first consignment
	To       string     `v:"to"`       // the receiving location
	Sent     int64      `v:"sent"`     // the units that were sent
	Received int64      `v:"received"` // the units that were received
	Decimals int64      `v:"decimals"`
	Arrives  state.Time `v:"arrives"` // when the units are expected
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
