package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Member is an identifier in its home. Its facts and consents have their own tables.
type Member struct {
	OwnID        string             `v:"name"`     // the customer's id if this member is the founder
	FirstSeen    state.Time         `v:"first"`    // event time of its earliest fact or consent
	Customer     string             `v:"customer"` // id; in a large home the label, see [Summary]
	Published    bool               `v:"told"`     // whether OwnID is known outside
	AliasOf      string             `v:"into"`     // the id that OwnID was published as merged into
	Version      int64              `v:"version"`  // of the last publication about OwnID
	Tier         string             `v:"tier"`     // Tier, Stage and Strategy: as last published for OwnID
	Stage        string             `v:"stage"`
	Strategy     string             `v:"strategy"`
	Stages       []event.BrandStage `v:"stages"` // as counted by [customerstats.StageCounts] for OwnID
	Identified   bool               `v:"found"`  // its anonymous orders are counted as identified
	TimelineRows int64              `v:"items"`  // above 0 if it has facts
	Consents     int64              `v:"consents"`
	Whereabouts  Whereabouts        `v:"stay"`
	Moves        int64              `v:"moves"`
	Erased       bool               `v:"erased"` // its data is deleted and it is about to leave

	Following *Following `v:"following" since:"feature.Segments" rare:"true"` // of OwnID

	// Which events other identifiers pass on to this one depends on their order of arrival, and customers must not.
	// So if FirstSeen is the time of such an event, FirstDirect takes its place in [identity.Partition].
	IsFirstIndirect bool       `v:"first_indirect" since:"feature.Subjects" rare:"true"`
	FirstDirect     state.Time `v:"first_direct" since:"feature.Subjects" rare:"true"`

	// ContestedSince is set once the links that contested the member are erased; see standing.go.
	ContestedSince state.Time `v:"contested" since:"feature.Subjects" rare:"true"`

	// LacksRetailerEvent marks an email address or phone number that was seen, but not in an event of the retailer.
	LacksRetailerEvent bool `v:"lacks_retailer_event" since:"feature.Subjects" rare:"true"`
	// WasSplitOff is set once an erasure has deleted the split that kept the member's customer apart.
	WasSplitOff bool `v:"was_split_off" since:"feature.Subjects" rare:"true"`
	// Splits are those that have divided the member's customer, the oldest first.
	Splits []PastSplit `v:"splits" since:"feature.Subjects" rare:"true"`
	// UnlinkedAt is the time of a split that has withdrawn a link of the member, until the next regrouping.
	UnlinkedAt state.Time `v:"unlinked_at" since:"feature.Subjects" rare:"true"`

	Retention *Retention `v:"retention" since:"feature.Retention" rare:"true"`

	// IsTierEarned says that Tier is above the lowest, and was valued at feature.EarnedValue; see legacy_tier.go.
	IsTierEarned bool `v:"tier_earned" since:"feature.EarnedValue" rare:"true"`

	Outputs *Outputs `v:"outputs" since:"feature.StateTopics" rare:"true"` // nil if all its fields are zero
}

// Outputs is what a member needs for the optional outputs. It is behind one pointer, because every event copies and
// encodes members, also in a cluster without these outputs.
type Outputs struct {
	// StateHash stands for the state that was last sent for OwnID. It is 0 if the id is not on the topic; see state.go.
	StateHash uint64 `v:"state_hash"`
	// RecipientsHash stands for the recipients that the action stage last got for OwnID; see recipient.go.
	RecipientsHash uint64 `v:"recipients_hash"`
	// HasRecipient is set once the member's own encrypted value is stored.
	HasRecipient bool `v:"has_recipient"`
}

func (m *Member) readOutputs() Outputs {
	if m.Outputs == nil {
		return Outputs{}
	}
	return *m.Outputs
}

// changeOutputs changes a copy, because the stored row shares the pointer.
func (m *Member) changeOutputs(change func(*Outputs)) {
	outputs := m.readOutputs()
	change(&outputs)
	m.Outputs = nil
	if outputs != (Outputs{}) {
		m.Outputs = &outputs
	}
}

