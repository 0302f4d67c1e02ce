package bench

import (
	"io"
	"testing"
)

func TestDecideBesideReports(t *testing.T) {
	cfg := smallConfig(1)
	cfg.Profiles, cfg.Measure = 50, "customers"
	r, err := Decide(t.Context(), cfg, io.Discard)
	if err != nil || r.Checks.Failed() || r.Events != 400 || r.Reports == nil {
		t.Fatalf("Decide = %+v, %v; want 400 decisions and the times of reports", r, err)
	}
}
