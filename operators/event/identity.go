package event

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// IdentityLinked ("identity.linked") says that identifiers belong to one person.
type IdentityLinked struct {
	_ operators.Input `type:"identity.linked"`

	Identifiers   []Identifier `v:"identifiers" rules:"min=2"` // the person's identifiers
	Authenticated bool         `v:"authenticated"`             // true if the person has proved that the identifiers are theirs, for example by logging in
	Rule          string       `v:"rule" privacy:"kept"`       // the kind of evidence, such as `qr_scan` or `login`. The identity policy gives each rule a weight
	Reason        string       `v:"reason" privacy:"reason"`   // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason

	// The customer's time zone, such as `America/Los_Angeles`. An invalid value is ignored; see
	// docs/reference/features/actions.md#time-zone.
	Timezone string `v:"timezone" privacy:"timezone" since:"feature.CustomerZones" rare:"true"`
}

// RuleRespelled names the link between two pseudonyms that one identifier has got from different releases.
// The decoder makes such links, and package identity applies them.
const RuleRespelled = "respelled"

// TypeBareNumber marks the pseudonym of a phone number without its extension, in an erasure or a respelling. Only the
// decoder can set it, because a sender's types have no dot. Nothing is stored under this type.
const TypeBareNumber = "phone.bare"

