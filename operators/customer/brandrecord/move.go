package brandrecord

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
)

// Handed is a record with all its rows, or else only a purchase.
type Handed struct {
	Record   Record               `v:"record"`
	Timeline Timeline             `v:"timeline"`
	Goods    *profile.PackedGoods `v:"goods"`
	Purchase *Purchase            `v:"purchase"`
}

// Bounds of the records that are taken at once. They fit into a message, and into a step of a large home.
const (
	batchRecords = 32
	batchBytes   = 256 << 10
)

// TakeRecords deletes and returns some of an identifier's purchases or, after those, of its records. It returns nil once it has none.
func (k *Keeper) TakeRecords(key string) (batch []Handed) {
	c, size := k.Home.Context(), 0
	if k.CountRecords(c) == 0 {
		return nil
	}
	if purchases := k.takePurchases(key); purchases != nil {
		return purchases
	}
	for _, row := range k.timelines.FirstKeys(c, operators.RowKey(key), batchRecords) {
		if size >= batchBytes {
			break
		}
		h := k.takeRecord(key, row)
		batch, size = append(batch, h), size+h.countBytes()
	}
	return batch
}

func (k *Keeper) takePurchases(key string) (batch []Handed) {
	c, size := k.Home.Context(), 0
	for _, row := range k.purchases.FirstKeys(c, operators.RowKey(key), batchRecords) {
		if size >= batchBytes {
			break
		}
		p := k.purchases.Stored(c, row)
		k.purchases.Delete(c, row)
		batch, size = append(batch, Handed{Purchase: p}), size+p.countBytes()
	}
	return batch
}

func (k *Keeper) takeRecord(key, row string) Handed {
	c := k.Home.Context()
	h := Handed{Timeline: *k.timelines.Stored(c, row), Goods: k.goods.Stored(c, row)}
	brand := h.Timeline.Brand
	h.Record = *k.records.Stored(c, recordRow(brand, key))
	k.records.Delete(c, recordRow(brand, key))
	k.timelines.Delete(c, row)
	k.goods.Delete(c, row)
	if k.records.FirstKeys(c, operators.RowKey(brand), 1) == nil { // it would keep the home's key past an erasure
		k.ReviewTimer.Clear(c, brand)
	}
	return h
}

// countBytes estimates the size of the long parts.
func (h *Handed) countBytes() int {
	n := h.Record.History.MostBytes() + len(h.Timeline.Facts) + countConsentBytes(h.Record.Consents)
	if h.Goods != nil {
		n += len(h.Goods.Goods)
	}
	return n
}

// StoreRecords stores what TakeRecords has returned. [Keeper.ReviewAll] must follow once their identifier has arrived.
func (k *Keeper) StoreRecords(batch []Handed) {
	c := k.Home.Context()
	for _, h := range batch {
		if p := h.Purchase; p != nil {
			k.purchases.Put(c, purchaseRow(p.Identifier, p.Name), p)
			continue
		}
		row := detailRow(h.Record.Identifier, h.Record.Brand)
		k.records.Set(c, recordRow(h.Record.Brand, h.Record.Identifier), h.Record)
		k.timelines.Set(c, row, h.Timeline)
		if h.Goods != nil {
			k.goods.Put(c, row, h.Goods)
		}
	}
}

// DeleteRecords deletes some of an identifier's records, and takes them out of the counts and the directory. It reports
// whether there were any. [Keeper.ReviewAll] must follow.
func (k *Keeper) DeleteRecords(key string) (deleted bool) {
	return k.dropRecords(key, func(x *Record) { k.sendEntry(x, "") })
}

// ExpireRecords is [Keeper.DeleteRecords] for a whole customer who has expired. It leaves no marker in the directory.
func (k *Keeper) ExpireRecords(key string) (deleted bool) { return k.dropRecords(key, k.sendExpiry) }

func (k *Keeper) dropRecords(key string, unlist func(*Record)) (deleted bool) {
	batch := k.TakeRecords(key)
	for i := range batch {
		if batch[i].Purchase != nil {
			continue
		}
		x := &batch[i].Record
		if x.Standing != nil {
			k.countLeaving(x.Standing)
		}
		unlist(x)
	}
	return batch != nil
}
