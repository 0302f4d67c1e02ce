package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/state"
)

// Each member may have a record for each of thousands of brands. A home with more than a few is large, however few
// its members are, so that it moves, reviews and erases them in steps.
const (
	smallHomeRecords = 128
	brandsPerTask    = 8
)

// brandKeeper lets a [brandrecord.Keeper] work in a home.
type brandKeeper struct {
	brandrecord.Keeper
	*call
}

// Context implements [brandrecord.Home], as do the next two.
func (bk *brandKeeper) Context() operators.Context { return bk.c }

func (bk *brandKeeper) ValueRules() *profile.ValueRules { return bk.policies.value }

func (bk *brandKeeper) FindCustomer(key string) string {
	if m := bk.roster.members.Stored(bk.c, key); m != nil && !m.Erased {
		return bk.roster.customerID(m.Customer)
	}
	return ""
}

// countRecords counts nothing in a cluster that has never kept any.
func (bk *brandKeeper) countRecords() int {
	if !bk.policies.mayHaveBrands {
		return 0
	}
	return bk.CountRecords(bk.c)
}

// planReview has a large home review all its brands, after the tasks that change its customers.
func (bk *brandKeeper) planReview(bl *backlog) {
	if bk.countRecords() > 0 {
		bl.planTask(Task{Kind: taskReviewBrands})
	}
}

// reviewBrand is the timer of a brand in a home.
func (o *Operator) reviewBrand(c operators.Context, brand string) error {
	tx := o.beginTxn(c)
	if tx.backlog.isBusy() {
		o.brandTimer.Set(c, brand, c.LogTime()+state.Second)
	} else {
		tx.brands.ReviewDue(brand)
	}
	tx.scheduler.finishCall()
	return nil
}

// readBrandView answers a [Question] that names a brand.
func (v *view) readBrandView(store *brandrecord.Store, id string, list []resident, brand string) *View {
	answer := &View{}
	if u := store.ReadCustomer(v.r, v.policies.value, listKeys(list), []string{brand}); u != nil {
		answer.BrandCustomer, answer.Timeline = u.ID(), u.ReadTimeline()
		answer.Profile, answer.PurchaseChance = u.BuildProfile(v.consents.listConsents(list))
		v.profiles.catalogue.SettleCart(v.r, &answer.Profile)
	}
	answer.Profile.Customer = id
	return answer
}
