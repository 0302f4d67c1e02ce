package report

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file has the part of [books] that keeps returns until their goods have shipped.

type waitingReturn struct {
	*event.ReturnReceived
	at state.Time
}

func (p *purchase) hasShippedGoodsOf(e *event.ReturnReceived) bool {
	return !slices.ContainsFunc(e.Lines, func(back event.Line) bool {
		l := p.findLine(back.Line)
		return back.Quantity > l.shipped-l.returned
	})
}

func (b *books) receiveReturn(e *event.ReturnReceived, at state.Time) {
	if p := b.purchases[e.Order]; p != nil && !p.hasShippedGoodsOf(e) {
		p.waiting = append(p.waiting, waitingReturn{e, at})
		return
	}
	b.bookReturn(e, at)
}

// resumeReturns books the waiting returns that a shipment has covered, as of their own time.
func (b *books) resumeReturns(p *purchase) {
	waiting := p.waiting
	p.waiting = nil
	for _, w := range waiting {
		b.receiveReturn(w.ReturnReceived, w.at)
	}
}

// endWait reports whether a dead letter is that of a return which has waited 7 days, and then forgets the return.
// Such a dead letter comes with the effects of an unrelated event.
func (b *books) endWait(d *operators.DeadLetter) bool {
	p := b.purchases[d.Key]
	if d.Code != "return_exceeds" || p == nil || len(p.waiting) == 0 || d.LogTime < p.waiting[0].at+7*state.Day {
		return false
	}
	p.waiting = p.waiting[1:]
	return true
}
