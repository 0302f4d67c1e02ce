package coupon

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Limits must hold across merges and splits, which reach the two ids independently. One id gives a copy of
// its coupons to the other, which decides nothing until it has them. In a merge the alias gives. In a split
// the customer who stays gives, because nobody knows which of the two has claimed.
//
// Each id runs its transfers by version, and both ids know a transfer by the same version, so no two ids
// wait for each other. What an alias gets later, it passes on.

// Transfer is an id's part in a merge or a split.
type Transfer struct {
	Other   string     `v:"other"`
	Version int64      `v:"version"`
	Gives   bool       `v:"gives"`
	Since   state.Time `v:"since"`

	Next string `v:"next" since:"feature.SteppedScans" rare:"true"` // the row of the first coupon that is yet to be given
}

// Handover ("coupons.handed") copies coupons to another wallet.
type Handover struct {
	From      string    `v:"from"`
	Holdings  []Holding `v:"holdings"`
	BundleDay int64     `v:"bundle_day"`
	Completes int64     `v:"completes"` // the version of the transfer that this message ends, or 0
}

// maxHanded is how many coupons one message hands over.
//
// Limit (customers): Coupons copied per step of a customer merge or split.
// Beyond (steps): The customer's coupon claims wait until later steps have copied the rest.
const maxHanded = 100

func transferRow(version int64, other string) string {
	return operators.RowNumber(uint64(version)) + other
}

func (o *Wallet) recordSuccession(c operators.Context, e *event.CustomerSucceeded) error {
	tx, former := o.beginTxn(c), c.Key() == e.Former
	t := Transfer{Other: e.Former, Version: e.Version, Gives: former != e.Split, Since: c.LogTime()}
	if former {
		t.Other = e.Customer
	}
	if tx.head.Erased {
		if t.Gives { // without the coupons that the erasure has yet to delete
			o.HandOver.Emit(c, t.Other, &Handover{From: c.Key(), Completes: t.Version})
		}
		return nil
	}
	tx.head.Seen = max(tx.head.Seen, e.Version)
	if e.Version > tx.head.Version && (former || !e.Split) { // another id's leaving does not change this one
		tx.head.Version, tx.head.Survivor = e.Version, ""
		if former && !e.Split {
			tx.head.Survivor = t.Other
		}
	}
	if row := transferRow(t.Version, t.Other); o.early.Stored(c, row) != nil {
		o.early.Delete(c, row)
	} else {
		o.transfers.Set(c, row, t)
	}
	return tx.finishCall()
}

func (tx *txn) oldestTransfer() *Transfer {
	if tx.o.transfers.Count(tx.c) == 0 {
		return nil
	}
	return tx.o.transfers.Stored(tx.c, tx.o.transfers.FirstKeys(tx.c, "", 1)[0])
}

// runTransfer ends a transfer, unless it must wait for the other id. If that never answers, the
// worst that follows is a grant above a person's limit.
func (tx *txn) runTransfer(t *Transfer) (ended bool) {
	switch {
	case t.Gives:
		rest := *t
		rest.Next = tx.giveNextCoupons(t)
		for rest.Next != "" && !tx.o.workSteps.IsStepped(tx.c) {
			rest.Next = tx.giveNextCoupons(&rest)
		}
		if rest.Next != "" {
			tx.o.transfers.Set(tx.c, transferRow(t.Version, t.Other), rest)
			tx.o.workSteps.Start(tx.c, "")
			return false
		}
	case tx.c.LogTime() < t.Since+patience:
		tx.o.workSteps.Set(tx.c, "", t.Since+patience)
		return false
	}
	tx.o.transfers.Delete(tx.c, transferRow(t.Version, t.Other))
	return true
}

// giveNextCoupons sends one message of a transfer. It returns the row at which the next begins, or "".
func (tx *txn) giveNextCoupons(t *Transfer) (next string) {
	e := &Handover{From: tx.c.Key()}
	e.Holdings, next = tx.o.holdings.Page(tx.c, "", t.Next, maxHanded)
	if planted.Is("coupon: a merge forgets the alias's coupons") {
		e.Holdings = nil
	}
	if next == "" {
		e.BundleDay, e.Completes = tx.head.BundleDay, t.Version
	}
	tx.o.HandOver.Emit(tx.c, t.Other, e)
	return next
}

func (o *Wallet) receiveHandover(c operators.Context, e *Handover) error {
	tx := o.beginTxn(c)
	if tx.head.Erased {
		return nil
	}
	tx.head.BundleDay = max(tx.head.BundleDay, e.BundleDay)
	added := slices.DeleteFunc(slices.Clone(e.Holdings), func(h Holding) bool { return o.holdings.Stored(c, h.row()) != nil })
	for _, h := range added {
		o.holdings.Set(c, h.row(), h)
	}
	for rest := added; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Campaign == rest[0].Campaign {
			n++
		}
		tx.flagExtras(rest[:n])
		rest = rest[n:]
	}
	tx.passToSurvivor(added)
	// A wallet this full refuses every claim anyway, and each split would copy all of it.
	for i := 0; i < len(added) && o.holdings.Count(c) > maxMergedHoldings; i++ {
		operators.CountForgotten(c, "merged_coupons", 1)
		o.holdings.Delete(c, added[i].row())
	}
	switch row := transferRow(e.Completes, e.From); {
	case e.Completes == 0:
	case o.transfers.Stored(c, row) != nil:
		o.transfers.Delete(c, row)
	default:
		o.early.Set(c, row, Transfer{})
	}
	return tx.finishCall()
}

