package gate_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestOutageAlertIsWithdrawn(t *testing.T) {
	const back = 10*hour + 20*minute
	for reason, end := range map[string]input{
		event.WithdrawnTillsOnline: sellUnits(back, "S1", 1),
		event.WithdrawnExplained:   transferUnits(back, "S2", 8),
	} {
		t.Run(reason, func(t *testing.T) {
			s := openNoisyShop(t)
			s.sendArrivals(promptTills.serveCustomers(hour, 20)...)
			for i := range state.Time(8) {
				s.sendInputs(carryOut(10*hour+i*minute, fmt.Sprint("A", int64(i))))
			}
			s.sendArrivals(arrival{back - minute, sellUnits(5*hour, "S1", 1)}) // made before the outage
			id := s.outageAlert
			if id == "" {
				t.Fatal("no alert of offline tills stands; want one")
			}

			s.sendInputs(end)
			s.waitUntil(back + second)
			answer, err := s.Query("alert", "stock", id, &action.AlertQuestion{})
			if err != nil {
				t.Fatal(err)
			}
			a := answer.(*action.Alert)
			if s.outageEnd != reason || a.State != action.StateWithdrawn || a.WithdrawalReason != reason {
				t.Errorf("the record has reason %q, and the lookup is %s with %q; want withdrawn with %q",
					s.outageEnd, a.State, a.WithdrawalReason, reason)
			}
			s.sendArrivals(promptTills.serveCustomers(back+hour, 3)...) // which must not withdraw it again
		})
	}
}
