package bench

import (
	"bytes"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

func TestMoveOfProcesses(t *testing.T) {
	tier.Require(t, tier.Full)
	cfg := MoveConfig{KafkaConfig: KafkaConfig{Config: smallConfig(3)}, Moves: 3, Binary: buildBinary(t)}
	cfg.Rate, cfg.tamper = 200, func(order int) int { return loseAndDouble(order - 1) } // not one that is cancelled
	var progress bytes.Buffer
	r, err := Move(t.Context(), cfg, &progress)
	if err != nil {
		t.Fatalf("%v\n%s", err, progress.String())
	}
	if c := r.Checks; c.Lost != 1 || c.Doubled != 1 || c.Oversold != 0 || c.Misplaced != 0 {
		t.Errorf("checks = %+v; want the one lost and the one doubled found", c)
	}
	m := r.Move
	if m.Moves != 3 || m.CalledOff != 0 || len(m.Took.Gaps) != 3 || m.Took.Median <= 0 || m.Cancelled == 0 {
		t.Errorf("move = %+v; want three moves and some cancelled orders\n%s", *m, progress.String())
	}
	if v := m.Visible; v.Before.P50 <= 0 || v.During.P50 <= 0 || m.Longest.All < v.During.Max*0.99 {
		t.Errorf("visible = %+v, longest %+v; want both stretches measured", v, m.Longest)
	}
}
