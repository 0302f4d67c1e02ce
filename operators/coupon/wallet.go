package coupon

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Wallet keeps the coupons of one customer. Its key is the customer's id, or an [identity.NobodyKey]
// at which claims without a customer are refused.
//
// Requests are decided in order, so that each sees the coupons of those before it.
type Wallet struct {
	Claimed   operators.In[event.CustomerRequest]   `name:"claim.requested" call:"handleRequest" since:"feature.Coupons"`
	Answered  operators.In[BudgetAnswered]          `name:"budget.answered" call:"handleAnswer" since:"feature.Coupons"`
	Succeeded operators.In[event.CustomerSucceeded] `name:"wallet.succeeded" call:"recordSuccession" since:"feature.Coupons"`
	Handed    operators.In[Handover]                `name:"coupons.handed" call:"receiveHandover" since:"feature.Coupons"`
	Erased    operators.In[event.CustomerErased]    `name:"customer.erased" call:"eraseCustomer" erases:"customer" since:"feature.Coupons"`
	Expired   operators.In[event.CustomerExpired]   `name:"customer.expired" call:"expireCustomer" since:"feature.Retention"`

	AskBudget operators.Out[BudgetRequested]       `name:"budget.requested"` // this and the next two: to the campaign
	EndHold   operators.Out[HoldEnded]             `name:"hold.ended"`
	Count     operators.Out[Counted]               `name:"coupons.counted"`
	Issue     operators.Out[event.CouponGranted]   `name:"coupon.issued"` // this and the next: to the coupon
	Flag      operators.Out[event.CouponFlagged]   `name:"coupon.extra"`
	HandOver  operators.Out[Handover]              `name:"coupons.handed"`  // to another wallet
	Disown    operators.Out[event.CustomerRequest] `name:"claim.requested"` // to nobody's key

	Refused operators.Out[event.CouponRefused]  `name:"coupon.refused" topic:"alerts"`
	Bundled operators.Out[event.CouponsBundled] `name:"coupon.bundled" topic:"alerts"`

	Campaigns         operators.Broadcast[event.Campaign]         `name:"coupon_campaigns"`
	DistrictCampaigns operators.Broadcast[event.DistrictCampaign] `name:"district_campaigns"`
	Districts         operators.Broadcast[event.District]         `name:"districts"`
	Locations         operators.Broadcast[event.Location]         `name:"locations"`
	Policies          operators.Broadcast[event.Policy]           `name:"policies"`

	heads     operators.Table[Head]     `name:"heads" rows:"1" lifetime:"headsKept" opts:"inline" erase:"remains"`
	holdings  operators.Table[Holding]  `name:"holdings" lifetime:"holdingsKept" erase:"customer"`     // row: campaign, coupon
	queue     operators.Table[Queued]   `name:"queue" rows:"maxQueued" erase:"customer"`               // row: number
	transfers operators.Table[Transfer] `name:"transfers" lifetime:"headsKept" erase:"customer"`       // row: see [transferRow]
	early     operators.Table[Transfer] `name:"early_handovers" lifetime:"state.Day" erase:"customer"` // that came before their merge or split

	workSteps  operators.Steps `name:"resume" call:"resumeWork" stepped_since:"feature.SteppedScans"`
	eraseSteps operators.Steps `name:"erase" call:"continueErasure" bound:"erasedPerStep" stepped_since:"feature.SteppedScans" erasing:"true"`

	expirySteps operators.Steps `name:"expire" call:"continueExpiry" bound:"erasedPerStep"`
}

// Head is what a wallet knows about its customer. After an erasure only Erased is set.
type Head struct {
	Survivor  string `v:"survivor"`   // set if this id is an alias
	Version   int64  `v:"version"`    // of the merge or split that set Survivor
	Seen      int64  `v:"seen"`       // the highest version of any merge or split
	BundleDay int64  `v:"bundle_day"` // of the last bundle, counted from 1970
	Erased    bool   `v:"erased"`
}

// Holding is a coupon that counts towards the customer's limit.
type Holding struct {
	Campaign string `v:"campaign"`
	Coupon   string `v:"coupon"`
	Flagged  bool   `v:"flagged"`
}

// Queued is a request that is not decided yet. Only the first can have a hold.
type Queued struct {
	Request event.CustomerRequest `v:"request"`
	Seen    int64                 `v:"seen"` // the head's on arrival: later transfers wait for this request
	Hold    *Hold                 `v:"hold"` // that the budget has not answered

	// The progress of a bundle.
	Brand   int64                 `v:"brand"` // index of the brand whose turn it is
	Tried   string                `v:"tried"` // the last campaign that had no budget for that brand
	Coupons []event.BundledCoupon `v:"coupons"`
}

