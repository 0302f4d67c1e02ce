package identity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An erasure can't be undone, so it first asks each identifier that it names whose it is. The event's anchor collects
// the responses, and [Guards.PlanErasure] decides. The home of an erased identifier adds the person's others.

// AlertNotErased is the kind of alert for a named identifier that an erasure has left.
const AlertNotErased = "not_erased"

// PendingErasure is a request that waits for responses.
type PendingErasure struct {
	Time      state.Time       `v:"time"`
	Document  string           `v:"document"`
	Awaited   []string         `v:"awaited"` // keys
	Standings []event.Standing `v:"standings"`
	IsRepeat  bool             `v:"repeat"` // a restore repeats the request, so its outcome is not reported
	Named     []string         `v:"named"`  // the request's keys, which mark its bare numbers
}

// erasureTxn decides about erasure requests within a call.
type erasureTxn struct{ *txn }

func (o *Operator) eraseSubject(c operators.Context, e *event.SubjectErased) error {
	if err := validateIdentifiers(e.Identifiers, 1); err != nil {
		return err
	}
	switch {
	case operators.IsRepeatedErasure(c):
		return o.repeatErasure(c, e)
	case c.Level() < feature.Subjects:
		o.eraseAllNamed(c, e)
		return nil
	}
	return erasureTxn{o.beginTxn(c)}.requestErasure(e)
}

func (tx erasureTxn) requestErasure(e *event.SubjectErased) error {
	o, c := tx.o, tx.c
	keys := tx.guards.listCandidates(e.Identifiers)
	named, _ := SplitBareNumbers(keys)
	if len(named) == 0 {
		return operators.Rejectf(CodeIdentifiers, "the erasure has no identifier of a valid type")
	}
	if tx.wasDecided(keys) {
		return operators.ErrDuplicate
	}
	if !operators.IsRepeatedErasure(c) {
		tx.archiveRepeat(event.RepeatRequested, keys, c.EventTime())
	}
	isCertain := tx.isCertainSubject(named)
	if len(keys) > 1 || !isCertain {
		tx.beginSurvey(keys, e.Document)
	}
	if isCertain { // at once, so that the identifier's next event finds it erased
		o.Erase.Emit(c, c.Key(), &event.IdentifierErased{Time: c.EventTime()})
	}
	return tx.finishCall()
}

// isCertainSubject reports whether this identifier is erased whatever the responses are.
func (tx erasureTxn) isCertainSubject(keys []string) bool {
	class := tx.guards.ClassOf(tx.c.Key())
	if keys[0] != tx.c.Key() || tx.status.Excluded == Shared || class == ClassDevice && len(keys) > 1 {
		return false
	}
	if class == ClassAccount {
		return true
	}
	isPersonal := func(other string) bool { return tx.guards.ClassOf(other) != ClassDevice } // only these can contest it
	return !slices.ContainsFunc(tx.o.partners.Keys(tx.c, ""), isPersonal)
}

func (tx erasureTxn) beginSurvey(keys []string, document string) {
	c := tx.c
	survey := &event.ErasureSurvey{Asker: c.Key(), Row: hashName(c.Cause().Source, c.Cause().ID)}
	asked, bare := SplitBareNumbers(keys)
	if isUpgraded(c) {
		asked = append(asked, bare...)
	}
	tx.o.pendingErasures.Put(c, survey.Row, &PendingErasure{Time: c.EventTime(), Document: document, Awaited: asked,
		IsRepeat: operators.IsRepeatedErasure(c), Named: keys})
	for _, key := range asked {
		if m := (&event.MemberUpdated{Identifier: markBareNumber(key, bare), Survey: survey}); key == c.Key() {
			tx.handleSurvey(m)
		} else {
			tx.o.Seek.Emit(c, key, m)
		}
	}
}

