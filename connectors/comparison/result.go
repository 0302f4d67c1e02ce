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
const Caveat = "Customers and suppliers are assumed to behave as they did in history, whatever they are offered. " +
	"A newly chosen location is assumed to meet its deadlines and never reject an order, which favours the tested change."

// Result compares the runs of a backtest.
type Result struct {
	From     time.Time `json:"from"` // the start of the replayed period
	To       time.Time `json:"to"`   // the end of the replayed period
	PricedBy string    `json:"priced_by" doc:"the policy whose tariffs price all runs"`
	Events   int       `json:"further_events" doc:"number of events added to every run except history"`
	Runs     []Run     `json:"runs" doc:"the history run, then one run per tested policy"`
	Warnings []string  `json:"warnings"` // what limits the result's validity
	Caveat   string    `json:"caveat" doc:"limitations of every backtest"`
}

// Run is what has come of one policy.
type Run struct {
	Name     string        `json:"name"` // the run's name
	Orders   OrderCounts   `json:"orders" doc:"orders first decided in the period"`
	Promises PromiseCounts `json:"promises" doc:"outcomes of the orders with promised_by"`
	Money    []Money       `json:"money" doc:"amounts by currency; all runs list the same currencies"`
	Places   []PlaceLoad   `json:"places" doc:"load by location; all runs list the same locations"`
	Actions  *ActionCounts `json:"actions,omitempty" doc:"present if an action policy was tested"`

	LostTillUnits float64   `json:"lost_till_units" doc:"units sold at a POS in history for which this run has no stock"`
	Rules         []RuleUse `json:"rules" doc:"how often each rule adapted a historical event to this run"`

	Decisions   int64        `json:"decisions" doc:"number of order, reservation and action decisions in this run or in history"`
	Differing   int64        `json:"differing" doc:"number of decisions that differ from history"`
	Differences []Difference `json:"differences" doc:"differing decisions, largest difference first; omits erased customers"`
}

// OrderCounts sums orders as they stand at the end. A kilogram counts as one unit.
type OrderCounts struct {
	Count  int64 `json:"count"` // the number of orders
	Failed int64 `json:"failed" doc:"orders with failed units"`
	Split  int64 `json:"split" doc:"orders with more than one parcel or pickup"`
	Common int64 `json:"common" doc:"orders for which all runs fulfil the same number of units"`

	Parcels    int64   `json:"parcels" doc:"excludes cancelled, rejected and moved parcels"`
	Pickups    int64   `json:"pickups"` // the number of pickup orders
	Kilometres float64 `json:"kilometres" doc:"total great-circle distance of all parcels"`

	Units        float64 `json:"units" doc:"ordered and not cancelled"`
	FailedUnits  float64 `json:"failed_units"` // the units that could not be allocated
	WaitingUnits float64 `json:"waiting_units" doc:"backordered, or being re-sourced"`
	ExpiredUnits float64 `json:"expired_units" doc:"reserved, but not reported as shipped in time; counted as fulfilled"`

	FillRate      *float64 `json:"fill_rate" doc:"share of units that are neither failed nor waiting; null if there are no units"`
	FirstFillRate *float64 `json:"first_fill_rate" doc:"share of units reserved by the order's first decision"`
}

// PromiseCounts says what has become of promises.
type PromiseCounts struct {
	Kept   int64    `json:"kept"` // the number of promises that were kept
	Late   int64    `json:"late" doc:"orders whose estimated arrival or pickup readiness missed the promise, including overdue orders"`
	Failed int64    `json:"failed" doc:"orders with failed units"`
	Open   int64    `json:"open" doc:"orders not yet due"`
	Rate   *float64 `json:"rate" doc:"share of promises kept, excluding open promises"`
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
	Cost          Amount   `json:"cost" doc:"cost of parcels and pickups; the sum of terms"`
	Terms         TermSums `json:"terms"` // the costs by term
	CommonCost    Amount   `json:"common_cost" doc:"cost of the orders for which all runs fulfil the same number of units, so failed orders do not look like savings"`
	DecidedCost   Amount   `json:"decided_cost" doc:"cost of all sourcing decisions, including released allocations"`
	LostOrders    Amount   `json:"lost_orders" doc:"sales value of the failed units"`
	LostTillSales Amount   `json:"lost_till_sales" doc:"sales value of lost_till_units"`
	CostOverTime  []Amount `json:"cost_over_time" doc:"cost per equal interval of the period, by the time of each order's first decision"`
}

// TermSums is a cost by its causes.
type TermSums struct {
	Shipping   Amount `json:"shipping"`   // the total shipping cost
	Handling   Amount `json:"handling"`   // the total handling cost
	Split      Amount `json:"split"`      // the total cost of splitting orders
	Capacity   Amount `json:"capacity"`   // the total cost of using capacity
	Acceptance Amount `json:"acceptance"` // the total cost of the risk of rejection
	Rules      Amount `json:"rules"`      // the total cost that rules added
}

// PlaceLoad is what one location has had to do.
type PlaceLoad struct {
	Location   string  `json:"location"`
	Parcels    int64   `json:"parcels" doc:"parcels and pickups"`
	Units      float64 `json:"units"` // the units that were allocated to the location
	BusiestDay int64   `json:"busiest_day" doc:"most parcels assigned to the location on one UTC day"`
}

// ActionCounts sums what was done for customers.
type ActionCounts struct {
	Offers       int64            `json:"offers"`       // the number of offers
	Suppressions int64            `json:"suppressions"` // the number of suppressed actions
	Escalations  int64            `json:"escalations"`  // the number of escalations
	Withdrawals  int64            `json:"withdrawals"`  // the number of withdrawn offers
	Customers    int64            `json:"customers" doc:"customer ids with an offer"`
	ByAction     map[string]int64 `json:"offers_by_action"`       // the offers, by action
	ByReason     map[string]int64 `json:"suppressions_by_reason"` // the suppressions, by reason
}

// RuleUse counts one way in which a backtest adapts history.
type RuleUse struct {
	Rule  string `json:"rule"`
	Says  string `json:"says"`  // what the rule does
	Count int64  `json:"count"` // how often the rule did so
}
