package policy

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Names of the switches that a [FeatureOff] can name. It stores their WhileOff and their command, so other words
// need a feature level or an entry in [storedEffects].
const (
	SwitchCoupons   = "coupons"
	SwitchCredit    = "credit"
	SwitchService   = "service"
	SwitchBidPrices = "bid-prices"
	SwitchProposals = "proposals"
)

// Switches lists every feature that can be off. The API's answers, the reports, the cluster's status and the command
// "policy enable" all follow it. It must not be modified.
var Switches = []Switch{
	{
		Name: "sales-reports", Policy: NameReports, Field: "count_sales",
		WhileOff: "live sales and orders are not counted for reports",
		IsOn:     func(p *event.Policy) bool { return p.Reports.CountSales },
	},
	{
		Name: SwitchBrandCustomers, Policy: NameReports, Field: "brand_customers",
		WhileOff: "customer activity is not tracked per brand",
		IsOn:     func(p *event.Policy) bool { return p.Reports.BrandCustomers },
		Paths:    []string{"/v1/customers?brand", "/v1/customers/{type}/{value}?brand"},
	},
	{
		Name: "deadlines", Policy: NameDeadlines, Field: "enabled",
		WhileOff: "overdue orders raise no alerts",
		IsOn:     func(p *event.Policy) bool { return p.Deadlines.Enabled },
		Paths:    []string{"/v1/orders?at_risk"},
	},
	{
		Name: SwitchCoupons, Policy: NameCoupons, Field: "enabled",
		WhileOff: "no coupon is granted",
		IsOn:     func(p *event.Policy) bool { return p.Coupons.Enabled },
		Paths:    []string{"/v1/campaigns", "/v1/campaigns/{campaign}", "/v1/coupons/{coupon}"},
		Serves: func(e state.Visitable) bool {
			campaign, isCampaign := e.(*event.Campaign)
			return isCampaign && campaign.Coupons || isEvent[*event.CouponClaimed](e)
		},
	},
	{
		Name: SwitchCredit, Policy: NameCredit, Field: "enabled",
		WhileOff: "sales and referrals are not attributed",
		IsOn:     func(p *event.Policy) bool { return p.Credit.Enabled },
		Paths:    []string{"/v1/credits", "/v1/credits/{sale}", "/v1/accounts/{account}", "/v1/staff/{id}"},
		Serves: func(e state.Visitable) bool {
			scan, isScan := e.(*event.CodeScanned)
			return isScan && len(scan.Referrer) > 0
		},
	},
	{
		Name: SwitchService, Policy: NameService, Field: "enabled",
		WhileOff: "contacts are not routed to agents",
		IsOn:     func(p *event.Policy) bool { return p.Service.Enabled },
		Paths:    []string{"/v1/service", "/v1/agents/{id}", "/v1/contacts", "/v1/service/work"},
		Serves: func(e state.Visitable) bool {
			return isEvent[*event.ServiceContacted](e) || isEvent[*event.AgentStatus](e) || isEvent[*event.AgentDedicated](e)
		},
	},
	{
		Name: "scores", Policy: NameScores, Field: "enabled",
		WhileOff: "scores are incomplete and have no effect",
		IsOn:     func(p *event.Policy) bool { return p.Scores.Enabled },
		Paths:    []string{"/v1/scores/{location}"},
	},
	{
		Name: "traits", Policy: NameTraits, Field: "enabled", Example: "age_band=18-34,35-plus",
		WhileOff: "traits are neither accepted nor shown",
		IsOn:     func(p *event.Policy) bool { return p.Traits.Enabled },
		Serves:   isEvent[*event.TraitsChanged],
	},
	{
		Name: "segments", Policy: NameSegments, Field: "declared", Example: "buyers=customer.purchases > 0",
		WhileOff: "no segment is declared",
		IsOn:     func(p *event.Policy) bool { return len(p.Segments.Declared) > 0 },
	},
	{
		Name: SwitchBidPrices, Policy: NameAllocation, Field: "bid_prices.enabled",
		WhileOff: "order sourcing does not use bid prices",
		IsOn:     func(p *event.Policy) bool { return UsesBidPrices(p.Allocation) },
		Paths:    []string{"/v1/bids/{sku}"},
		Serves:   isEvent[*event.StockValued],
	},
	{
		Name: "online-demand", Policy: NameAllocation, Field: "online_demand",
		WhileOff: "assortment proposals ignore online orders",
		IsOn:     func(p *event.Policy) bool { return p.Allocation.OnlineDemand },
	},
	{
		Name: SwitchProposals, Policy: NameStock, Field: "proposals.enabled",
		WhileOff: "no stock proposals are made",
		IsOn:     func(p *event.Policy) bool { return p.Stock.Proposals.Enabled },
		Paths:    []string{"/v1/proposals", "/v1/worklists/{location}"},
		Serves:   isEvent[*event.ProposalAnswered],
	},
	{
		Name: "worklists", Policy: NameWorklists, Field: "enabled",
		WhileOff: "daily worklists are not written to Kafka",
		IsOn:     func(p *event.Policy) bool { return p.Worklists.Enabled },
	},
	{
		Name: "availability-topic", Policy: NameStock, Field: "followed_groups", Example: "north",
		WhileOff: "location group availability is not written to Kafka",
		IsOn:     func(p *event.Policy) bool { return len(p.Stock.FollowedGroups) > 0 },
	},
	{
		Name: "movements-topic", Policy: NameStock, Field: "publish_movements",
		WhileOff: "stock movements are not written to Kafka",
		IsOn:     func(p *event.Policy) bool { return p.Stock.PublishMovements },
	},
	{
		Name: "fulfilment-topic", Policy: NameOutputs, Field: "fulfilment_orders",
		WhileOff: "fulfilment orders are not written to Kafka",
		IsOn:     func(p *event.Policy) bool { return p.Outputs.FulfilmentOrders },
	},
	{
		Name: "customer-topic", Policy: NameOutputs, Field: "customer_states",
		WhileOff: "customers' current states are not written to Kafka",
		IsOn:     func(p *event.Policy) bool { return p.Outputs.CustomerStates },
	},
}

func isEvent[E state.Visitable](e state.Visitable) bool {
	_, is := e.(E)
	return is
}