// IdentitySplit ("identity.split") removes the links between identifiers, and keeps the identifiers apart.
type IdentitySplit struct {
	_ operators.Input `type:"identity.split"`

	Identifiers []Identifier `v:"identifiers" rules:"min=2"` // the identifiers to unlink
	Rule        string       `v:"rule" privacy:"kept"`       // removes only links with this `rule`; default: all links
	Reason      string       `v:"reason" privacy:"reason"`   // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// ConsentChanged ("consent.changed") grants or withdraws a person's consent.
type ConsentChanged struct {
	_ operators.Input `type:"consent.changed"`

	Identifiers []Identifier `v:"identifiers" rules:"required"` // the person's identifiers
	// The purpose that the consent covers.
	Purpose string `v:"purpose" privacy:"kept" rules:"required,words=consent_purpose"`
	Medium  string `v:"medium" privacy:"kept" rules:"words=contact_medium"` // the only medium that the change applies to; default: all
	Brand   string `v:"brand" privacy:"kept"`                               // the only brand that the change applies to; default: all
	Granted bool   `v:"granted" rules:"required"`                           // false withdraws the consent
	Reason  string `v:"reason" privacy:"reason"`                            // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// SubjectErased ("subject.erased") requests the erasure of all data about a person.
type SubjectErased struct {
	_ operators.Input `type:"subject.erased"`

	Identifiers []Identifier `v:"identifiers" rules:"required,mangled"` // the person's identifiers
	Document    string       `v:"document" privacy:"shown" rules:"key"` // the erasure request's number
	Reason      string       `v:"reason" privacy:"reason"`              // a code, not free text; see docs/reference/topics/formats.md#codes-in-reason
}

// IdentityDescribed ("identity.described") supplies a person's name, address or date of birth for record matching,
// which detects duplicate customers.
type IdentityDescribed struct {
	_ operators.Input `type:"identity.described"`

	// The person's identifiers, which this event links. The description is attached to the most reliable identifier.
	Identifiers []Identifier     `v:"identifiers" rules:"required"`
	Fields      []DescribedField `v:"fields"` // the parts of the description, such as the surname and the date of birth
}

// DescribedField is one field of a description.
type DescribedField struct {
	// The field name, as in the matching model. It is stored unhashed, so never put PII here. An entry is dropped if
	// this name is not a valid code; see docs/reference/topics/formats.md#codes-in-reason.
	Field string `v:"field" privacy:"reason"`
	Text  string `v:"text" privacy:"description"` // the field's value
}

// CandidateUpdated ("candidate.told", identifier → block) adds a description to a matching block.
type CandidateUpdated struct {
	Identifier string           `v:"identifier"` // its key
	Name       string           `v:"name"`       // customer id derived from it
	Source     string           `v:"source"`     // of the describing event
	ID         string           `v:"id"`         // of that event
	Time       state.Time       `v:"time"`       // of that event
	Fields     []DescribedField `v:"fields"`     // empty: it leaves the block
	Erased     bool             `v:"erased"`     // it leaves because of an erasure
	Policy     int64            `v:"policy"`     // version of the model last compared with; set by the block
}

// PairMatched ("pair.matched", block → identifier) reports a comparison to the identifier that
// keeps the pair's links.
type PairMatched struct {
	Block    string        `v:"block"`    // its key
	Other    string        `v:"other"`    // key of the other identifier; "": all of the block
	Name     string        `v:"name"`     // customer id derived from Other
	Evidence *LinkEvidence `v:"evidence"` // none: not alike
	Certain  bool          `v:"certain"`  // similar enough to link; otherwise it needs review
}

// Likeness says that another identifier may be the same person's.
type Likeness struct {
	Other string `v:"other"` // its key; empty if Name is its current customer
	Name  string `v:"name"`  // customer id derived from it
}

// MemberUpdated ("member.told", identifier → home) carries one update about an identifier; exactly
// one part is set. A home that has moved forwards it.
type MemberUpdated struct {
	Identifier string      `v:"identifier"` // its key
	Name       string      `v:"name"`       // if it is new: the customer id derived from it
	Move       int64       `v:"move"`       // its move count at the addressed home, or [Wherever]
	Hops       int64       `v:"hops"`       // how often it was passed on
	Fact       *Fact       `v:"fact"`
	Consent    *Consent    `v:"consent"`
	Link       *MemberLink `v:"link"`
	Meeting    *HomeMerge  `v:"meeting"`
	Likeness   *Likeness   `v:"likeness"`
	Leave      string      `v:"leave"`   // why it must be dropped: shared, staff, erased
	Follow     bool        `v:"follow"`  // last message on this route: the home replies with its address
	Cleared    int64       `v:"cleared"` // number of a move whose origin gets no more messages
	Erased     state.Time  `v:"erased"`  // event time up to which it is erased
	Guest      *Guest      `v:"guest" since:"feature.Guests"`

	Request *CustomerRequest `v:"request" since:"feature.Coupons" rare:"true"`
	Traits  []Trait          `v:"traits" since:"feature.Traits" rare:"true"` // all of one event

	Route  *SubjectRoute  `v:"route" since:"feature.Subjects" rare:"true"` // in addition to another part
	Survey *ErasureSurvey `v:"survey" since:"feature.Subjects" rare:"true"`
	Alone  bool           `v:"alone" since:"feature.Subjects" rare:"true"` // with Leave; see [IdentifierErased]

	Retention *MemberRetention `v:"retention" since:"feature.Retention" rare:"true"`

	// WantsState has the home send the state of the member's own customer id to the directory again.
	WantsState bool           `v:"wants_state" since:"feature.StateTopics" rare:"true"`
	Recipient  *RecipientSeen `v:"recipient" since:"feature.Recipients" rare:"true"`
}

// Guest is an identifier without a home that asks to live with one that it is about to be linked with.
type Guest struct {
	Identifier string `v:"identifier"`
	Name       string `v:"name"` // the customer id derived from it
	Move       int64  `v:"move"`
}

// Wherever addresses an identifier at its current home, unordered with other messages.
const Wherever = -1

// MemberLink updates the link to another identifier.
type MemberLink struct {
	Other    string        `v:"other"`    // its key
	Evidence *LinkEvidence `v:"evidence"` // the strongest; nil: no longer linked
	Because  *LinkEvidence `v:"because"`  // the withdrawn link
	Since    state.Time    `v:"since"`    // time of the earliest remaining link

	// SplitAt is the time of the split that has changed the link, unless Evidence keeps the two apart.
	SplitAt state.Time `v:"split_at" since:"feature.Subjects" rare:"true"`
}

// HomeMerge merges the homes of two linked identifiers into the one with the smaller key.
type HomeMerge struct {
	Home  string `v:"home"`  // where the other one was
	Other string `v:"other"` // its key
	Size  int64  `v:"size"`  // identifiers there
	Turns int64  `v:"turns"` // how often it was passed on between homes

	Links int64 `v:"links" since:"feature.SteppedScans" rare:"true"` // there, if that home is large
}

// MemberPlaced ("member.placed", home → identifier) says where an identifier is
// kept, or that it has left.
type MemberPlaced struct {
	Home  string `v:"home"` // empty: nothing is kept of it
	Left  bool   `v:"left"`
	Move  int64  `v:"move"`                         // how often it has moved
	Asked bool   `v:"asked" since:"feature.Guests"` // it answers a [Guest], who is declined if Home is empty

	IsExpired bool `v:"expired" since:"feature.Retention" rare:"true"` // see [MemberRetention]
}

// PairUpdated ("pair.told", identifier → identifier) sends evidence about a pair to the identifier
// that keeps its links, or notifies the other one.
type PairUpdated struct {
	Other    string       `v:"other"` // key of the one it is not addressed to
	Evidence LinkEvidence `v:"evidence"`
	Split    bool         `v:"split"`  // withdraws links up to then, of one rule or of all
	Met      bool         `v:"met"`    // the addressee only records the partner
	Parted   bool         `v:"parted"` // no evidence is left
	Forget   bool         `v:"forget"` // Other was erased: drop the links up to then
	Back     bool         `v:"back"`   // and is in use again

	// Void says that Other is shared among the customers of the evidence's brand, whose links to it do not count.
	Void bool `v:"void" since:"feature.Subjects" rare:"true"`
	// Apart says that a split also separates the two if other identifiers connect them.
	Apart bool `v:"apart" since:"feature.Subjects" rare:"true"`
}

// IdentifierErased ("identifier.erased") requests the erasure of an identifier.
type IdentifierErased struct {
	Time state.Time `v:"time"`
	// AtCase says that the key is a case, a receipt or an order of the person, and so is no name of theirs.
	AtCase bool `v:"at_case" since:"feature.SteppedLetters" rare:"true"`
	// Alone keeps the erasure from spreading. In a restored state, the identifier may be somebody else's.
	Alone bool `v:"alone" since:"feature.Subjects" rare:"true"`
	// Surveyed is the standing for which the identifier is erased. The erasure spreads only while that still holds.
	Surveyed *Standing `v:"surveyed" since:"feature.Subjects" rare:"true"`
}

// CustomerErased ("customer.erased") reports that a person was erased. Delete all data that you keep under the id.
type CustomerErased struct {
	Customer string `v:"customer"` // the customer id, or an alias
}

// CustomerValued ("customer.valued", home → directory) registers a customer, with a value to
// publish if any. The higher version wins.
type CustomerValued struct {
	Identifier string         `v:"identifier"` // key that the customer id derives from
	Version    int64          `v:"version"`
	Value      *CustomerValue `v:"value"`
}

// IdentityAlert ("identity.alert") reports identifiers that need manual review.
type IdentityAlert struct {
	// `shared`: many people use the identifier. `large`: too many identifiers or links. `alike`: a probable duplicate
	// customer. `not_erased`: an erasure left the identifier. `not_applied`: a grant of consent or a trait was ignored,
	// because the identifier does not identify one person. `not_split`: a split did not separate its identifiers.
	Kind       string `v:"kind"`
	Identifier string `v:"identifier"` // the identifier's type and the first six digits of its pseudonym
	Customer   string `v:"customer"`   // the customer id
	Other      string `v:"other"`      // for `alike`, the customer who is probably the same person
	Size       int64  `v:"size"`       // for `large`, the number of identifiers or links

	// For `not_erased` and `not_applied`, why: `shared`, `contested` or `other_customer`. With `other_user`, the
	// identifier was erased, but `customer` gave it too and was not erased.
	Reason string `v:"reason" since:"feature.Subjects" rare:"true"`
	// For `not_erased`, the erasure request's number.
	Document string `v:"document" since:"feature.Subjects" rare:"true"`
	// For `shared`, the brand among whose customers the identifier is shared. Empty if it is shared for all senders.
	Brand string `v:"brand" since:"feature.Subjects" rare:"true"`
}

// erasedReason is the Leave of an erased identifier.
const erasedReason = "erased"

// Erases implements operators.Erasing. It returns the bare pseudonym, since rows may store the
// type separately.
func (e *IdentifierErased) Erases(key string) (name string, erases bool) {
	if e.AtCase {
		return "", true
	}
	_, name, typed := strings.Cut(key, ":")
	if !typed {
		name = key
	}
	return name, true
}

// Erases implements operators.Erasing.
func (*CustomerErased) Erases(key string) (name string, erases bool) { return key, true }

// Erases implements operators.Erasing: each identifier gets its own message.
func (*SubjectErased) Erases(string) (name string, erases bool) { return "", true }

// Erases implements operators.Erasing: the home may be another's.
func (e *MemberUpdated) Erases(string) (name string, erases bool) {
	return "", e.Leave == erasedReason || e.Survey != nil
}

// Erases implements operators.Erasing: the addressee stays.
func (e *PairUpdated) Erases(string) (name string, erases bool) { return "", e.Forget && !e.Back }

// Erases implements operators.Erasing: the block may be another group's.
func (e *CandidateUpdated) Erases(string) (name string, erases bool) { return "", e.Erased }
