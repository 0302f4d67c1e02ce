package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// TagRead ("tag.read") summarises one antenna's reads of an RFID tag over an interval, like an LLRP tag report.
type TagRead struct {
	_ operators.Input `type:"tag.read"`

	// The tag's EPC, as hexadecimal, a URI or another notation; see docs/reference/topics/formats.md#spellings.
	EPC     string        `v:"epc" privacy:"shown" rules:"required,epc"`
	Reader  string        `v:"reader" privacy:"shown" rules:"required,key"` // the reader, as in the `reader` event
	Antenna int64         `v:"antenna" privacy:"shown" rules:"required"`    // the antenna number
	RSSI    state.Decimal `v:"rssi_dbm"`                                    // the peak signal strength
	// The start of the read interval. Try-on detection uses `time` instead if the interval exceeds an hour, starts
	// after `time`, or starts over a day before `time`.
	FirstSeen state.Time `v:"first_seen"`
	LastSeen  state.Time `v:"last_seen"` // the end of the read interval
	Count     int64      `v:"count"`     // the number of reads between `first_seen` and `last_seen`
}

// BeaconPing ("beacon.ping") reports the signal strength at which a person's device receives a beacon.
type BeaconPing struct {
	_ operators.Input `type:"beacon.ping"`

	Device string `v:"device" privacy:"pseudonym" rules:"required"` // an identifier of type `device`
	// The beacon: either `uuid`, `major` and `minor`, or `namespace` and `instance`.
	Beacon BeaconSignal `v:"beacon" rules:"required"`
	// The signal strength, below 0. The values 0 and 127 mean that the beacon was heard at an unknown strength.
	RSSI    state.Decimal `v:"rssi_dbm" rules:"required,negative,unmeasured"`
	TxPower state.Decimal `v:"tx_power_dbm"` // the signal strength at one metre

	// Set by Anabranch, which ignores a value that you send: the pseudonym that earlier releases gave a `device` in capitals.
	FormerDevice string `v:"former_device" privacy:"pseudonym=device" since:"feature.Subjects" rare:"true"`
}

// IsMeasured reports whether the ping has a signal strength.
func (e *BeaconPing) IsMeasured() bool { return e.RSSI < 0 }

// BeaconSignal identifies a beacon: UUID, major and minor (iBeacon), or namespace and instance
// (Eddystone).
type BeaconSignal struct {
	UUID      string `v:"uuid" privacy:"kept" rules:"beacon"`      // an iBeacon's UUID
	Major     int64  `v:"major"`                                   // an iBeacon's major number
	Minor     int64  `v:"minor"`                                   // an iBeacon's minor number
	Namespace string `v:"namespace" privacy:"kept" rules:"beacon"` // an Eddystone beacon's namespace
	Instance  string `v:"instance" privacy:"kept" rules:"beacon"`  // an Eddystone beacon's instance
}

// Click is one user action in a web shop or app. All click types share these fields, but not every field applies to
// every type; see docs/reference/topics/clicks.md#types.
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

	// The session id, an identifier of type `session`. A click without `customer` is recorded for the session, and
	// counts for a customer once `identity.linked` links the session to that customer.
	Session  string        `v:"session" privacy:"pseudonym"`
	Customer []Identifier  `v:"customer"`                                  // the customer. Send at least a cookie with every click
	Channel  string        `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel
	Location string        `v:"location" privacy:"shown" rules:"key"`      // the location
	SKU      string        `v:"sku" privacy:"shown" rules:"key"`           // the product
	Category string        `v:"category" privacy:"kept"`                   // the category of the product, list or search
	Brand    string        `v:"brand" privacy:"kept"`                      // the brand
	Campaign string        `v:"campaign" privacy:"shown"`                  // the campaign
	Price    state.Decimal `v:"price" privacy:"shown"`                     // the displayed price
	Currency string        `v:"currency" privacy:"shown" rules:"currency"` // the currency of `price`
	Quantity int64         `v:"quantity" privacy:"shown" rules:"quantity"` // the units, above 0; if omitted, `cart.removed` removes all units
	Query    string        `v:"query" privacy:"query"`                     // the search text
	Found    int64         `v:"found" rules:"signed"`                      // the number of search results; -1 if unknown
	Score    int64         `v:"score"`                                     // a review's rating, on your scale from 1 to at most 100; 0 if unrated
	URL      string        `v:"url" privacy:"url"`                         // the URL, stored without query and fragment

	// The UTM campaign parameters; default: taken from `url`. See docs/reference/features/campaigns.md#utm-parameters.
	UTM *UTM `v:"utm" since:"feature.CampaignReports" rare:"true"`

	// The customer's time zone, such as `America/Los_Angeles`. An invalid value is ignored; see
	// docs/reference/features/actions.md#time-zone.
	Timezone string `v:"timezone" privacy:"timezone" since:"feature.CustomerZones" rare:"true"`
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

// CodeScanned ("code.scanned"): a person has scanned a store's or a campaign's QR code.
type CodeScanned struct {
	_ operators.Input `type:"code.scanned"`

	Code     string       `v:"code" privacy:"kept" rules:"required"` // identifies the QR code. It must not identify a person
	Customer []Identifier `v:"customer"`                             // the customer
	// The customer who shared the QR code; see docs/reference/features/attribution.md#referrals.
	Referrer []Identifier `v:"referrer"`
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"` // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`    // the location
	Zone     string       `v:"zone" privacy:"kept"`                     // the zone of the location
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`        // the employee to whom the QR code belongs
	Campaign string       `v:"campaign" privacy:"shown"`                // the campaign
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`         // the product
}

