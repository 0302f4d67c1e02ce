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

type stages struct {
	wallet *coupon.Wallet
	budget *coupon.Budget
	coupon *coupon.Coupon
}

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// Attach implements [topology.Feature].
func (*Feature) Attach(b *topology.Builder) {
	orders := topology.Include(b, &ordering.Feature{})
	people := topology.Include(b, &customers.Feature{})
	topology.Include(b, &proposals.Feature{}) // it publishes the campaigns

	s := new(stages)
	s.wallet = topology.Attach(b, StageWallet, &coupon.Wallet{})
	s.budget = topology.Attach(b, StageBudget, &coupon.Budget{})
	s.coupon = topology.Attach(b, StageCoupon, &coupon.Coupon{})
	// A budget promises what is scarce, so it joins the stages that decide orders.
	topology.Together(b, StageBudget)

	s.connectCustomers(b, people)
	s.connectWallets(b)
	topology.Connect(b, s.coupon.Used, orders.Allocation.CouponUsed, aside)
	topology.Connect(b, orders.Allocation.CouponsChanged, s.coupon.Changed, aside)
}

// connectCustomers leads claims, redemptions, and customers' merges and splits to the stages that answer.
func (s *stages) connectCustomers(b *topology.Builder, people *customers.Feature) {
	for _, from := range people.Requests {
		topology.Connect(b, from.Claim, s.wallet.Claimed, aside)
	}
	topology.Connect(b, people.Customer.SuccessionsWallet, s.wallet.Succeeded, aside)
	topology.Connect(b, people.Interactions.Redeem, s.coupon.Redeemed, aside)
}

// connectWallets connects wallets with each other, with budgets and with coupons.
func (s *stages) connectWallets(b *topology.Builder) {
	topology.Connect(b, s.wallet.HandOver, s.wallet.Handed, aside)
	topology.Connect(b, s.wallet.Disown, s.wallet.Claimed, aside)
	topology.Connect(b, s.wallet.AskBudget, s.budget.Asked, aside)
	topology.Connect(b, s.budget.Answered, s.wallet.Answered, aside)
	topology.Connect(b, s.wallet.EndHold, s.budget.Ended, aside)
	topology.Connect(b, s.wallet.Count, s.budget.Counted, aside)
	topology.Connect(b, s.wallet.Issue, s.coupon.Issued, aside)
	topology.Connect(b, s.wallet.Flag, s.coupon.Extra, aside)
	topology.Connect(b, s.coupon.Count, s.budget.Counted, aside)
}
