package identity

import (
	"math"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A home decides that a customer has expired, and deletes their data and links; see expiry.go in package customer.
// Each identifier then deletes its own rows, but only those up to the cutoff, because a new event may have passed it
// meanwhile. Only a link's owner knows when the link was last seen. So the owner either drops the link at both ends,
// or reports it to the home again.

// Expiry ("identifier.expired") has an identifier delete what it knows up to a time.
type Expiry struct {
	Kind   string     `v:"kind"`
	Cutoff state.Time `v:"cutoff"` // event time
	Moves  int64      `v:"moves"`  // of the member, for [ExpireMember]
}

// Kinds of an [Expiry].
const (
	ExpireDetails  = "details"  // the links stay, because the customer has withdrawn a consent
	ExpireLinks    = "links"    // the home has deleted the links
	ExpireMember   = "member"   // the member is empty and alone, and may leave its home
	expireHomeless = "homeless" // no home has judged the identifier
)

// PairExpiry ("pair.expired") asks a link's owner to drop the link, or tells the other end that the owner has.
type PairExpiry struct {
	Other  string `v:"other"` // the sender's key
	Expiry Expiry `v:"expiry"`
}

// ExpiryProgress is an [Expiry] that needs more steps.
type ExpiryProgress struct {
	Expiry Expiry `v:"expiry"`
	Next   string `v:"next"` // key of a partner
}

// MakesKnown reports whether a customer with this identifier has the retention period of known customers. That
// includes the retailer's own types, even if the policy lists none of them.
func (g *Guards) MakesKnown(key string) bool {
	return NamesPerson(key) || g.ClassOf(key) != ClassDevice
}

// expirer does the work of an [Expiry] within a call.
type expirer struct{ *txn }

// checkHomeless answers a walk. An identifier with a home expires with its customer instead.
func (o *Operator) checkHomeless(c operators.Context, _ *event.RetentionWalk) error {
	if s := o.status.Stored(c, rowStatus); s != nil && (s.Home != "" || s.Excluded != "") {
		return nil
	}
	ex := expirer{o.beginTxn(c)}
	if period := ex.guards.RetentionPeriod(ex.guards.MakesKnown(c.Key())); period != 0 {
		ex.beginExpiry(Expiry{Kind: expireHomeless, Cutoff: c.LogTime() - period})
	}
	return ex.finishExpiry()
}

func (o *Operator) expireIdentifier(c operators.Context, e *Expiry) error {
	ex := expirer{o.beginTxn(c)}
	ex.beginExpiry(*e)
	return ex.finishExpiry()
}

func (ex expirer) beginExpiry(e Expiry) {
	if d := ex.o.descriptions.Stored(ex.c, rowDescription); d != nil && d.Time <= e.Cutoff {
		ex.leaveBlocks(d, nil, false)
		ex.o.descriptions.Delete(ex.c, rowDescription)
	}
	ex.expireDocuments(ex.c.Key(), e.Cutoff)
	ex.o.PassExpiry.Emit(ex.c, ex.c.Key(), &e)
	ex.o.expirySteps.Continue(ex.c, ex.takeStep(ExpiryProgress{Expiry: e}))
}

func (o *Operator) continueExpiry(c operators.Context, _ string) (operators.Progress, error) {
	p, isRunning := o.expiries.Get(c, "")
	if !isRunning { // a later expiry has finished the work
		return operators.Done(), nil
	}
	ex := expirer{o.beginTxn(c)}
	progress := ex.takeStep(p)
	return progress, ex.finishExpiry()
}

// takeStep expires some of the import marks or, after those, of the partners.
func (ex expirer) takeStep(p ExpiryProgress) operators.Progress {
	o, c := ex.o, ex.c
	o.expiries.Delete(c, "")
	if ex.status.Excluded != "" { // an exclusion needs the rows, and deletes them itself
		return operators.Done()
	}
	hasMore := o.expirySteps.Drain(c, operators.Drained{Table: o.marks.Spec, Visit: func(row string) {
		o.leaveMark(c, o.marks.Stored(c, row), false)
	}})
	if !hasMore && p.Expiry.Kind != ExpireDetails {
		var partners []string
		partners, hasMore = ex.listPartners(p.Next)
		for _, other := range partners {
			ex.expirePartner(other, p.Expiry)
			p.Next = other + "\x00"
		}
	}
	if hasMore {
		o.expiries.Set(c, "", p)
	} else if p.Expiry.Kind == ExpireMember {
		ex.askToLeave(p.Expiry.Moves)
	}
	return operators.MoreIf(hasMore, "")
}

func (ex expirer) expirePartner(other string, e Expiry) {
	switch last := ex.o.partners.Stored(ex.c, other).findLastEvidence(); {
	case last == 0 && e.Kind == expireHomeless && ex.o.documents.HasRows(ex.c): // a recent document may name it
	case OwnsLink(ex.c.Key(), other):
		ex.judgeLink(other, e)
	case e.Kind == ExpireLinks || last <= e.Cutoff:
		ex.o.ExpirePair.Emit(ex.c, other, &PairExpiry{Other: ex.c.Key(), Expiry: e})
	}
}

func (o *Operator) expirePair(c operators.Context, e *PairExpiry) error {
	ex := expirer{o.beginTxn(c)}
	switch {
	case ex.isLeaving(): // its erasure notifies the partner
	case OwnsLink(c.Key(), e.Other):
		ex.judgeLink(e.Other, e.Expiry)
	default:
		ex.forgetPartner(e.Other)
	}
	return ex.finishExpiry()
}

// judgeLink runs at a link's owner, which may have no row for the link.
func (ex expirer) judgeLink(other string, e Expiry) {
	p, _ := ex.o.partners.Get(ex.c, other)
	isReported := p.Reported != nil && ex.status.Excluded == ""
	switch last := p.findLastEvidence(); {
	case isReported && e.Kind == expireHomeless: // the invitation is on its way
	case last <= e.Cutoff:
		ex.forgetPartner(other)
		ex.o.ExpirePair.Emit(ex.c, other, &PairExpiry{Other: ex.c.Key(), Expiry: e})
	case isReported:
		ex.restoreLink(other, &p, false)
		inUse := &event.MemberRetention{Linked: last} // or the next walk would delete the link again
		ex.sendToHome(&event.MemberUpdated{Retention: inUse})
		ex.o.Seek.Emit(ex.c, other, &event.MemberUpdated{Identifier: other, Retention: inUse})
	}
}

func (p *Partner) findLastEvidence() state.Time {
	last := p.Met
	for i := range p.Rules {
		last = max(last, p.Rules[i].Last)
	}
	for _, s := range p.Splits {
		last = max(last, s.Time)
	}
	for i := range p.Matches {
		last = max(last, p.Matches[i].Evidence.Time)
	}
	return last
}

// forgetPartner also takes the partner out of the documents, where its erasure would no longer find it.
func (ex expirer) forgetPartner(other string) {
	ex.dropPartner(other)
	ex.expireDocuments(other, math.MaxInt64)
}

// expireDocuments is eraseDocuments without the sweep of files that follows an erasure.
func (ex expirer) expireDocuments(key string, cutoff state.Time) {
	if ex.o.documents.HasRows(ex.c) {
		ex.o.oldDocumentSteps.Start(ex.c, strconv.FormatInt(int64(cutoff), 10)+"\x00"+key+"\x00")
	}
}

// askToLeave sends the last message on the route, as after a move. Later messages wait for the home's answer.
func (ex expirer) askToLeave(moves int64) {
	s := &ex.status
	isSettled := s.Home == ex.c.Key() && s.Move == moves && !s.isQueuing() && !ex.o.traces.HasRows(ex.c)
	if !isSettled || ex.o.partners.HasRows(ex.c) {
		return // the next walk tries again
	}
	ex.emitToHome(&event.MemberUpdated{Identifier: ex.c.Key(), Follow: true,
		Retention: &event.MemberRetention{IsLeaving: true, Moves: moves}})
	s.Following = true
}

// leaveHome takes the home's answer that the member is deleted. Messages that have waited found a new home.
func (ex expirer) leaveHome() error {
	if !ex.status.Following || ex.status.Home != ex.c.Key() { // repeated after a recovery
		return ex.finishCall()
	}
	ex.status.Home, ex.status.Following = "", false
	ex.sendWaiting()
	return ex.finishExpiry()
}

// finishExpiry is finishCall, and deletes a status that is no longer needed. That of an identifier that was ever
// erased or excluded stays: it rejects late events, and keeps the former customer id from being used again.
func (ex expirer) finishExpiry() error {
	o, c, s := ex.o, ex.c, &ex.status
	isMarker := s.Excluded != "" || s.Erased != 0 || s.Erasures != 0
	if s.Home != "" || isMarker || o.partners.HasRows(c) || o.documents.HasRows(c) || o.released.HasRows(c) {
		return ex.finishCall()
	}
	o.status.Delete(c, rowStatus)
	operators.ForgetNumbers(c) // the lifetime of deleted documents would keep the key
	return ex.err
}

// reportRepeatedLink lets a login count as activity. A home otherwise hears only of a link's first evidence.
func (ex expirer) reportRepeatedLink() {
	if ex.before.Home == "" || ex.status.Excluded != "" || ex.status.predatesReturn(ex.c.EventTime()) {
		return
	}
	if ex.guards.RetentionPeriod(ex.guards.MakesKnown(ex.c.Key())) != 0 {
		ex.sendToHome(&event.MemberUpdated{Retention: &event.MemberRetention{Linked: ex.c.EventTime()}})
	}
}
