package capture_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/testing/shopdb"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// These tests are of a table whose mapping names no transactions.

func newStockTable(t *testing.T, more string) *cluster {
	return newCluster(t, 1, start, "{topic: erp.public.stock, mapping: {format: debezium, type: stock.counted, fields: {sku: $.sku, location: $.site, quantity: $.units}"+more+"}}")
}

func TestLastChangeOfRowWins(t *testing.T) {
	row := func(op string, id, units, lsn int, committed, written state.Time) change {
		ch := countCaps(op, id, "north", units, lsn, 0)
		ch.committed, ch.written = committed*state.Second, written*state.Second
		return ch
	}
	const place = `{"sku": "cap", "site": "north"}`
	keyed := func(ch change) change {
		ch.key = place
		return ch
	}
	tombstone := change{table: "stock", key: place}
	const days45 = -45 * 86400
	for name, test := range map[string]struct {
		changes []change
		want    int64
	}{
		"a snapshot is stamped later than the next change": {[]change{row("r", 1, 50, 0, 0, 0), row("u", 1, 3, 7, -30, 0)}, 3},
		"old rows":               {[]change{row("c", 1, 50, 1, days45, days45), row("u", 1, 3, 2, days45+1, days45+1)}, 3},
		"a change is sent again": {[]change{row("u", 1, 50, 1, 0, 0), row("u", 1, 3, 2, 0, 0), row("u", 1, 50, 1, 0, 0)}, 3},
		"the new key comes before the old one's end":      {[]change{row("c", 2, 3, 9, 0, 0), row("u", 1, 50, 7, 0, 0), row("d", 1, 50, 8, 0, 0)}, 3},
		"the new key comes before the old one's snapshot": {[]change{row("c", 2, 3, 9, -9, -1), row("r", 1, 50, 0, -2, -2), row("d", 1, 50, 8, -9, -1)}, 3},
		"the new row is inserted before the old one goes": {[]change{row("c", 1, 50, 1, 0, 0), row("d", 1, 50, 9, 0, 0), row("c", 2, 3, 8, 0, 0)}, 3},
		"the same, and the old one is not known":          {[]change{row("d", 1, 50, 9, 0, 0), row("c", 2, 3, 8, -1, -1)}, 3},
		"the same, minutes apart":                         {[]change{row("r", 1, 50, 0, -900, -900), row("d", 1, 50, 9, 0, 0), row("c", 2, 3, 8, -300, -300)}, 3},
		"a transaction was open during the snapshot":      {[]change{row("r", 1, 50, 10, 0, -1), row("c", 2, 3, 9, 0, 0), row("d", 1, 50, 8, 0, 0)}, 3},
		"the old key's snapshot is written with the new":  {[]change{row("c", 2, 3, 9, 0, 0), row("r", 1, 50, 0, 0, 0), row("d", 1, 50, 8, 0, 0)}, 3},
		"the old key's snapshot has a later position":     {[]change{row("c", 2, 3, 9, 0, 0), row("r", 1, 50, 10, 0, -1), row("d", 1, 50, 8, 0, 0)}, 3},
		"the old key is sent after a long restart":        {[]change{row("c", 2, 3, 9, -300, -300), row("u", 1, 50, 7, -301, 0), row("d", 1, 50, 8, -300, 0)}, 3},
		"the same, and it is read first":                  {[]change{row("u", 1, 50, 7, -300, 0), row("d", 1, 50, 8, -300, 0), row("c", 2, 3, 9, -300, -300)}, 3},
		"the database was restored":                       {[]change{row("c", 1, 50, 900, -600, -600), row("c", 2, 3, 5, 0, 0)}, 3},
		"only the tombstone is left":                      {[]change{keyed(row("c", 1, 50, 1, -9, -9)), tombstone}, 0},
		"a row is inserted behind its tombstone":          {[]change{keyed(row("d", 1, 50, 1, -9, 0)), tombstone, keyed(row("c", 1, 3, 2, -9, 0))}, 3},
		"a reload is sent again":                          {slices.Repeat([]change{keyed(row("d", 1, 50, 1, -9, 0)), tombstone, keyed(row("c", 1, 3, 2, -9, 0))}, 2), 3},
		"a deletion is sent again without its tombstone":  {[]change{keyed(row("d", 1, 50, 1, -9, -9)), keyed(row("d", 1, 50, 1, -9, -8)), keyed(row("c", 1, 3, 2, -7, -7)), tombstone}, 0},
		"a tombstone's key does not name the place":       {[]change{row("c", 1, 3, 1, 0, 0), {table: "stock", key: `{"id": 1}`}}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			c := newStockTable(t, "")
			for _, ch := range test.changes {
				c.sendChange(ch)
			}
			c.expectStock("cap", "north", test.want)
			c.expectOutcomes("")
		})
	}
}

