package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/state"
)

// surveyRequester asks for the surveys that calibrate the chance of a purchase. It is called by the checks of inactive
// customers and by imports, so a live event pays nothing, and a cluster without buyers is never surveyed.
type surveyRequester struct {
	*call

	request operators.Out[calibration.Request]
	status  operators.Broadcast[calibration.Status]
}

// requestIfOutdated asks for a survey if one is due, and this customer would have a case in it.
func (sr *surveyRequester) requestIfOutdated(fold *profile.PartialProfile) {
	if sr.c.Level() < feature.CalibratedChance || !fold.HasPastChance(sr.c.LogTime()) {
		return
	}
	if sr.status.Get(sr.c, calibration.Key).IsOutdated(sr.c.LogTime(), &sr.policies.value.Purchases) {
		sr.requestSurvey()
	}
}

// requestSurvey asks for a survey that begins after this call.
func (sr *surveyRequester) requestSurvey() {
	if sr.c.Level() < feature.CalibratedChance {
		return
	}
	if s := sr.status.Get(sr.c, calibration.Key); s == nil || !s.IsPlanned {
		sr.request.Emit(sr.c, calibration.Key, &calibration.Request{})
	}
}

// answerSurvey writes nothing. Large homes are left out: they are few, and one call could not read them.
func (o *Operator) answerSurvey(c operators.Context, q *calibration.Question) error {
	tx := o.beginTxn(c)
	if tx.large != nil {
		return nil
	}
	var tally calibration.Tally
	founders := o.members.KeysWhere(c, func(m *Member) bool { return m.OwnID == m.Customer && !m.Erased })
	for _, key := range founders {
		id := o.members.Stored(c, key).OwnID
		fold := tx.profiles.foldCustomer(id, tx.roster.relevantMembers(id))
		fold.VisitPastChances(q.Model.PurchaseModel(), q.Until, tx.policies.value, tally.AddCase)
	}
	if len(tally.Bands) > 0 {
		o.AnswerSurvey.Emit(c, q.Surveyor, &tally)
	}
	return nil
}

// readChance returns the chance of a purchase, and its calibration if it has one. A curve fits only the model that
// it was made for, so that model stays in use until a new policy's has been surveyed.
func (pr *profileReader) readChance(id string, list []resident) (state.Decimal, *calibration.ChanceCalibration) {
	parts, now := pr.readParts(id, list)
	rules := pr.policies.value
	status := pr.calibration.Get(pr.r, calibration.Key)
	if status == nil || status.Curve == nil {
		chance, _ := profile.PurchaseChance(parts, now, rules, &rules.Purchases)
		return chance, nil
	}
	chance, hasBought := profile.PurchaseChance(parts, now, rules, status.Curve.Model.PurchaseModel())
	if !hasBought {
		return 0, nil
	}
	return status.Curve.CorrectChance(chance), status.Curve.ExplainChance(chance)
}
