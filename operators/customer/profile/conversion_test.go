package profile_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Two purchases of 250,000 euros have waited for their rate in dong. Each is below the ceiling of a line, but not their sum.
func TestWaitingAmountsAreConvertedInFull(t *testing.T) {
	for level, want := range map[uint8]string{feature.WideSums - 1: "10000000000.00", feature.WideSums: "14000000000.00"} {
		day := profile.DayConversion{Rate: reference.Conversion{Source: state.One, Target: 28_000 * state.One}, Spent: 500_000 * state.One}
		var late profile.PartialProfile
		day.ReleaseAmounts(level, &profile.PartialProfile{}, &late)
		if got := late.Spent.String(); got != want {
			t.Errorf("level %d: %s is spent; want %s", level, got, want)
		}
	}
}

func TestWaitingDiscountIsNoRefund(t *testing.T) {
	r, sale := rules(), tillReceipt(0, 100, -90)
	sale.Currency = "USD"
	conversions := profile.Conversions{Home: "EUR"}
	waiting := conversions.ConvertFact(&sale, r, func(string, int64) reference.Conversion { return reference.Conversion{} })
	p, late := partial(r, *waiting.Fact), new(profile.PartialProfile)
	conversions.Days[0].Rate = reference.Conversion{Source: 2 * state.One, Target: state.One}
	conversions.Days[0].ReleaseAmounts(feature.EarnedValue, p, late)

	got := profile.BuildProfile("c", []*profile.PartialProfile{p, late}, 0, r).Value.Index
	if want := valueAtLastFact(factList{tillReceipt(0, 5)}, r, r).Value.Index; got != want {
		t.Errorf("index = %s; want %s, as for the lower price", got, want)
	}
}
