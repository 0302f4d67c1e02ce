package customer

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// consentGuard keeps consent safe when customers change. If a customer is divided, nobody knows which part has
// withdrawn a consent, so every part keeps the withdrawal. If an identifier turns out to be contested, nobody knows
// who has granted a consent with it, so the grant ends.
type consentGuard struct {
	*call
	backlog  *backlog
	consents *consentStore
	brands   *brandKeeper

	seek  operators.Out[event.MemberUpdated]
	alert operators.Out[event.IdentityAlert]
}

func (cg *consentGuard) isNeeded(residents []resident) bool {
	for i := range residents { // by index, because a resident is too large to copy
		if residents[i].Consents > 0 {
			return cg.c.Level() >= feature.Subjects
		}
	}
	return false
}

// fragment is the members of a former customer that stay together.
type fragment struct {
	customer string // the new one; empty while its component awaits a linked identifier
	holder   string // the key of the member that takes the withdrawals
	isBare   bool   // it has only devices without consents
}

// keepWithdrawals gives the withdrawals of each customer whom a regrouping divides to one member of every fragment.
// They go through the first fragment, so that the work is linear.
func (cg *consentGuard) keepWithdrawals(s *regrouping, components []identity.Customer) {
	if planted.Is("customer: a split drops withdrawals") {
		return
	}
	formerIDs, fragments := s.listFragments(components)
	for i := range s.residents {
		if r := &s.residents[i]; r.Consents > 0 && len(fragments[r.formerID]) > 1 {
			cg.submitCopy(r.key, fragments[r.formerID][0].holder)
		}
	}
	for _, id := range formerIDs {
		for i := 1; i < len(fragments[id]); i++ {
			cg.submitCopy(fragments[id][0].holder, fragments[id][i].holder)
		}
	}
}

// listFragments returns the fragments of each former customer. It omits bare ones that go to another person, such as
// a laptop that changes hands, who would be opted out for no reason.
func (s *regrouping) listFragments(components []identity.Customer) (formerIDs []string, all map[string][]*fragment) {
	all = map[string][]*fragment{}
	byIDs, hasPerson := map[[3]string]*fragment{}, map[string]bool{}
	for _, component := range components {
		for _, key := range component.Members {
			r, customer := s.byKey[key], s.customerOf[key]
			ids, class := [3]string{r.formerID, component.ID, customer}, s.guards.ClassOf(key)
			if len(all[r.formerID]) == 0 {
				formerIDs = append(formerIDs, r.formerID)
			}
			if byIDs[ids] == nil {
				byIDs[ids] = &fragment{customer: customer, holder: key, isBare: true}
				all[r.formerID] = append(all[r.formerID], byIDs[ids])
			}
			f := byIDs[ids]
			if class < s.guards.ClassOf(f.holder) {
				f.holder = key
			}
			f.isBare = f.isBare && class == identity.ClassDevice && r.Consents == 0
			hasPerson[customer] = hasPerson[customer] || customer != "" && class != identity.ClassDevice
		}
	}
	for _, id := range formerIDs {
		all[id] = slices.DeleteFunc(all[id], func(f *fragment) bool { return f.isBare && hasPerson[f.customer] })
	}
	return formerIDs, all
}

// bequeathWithdrawals gives the withdrawals of a member that is about to be excluded to the rest of its customer.
func (cg *consentGuard) bequeathWithdrawals(key string, m *Member) {
	if m.Consents == 0 {
		return
	}
	cg.policies.loadGuards(cg.c)
	heir, g := "", cg.policies.guards
	cg.roster.members.Scan(cg.c, "", func(other string, o *Member) bool {
		if other != key && !o.Erased && o.Customer == m.Customer && (heir == "" || g.ClassOf(other) < g.ClassOf(heir)) {
			heir = other
		}
		return heir == "" || g.ClassOf(heir) != identity.ClassAccount
	})
	if heir != "" {
		cg.copyWithdrawals(key, heir)
	}
}

// passToExtension sends the withdrawals that a phone number got before extensions were told apart to one of those.
// A later withdrawal with an extension reaches the number too, but is one buyer's. It is stored as ambiguous, which
// no earlier one is.
func (cg *consentGuard) passToExtension(number, extension string) {
	for _, x := range cg.consents.listStored(number) {
		x.Time = findUnambiguous(&x)
		x.Granted = false
		if x.Time != 0 {
			cg.sendWithdrawal(extension, identity.RouteBequest, &x)
		}
	}
}

