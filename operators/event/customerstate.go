package event

import "anabranch.dev/state"

// CustomerState ("customer.state") is a customer's current state. It replaces all earlier records with the same key.
type CustomerState struct {
	Customer string `v:"customer"` // the customer id
	Tier     string `v:"tier"`     // the customer's tier, such as `silver`; empty if the customer has no activity
	// The customer's highest lifecycle phase with any brand: `aware`, `interested`, `purchased` or `loyal`. Empty if
	// the customer has no activity, or if all phases have expired.
	Stage string `v:"stage"`
	// The value index at the record's `time`; see docs/reference/features/customer-value.md. A change of the index
	// alone publishes no record.
	Index    state.Decimal   `v:"index"`
	Currency string          `v:"currency"` // the currency of `index`, if the `value` policy sets a currency
	Segments []string        `v:"segments"` // the live segments that the customer is in
	Consents []ConsentChoice `v:"consents"` // the customer's latest choice for each purpose, medium and brand

	// The customer's own identifiers; see docs/reference/features/recipients.md.
	Recipients []Recipient `v:"recipients" rare:"true"`
}

// ConsentChoice is a [Consent] as it is published.
type ConsentChoice struct {
	Purpose string     `v:"purpose"` // the purpose, such as `marketing`
	Medium  string     `v:"medium"`  // the contact medium; empty for all media
	Brand   string     `v:"brand"`   // the brand; empty for all brands
	Granted bool       `v:"granted"` // false if the consent is withdrawn
	Time    state.Time `v:"time"`    // the event time of the choice
}
