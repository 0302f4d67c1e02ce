package capture_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func changeHeader(op, status string, lsn, transaction int) change {
	return change{table: "orders", key: `{"number": "T-1"}`, op: op, lsn: lsn, transaction: transaction, row: fmt.Sprintf(`{"number": "T-1", "status": %q}`, status)}
}

func changeLine(op string, line int64, units, lsn, transaction int) change {
	return change{table: "order_lines", key: fmt.Sprintf(`{"number": "T-1", "line": %d}`, line), op: op, lsn: lsn, transaction: transaction,
		row: fmt.Sprintf(`{"number": "T-1", "line": %d, "sku": "cap", "units": %d, "cents": 500}`, line, units)}
}

func (c *cluster) commitChanges(transaction int, changes ...change) {
	c.t.Helper()
	for _, ch := range changes {
		c.sendChange(ch)
	}
	c.endTransaction(transaction, len(changes))
	c.passTime(state.Millisecond)
}

func (c *cluster) expectReserved(want int64) {
	c.t.Helper()
	if got := c.readTables("T-1").Orders["T-1"]["cap"].Units; got != want {
		c.t.Errorf("reserved = %d; want %d", got, want)
	}
}

func TestOrderFollowsItsTables(t *testing.T) {
	const largeID = 1 << 60
	c := newShop(t)
	c.commitChanges(2, changeLine("c", 1, 1, 21, 2), changeHeader("c", "open", 20, 2), changeLine("c", largeID, 2, 22, 2))
	c.expectOutcomes("T-1 allocated 2")

	c.commitChanges(3, changeLine("d", 1, 1, 30, 3), changeLine("c", 1, 1, 31, 3))
	c.expectOutcomes("")

	c.commitChanges(4, changeLine("u", 1, 3, 40, 4), changeLine("c", largeID+1, 1, 41, 4))
	c.expectOutcomes("T-1 allocated 2")
	c.expectReserved(6)

	c.commitChanges(5, changeHeader("u", "cancelled", 50, 5))
	c.expectReserved(0)
	c.commitChanges(6, changeLine("d", largeID, 2, 60, 6), changeHeader("u", "open", 61, 6))
	c.expectReserved(4)
	c.expectOutcomes("T-1 cancelled, T-1 cancelled, T-1 allocated 2") // each attempt's units are released
}

func TestUnpaidOrderGetsNothing(t *testing.T) {
	c := newShop(t)
	c.commitChanges(2, changeHeader("c", "cancelled", 20, 2), changeLine("c", 1, 1, 21, 2))
	c.commitChanges(3, changeHeader("d", "cancelled", 30, 3), changeLine("d", 1, 1, 31, 3))
	c.passTime(40 * state.Day)
	if got := c.takeOutcomes(); got != "" && got != "W-1 expired" {
		t.Errorf("outcomes = %q; want none for T-1", got)
	}
}

func TestLargeOrderIsDecidedOnce(t *testing.T) {
	const lines = 300
	c := newShop(t)
	changes := []change{countCaps("u", 1, "north", 2+lines, 20, 2), changeHeader("c", "open", 21, 2)}
	for n := range lines {
		changes = append(changes, changeLine("c", int64(n+1), 1, 30+n, 2))
	}
	c.commitChanges(2, changes...)
	c.passTime(state.Minute)
	c.expectOutcomes("T-1 allocated 300")
}

func TestSnapshotOrdersWaitForLinesAndStock(t *testing.T) {
	c := newShop(t)
	for _, ch := range []change{changeHeader("r", "open", 20, 0), changeLine("r", 1, 8, 20, 0), changeLine("r", 2, 8, 20, 0), countCaps("r", 2, "south", 8, 20, 0)} {
		c.passTime(state.Minute)
		if ch.snapshot = "true"; ch.table == "stock" {
			ch.snapshot = "last"
		}
		c.sendChange(ch)
	}
	c.passTime(10 * state.Second)
	c.expectOutcomes("T-1 allocated 2")
	c.expectNothingHeld()
}

func TestLineWithoutTransactionIsRefused(t *testing.T) {
	c := newShop(t)
	c.sendChange(changeLine("c", 1, 1, 20, 0))
	c.expectOutcomes("mapping_failed")
}

// The snapshot shows the order as a transaction left it that has not been sent yet.
func TestSnapshotOrdersWaitForTransactionsBesideIt(t *testing.T) {
	c := newShop(t)
	for _, ch := range []change{changeHeader("r", "open", 20, 0), changeLine("r", 1, 20, 20, 0)} {
		ch.snapshot = "last"
		c.sendChange(ch)
	}
	c.passTime(state.Second)
	c.commitChanges(2, changeLine("c", 1, 3, 30, 2))
	c.sendChange(countCaps("u", 1, "north", 22, 40, 3))
	c.passTime(state.Minute)
	c.sendChange(changeLine("u", 1, 20, 41, 3))
	c.endTransaction(3, 2)
	c.passTime(state.Minute)
	c.expectOutcomes("T-1 allocated 1")
	c.expectReserved(20)
	c.expectNothingHeld()
}

func TestShippedOrderIsArchived(t *testing.T) {
	c := newShop(t)
	c.commitChanges(2, changeHeader("c", "open", 20, 2), changeLine("c", 1, 3, 21, 2))
	_, err := c.Tell("order.shipped", &event.OrderShipped{Order: "T-1"}, operatortest.Envelope{})
	c.must(err)
	c.commitChanges(3, changeHeader("d", "open", 30, 3), changeLine("d", 1, 3, 31, 3))
	c.expectStock("cap", "north", 7)
	c.expectOutcomes("T-1 allocated 1")
}