// AdShown ("ad.shown"): a person has seen an advertisement.
type AdShown struct {
	_ operators.Input `type:"ad.shown"`

	Customer []Identifier `v:"customer"`                                // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"` // the sales channel
	Medium   string       `v:"medium" privacy:"kept"`                   // the advertising medium, such as `video`, `banner` or `letter`
	Platform string       `v:"platform" privacy:"kept"`                 // the advertising platform
	Campaign string       `v:"campaign" privacy:"shown"`                // the campaign
	Brand    string       `v:"brand" privacy:"kept"`                    // the brand
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`         // the product
	Location string       `v:"location" privacy:"shown" rules:"key"`    // the location
	Clicked  bool         `v:"clicked"`                                 // true if the person clicked the advertisement

	// The cost of this impression or click; requires `campaign` and `currency`.
	Cost     state.Decimal `v:"cost" privacy:"shown" since:"feature.CampaignReports" rare:"true"`
	Currency string        `v:"currency" privacy:"shown" rules:"currency" since:"feature.CampaignReports" rare:"true"` // the currency of `cost`
}

// FeedbackGiven ("feedback.given"): a person has given feedback. The feedback text is not ingested.
type FeedbackGiven struct {
	_ operators.Input `type:"feedback.given"`

	Customer []Identifier `v:"customer"`                                        // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`         // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`            // the location
	Region   string       `v:"region" privacy:"kept"`                           // the region that the feedback is about
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`                // the employee that the feedback is about
	Order    string       `v:"order" privacy:"shown" rules:"key"`               // the order number
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                 // the product
	Kind     string       `v:"kind" privacy:"kept" rules:"words=feedback_kind"` // the type of feedback
	Reason   string       `v:"reason" privacy:"reason"`                         // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
	Score    int64        `v:"score"`                                           // the rating, on your own scale

	Case string `v:"case" privacy:"shown" rules:"key" since:"feature.ServiceReports" rare:"true"` // the service case that `score` rates; see docs/reference/features/service.md#reports
}

// CouponClaimed ("coupon.claimed"): a person requests a campaign's coupon.
type CouponClaimed struct {
	_ operators.Input `type:"coupon.claimed"`

	Campaign string       `v:"campaign" privacy:"shown" rules:"required"` // the campaign
	Customer []Identifier `v:"customer"`                                  // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`      // the location
	District string       `v:"district" privacy:"kept" rules:"key"`       // the district in which the coupon is claimed

	// The coupon's brand; default: the campaign's brand, if it has exactly one.
	Brand string `v:"brand" privacy:"kept" since:"feature.Coupons" rare:"true"`
}

// CouponRedeemed ("coupon.redeemed") requests the redemption of a coupon.
type CouponRedeemed struct {
	_ operators.Input `type:"coupon.redeemed"`

	// The coupon code. A code that Anabranch issued is stored as the coupon's id; see
	// docs/reference/features/coupons.md#codes.
	Code     string       `v:"code" privacy:"pseudonym=coupon_code" rules:"required"`
	Campaign string       `v:"campaign" privacy:"shown"`                // the campaign
	Customer []Identifier `v:"customer"`                                // the customer
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"` // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`    // the location
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`        // the employee
	Order    string       `v:"order" privacy:"shown" rules:"key"`       // the order that the coupon is used for
	// The receipt that the coupon is used for, instead of `order`.
	Receipt string `v:"receipt" privacy:"shown" rules:"key"`

	// True if the POS already gave the discount without validating the code; see docs/reference/policies.md#coupons.
	Offline bool `v:"offline" since:"feature.Coupons" rare:"true"`
}

// AlertAcknowledged ("alert.acknowledged"): an employee is handling an alert.
type AlertAcknowledged struct {
	_ operators.Input `type:"alert.acknowledged"`

	Alert  string `v:"alert" privacy:"shown" rules:"required"` // the `id` of a `stock.alert` or an `action.offered`. If no such alert becomes known within an hour, the event becomes a dead letter
	Staff  string `v:"staff" privacy:"kept" rules:"key"`       // the employee
	Reason string `v:"reason" privacy:"reason"`                // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// AlertOutcome ("alert.outcome") reports the result of an alert or offer.
type AlertOutcome struct {
	_ operators.Input `type:"alert.outcome"`

	Alert   string `v:"alert" privacy:"shown" rules:"required"`                      // the `id` of a `stock.alert` or an `action.offered`. If no such alert becomes known within an hour, the event becomes a dead letter
	Staff   string `v:"staff" privacy:"kept" rules:"key"`                            // the employee
	Outcome string `v:"outcome" privacy:"kept" rules:"required,words=alert_outcome"` // the result of the alert or offer
	Order   string `v:"order" privacy:"shown" rules:"key"`                           // the order number
	Receipt string `v:"receipt" privacy:"shown" rules:"key"`                         // the receipt number
	SKU     string `v:"sku" privacy:"shown" rules:"key"`                             // the product
	Reason  string `v:"reason" privacy:"reason"`                                     // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// ServiceContacted ("service.contacted"): a person contacts customer service.
type ServiceContacted struct {
	_ operators.Input `type:"service.contacted"`

	Customer []Identifier `v:"customer"`                                                    // the customer
	Medium   string       `v:"medium" privacy:"kept" rules:"required,words=service_medium"` // the contact medium
	Kind     string       `v:"kind" privacy:"kept"`                                         // the type of request
	Case     string       `v:"case" privacy:"shown" rules:"key"`                            // the service case. While it is open, the customer is offered no marketing actions
	Order    string       `v:"order" privacy:"shown" rules:"key"`                           // the order number
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`                             // the product
	Channel  string       `v:"channel" privacy:"shown" rules:"channel"`                     // the sales channel
	Location string       `v:"location" privacy:"shown" rules:"key"`                        // the location
	Skill    string       `v:"skill" privacy:"kept"`                                        // the required agent skill
	Person   bool         `v:"person"`                                                      // true if the customer requests a human agent
}