// A count that repeats its document is a duplicate, but not if it replaces a row whose deletion empties the shelf.
func TestReloadedRowMayRepeatItsDocument(t *testing.T) {
	const stock = "{topic: erp.public.stock, mapping: {format: debezium, type: stock.counted, fields: {sku: $.sku, location: $.site, quantity: $.units, document: $.site}"
	const transactions = ", transactions: " + shopdb.TransactionTopic + "}}\n---\n{topic: " + shopdb.TransactionTopic + ", mapping: {format: debezium, tables: [public.stock]"
	row := func(op string, id, lsn int) change { return countCaps(op, id, "north", 5, lsn, 7) }
	for name, reload := range map[string][]change{
		"same key":                   {row("d", 1, 2), row("c", 1, 3)},
		"the insert is not marked":   {row("d", 1, 2), row("u", 1, 3)},
		"the new key comes first":    {row("c", 2, 3), row("d", 1, 2)},
		"the new row is updated too": {row("d", 1, 2), row("c", 2, 3), row("u", 2, 4)},
	} {
		for mode, more := range map[string]string{"grace": "", "transactions": transactions} {
			t.Run(name+"/"+mode, func(t *testing.T) {
				c := newCluster(t, 1, start, stock+more+"}}")
				c.sendChange(countCaps("c", 1, "north", 5, 1, 6))
				c.endTransaction(6, 1)
				for _, ch := range reload {
					c.sendChange(ch)
				}
				c.endTransaction(7, len(reload))
				c.expectStock("cap", "north", 5)
				c.expectOutcomes("")
			})
		}
	}
}

func TestRowMayReturnToEarlierDocument(t *testing.T) {
	c := newCluster(t, 1, start, "{topic: erp.public.stock, mapping: {format: debezium, type: stock.counted, fields: {sku: $.sku, location: $.site, quantity: $.units, document: $.units}}}")
	for range 2 { // without positions, nothing shows that they are sent again
		c.sendChange(countCaps("c", 1, "north", 50, 0, 0))
		c.sendChange(countCaps("u", 1, "north", 3, 0, 0))
	}
	c.expectStock("cap", "north", 3)

	_, err := c.Tell("stock.counted", &event.StockCounted{SKU: "cap", Location: "north", Quantity: 4}, operatortest.Envelope{})
	c.must(err)
	c.passTime(state.Second)
	c.sendChange(countCaps("u", 1, "north", 3, 0, 0)) // an unchanged row does not undo somebody's count
	c.expectStock("cap", "north", 4)
}

func TestReloadIsSentAgainToNewTopic(t *testing.T) {
	const place = `{"sku": "cap", "site": "north"}`
	deletion, insert := countCaps("d", 1, "north", 50, 1, 0), countCaps("c", 1, "north", 3, 2, 0)
	deletion.key, insert.key = place, place
	c := newStockTable(t, "")
	for _, first := range []int64{100, 0} {
		c.offset = first
		for _, ch := range []change{deletion, {table: "stock", key: place}, insert} {
			c.sendChange(ch)
		}
		c.passTime(state.Minute)
	}
	c.expectStock("cap", "north", 3)
}

