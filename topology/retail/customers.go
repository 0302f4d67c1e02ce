package retail

import (
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/topology"
)

// customerStages is the half of the graph that leads from activity over identity to actions.
// The wire functions only connect ports; all behaviour is in the operators.
type customerStages struct {
	visit        *activity.Visits
	tag          *rfid.Tag
	fitting      *rfid.Fitting
	interactions *activity.Interactions
	cases        *activity.Cases
	identifier   *identity.Operator
	block        *identity.MatchBlock
	customer     *customer.Operator
	directory    *customer.Directory
	action       *action.Operator
	alert        *action.AlertRouter
	propensity   *rates.Propensity
	bestseller   *rates.Bestsellers
	orders       *customer.OrderCounts
	stages       *customer.StageCounts
}

// Stored names of the stages about customers.
const (
	StageVisit        = "visit"
	StageTag          = "tag"
	StageFitting      = "fitting"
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
)

func addCustomerStages(b *topology.Builder) customerStages {
	return customerStages{
		visit:        topology.Add(b, StageVisit, &activity.Visits{}),
		tag:          topology.Add(b, StageTag, &rfid.Tag{}),
		fitting:      topology.Add(b, StageFitting, &rfid.Fitting{}),
		interactions: topology.Add(b, StageInteractions, &activity.Interactions{}),
		cases:        topology.Add(b, StageCase, &activity.Cases{}),
		identifier:   topology.Add(b, StageIdentifier, &identity.Operator{}),
		block:        topology.Add(b, StageBlock, &identity.MatchBlock{}),
		customer:     topology.Add(b, StageCustomer, &customer.Operator{}),
		directory:    topology.Add(b, StageDirectory, &customer.Directory{}),
		action:       topology.Add(b, StageAction, &action.Operator{UnpackRanker: customer.UnpackRanker}),
		alert:        topology.Add(b, StageAlert, &action.AlertRouter{}),
		propensity:   topology.Add(b, StagePropensity, &rates.Propensity{}),
		bestseller:   topology.Add(b, StageBestseller, &rates.Bestsellers{}),
		orders:       topology.Add(b, StageOrders, &customer.OrderCounts{}),
		stages:       topology.Add(b, StageStages, &customer.StageCounts{}),
	}
}

// wireSightings connects beacon pings and tag reads.
func (g *graph) wireSightings() {
	topology.Source(g.b, TopicBeacons, g.visit.Pinged, activity.PingKey, topology.Idempotent())
	topology.Source(g.b, TopicRFID, g.tag.Read, rfid.TagKey, topology.Idempotent())
	topology.Connect(g.b, g.tag.Tried, g.fitting.Tried)
	topology.Connect(g.b, g.visit.Present, g.fitting.Present)

	topology.Broadcast(g.b, g.reference.Beacons, g.visit.Beacons)
	topology.Broadcast(g.b, g.reference.Surveys, g.visit.Surveys)
	topology.Broadcast(g.b, g.reference.Locations, g.visit.Locations)
	topology.Broadcast(g.b, g.reference.StaffIndex, g.visit.StaffIndex)
	topology.Broadcast(g.b, g.reference.Readers, g.tag.Readers)
	topology.Broadcast(g.b, g.reference.Items, g.tag.Items)
}

