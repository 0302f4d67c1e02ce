package capture_test

import (
	"encoding/json"
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/shopdb"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
)

// These tests send MySQL's compressed transactions as Debezium 3.3.1 does.

const (
	countsMapping      = "type: stock.counted, fields: {sku: $.sku, location: $.site, quantity: $.units}"
	differencesMapping = "type: stock.adjusted, fields: {sku: $.sku, location: $.site, reason: other, " +
		"quantity: {from: $.units, subtract: $before.units}}"
	increasesMapping = "rules: [{when: {$.units: 5}, type: stock.received, fields: {sku: $.sku, location: $.site, " +
		"quantity: {from: $.units, subtract: $before.units}}}, {ignore: true}]"
	insertsMapping = "type: stock.received, fields: {sku: $.sku, location: $.site, quantity: $.units}"
)

func formatStockTopic(mapping string) string {
	return "{topic: erp.shop.stock, mapping: {format: debezium, " + mapping + "}}"
}

// binlogRow is a change of a row with caps. A row with 0 units does not exist.
type binlogRow struct{ id, index, before, after int }

// listUpdates returns the statements that take one row through some values.
func listUpdates(values ...int) (rows []binlogRow) {
	for i := range values[1:] {
		rows = append(rows, binlogRow{before: values[i], after: values[i+1]})
	}
	return rows
}

// delivery is what one run of the connector sends of a transaction.
type delivery struct {
	pos         int
	hasMetadata bool
	age         state.Time // of its commit time, at the test's start
}

func (d delivery) formatID() string { return fmt.Sprint("file=binlog.000001,pos=", d.pos) }

// sendRows begins after as much time as a restart takes.
func (c *cluster) sendRows(d delivery, rows []binlogRow) {
	c.t.Helper()
	c.passTime(3 * state.Second)
	for i, row := range rows {
		envelope := map[string]any{"op": "u", "source": map[string]any{
			"table": "stock", "file": "binlog.000001", "pos": d.pos, "row": row.index, "ts_us": int64(start - d.age)}}
		for side, units := range map[string]int{"before": row.before, "after": row.after} {
			if units == 0 {
				envelope["op"] = map[string]string{"before": "c", "after": "d"}[side]
			} else {
				envelope[side] = map[string]any{"id": row.id, "sku": "cap", "site": "north", "units": units}
			}
		}
		if d.hasMetadata {
			envelope["transaction"] = map[string]any{"id": d.formatID(), "total_order": i + 1}
		}
		value, err := json.Marshal(envelope)
		c.must(err)
		r := shopdb.Record{Topic: "erp.shop.stock", Value: string(value), Written: int64(c.Now() / state.Millisecond),
			Key: fmt.Sprintf(`{"id": %d, "sku": "cap", "site": "north"}`, row.id)}
		c.readRecord(r)
		if row.after == 0 {
			r.Value = ""
			c.readRecord(r)
		}
	}
}

func (c *cluster) sendEnd(d delivery, rows int) {
	c.t.Helper()
	const end = `{"status": "END", "id": %q, "event_count": 9, "ts_us": %d,
		"data_collections": [{"data_collection": "shop.stock", "event_count": %d}]}`
	c.readRecord(shopdb.Record{Topic: shopdb.TransactionTopic, Written: int64(c.Now() / state.Millisecond),
		Value: fmt.Sprintf(end, d.formatID(), int64(start-d.age), rows)})
}

