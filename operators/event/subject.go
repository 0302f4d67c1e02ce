package event

// SubjectRoute accompanies a [MemberUpdated] on its way to the event's subject: the identifier that the event is about.
type SubjectRoute struct {
	Kind        string   `v:"kind"`          // one of the Route constants
	Others      []string `v:"others"`        // the keys to try if the addressee is not the subject, in order
	Skipped     []string `v:"skipped"`       // for a withdrawal, the other personal keys, which may be shared
	Brand       string   `v:"brand"`         // the brand that sent the event, if any
	NextDoubt   int64    `v:"next_doubt"`    // the doubt about the first of Others; 0 if unknown
	KeptByOrder bool     `v:"kept_by_order"` // see [ActivityRecorded]
	IsRepeat    bool     `v:"repeat"`        // a fact that a shared identifier had, or a withdrawal that crossed a split
	Visitors    []string `v:"visitors"`      // if the fact is only evidence of a visit: all keys that it names
	NextAccount string   `v:"next_account"`  // with NextDoubt: the only account that is linked with the first of Others
	Accounts    []string `v:"accounts"`      // of the last of Others, a household's identifier that is the fallback
}

// Kinds of a [SubjectRoute].
const (
	RouteDirect     = "direct"     // the event arrived at its subject
	RouteOffered    = "offered"    // the addressee is the next candidate
	RouteFollowUp   = "follow_up"  // the addressee was offered the order, receipt or case that the message refers to
	RouteCopy       = "copy"       // a withdrawal for an identifier other than the subject
	RouteReturn     = "return"     // the subject's grant ends the addressee's erasure, but is not stored there
	RouteReleased   = "released"   // a home gives a fact back to its shared identifier
	RouteEmpty      = "empty"      // the home must give back all facts of the identifier
	RouteUsers      = "users"      // a withdrawal for the users of a shared or contested identifier
	RouteVisit      = "visit"      // evidence of a visit by the subject in Others, who came with the addressed device
	RouteReassigned = "reassigned" // the owner of the identifier in Others, which the addressee uses too, is erased
)

// ErasureSurvey asks whose an identifier is before an erasure takes it, and carries the response.
type ErasureSurvey struct {
	Asker    string    `v:"asker"`    // the key of the identifier that collects the responses
	Row      string    `v:"row"`      // the request's row at that key
	Standing *Standing `v:"standing"` // the response

	Repeat *ErasureRepeat `v:"repeat"` // instead of the other fields: what the asker reports to the archive
}

// Standing says whose an identifier is.
type Standing struct {
	Identifier  string   `v:"identifier"`  // its key
	Excluded    string   `v:"excluded"`    // shared, staff, erased or empty
	Customer    string   `v:"customer"`    // empty if the identifier is unknown or excluded
	Types       []string `v:"types"`       // the types of the customer's personal identifiers
	IsContested bool     `v:"contested"`   // another customer uses the identifier too
	OtherUsers  []string `v:"other_users"` // some customers whose links to the identifier were refused
	Owners      []string `v:"owners"`      // the keys of some of the customer's other personal identifiers
	SplitOff    []string `v:"split_off"`   // some customers that a split has set apart from this one
}

// SecondIdentifier describes the second strongest identifier of a buyer, without naming it.
type SecondIdentifier struct {
	Type  string `v:"type"`
	Brand string `v:"brand"` // the brand that sent the event, if any
}
