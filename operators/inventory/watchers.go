package inventory

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Limits of restock notices.
const (
	// MaxWatchers bounds the subscribers of an SKU.
	//
	// Limit (stock): Customers waiting for one SKU's back-in-stock notification.
	// Beyond (forgets stock_watchers): Further customers are not notified.
	MaxWatchers = 10_000
	// WatchersKept is the lifetime of a subscription.
	WatchersKept = 92 * state.Day
	// NoticeBatch notices are sent together. The next batch follows after NoticeInterval, while stock
	// lasts.
	NoticeBatch    = 100
	NoticeInterval = state.Minute
	// Limit (stock): Waiting customers scanned per step for back-in-stock notifications.
	// Beyond (steps): Notifications are delayed by a few milliseconds.
	stepWatchers = 100
)

// Watcher is a customer's subscription to a restock notice.
type Watcher struct {
	Since state.Time `v:"since"` // log time
}

// updateWatcher subscribes or unsubscribes a customer, or answers at once if there is stock.
func (o *Operator) updateWatcher(c operators.Context, e *event.StockAwaited) error {
	switch {
	case e.Gone:
		o.watchers.Delete(c, e.Customer)
	case o.beginRead(c).totalATP() > 0:
		o.Replenished.Emit(c, e.Customer, &event.StockReplenished{SKU: c.Key(), Already: true})
	case o.watchers.Count(c) < MaxWatchers:
		o.watchers.Set(c, e.Customer, Watcher{Since: c.LogTime()})
	case o.watchers.Stored(c, e.Customer) == nil:
		operators.CountForgotten(c, "stock_watchers", 1)
	}
	return nil
}

func (tx *txn) totalATP() int64 {
	shelves, n := tx.finder.listFullest(0)
	for _, row := range shelves {
		n += tx.finder.publishedATP(row)
	}
	return n
}

// notifyWatchers notifies a batch of subscribers, oldest first.
func (o *Operator) notifyWatchers(c operators.Context, _ string) error {
	if o.beginRead(c).totalATP() == 0 {
		return nil
	}
	if o.watchers.Count(c) > o.noticeSteps.Limit(c) {
		if !o.noticeRound.HasRows(c) { // else the round under way will do
			o.noticeRound.Set(c, "", NoticeRound{})
		}
		o.noticeSteps.Set(c, "", c.LogTime()) // even then, since a step may have failed
		return nil
	}
	type watcher struct {
		customer string
		since    state.Time
	}
	var all []watcher
	o.watchers.Scan(c, "", func(customer string, w *Watcher) bool {
		all = append(all, watcher{customer, w.Since})
		return true
	})
	slices.SortFunc(all, func(a, b watcher) int {
		return cmp.Or(cmp.Compare(a.since, b.since), cmp.Compare(a.customer, b.customer))
	})
	for _, w := range all[:min(len(all), NoticeBatch)] {
		o.watchers.Delete(c, w.customer)
		o.Replenished.Emit(c, w.customer, &event.StockReplenished{SKU: c.Key()})
	}
	if len(all) > NoticeBatch {
		o.restockTimer.Set(c, "", c.LogTime()+NoticeInterval)
	}
	return nil
}

// NoticeRound finds a batch among many subscribers, in two passes. The first collects the oldest times of subscription, and the
// second notifies whoever has one of them. An index by time would be simpler, but a second list of customers.
type NoticeRound struct {
	Next      string    `v:"next"`   // the row at which the next step begins
	Oldest    []Watcher `v:"oldest"` // at most [NoticeBatch], in order
	IsSending bool      `v:"sending"`
}

// continueNotices takes one step of a [NoticeRound].
func (o *Operator) continueNotices(c operators.Context, _ string) (operators.Progress, error) {
	round, _ := o.noticeRound.Get(c, "")
	oldest := slices.Clone(round.Oldest)
	var due []string
	round.Next = operators.ScanPage(c, o.watchers, round.Next, o.noticeSteps.Bound, func(customer string, w *Watcher) {
		at, isListed := slices.BinarySearchFunc(oldest, w.Since, func(x Watcher, t state.Time) int { return cmp.Compare(x.Since, t) })
		if !round.IsSending {
			oldest = slices.Insert(oldest, at, *w)[:min(len(oldest)+1, NoticeBatch)]
		} else if isListed {
			oldest, due = slices.Delete(oldest, at, at+1), append(due, customer)
		}
	})
	for _, customer := range o.watchers.DeleteKeys(c, due) {
		o.Replenished.Emit(c, customer, &event.StockReplenished{SKU: c.Key()})
	}
	if round.IsSending && (round.Next == "" || len(oldest) == 0) {
		o.noticeRound.Delete(c, "")
		o.restockTimer.Set(c, "", c.LogTime()+NoticeInterval)
		return operators.Done(), nil
	}
	round.Oldest, round.IsSending = oldest, round.IsSending || round.Next == ""
	o.noticeRound.Set(c, "", round)
	return operators.More(""), nil
}
