package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// A small home reads all of a customer's members for each event, and folds their partials, consents
// and traits. That is simple, but its cost grows with the customer. A large home keeps the results in an
// index, so that an event reads only a few members:
//
//   - The index is derived. Members, links, partials, consents and traits are the same rows in both kinds
//     of home, and a pass (repartition.go) rebuilds the index from them. So a home can become large or
//     small at any time, and a handover carries no index.
//   - Whatever adds to a member's rows adds to its customer's index rows in the same call. Otherwise
//     the next event would see an old profile.
//   - Nothing can be subtracted from a fold. Whatever takes away from a customer asks for a pass.
//
// A pass reads the whole home, so one for each new link would be too slow. incremental.go has the
// changes that need none.

// Summary is a customer in the index. Members and index rows refer to it by label, the
// customer's id at the last pass, so that a new id rewrites none of them. The row under a
// newer id holds only the label.
type Summary struct {
	Label      string              `v:"label"`
	Traits     identity.Traits     `v:"traits"`
	Weakest    *event.LinkEvidence `v:"weakest"` // the customer's last link in canonical order
	Media      []string            `v:"media"`
	Identified bool                `v:"identified"` // by more than payment tokens
}

// MemberRef names an identifier.
type MemberRef struct {
	Key string `v:"key"`
}

// indexer adds members to the index of a large home, and clears it.
type indexer struct {
	*call
	stays     *stayIndex
	histories *historyStore
	totals    *runningTotals
	consents  *consentStore
	traits    *traitStore
	publisher *publisher

	tables []indexTable // all of the index
}

// indexTable is a table of the index, whatever its rows are.
type indexTable interface {
	FirstKeys(r operators.Reader, prefix string, n int) []string
	DeleteKeys(c operators.Context, keys []string) []string
}

// indexMember adds a member's data to its customer's index rows.
func (ix *indexer) indexMember(key string) {
	m, _ := ix.roster.members.Get(ix.c, key)
	s := ix.roster.findSummary(m.Customer)
	before := s
	if s.Label == "" { // a newcomer keeps their id until the next pass
		s.Label, s.Traits.ID = m.Customer, m.Customer
	}
	if m.OwnID == s.Traits.ID {
		s.Traits.Founder = key
		ix.publisher.resumeTimers(&m)
	}
	if medium := mediumOf[identity.TypeOf(key)]; medium != "" && !slices.Contains(s.Media, medium) {
		s.Media = append(slices.Clip(s.Media), medium)
		slices.Sort(s.Media)
	}
	s.Identified = s.Identified || identity.TypeOf(key) != identity.PaymentToken
	if s.Label != before.Label || s.Traits.Founder != before.Traits.Founder || len(s.Media) != len(before.Media) || s.Identified != before.Identified {
		ix.roster.storeSummary(&s)
	}
	if m.Customer != s.Label {
		ix.roster.relabelMember(key, s.Label)
	}
	if part := ix.histories.wholePartial(key); part.Newest != 0 || part.HasTimezone() {
		ix.totals.addToTotal(s.Label, part)
	}
	ix.stays.indexStay(s.Label, key, Whereabouts{}, m.Whereabouts)
	if traits := ix.traits.storedTraits(key); len(traits) > 0 {
		ix.traits.indexTraits(s.Label, traits)
	}
	if m.Consents > 0 {
		ix.consents.indexConsentsOf(key, s.Label)
	}
}

// deleteBatchRows is how many rows of a table one task deletes.
const deleteBatchRows = 128

// clearIndex deletes a batch of index rows with a prefix, and reports whether it was the last.
func (ix *indexer) clearIndex(prefix string) (done bool) {
	for _, table := range ix.tables {
		rows := table.FirstKeys(ix.c, prefix, deleteBatchRows)
		table.DeleteKeys(ix.c, rows)
		if len(rows) == deleteBatchRows {
			return false
		}
	}
	return true
}

// canDropIndex reports whether dropping the index of a home with few members is no more than a step's work.
func (ix *indexer) canDropIndex() bool {
	return ix.totals.countEvicted()+ix.consents.countIndexedConsents() <= deleteBatchRows
}

// dropIndex gives the members their customers' ids in place of labels, and deletes the index.
func (ix *indexer) dropIndex() {
	list := ix.roster.allResidents()
	for i := range list {
		ix.roster.relabelMember(list[i].key, list[i].formerID)
	}
	for done := false; !done; {
		done = ix.clearIndex("")
	}
}

// linkIndex keeps what a large home must know of its links between passes: which wait for an absent
// identifier, and why others were withdrawn.
type linkIndex struct {
	*call

	awaited   operators.Table[MemberRef]
	withdrawn operators.Table[event.LinkEvidence]
}

// noteAwaited records that the other end of an owner's link is absent.
func (li *linkIndex) noteAwaited(owner, other string) {
	li.awaited.Set(li.c, operators.RowKey(other, owner), MemberRef{owner})
}

// withdrawLink deletes a link of a large home, if it is there.
func (li *linkIndex) withdrawLink(owner, other string, because *event.LinkEvidence) {
	if li.roster.links.Stored(li.c, operators.RowKey(owner, other)) == nil {
		return
	}
	li.roster.links.Delete(li.c, operators.RowKey(owner, other))
	li.awaited.Delete(li.c, operators.RowKey(other, owner))
	counted := len(li.roster.readResidents(owner, other)) == 2
	li.large.Dirty = li.large.Dirty || counted || li.large.Misplaced
	if counted {
		li.noteReason(owner, other, because)
	}
}

// noteReason keeps a withdrawn link, which may be nil, for the splits that the next pass announces.
func (li *linkIndex) noteReason(owner, other string, because *event.LinkEvidence) {
	if because != nil {
		li.withdrawn.Set(li.c, owner, *because)
		li.withdrawn.Set(li.c, other, *because)
	}
}

// withdrawLinksTo withdraws the links that wait for an identifier.
func (li *linkIndex) withdrawLinksTo(key string) {
	for _, owner := range li.awaited.TakePrefix(li.c, operators.RowKey(key)) {
		li.withdrawLink(owner.Key, key, nil)
	}
}
