package bench

import (
	"bytes"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// All customers are found complete although fewer than half fit in memory.
func TestCustomersBeyondMemory(t *testing.T) {
	tier.Require(t, tier.Full) // a benchmark of thousands of customers
	cfg := CustomersConfig{Config: smallConfig(1), Customers: 3000, Clicks: 2000}
	cfg.HotMemory = 1 << 20
	r, err := Customers(t.Context(), cfg, &bytes.Buffer{})
	if err != nil {
		t.Fatal(err)
	}
	c := r.Customers
	if c.Identifiers != 10_000 || c.Asked != 1000 || r.Checks.Failed() {
		t.Errorf("%d identifiers, %d asked for, checks %+v; want 10000, 1000 and none failed", c.Identifiers, c.Asked, r.Checks)
	}
	if c.Linked.Events != 3000 || c.Regulars.Events != 2000 || c.Linked.PerSecond <= 0 || c.Linked.CPU <= 0 || c.Found.P50 <= 0 {
		t.Errorf("report = %+v; want all of it measured", c)
	}
	if c.Anybody.Loads < 1 || c.Anybody.Loads < 2*c.Regulars.Loads {
		t.Errorf("loads = %.2f for anybody, %.2f for regulars; want rows read from disk for anybody", c.Anybody.Loads, c.Regulars.Loads)
	}
}

func TestCustomersRefuses(t *testing.T) {
	if _, err := Customers(t.Context(), CustomersConfig{Customers: 10, Regulars: 11}, &bytes.Buffer{}); err == nil {
		t.Error("Customers() with more regulars than customers = nil; want an error")
	}
}
