package bench

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"anabranch.dev/internal/testing/tier"
)

// buildBinary builds the program for the nodes and the broker.
func buildBinary(t *testing.T) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "anabranch")
	if out, err := exec.Command("go", "build", "-pgo=off", "-ldflags=-s -w", "-o", binary, "anabranch.dev/cmd/anabranch").CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return binary
}

func TestFailoverAndRestartOfProcesses(t *testing.T) {
	tier.Require(t, tier.Full)
	binary := buildBinary(t)
	t.Run("kill", func(t *testing.T) {
		cfg := FailoverConfig{KafkaConfig: KafkaConfig{Config: smallConfig(3)}, Times: 1, Binary: binary}
		cfg.Rate, cfg.tamper = 200, loseAndDouble
		var progress bytes.Buffer
		r, err := Failover(t.Context(), cfg, &progress)
		if err != nil {
			t.Fatalf("%v\n%s", err, progress.String())
		}
		if r.Checks.Lost != 1 || r.Checks.Doubled != 1 || r.Checks.Oversold != 0 {
			t.Errorf("checks = %+v; want the one lost and the one doubled found", r.Checks)
		}
		f := r.Failover
		if len(f.Visible.Gaps) != 1 || f.Visible.Max <= 0 || f.Steady <= 0 || len(f.CaughtUp.Gaps) != 1 || f.Elections < 1 {
			t.Errorf("failover = %+v; want one gap, the victim back, and an election", *f)
		}
	})
	t.Run("rfid", func(t *testing.T) { // here, so that the program is built once
		cfg := RFIDConfig{Tags: 2000, TagsPerSKU: 50, Epochs: 5, Repeats: 2, Format: "zebra", Binary: binary}
		r, err := RFID(t.Context(), cfg, &bytes.Buffer{})
		if err != nil {
			t.Fatal(err)
		}
		if s := r.RFID; s.All.Reads != 20_000 || s.OnShelves != 2000 || s.PeakRSSMiB == 0 || s.Evicted != 0 || r.Checks.Failed() {
			t.Errorf("rfid = %+v, checks %+v; want all reads counted and all tags on their shelves", *s, r.Checks)
		}
	})
	t.Run("sizing", func(t *testing.T) { testSizingOfProcesses(t, binary) })
	t.Run("restart", func(t *testing.T) {
		cfg := RestartConfig{KafkaConfig: KafkaConfig{Config: smallConfig(1)}, StateGiB: 0.001, Binary: binary}
		r, err := Restart(t.Context(), cfg, &bytes.Buffer{})
		if err != nil {
			t.Fatal(err)
		}
		if s := r.Restart; s.StateGiB < 0.001 || s.Orderly <= 0 || s.Killed <= 0 || s.Orders == 0 || r.Checks.Failed() {
			t.Errorf("restart = %+v, checks %+v; want both measured and nothing wrong", *s, r.Checks)
		}
	})
}

func TestTransfersLoseNothing(t *testing.T) {
	tier.Require(t, tier.Full) // a benchmark on three nodes
	cfg := FailoverConfig{KafkaConfig: KafkaConfig{Config: smallConfig(3)}, Times: 2, Planned: true}
	cfg.Rate = 200
	r, err := Failover(t.Context(), cfg, &bytes.Buffer{})
	if err != nil {
		t.Fatal(err)
	}
	f := r.Failover
	if r.Checks.Failed() || f.Elections < 2 || len(f.Visible.Gaps) != 2 || len(f.Replicated.Gaps) != 2 {
		t.Errorf("failover = %+v, checks %+v; want at least two elections, both gaps of each, nothing wrong", *f, r.Checks)
	}
	if time.Duration(f.Replicated.Max)*time.Microsecond > 30*time.Second {
		t.Errorf("replicated = %+v; want it in seconds", *f.Replicated)
	}
}
