package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// linker stores and withdraws links, and brings their two ends into one home.
type linker struct {
	*call
	linkIndex   *linkIndex
	inviter     *inviter
	mover       *mover
	partitioner *partitioner
	passes      *passPlanner
	updater     *indexUpdater

	forward operators.Out[event.MemberUpdated]
	placed  operators.Out[event.MemberPlaced]
	alert   operators.Out[event.IdentityAlert]
}

// updateLink stores or withdraws a link, and invites the other end if it lives elsewhere.
func (lk *linker) updateLink(key string, l *event.MemberLink) {
	if l.SplitAt != 0 {
		lk.roster.noteUnlinking(key, l.SplitAt)
	}
	if l.Evidence == nil && lk.large != nil {
		lk.endInvitation(key, l.Other)
		lk.linkIndex.withdrawLink(key, l.Other, l.Because)
		lk.linkIndex.withdrawLink(l.Other, key, l.Because)
		return
	}
	if l.Evidence == nil {
		lk.roster.links.Delete(lk.c, operators.RowKey(key, l.Other))
		lk.roster.links.Delete(lk.c, operators.RowKey(l.Other, key))
		lk.partitioner.partitionHome(l.Because)
		return
	}
	before := lk.roster.links.Stored(lk.c, operators.RowKey(key, l.Other))
	if links := lk.roster.countLimitedLinks(); before == nil && links >= maxHomeLinks {
		operators.CountForgotten(lk.c, "connected_links", 1)
		lk.alertLarge(key, links+1)
		return
	}
	strict := lk.c.Level() >= feature.StrictLogins && (before == nil || before.Strict || !before.Evidence.Authenticated)
	link := &Link{A: key, B: l.Other, Evidence: *l.Evidence, Since: l.Since, Strict: strict,
		Proposed: before != nil && before.Proposed,
		IsRanked: lk.c.Level() >= feature.Subjects && (before == nil || before.IsRanked)}
	lk.roster.links.Put(lk.c, operators.RowKey(key, l.Other), link)
	_, here := lk.roster.members.Get(lk.c, l.Other)
	if lk.large != nil {
		lk.large.Irregular = lk.large.Irregular || identity.IsIrregular(l.Evidence)
		if here {
			lk.linkIndex.noteReason(key, l.Other, l.Because)
		}
		lk.updater.indexLink(new(link.asLink()), before)
	} else if here {
		lk.partitioner.partitionHome(l.Because)
	}
	if !here {
		lk.inviter.noteInvitation(key, l.Other)
		lk.inviter.inviteGuest(key, l.Other)
	}
}

// endInvitation lets a large home stop waiting for a guest.
func (lk *linker) endInvitation(host, guest string) {
	if i := &lk.large.Invitation; i.Host == host && i.Guest == guest {
		*i = Invitation{}
	}
}

// handleErasedGuest drops the link to an erased identifier that has declined an invitation. It keeps a later
// authenticated link: the invitation has only overtaken the message that readmits the identifier. The link's owner
// then reports the link again, and that report may arrive before this refusal.
func (lk *linker) handleErasedGuest(e *event.MemberUpdated) {
	l := lk.roster.links.Stored(lk.c, operators.RowKey(e.Identifier, e.Link.Other))
	switch {
	case l == nil || !l.Evidence.Authenticated || l.Evidence.Time <= e.Erased:
		lk.updateLink(e.Identifier, e.Link)
	case lk.large != nil:
		lk.endInvitation(e.Identifier, e.Link.Other)
	}
}

// answerGuest admits a guest to a small home, or declines. Its link follows, and until then a pass would
// hand it over to its own key. The result is what is left of the message to dispatch, or nil.
func (lk *linker) answerGuest(e *event.MemberUpdated) *event.MemberUpdated {
	g, host := e.Guest, lk.roster.members.Stored(lk.c, e.Identifier)
	answer := &event.MemberPlaced{Home: lk.c.Key(), Move: g.Move, Asked: true}
	switch guest := lk.roster.members.Stored(lk.c, g.Identifier); {
	case guest != nil: // repeated after a recovery
		answer.Move = guest.Moves
	case lk.large != nil || lk.c.Key() > g.Identifier || host == nil && e.Name == "" || host != nil && host.Erased:
		answer = &event.MemberPlaced{Asked: true}
	default:
		lk.roster.members.Set(lk.c, g.Identifier, Member{OwnID: g.Name, Customer: g.Name, Moves: g.Move})
	}
	lk.placed.Emit(lk.c, g.Identifier, answer)
	if e.Name == "" {
		return nil
	}
	return &event.MemberUpdated{Identifier: e.Identifier, Name: e.Name, Move: e.Move} // the host is new too
}

// handleInvitation brings key, which is here, and m.Other into the home with the smaller key.
func (lk *linker) handleInvitation(key string, m *event.HomeMerge) {
	self := lk.c.Key()
	other, linked := lk.roster.members.Stored(lk.c, m.Other), lk.roster.links.Stored(lk.c, operators.RowKey(key, m.Other)) != nil
	here := other != nil
	switch {
	case !here && !linked && identity.OwnsLink(key, m.Other): // the link was withdrawn meanwhile
	case here && lk.large != nil: // the link was indexed on arrival
	case here && lk.c.Level() >= feature.FewerInvitations && key != m.Other && other.Customer == lk.roster.members.Stored(lk.c, key).Customer: // they have met
	case here:
		lk.partitioner.partitionHome(nil)
	case m.Size+int64(lk.roster.members.Count(lk.c)) > MaxMembers && m.Home != self:
		operators.CountForgotten(lk.c, "connected_identifiers", 1)
		lk.refuseInvitation(key, m, m.Size+int64(lk.roster.members.Count(lk.c)))
	case m.Links+lk.roster.countLimitedLinks() > maxHomeLinks && m.Home != self:
		operators.CountForgotten(lk.c, "connected_links", 1)
		lk.refuseInvitation(key, m, m.Links+lk.roster.countLimitedLinks())
	case m.Home < self && lk.large != nil:
		lk.passes.planPass(key, m)
	case m.Home < self:
		lk.mover.handOver(lk.roster.listMovers(key), m.Home)
		lk.inviter.answerInvitation(key, m, m.Home)
	default:
		lk.inviter.noteInvitation(key, m.Other)
		lk.inviter.answerInvitation(key, m, self)
	}
}

// refuseInvitation drops the link between two homes that together would have too many identifiers or links.
func (lk *linker) refuseInvitation(key string, m *event.HomeMerge, size int64) {
	lk.alertLarge(key, size)
	lk.forward.Emit(lk.c, m.Home, &event.MemberUpdated{Identifier: m.Other, Move: event.Wherever, Link: &event.MemberLink{Other: key}})
	lk.updateLink(key, &event.MemberLink{Other: m.Other})
}

func (lk *linker) alertLarge(key string, size int64) {
	shown := identity.ShortKey(key)
	lk.alert.Emit(lk.c, shown, &event.IdentityAlert{Kind: "large", Identifier: shown, Size: size})
}
