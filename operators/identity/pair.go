package identity

import (
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Partner is the row for another identifier that was seen with this one. The stronger of the
// two owns the link: it keeps the evidence and reports the best to the home. Only first and
// last times are kept, so neither order nor repetition matters.
type Partner struct {
	Met      state.Time          `v:"met"` // event time of the first link; 0 if only split or matched
	Rules    []RuleEvidence      `v:"ways"`
	Splits   []Split             `v:"splits"`
	Matches  []Match             `v:"alike"`
	Reported *event.LinkEvidence `v:"told"`  // the evidence last sent to the home
	Since    state.Time          `v:"since"` // the link's start, as last sent to the home

	Senders []Sender `v:"senders" since:"feature.Subjects" rare:"true"` // empty unless a brand has linked the two
}

// RuleEvidence is the evidence for a link by one rule.
type RuleEvidence struct {
	First event.LinkEvidence `v:"first"`
	Last  state.Time         `v:"last"`
}

// Split withdraws the evidence up to a time.
type Split struct {
	Rule string     `v:"rule"` // empty for all rules
	Time state.Time `v:"time"`

	Apart state.Time `v:"apart" since:"feature.Subjects" rare:"true"` // time of the latest that keeps the two apart
}

// maxRules bounds the rules by which two identifiers are linked.
//
// Limit (customers): Distinct `rule` values linking the same two identifiers.
// Beyond (refusal): The event is rejected with `too_many_rules`.
const maxRules = 32

// CodeTooManyRules rejects a link beyond maxRules.
//
// Dead letter: Two identifiers are linked in more than 32 ways.
// Remedy: Use fewer different values of `rule`.
const CodeTooManyRules = "too_many_rules"

// evidenceKind says what an event states about two identifiers.
type evidenceKind int

const (
	evidenceLink  evidenceKind = iota
	evidenceSplit              // their link is withdrawn
	evidenceApart              // they also belong to different people; see apart.go
)

// routeEvidence delivers a link or a split to the link's owner.
func (tx *txn) routeEvidence(a, b string, ev *event.LinkEvidence, kind evidenceKind) {
	switch {
	case a == b:
		return
	case OwnsLink(b, a):
		a, b = b, a
	}
	if a == tx.c.Key() {
		tx.recordEvidence(b, ev, kind)
		return
	}
	tx.o.Pair.Emit(tx.c, a,
		&event.PairUpdated{Other: b, Evidence: *ev, Split: kind != evidenceLink, Apart: kind == evidenceApart})
}

func (o *Operator) handlePairMessage(c operators.Context, e *event.PairUpdated) error {
	tx := o.beginTxn(c)
	switch {
	case e.Forget:
		tx.handlePartnerErased(e)
	case e.Parted:
		tx.eraseDocuments(e.Other, math.MaxInt64)
		tx.dropPartner(e.Other)
	case e.Evidence.Rule == ruleIfKnown:
		tx.linkIfKnown(e.Other, e.Evidence)
	case e.Evidence.Rule == ruleWasStaff, e.Evidence.Rule == ruleWasShared:
		tx.inheritExclusion(e.Other, e.Evidence.Rule)
	case e.Evidence.Rule == ruleWasErased:
		tx.inheritErasure(&e.Evidence)
	case e.Evidence.Rule == ruleIfErased:
		numberTxn{tx}.passToExtension(e.Other)
	case e.Evidence.Rule == ruleNumberWasErased:
		numberTxn{tx}.inheritErasure(&e.Evidence)
	case e.Met:
		tx.recordPartner(e.Other, &e.Evidence)
	case e.Void:
		tx.voidLink(e.Other, e.Evidence.Brand)
	case e.Apart:
		tx.recordEvidence(e.Other, &e.Evidence, evidenceApart)
	case e.Split:
		tx.recordEvidence(e.Other, &e.Evidence, evidenceSplit)
	default:
		tx.recordEvidence(e.Other, &e.Evidence, evidenceLink)
	}
	return tx.finishCall()
}

// recordEvidence applies a link or a split at the link's owner.
func (tx *txn) recordEvidence(other string, ev *event.LinkEvidence, kind evidenceKind) {
	split := kind != evidenceLink
	tx.noteSender(ev.Brand)
	tx.liftErasure(ev.Time, ev.Authenticated && !split)
	if tx.status.Excluded == "" && tx.status.predatesReturn(ev.Time) {
		return
	}
	if tx.status.Excluded != "" {
		if !split && tx.status.Excluded != Erased {
			tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Met: true,
				Evidence: event.LinkEvidence{Time: ev.Time, Brand: ev.Brand}})
			tx.noteUser(other, ev)
		}
		return
	}
	p, known := tx.o.partners.Get(tx.c, other)
	if !known && !tx.admitPartner(ev.Brand) {
		return
	}
	met := p.metBy(ev.Brand)
	if split {
		p.addSplit(ev, kind)
		if tx.c.Level() >= feature.Subjects {
			tx.o.splitTimer.Set(tx.c, ev.Time.String(), tx.c.LogTime()+splitCheckDelay)
		}
	} else if !p.addEvidence(ev) {
		tx.refuseRule(ev.Brand)
		return
	}
	if tx.isSharedFor(ev.Brand) {
		p.voidSender(ev.Brand)
	}
	tx.reportLink(other, &p)
	tx.o.partners.Set(tx.c, other, p)
	if !known || p.metBy(ev.Brand) != met {
		tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Met: true,
			Evidence: event.LinkEvidence{Time: p.metBy(ev.Brand), Authenticated: ev.Authenticated, Brand: ev.Brand}})
		tx.excludeIfShared(other, ev.Brand)
	}
}

