// Package customers is the feature of the retail topology that knows people: what they do, which identifiers
// are one customer, what each is worth, and which action to take next.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package customers

import (
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/review"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// Stored names of the stages.
const (
	StageVisit        = "visit"
	StageInteractions = "trail"
	StageCase         = "case"
	StageIdentifier   = "identifier"
	StageBlock        = "block"
	StageCustomer     = "customer"
	StageDirectory    = "directory"
	StageAction       = "action"
	StageAlert        = "alert"
	StagePropensity   = "propensity"
	StageBestseller   = "bestseller"
	StageOrders       = "orders"
	StageStages       = "stages"
	StageCalibration  = "calibration"
	StageMembership   = "membership"
	StageWalker       = "walker"

	StageBrandDirectory = "brand_directory"
	StageReviews        = "reviews"
)

// Feature is activity, identities, customers and actions. Other features connect to the exported stages.
type Feature struct {
	Visit        *activity.Visits
	Interactions *activity.Interactions
	Cases        *activity.Cases
	Identifier   *identity.Operator
	Customer     *customer.Operator
	Alert        *action.AlertRouter

	block       *identity.MatchBlock
	directory   *customer.Directory
	action      *action.Operator
	propensity  *rates.Propensity
	bestseller  *rates.Bestsellers
	orderCounts *customer.OrderCounts
	stageCounts *customer.StageCounts
	surveyor    *calibration.Surveyor
	membership  *customer.Memberships
	walker      *customer.Walker

	brandDirectory *customer.BrandDirectory
	reviews        *review.Operator
}

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})

	f.Visit = topology.Attach(b, StageVisit, &activity.Visits{})
	f.Interactions = topology.Attach(b, StageInteractions, &activity.Interactions{})
	f.Cases = topology.Attach(b, StageCase, &activity.Cases{})
	f.Identifier = topology.Attach(b, StageIdentifier, &identity.Operator{})
	f.block = topology.Attach(b, StageBlock, &identity.MatchBlock{})
	f.Customer = topology.Attach(b, StageCustomer, &customer.Operator{})
	f.directory = topology.Attach(b, StageDirectory, &customer.Directory{})
	f.action = topology.Attach(b, StageAction, &action.Operator{UnpackRanker: customer.UnpackRanker})
	f.Alert = topology.Attach(b, StageAlert, &action.AlertRouter{})
	f.propensity = topology.Attach(b, StagePropensity, &rates.Propensity{})
	f.bestseller = topology.Attach(b, StageBestseller, &rates.Bestsellers{})
	f.orderCounts = topology.Attach(b, StageOrders, &customer.OrderCounts{})
	f.stageCounts = topology.Attach(b, StageStages, &customer.StageCounts{})
	f.surveyor = topology.Attach(b, StageCalibration, &calibration.Surveyor{HomeStage: StageCustomer})
	f.membership = topology.Attach(b, StageMembership, &customer.Memberships{})
	f.walker = topology.Attach(b, StageWalker, &customer.Walker{HomeStage: StageCustomer})
	f.brandDirectory = topology.Attach(b, StageBrandDirectory, &customer.BrandDirectory{})
	f.reviews = topology.Attach(b, StageReviews, &review.Operator{})

	f.connectInteractions(b, orders)
	f.connectIdentities(b, master, orders)
	f.connectCounts(b, orders)
	f.connectSurveys(b)
	f.connectActions(b, orders)
	f.connectScores(b, orders)
	masterdata.ConnectOff(b, f.Interactions.Off)
}

// ListRequests returns the ports that pass on what a person asks for. The feature that answers a kind of
// request must connect that kind's port in each of them.
func (f *Feature) ListRequests() []identity.Requests {
	return []identity.Requests{f.Interactions.Requests, f.Identifier.Requests, f.Customer.Requests}
}