// handleSurvey takes a response, gives one, or asks the home for one.
func (tx erasureTxn) handleSurvey(m *event.MemberUpdated) {
	switch s := &tx.status; {
	case m.Survey.Repeat != nil: // the core reports it to the archive
	case m.Survey.Standing != nil:
		tx.collectStanding(m.Survey)
	case s.Excluded == "" && s.Home != "" && !numberTxn(tx).isSpared(m):
		tx.sendToHome(m)
	default:
		standing := &event.Standing{Identifier: tx.c.Key(), Excluded: s.Excluded}
		tx.o.Seek.Emit(tx.c, m.Survey.Asker, AnswerSurvey(m.Survey, standing))
	}
}

// AnswerSurvey returns the message that takes a standing to the identifier that has asked for it.
func AnswerSurvey(question *event.ErasureSurvey, standing *event.Standing) *event.MemberUpdated {
	answer := *question
	answer.Standing = standing
	return &event.MemberUpdated{Identifier: question.Asker, Survey: &answer}
}

func (tx erasureTxn) collectStanding(answer *event.ErasureSurvey) {
	o, c := tx.o, tx.c
	p, _ := o.pendingErasures.Get(c, answer.Row)
	i := slices.Index(p.Awaited, answer.Standing.Identifier)
	if i < 0 { // repeated after a recovery
		return
	}
	p.Awaited = slices.Concat(p.Awaited[:i], p.Awaited[i+1:])
	p.Standings = append(slices.Clip(p.Standings), *answer.Standing)
	if len(p.Awaited) > 0 {
		o.pendingErasures.Set(c, answer.Row, p)
		return
	}
	o.pendingErasures.Delete(c, answer.Row)
	tx.decideErasure(&p)
}

func (tx erasureTxn) decideErasure(p *PendingErasure) {
	_, bare := SplitBareNumbers(p.Named)
	standings := DropUnusedNumbers(p.Standings, bare)
	slices.SortFunc(standings, func(a, b event.Standing) int {
		return tx.guards.compareCandidates(a.Identifier, b.Identifier)
	})
	var taken []string
	var erased []event.Standing
	for i, reason := range tx.guards.PlanErasure(standings) {
		s := &standings[i]
		switch shown := ShortKey(s.Identifier); {
		case reason == "":
			taken, erased = append(taken, s.Identifier), append(erased, *s)
			tx.o.Erase.Emit(tx.c, s.Identifier,
				&event.IdentifierErased{Time: p.Time, Surveyed: tx.guards.findErasureBasis(standings, s)})
		case !p.IsRepeat:
			tx.o.Alert.Emit(tx.c, shown, &event.IdentityAlert{Kind: AlertNotErased, Identifier: shown,
				Customer: s.Customer, Reason: reason, Document: p.Document})
		}
	}
	if p.IsRepeat {
		return
	}
	tx.archiveDecision(p.Named, taken, p.Time)
	for i := range erased {
		shown := ShortKey(erased[i].Identifier)
		for _, id := range ListOtherUsers(&erased[i], erased) {
			tx.o.Alert.Emit(tx.c, shown, &event.IdentityAlert{Kind: AlertNotErased, Identifier: shown,
				Customer: id, Reason: OtherUser, Document: p.Document})
		}
	}
}

// findErasureBasis returns the standing that must still hold when an identifier is erased, because a link can give the
// identifier to somebody else meanwhile. That is the standing of its customer's first named identifier. The subject
// needs none.
func (g *Guards) findErasureBasis(sorted []event.Standing, s *event.Standing) *event.Standing {
	if TypeOf(s.Identifier) == g.findErasureSubject(sorted).typ && !s.IsContested {
		return nil
	}
	for i := range sorted {
		first := &sorted[i]
		isOwner := s.Customer != "" && first.Customer == s.Customer || slices.Contains(s.Owners, first.Identifier)
		if isOwner && !first.IsContested {
			return &event.Standing{Identifier: first.Identifier, Types: first.Types}
		}
	}
	return &event.Standing{Identifier: s.Identifier, Types: s.Types}
}

// eraseAllNamed erases a request's identifiers without asking whose they are.
func (o *Operator) eraseAllNamed(c operators.Context, e *event.SubjectErased) {
	for _, i := range e.Identifiers {
		o.Erase.Emit(c, findStoredKey(event.IdentifierKey(i)), &event.IdentifierErased{Time: c.EventTime()})
	}
}
