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
type Feature struct{}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})
	topology.Include(b, &proposals.Feature{}) // it publishes the campaigns

	wallet := topology.Attach(b, StageWallet, &coupon.Wallet{})
	budget := topology.Attach(b, StageBudget, &coupon.Budget{})
	code := topology.Attach(b, StageCoupon, &coupon.Coupon{})
	// A budget promises what is scarce, so it joins the stages that decide orders.
	topology.Together(b, StageBudget)

	// Lead claims, redemptions, and customers' merges and splits to the stages that answer.
	for _, from := range people.Requests {
		topology.Connect(b, from.Claim, wallet.Claimed, aside)
	}
	topology.Connect(b, people.Customer.Successions.Wallet, wallet.Succeeded, aside)
	topology.Connect(b, people.Customer.Expired, wallet.Expired, aside)
	topology.Connect(b, people.Interactions.Redeem, code.Redeemed, aside)

	// Connect wallets with each other, with budgets and with coupons.
	topology.Connect(b, wallet.HandOver, wallet.Handed, aside)
	topology.Connect(b, wallet.Disown, wallet.Claimed, aside)
	topology.Connect(b, wallet.AskBudget, budget.Asked, aside)
	topology.Connect(b, budget.Answered, wallet.Answered, aside)
	topology.Connect(b, wallet.EndHold, budget.Ended, aside)
	topology.Connect(b, wallet.Count, budget.Counted, aside)
	topology.Connect(b, wallet.Issue, code.Issued, aside)
	topology.Connect(b, wallet.Flag, code.Extra, aside)
	topology.Connect(b, code.Count, budget.Counted, aside)

	topology.Connect(b, code.Used, orders.Allocation.CouponUsed, aside)
	topology.Connect(b, orders.Allocation.Coupons.Changed, code.Changed, aside)
}