// MostBytes implements operators.Sized.
func (m *Member) MostBytes() int {
	w := &m.Whereabouts
	n := 200 + len(m.OwnID) + len(m.Customer) + len(m.AliasOf) + len(m.Tier) + len(m.Stage) + len(m.Strategy) + len(w.Location) + len(w.Zone) + len(w.District) + len(w.Staff)
	if a := w.Agents; a != nil {
		n += 40 + len(a.Last.Staff) + len(a.Exclusive.Staff)
	}
	if m.IsFirstIndirect || m.ContestedSince != 0 || m.LacksRetailerEvent || m.WasSplitOff || len(m.Splits) > 0 {
		n += 30 + 24*len(m.Splits)
	}
	if m.IsTierEarned {
		n += 12
	}
	if m.UnlinkedAt != 0 {
		n += 12
	}
	if m.Outputs != nil {
		n += 80 // with the rare fields before it
	}
	if m.Retention != nil {
		n += 48
	}
	if m.Following != nil {
		n += 40 + 48*len(m.Following.Segments)
	}
	for i := range m.Stages {
		n += 8 + len(m.Stages[i].Brand) + len(m.Stages[i].Stage)
	}
	return n
}

// precededBy reports whether t is before the member was first seen.
func (m *Member) precededBy(t state.Time) bool { return m.FirstSeen == 0 || t < m.FirstSeen }

// firstSighting returns the time of the earliest event that arrived at the member itself, or 0.
func (m *Member) firstSighting() state.Time {
	if m.IsFirstIndirect {
		return m.FirstDirect
	}
	return m.FirstSeen
}

func (m *Member) isUsedByRetailer() bool { return m.FirstSeen != 0 && !m.LacksRetailerEvent }

// noteSighting records an event's time. route is nil for most events.
func (m *Member) noteSighting(t state.Time, route *event.SubjectRoute) {
	direct := m.firstSighting()
	if (route == nil || route.Kind == event.RouteDirect) && (direct == 0 || t < direct) {
		direct = t
	}
	if m.precededBy(t) {
		m.FirstSeen = t
	}
	m.IsFirstIndirect, m.FirstDirect = direct != m.FirstSeen, 0
	if m.IsFirstIndirect {
		m.FirstDirect = direct
	}
}

// Link is the evidence that two identifiers belong to one person.
type Link struct {
	A        string             `v:"a"`
	B        string             `v:"b"`
	Evidence event.LinkEvidence `v:"evidence"`
	Proposed bool               `v:"proposed"`                            // it was refused, and an alert has asked for a review
	Since    state.Time         `v:"since"`                               // when the two were first linked
	Strict   bool               `v:"strict" since:"feature.StrictLogins"` // it was not authenticated before feature.StrictLogins

	IsRanked bool `v:"ranked" since:"feature.Subjects" rare:"true"` // it was first stored at that level
}

func (l *Link) asLink() identity.Link {
	return identity.Link{A: l.A, B: l.B, Evidence: l.Evidence, Strict: l.Strict, IsRanked: l.IsRanked}
}

// resident is a member with its key.
type resident struct {
	key      string
	formerID string // its customer's id when it was read
	Member
}

func (r *resident) asMember() identity.Member {
	return identity.Member{Key: r.key, Name: r.OwnID, First: r.firstSighting(), ContestedSince: r.ContestedSince,
		IsUsedByRetailer: r.isUsedByRetailer()}
}

func asMembers(list []resident) []identity.Member {
	all := make([]identity.Member, 0, len(list))
	for i := range list {
		all = append(all, list[i].asMember())
	}
	return all
}

func listKeys(list []resident) (keys []string) {
	for i := range list {
		keys = append(keys, list[i].key)
	}
	return keys
}

// founderIndex returns the index of the member that id was derived from, or -1.
func founderIndex(list []resident, id string) int {
	return slices.IndexFunc(list, func(r resident) bool { return r.OwnID == id })
}

func containsSorted(sorted []string, key string) bool {
	_, found := slices.BinarySearch(sorted, key)
	return found
}

// identifiesPerson reports whether any key is more than a payment token.
func identifiesPerson(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return identity.TypeOf(key) != identity.PaymentToken })
}

// contactMedia lists the media by which a customer can be reached.
func contactMedia(list []resident) (all []string) {
	for i := range list {
		if m := mediumOf[identity.TypeOf(list[i].key)]; m != "" && !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	slices.Sort(all)
	return all
}

var mediumOf = map[string]string{"device": "push", "email": "email", "phone": "phone", "wechat_openid": "wechat", "weibo": "weibo"}
