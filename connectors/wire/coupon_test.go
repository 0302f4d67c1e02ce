package wire

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

var cutover = time.Date(2026, 11, 20, 0, 0, 0, 0, time.UTC)

// newCouponKeys returns the pseudonymisers of a key before and after its rotation at the cutover.
func newCouponKeys(t *testing.T) (old, rotated *Pseudonymiser) {
	key, err := ParseKey(testKey)
	if err != nil {
		t.Fatal(err)
	}
	next, err := key.withVersion(bytes.Repeat([]byte{7}, MinKeyBytes), cutover)
	if err != nil {
		t.Fatal(err)
	}
	return newPseudonymiser(Privacy{Key: key}), newPseudonymiser(Privacy{Key: next})
}

func decodeRedemption(d *Decoder, code, channel string) operators.Event {
	return d.Unmarshal("", fmt.Appendf(nil, `{"id":"1","source":"s","type":"coupon.redeemed","time":"2026-11-21T09:00:00Z","code":%q,"channel":%q}`, code, channel))
}

func TestGrantedCodeLeadsToItsCoupon(t *testing.T) {
	p, _ := newCouponKeys(t)
	coupon := event.NewCouponID(state.TimeOf(cutover), "seed")
	encoder, err := NewEncoder(EncoderConfig{Cluster: "dev", Privacy: p})
	if err != nil {
		t.Fatal(err)
	}
	stored := &event.CouponGranted{Coupon: coupon}
	value, err := encoder.Value(&operators.Record{Type: "coupon.granted", Payload: state.Nested{Value: stored}})
	var sent struct{ Code string }
	if err != nil || json.Unmarshal(value, &sent) != nil || stored.Code != "" {
		t.Fatalf("Value(grant) = %s, %v, and leaves the code %q in the record; want it only in the value", value, err, stored.Code)
	}
	// Codes are in customers' hands, so no build may compute another.
	code := sent.Code
	if want := "RDEGAN0P4T4T28NM34AF17Z79R"; code != want {
		t.Errorf("code = %q; want %q", code, want)
	}
	typo := map[bool]string{true: "3", false: "2"}[code[0] == '2'] + code[1:]
	spareBit := code[:25] + string(code[25]+1)
	for typed, want := range map[string]string{
		code: coupon, strings.ToLower(code[:13] + "-" + code[13:]): coupon, strings.ReplaceAll(" "+code, "0", "O"): coupon,
		typo: "", spareBit: "", code[1:]: "", coupon: "", "null": "", "4.1E+12": "",
	} {
		e := decodeRedemption(NewDecoder(p), typed, "own_store")
		if e.Reject != nil || e.Payload.Value.(*event.CouponRedeemed).Coupon() != want {
			t.Errorf("code %q = %+v, %+v; want the coupon %q", typed, e.Payload.Value, e.Reject, want)
		}
		for _, e := range []operators.Event{e, decodeRedemption(NewDecoder(p), typed, "no channel")} {
			if got := outside(t, e); bytes.Contains(bytes.ToUpper(got), []byte(code[1:12])) {
				t.Errorf("code %q is in %s", typed, got)
			}
		}
	}
}

func TestCodesAcrossARotation(t *testing.T) {
	old, rotated := newCouponKeys(t)
	before, after := event.NewCouponID(state.TimeOf(cutover)-1, "seed"), event.NewCouponID(state.TimeOf(cutover), "seed")
	for _, test := range []struct{ what, code, want string }{
		{"granted before", old.CouponCode(before), before},
		{"granted before, delivered after", rotated.CouponCode(before), before},
		{"granted after", rotated.CouponCode(after), after},
		{"granted after, made with the old key", old.CouponCode(after), ""},
	} {
		if got := rotated.coupons.findCoupon(test.code); got != test.want {
			t.Errorf("findCoupon(%s) = %q; want %q", test.what, got, test.want)
		}
	}
}

func TestOwnTopologyGetsCodesAsSent(t *testing.T) {
	d := newDecoder(t)
	if err := d.AddType(Type{Name: "coupon.redeemed", New: func() state.Visitable { return new(event.CouponRedeemed) }}); err != nil {
		t.Fatal(err)
	}
	if e := decodeRedemption(d, "AUT-7Q2F", "own_store"); e.Reject != nil || e.Payload.Value.(*event.CouponRedeemed).Code != "AUT-7Q2F" {
		t.Errorf("redemption = %+v, %+v; want the code as sent", e.Payload.Value, e.Reject)
	}
}
