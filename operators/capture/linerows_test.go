package capture_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/shopdb"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// These tests are of topics with one row for each line of an order, receipt or return.

const (
	orderFields   = "type: order.placed, fields: {order: ROW.no, channel: own_online, currency: EUR, "
	receiptFields = "type: sale.completed, fields: {receipt: ROW.no, channel: own_store, location: north, currency: EUR, "
	returnFields  = "type: return.received, fields: {document: ROW.no, location: north, "
)

// newLineTable has 10 caps and 10 mugs. row is the path of a row, and line is the value of its number.
func newLineTable(t *testing.T, level uint64, fields, row, line string) *cluster {
	mapping := fields + "lines: [{line: " + line + ", sku: ROW.sku, quantity: ROW.units, unit_price: 1}]}"
	if row == "$item" {
		mapping += ", each: $.data"
	}
	c := newClusterAt(t, level, "{topic: lines, mapping: {"+strings.ReplaceAll(mapping, "ROW", row)+"}}")
	for _, sku := range []string{"cap", "mug"} {
		count := &event.StockCounted{SKU: sku, Location: "north", Quantity: 10}
		_, err := c.Tell("stock.counted", count, operatortest.Envelope{Time: start - state.Hour})
		c.must(err)
	}
	return c
}

func formatRow(number string, id int, sku string, units int) string {
	return fmt.Sprintf(`{"no": %q, "id": "%d", "sku": %q, "units": "%d"}`, number, id, sku, units)
}

func wrapCanal(rows ...string) string {
	return `{"type": "INSERT", "table": "goods", "isDdl": false, "data": [` + strings.Join(rows, ",") + `]}`
}

func wrapMaxwell(row string) string {
	return `{"type": "insert", "table": "goods", "data": ` + row + `}`
}

func (c *cluster) sendLines(age state.Time, values ...string) {
	c.t.Helper()
	for _, value := range values {
		c.readRecord(shopdb.Record{Topic: "lines", Value: value, Written: int64((c.Now() - age) / state.Millisecond)})
	}
}

// expectLines compares the units that order A has reserved, the units on hand, and the codes of the dead letters.
func (c *cluster) expectLines(want string) {
	c.t.Helper()
	tables := c.readTables("A")
	got := fmt.Sprintf("%d+%d of %d+%d", tables.Orders["A"]["cap"].Units, tables.Orders["A"]["mug"].Units,
		tables.Stock[shopdb.Place{SKU: "cap", Site: "north"}], tables.Stock[shopdb.Place{SKU: "mug", Site: "north"}])
	for _, l := range c.letters {
		got += " " + l.Code
	}
	if got != want {
		c.t.Errorf("caps+mugs = %s; want %s", got, want)
	}
}

var caps, mugs, moreCaps = formatRow("A", 801, "cap", 3), formatRow("A", 802, "mug", 1), formatRow("A", 803, "cap", 3)

func TestNoRowIsLostSilently(t *testing.T) {
	fewerCaps := formatRow("A", 801, "cap", 2)
	together, apart := []string{wrapCanal(caps, mugs)}, []string{wrapCanal(caps), wrapCanal(mugs)}
	maxwell := []string{wrapMaxwell(caps), wrapMaxwell(mugs)}
	fixedTime := fmt.Sprintf("time: %q, ", start.Wall().Format(time.RFC3339))
	asUpdate := strings.NewReplacer("INSERT", "UPDATE").Replace
	undone := []string{together[0], asUpdate(wrapCanal(fewerCaps)), asUpdate(wrapCanal(caps))}
	nested := []string{`{"no": "A", "data": [` + caps + "," + mugs + `]}`}
	nestedFields := strings.Replace(orderFields, "ROW", "$", 1)
	for name, test := range map[string]struct {
		fields, row, line string
		records           []string
		want              string
	}{
		"one message":           {orderFields, "$item", "ROW.id", together, "3+1 of 10+10"},
		"several messages":      {orderFields, "$item", "ROW.id", apart, "3+1 of 10+10"},
		"Maxwell":               {orderFields, "$.data", "ROW.id", maxwell, "3+1 of 10+10"},
		"plain rows, resent":    {orderFields, "$", "ROW.id", []string{caps, mugs, moreCaps, caps}, "6+1 of 10+10"},
		"an updated row":        {orderFields, "$", "ROW.id", []string{caps, mugs, fewerCaps}, "2+1 of 10+10"},
		"updated in a message":  {orderFields, "$item", "ROW.id", []string{wrapCanal(caps, mugs, fewerCaps)}, "2+1 of 10+10"},
		"an update undone":      {orderFields, "$item", "ROW.id", undone, "3+1 of 10+10"},
		"positions":             {orderFields, "$item", "$position", together, "3+1 of 10+10"},
		"positions, apart":      {orderFields, "$item", "$position", apart, "3+0 of 10+10 line_unidentified"},
		"a constant":            {orderFields, "$item", "1", together, "0+0 of 10+10 mapping_failed"},
		"a constant, apart":     {orderFields, "$.data", "1", maxwell, "3+0 of 10+10 line_unidentified"},
		"a one-line order edit": {orderFields, "$", "1", []string{caps, mugs}, "0+1 of 10+10"},
		"a receipt, resent":     {receiptFields, "$item", "ROW.id", []string{together[0], together[0]}, "0+0 of 7+9"},
		"a receipt, apart":      {receiptFields, "$", "ROW.id", []string{caps, caps, moreCaps}, "0+0 of 7+10 receipt_reused"},
		"a return, resent":      {returnFields, "$", "ROW.id", []string{caps, mugs, moreCaps, caps, moreCaps}, "0+0 of 16+11"},
		"a return in a message": {returnFields, "$item", "$position", []string{wrapCanal(caps, moreCaps)}, "0+0 of 16+10"},
		"a late copy":           {fixedTime + orderFields, "$", "ROW.id", []string{caps, fewerCaps, caps}, "2+0 of 10+10"},
		"undone at one time":    {fixedTime + orderFields, "$item", "ROW.id", undone, "3+1 of 10+10"},
		"an explicit edit": {orderFields + "edit: $.edit, ", "$item", "$position",
			[]string{`{"data": [` + caps + `]}`, `{"edit": true, "data": [` + mugs + `]}`}, "0+1 of 10+10"},
		"an edit that updates one of two rows": {orderFields + "edit: $.edit, ", "$item", "$position",
			[]string{together[0], strings.Replace(wrapCanal(fewerCaps), `"INSERT"`, `"UPDATE", "edit": true`, 1)},
			"3+1 of 10+10 line_unidentified"},
		"items with one number": {nestedFields, "$item", "ROW.id",
			[]string{strings.Replace(nested[0], "802", "801", 1)}, "0+0 of 10+10 mapping_failed"},
		"positions, the same SKU inserted": {orderFields, "$item", "$position",
			[]string{apart[0], wrapCanal(fewerCaps)}, "3+0 of 10+10 line_unidentified"},
		"items that differ outside their lines": {"source: ROW.sku, " + nestedFields, "$item", "ROW.id",
			nested, "0+0 of 10+10 mapping_failed"},
		"resent with more rows": {"id: ROW.id, " + orderFields, "$item", "ROW.id",
			[]string{apart[0], together[0]}, "3+1 of 10+10"},
		"an invalid row of another order": {orderFields, "$item", "ROW.id",
			[]string{wrapCanal(caps, `{"no": "B"}`, mugs)}, "3+1 of 10+10 missing_field"},
		"a record with all lines replaces them": {strings.Replace(orderFields, "ROW", "$", 1), "$item", "ROW.id",
			[]string{`{"no": "A", "data": [` + moreCaps + `]}`, `{"no": "A", "data": [` + caps + "," + mugs + `]}`}, "3+1 of 10+10"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newLineTable(t, feature.Newest, test.fields, test.row, test.line)
			c.sendLines(0, test.records...)
			c.expectLines(test.want)
		})
	}
}

