package group

import (
	"errors"
	"fmt"
	"testing"

	"anabranch.dev/connectors"
)

// Alerts page on "permanent", which a refusal that heals must not count as.
func TestOutcomeNames(t *testing.T) {
	cause := errors.New("refused")
	for want, err := range map[string]error{
		"permanent": connectors.ErrPermanent,
		"refused":   &connectors.RefusedError{Cause: cause},
		"too_large": &connectors.RefusedError{Cause: cause, TooLarge: true},
	} {
		if got := outcomeName(fmt.Errorf("group 0: %w", err)); got != want {
			t.Errorf("outcomeName(%#v) = %s; want %s", err, got, want)
		}
	}
}

// TestDeliveryOnce has transactions fail, and succeed without anybody knowing.
func TestDeliveryOnce(t *testing.T) {
	b := &broker{}
	n := 0
	b.fail = func() error {
		if n++; n%3 == 0 {
			return errors.New("broker not available")
		}
		return nil
	}
	b.after = func() error {
		if n%4 == 0 {
			return connectors.ErrMaybe
		}
		return nil
	}
	r := start(t, config(t, t.TempDir(), b))
	for i := range 40 {
		r.add(fmt.Sprint(i), "a", 1)
	}
	expectTotals(t, b, "a", 40)
	r.mustEnd()
}