// The connector stops after each record in turn, resumes with or without the first one, and then sends all again.
func TestCompressedTransactionAppliesOnce(t *testing.T) {
	for name, test := range map[string]struct {
		mapping string
		rows    []binlogRow
		want    int64
	}{
		"a change repeats":          {countsMapping, listUpdates(5, 3, 5, 3), 3},
		"a cycle repeats":           {countsMapping, listUpdates(5, 3, 5, 3, 5), 5},
		"a value repeats":           {countsMapping, listUpdates(5, 3, 4, 3), 3},
		"inserted again":            {countsMapping, listUpdates(0, 3, 0, 3), 3},
		"deleted again":             {countsMapping, listUpdates(3, 0, 3, 0), 0},
		"replaced at a lower index": {countsMapping, []binlogRow{{1, 4, 5, 7}, {1, 0, 7, 0}, {2, 0, 0, 3}}, 3},
		"differences":               {differencesMapping, listUpdates(3, 5, 3, 5), 2},
		"increases":                 {increasesMapping, listUpdates(3, 5, 3, 5), 4},
		"increases in a cycle":      {increasesMapping, listUpdates(5, 3, 5, 3, 5), 4},
		"a queue table":             {insertsMapping, listUpdates(0, 3, 0), 3},
		"increases of two rows": {increasesMapping,
			[]binlogRow{{1, 0, 3, 5}, {2, 1, 3, 5}, {1, 0, 5, 3}, {2, 1, 5, 3}, {1, 0, 3, 5}, {2, 1, 3, 5}}, 8},
	} {
		for variant := range tier.Pick(t, 1, 4*len(test.rows), 4*len(test.rows)) {
			d, skipped, sent := delivery{pos: 100, hasMetadata: variant%2 == 1}, variant/2%2, 1+variant/4
			t.Run(fmt.Sprintf("%s/metadata=%v,sent=%d,skipped=%d", name, d.hasMetadata, sent, skipped), func(t *testing.T) {
				c := newCluster(t, 1, start, formatStockTopic(test.mapping))
				c.sendRows(d, test.rows[:sent])
				c.sendRows(d, test.rows[skipped:])
				c.expectStock("cap", "north", test.want)
				c.sendRows(d, test.rows)
				c.expectStock("cap", "north", test.want)
				c.expectOutcomes("")
			})
		}
	}
}

func TestInterruptedRedeliveryShowsNoOldValue(t *testing.T) {
	c := newCluster(t, 2, start, formatStockTopic(countsMapping))
	c.sendRows(delivery{pos: 100}, listUpdates(5, 3, 5, 3))
	c.sendRows(delivery{pos: 100}, listUpdates(5, 3, 5))
	c.expectStock("cap", "north", 3)
}

func TestRedeliveryKeepsLaterTransaction(t *testing.T) {
	for _, level := range []uint64{feature.SharedPositions - 1, feature.SharedPositions} {
		for _, last := range []int{9, 0} {
			c := newClusterAt(t, level, formatStockTopic(countsMapping))
			for range 2 {
				c.sendRows(delivery{pos: 100}, listUpdates(5, 3, 5, 3))
				c.sendRows(delivery{pos: 200}, listUpdates(3, last))
				c.expectStock("cap", "north", int64(last))
				c.raiseLevel()
			}
		}
	}
}

func TestRedeliveryAfterUpgradeAddsOnlyLostMovement(t *testing.T) {
	c := newClusterAt(t, feature.SharedPositions-1, formatStockTopic(increasesMapping))
	for _, want := range []int64{2, 4, 4} {
		c.sendRows(delivery{pos: 100}, listUpdates(3, 5, 3, 5))
		c.expectStock("cap", "north", want)
		c.raiseLevel()
	}
}

func TestUpgradeWithinTransactionDoublesNothing(t *testing.T) {
	c, rows := newClusterAt(t, feature.SharedPositions-1, formatStockTopic(differencesMapping)), listUpdates(1, 2, 4, 8)
	c.sendRows(delivery{pos: 100}, rows[:2])
	c.raiseLevel()
	c.sendRows(delivery{pos: 100}, rows[2:])
	c.sendRows(delivery{pos: 100}, rows)
	c.expectStock("cap", "north", 7)
}

func TestResumedTransactionWithTimeOfBinlogFile(t *testing.T) {
	c := newCluster(t, 2, start, formatStockTopic("transactions: erp.transaction, "+increasesMapping)+
		"\n---\n{topic: erp.transaction, mapping: {format: debezium, tables: [shop.stock]}}")
	rows := listUpdates(3, 5, 3, 5)
	for i, sent := range []int{3, 2} {
		d := delivery{pos: 100 + i, hasMetadata: true}
		c.sendRows(d, rows[:sent])
		if sent == len(rows) {
			c.sendEnd(d, sent)
		}
		d.age = 40 * state.Day
		c.sendRows(d, rows[1:])
		c.sendEnd(d, 2)
	}
	c.passTime(state.Hour)
	c.expectStock("cap", "north", 8)
	c.expectOutcomes("")
}
