package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/retention"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Retention is what a member's other rows do not say about its expiry. Most members have none.
type Retention struct {
	Linked   state.Time `v:"linked"`   // event time of its latest repeated link
	Imported state.Time `v:"imported"` // log time of its latest import, to within a day
	Expired  state.Time `v:"expired"`  // log time at which its data was last deleted
}

const (
	// importGrace keeps an imported customer until their newer history has been imported too.
	importGrace = 7 * state.Day

	// Limit (customers): Customers with connected identifiers that are checked for expiry per step.
	// Beyond (steps): The rest follow in later steps.
	customersPerCheck = 64
)

// retentionChecker finds the customers of a home who have been inactive for their retention period.
type retentionChecker struct {
	*call
	backlog     *backlog
	profiles    *profileReader
	consents    *consentStore
	traits      *traitStore
	partitioner *partitioner
	expirer     *expirer
	eraser      *eraser
	scheduler   *scheduler

	planWalks   operators.Out[event.RetentionWalk]
	expirySteps *operators.Steps
}

// noteMessage precedes each message while retention is on. It may change and store m.
func (rc *retentionChecker) noteMessage(e *event.MemberUpdated, m *Member) {
	if rc.policies.needsWalks {
		rc.planWalks.Emit(rc.c, retention.Key, &event.RetentionWalk{Period: rc.policies.shortestRetention})
	}
	if e.Fact != nil && e.Fact.IsImported(rc.c) || e.Fact == nil && operators.IsImport(rc.c) {
		if r := m.copyRetention(); r.Imported+state.Day < rc.c.LogTime() {
			r.Imported, m.Retention = rc.c.LogTime(), r
			rc.roster.members.Set(rc.c, e.Identifier, *m)
		}
	}
}

func (rc *retentionChecker) noteLinked(key string, m Member, at state.Time) {
	if r := m.copyRetention(); r.Linked < at {
		r.Linked, m.Retention = at, r
		rc.roster.members.Set(rc.c, key, m)
	}
}

func (m *Member) copyRetention() *Retention { return new(*cmp.Or(m.Retention, &Retention{})) }

// checkForWalk answers a [retention.Walker]. One step of a walk reaches many homes, so it only reads, and each home
// that has work does it in a step of its own.
func (o *Operator) checkForWalk(c operators.Context, _ *event.RetentionWalk) error {
	if o.beginTxn(c).retention.mayHaveExpired() {
		o.expirySteps.Start(c, "")
	}
	return nil
}

func (rc *retentionChecker) mayHaveExpired() bool {
	if rc.large != nil || rc.expirer.findLeaver() != nil {
		return true
	}
	rc.policies.loadGuards(rc.c)
	candidates, _ := rc.listCandidates("") // one step covers a small home
	return slices.ContainsFunc(candidates, func(u *candidate) bool { return rc.chooseExpiry(u) != "" })
}

// checkRetention checks one step of the home's customers, from an id on.
func (o *Operator) checkRetention(c operators.Context, from string) (operators.Progress, error) {
	tx := o.beginTxn(c)
	next := tx.retention.checkHome(from)
	tx.scheduler.finishCall()
	return operators.MoreFrom(next), nil
}

func (rc *retentionChecker) checkHome(from string) (next string) {
	rc.policies.loadGuards(rc.c)
	switch leaver := rc.expirer.findLeaver(); {
	case leaver != nil:
		rc.expirer.offerLeaving(leaver)
	case rc.policies.shortestRetention == 0:
	case rc.large != nil && (rc.backlog.isBusy() || rc.large.Dirty || rc.large.ErasureOpen):
		rc.expirySteps.Set(rc.c, from, rc.c.LogTime()+longestPause) // its customers may be about to change
	default:
		return rc.checkCustomers(from)
	}
	return ""
}

// candidate is a customer who has a retention period.
type candidate struct {
	id      string
	members []resident
	cutoff  state.Time // they are active if anything has happened after this event time

	links      []string // the rows of their links, including refused ones
	borrowed   []string // the other customers' members at the ends of those links
	hasNewLink bool     // after the cutoff, or with an identifier that has yet to arrive
}