// wireInteractions connects clicks, contacts with staff and purchases.
func (g *graph) wireInteractions() {
	t := g.interactions
	for _, in := range t.Clicked {
		topology.Source(g.b, TopicClicks, in, activity.ClickKey)
	}
	topology.Source(g.b, TopicInteractions, t.Assisted, func(e *event.StaffAssisted) string { return activity.PersonKey(e.Customer, e.Staff) })
	topology.Source(g.b, TopicInteractions, t.Scanned, func(e *event.CodeScanned) string { return activity.PersonKey(e.Customer, e.Code) })
	topology.Source(g.b, TopicInteractions, t.Shown, func(e *event.AdShown) string { return activity.PersonKey(e.Customer, e.Campaign) })
	topology.Source(g.b, TopicInteractions, t.Feedback, func(e *event.FeedbackGiven) string { return activity.PersonKey(e.Customer, e.SKU) })
	topology.Source(g.b, TopicInteractions, t.Claimed, func(e *event.CouponClaimed) string { return activity.PersonKey(e.Customer, e.Campaign) })
	topology.Source(g.b, TopicInteractions, t.Redeemed, func(e *event.CouponRedeemed) string { return activity.PersonKey(e.Customer, e.Code) })
	topology.Source(g.b, TopicInteractions, t.Called, func(e *event.ServiceContacted) string { return activity.PersonKey(e.Customer, e.Case) })
	topology.Source(g.b, TopicInteractions, t.Posted, func(e *event.SocialPosted) string { return activity.PersonKey(e.Customer, e.Post) })
	topology.Source(g.b, TopicInteractions, t.Followed, func(e *event.SocialFollowed) string { return activity.PersonKey(e.Customer, e.Brand) })
	topology.Source(g.b, TopicInteractions, t.Shared, func(e *event.SocialShared) string { return activity.PersonKey(e.Customer, e.Post) })
	topology.Source(g.b, TopicInteractions, t.Asked, func(e *event.StockAsked) string { return activity.PersonKey(e.Customer, e.SKU) })
	topology.Source(g.b, TopicInteractions, g.cases.Resolved, func(e *event.ServiceResolved) string { return e.Case })
	topology.Connect(g.b, g.receipt.BuyerNotified, t.Sold)
	topology.Connect(g.b, g.receipt.Kept, t.Receipt)
	topology.Connect(g.b, g.allocation.BuyerNotified, t.Ordered)
	topology.Connect(g.b, g.allocation.OrderChanged, g.cases.Happened)

	topology.Connect(g.b, t.AskStock, g.inventory.Enquired, topology.Aside())
	topology.Connect(g.b, t.VisitEvidence, g.visit.Evidence)
	topology.Connect(g.b, t.Assistance, g.fitting.Assisted)
	topology.Connect(g.b, t.CaseOpen, g.cases.Opened)
	topology.Broadcast(g.b, g.reference.Products, t.Products)
}

// wireIdentities connects identifiers, homes and the directory.
func (g *graph) wireIdentities() {
	i, c, d := g.identifier, g.customer, g.directory
	topology.Source(g.b, TopicIdentities, i.Linked, func(e *event.IdentityLinked) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Split, func(e *event.IdentitySplit) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Consent, func(e *event.ConsentChanged) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Erased, func(e *event.SubjectErased) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Described, func(e *event.IdentityDescribed) string { return identity.AnchorKey(e.Identifiers) })
	topology.Connect(g.b, i.Candidate, g.block.Candidate)
	topology.Connect(g.b, g.block.Matched, i.Matched)
	topology.Connect(g.b, g.visit.Activity, i.Activity)
	topology.Connect(g.b, g.fitting.Activity, i.Activity)
	topology.Connect(g.b, g.interactions.Activity, i.Activity)
	topology.Connect(g.b, g.cases.Activity, i.Activity)
	topology.Connect(g.b, g.allocation.Activity, i.Activity)

	topology.Connect(g.b, i.Member, c.Message)
	topology.Connect(g.b, i.Seek, i.Routed)
	topology.Connect(g.b, i.Pair, i.PairMessage)
	topology.Connect(g.b, c.Forward, c.Message)
	topology.Connect(g.b, c.HandOver, c.Handover)
	topology.Connect(g.b, c.Seek, i.Routed)
	topology.Connect(g.b, c.Placed, i.Placed)
	topology.Connect(g.b, i.Decline, i.Placed)
	topology.Connect(g.b, c.Merged, d.Merged)
	topology.Connect(g.b, c.Split, d.Split)
	topology.Connect(g.b, c.Valued, d.Valued)
	topology.Sink(g.b, d.MergedOut, TopicCustomers)
	topology.Sink(g.b, d.SplitOut, TopicCustomers)
	topology.Sink(g.b, d.Value, TopicCustomers)

	topology.Broadcast(g.b, g.policy.Policies, i.Policies)
	topology.Broadcast(g.b, g.policy.Policies, g.block.Policies)
	topology.Broadcast(g.b, g.policy.Policies, c.Policies)
	topology.Broadcast(g.b, g.reference.StaffIndex, i.StaffIndex)
	topology.Broadcast(g.b, g.reference.Locations, c.Locations)
	topology.Broadcast(g.b, g.reference.Products, c.Products)
}

