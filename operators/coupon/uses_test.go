package coupon_test

import (
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// checkout is a shop with one coupon, and the types of the records about that since its grant.
type checkout struct {
	t       *testing.T
	rig     *operatortest.Rig
	coupon  string
	records []string
}

func openCheckout(t *testing.T, level uint64) *checkout {
	rig, err := operatortest.NewRigAt(level, 3, newSuite(t, 3).Plan, 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	s, rules := &checkout{t: t, rig: rig}, event.DefaultCouponsPolicy()
	rules.Enabled = true
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameCoupons, Coupons: rules})
	s.sendEvent("campaign", &event.Campaign{Campaign: "K", Budget: 1, Coupons: true})
	s.sendEvent("stock.counted", &event.StockCounted{SKU: "HAT", Location: "S1", Pool: "store", Quantity: 5})
	s.sendEvent("coupon.claimed", &event.CouponClaimed{Campaign: "K", Customer: device("a")})
	return s
}

func (s *checkout) sendEvent(eventType string, e state.Visitable) {
	effects, err := s.rig.Tell(eventType, e, operatortest.Envelope{})
	s.noteEffects(effects, err)
	s.noteEffects(s.rig.Step(state.Second))
}

func (s *checkout) noteEffects(effects *operatortest.Effects, err error) {
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if name, is := strings.CutPrefix(r.Type, "coupon."); name == "granted" {
			s.coupon = r.Key
		} else if is {
			s.records = append(s.records, name)
		}
	}
}

// play redeems (r), places (p) and cancels (c) order A.
func (s *checkout) play(steps, sku string) {
	for _, step := range steps {
		switch step {
		case 'r':
			s.sendEvent("coupon.redeemed", &event.CouponRedeemed{Code: s.coupon, Order: "A"})
		case 'p':
			s.sendEvent("order.placed", &event.OrderPlaced{Order: "A", Channel: "own_online", Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: sku, Quantity: 1}}})
		case 'c':
			s.sendEvent("order.cancelled", &event.OrderCancelled{Order: "A"})
		}
	}
}

func TestCouponComesBackOnceInAnySequence(t *testing.T) {
	for _, sku := range []string{"HAT", "SOLD-OUT"} {
		for _, steps := range []string{"rpc", "rcp", "prc", "pcr", "crp", "cpr", "rc", "cr"} {
			s := openCheckout(t, feature.Newest)
			s.play(steps, sku)
			s.sendEvent("coupon.redeemed", &event.CouponRedeemed{Code: s.coupon, Order: "B"})
			if got, want := strings.Join(s.records, " "), "accepted returned accepted"; got != want {
				t.Errorf("%s of %s = %s; want %s", steps, sku, got, want)
			}
		}
	}
}

func TestCouponFromBeforeTheUpgradeComesBack(t *testing.T) {
	for voidOrder, want := range map[string]string{"A": "accepted returned accepted", "": "accepted declined returned"} {
		s := openCheckout(t, feature.CouponReturns-1)
		s.play("rpc", "HAT")
		if err := s.rig.Raise(feature.CouponReturns); err != nil {
			t.Fatal(err)
		}
		s.sendEvent("redemption.requested", &event.RedemptionRequested{Coupon: s.coupon, ID: "2", Order: "B", VoidOrder: voidOrder})
		if got := strings.Join(s.records, " "); got != want {
			t.Errorf("with the void order %q = %s; want %s", voidOrder, got, want)
		}
	}
}