func (rc *retentionChecker) checkCustomers(from string) (next string) {
	candidates, next := rc.listCandidates(from)
	kinds, hasUnlinked := make([]string, len(candidates)), false
	for i, u := range candidates { // all first, because a home that becomes large below has no index yet
		kinds[i] = rc.chooseExpiry(u)
	}
	for i, u := range candidates {
		kind := kinds[i]
		if kind == "" {
			continue
		}
		rc.scheduler.openLargeForPurchases()
		if kind == identity.ExpireLinks {
			hasUnlinked = true
			for _, key := range u.borrowed {
				rc.eraser.submitTask(Task{Kind: taskKeepContested, Key: key})
			}
			for _, row := range u.links {
				rc.expirer.submitTask(Task{Kind: taskUnlink, Key: row})
			}
		}
		for _, key := range listKeys(u.members) {
			rc.expirer.submitTask(Task{Kind: taskExpire, Key: key, Other: kind, Number: int64(u.cutoff)})
		}
	}
	if hasUnlinked {
		rc.expirer.scheduleLeaving()
	}
	if hasUnlinked && rc.large == nil {
		rc.partitioner.partitionHome(nil)
	}
	return next
}

// listCandidates returns one step of the customers who have a retention period, and the id of the next.
func (rc *retentionChecker) listCandidates(from string) (candidates []*candidate, next string) {
	guards, residents := rc.policies.guards, rc.roster.allResidents()
	slices.SortStableFunc(residents, func(a, b resident) int { return cmp.Compare(a.formerID, b.formerID) })
	for rest := residents; len(rest) > 0; {
		id, n, isKnown := rest[0].formerID, 0, false
		for ; n < len(rest) && rest[n].formerID == id; n++ {
			isKnown = isKnown || guards.MakesKnown(rest[n].key)
		}
		if period := guards.RetentionPeriod(isKnown); period != 0 && id >= from {
			if len(candidates) == customersPerCheck {
				next = id
				break
			}
			candidates = append(candidates, &candidate{id: id, members: rest[:n], cutoff: rc.c.LogTime() - period})
		}
		rest = rest[n:]
	}
	if len(candidates) > 0 && rc.roster.links.HasRows(rc.c) {
		rc.addLinks(candidates, residents)
	}
	return candidates, next
}

func (rc *retentionChecker) addLinks(candidates []*candidate, residents []resident) {
	byKey, isHere := map[string]*candidate{}, map[string]bool{}
	for i := range residents {
		isHere[residents[i].key] = true
	}
	for _, u := range candidates {
		for i := range u.members {
			byKey[u.members[i].key] = u
		}
	}
	rc.roster.links.Each(rc.c, "", func(row string, l *Link) {
		for _, u := range slices.Compact([]*candidate{byKey[l.A], byKey[l.B]}) {
			if u != nil {
				u.links = append(u.links, row)
				for _, key := range [...]string{l.A, l.B} {
					if byKey[key] != u {
						u.borrowed = append(u.borrowed, key)
					}
				}
				u.hasNewLink = u.hasNewLink || l.Evidence.Time > u.cutoff || !isHere[l.A] || !isHere[l.B]
			}
		}
	})
}

// chooseExpiry returns the kind of [identity.Expiry] that is due for a customer, or "".
func (rc *retentionChecker) chooseExpiry(u *candidate) string {
	if u.hasNewLink {
		return ""
	}
	newestData, wasEmptied := rc.findNewestData(u), true
	for i := range u.members {
		m := &u.members[i]
		r := cmp.Or(m.Retention, &Retention{})
		if r.Linked > u.cutoff || r.Imported != 0 && rc.c.LogTime() < r.Imported+state.Day+importGrace {
			return ""
		}
		wasEmptied = wasEmptied && r.Expired != 0 && !m.Published
	}
	newestWithdrawal := state.Time(0)
	for _, x := range rc.listConsentsInForce(u) {
		if x.Granted {
			newestData = max(newestData, x.Time)
		} else {
			newestWithdrawal = max(newestWithdrawal, x.Time)
		}
	}
	switch {
	case max(newestData, newestWithdrawal) > u.cutoff:
		return ""
	case newestWithdrawal == 0:
		return identity.ExpireLinks
	case wasEmptied && newestData == 0:
		return ""
	}
	return identity.ExpireDetails
}

// findNewestData returns the event time of a customer's newest fact or trait, or 0.
func (rc *retentionChecker) findNewestData(u *candidate) state.Time {
	newest := rc.profiles.foldCustomer(u.id, u.members).Newest
	for _, t := range rc.traits.listLatestTraits(u.id, u.members) {
		newest = max(newest, t.Time)
	}
	return newest
}

func (rc *retentionChecker) listConsentsInForce(u *candidate) []event.Consent {
	if rc.large != nil {
		return rc.consents.indexedConsents(u.members[0].Customer)
	}
	return rc.consents.mergeConsents(u.members)
}
