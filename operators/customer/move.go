package customer

import (
	"math"
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Handover ("member.handed") moves identifiers with all their data to another home, in several
// messages. Links go first, so that the receiver can tell who is still missing.
//
// A link to an identifier that lives elsewhere starts a meeting: the homes exchange
// invitations until the one with the greater key hands the connected members over.
type Handover struct {
	Links   []Link         `v:"links"`
	Members []HandedMember `v:"members"`
	Last    bool           `v:"last"`
	From    string         `v:"from" since:"feature.LargeHomes"` // the sending home
}

// HandedMember is a member with all its rows.
type HandedMember struct {
	Identifier string          `v:"identifier"`
	Member     Member          `v:"member"`
	Partial    PartialProfile  `v:"partial"`
	Timeline   []event.Fact    `v:"timeline"`
	Consents   []event.Consent `v:"consents"`
	History    *HandedHistory  `v:"history" since:"feature.CustomerHistory"` // if it has one; then Partial and Timeline are empty

	Traits  []event.Trait   `v:"traits" since:"feature.Traits" rare:"true"`
	Journey *credit.Journey `v:"journey" since:"feature.Credits" rare:"true"`
}

// Limits of one [Handover].
const (
	membersPerMessage = 4
	linksPerMessage   = 1_000
)

// updateLink stores or withdraws a link, and invites the other end if it lives elsewhere.
func (tx *txn) updateLink(key string, l *event.MemberLink) {
	if l.Evidence == nil && tx.large != nil {
		if i := &tx.large.Invitation; i.Host == key && i.Guest == l.Other {
			*i = Invitation{}
		}
		tx.withdrawLink(key, l.Other, l.Because)
		tx.withdrawLink(l.Other, key, l.Because)
		return
	}
	if l.Evidence == nil {
		tx.o.links.Delete(tx.c, operators.RowKey(key, l.Other))
		tx.o.links.Delete(tx.c, operators.RowKey(l.Other, key))
		tx.partitionHome(l.Because)
		return
	}
	before := tx.o.links.Stored(tx.c, operators.RowKey(key, l.Other))
	strict := tx.c.Level() >= feature.StrictLogins && (before == nil || before.Strict || !before.Evidence.Authenticated)
	tx.o.links.Set(tx.c, operators.RowKey(key, l.Other), Link{A: key, B: l.Other, Evidence: *l.Evidence, Since: l.Since,
		Strict: strict, Proposed: before != nil && before.Proposed})
	_, here := tx.o.members.Get(tx.c, l.Other)
	if tx.large != nil {
		tx.indexLink(&identity.Link{A: key, B: l.Other, Evidence: *l.Evidence, Strict: strict}, before)
	} else if here {
		tx.partitionHome(nil)
	}
	if !here {
		tx.noteInvitation(key, l.Other)
		tx.o.Seek.Emit(tx.c, l.Other, tx.newInvitation(l.Other, key, tx.c.Key()))
	}
}

// answerGuest admits a guest to a small home, or declines. Its link follows, and until then a pass would
// hand it over to its own key. The result is what is left of the message to dispatch, or nil.
func (tx *txn) answerGuest(e *event.MemberUpdated) *event.MemberUpdated {
	g, host := e.Guest, tx.o.members.Stored(tx.c, e.Identifier)
	answer := &event.MemberPlaced{Home: tx.c.Key(), Move: g.Move, Asked: true}
	switch guest := tx.o.members.Stored(tx.c, g.Identifier); {
	case guest != nil: // repeated after a recovery
		answer.Move = guest.Moves
	case tx.large != nil || tx.c.Key() > g.Identifier || host == nil && e.Name == "" || host != nil && host.Erased:
		answer = &event.MemberPlaced{Asked: true}
	default:
		tx.o.members.Set(tx.c, g.Identifier, Member{OwnID: g.Name, Customer: g.Name, Moves: g.Move})
	}
	if tx.o.Placed.Emit(tx.c, g.Identifier, answer); e.Name == "" {
		return nil
	}
	return &event.MemberUpdated{Identifier: e.Identifier, Name: e.Name, Move: e.Move} // the host is new too
}

// newInvitation asks the home of key to meet the home where other lives.
func (tx *txn) newInvitation(key, other, home string) *event.MemberUpdated {
	both := &struct {
		event.MemberUpdated
		meeting event.HomeMerge
	}{meeting: event.HomeMerge{Home: home, Other: other, Size: int64(tx.o.members.Count(tx.c))}}
	both.Identifier, both.Move, both.Meeting = key, event.Wherever, &both.meeting
	return &both.MemberUpdated
}

// handleInvitation brings key, which is here, and m.Other into the home with the smaller key.
func (tx *txn) handleInvitation(key string, m *event.HomeMerge) {
	self := tx.c.Key()
	other, linked := tx.o.members.Stored(tx.c, m.Other), tx.o.links.Stored(tx.c, operators.RowKey(key, m.Other)) != nil
	here := other != nil
	switch {
	case !here && !linked && identity.OwnsLink(key, m.Other): // the link was withdrawn meanwhile
	case here && tx.large != nil: // the link was indexed on arrival
	case here && tx.c.Level() >= feature.FewerInvitations && key != m.Other && other.Customer == tx.o.members.Stored(tx.c, key).Customer: // they have met
	case here:
		tx.partitionHome(nil)
	case m.Size+int64(tx.o.members.Count(tx.c)) > MaxMembers && m.Home != self:
		tx.refuseInvitation(key, m)
	case m.Home < self && tx.large != nil:
		tx.planPass(key, m)
	case m.Home < self:
		tx.handOver(tx.connectedMembers(key, math.MaxInt64), m.Home)
		tx.answerInvitation(key, m, m.Home)
	default:
		tx.noteInvitation(key, m.Other)
		tx.answerInvitation(key, m, self)
	}
}

// maxTurns bounds the invitations that two homes exchange in one chain of causes.
const maxTurns = 3

// answerInvitation tells the other identifier, wherever it is now, that key lives at home.
func (tx *txn) answerInvitation(key string, m *event.HomeMerge, home string) {
	if m.Turns >= maxTurns { // others are moving too; a timer starts a new chain of causes
		tx.o.inviteTimer.Set(tx.c, key+"\x00"+m.Other, tx.c.LogTime())
		return
	}
	answer := tx.newInvitation(m.Other, key, home)
	answer.Meeting.Turns = m.Turns + 1
	if m.Home == tx.c.Key() {
		tx.forwardInOrder(answer)
		return
	}
	tx.o.Forward.Emit(tx.c, m.Home, answer)
}

func (o *Operator) sendInvitation(c operators.Context, id string) error {
	key, other, _ := strings.Cut(id, "\x00")
	tx := o.beginTxn(c)
	if _, here := o.members.Get(c, key); here {
		o.Seek.Emit(c, other, tx.newInvitation(other, key, c.Key()))
	} else {
		tx.forwardInOrder(tx.newInvitation(key, other, c.Key()))
	}
	return nil
}

// refuseInvitation drops the link between two homes that together exceed [MaxMembers].
func (tx *txn) refuseInvitation(key string, m *event.HomeMerge) {
	shown := identity.ShortKey(key)
	tx.o.Alert.Emit(tx.c, shown, &event.IdentityAlert{Kind: "large", Identifier: shown, Size: m.Size + int64(tx.o.members.Count(tx.c))})
	tx.o.Forward.Emit(tx.c, m.Home, &event.MemberUpdated{Identifier: m.Other, Move: event.Wherever, Link: &event.MemberLink{Other: key}})
	tx.updateLink(key, &event.MemberLink{Other: m.Other})
}

// connectedMembers returns the members connected with key by links made up to a time.
func (tx *txn) connectedMembers(key string, until state.Time) []string {
	if tx.large == nil && tx.o.members.Count(tx.c) == 1 {
		return []string{key}
	}
	var links []identity.Link
	tx.o.links.Each(tx.c, "", func(_ string, l *Link) {
		if l.Since <= until {
			links = append(links, identity.Link{A: l.A, B: l.B})
		}
	})
	parts := identity.Components(links, asMembers(tx.allResidents()))
	i := slices.IndexFunc(parts, func(p identity.Customer) bool { return containsSorted(p.Members, key) })
	return parts[i].Members
}

// handOver moves members to another home and notifies their identifiers.
func (tx *txn) handOver(keys []string, to string) {
	tx.handLinks(keys, to)
	tx.handMembers(keys, to, true)
}

// senderKey returns [Handover.From], which must be empty below its feature level.
func (tx *txn) senderKey() string {
	if tx.c.Level() < feature.LargeHomes {
		return ""
	}
	return tx.c.Key()
}

func (tx *txn) handLinks(keys []string, to string) {
	var links []Link
	for _, key := range keys {
		links = append(links, tx.o.links.TakePrefix(tx.c, operators.RowKey(key))...)
	}
	for some := range slices.Chunk(links, linksPerMessage) {
		tx.o.HandOver.Emit(tx.c, to, &Handover{Links: some, From: tx.senderKey()})
	}
}

func (tx *txn) handMembers(keys []string, to string, last bool) {
	for _, key := range keys {
		m, _ := tx.o.members.Get(tx.c, key)
		if m.OwnID == m.Customer || tx.c.Level() >= feature.LargeHomes { // an alias's leftover check would outlive an erasure
			tx.cancelCheck(m.OwnID)
		}
		if m.Following != nil { // the new home sets its own
			tx.o.segmentTimer.Clear(tx.c, m.OwnID)
		}
		m.Moves++
		tx.o.members.Set(tx.c, key, m)
		tx.o.forwardings.Set(tx.c, forwardingRow(key, m.Moves), Forwarding{Home: to, Move: m.Moves})
	}
	for rest := keys; len(rest) > 0; {
		handed, full := &Handover{From: tx.senderKey()}, false
		for ; len(rest) > 0 && !full; rest = rest[1:] {
			m := tx.takeMember(rest[0])
			handed.Members = append(handed.Members, m)
			full = len(handed.Members) == membersPerMessage || m.History != nil && m.History.History.SealedLines > MaxTimeline
		}
		handed.Last = last && len(rest) == 0
		tx.o.HandOver.Emit(tx.c, to, handed)
	}
	for _, key := range keys {
		_, m, _ := tx.findForwarding(key, event.Wherever)
		tx.o.Placed.Emit(tx.c, key, &event.MemberPlaced{Home: tx.c.Key(), Left: true, Move: m.Move})
	}
}

// takeMember deletes and returns a member's rows.
func (tx *txn) takeMember(key string) HandedMember {
	m, _ := tx.o.members.Get(tx.c, key)
	p := HandedMember{Identifier: key, Member: m, History: tx.takeHistory(key)}
	if p.History == nil {
		tx.takeLegacyRows(&p)
	}
	p.Consents = tx.o.consents.TakePrefix(tx.c, operators.RowKey(key))
	p.Traits, p.Journey = tx.takeTraits(key), tx.takeJourney(key)
	tx.o.members.Delete(tx.c, key)
	return p
}

func (o *Operator) receiveHandover(c operators.Context, e *Handover) error {
	for _, l := range e.Links {
		o.links.Set(c, operators.RowKey(l.A, l.B), l)
	}
	for i := range e.Members {
		p := &e.Members[i]
		key := p.Identifier
		o.members.Set(c, key, p.Member)
		if p.History != nil {
			o.storeHistory(c, key, p.History)
		} else if c.Level() < feature.CustomerHistory || p.Partial.Newest != 0 {
			o.storeLegacyRows(c, p)
		}
		if len(p.Traits) > 0 {
			o.traits.Set(c, operators.RowKey(key), TraitSet{p.Traits})
		}
		if p.Journey != nil && !planted.Is("credit: a journey stays behind in a move") {
			o.journeys.Put(c, key, p.Journey)
		}
		for j := range p.Consents {
			o.consents.Set(c, consentRow(key, &p.Consents[j]), p.Consents[j])
		}
	}
	if tx := o.beginTxn(c); tx.large != nil {
		tx.noteArrival(e)
		tx.finishCall()
	} else if e.Last {
		if c.Level() < feature.FewerInvitations || tx.hasAbsentLink() {
			o.inviteAllTimer.Set(c, "", c.LogTime())
		}
		tx.partitionHome(nil)
		tx.resumeChecks()
	}
	return nil
}

func (tx *txn) hasAbsentLink() (absent bool) {
	tx.o.links.Each(tx.c, "", func(_ string, l *Link) {
		absent = absent || tx.o.members.Stored(tx.c, l.A) == nil || tx.o.members.Stored(tx.c, l.B) == nil
	})
	return absent
}

// inviteAbsent invites every linked identifier that lives elsewhere: it may have moved on
// before the handover was complete. It runs from a timer, because concurrent moves can take
// more turns to converge than a chain of causes allows.
func (o *Operator) inviteAbsent(c operators.Context, _ string) error {
	tx := o.beginTxn(c)
	if tx.large != nil { // it became large since; its first pass invites them
		tx.finishCall()
		return nil
	}
	for _, l := range tx.allLinks() {
		_, a := o.members.Get(c, l.A)
		_, b := o.members.Get(c, l.B)
		if a && !b {
			o.Seek.Emit(c, l.B, tx.newInvitation(l.B, l.A, c.Key()))
		}
		if b && !a {
			o.Seek.Emit(c, l.A, tx.newInvitation(l.A, l.B, c.Key()))
		}
	}
	return nil
}
