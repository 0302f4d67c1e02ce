package shelf

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Deferred is an SKU that waits for the session's miss rate.
type Deferred struct {
	Count event.ItemCounted `v:"count"`
	Reads []event.ZoneReads `v:"reads"`
}

// noteAnswer takes an SKU's answer, and reports whether the session was waiting for it.
func (o *Session) noteAnswer(c operators.Context, s *Count, e *event.ItemCompared) (isAwaited bool) {
	sku := e.Item.SKU
	isFirst := o.answers.Stored(c, sku) == nil
	if isFirst {
		o.addReads(c, sku, e.Reads)
	}
	isSecond := o.asked.HasRows(c) && o.asked.Stored(c, sku) != nil && e.Deferred == nil
	if isSecond {
		o.asked.Delete(c, sku)
	}
	if e.Deferred != nil {
		o.deferred.Set(c, sku, Deferred{Count: *e.Deferred, Reads: e.Reads})
		// The product of a GTIN has arrived late. A session that was done before the upgrade has no rating.
		if r, _ := o.rating.Get(c, ""); r.IsDone || s.Status == StatusDone {
			o.askSteps.Start(c, "")
		}
	} else if o.deferred.HasRows(c) {
		o.deferred.Delete(c, sku)
	}
	return isFirst || isSecond
}

// finishRating rates a session whose SKUs have all answered once, and reports whether no second answer is awaited.
func (o *Session) finishRating(c operators.Context, s *Count) (isFinished bool) {
	if c.Level() < feature.CountEvidence {
		return true
	}
	if r, _ := o.rating.Get(c, ""); !r.IsDone {
		o.rateSession(c, s, &r)
		o.rating.Set(c, "", r)
		if o.deferred.HasRows(c) {
			o.askSteps.Set(c, "", c.LogTime())
		}
	}
	return !o.deferred.HasRows(c) && !o.asked.HasRows(c)
}

// askAgain gives one step of the deferred SKUs their miss rates.
func (o *Session) askAgain(c operators.Context, _ string) (operators.Progress, error) {
	s := o.loadCount(c)
	r, _ := o.rating.Get(c, "")
	page, next := o.deferred.Page(c, "", "", o.askSteps.Limit(c))
	for i := range page {
		count := &page[i].Count
		o.deferred.Delete(c, count.SKU)
		if o.mayHaveSkipped(c, &s, page[i].Reads) {
			s.Unjudged++
			continue
		}
		count.MissRate = o.findMissRate(c, &r, page[i].Reads)
		o.asked.Set(c, count.SKU, Mark{Since: c.LogTime()})
		o.AskAgain.Emit(c, count.SKU, count)
	}
	o.storeProgress(c, s)
	return operators.MoreIf(next != "", ""), nil
}

// reportUnused alerts a session that was started, but has no result.
func (o *Session) reportUnused(c operators.Context, s *Count) {
	if s.Location != "" && c.Level() >= feature.CountEvidence {
		s.IsIncomplete = true
		o.alertIncomplete(c, s, Misses{})
	}
}
