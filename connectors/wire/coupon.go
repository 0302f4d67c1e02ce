package wire

import (
	"reflect"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A coupon's code is a secret that must not enter the log, as a person's identifier must not. That is a privacy
// rule of two shipped events, and so it holds in every Decoder and Encoder, whatever its formats.
// [couponKey] has the cipher.

// CouponCode returns the code of the coupon with an id, or "" if that is no id.
func (p *Pseudonymiser) CouponCode(coupon string) string { return p.coupons.makeCode(coupon) }

const couponCodeType = "coupon_code"

func isCouponCode(f *Field) bool {
	return f.PseudonymType == couponCodeType && f.Owner == reflect.TypeFor[event.CouponRedeemed]()
}

// readCouponCode stores a granted code as its coupon's id. Any other becomes a pseudonym, because it may be a
// granted one with a typo, or an id that is passed off as a code. Unlike for an identifier, no value is
// refused or dropped.
func (r *reader) readCouponCode(name string, f *Field, p *string) {
	code, ok := r.readCode(name, f)
	switch {
	case !ok:
	case !r.decoder.takesType("redemption.requested"): // a user's topology has always got the code itself
		r.setString(p, code)
	default:
		stored := []byte(r.decoder.privacy.coupons.findCoupon(string(code)))
		if len(stored) == 0 {
			stored = r.privacy.appendHash(nil, couponCodeType, string(code))
		}
		r.setString(p, stored)
	}
}

// addCouponCode returns a grant with its code, and any other payload as it is.
func (e *Encoder) addCouponCode(payload state.Visitable) state.Visitable {
	granted, ok := payload.(*event.CouponGranted)
	if !ok || e.privacy == nil {
		return payload
	}
	withCode := *granted
	withCode.Code = e.privacy.CouponCode(granted.Coupon)
	return &withCode
}
