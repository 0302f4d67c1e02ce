package shelf

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// This file is the part of [Session] that collects the SKUs' answers, until all have come.

// recordComparison lists an SKU's first answer, in place of its GTIN if the product came late.
func (o *Session) recordComparison(c operators.Context, e *event.ItemCompared) error {
	s, known := o.count.Get(c, "")
	item := &e.Item
	if !known {
		return nil
	}
	if item.SKU == "" {
		o.addCoverage(c, item)
		o.putItem(c, item)
		return nil
	}
	o.removeItem(c, itemKey("", item.GTIN))
	isAwaited := o.noteAnswer(c, &s, e)
	if item.Observed && o.items.Stored(c, itemKey(item.SKU, "")) == nil {
		o.addCoverage(c, item)
		o.putItem(c, item)
		if e.Booked {
			s.Booked++
		}
	}
	if e.Fault != "" && isAwaited {
		s.Skipped++
	}
	o.answers.Set(c, item.SKU, Mark{Since: c.LogTime()})
	o.storeProgress(c, s)
	return nil
}

func (o *Session) expectComparisons(c operators.Context, e *event.CountDistributed) error {
	o.expected.Set(c, "", event.CountDistributed{Items: e.Items})
	if e.Earlier != nil && o.rating.Count(c) == 0 {
		o.rating.Set(c, "", Rating{Earlier: *e.Earlier})
	}
	o.storeProgress(c, o.loadCount(c))
	return nil
}

func (o *Session) storeProgress(c operators.Context, s Count) {
	e, known := o.expected.Get(c, "")
	if known && int64(o.answers.Count(c)) >= e.Items && s.Status != StatusDone && o.finishRating(c, &s) {
		s.Status = StatusDone
		o.reportCoverage(c, &s)
	}
	o.count.Set(c, "", s)
}
