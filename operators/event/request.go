package event

import "anabranch.dev/state"

// CustomerRequest is something that a person asks for and that must be answered. It travels from the
// person's strongest identifier through its home to a stage that is keyed by customer id, behind the
// fact of the same event. Unlike a fact it is never dropped: it arrives once, with either Customer or
// NoCustomer set. Only a referral names an identifier.
type CustomerRequest struct {
	Customer   string     `v:"customer"`    // the id at the time when the home saw it; it may be an alias by now
	NoCustomer string     `v:"no_customer"` // why there is none
	Source     string     `v:"source"`      // of the outside event; a request that has waited has lost its cause
	ID         string     `v:"id"`
	Time       state.Time `v:"time"`

	// Exactly one of these is set.
	Claim    *CouponClaim    `v:"claim"`
	Inquiry  *ContactInquiry `v:"inquiry"`
	Routed   *Fact           `v:"routed"` // a [FactServiceContacted] with its agent; it ends at the home
	Bundle   *BundleClaim    `v:"bundle"` // made by the home itself, and sent as a claim is
	Sale     *SaleInquiry    `v:"sale"`
	Referral *Referral       `v:"referral"` // it ends at a home

	Touch   *CampaignTouch       `v:"touch" since:"feature.CampaignReports" rare:"true"`   // it ends at the home, once its path has it
	Earlier *EarlierSalesChanged `v:"earlier" since:"feature.CampaignReports" rare:"true"` // it comes from the home, and ends at the identifier's paths
	Due     *EarlierSalesDue     `v:"due" since:"feature.CampaignReports" rare:"true"`     // it comes from those, and ends at the home

	Recipients []Recipient `v:"recipients" since:"feature.Recipients" rare:"true"` // for a claim or a bundle
}

// Reasons why a request has no customer.
const (
	NoCustomerAnonymous = "anonymous" // the event has no identifier that can be stored
	NoCustomerShared    = "shared"
	NoCustomerStaff     = "staff"
	NoCustomerErased    = "erased"
	NoCustomerBusy      = "busy" // too much waits for an identifier whose home is moving
)