// ServiceResolved ("service.resolved"): a service case is closed.
type ServiceResolved struct {
	_ operators.Input `type:"service.resolved"`

	// The service case. To end a routed contact without a case, use the `id` of its `service.contacted` event.
	Case     string       `v:"case" privacy:"shown" rules:"required,key"`
	Customer []Identifier `v:"customer"`                                             // the customer
	Staff    string       `v:"staff" privacy:"kept" rules:"key"`                     // the employee
	Order    string       `v:"order" privacy:"shown" rules:"key"`                    // the order number
	Outcome  string       `v:"outcome" privacy:"kept" rules:"words=service_outcome"` // how the case has ended
	Reason   string       `v:"reason" privacy:"reason"`                              // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// AgentStatus ("agent.status") sets a service agent's availability, capacity and skills.
type AgentStatus struct {
	_ operators.Input `type:"agent.status"`

	Staff string `v:"staff" privacy:"kept" rules:"required,key"` // the employee
	// False signs the agent out: the agent gets no new contacts, and current contacts are rerouted.
	Available bool `v:"available" rules:"required"`
	// If true, the agent gets new contacts only from customers whom they were the last to serve, within the `service`
	// policy's `own_agent_us` (default: 24 hours).
	Suspended bool `v:"suspended"`
	// The agent's maximum concurrent contacts, up to 200; default: the `service` policy's `capacity`.
	Capacity int64    `v:"capacity"`
	Skills   []string `v:"skills" privacy:"kept"`   // the agent's skills, at most 32
	Reason   string   `v:"reason" privacy:"reason"` // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason

	// The fields that this event leaves unchanged: any of `available`, `suspended`, `capacity` and `skills`. Keeping
	// `available` also keeps `reason`.
	Keep []string `v:"keep" privacy:"kept" since:"feature.ContactTransfers" rare:"true"`
}

// SocialPosted ("social.posted"): a person has posted about the retailer. The post's text is not ingested.
type SocialPosted struct {
	_ operators.Input `type:"social.posted"`

	Customer []Identifier `v:"customer"`                                        // the customer
	Platform string       `v:"platform" privacy:"kept" rules:"required"`        // the social platform
	Post     string       `v:"post" privacy:"kept"`                             // the post's id on the platform
	Kind     string       `v:"kind" privacy:"kept" rules:"words=feedback_kind"` // the type of post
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
	Ended    bool         `v:"ended"`                                    // true if the customer has unfollowed the brand
}

// SocialShared ("social.shared"): a person has shared the retailer's content.
type SocialShared struct {
	_ operators.Input `type:"social.shared"`

	Customer []Identifier `v:"customer"`                                 // the customer
	Platform string       `v:"platform" privacy:"kept" rules:"required"` // the social platform
	Post     string       `v:"post" privacy:"kept"`                      // the post's id on the platform
	Brand    string       `v:"brand" privacy:"kept"`                     // the brand
	SKU      string       `v:"sku" privacy:"shown" rules:"key"`          // the product
	Campaign string       `v:"campaign" privacy:"shown"`                 // the campaign
	URL      string       `v:"url" privacy:"url"`                        // the URL, stored without query and fragment
}

// VisitorErased ("visitor.erased", identifier → location) requests the erasure of what a location
// keeps of an identifier.
type VisitorErased struct {
	Identifier string `v:"identifier"` // its key
}

// Erases implements operators.Erasing: the location stays.
func (*VisitorErased) Erases(string) (name string, erases bool) { return "", true }