// passToSurvivor keeps the survivor's wallet complete. Only new coupons are passed on, so none circles.
func (tx *txn) passToSurvivor(added []Holding) {
	if tx.head.Survivor != "" && len(added) > 0 {
		tx.o.HandOver.Emit(tx.c, tx.head.Survivor, &Handover{From: tx.c.Key(), Holdings: added, BundleDay: tx.head.BundleDay})
	}
}

// flagExtras flags the newest coupons of a campaign, as far as they exceed its limit. added are its coupons that
// have just come, in the order of their rows.
func (tx *txn) flagExtras(added []Holding) {
	campaign := added[0].Campaign
	k := tx.o.Campaigns.Get(tx.c, campaign)
	if k == nil || tx.head.Survivor != "" {
		return
	}
	for i, row := range tx.listSuspects(added, int(k.PerPerson)) {
		if h, _ := tx.o.holdings.Get(tx.c, row); int64(i) >= k.PerPerson && !h.Flagged {
			h.Flagged = true
			tx.o.holdings.Set(tx.c, row, h)
			tx.o.Flag.Emit(tx.c, h.Coupon, &event.CouponFlagged{Coupon: h.Coupon, Customer: tx.c.Key(), Campaign: campaign})
		}
	}
}

// listSuspects returns the first rows of a campaign, up to the last that added coupons can have pushed beyond its
// limit, and then the other added ones. The rest were beyond it before, and an earlier merge has dealt with them.
func (tx *txn) listSuspects(added []Holding, perPerson int) []string {
	prefix := operators.RowKey(added[0].Campaign)
	if tx.c.Level() < feature.SteppedScans {
		return tx.o.holdings.Keys(tx.c, prefix)
	}
	rows := tx.o.holdings.FirstKeys(tx.c, prefix, perPerson+len(added))
	for i := range added {
		if row := added[i].row(); row > rows[len(rows)-1] {
			rows = append(rows, row)
		}
	}
	return rows
}

// eraseCustomer deletes the wallet. Its claims still get their answers, and other ids their handovers.
// Its coupons name nobody, so they stay valid and counted.
func (o *Wallet) eraseCustomer(c operators.Context, _ *event.CustomerErased) error {
	operators.ForgetNumbers(c) // they may outlast all other rows, and this call emits no record
	if o.Policies.Get(c, policy.NameCoupons) == nil && o.holdings.Count(c)+o.queue.Count(c)+o.heads.Count(c)+o.transfers.Count(c)+o.early.Count(c) == 0 {
		return nil // a cluster without coupons keeps no tombstones
	}
	tx := o.beginTxn(c)
	o.queue.Each(c, "", func(_ string, q *Queued) { tx.disownRequest(&q.Request) })
	o.transfers.Each(c, "", func(_ string, t *Transfer) {
		if t.Gives {
			o.HandOver.Emit(c, t.Other, &Handover{From: c.Key(), Completes: t.Version})
		}
	})
	o.eraseSteps.Continue(c, o.eraseRows(c))
	o.workSteps.Clear(c, "")
	o.heads.Set(c, "", Head{Erased: true})
	return nil
}

// erasedPerStep bounds one call of an erasure.
//
// Limit (customers): Coupons deleted per step of a customer erasure.
// Beyond (steps): The rest follow in later steps.
const erasedPerStep = 100

// eraseRows takes a step of an erasure. It leaves only coupons for the next step.
func (o *Wallet) eraseRows(c operators.Context) operators.Progress {
	if o.holdings.Count(c) <= o.eraseSteps.Limit(c) {
		o.Erased.EraseRows(c)
		return operators.Done()
	}
	o.queue.DeletePrefix(c, "")
	o.transfers.DeletePrefix(c, "")
	o.eraseSteps.Drain(c, operators.Drained{Table: o.holdings.Spec})
	return operators.More("")
}

func (o *Wallet) continueErasure(c operators.Context, _ string) (operators.Progress, error) {
	return o.eraseRows(c), nil
}

// expireCustomer deletes the wallet, unless it is a marker or its customer has returned already.
func (o *Wallet) expireCustomer(c operators.Context, e *event.CustomerExpired) error {
	head, _ := o.heads.Get(c, "")
	if head.Erased || head.Seen > e.Version || o.queue.HasRows(c) || o.transfers.HasRows(c) {
		return nil
	}
	o.heads.Delete(c, "")
	operators.ForgetNumbers(c)
	progress, err := o.continueExpiry(c, "")
	o.expirySteps.Continue(c, progress)
	return err
}

func (o *Wallet) continueExpiry(c operators.Context, _ string) (operators.Progress, error) {
	hasMore := o.expirySteps.Drain(c, operators.Drained{Table: o.holdings.Spec})
	return operators.MoreIf(hasMore, ""), nil
}
