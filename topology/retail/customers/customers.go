// Package customers is the feature of the retail topology that knows people: what they do, which identifiers
// are one customer, what each is worth, and which action to take next.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package customers

import (
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/customer/retention"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/statistics"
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
	StageRetention      = "retention"
	StageResponse       = "response"
)

// Feature is activity, identities, customers and actions.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Visit        activity.VisitsShared
	Interactions activity.InteractionsShared
	Identifier   identity.OperatorShared
	Alert        action.AlertRouterShared
	Customer     customer.OperatorShared
	Cases        activity.CasesShared

	// Requests are the ports that pass on what a person asks for. The feature that answers a kind of
	// request must connect that kind's port in each of them.
	Requests []identity.Requests
}

type stages struct {
	visit          *activity.Visits
	interactions   *activity.Interactions
	cases          *activity.Cases
	identifier     *identity.Operator
	customer       *customer.Operator
	alert          *action.AlertRouter
	block          *identity.MatchBlock
	directory      *customer.Directory
	action         *action.Operator
	propensity     *rates.Propensity
	bestseller     *rates.Bestsellers
	orderCounts    *customerstats.OrderCounts
	stageCounts    *customerstats.StageCounts
	surveyor       *calibration.Surveyor
	membership     *livesegment.Memberships
	walker         *livesegment.Walker
	brandDirectory *customer.BrandDirectory
	reviews        *statistics.Reviews
	retention      *retention.Walker
	response       *response.Learner
}

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	master := topology.Include(b, &masterdata.Feature{})
	orders := topology.Include(b, &ordering.Feature{})

	s := new(stages)
	s.visit = topology.Attach(b, StageVisit, &activity.Visits{})
	s.interactions = topology.Attach(b, StageInteractions, &activity.Interactions{})
	s.cases = topology.Attach(b, StageCase, &activity.Cases{})
	s.identifier = topology.Attach(b, StageIdentifier, &identity.Operator{})
	s.block = topology.Attach(b, StageBlock, &identity.MatchBlock{})
	s.customer = topology.Attach(b, StageCustomer, &customer.Operator{})
	s.directory = topology.Attach(b, StageDirectory, &customer.Directory{})
	s.action = topology.Attach(b, StageAction, &action.Operator{UnpackRanker: profile.UnpackRanker})
	s.alert = topology.Attach(b, StageAlert, &action.AlertRouter{})
	s.propensity = topology.Attach(b, StagePropensity, &rates.Propensity{})
	s.bestseller = topology.Attach(b, StageBestseller, &rates.Bestsellers{})
	s.orderCounts = topology.Attach(b, StageOrders, &customerstats.OrderCounts{})
	s.stageCounts = topology.Attach(b, StageStages, &customerstats.StageCounts{})
	s.surveyor = topology.Attach(b, StageCalibration, &calibration.Surveyor{HomeStage: StageCustomer})
	s.membership = topology.Attach(b, StageMembership, &livesegment.Memberships{})
	s.walker = topology.Attach(b, StageWalker, &livesegment.Walker{HomeStage: StageCustomer})
	s.brandDirectory = topology.Attach(b, StageBrandDirectory, &customer.BrandDirectory{})
	s.reviews = topology.Attach(b, StageReviews, &statistics.Reviews{})
	s.retention = topology.Attach(b, StageRetention,
		&retention.Walker{HomeStage: StageCustomer, IdentifierStage: StageIdentifier})
	s.response = topology.Attach(b, StageResponse, &response.Learner{})

	s.connectInteractions(b, orders)
	s.connectIdentities(b, master, orders)
	s.connectCounts(b, orders)
	s.connectSurveys(b)
	s.connectRetention(b, master)
	s.connectActions(b, orders)
	s.connectScores(b, orders)
	topology.Connect(b, master.Reference.AlertRegistered, s.alert.Registered, aside)
	masterdata.ConnectOff(b, s.interactions.Off)

	f.Visit = activity.VisitsSharedOf(s.visit)
	f.Interactions = activity.InteractionsSharedOf(s.interactions)
	f.Identifier = identity.OperatorSharedOf(s.identifier)
	f.Alert = action.AlertRouterSharedOf(s.alert)
	f.Customer = customer.OperatorSharedOf(s.customer)
	f.Cases = activity.CasesSharedOf(s.cases)
	f.Requests = []identity.Requests{s.interactions.Requests, s.identifier.Requests, s.customer.Requests}
}
