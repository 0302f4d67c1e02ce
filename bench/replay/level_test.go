package replay

import (
	"strings"
	"testing"
	"time"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Level 6 stores other rows, and publishes the same of real invoices: each record's id and content.
// Of conflated records only the last of a key counts.
// Proposals are told to use the plain average, which is all that level 5 has.
//
// There is one exception, which must stay because both levels are released. If returns cancel out a place's sales between two
// reviews, only level 6 stores the place's row, because its meter of demands has moved. The pace then fades in other steps. In
// the year, 140 proposals so differ or are missing, and level 6 has one record fewer. If proposal's storePlaces ignores that meter, all are equal.
func TestUCIDecidesAlikeAtLevels5And6(t *testing.T) {
	tier.Require(t, tier.Full) // replays invoices twice
	t.Run("17 days", func(t *testing.T) {
		compareLevels5And6(t, Options{To: time.Date(2010, 12, 18, 0, 0, 0, 0, time.UTC)}, levelDifference{})
	})
	t.Run("year", func(t *testing.T) { compareLevels5And6(t, Options{}, levelDifference{proposals: 140, fewer: 1}) })
}

// levelDifference counts the records of level 5 that level 6 does not publish alike, and how many fewer it has in all.
type levelDifference struct{ proposals, others, fewer int }

func compareLevels5And6(t *testing.T, options Options, known levelDifference) {
	s, err := UCI(dataset.Path(t, "uci-online-retail"), options)
	if err != nil {
		t.Fatal(err)
	}
	type recordName struct {
		topic, key, id string
		isProposal     bool
	}
	plan := retailPlan(t)
	// Ids name shards, and an upgraded cluster has no reserved ones.
	old, now := newMachineAt(t, 5, 0, plan, core.ClockReplay, nil), newMachineAt(t, 6, 0, plan, core.ClockReplay, nil)
	now.decoder = old.decoder // for the same pseudonyms
	publish := func(m *machine) map[recordName]uint64 {
		contents := map[recordName]uint64{}
		m.observe = func(r *operators.Record) {
			if r.Type == "worklist.suggested" { // level 5 has none
				return
			}
			name := recordName{r.Topic, r.Key, r.ID, isProposal(r)}
			if out := plan.Out(uint32(r.Port)); out != nil && plan.SinkOf(out).Conflated {
				name.id = ""
			}
			payload, err := m.codec.Append(nil, 5, r.Payload.Value)
			if err != nil {
				t.Fatal(err)
			}
			contents[name] = xxh3.Hash(payload)
		}
		p := &event.PolicyPublished{Name: "stock", Stock: event.DefaultStockPolicy()}
		p.Stock.Proposals.PlainAverage = m == now
		m.apply([]core.Item{{Command: &core.Command{Event: operators.Event{Source: "test", ID: "stock", Type: "policy.published", Payload: state.Nested{Value: p}}}}})
		m.run(s)
		end := state.TimeOf(s.Events[len(s.Events)-1].Time) + state.Minute // so that conflated records leave
		m.apply([]core.Item{{Range: &core.Range{Partition: partitionOf("sales"), From: m.next["sales"], To: m.next["sales"] + 1, Time: end}}})
		return contents
	}
	want, got := publish(old), publish(now)
	found := levelDifference{fewer: len(want) - len(got)}
	for name, content := range want {
		switch {
		case got[name] == content:
		case name.isProposal:
			found.proposals++
		default:
			found.others++
		}
	}
	if found != known || now.decided == 0 {
		t.Errorf("of the %d records of level 5, level 6 differs in %+v; want %+v", len(want), found, known)
	}
	t.Logf("%d records, %d of them decisions", len(got), now.decided)
}

// isProposal reports whether a record is a proposal. Those to replenish and of slow sellers are stock alerts.
func isProposal(r *operators.Record) bool {
	alert, isStockAlert := r.Payload.Value.(*event.StockAlert)
	return strings.HasSuffix(r.Type, ".suggested") || isStockAlert && alert.Outlook != nil
}
