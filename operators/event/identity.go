package event

import (
	"strings"

	"anabranch.dev/state"
)

// IdentityLinked ("identity.linked") says that identifiers belong to one person.
type IdentityLinked struct {
	Identifiers   []Identifier `v:"identifiers"`   // at least two
	Authenticated bool         `v:"authenticated"` // the person proved it
	Rule          string       `v:"rule"`          // how it is known: qr_scan, login
	Reason        string       `v:"reason"`
}

// IdentitySplit ("identity.split") takes back that identifiers belong to one
// person: the links between them, or those of one rule.
type IdentitySplit struct {
	Identifiers []Identifier `v:"identifiers"` // at least two
	Rule        string       `v:"rule"`        // empty: whatever they were linked by
	Reason      string       `v:"reason"`
}

// ConsentChanged ("consent.changed") says what a person allows from now on.
type ConsentChanged struct {
	Identifiers []Identifier `v:"identifiers"`
	Purpose     string       `v:"purpose"` // marketing, profiling, automated_decision
	Medium      string       `v:"medium"`  // push, email, phone; empty: all
	Brand       string       `v:"brand"`   // empty: all
	Granted     bool         `v:"granted"`
	Reason      string       `v:"reason"`
}

// SubjectErased ("subject.erased") asks that nothing be left of a person.
type SubjectErased struct {
	Identifiers []Identifier `v:"identifiers"`
	Document    string       `v:"document"` // the request's own number
	Reason      string       `v:"reason"`
}

// IdentityDescribed ("identity.described") says what is known of whom identifiers stand
// for: name, address, date of birth. Whoever is described alike may be the same person.
type IdentityDescribed struct {
	Identifiers []Identifier     `v:"identifiers"` // the strongest one is described; several link each other
	Fields      []DescribedField `v:"fields"`
}

// DescribedField is one field of a description.
type DescribedField struct {
	Field string `v:"field"` // as the matching model names it
	Text  string `v:"text"`  // kept as keyed hashes: see package matching
}

// CandidateTold ("candidate.told", identifier → block) puts somebody beside all who agree
// with him on a block.
type CandidateTold struct {
	Identifier string           `v:"identifier"` // its key
	Name       string           `v:"name"`       // id of a customer who is named after it
	Source     string           `v:"source"`     // of the event that describes him
	ID         string           `v:"id"`         // of that event
	Time       state.Time       `v:"time"`       // of that event
	Fields     []DescribedField `v:"fields"`     // none: he does not agree on the block any more
	Erased     bool             `v:"erased"`     // for he was erased
	Policy     int64            `v:"policy"`     // version by whose model he was compared last; set by the block
}

// PairMatched ("pair.matched", block → identifier) says how alike two are described who
// agree on a block, to the identifier that keeps what links both.
type PairMatched struct {
	Block    string        `v:"block"`    // its key
	Other    string        `v:"other"`    // key of the other identifier; "": all of the block
	Name     string        `v:"name"`     // id of a customer who is named after the other one
	Evidence *LinkEvidence `v:"evidence"` // none: not alike
	Certain  bool          `v:"certain"`  // alike enough to be taken for one; else somebody should look
}

// Likeness says that another identifier may be the same person's.
type Likeness struct {
	Other string `v:"other"` // its key
	Name  string `v:"name"`  // id of a customer who is named after it
}

// MemberTold ("member.told", identifier → home) is for whom an identifier stands
// for. It is addressed to the home where he is kept and passed on from there if he
// has moved. One of its parts is set.
type MemberTold struct {
	Identifier string       `v:"identifier"` // its key
	Name       string       `v:"name"`       // nothing is kept of it yet: the id of a customer who is named after it,
	Move       int64        `v:"move"`       // how often it had moved to where it is looked for; or [Wherever]
	Hops       int64        `v:"hops"`       // how often it was passed on
	Fact       *Fact        `v:"fact"`
	Consent    *Consent     `v:"consent"`
	Link       *MemberLink  `v:"link"`
	Meeting    *HomeMeeting `v:"meeting"`
	Likeness   *Likeness    `v:"likeness"`
	Leave      string       `v:"leave"`   // why nothing may be kept of it: shared, staff, erased
	Follow     bool         `v:"follow"`  // the last that comes this way: the home is to say where it is
	Cleared    int64        `v:"cleared"` // number of a move: nothing comes to where it began any more
	Erased     state.Time   `v:"erased"`  // of who leaves because he was erased: up to when
}

