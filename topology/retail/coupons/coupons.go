// Package coupons is the feature of the retail topology that grants coupons within budgets, and redeems them.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package coupons

import (
	"anabranch.dev/operators/coupon"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
	"anabranch.dev/topology/retail/proposals"
)

// Stored names of the stages.
const (
	StageWallet = "wallet"
	StageBudget = "budget"
	StageCoupon = "coupon"
)

// Feature is wallets, budgets and coupons.
type Feature struct {
	wallet *coupon.Wallet
	budget *coupon.Budget
	coupon *coupon.Coupon
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})
	topology.Include(b, &proposals.Feature{}) // it publishes the campaigns

	f.wallet = topology.Attach(b, StageWallet, &coupon.Wallet{})
	f.budget = topology.Attach(b, StageBudget, &coupon.Budget{})
	f.coupon = topology.Attach(b, StageCoupon, &coupon.Coupon{})
	// A budget promises what is scarce, so it joins the stages that decide orders.
	topology.Together(b, StageBudget)

	f.connectCustomers(b, people)
	f.connectWallets(b)
	topology.Connect(b, f.coupon.Used, orders.Allocation.CouponUsed, aside)
	topology.Connect(b, orders.Allocation.Coupons.Changed, f.coupon.Changed, aside)
}

// connectCustomers leads claims, redemptions, and customers' merges and splits to the stages that answer.
func (f *Feature) connectCustomers(b *topology.Builder, people *customers.Feature) {
	for _, from := range people.ListRequests() {
		topology.Connect(b, from.Claim, f.wallet.Claimed, aside)
	}
	topology.Connect(b, people.Customer.Successions.Wallet, f.wallet.Succeeded, aside)
	topology.Connect(b, people.Interactions.Redeem, f.coupon.Redeemed, aside)
}

// connectWallets connects wallets with each other, with budgets and with coupons.
func (f *Feature) connectWallets(b *topology.Builder) {
	topology.Connect(b, f.wallet.HandOver, f.wallet.Handed, aside)
	topology.Connect(b, f.wallet.Disown, f.wallet.Claimed, aside)
	topology.Connect(b, f.wallet.AskBudget, f.budget.Asked, aside)
	topology.Connect(b, f.budget.Answered, f.wallet.Answered, aside)
	topology.Connect(b, f.wallet.EndHold, f.budget.Ended, aside)
	topology.Connect(b, f.wallet.Count, f.budget.Counted, aside)
	topology.Connect(b, f.wallet.Issue, f.coupon.Issued, aside)
	topology.Connect(b, f.wallet.Flag, f.coupon.Extra, aside)
	topology.Connect(b, f.coupon.Count, f.budget.Counted, aside)
}
