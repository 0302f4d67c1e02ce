package retail_test

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology/retail"
)

// inputsOfLevel4 are the event types that were taken up to feature level 4.
var inputsOfLevel4 = []string{
	"order.placed", "order.cancelled", "order.shipped", "order.rejected", "sale.completed", "return.received", "stock.counted",
	"stock.received", "stock.transferred", "stock.adjusted", "stock.withheld", "stock.released", "stock.asked", "location",
	"product", "price", "reader", "beacon", "survey", "district", "staff", "policy.published", "tag.read", "beacon.ping",
	"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited", "product.unfavourited",
	"product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed", "checkout.started", "promotion.viewed",
	"promotion.clicked", "identity.linked", "identity.split", "identity.described", "consent.changed", "subject.erased",
	"staff.assisted", "code.scanned", "service.contacted", "service.resolved", "social.posted", "social.followed",
	"social.shared", "ad.shown", "feedback.given", "coupon.claimed", "coupon.redeemed", "alert.acknowledged", "alert.outcome",
	"request.made",
}

// inputsOfLevel5 are the event types that release 0.2.0 takes.
var inputsOfLevel5 = slices.Concat(inputsOfLevel4, []string{
	"tags.read", "tag", "count.started", "count.ended", "campaign", "epcis.event", "epcis.job",
})

// inputsOfLevel6 are the event types that release 0.3.0 takes.
var inputsOfLevel6 = slices.Concat(inputsOfLevel5, []string{
	"delivery_service", "neighbours", "exchange_rate", "stock.ordered", "stock.valued", "stock.imported", "shipment.voided",
	"order.picking", "order.ready", "order.collected", "reservation.placed", "reservation.cancelled", "order.imported",
	"sale.imported", "import.clock", "agent.dedicated", "traits.changed", "proposal.answered", "redemption.requested",
	"agent.status",
})

// inputsOfLevel7 are the event types that release 0.4.0 takes.
var inputsOfLevel7 = slices.Concat(inputsOfLevel6, []string{
	"order.intervened", "service.transferred", "campaign.spent", "transaction.ended", "order.header", "order.line",
})

// An older build would dead-letter an event that a newer one applies, so the two would diverge.
func TestNewInputsWaitForTheirLevel(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, in := range plan.Inputs {
		want := uint64(feature.Newest)
		switch {
		case slices.Contains(inputsOfLevel4, in.Type):
			want = 0
		case slices.Contains(inputsOfLevel5, in.Type):
			want = 5
		case slices.Contains(inputsOfLevel6, in.Type):
			want = 6
		case slices.Contains(inputsOfLevel7, in.Type):
			want = 7
		}
		if in.Since != want {
			t.Errorf("input %s needs level %d; want %d: tag its port since:\"feature.NAME\"", in.Type, in.Since, want)
		}
	}
}

// A cluster that runs a newer build at a released level must lose nothing that the release kept.
func TestTrimmingKeepsWhatTheLevelHolds(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	encode := func(level uint64, e state.Visitable) []byte {
		b, err := codec.New().Append(nil, uint8(level), e)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	trimmers := 0
	for _, in := range plan.Inputs {
		e := in.Port.New()
		trimmer, ok := e.(leader.Trimmer)
		if !ok {
			continue
		}
		trimmers++
		fillFields(reflect.ValueOf(e).Elem())
		for level := uint64(feature.First); level <= feature.Newest; level++ {
			if trimmed := trimmer.TrimToLevel(level); !bytes.Equal(encode(level, trimmed), encode(level, e)) {
				t.Errorf("%s trimmed to level %d = %+v; want all that the level holds of %+v", in.Type, level, trimmed, e)
			}
		}
	}
	if trimmers == 0 {
		t.Error("no input is trimmed")
	}
}

// fillFields gives every exported field a value that is not zero, and every list one item.
func fillFields(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillFields(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillFields(v.Index(0))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fillFields(v.Field(i))
		}
	}
}
