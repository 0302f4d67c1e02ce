package leader

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// An entry of a newer leader makes a leadership go quiet.
func TestDeposed(t *testing.T) {
	ten := newTestLeadership(nil)
	queueCommand(ten.Proposer, command("c"))
	ten.HandleApplied(Applied{Output: &core.Output{Time: sec(1), Records: []*operators.Record{{Shard: 1, Outbox: 1, Position: 1}}}})
	if !ten.Deposed() || ten.Proposer.NextEntry(sec(2)) != nil || ten.Delivery.NextOp(sec(2)).Kind != OpNone || ten.WakeAt(sec(2)) != 0 {
		t.Errorf("deposed = %v, entry, delivery or wake-up after it; want silence", ten.Deposed())
	}
}

func TestReadingStaysTwoTransactionsAheadOfAQuickKafka(t *testing.T) {
	tests := map[string]struct {
		took    float64
		err     error
		records uint64
		want    bool
	}{
		"two transactions wait": {took: 0.01, records: 4},
		"more wait":             {took: 0.01, records: 5, want: true},
		"Kafka is slow":         {took: 2, records: 5},
		"Kafka fails":           {took: 0.01, records: 5, err: connectors.ErrMaybe},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			ten := newTestLeadership(func(cfg *Config, _ *Start) { cfg.Limits = Limits{BatchRecords: 2} })
			out := &core.Output{Time: sec(0)}
			for n := range 2 + tt.records {
				out.Records = append(out.Records, &operators.Record{Shard: 1, Outbox: n + 1, Position: n + 1})
			}
			ten.HandleApplied(Applied{Own: true, Output: out})
			if ten.Proposer.IsThrottled() {
				t.Error("reading has stopped before the sink is open")
			}
			ten.Delivery.NextOp(sec(0))
			ten.FinishOpen(Progress{}, nil, sec(0))
			ten.Delivery.NextOp(sec(0))
			ten.FinishSend(1, tt.err, sec(tt.took))
			if got := ten.Proposer.IsThrottled(); got != tt.want || ten.Proposer.holdsCommands() {
				t.Errorf("reading stopped = %v, commands held = %v; want %v, false", got, ten.Proposer.holdsCommands(), tt.want)
			}
			ten.Delivery.NextOp(sec(3))
			ten.FinishSend(2, nil, sec(3))
			if ten.Proposer.IsThrottled() {
				t.Error("reading is stopped after the next transaction")
			}
		})
	}
}
