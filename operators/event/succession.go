package event

import "anabranch.dev/state"

// CustomerSucceeded ("customer.succeeded", whoever knows who is who → what is
// kept by customer id) says whose past counts for whom. It is addressed to both.
// Of two that say who a customer is the one with the higher version holds; a split says
// so of Former alone.
type CustomerSucceeded struct {
	Customer string `v:"customer"` // who goes on
	Former   string `v:"former"`   // an alias of his from now on
	Split    bool   `v:"split"`    // instead: Former is no alias any more, but another person
	Version  int64  `v:"version"`
}

// ContactsAsked ("contacts.asked", customer → customer) asks when somebody was
// approached, so that two who are one are not approached as two.
type ContactsAsked struct {
	Customer string `v:"customer"` // who asks
	Version  int64  `v:"version"`  // of the [CustomerSucceeded] that made him ask
}

// ContactsHanded ("contacts.handed", customer → customer) answers it, in parts.
type ContactsHanded struct {
	Customer string      `v:"customer"` // who was approached
	Version  int64       `v:"version"`  // of the question
	Last     bool        `v:"last"`     // nothing follows
	Contacts []Contact   `v:"contacts"`
	Causes   []ToldCause `v:"causes"`
	Awaited  []Awaited   `v:"awaited"` // whose contacts he has not got yet himself
	// Reminders are what is still to be asked about him.
	Reminders []Reminder `v:"reminders"`
	Zone      string     `v:"zone"` // time zone in which he was last, as far as known
	// Idle: he is an alias under which nothing can be taken back. Active: that is so no more.
	// Both may come unasked.
	Idle   bool `v:"idle" since:"2"`
	Active bool `v:"active" since:"2"`
}

// Contact is one time that a customer was approached.
type Contact struct {
	Alert     string     `v:"alert"` // decision id
	Action    string     `v:"action"`
	Marketing bool       `v:"marketing"`
	Time      state.Time `v:"time"` // log time
}

// ToldCause is a cause that somebody has been told of.
type ToldCause struct {
	Cause string     `v:"cause"`
	Time  state.Time `v:"time"` // log time
}

// Awaited is somebody whose contacts are on their way.
type Awaited struct {
	Customer string `v:"customer"`
	Version  int64  `v:"version"`
}

// OffersEnded ("offers.ended", customer → who is an alias of his) takes back what was
// offered under the other name and is out of date.
type OffersEnded struct {
	Reason   string    `v:"reason"`   // bought, resolved, no_consent
	SKUs     []string  `v:"skus"`     // that he has bought
	Case     string    `v:"case"`     // that is resolved
	Consents []Consent `v:"consents"` // all that he has said, if that is new
	Causes   []string  `v:"causes"`
	Names    []string  `v:"names"` // that have heard of it on the way here
}
