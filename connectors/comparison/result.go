// Package comparison is what a backtest is asked and what it answers, and presents the answer as figures and as one
// HTML page. The command and the route share it, so both show the same.
//
// A [Result] names no customer and no employee. The package replays nothing. A [Runner] owns its only goroutine.
//
// Start at [Request] and [Result].
package comparison

import (
	"strconv"
	"time"
)

// History is the name of the run that repeats what happened.
const History = "history"

// Caveat goes with every result, because a result travels without the manual.
const Caveat = "Customers and suppliers do what they did in history, whatever they are offered. " +
	"A newly chosen place meets its deadlines and never rejects, which flatters change."

// Result compares the runs of a backtest.
type Result struct {
	From     time.Time `json:"from"`
	To       time.Time `json:"to"`
	PricedBy string    `json:"priced_by" doc:"the policy whose tariffs price all runs"`
	Events   int       `json:"further_events" doc:"how many every run but history was given"`
	Runs     []Run     `json:"runs" doc:"history, and then one for each tested policy"`
	Warnings []string  `json:"warnings"`
	Caveat   string    `json:"caveat" doc:"what no backtest can show"`
}

// Run is what has come of one policy.
type Run struct {
	Name     string        `json:"name"`
	Orders   OrderCounts   `json:"orders" doc:"those that were first decided in the period"`
	Promises PromiseCounts `json:"promises" doc:"those orders that have a promised_by"`
	Money    []Money       `json:"money" doc:"by currency; all runs list the same ones"`
	Places   []PlaceLoad   `json:"places" doc:"by name; all runs list the same ones"`
	Actions  *ActionCounts `json:"actions,omitempty" doc:"if an action policy was tested"`

	LostTillUnits float64   `json:"lost_till_units" doc:"that tills have sold in history, and that this run has no stock for"`
	Rules         []RuleUse `json:"rules" doc:"how often history was adapted to this run"`

	Decisions   int64        `json:"decisions" doc:"about orders, reservations and actions, in this run or in history"`
	Differing   int64        `json:"differing" doc:"of those decisions"`
	Differences []Difference `json:"differences" doc:"the largest first, without those of erased people"`
}

// OrderCounts sums orders as they stand at the end. A kilogram counts as one unit.
type OrderCounts struct {
	Count  int64 `json:"count"`
	Failed int64 `json:"failed" doc:"orders with failed units"`
	Split  int64 `json:"split" doc:"orders with more than one parcel or pickup"`
	Common int64 `json:"common" doc:"orders of which all runs serve equally many units"`

	Parcels    int64   `json:"parcels" doc:"without those that were cancelled, rejected or moved"`
	Pickups    int64   `json:"pickups"`
	Kilometres float64 `json:"kilometres" doc:"of all parcels, on great circles"`

	Units        float64 `json:"units" doc:"ordered and not cancelled"`
	FailedUnits  float64 `json:"failed_units"`
	WaitingUnits float64 `json:"waiting_units" doc:"backordered, or just being decided again"`
	ExpiredUnits float64 `json:"expired_units" doc:"reserved, but not reported as shipped in time; they count as served"`

	FillRate      *float64 `json:"fill_rate" doc:"the share of units that neither failed nor wait; null without units"`
	FirstFillRate *float64 `json:"first_fill_rate" doc:"the share of units that the first decision has reserved"`
}

// PromiseCounts says what has become of promises.
type PromiseCounts struct {
	Kept   int64    `json:"kept"`
	Late   int64    `json:"late" doc:"shipped or ready too late, or still not when the promise had passed"`
	Failed int64    `json:"failed" doc:"some units have failed"`
	Open   int64    `json:"open" doc:"not yet due"`
	Rate   *float64 `json:"rate" doc:"the share that was kept, of those that are not open"`
}

// Amount is an exact decimal.
type Amount string

// Float returns the amount for display. What is no number counts as 0.
func (a Amount) Float() float64 {
	f, _ := strconv.ParseFloat(string(a), 64)
	return f
}

// Money is a run's sums in one currency.
type Money struct {
	Currency      string   `json:"currency"`
	Cost          Amount   `json:"cost" doc:"of the parcels and pickups; the sum of the terms"`
	Terms         TermSums `json:"terms"`
	CommonCost    Amount   `json:"common_cost" doc:"of the common orders, which failing an order does not lower"`
	DecidedCost   Amount   `json:"decided_cost" doc:"of every decision about the orders, also of those that were released"`
	LostOrders    Amount   `json:"lost_orders" doc:"the price of the failed units"`
	LostTillSales Amount   `json:"lost_till_sales" doc:"the price of lost_till_units"`
	CostOverTime  []Amount `json:"cost_over_time" doc:"the cost in equal parts of the period, by the orders' first decisions"`
}

// TermSums is a cost by its causes.
type TermSums struct {
	Shipping   Amount `json:"shipping"`
	Handling   Amount `json:"handling"`
	Split      Amount `json:"split"`
	Capacity   Amount `json:"capacity"`
	Acceptance Amount `json:"acceptance"`
	Rules      Amount `json:"rules"`
}

// PlaceLoad is what one location has had to do.
type PlaceLoad struct {
	Location   string  `json:"location"`
	Parcels    int64   `json:"parcels" doc:"and pickups"`
	Units      float64 `json:"units"`
	BusiestDay int64   `json:"busiest_day" doc:"the most parcels that it was given on one day of UTC"`
}

// ActionCounts sums what was done for customers.
type ActionCounts struct {
	Offers       int64            `json:"offers"`
	Suppressions int64            `json:"suppressions"`
	Escalations  int64            `json:"escalations"`
	Withdrawals  int64            `json:"withdrawals"`
	Customers    int64            `json:"customers" doc:"customer ids with an offer"`
	ByAction     map[string]int64 `json:"offers_by_action"`
	ByReason     map[string]int64 `json:"suppressions_by_reason"`
}

// RuleUse counts one way in which a backtest adapts history.
type RuleUse struct {
	Rule  string `json:"rule"`
	Says  string `json:"says"`
	Count int64  `json:"count"`
}
