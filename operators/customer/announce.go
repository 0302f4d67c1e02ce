package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// announcer carries out what a [regrouping] has found: it assigns members to their new customers, and tells
// other stages of merges, splits and customers who need a review.
type announcer struct {
	*call
	backlog  *backlog
	reporter *reporter
	segments *segmentFollower
	states   *stateReporter
	ledgers  *ledgerStore

	seek        operators.Out[event.MemberUpdated]
	merged      operators.Out[event.CustomerMerged]
	split       operators.Out[event.CustomerSplit]
	succeeded   operators.Out[event.CustomerSucceeded]
	alert       operators.Out[event.IdentityAlert]
	successions *Successions
}

// submitTask runs one of the announcer's tasks, or plans it if the home is large.
func (an *announcer) submitTask(t Task) {
	if an.large != nil {
		an.backlog.planTask(t)
		return
	}
	an.runTask(&t)
}

func (an *announcer) runTask(t *Task) {
	switch t.Kind {
	case taskAlertLarge:
		an.alert.Emit(an.c, t.Customer, &event.IdentityAlert{Kind: "large", Customer: t.Customer, Size: t.Number})
	case taskMerge, taskSplit:
		an.emitSuccession(t)
	case taskAssign:
		an.assignMember(t.Key, t.Customer, t.Assignment)
	case taskPropose:
		an.proposeOnce(t.Key, t.Customer, t.Other)
	default:
		panic("customer: the announcer was given a task of another part")
	}
}

// assignMember gives a member its new customer. One that is no founder any more leaves the counts, the segments and
// the topic of states.
func (an *announcer) assignMember(key, label string, a *Assignment) {
	r := resident{key: key, Member: *an.roster.members.Stored(an.c, key)}
	if !a.Founder && len(r.Stages) > 0 {
		an.reporter.emitStageMoves(r.Stages, nil)
		r.Stages = nil
	}
	if !a.Founder && r.Following != nil && !planted.Is("segment: an alias stays in its segments") {
		an.segments.endFollowing(&r.Member, event.SegmentMerged)
	}
	if !a.Founder && r.Outputs != nil {
		an.states.withdrawState(&r.Member)
		r.changeOutputs(func(o *Outputs) { o.RecipientsHash = 0 })
	}
	if a.HoldOuts != nil {
		an.ledgers.recordChange(&r, a.HoldOuts, an.policies.holdOuts)
	}
	an.reporter.setIdentified(&r, a.Identified)
	r.Customer, r.Published, r.AliasOf, r.Version = label, a.Published, a.AliasOf, a.Version
	an.roster.members.Set(an.c, key, r.Member)
}

// emitSuccession sends a merge or a split to the directory, and at both ids to the action stage and
// the stages of [Successions].
func (an *announcer) emitSuccession(t *Task) {
	e := &event.CustomerSucceeded{Customer: t.Customer, Former: t.Other, Split: t.Kind == taskSplit, Version: t.Number}
	if e.Split {
		an.split.Emit(an.c, e.Customer, &event.CustomerSplit{Customer: e.Customer, Other: e.Former, Link: t.Evidence})
	} else {
		an.merged.Emit(an.c, e.Customer, &event.CustomerMerged{Customer: e.Customer, Loser: e.Former, Link: t.Evidence})
	}
	an.roster.storeVersion(t.Key, e.Version)
	an.succeeded.Emit(an.c, e.Customer, e)
	an.succeeded.Emit(an.c, e.Former, e)
	if an.policies.mayHaveWallets {
		an.successions.Wallet.Emit(an.c, e.Customer, e)
		an.successions.Wallet.Emit(an.c, e.Former, e)
	}
}

// Successions has a port for each stage that is keyed by customer id and is switched on by a policy.
type Successions struct {
	Wallet operators.Out[event.CustomerSucceeded] `name:"wallet.succeeded" since:"feature.Coupons" shared:"true"`
}

// checkSplit raises an alert if a member is still one customer with an identifier that it was split from.
func (an *announcer) checkSplit(key string, m *Member, others []string) {
	if slices.ContainsFunc(others, func(other string) bool {
		o := an.roster.members.Stored(an.c, other)
		return o != nil && !o.Erased && o.Customer == m.Customer
	}) {
		id := an.roster.customerID(m.Customer) // as the key, so that the alert's number expires with the customer
		an.alert.Emit(an.c, id,
			&event.IdentityAlert{Kind: identity.AlertNotSplit, Identifier: identity.ShortKey(key), Customer: id})
	}
}

// Alike is the kind of alert that asks for a review of two customers who are probably one
// person: the match is uncertain, or both have accounts.
const Alike = "alike"

// reportLikeness proposes a merge with a similar person, unless they are one customer already.
func (an *announcer) reportLikeness(id string, l *event.Likeness) {
	other := l.Name
	if m, here := an.roster.members.Get(an.c, l.Other); here {
		other = an.roster.customerID(m.Customer)
	} else if l.Other != "" && an.c.Level() >= feature.CustomerReviews { // only its home knows its customer
		an.seek.Emit(an.c, l.Other, &event.MemberUpdated{Identifier: l.Other, Likeness: &event.Likeness{Name: id}})
		return
	}
	an.proposeMerge(id, other)
}

func (an *announcer) proposeMerge(id, other string) {
	if other < id && an.c.Level() >= feature.CustomerReviews { // repeats must meet at one key
		id, other = other, id
	}
	if other != id {
		an.alert.Emit(an.c, id, &event.IdentityAlert{Kind: Alike, Customer: id, Other: other})
	}
}

// proposeOnce proposes the merge that a refused link stands for, unless that was done before.
func (an *announcer) proposeOnce(link, id, other string) {
	if stored, _ := an.roster.links.Get(an.c, link); !stored.Proposed {
		stored.Proposed = true
		an.roster.links.Set(an.c, link, stored)
		an.proposeMerge(id, other)
	}
}