func TestOrdersLoseUnitsOnlyAfterGrace(t *testing.T) {
	for more, grace := range map[string]state.Time{"": 10 * state.Second, ", grace: 5m": 5 * state.Minute} {
		c := newStockTable(t, more)
		c.sendChange(countCaps("c", 1, "north", 10, 1, 0))
		c.placeOrder("W-1", 2)
		c.sendChange(countCaps("d", 1, "north", 10, 2, 0))
		c.passTime(grace - state.Second)
		c.sendChange(countCaps("c", 2, "north", 9, 3, 0))
		c.passTime(2 * grace)
		c.expectStock("cap", "north", 9)
		c.expectOutcomes("W-1 allocated 1")

		c.sendChange(countCaps("u", 2, "north", 1, 4, 0))
		c.passTime(grace - state.Second)
		c.sendChange(countCaps("d", 2, "north", 1, 5, 0)) // a reload has its own grace
		c.passTime(grace - state.Second)
		c.expectOutcomes("")
		c.sendChange(countCaps("c", 3, "north", 1, 6, 0)) // but does not renew the shortfall's
		c.expectOutcomes("W-1 shortfall, W-1 failed 1")
	}
}

func TestOldChangeLeavesLaterCount(t *testing.T) {
	c := newStockTable(t, "")
	c.sendChange(countCaps("u", 1, "north", 3, 3, 0))
	c.passTime(3 * state.Day)
	for _, lsn := range []int{1, 2} {
		redriven := countCaps("u", 1, "north", 50, lsn, 0)
		redriven.committed, redriven.written = -5*state.Day, -5*state.Day
		c.sendChange(redriven)
	}
	c.expectStock("cap", "north", 3)
}

func TestTombstoneOfOldDeletionLeavesLaterCount(t *testing.T) {
	const place = `{"sku": "cap", "site": "north"}`
	c := newStockTable(t, "")
	_, err := c.Tell("stock.counted", &event.StockCounted{SKU: "cap", Location: "north", Quantity: 7}, operatortest.Envelope{})
	c.must(err)
	c.passTime(5 * state.Minute)
	deletion := countCaps("d", 1, "north", 50, 1, 0)
	deletion.key, deletion.committed = place, -10*state.Minute
	c.sendChange(deletion)
	c.sendChange(change{table: "stock", key: place})
	c.expectStock("cap", "north", 7)
}

func TestHistoryGoesByItsOwnTimes(t *testing.T) {
	c := newStockTable(t, ", time: $.at")
	for id, at := range []string{"06:00", "06:30", "06:10"} {
		ch := countCaps("c", id, "north", id, 1+id, 0)
		ch.row = ch.row[:len(ch.row)-1] + `, "at": "2026-11-20T` + at + `:00Z"}`
		c.sendChange(ch)
	}
	c.expectStock("cap", "north", 1)
}

func TestDeletedRowsTimeDoesNotCount(t *testing.T) {
	c := newStockTable(t, ", time: $.at")
	dated := func(ch change, at string) change {
		ch.row = ch.row[:len(ch.row)-1] + `, "at": "2026-11-20T` + at + `:00Z"}`
		return ch
	}
	c.sendChange(dated(countCaps("c", 1, "north", 50, 1, 0), "06:30"))
	c.sendChange(dated(countCaps("d", 1, "north", 50, 2, 0), "06:30"))
	c.sendChange(dated(countCaps("c", 2, "north", 3, 3, 0), "06:10"))
	c.expectStock("cap", "north", 3)
}

func TestRowThatMovesLeavesItsPlace(t *testing.T) {
	c := newStockTable(t, "")
	c.sendChange(countCaps("c", 1, "north", 5, 1, 0))
	c.readRecord(shopdb.Record{Topic: "erp.public.stock", Key: `{"id": 1}`, Written: int64(c.Now() / state.Millisecond), Value: `{"op": "u", "source": {"lsn": 2},
		"before": {"sku": "cap", "site": "north", "units": 5}, "after": {"sku": "cap", "site": "south", "units": 5}}`})
	c.expectStock("cap", "north", 0)
	c.expectStock("cap", "south", 5)
}