// Hold is a wallet's request for one unit of a budget.
type Hold struct {
	Ticket   string     `v:"ticket"` // names it at the budget, which must not store the customer
	Campaign string     `v:"campaign"`
	Brand    string     `v:"brand"`
	Asked    state.Time `v:"asked"`
}

// Bounds of a wallet.
const (
	holdingsKept = 400 * state.Day // so that a campaign of a year is granted once
	headsKept    = 31 * state.Day  // no event is older
	// Limit (customers): Coupons per customer that still count towards campaign limits.
	// Beyond (refusal): A coupon claim is rejected as `wallet_full`.
	maxHoldings = 2_000
	// Limit (customers): Coupons tracked per customer after customer merges.
	// Beyond (forgets merged_coupons): Further coupons stay valid, but do not count towards a campaign's per-person
	// limit.
	maxMergedHoldings = 2 * maxHoldings
	// Limit (customers): Pending coupon claims and coupon sets per customer.
	// Beyond (refusal): A claim is rejected as `busy`. A coupon set is retried at the customer's next arrival.
	maxQueued = 256
	maxSteps  = 16 // transfers and requests that one call deals with

	// patience is how long a wallet waits for a message. Messages are lost only with a group's log.
	patience = state.Minute
)

// txn is the working state of one call at a wallet.
type txn struct {
	o            *Wallet
	c            operators.Context
	head, before Head
	zones        reference.TimeZones
}

func (o *Wallet) beginTxn(c operators.Context) *txn {
	tx := operators.Scratch[txn](c)
	tx.o, tx.c = o, c
	tx.head, _ = o.heads.Get(c, "")
	tx.before = tx.head
	return tx
}

// finishCall does the work whose turn has come, and stores a changed head.
func (tx *txn) finishCall() error {
	for steps := 0; tx.takeStep(); steps++ {
		if steps == maxSteps {
			tx.o.workSteps.Set(tx.c, "", tx.c.LogTime())
			break
		}
	}
	if tx.head != tx.before {
		tx.o.heads.Set(tx.c, "", tx.head)
	}
	return nil
}

// takeStep returns false if there is nothing to do, or a message must come first. Requests and transfers
// take turns as they came, so that a claim after a merge sees the coupons of both.
func (tx *txn) takeStep() bool {
	row, first := tx.firstQueued()
	switch transfer := tx.oldestTransfer(); {
	case first.Hold != nil:
		tx.awaitBudget(row, first)
		return false
	case transfer != nil && (row == "" || transfer.Version <= first.Seen):
		return tx.runTransfer(transfer)
	case row == "":
		return false
	case first.Request.Bundle != nil:
		first.Hold = tx.continueBundle(&first)
	default:
		first.Hold = tx.checkClaim(&first.Request)
	}
	if first.Hold == nil {
		tx.o.queue.Delete(tx.c, row)
		return true
	}
	tx.askBudget(row, first)
	return false
}

func (tx *txn) firstQueued() (row string, first Queued) {
	if tx.o.queue.Count(tx.c) > 0 {
		if key, q := operators.Seek(tx.c, tx.o.queue, "", ""); q != nil {
			return key, *q
		}
	}
	return row, first
}

// resumeWork leaves the scheduling to finishCall, since any call may take a step or begin to wait.
func (o *Wallet) resumeWork(c operators.Context, _ string) (operators.Progress, error) {
	return operators.Done(), o.beginTxn(c).finishCall()
}

func (o *Wallet) handleRequest(c operators.Context, r *event.CustomerRequest) error {
	tx := o.beginTxn(c)
	switch {
	case r.NoCustomer != "":
		tx.refuseClaim(r, r.NoCustomer)
	case tx.head.Erased:
		tx.disownRequest(r)
	case o.queue.Count(c) < maxQueued:
		o.queue.Set(c, tx.nextQueueRow(), Queued{Request: *r, Seen: tx.head.Seen})
	case r.Claim != nil: // a bundle was not asked for, and the next arrival tries again
		tx.refuseClaim(r, event.NoCustomerBusy)
	}
	return tx.finishCall()
}

func (tx *txn) nextQueueRow() string {
	var next uint64
	if row, _ := tx.firstQueued(); row != "" {
		first, _ := strconv.ParseUint(row, 16, 64) // it is a RowNumber, and the rows have no gaps
		next = first + uint64(tx.o.queue.Count(tx.c))
	}
	return operators.RowNumber(next)
}

// disownRequest has an erased customer's claim refused at a key that does not name them.
func (tx *txn) disownRequest(r *event.CustomerRequest) {
	if r.Claim != nil {
		unnamed := *r
		unnamed.Customer, unnamed.NoCustomer = "", event.NoCustomerErased
		tx.o.Disown.Emit(tx.c, identity.NobodyKey(r), &unnamed)
	}
}

// recordKey differs from the customer id, under which the action stage numbers its own records.
func (tx *txn) recordKey() string { return "wallet/" + tx.c.Key() }