func (cg *consentGuard) submitCopy(from, to string) {
	switch {
	case from == to:
	case cg.large != nil:
		cg.backlog.planTask(Task{Kind: taskCopyWithdrawals, Key: from, Other: to})
	default:
		cg.copyWithdrawals(from, to)
	}
}

// copyWithdrawals copies them with their times, also those that a grant has replaced. It does not update the index of
// a large home, which a pass is about to rebuild.
func (cg *consentGuard) copyWithdrawals(from, to string) {
	m, _ := cg.roster.members.Get(cg.c, to)
	before := m.Consents
	for _, x := range cg.consents.listStored(from) {
		if withdrawal := findWithdrawal(&x); withdrawal != nil {
			isStored := cg.consents.storeRow(to, &m, withdrawal)
			if !isStored {
				cg.consents.storeRow(to, &m, cg.consents.widenRefusal(withdrawal))
			}
		}
	}
	if m.Consents != before {
		cg.roster.members.Set(cg.c, to, m)
	}
}

// listDoubtful returns the members with consents that a refused link may contest, sorted.
func (s *regrouping) listDoubtful(refused []identity.Refusal) (keys []string) {
	if len(refused) == 0 {
		return nil
	}
	for i := range refused {
		keys = append(keys, refused[i].Link.A, refused[i].Link.B)
	}
	for i := range s.links { // the refused link may be that of another pseudonym
		if l := &s.links[i]; l.Evidence.IsAlias && s.byKey[l.A] != nil && s.byKey[l.B] != nil {
			keys = append(keys, l.A, l.B)
		}
	}
	keys = slices.DeleteFunc(keys, func(key string) bool {
		return s.byKey[key].Consents == 0 || s.guards.ClassOf(key) == identity.ClassAccount
	})
	slices.Sort(keys)
	return slices.Compact(keys)
}

// reviewConsents applies to a member's stored consents what a late link would have meant for them on arrival. Its other
// users get its ambiguous withdrawals, and the grants since it is contested end. It reports whether a grant has ended.
func (cg *consentGuard) reviewConsents(key string) (hasRevoked bool) {
	u := cg.roster.readUsage(cg.policies.guards, key)
	m, _ := cg.roster.members.Get(cg.c, key)
	for _, x := range cg.consents.listStored(key) {
		if x.IsAmbiguous {
			cg.spreadWithdrawal(u, &x)
		}
		if !x.Granted || !u.isContestedAt(x.Time, x.Brand) {
			continue
		}
		hasRevoked = true
		cg.brands.RevokeGrant(key, &x)
		if withdrawal := findWithdrawal(&x); withdrawal != nil {
			cg.consents.consents.Put(cg.c, consentRow(key, &x), withdrawal)
		} else {
			cg.consents.consents.Delete(cg.c, consentRow(key, &x))
			m.Consents--
		}
	}
	if hasRevoked {
		cg.roster.members.Set(cg.c, key, m)
		cg.alertContested(key)
	}
	return hasRevoked
}

// spreadWithdrawal sends a withdrawal to the other users of its subject who lack it.
func (cg *consentGuard) spreadWithdrawal(u *usage, x *event.Consent) {
	for _, l := range u.others {
		user := l.otherEnd(u.key)
		if stored := cg.consents.findConsent(user, x); stored == nil || stored.Time < x.Time ||
			stored.Time == x.Time && stored.Granted {
			cg.sendWithdrawal(user, event.RouteCopy, x)
		}
	}
}

func (cg *consentGuard) sendWithdrawal(key, kind string, x *event.Consent) {
	cg.seek.Emit(cg.c, key,
		&event.MemberUpdated{Identifier: key, Consent: findWithdrawal(x), Route: &event.SubjectRoute{Kind: kind}})
}

// findWithdrawal returns a copy of the latest withdrawal that a row has seen, or nil.
func findWithdrawal(x *event.Consent) *event.Consent {
	withdrawal := &event.Consent{Purpose: x.Purpose, Medium: x.Medium, Brand: x.Brand, Time: x.Time}
	if x.Granted {
		withdrawal.Time = x.Withdrawn
	}
	if withdrawal.Time == 0 {
		return nil
	}
	return withdrawal
}

func (cg *consentGuard) alertContested(key string) {
	shown := identity.ShortKey(key)
	cg.alert.Emit(cg.c, shown,
		&event.IdentityAlert{Kind: identity.AlertNotApplied, Identifier: shown, Reason: identity.Contested})
}
