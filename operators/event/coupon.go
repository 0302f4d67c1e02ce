package event

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// A coupon has a public id and a secret code. Operators know only the id: connectors/wire turns it into
// the code on the way out, and the code back into the id on the way in.

// CouponIDPrefix and CouponIDBytes bytes in hexadecimal are a coupon's id. The first four bytes are
// the second of its grant, which selects the version of the key and makes ids sort by age.
const (
	CouponIDPrefix = "k-"
	CouponIDBytes  = 12
)

// NewCouponID returns the id of a coupon that is granted at a time. The seed must be unique within that second.
//
// After the prefix come these bytes, in lower-case hexadecimal:
//
//	seconds since 1970 (4 bytes, big endian) | bytes 4 to 11 of the seed's SHA-256 (8)
//
// They are packed by hand because connectors/wire/couponcode.go must fit them and four zero bytes into
// one AES block, and reads the second from the id alone.
func NewCouponID(granted state.Time, seed string) string {
	sum := sha256.Sum256([]byte(seed))
	binary.BigEndian.PutUint32(sum[:], uint32(granted/state.Second))
	return CouponIDPrefix + hex.EncodeToString(sum[:CouponIDBytes])
}

// Coupon returns the id of the coupon whose code was sent, or "" if the cluster has not made that code.
func (e *CouponRedeemed) Coupon() string {
	if strings.HasPrefix(e.Code, CouponIDPrefix) { // any other code has become a pseudonym
		return e.Code
	}
	return ""
}

// TrimToLevel lets claims pass during an upgrade. While no coupon can be granted, the brand means nothing.
func (e *CouponClaimed) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Coupons {
		trimmed.Brand = ""
	}
	return &trimmed
}

// TrimToLevel lets redemptions pass during an upgrade, for the same reason.
func (e *CouponRedeemed) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Coupons {
		trimmed.Offline = false
	}
	return &trimmed
}

// CouponClaim is what a [CustomerRequest] for a coupon asks for.
type CouponClaim struct {
	Campaign string `v:"campaign"`
	Brand    string `v:"brand"`
	Channel  string `v:"channel"`
	Location string `v:"location"`
	District string `v:"district"`
}

// BundleClaim is the [CustomerRequest] that a home makes for a customer who has entered a district.
type BundleClaim struct {
	District string       `v:"district"`
	Brands   []LikedBrand `v:"brands"` // the favourite first
}

// LikedBrand is a brand that a customer likes, and a medium by which they allow its marketing.
type LikedBrand struct {
	Brand  string `v:"brand"`
	Medium string `v:"medium"`
}

// RedemptionRequested ("redemption.requested", → coupon) is a [CouponRedeemed] without its person.
type RedemptionRequested struct {
	Coupon   string `v:"coupon"`
	Source   string `v:"source"` // of the outside event; with ID, it tells a repeat from a second use
	ID       string `v:"id"`
	Channel  string `v:"channel"`
	Location string `v:"location"`
	Order    string `v:"order"`
	Receipt  string `v:"receipt"`
	Offline  bool   `v:"offline"`

	// VoidOrder has come to nothing. It has the coupon from below feature.CouponReturns, and so cannot say that itself.
	VoidOrder string `v:"void_order" since:"feature.CouponReturns" rare:"true"`
}

// RequestRedemption returns the request of an event with a source and an id.
func (e *CouponRedeemed) RequestRedemption(source, id string) *RedemptionRequested {
	return &RedemptionRequested{Coupon: e.Coupon(), Source: source, ID: id, Channel: e.Channel, Location: e.Location,
		Order: e.Order, Receipt: e.Receipt, Offline: e.Offline}
}

// EventRef names an input event.
type EventRef struct {
	Source string `v:"source"` // the event's source
	ID     string `v:"id"`     // the event's id
}

// CouponGranted ("coupon.granted") gives a customer a coupon.
type CouponGranted struct {
	Coupon     string     `v:"coupon"`      // the coupon's id
	Code       string     `v:"code"`        // the secret code, which only this record carries; see docs/reference/features/coupons.md#codes
	Customer   string     `v:"customer"`    // the customer id
	Campaign   string     `v:"campaign"`    // the campaign
	Brand      string     `v:"brand"`       // the claim's brand, or else the campaign's only brand
	Channel    string     `v:"channel"`     // the claim's channel
	Location   string     `v:"location"`    // the claim's location
	District   string     `v:"district"`    // the claim's district or, for a coupon set, the district that the customer entered
	ValidUntil state.Time `v:"valid_until"` // when the coupon expires
	Claim      *EventRef  `v:"claim"`       // the `coupon.claimed` event that requested the coupon; null in a coupon set

	// The customer's own identifiers; see docs/reference/features/recipients.md.
	Recipients *[]Recipient `v:"recipients" since:"feature.Recipients" rare:"true"`
}

