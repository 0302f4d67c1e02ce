package customer

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Handed ("member.handed", home → home) hands identifiers over with all that they have
// brought. Their links come first: so whoever is here already can be seen to wait for
// the others.
type Handed struct {
	Links   []Link         `v:"links"`
	Members []HandedMember `v:"members"`
	Last    bool           `v:"last"`
	From    string         `v:"from" since:"2"` // the sending home
}

// HandedMember is all that is kept of an identifier.
type HandedMember struct {
	Identifier string          `v:"identifier"`
	Member     Member          `v:"member"`
	Partial    Partial         `v:"partial"`
	Timeline   []event.Fact    `v:"timeline"`
	Consents   []event.Consent `v:"consents"`
}

// How much one message holds.
const (
	membersAtOnce = 4
	linksAtOnce   = 1_000
)

// link keeps why an identifier is linked with another, or that it is no more. If the
// other one lives elsewhere, both homes have to meet.
func (h *home) link(key string, l *event.MemberLink) {
	if l.Evidence == nil && h.large != nil {
		if i := &h.large.Invitation; i.Host == key && i.Guest == l.Other {
			*i = Invitation{}
		}
		h.withdrawLink(key, l.Other, l.Because)
		h.withdrawLink(l.Other, key, l.Because)
		return
	}
	if l.Evidence == nil {
		h.o.links.Delete(h.c, hold.Key(key, l.Other))
		h.o.links.Delete(h.c, hold.Key(l.Other, key))
		h.settle(l.Because)
		return
	}
	before := h.o.links.Stored(h.c, hold.Key(key, l.Other))
	h.o.links.Set(h.c, hold.Key(key, l.Other), Link{A: key, B: l.Other, Evidence: *l.Evidence, Since: l.Since, Proposed: before != nil && before.Proposed})
	_, here := h.o.members.Get(h.c, l.Other)
	if h.large != nil {
		h.indexLink(&identity.Link{A: key, B: l.Other, Evidence: *l.Evidence}, before)
	} else if here {
		h.settle(nil)
	}
	if !here {
		h.noteInvitation(key, l.Other)
		h.o.Seek.Emit(h.c, l.Other, h.invitation(l.Other, key, h.c.Key()))
	}
}

// invitation asks an identifier's home to meet the one where another is.
func (h *home) invitation(key, other, home string) *event.MemberTold {
	return &event.MemberTold{Identifier: key, Move: event.Wherever, Meeting: &event.HomeMeeting{Home: home, Other: other, Size: int64(h.o.members.Count(h.c))}}
}

// meet brings an identifier, which is here, together with another one, which was at
// some home: the larger home gives way.
func (h *home) meet(key string, m *event.HomeMeeting) {
	self := h.c.Key()
	_, here := h.o.members.Get(h.c, m.Other)
	_, linked := h.o.links.Get(h.c, hold.Key(key, m.Other))
	switch {
	case !here && !linked && identity.Keeps(key, m.Other): // the link was withdrawn meanwhile
	case here && h.large != nil: // it was taken in when he came
	case here:
		h.settle(nil)
	case m.Size+int64(h.o.members.Count(h.c)) > MaxMembers && m.Home != self:
		h.refuse(key, m)
	case m.Home < self && h.large != nil:
		h.repartition(key, m)
	case m.Home < self:
		h.hand(h.component(key), m.Home)
		h.reply(key, m, m.Home)
	default:
		h.noteInvitation(key, m.Other)
		h.reply(key, m, self)
	}
}

// maxTurns is how often two who look for each other are passed on in one go.
const maxTurns = 3

// reply asks the other one to come to a home where an identifier is now, or to have all
// of that come to him. He may have left meanwhile: then he is followed.
func (h *home) reply(key string, m *event.HomeMeeting, home string) {
	if m.Turns >= maxTurns { // others move too; a new beginning, because causes may not form long chains
		h.o.inviting.Set(h.c, key+"\x00"+m.Other, h.c.LogTime())
		return
	}
	answer := h.invitation(m.Other, key, home)
	answer.Meeting.Turns = m.Turns + 1
	if m.Home == h.c.Key() {
		h.passOn(answer)
		return
	}
	h.o.Forward.Emit(h.c, m.Home, answer)
}

func (o *Operator) invite(c operators.Context, id string) error {
	key, other, _ := strings.Cut(id, "\x00")
	h := o.open(c)
	if _, here := o.members.Get(c, key); here {
		o.Seek.Emit(c, other, h.invitation(other, key, c.Key()))
	} else {
		h.passOn(h.invitation(key, other, c.Key()))
	}
	return nil
}