func TestRowsOfOneMessageAreDecidedTogether(t *testing.T) {
	c := newLineTable(t, feature.Newest, orderFields, "$item", "ROW.id")
	c.sendLines(0, wrapCanal(caps, formatRow("B", 900, "cap", 1), mugs))
	c.expectOutcomes("A allocated 2, B allocated 1")
}

func TestLatestVersionOfEachLineWins(t *testing.T) {
	c := newLineTable(t, feature.Newest, orderFields, "$", "ROW.id")
	c.sendLines(0, caps)
	c.sendLines(state.Minute, mugs, formatRow("A", 801, "cap", 9))
	c.expectLines("3+1 of 10+10")
}

func TestUnchangedRowRaisesItsLinesTime(t *testing.T) {
	c := newLineTable(t, feature.Newest, orderFields, "$", "ROW.id")
	c.sendLines(9*state.Minute, caps)
	c.sendLines(0, mugs)
	c.sendLines(5*state.Minute, caps)
	c.sendLines(7*state.Minute, formatRow("A", 801, "cap", 9))
	c.expectLines("3+1 of 10+10")
}

func TestReturnRedeliveredAtAnotherPositionIsADuplicate(t *testing.T) {
	c := newLineTable(t, feature.Newest, returnFields, "$item", "$position")
	c.sendLines(state.Minute, wrapCanal(caps, mugs))
	c.sendLines(0, wrapCanal(mugs))
	c.expectLines("0+0 of 13+11")
}

func TestRowsArriveWhileOrderIsDecided(t *testing.T) {
	c := newLineTable(t, feature.Newest, orderFields, "$", "ROW.id")
	c.Slow(true)
	c.sendLines(0, caps, mugs, moreCaps)
	for isDelivering := true; isDelivering; {
		var err error
		_, isDelivering, err = c.Deliver(func(int) int { return 0 })
		c.must(err)
	}
	c.Slow(false)
	c.expectLines("6+1 of 10+10")
}

func TestRowJoinsOrderFromBeforeUpgrade(t *testing.T) {
	c := newLineTable(t, feature.LineRows-1, orderFields, "$", "ROW.id")
	c.sendLines(0, caps, mugs)
	c.expectLines("0+1 of 10+10")
	c.raiseLevel()
	c.sendLines(0, moreCaps)
	c.expectLines("3+1 of 10+10")
}

func TestRowDoesNotUndoWholeEdit(t *testing.T) {
	c := newLineTable(t, feature.Newest, orderFields, "$", "ROW.id")
	c.sendLines(0, caps, mugs)
	_, err := c.Tell("order.placed", &event.OrderPlaced{Order: "A", Channel: "own_online", Currency: "EUR", Edit: true,
		Lines: []event.Line{{Line: 801, SKU: "cap", Quantity: 1, UnitPrice: state.One}}}, operatortest.Envelope{})
	c.must(err)
	c.sendLines(0, moreCaps)
	c.expectLines("4+0 of 10+10")
}

func TestRowsOfShipmentAddUp(t *testing.T) {
	c := newLineTable(t, feature.Newest, "type: order.shipped, fields: {order: ROW.no, document: P, ", "$item", "ROW.id")
	c.placeOrder("A", 7)
	c.sendLines(0, wrapCanal(caps, moreCaps), wrapCanal(moreCaps))
	c.expectLines("1+0 of 4+10")
}