// CouponRefused ("coupon.refused") reports that a coupon claim was rejected.
type CouponRefused struct {
	// Why no coupon was granted; see docs/reference/features/coupons.md#claims. It can also be `fault:CODE`, with
	// the code of a dead letter.
	Reason   string `v:"reason"`
	Customer string `v:"customer"` // the customer id, if any
	Campaign string `v:"campaign"` // the campaign
	Brand    string `v:"brand"`    // the claim's brand, or else the campaign's only brand
	Channel  string `v:"channel"`  // the claim's channel
	Location string `v:"location"` // the claim's location
	District string `v:"district"` // the claim's district
	// The rejected `coupon.claimed` event. Correlate by this field, because `cause` references another event if the
	// claim was delayed.
	Claim EventRef `v:"claim"`

	Detail string `v:"detail" since:"feature.OffAnswers" rare:"true"` // for the reason `feature_off`, how to enable coupons
}

// ReasonFeatureOff refuses a claim while coupons are switched off.
const ReasonFeatureOff = "feature_off"

// CouponsBundled ("coupon.bundled") lists the coupon set that a customer got on entering a district.
type CouponsBundled struct {
	Customer string          `v:"customer"` // the customer id
	District string          `v:"district"` // the district that the customer has entered
	Coupons  []BundledCoupon `v:"coupons"`  // the coupon set, with the favourite brand first

	// The customer's own identifiers; see docs/reference/features/recipients.md.
	Recipients []Recipient `v:"recipients" since:"feature.Recipients" rare:"true"`
}

// BundledCoupon is one coupon of a bundle.
type BundledCoupon struct {
	Coupon   string `v:"coupon"`   // the coupon's id
	Campaign string `v:"campaign"` // the campaign
	Brand    string `v:"brand"`    // the brand
	Medium   string `v:"medium"`   // the medium by which the coupon may be sent
}

// CouponFlagged ("coupon.flagged") reports that a customer exceeds a campaign's per-person coupon limit after a
// customer merge. The coupon stays valid.
type CouponFlagged struct {
	Coupon   string `v:"coupon"`   // the coupon's id
	Customer string `v:"customer"` // the customer id
	Campaign string `v:"campaign"` // the campaign
}

// Redemption ("coupon.accepted", "coupon.declined") is the response to a `coupon.redeemed` event.
type Redemption struct {
	Accepted bool `v:"accepted"` // true if the code is accepted
	// Why the code was declined. For an accepted `offline` redemption, why it would otherwise have been declined; see
	// docs/reference/features/coupons.md#redemptions.
	Reason   string     `v:"reason"`
	Coupon   string     `v:"coupon"`   // the coupon's id
	Campaign string     `v:"campaign"` // the campaign, or empty if the code is unknown
	Brand    string     `v:"brand"`    // the brand
	Channel  string     `v:"channel"`  // the channel in which the code was used
	Location string     `v:"location"` // the location where the code was used
	Order    string     `v:"order"`    // the order that the code was used for
	Receipt  string     `v:"receipt"`  // the receipt that the code was used for
	Offline  bool       `v:"offline"`  // true if the POS gave the discount without validating the code
	Used     state.Time `v:"used"`     // the redemption's event time
	Request  EventRef   `v:"request"`  // the `coupon.redeemed` event that requested the redemption
}

// DistrictCampaign is a row of the broadcast table that lists a district's campaigns, for bundles.
type DistrictCampaign struct {
	Campaign string `v:"campaign"`
}

// CouponUse says whether the order for which a coupon was redeemed has come to nothing. As "coupon.used" (→ order)
// it is what the coupon assumes. The order answers with "use.changed" whenever that is no longer so.
type CouponUse struct {
	Coupon string `v:"coupon"`
	Order  string `v:"order"`
	Use    string `v:"use"` // names the redemption
	Void   bool   `v:"void"`
}

// CouponMoved ("coupon.returned", "coupon.retaken") reports that an order no longer uses its redeemed coupon
// (`coupon.returned`), or uses it again (`coupon.retaken`).
type CouponMoved struct {
	Coupon   string `v:"coupon"`   // the coupon's id
	Campaign string `v:"campaign"` // the campaign
	Order    string `v:"order"`    // the order that the coupon was redeemed for
	// The coupon's active redemptions. With 0 it can be redeemed again; above 1, the discount was given too often.
	Uses       int64      `v:"uses"`
	ValidUntil state.Time `v:"valid_until"` // when the coupon expires
	Request    EventRef   `v:"request"`     // the `coupon.redeemed` event that was reversed or reinstated
}

// DeletedCampaign is a row of the broadcast table that ends the coupons of deleted campaigns.
type DeletedCampaign struct {
	Time    state.Time `v:"time"`    // event time of the deletion
	Logged  state.Time `v:"logged"`  // its log time
	Revived bool       `v:"revived"` // a campaign of that name has begun since

	HadCoupons bool `v:"had_coupons"` // it granted coupons until then
}

// CouponsKept outlasts the oldest event that can still find a coupon valid.
const CouponsKept = MaxCouponValidity + 32*state.Day
