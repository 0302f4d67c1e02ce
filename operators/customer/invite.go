package customer

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// inviter sends the invitations by which the homes of two linked identifiers find each other. A [linker]
// decides what to do with one that is received.
type inviter struct {
	*call
	forwarder *forwarder
	linkIndex *linkIndex

	forward     operators.Out[event.MemberUpdated]
	seek        operators.Out[event.MemberUpdated]
	inviteTimer operators.Timer
}

// Invitation is an unanswered request to the home of a newly linked identifier, the guest.
type Invitation struct {
	Host  string     `v:"host"`
	Guest string     `v:"guest"`
	Until state.Time `v:"until"`
}

// invitationTimeout breaks the deadlock of two homes that wait for each other.
const invitationTimeout = 10 * state.Second

// newInvitation asks the home of key to meet the home where other lives.
func (iv *inviter) newInvitation(key, other, home string) *event.MemberUpdated {
	both := &struct {
		event.MemberUpdated
		meeting event.HomeMerge
	}{meeting: event.HomeMerge{Home: home, Other: other, Size: int64(iv.roster.members.Count(iv.c))}}
	both.meeting.Links = iv.roster.countLimitedLinks()
	both.Identifier, both.Move, both.Meeting = key, event.Wherever, &both.meeting
	return &both.MemberUpdated
}

// inviteGuest invites the home of an identifier that is linked with host, who lives here.
func (iv *inviter) inviteGuest(host, guest string) {
	iv.seek.Emit(iv.c, guest, iv.newInvitation(guest, host, iv.c.Key()))
}

// inviteSelf makes this home partition itself again, in a call of its own.
func (iv *inviter) inviteSelf() {
	var m *event.MemberUpdated
	if key, first := operators.Seek(iv.c, iv.roster.members, "", ""); first != nil {
		m = iv.newInvitation(key, key, iv.c.Key())
	}
	iv.forward.Emit(iv.c, iv.c.Key(), m)
}

// maxTurns bounds the invitations that two homes exchange in one chain of causes.
const maxTurns = 3

// answerInvitation tells the other identifier, wherever it is now, that key lives at home.
func (iv *inviter) answerInvitation(key string, m *event.HomeMerge, home string) {
	if m.Turns >= maxTurns { // others are moving too; a timer starts a new chain of causes
		iv.inviteTimer.Set(iv.c, key+"\x00"+m.Other, iv.c.LogTime())
		return
	}
	answer := iv.newInvitation(m.Other, key, home)
	answer.Meeting.Turns = m.Turns + 1
	if m.Home == iv.c.Key() {
		iv.forwarder.forwardInOrder(answer)
		return
	}
	iv.forward.Emit(iv.c, m.Home, answer)
}

// awaitLinked records a link with an absent end, and invites that end.
func (iv *inviter) awaitLinked(owner, other string) {
	iv.linkIndex.noteAwaited(owner, other)
	if iv.roster.members.Stored(iv.c, owner) == nil {
		owner, other = other, owner
	}
	if iv.roster.members.Stored(iv.c, other) == nil {
		iv.inviteTimer.Set(iv.c, owner+"\x00"+other, iv.c.LogTime())
		iv.meter.work += emitWork // for the invitation that the timer sends
	}
}

// sendInvitation is the timer of one invitation. The host may have moved since it was set.
func (o *Operator) sendInvitation(c operators.Context, id string) error {
	host, guest, _ := strings.Cut(id, "\x00")
	o.beginTxn(c).inviter.resumeInvitation(host, guest)
	return nil
}

func (iv *inviter) resumeInvitation(host, guest string) {
	if _, here := iv.roster.members.Get(iv.c, host); here {
		iv.inviteGuest(host, guest)
	} else {
		iv.forwarder.forwardInOrder(iv.newInvitation(host, guest, iv.c.Key()))
	}
}

// inviteAbsent invites every linked identifier that lives elsewhere: it may have moved on
// before the handover was complete. It runs from a timer, because concurrent moves can take
// more turns to converge than a chain of causes allows.
func (o *Operator) inviteAbsent(c operators.Context, _ string) error {
	tx := o.beginTxn(c)
	if tx.large != nil { // it became large since; its first pass invites them
		tx.scheduler.finishCall()
		return nil
	}
	tx.inviter.inviteAllGuests()
	return nil
}

func (iv *inviter) inviteAllGuests() {
	for _, l := range iv.roster.allLinks() {
		_, a := iv.roster.members.Get(iv.c, l.A)
		_, b := iv.roster.members.Get(iv.c, l.B)
		if a && !b {
			iv.inviteGuest(l.A, l.B)
		}
		if b && !a {
			iv.inviteGuest(l.B, l.A)
		}
	}
}

// noteInvitation makes a large home remember that it expects a guest.
func (iv *inviter) noteInvitation(host, guest string) {
	if iv.large != nil {
		iv.large.Invitation = Invitation{Host: host, Guest: guest, Until: iv.c.LogTime() + invitationTimeout}
	}
}

// awaitsInvited reports whether the guest of a large home's last invitation may still come.
func (iv *inviter) awaitsInvited() bool {
	i := &iv.large.Invitation
	return iv.c.LogTime() < i.Until && iv.roster.members.Stored(iv.c, i.Guest) == nil && len(iv.roster.readResidents(i.Host)) > 0
}
