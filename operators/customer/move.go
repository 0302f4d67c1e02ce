package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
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

	Records []brandrecord.Handed `v:"records" since:"feature.BrandCustomers" rare:"true"` // they go ahead of their member
}

// Limits of one [Handover].
const (
	membersPerMessage = 4
	linksPerMessage   = 1_000
)

// mover hands members over to another home, and stores those that are handed to this one.
type mover struct {
	*call
	forwarder *forwarder
	data      *memberData
	brands    *brandKeeper
	segments  *segmentFollower
	valuer    *valuer
	expirer   *expirer

	placed    operators.Out[event.MemberPlaced]
	handovers operators.Out[Handover]
}

// handOver moves members to another home and notifies their identifiers.
func (mv *mover) handOver(keys []string, to string) {
	mv.handLinks(keys, to)
	for _, key := range keys {
		for more := true; more; {
			more = mv.handRecords(key, to)
		}
	}
	mv.handMembers(keys, to, true)
}

// handRecords sends some of a member's records of brands, and reports whether there were any.
func (mv *mover) handRecords(key, to string) (sent bool) {
	records := mv.brands.TakeRecords(key)
	if records != nil {
		mv.handovers.Emit(mv.c, to, &Handover{Records: records, From: mv.senderKey()})
	}
	return records != nil
}

// senderKey returns [Handover.From], which must be empty below its feature level.
func (mv *mover) senderKey() string {
	if mv.c.Level() < feature.LargeHomes {
		return ""
	}
	return mv.c.Key()
}

// handLinks sends the links that some members own.
func (mv *mover) handLinks(keys []string, to string) {
	var links []Link
	for _, key := range keys {
		links = append(links, mv.roster.links.TakePrefix(mv.c, operators.RowKey(key))...)
	}
	for some := range slices.Chunk(links, linksPerMessage) {
		mv.handovers.Emit(mv.c, to, &Handover{Links: some, From: mv.senderKey()})
	}
}

// handMembers leaves a forwarding for each member, sends the members with their rows, and then tells their
// identifiers. last says that these members end the handover.
func (mv *mover) handMembers(keys []string, to string, last bool) {
	for _, key := range keys {
		m, _ := mv.roster.members.Get(mv.c, key)
		if m.OwnID == m.Customer || mv.c.Level() >= feature.LargeHomes { // an alias's leftover check would outlive an erasure
			mv.valuer.cancelCheck(m.OwnID)
		}
		mayAwaitReview := m.needsReviews() || mv.c.Level() >= feature.ErasedBuyers && mv.policies.reviewsAll()
		if mayAwaitReview { // the new home sets its own
			mv.segments.cancelReview(m.OwnID)
		}
		m.Moves++
		mv.roster.members.Set(mv.c, key, m)
		mv.forwarder.storeForwarding(key, Forwarding{Home: to, Move: m.Moves})
	}
	for rest := keys; len(rest) > 0; {
		handed, full := &Handover{From: mv.senderKey()}, false
		for ; len(rest) > 0 && !full; rest = rest[1:] {
			m := mv.data.takeMember(rest[0])
			handed.Members = append(handed.Members, m)
			full = len(handed.Members) == membersPerMessage || m.History != nil && (m.History.History.SealedLines > MaxTimeline || m.History.Purchases != nil)
		}
		handed.Last = last && len(rest) == 0
		mv.handovers.Emit(mv.c, to, handed)
	}
	for _, key := range keys {
		_, m, _ := mv.forwarder.findForwarding(key, event.Wherever)
		mv.placed.Emit(mv.c, key, &event.MemberPlaced{Home: mv.c.Key(), Left: true, Move: m.Move})
	}
}

// receiveHandover stores a part of a handover. A small home regroups its members after the last part.
func (o *Operator) receiveHandover(c operators.Context, e *Handover) error {
	tx := o.bindTxn(c)
	tx.mover.storeHandover(e)
	tx.scheduler.openLarge() // only now, because these rows may make the home large
	tx.scheduler.openLargeForPurchases()
	if tx.large != nil {
		for i := range e.Links {
			tx.large.Irregular = tx.large.Irregular || identity.IsIrregular(&e.Links[i].Evidence)
		}
		tx.backlog.noteArrival(e)
		tx.scheduler.finishCall()
	} else if e.Last {
		if c.Level() < feature.FewerInvitations || tx.roster.hasAbsentLink() {
			o.inviteAllTimer.Set(c, "", c.LogTime())
		}
		tx.partitioner.partitionHome(nil)
		tx.publisher.resumeAllTimers()
	}
	return nil
}

func (mv *mover) storeHandover(e *Handover) {
	for _, l := range e.Links {
		mv.roster.links.Set(mv.c, operators.RowKey(l.A, l.B), l)
	}
	mv.brands.StoreRecords(e.Records)
	for i := range e.Members {
		mv.data.storeMember(&e.Members[i])
		if e.Members[i].Member.isEmptied() {
			mv.expirer.scheduleLeaving()
		}
	}
}
