package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// POST /v1/orders answers a known number with the order's decision if the request is a retry, and with a
// conflict if it is another order. This file says which. A retry must never be taken for a conflict, so
// a term that the order no longer knows for sure is not compared.

// HasTerms reports whether the order has the terms of an event, whoever its buyer is. now is the present time.
func HasTerms(s *orderrow.State, e *event.OrderPlaced, now state.Time) bool {
	known, sent := terms.Terms{Lines: ListOrdered(s.Lines)}, terms.Of(e)
	s.ReadTerms(&known)
	if mayHaveStoppedWaiting(s, now) {
		known.Backorder = sent.Backorder
	}
	if mayBeReopenedBy(s, e) { // a reopening that names no reservation, or needs none, leaves the former one
		known.Reservation = sent.Reservation
	}
	return known.Equal(&sent)
}

// ListOrdered returns an order's lines as its sender knows them: with bundles instead of their parts, and
// without what was shipped beyond them.
func ListOrdered(lines []orderrow.Line) (ordered []event.Line) {
	bundles := map[int64]bool{}
	for i := range lines {
		switch l, b := &lines[i], lines[i].Bundle; {
		case l.Quantity == l.Excess:
		case b == nil:
			ordered = append(ordered, event.Line{Line: l.FindSenderNumber(), SKU: l.SKU, Quantity: l.Quantity - l.Excess, UnitPrice: l.UnitPrice, Decimals: l.Decimals})
		case !bundles[b.Line]:
			bundles[b.Line] = true
			ordered = append(ordered, event.Line{Line: b.Line, SKU: b.SKU, Quantity: (l.Quantity - l.Excess) / b.Each, UnitPrice: b.UnitPrice})
		}
	}
	return ordered
}

// mayHaveStoppedWaiting reports whether the order may have cleared Backorder itself. It does so for the
// last attempt, which follows when its wait for supply has ended.
func mayHaveStoppedWaiting(s *orderrow.State, now state.Time) bool {
	const clockSlack = state.Day // the wait counts from log time, and Placed may be ahead of that
	isLaterAttempt := s.Attempt > 1 || s.State == orderrow.Starting
	return !s.Backorder && isLaterAttempt && now+clockSlack >= cmp.Or(s.PromisedBy, s.Placed+WaitLifetime)
}

// WasReopened reports whether the order was placed again after a cancellation.
func WasReopened(s *orderrow.State) bool {
	return slices.ContainsFunc(s.History, func(e event.OrderChanged) bool { return e.Change == event.ChangeReopened })
}

func mayBeReopenedBy(s *orderrow.State, e *event.OrderPlaced) bool { return e.Reopen && WasReopened(s) }

// NewBuyerQuestion returns the question whether an event names the order's buyer. It returns nil if
// the event may be the retry of a reopening, which keeps the first buyer whomever it names.
func NewBuyerQuestion(s *orderrow.State, e *event.OrderPlaced) *BuyerQuestion {
	if mayBeReopenedBy(s, e) {
		return nil
	}
	sent := terms.Of(e)
	return &BuyerQuestion{Key: sent.BuyerKey()}
}

// BuyerQuestion asks whether an order is somebody else's; the key is its number. The order compares, so that no
// answer names a person. All nodes know the question from feature.BuyerConflicts on.
type BuyerQuestion struct {
	Key string `v:"key"` // see [terms.Terms.BuyerKey]

	// The keys of all identifiers of one customer, in place of Key.
	AnyOf []string `v:"any_of" since:"feature.OrderDesk" rare:"true"`
}

// BuyerAnswer answers a [BuyerQuestion].
type BuyerAnswer struct {
	Differs bool `v:"differs"` // false if the order no longer knows its buyer

	Matches bool `v:"matches" since:"feature.OrderDesk" rare:"true"` // the buyer is known, and is among AnyOf
}

func (q *BuyerQuestion) compareBuyer(key string) *BuyerAnswer {
	if len(q.AnyOf) == 0 {
		return &BuyerAnswer{Differs: q.Key != key}
	}
	matches := slices.Contains(q.AnyOf, key)
	return &BuyerAnswer{Differs: !matches, Matches: matches}
}

func (o *Allocation) answerBuyer(r operators.Reader, q *BuyerQuestion) (*BuyerAnswer, error) {
	head := o.heads.Stored(r, orderrow.HeadKey)
	if head == nil {
		return nil, nil
	}
	if !head.Known { // it was placed without a buyer
		return q.compareBuyer(""), nil
	}
	if kept := o.buyerKeys.Stored(r, ""); kept != nil {
		return q.compareBuyer(kept.Key), nil
	}
	if b := o.buyers.Stored(r, rowBuyer); b != nil { // its first attempt still runs
		placed := terms.Terms{Customer: b.Customer, PaymentToken: b.PaymentToken}
		return q.compareBuyer(placed.BuyerKey()), nil
	}
	// The buyer was erased or has expired, or the order was decided below feature.OrderKeepsBuyer.
	return &BuyerAnswer{}, nil
}