// refuse drops the link between two homes that are too large for one.
func (h *home) refuse(key string, m *event.HomeMeeting) {
	shown := identity.Short(key)
	h.o.Alert.Emit(h.c, shown, &event.IdentityAlert{Kind: "large", Identifier: shown, Size: m.Size + int64(h.o.members.Count(h.c))})
	h.o.Forward.Emit(h.c, m.Home, &event.MemberTold{Identifier: m.Other, Move: event.Wherever, Link: &event.MemberLink{Other: key}})
	h.link(key, &event.MemberLink{Other: m.Other})
}

// component lists all that is linked with an identifier.
func (h *home) component(key string) []string { return h.linked(key, math.MaxInt64) }

// linked lists all that was linked with an identifier up to a time.
func (h *home) linked(key string, until state.Time) []string {
	var links []identity.Link
	h.o.links.Scan(h.c, "", func(_ string, l *Link) bool {
		if l.Since <= until {
			links = append(links, identity.Link{A: l.A, B: l.B})
		}
		return true
	})
	parts := identity.Components(links, members(h.all()))
	i := slices.IndexFunc(parts, func(p identity.Customer) bool {
		_, found := slices.BinarySearch(p.Members, key)
		return found
	})
	return parts[i].Members
}

// hand gives identifiers to another home, and tells them that they have left.
func (h *home) hand(keys []string, to string) {
	h.handLinks(keys, to)
	h.handMembers(keys, to, true)
}

// sender is how this home signs what it hands over.
func (h *home) sender() string {
	if h.c.Level() < largeLevel {
		return ""
	}
	return h.c.Key()
}

func (h *home) handLinks(keys []string, to string) {
	var links []Link
	for _, key := range keys {
		links = append(links, taken(h.c, h.o.links, hold.Key(key))...)
	}
	for some := range slices.Chunk(links, linksAtOnce) {
		h.o.Hand.Emit(h.c, to, &Handed{Links: some, From: h.sender()})
	}
}

func (h *home) handMembers(keys []string, to string, last bool) {
	for _, key := range keys {
		m, _ := h.o.members.Get(h.c, key)
		if m.Name == m.Customer || h.c.Level() >= largeLevel { // what is left of an alias would outlast his erasure
			h.forget(m.Name)
		}
		m.Moves++
		h.o.members.Set(h.c, key, m)
		h.o.moved.Set(h.c, movedRow(key, m.Moves), Moved{Home: to, Move: m.Moves})
	}
	for i := 0; i < len(keys); i += membersAtOnce {
		end := min(i+membersAtOnce, len(keys))
		handed := &Handed{Last: last && end == len(keys), From: h.sender()}
		for _, key := range keys[i:end] {
			handed.Members = append(handed.Members, h.pack(key))
		}
		h.o.Hand.Emit(h.c, to, handed)
	}
	for _, key := range keys {
		_, m, _ := h.next(key, event.Wherever)
		h.o.Placed.Emit(h.c, key, &event.MemberPlaced{Home: h.c.Key(), Left: true, Move: m.Move})
	}
}

// pack takes all of an identifier out of the rows.
func (h *home) pack(key string) HandedMember {
	m, _ := h.o.members.Get(h.c, key)
	part := h.wholePartial(key)
	m.Items, part.Items = m.Items+part.Items, 0
	p := HandedMember{Identifier: key, Member: m, Partial: *part,
		Timeline: taken(h.c, h.o.timeline, hold.Key(key)),
		Consents: taken(h.c, h.o.consents, hold.Key(key)),
	}
	h.o.members.Delete(h.c, key)
	h.deletePartial(key)
	return p
}

// taken deletes rows and returns what stood in them.
func taken[R any](c operators.Context, t operators.Table[R], prefix string) (list []R) {
	rows := rowsOf(c, t, prefix)
	for _, row := range rows {
		r, _ := t.Get(c, row)
		list = append(list, r)
		t.Delete(c, row)
	}
	return list
}

// take takes identifiers in from another home.
func (o *Operator) take(c operators.Context, e *Handed) error {
	for _, l := range e.Links {
		o.links.Set(c, hold.Key(l.A, l.B), l)
	}
	for i := range e.Members {
		p := &e.Members[i]
		key := p.Identifier
		o.members.Set(c, key, p.Member)
		o.partials.Set(c, key, p.Partial)
		for j := range p.Timeline {
			o.timeline.Set(c, factRow(key, &p.Timeline[j]), p.Timeline[j])
		}
		for j := range p.Consents {
			o.consents.Set(c, consentRow(key, &p.Consents[j]), p.Consents[j])
		}
	}
	if h := o.open(c); h.large != nil {
		h.noteArrival(e)
		h.close()
	} else if e.Last {
		o.gathering.Set(c, "", c.LogTime())
		h.settle(nil)
		h.arrived()
	}
	return nil
}

