package action

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestDescribeSensorAlerts(t *testing.T) {
	unsold := func(e *event.ExitEvidence) *event.StockAlert {
		return &event.StockAlert{Kind: event.AlertUnsoldExit, Found: 2, Gate: &event.GateReport{Evidence: e}}
	}
	const passed = "Unsold goods have passed the exit. Tags: 2."
	for want, alert := range map[string]*event.StockAlert{
		passed: unsold(&event.ExitEvidence{Waited: 59 * state.Second}),
		passed + " The alert waited 9 min for late sales.": unsold(&event.ExitEvidence{Waited: 570 * state.Second}),
		passed + " The alert waited 120 min for the offline POS.": unsold(
			&event.ExitEvidence{Waited: 2 * state.Hour, WereTillsOffline: true}),
		"The POS appears to be offline, so theft alerts are on hold. Departures without a sale: 6.": {
			Kind: event.AlertTillsOffline, Found: 6},
		"Count C1 was abandoned or read no goods, so stock is unchanged. Count again.": {
			Kind: event.AlertCountIncomplete, Document: "C1"},
		"Count C1 read only 30 of 120 expected tags. Check the handheld's uploads, and count again.": {
			Kind: event.AlertCountIncomplete, Document: "C1", Expected: 120, Found: 30},
		"Count C1 read only 30 of 120 expected tags. Count the uncovered zones again, starting with back.": {
			Kind: event.AlertCountIncomplete, Document: "C1", Expected: 120, Found: 30, Zone: "back"},
	} {
		if got := describeStockAlert(alert, 0); got != want {
			t.Errorf("describeStockAlert(%+v) = %q; want %q", alert, got, want)
		}
	}
}
