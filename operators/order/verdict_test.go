package order

import (
	"testing"

	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
)

func TestJudgeEvent(t *testing.T) {
	const apply, park, refuse = verdictApply, verdictPark, verdictRefuse
	type byKind [4]verdict
	kinds := [...]orderrow.Kind{orderrow.LiveOrder, orderrow.Reservation, orderrow.PastOrder, orderrow.OpenOrder}
	busy := []orderrow.Phase{orderrow.Starting, orderrow.Taking, orderrow.Asking, orderrow.Measuring, orderrow.Holding,
		orderrow.Importing}
	allPark, allApply := byKind{park, park, park, park}, byKind{apply, apply, apply, apply}
	fulfilment := []string{intake.KindCancelled, intake.KindShipped, intake.KindVoided, intake.KindRejected,
		intake.KindReturned, intake.KindPicking, intake.KindPicked}
	internal := []string{intake.KindShortfall, intake.KindReady, intake.KindPlacedAgain, intake.KindNotice + factPlaced}
	for _, row := range []struct {
		events        []string
		unplaced      verdict
		busy, decided byKind
	}{
		{fulfilment, park, allPark, byKind{apply, refuse, apply, apply}},
		{[]string{intake.KindGivenUp}, park, allPark, byKind{refuse, apply, refuse, refuse}},
		{[]string{intake.KindIntervened}, refuse, byKind{park, refuse, refuse, park}, byKind{apply, refuse, refuse, apply}},
		{[]string{intake.KindHandover}, refuse, byKind{refuse, park, refuse, refuse}, byKind{refuse, apply, refuse, refuse}},
		{[]string{intake.KindEdited}, refuse, allPark, allApply},
		{internal, park, allPark, allApply},
	} {
		check := func(kind orderrow.Kind, phase orderrow.Phase, want verdict) {
			for _, e := range row.events {
				if got := judgeEvent(kind, phase, e); got != want {
					t.Errorf("judgeEvent(%d, %q, %q) = %d; want %d", kind, phase, e, got, want)
				}
			}
		}
		var unplaced orderrow.Head
		check(unplaced.Kind(), unplaced.Phase, row.unplaced)
		for i, kind := range kinds {
			check(kind, orderrow.Decided, row.decided[i])
			for _, phase := range busy {
				check(kind, phase, row.busy[i])
			}
		}
	}
}