// Wherever is for whom an identifier stands for wherever he is: what is said so is in no
// order with other things.
const Wherever = -1

// MemberLink says by what an identifier is linked to another from now on.
type MemberLink struct {
	Other    string        `v:"other"`    // its key
	Evidence *LinkEvidence `v:"evidence"` // the best there is; none: no longer linked
	Because  *LinkEvidence `v:"because"`  // of a link that was withdrawn: what it was
	Since    state.Time    `v:"since"`    // when the first was that there is
}

// HomeMeeting brings the homes of two linked identifiers together: all that is kept
// of one goes to the home with the smaller key.
type HomeMeeting struct {
	Home  string `v:"home"`  // where the other one was
	Other string `v:"other"` // its key
	Size  int64  `v:"size"`  // identifiers there
	Turns int64  `v:"turns"` // how often it was passed on between homes
}

// MemberPlaced ("member.placed", home → identifier) says where an identifier is
// kept, or that it has left.
type MemberPlaced struct {
	Home string `v:"home"` // empty: nothing is kept of it
	Left bool   `v:"left"`
	Move int64  `v:"move"` // how often it has moved
}

// PairTold ("pair.told", identifier → identifier) says something of two identifiers
// to the one that keeps what is known of both, or to the other that they have met.
type PairTold struct {
	Other    string       `v:"other"` // key of the one it is not addressed to
	Evidence LinkEvidence `v:"evidence"`
	Split    bool         `v:"split"`  // withdraws links up to then, of one rule or of all
	Met      bool         `v:"met"`    // the addressed one keeps no links of both, only that they met
	Parted   bool         `v:"parted"` // nothing speaks for both any more
	Forget   bool         `v:"forget"` // the other one was erased: what linked both up to then is nothing any more
	Back     bool         `v:"back"`   // and has begun anew
}

// IdentifierErased ("identifier.erased") asks that nothing be left of an identifier.
type IdentifierErased struct {
	Time state.Time `v:"time"`
}

// CustomerErased ("customer.erased", home → what is kept by customer id).
type CustomerErased struct {
	Customer string `v:"customer"`
}

// CustomerValued ("customer.valued", home → directory) makes a customer known, with a
// value to be told if he has one. Of two the one with the higher version holds.
type CustomerValued struct {
	Identifier string         `v:"identifier"` // key of the one that the customer is named after
	Version    int64          `v:"version"`
	Value      *CustomerValue `v:"value"`
}

// IdentityAlert ("identity.alert") reports identifiers that somebody should look at.
type IdentityAlert struct {
	Kind       string `v:"kind"`       // shared, large, alike
	Identifier string `v:"identifier"` // its type and the first six digits of its pseudonym
	Customer   string `v:"customer"`
	Other      string `v:"other"` // customer who is probably the same person
	Size       int64  `v:"size"`
}

// erasedReason is why an identifier stands for nobody when he was erased.
const erasedReason = "erased"

// Erases implements operators.Erasing, as do the methods below. An identifier is
// found by its pseudonym, also where its type stands elsewhere.
func (*IdentifierErased) Erases(key string) (name string, erases bool) {
	_, name, typed := strings.Cut(key, ":")
	if !typed {
		name = key
	}
	return name, true
}

// Erases implements operators.Erasing.
func (*CustomerErased) Erases(key string) (name string, erases bool) { return key, true }

// Erases implements operators.Erasing: the identifiers hear of it by themselves.
func (*SubjectErased) Erases(string) (name string, erases bool) { return "", true }

// Erases implements operators.Erasing: the home may be another's.
func (e *MemberTold) Erases(string) (name string, erases bool) { return "", e.Leave == erasedReason }

// Erases implements operators.Erasing: the one who is told stays.
func (e *PairTold) Erases(string) (name string, erases bool) { return "", e.Forget && !e.Back }

// Erases implements operators.Erasing: the block may be another group's.
func (e *CandidateTold) Erases(string) (name string, erases bool) { return "", e.Erased }