// wireCounts counts orders, visits and customers.
func (g *graph) wireCounts() {
	topology.Connect(g.b, g.receipt.Counted, g.orders.Counted)
	topology.Connect(g.b, g.allocation.Counted, g.orders.Counted)
	topology.Connect(g.b, g.visit.Counted, g.orders.Counted)
	topology.Connect(g.b, g.customer.Counted, g.orders.Counted)
	topology.Connect(g.b, g.customer.StageMoved, g.stages.Moved)
}

// wireErasure sends erasures to the stages that keep identifiers or customers.
func (g *graph) wireErasure() {
	topology.Connect(g.b, g.identifier.Erase, g.identifier.EraseRequested, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.identifier.EraseRequested, topology.Aside())
	topology.Connect(g.b, g.identifier.Erase, g.visit.Erased, topology.Aside())
	topology.Connect(g.b, g.identifier.Erase, g.interactions.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.visit.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.interactions.Erased, topology.Aside())
	topology.Connect(g.b, g.interactions.Forget, g.cases.Forget, topology.Aside())
	topology.Connect(g.b, g.identifier.ForgetBuyer, g.allocation.ForgetBuyer, topology.Aside())
	topology.Connect(g.b, g.interactions.ForgetBuyer, g.allocation.ForgetBuyer, topology.Aside())
	topology.Connect(g.b, g.visit.ForgetVisitor, g.fitting.Erased, topology.Aside())
	topology.Connect(g.b, g.interactions.ForgetVisitor, g.fitting.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erased, g.directory.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erased, g.action.Erased, topology.Aside())
}

// wireActions connects next best actions, their stock lookups and their outcomes.
func (g *graph) wireActions() {
	a := g.action
	topology.Connect(g.b, g.customer.RequestAction, a.Triggered)
	topology.Connect(g.b, g.identifier.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Succeeded, a.Succeeded)
	topology.Connect(g.b, a.Forward, a.Triggered)
	topology.Connect(g.b, a.RequestContacts, a.ContactsRequested)
	topology.Connect(g.b, a.HandContacts, a.ContactsHanded)
	topology.Connect(g.b, a.EndOffers, a.OffersEnded)
	topology.Connect(g.b, a.RequestStock, g.inventory.StockRequested, topology.Aside())
	topology.Connect(g.b, g.inventory.Found, a.StockFound)
	topology.Connect(g.b, a.AwaitStock, g.inventory.Awaited, topology.Aside())
	topology.Connect(g.b, g.inventory.Replenished, a.Restocked)
	topology.Connect(g.b, a.ForwardRestock, a.Restocked)
	topology.Connect(g.b, a.RegisterAlert, g.alert.Registered)
	topology.Connect(g.b, g.inventory.AlertRegistered, g.alert.Registered, topology.Aside())
	topology.Connect(g.b, g.alert.Answered, a.Answered)
	topology.Connect(g.b, a.Learned, g.propensity.Learned)
	topology.Connect(g.b, a.Sold, g.bestseller.Sold)
	topology.Source(g.b, TopicInteractions, g.alert.Acknowledged, func(e *event.AlertAcknowledged) string { return e.Alert })
	topology.Source(g.b, TopicInteractions, g.alert.Outcome, func(e *event.AlertOutcome) string { return e.Alert })
	topology.Sink(g.b, a.Offered, TopicAlerts, topology.Indexed())
	topology.Sink(g.b, a.Suppressed, TopicAlerts)
	topology.Sink(g.b, a.Withdrawn, TopicAlerts)
	topology.Sink(g.b, a.Warning, TopicAlerts)

	topology.Broadcast(g.b, g.reference.Locations, a.Locations)
	topology.Broadcast(g.b, g.reference.Products, a.Products)
	topology.Broadcast(g.b, g.reference.StaffList, a.Staff)
	topology.Broadcast(g.b, g.reference.StaffIndex, a.StaffIndex)
	topology.Broadcast(g.b, g.policy.Policies, a.Policies)
	topology.Broadcast(g.b, g.propensity.Propensities, a.Propensities)
	topology.Broadcast(g.b, g.bestseller.Bestsellers, a.Bestsellers)
}
