package consequence

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/topology/retail/ordering"
)

// honestShop answers history's decisions at random. It never loses or finds a unit, and its counts are true.
type honestShop struct {
	*script
	random *rand.Rand
	onHand map[string]int64 // of X
	orders int
}

func (s *honestShop) pickStore() string { return string(rune('A' + s.random.IntN(3))) }

func (s *honestShop) takeStep(number int) {
	store := s.pickStore()
	units := min(s.onHand[store], 1+s.random.Int64N(3))
	switch choice := s.random.IntN(16); {
	case choice < 3 || s.orders == 0:
		s.orders++
		options := []string{"", "", "", " pickup.location=" + store, " pickup.ship_to_store=true pickup.location=" + store}
		s.tellf("place order=O%d%s | %d X | 1 Y", s.orders, options[s.random.IntN(len(options))], 1+s.random.IntN(4))
	case choice < 5:
		s.tellf("receive sku=X location=%s quantity=4", store)
		s.tellf("receive sku=Y location=%s quantity=1", s.pickStore())
	case choice == 5:
		s.tellf("count sku=X location=%s quantity=%d", store, s.onHand[store])
	case choice == 6 && units > 0:
		s.tellf("sell receipt=T%d location=%s | %d X", number, store, units)
	case choice == 7 && units > 0 && store != "C":
		s.tellf("stock.transferred sku=X location=%s to=C quantity=%d document=M%d", store, units, number)
		s.tellf("receive sku=X location=C quantity=%d transfer=M%d", units, number)
	case choice == 8:
		s.tellf("wait %d", 1+s.random.IntN(15))
	default:
		s.serveOrder(fmt.Sprint("O", max(1, s.orders-s.random.IntN(4))), number)
	}
	s.tellf("clock +1s") // the levels are published
}

func (s *honestShop) serveOrder(key string, number int) {
	answer, err := s.live.Query(ordering.StageAllocation, "lines", key, &operators.NoQuestion{})
	if err != nil {
		s.t.Fatal(err)
	}
	l := answer.(*orderrow.State).Lines[s.random.IntN(2)]
	one := fmt.Sprintf("line=%d sku=%s quantity=1", l.Line, l.SKU)
	if len(l.Parts) == 0 {
		s.tellf("return order=%s document=R%d location=%s | %s", key, number, s.pickStore(), one)
		return
	}
	at := fmt.Sprintf("order=%s location=%s document=D%d", key, l.Parts[0].Location, number)
	switch s.random.IntN(9) {
	case 0:
		s.tellf("reject %s", at)
	case 1:
		s.tellf("order.cancelled order=%s document=D%d | %s", key, number, one)
	case 2:
		s.tellf("order.ready order=%s location=%s", key, l.Parts[0].Location)
	case 3:
		s.tellf("ship %s | %s", at, one)
		s.tellf("shipment.voided %s | %s", at, one)
	case 4, 5:
		s.tellf("ship %s | %s", at, one)
	default:
		s.tellf("ship %s", at)
	}
}

// If history neither loses nor finds a unit, no trial may. Nor may it refuse an event that history took.
func TestRulesInventNoStock(t *testing.T) {
	seeds := uint64(8)
	if tier.IsFull() {
		seeds = 500
	}
	var uses [ruleCount]int64
	for seed := range seeds {
		s := &honestShop{script: newScript(t), random: rand.New(rand.NewPCG(seed, 0)), onHand: map[string]int64{}}
		s.live.Emitted = func(r *operators.Record) {
			if level, ok := r.Payload.Value.(*event.StockLevel); ok && level.SKU == "X" {
				s.onHand[level.Location] = level.OnHand
			}
		}
		s.tellf("further location location=A kind=store takes_returns=true shipping_cost=9")
		for number := range 150 {
			s.takeStep(number)
		}
		s.tellf("wait 2")
		history, trial, report := s.runBacktest(1 + int(seed%3)*40)
		if history.ledger.Found != 0 || history.ledger.Shrink != 0 {
			t.Fatalf("seed %d: history's accounts are %+v; want nothing found or lost", seed, history.ledger)
		}
		// A revised count is booked as both.
		if trial.ledger.Found+trial.ledger.Shrink != 0 || len(report.DeadLetters) > 0 {
			t.Errorf("seed %d: the trial's accounts are %+v, with the dead letters %v; want nothing found, lost or refused", seed, trial.ledger, report.DeadLetters)
		}
		for i, use := range report.Uses {
			uses[i] += use.Count
		}
	}
	for _, r := range []rule{shipmentFollowed, shipmentLost, shipmentAdded, deadlineMet, rejectionIgnored, countCorrected, saleLost, movementCut} {
		if uses[r] == 0 {
			t.Errorf("no seed has used the rule %s", descriptions[r].Name)
		}
	}
}
