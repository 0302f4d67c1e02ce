package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// TagRead ("tag.read") sums up one antenna's sightings of an RFID tag over an interval, as an LLRP
// tag report does.
type TagRead struct {
	_ operators.Input `type:"tag.read"`

	EPC       string        `v:"epc" privacy:"shown" rules:"required,epc"`    // hexadecimal, a URI or another spelling; see docs/reference/topics/formats.md#spellings
	Reader    string        `v:"reader" privacy:"shown" rules:"required,key"` // the reader, as in the `reader` event
	Antenna   int64         `v:"antenna" privacy:"shown" rules:"required"`    // the number of its antenna
	RSSI      state.Decimal `v:"rssi_dbm"`                                    // the strongest reading
	FirstSeen state.Time    `v:"first_seen"`                                  // the start of the interval. A try-on uses `time` instead if the interval is longer than an hour, or starts after `time` or over a day before it
	LastSeen  state.Time    `v:"last_seen"`                                   // the end of the interval
	Count     int64         `v:"count"`                                       // the readings between `first_seen` and `last_seen`
}

// BeaconPing ("beacon.ping") says how strongly a person's device hears a beacon.
type BeaconPing struct {
	_ operators.Input `type:"beacon.ping"`

	Device  string        `v:"device" privacy:"pseudonym" rules:"required"` // an identifier of type `device`
	Beacon  BeaconSignal  `v:"beacon" rules:"required"`                     // give `uuid`, `major` and `minor`, or `namespace` and `instance`
	RSSI    state.Decimal `v:"rssi_dbm" rules:"required,negative"`          // below 0. Devices report an unknown strength as 0 or 127, which is refused as `signal_invalid`
	TxPower state.Decimal `v:"tx_power_dbm"`                                // the strength at one metre
}

// BeaconSignal identifies a beacon: UUID, major and minor (iBeacon), or namespace and instance
// (Eddystone).
type BeaconSignal struct {
	UUID      string `v:"uuid" privacy:"kept" rules:"beacon"`      // an iBeacon's UUID
	Major     int64  `v:"major"`                                   // an iBeacon's major number
	Minor     int64  `v:"minor"`                                   // an iBeacon's minor number
	Namespace string `v:"namespace" privacy:"kept" rules:"beacon"` // an Eddystone beacon's namespace
	Instance  string `v:"instance" privacy:"kept" rules:"beacon"`  // an Eddystone beacon's instance
}

