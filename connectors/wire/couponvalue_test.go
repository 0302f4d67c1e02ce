package wire

import (
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Releases ignored these fields, so a feed may have them in any form.
func TestDecoderRefusesNoCampaignForItsCouponValue(t *testing.T) {
	const campaign = `{"id":"1","source":"s","time":"2026-11-21T09:00:00Z","type":"campaign","campaign":"c",`
	for members, isUsable := range map[string]bool{
		`"discount_percent":15`:                 true,
		`"discount_amount":5,"currency":"EUR"`:  true,
		`"discount_percent":"15%"`:              false,
		`"discount_amount":-5,"currency":"EUR"`: false,
		`"discount_amount":5,"currency":"€"`:    false,
	} {
		body := []byte(campaign + members + "}")
		e := newDecoder(t).Unmarshal("", body)
		got, isDecoded := e.Payload.Value.(*event.Campaign)
		if !isDecoded {
			t.Fatalf("%s is refused: %+v", members, e.Reject)
		}
		hasValue := got.DiscountPercent != 0 || got.DiscountAmount != 0 || got.Currency != ""
		if unknown := listUnknown(t, connectors.RawRecord{Value: body}); hasValue != isUsable || (unknown == "") != isUsable {
			t.Errorf("%s = %+v, unknown %q; want a value: %t", members, got, unknown, isUsable)
		}
		const before = feature.CouponValues - 1
		if lost := new(state.LevelCheck).FindLostField(got.TrimToLevel(before), before); lost != "" {
			t.Errorf("%s would be rejected during an upgrade, for its %s", members, lost)
		}
	}
}

func TestCampaignDeadLetterShowsWhatReleasesShowed(t *testing.T) {
	e := newDecoder(t).Unmarshal("", []byte(`{"id":"1","source":"s","time":"2026-11-21T09:00:00Z","type":"campaign",`+
		`"campaign":"c","budget":"x","discount_amount":5,"currency":"EUR"}`))
	if e.Reject == nil || !slices.Contains(e.Reject.Fields, operators.Field{Name: "currency", Value: "EUR"}) {
		t.Errorf("reject = %+v; want its currency", e.Reject)
	}
	if got := ShownFields(&event.Campaign{Campaign: "c"}); len(got) != 1 {
		t.Errorf("ShownFields = %v; want only the campaign", got)
	}
}