func (tx *txn) refuseRule(brand string) {
	if brand != "" {
		operators.CountForgotten(tx.c, "brand_links", 1)
		return
	}
	tx.err = operators.Rejectf(CodeTooManyRules,
		"the two identifiers are already linked by %d different rules, which is the limit; "+
			"use fewer values of rule", maxRules)
}

// isLinked reports whether the home was last told that the two belong to one person.
func (p *Partner) isLinked() bool { return p.Reported != nil && !KeepsApart(p.Reported) }

// reportLink sends the best evidence to the home if it has changed.
func (tx *txn) reportLink(other string, p *Partner) {
	best, since := p.bestEvidence(&tx.guards)
	if sameEvidence(best, p.Reported) && since == p.Since || best != nil && p.Reported != nil && planted.Is("identity: the first evidence told stays") {
		return
	}
	link := &event.MemberLink{Other: other, Evidence: best, Since: since}
	if (best == nil || KeepsApart(best)) && p.isLinked() {
		link.Because = p.Reported
	}
	if !KeepsApart(best) && tx.c.Level() >= feature.Subjects {
		link.SplitAt = p.findSplitOfReported()
	}
	if p.Reported, p.Since = best, since; tx.mayBeGuest && best != nil {
		tx.askToBeGuest(other)
	}
	tx.sendToHome(&event.MemberUpdated{Link: link})
}

// recordPartner notes a link that the other identifier owns. An authenticated one lifts an
// erasure.
func (tx *txn) recordPartner(other string, ev *event.LinkEvidence) {
	t := ev.Time
	if t != 0 {
		tx.noteSender(ev.Brand)
	}
	tx.liftErasure(t, ev.Authenticated)
	p, known := tx.o.partners.Get(tx.c, other)
	switch {
	case tx.isLeaving() && !known && tx.admitPartner(""): // eraseLinks notifies it later
		tx.o.partners.Set(tx.c, other, Partner{Met: t})
		return
	case tx.isLeaving():
		return
	case tx.status.Excluded == Erased, tx.status.predatesErasure(t):
		tx.notifyErased(other, tx.status.Erased)
		return
	case tx.status.Excluded == Staff:
		tx.notifyUnlinked(other)
		return
	case tx.status.Excluded != "":
		tx.noteUser(other, ev)
		return
	case tx.status.predatesReturn(t):
		tx.notifyErased(other, tx.status.Returned-1)
		return
	case !known && tx.status.Erased != 0: // the partner may still take this one for erased
		tx.notifyErased(other, tx.status.Erased)
	}
	if !known && tx.admitPartner(ev.Brand) || known && isEarlier(t, p.metBy(ev.Brand)) {
		p.noteMeeting(ev.Brand, t)
		tx.o.partners.Set(tx.c, other, p)
		tx.excludeIfShared(other, ev.Brand)
	}
	if tx.status.Excluded == "" && tx.isSharedFor(ev.Brand) {
		tx.voidLink(other, ev.Brand)
	}
}