// Click is one step that a person takes in a web shop or app. All types of clicks have the same
// fields, as far as these have a meaning for the type; see docs/reference/topics/clicks.md#types.
type Click struct {
	_ operators.Input `type:"product.searched"`
	_ operators.Input `type:"product.listed"`
	_ operators.Input `type:"product.clicked" requires:"sku"`
	_ operators.Input `type:"product.viewed" requires:"sku"`
	_ operators.Input `type:"product.favourited" requires:"sku"`
	_ operators.Input `type:"product.unfavourited" requires:"sku"`
	_ operators.Input `type:"product.shared" requires:"sku"`
	_ operators.Input `type:"product.reviewed" requires:"sku"`
	_ operators.Input `type:"cart.added" requires:"sku"`
	_ operators.Input `type:"cart.removed" requires:"sku"`
	_ operators.Input `type:"cart.viewed"`
	_ operators.Input `type:"checkout.started"`
	_ operators.Input `type:"promotion.viewed" requires:"campaign"`
	_ operators.Input `type:"promotion.clicked" requires:"campaign"`

	Session  string        `v:"session" privacy:"pseudonym"`               // an identifier of type `session`. A click without `customer` belongs to the session, and to the customer once `identity.linked` joins the two
	Customer []Identifier  `v:"customer"`                                  // a cookie is enough; send it with every click
	Channel  string        `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel
	Location string        `v:"location" privacy:"shown" rules:"key"`      // the location
	SKU      string        `v:"sku" privacy:"shown" rules:"key"`           // the product
	Category string        `v:"category" privacy:"kept"`                   // the category of the product, list or search
	Brand    string        `v:"brand" privacy:"kept"`                      // the brand
	Campaign string        `v:"campaign" privacy:"shown"`                  // the campaign
	Price    state.Decimal `v:"price" privacy:"shown"`                     // as it was shown
	Currency string        `v:"currency" privacy:"shown" rules:"currency"` // the currency of `price`
	Quantity int64         `v:"quantity" privacy:"shown" rules:"quantity"` // above 0
	Query    string        `v:"query" privacy:"query"`                     // the search text
	Found    int64         `v:"found" rules:"signed"`                      // how many products the search found; -1 if that is not known
	Score    int64         `v:"score"`                                     // the rating of a review, on the shop's scale from 1 to at most 100; 0 if it has none
	URL      string        `v:"url" privacy:"url"`                         // stored without its query and fragment

	UTM *UTM `v:"utm" since:"feature.CampaignReports" rare:"true"` // default: the `utm` parameters of `url`; see docs/reference/features/campaigns.md#utm-parameters
}

// StaffAssisted ("staff.assisted"): an employee has served a person.
type StaffAssisted struct {
	_ operators.Input `type:"staff.assisted"`

	Staff    string       `v:"staff" privacy:"kept" rules:"required,key"`         // the employee
	Customer []Identifier `v:"customer"`                                          // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`           // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`              // the location
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                   // the product
	Kind     string       `v:"kind" privacy:"kept" rules:"words=assistance_kind"` // what the employee did
	Reason   string       `v:"reason" privacy:"reason"`                           // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// CodeScanned ("code.scanned"): a person has scanned a QR code in a store or of
// a campaign.
type CodeScanned struct {
	_ operators.Input `type:"code.scanned"`

	Code     string       `v:"code" privacy:"kept" rules:"required"`    // what the QR code stands for; never a personal code
	Customer []Identifier `v:"customer"`                                // the customer
	Referrer []Identifier `v:"referrer"`                                // who passed it on; see docs/reference/features/credit.md#referrals
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"` // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`    // the location
	Zone     string       `v:"zone" privacy:"kept"`                     // the zone of the location
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`        // whose code it is
	Campaign string       `v:"campaign" privacy:"shown"`                // the campaign
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`         // the product
}

// AdShown ("ad.shown"): a person has seen an advertisement.
type AdShown struct {
	_ operators.Input `type:"ad.shown"`

	Customer []Identifier `v:"customer"`                                // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"` // the sales channel
	Medium   string       `v:"medium" privacy:"kept"`                   // such as `video`, `banner` or `letter`
	Platform string       `v:"platform" privacy:"kept"`                 // the platform that showed it
	Campaign string       `v:"campaign" privacy:"shown"`                // the campaign
	Brand    string       `v:"brand" privacy:"kept"`                    // the brand
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`         // the product
	Location string       `v:"location" privacy:"shown" rules:"key"`    // the location
	Clicked  bool         `v:"clicked"`                                 // true if the person followed the advertisement

	Cost     state.Decimal `v:"cost" privacy:"shown" since:"feature.CampaignReports" rare:"true"`                      // what this impression or click has cost; it needs `campaign` and `currency`
	Currency string        `v:"currency" privacy:"shown" rules:"currency" since:"feature.CampaignReports" rare:"true"` // the currency of `cost`
}

// FeedbackGiven ("feedback.given"): a person has given feedback. Its text is not taken in.
type FeedbackGiven struct {
	_ operators.Input `type:"feedback.given"`

	Customer []Identifier `v:"customer"`                                        // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`         // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`            // the location
	Region   string       `v:"region" privacy:"kept"`                           // the region that the feedback is about
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`                // the employee that it is about
	Order    string       `v:"order" privacy:"shown" rules:"key"`               // the order number
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                 // the product
	Kind     string       `v:"kind" privacy:"kept" rules:"words=feedback_kind"` // what the feedback is
	Reason   string       `v:"reason" privacy:"reason"`                         // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
	Score    int64        `v:"score"`                                           // on the sender's scale

	Case string `v:"case" privacy:"shown" rules:"key" since:"feature.ServiceReports" rare:"true"` // the service case that `score` rates; see docs/reference/features/service.md#reports
}

// CouponClaimed ("coupon.claimed"): a person wants a coupon of a campaign.
type CouponClaimed struct {
	_ operators.Input `type:"coupon.claimed"`

	Campaign string       `v:"campaign" privacy:"shown" rules:"required"` // the campaign
	Customer []Identifier `v:"customer"`                                  // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`      // the location
	District string       `v:"district" privacy:"kept" rules:"key"`       // the district in which the coupon is claimed

	Brand string `v:"brand" privacy:"kept" since:"feature.Coupons" rare:"true"` // which of the campaign's brands the coupon is for; default: its only one
}

// CouponRedeemed ("coupon.redeemed"): a coupon is to be used.
type CouponRedeemed struct {
	_ operators.Input `type:"coupon.redeemed"`

	Code     string       `v:"code" privacy:"pseudonym=coupon_code" rules:"required"` // a code that Anabranch has granted is stored as its coupon's id; see docs/reference/features/coupons.md#codes
	Campaign string       `v:"campaign" privacy:"shown"`                              // the campaign
	Customer []Identifier `v:"customer"`                                              // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`               // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`                  // the location
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`                      // the employee
	Order    string       `v:"order" privacy:"shown" rules:"key"`                     // the order that it is used for
	Receipt  string       `v:"receipt" privacy:"shown" rules:"key"`                   // the sale that it is used for, instead of an order

	Offline bool `v:"offline" since:"feature.Coupons" rare:"true"` // true says that the till has given the discount without asking; see docs/reference/policies.md#coupons
}

// AlertAcknowledged ("alert.acknowledged"): somebody takes care of an alert.
type AlertAcknowledged struct {
	_ operators.Input `type:"alert.acknowledged"`

	Alert  string `v:"alert" privacy:"shown" rules:"required"` // the `id` of a `stock.alert` or an `action.offered`. If no such alert becomes known within an hour, the event becomes a dead letter
	Staff  string `v:"staff" privacy:"kept" rules:"key"`       // the employee
	Reason string `v:"reason" privacy:"reason"`                // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// AlertOutcome ("alert.outcome") says what came of an alert or offer.
type AlertOutcome struct {
	_ operators.Input `type:"alert.outcome"`

	Alert   string `v:"alert" privacy:"shown" rules:"required"`                      // the `id` of a `stock.alert` or an `action.offered`. If no such alert becomes known within an hour, the event becomes a dead letter
	Staff   string `v:"staff" privacy:"kept" rules:"key"`                            // the employee
	Outcome string `v:"outcome" privacy:"kept" rules:"required,words=alert_outcome"` // what came of the alert
	Order   string `v:"order" privacy:"shown" rules:"key"`                           // the order number
	Receipt string `v:"receipt" privacy:"shown" rules:"key"`                         // the receipt number
	SKU     string `v:"sku" privacy:"shown" rules:"key"`                             // the product
	Reason  string `v:"reason" privacy:"reason"`                                     // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// ServiceContacted ("service.contacted"): a person asks for service.
type ServiceContacted struct {
	_ operators.Input `type:"service.contacted"`

	Customer []Identifier `v:"customer"`                                                    // the customer
	Medium   string       `v:"medium" privacy:"kept" rules:"required,words=service_medium"` // how the customer gets in touch
	Kind     string       `v:"kind" privacy:"kept"`                                         // what it is about
	Case     string       `v:"case" privacy:"shown" rules:"key"`                            // the service case. While it is open, the customer is offered no marketing actions
	Order    string       `v:"order" privacy:"shown" rules:"key"`                           // the order number
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                             // the product
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`                     // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`                        // the location
	Skill    string       `v:"skill" privacy:"kept"`                                        // the skill that an agent needs for it
	Person   bool         `v:"person"`                                                      // the customer asks for a human agent
}

// ServiceResolved ("service.resolved"): a case is closed.
type ServiceResolved struct {
	_ operators.Input `type:"service.resolved"`

	Case     string       `v:"case" privacy:"shown" rules:"required,key"`            // the service case. To end a routed contact that has no case, give the `id` of the contact's event
	Customer []Identifier `v:"customer"`                                             // the customer
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`                     // the employee
	Order    string       `v:"order" privacy:"shown" rules:"key"`                    // the order number
	Outcome  string       `v:"outcome" privacy:"kept" rules:"words=service_outcome"` // how the case has ended
	Reason   string       `v:"reason" privacy:"reason"`                              // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// AgentStatus ("agent.status") says whether a service agent is available, and what they can take on.
type AgentStatus struct {
	_ operators.Input `type:"agent.status"`

	Staff     string   `v:"staff" privacy:"kept" rules:"required,key"` // the employee
	Available bool     `v:"available" rules:"required"`                // false: the agent gets no further contacts, and those that they have are routed again
	Suspended bool     `v:"suspended"`                                 // the agent is winding down, and gets only customers whom they served in the last 24 hours
	Capacity  int64    `v:"capacity"`                                  // how many contacts the agent takes at a time, at most 200; default: `capacity` of the policy `service`
	Skills    []string `v:"skills" privacy:"kept"`                     // at most 32
	Reason    string   `v:"reason" privacy:"reason"`                   // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason

	// The fields that stay as they are, whatever this event says of them: any of `available`, `suspended`, `capacity` and `skills`.
	// `reason` stays with `available`.
	Keep []string `v:"keep" privacy:"kept" since:"feature.ContactTransfers" rare:"true"`
}

// SocialPosted ("social.posted"): a person has posted about the retailer. The text is not taken
// in.
type SocialPosted struct {
	_ operators.Input `type:"social.posted"`

	Customer []Identifier `v:"customer"`                                        // the customer
	Platform string       `v:"platform" privacy:"kept" rules:"required"`        // the social platform
	Post     string       `v:"post" privacy:"kept"`                             // the post's id on that platform
	Kind     string       `v:"kind" privacy:"kept" rules:"words=feedback_kind"` // what the post is
	Reason   string       `v:"reason" privacy:"reason"`                         // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
	Brand    string       `v:"brand" privacy:"kept"`                            // the brand
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                 // the product
	Order    string       `v:"order" privacy:"shown" rules:"key"`               // the order number
	Location string       `v:"location" privacy:"shown" rules:"key"`            // the location
}

// SocialFollowed ("social.followed"): a person follows or unfollows a brand.
type SocialFollowed struct {
	_ operators.Input `type:"social.followed"`

	Customer []Identifier `v:"customer"`                                 // the customer
	Platform string       `v:"platform" privacy:"kept" rules:"required"` // the social platform
	Brand    string       `v:"brand" privacy:"kept"`                     // the brand
	Ended    bool         `v:"ended"`                                    // the customer has ceased to follow
}

// SocialShared ("social.shared"): a person has shared the retailer's content.
type SocialShared struct {
	_ operators.Input `type:"social.shared"`

	Customer []Identifier `v:"customer"`                                 // the customer
	Platform string       `v:"platform" privacy:"kept" rules:"required"` // the social platform
	Post     string       `v:"post" privacy:"kept"`                      // the post's id on that platform
	Brand    string       `v:"brand" privacy:"kept"`                     // the brand
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`          // the product
	Campaign string       `v:"campaign" privacy:"shown"`                 // the campaign
	URL      string       `v:"url" privacy:"url"`                        // stored without its query and fragment
}

// VisitorErased ("visitor.erased", identifier → location) requests the erasure of what a location
// keeps of an identifier.
type VisitorErased struct {
	Identifier string `v:"identifier"` // its key
}

// Erases implements operators.Erasing: the location stays.
func (*VisitorErased) Erases(string) (name string, erases bool) { return "", true }
