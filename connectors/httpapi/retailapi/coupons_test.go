package retailapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// A check submits nothing, and looks at an order that has had the coupon since before the upgrade.
func TestCouponCheck(t *testing.T) {
	key, err := wire.ParseKey(strings.Repeat("ab", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	id := event.NewCouponID(20_000*state.Day, "seed")
	for _, void := range []bool{false, true} {
		c := &fake{OnAsk: func(_, _, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
			if q, is := q.(*coupon.CheckQuestion); is {
				return &coupon.CheckAnswer{Check: coupon.Check{Accepted: key == id && q.VoidOrder == "O1"}, Unfollowed: "O1"}, 1, nil
			}
			return &order.Fate{Void: void && key == "O1"}, 1, nil
		}}
		w := call(t, newHandler(t, c, nil), "POST", "/v1/coupon-checks", fmt.Sprintf(`{"code":%q}`, pseudonyms.CouponCode(id)))
		if want := fmt.Sprint(`"accepted":`, void); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) || len(c.Submitted) > 0 {
			t.Errorf("check = %d %s, and submits %+v; want %s and nothing", w.Code, w.Body, c.Submitted, want)
		}
	}
}