// addEvidence returns false if there are too many rules.
func (p *Partner) addEvidence(ev *event.LinkEvidence) bool {
	p.noteMeeting(ev.Brand, ev.Time)
	i := slices.IndexFunc(p.Rules, func(w RuleEvidence) bool {
		return w.First.Rule == ev.Rule && w.First.Authenticated == ev.Authenticated && w.First.Brand == ev.Brand
	})
	p.Rules = slices.Clone(p.Rules)
	if i < 0 {
		hasRoom := p.hasRoomForRule(ev.Brand)
		p.Rules = append(p.Rules, RuleEvidence{First: *ev, Last: ev.Time})
		return hasRoom
	}
	w := &p.Rules[i]
	w.Last = max(w.Last, ev.Time)
	if f := &w.First; ev.Time < f.Time || ev.Time == f.Time && (ev.Source < f.Source || ev.Source == f.Source && ev.ID < f.ID) {
		*f = *ev
	}
	return true
}

func (p *Partner) addSplit(ev *event.LinkEvidence, kind evidenceKind) {
	added := Split{Rule: ev.Rule, Time: ev.Time}
	if kind == evidenceApart {
		added.Apart = ev.Time
	}
	p.Splits = slices.Clone(p.Splits)
	for i := range p.Splits {
		if s := &p.Splits[i]; s.Rule == ev.Rule {
			s.Time, s.Apart = max(s.Time, added.Time), max(s.Apart, added.Apart)
			return
		}
	}
	p.Splits = append(p.Splits, added)
}

// bestEvidence returns the best evidence in force and the time of the earliest. Evidence that
// recurs after a split counts from the split.
func (p *Partner) bestEvidence(g *Guards) (best *event.LinkEvidence, since state.Time) {
	consider := func(first *event.LinkEvidence, last state.Time) {
		cut := p.withdrawnUntil(first.Rule)
		if cut != 0 && last <= cut || p.isVoid(first.Brand) {
			return
		}
		ev := *first
		ev.Time = max(ev.Time, cut)
		if isEarlier(ev.Time, since) {
			since = ev.Time
		}
		if best == nil || g.Compare(&ev, best) < 0 {
			best = &ev
		}
	}
	for i := range p.Rules {
		consider(&p.Rules[i].First, p.Rules[i].Last)
	}
	for i := range p.Matches {
		if a := &p.Matches[i]; a.Certain {
			consider(&a.Evidence, a.Evidence.Time)
		}
	}
	if best == nil {
		if apart := p.findSeparation(); apart != nil {
			return apart, math.MaxInt64 // no erasure follows such a link
		}
	}
	return best, since
}

// withdrawnUntil returns the time of the last split that covers a rule.
func (p *Partner) withdrawnUntil(rule string) (cut state.Time) {
	for _, s := range p.Splits {
		if s.Rule == "" || s.Rule == rule {
			cut = max(cut, s.Time)
		}
	}
	return cut
}

// findSplitOfReported returns 0 unless a split withdraws the evidence that the home has. Otherwise it returns the time
// until which any evidence held, because the split of another rule may be later and have arrived first.
func (p *Partner) findSplitOfReported() state.Time {
	if !p.isLinked() || p.withdrawnUntil(p.Reported.Rule) < p.Reported.Time {
		return 0
	}
	latest := p.withdrawnUntil(p.Reported.Rule)
	for i := range p.Rules {
		latest = max(latest, p.withdrawnUntil(p.Rules[i].First.Rule))
	}
	return latest
}

func sameEvidence(a, b *event.LinkEvidence) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}