// gather invites whoever is linked with somebody here and lives elsewhere: he may have
// gone on before all of them had come. It is a timer's call, because it may take many
// turns until all who move at the same time are together.
func (o *Operator) gather(c operators.Context, _ string) error {
	h := o.open(c)
	if h.large != nil { // it has become so since, and its first pass invites them
		h.close()
		return nil
	}
	for _, l := range h.allLinks() {
		_, a := o.members.Get(c, l.A)
		_, b := o.members.Get(c, l.B)
		if a && !b {
			o.Seek.Emit(c, l.B, h.invitation(l.B, l.A, c.Key()))
		}
		if b && !a {
			o.Seek.Emit(c, l.A, h.invitation(l.A, l.B, c.Key()))
		}
	}
	return nil
}

// Moved is where an identifier went from here.
type Moved struct {
	Home string `v:"home"`
	Move int64  `v:"move"` // its number
}

// maxHops is how often something is passed on in one go: causes may not form long chains,
// and who has moved twenty times has a long one behind him.
const maxHops = 6

// relayedAtOnce is how much of what waits is passed on in one call.
const relayedAtOnce = 1_000

// passOn sends something the way that an identifier has gone, or, if nothing is known
// of it here, to the identifier itself.
func (h *home) passOn(e *event.MemberTold) {
	row, _, known := h.next(e.Identifier, e.Move)
	if !known {
		h.o.Seek.Emit(h.c, e.Identifier, e)
		return
	}
	waits, last := false, fmt.Sprintf("%016d", 0)
	h.o.passing.Scan(h.c, row, func(other string, _ *event.MemberTold) bool {
		waits, last = true, after(other[len(row):])
		return true
	})
	if !waits && e.Hops < maxHops {
		h.forward(e)
		return
	}
	h.o.passing.Set(h.c, row+last, *e)
	h.o.relaying.Set(h.c, "", h.c.LogTime())
}

// after is the number after another, as both stand in rows.
func after(number string) string {
	n, _ := strconv.ParseInt(number, 10, 64) // we have written it
	return fmt.Sprintf("%016d", n+1)
}

// relay passes on what waits, in order.
func (o *Operator) relay(c operators.Context, _ string) error {
	h, rows := o.open(c), firstRows(c, o.passing, "", relayedAtOnce+1)
	if len(rows) > relayedAtOnce {
		rows = rows[:relayedAtOnce]
		o.relaying.Set(c, "", c.LogTime())
	}
	for _, row := range rows {
		e, _ := o.passing.Get(c, row)
		o.passing.Delete(c, row)
		e.Hops = 0
		h.forward(&e)
	}
	return nil
}

func (h *home) forward(e *event.MemberTold) {
	row, to, known := h.next(e.Identifier, e.Move)
	if !known { // cleared meanwhile
		h.o.Seek.Emit(h.c, e.Identifier, e)
		return
	}
	if e.Follow || e.Leave != "" { // nothing else comes this way
		h.o.moved.Delete(h.c, row)
	}
	on := *e
	on.Hops++
	if e.Move != event.Wherever {
		on.Move = to.Move
	}
	h.o.Forward.Emit(h.c, to.Home, &on)
}

func movedRow(key string, move int64) string { return hold.Key(key, fmt.Sprintf("%016d", move)) }

// next is the move of an identifier that came after another one, or its last from here.
func (v *view) next(key string, move int64) (row string, to Moved, known bool) {
	if move != event.Wherever {
		row = movedRow(key, move+1)
		to, known = v.o.moved.Get(v.r, row)
		return row, to, known
	}
	v.o.moved.Scan(v.r, hold.Key(key), func(last string, m *Moved) bool {
		row, to, known = last, *m, true
		return true
	})
	return row, to, known
}

// cleared forgets moves of an identifier, up to one, that nothing follows any more.
func (h *home) cleared(key string, move int64) {
	for _, row := range rowsOf(h.c, h.o.moved, hold.Key(key)) {
		if row <= movedRow(key, move) {
			h.o.moved.Delete(h.c, row)
		}
	}
}
