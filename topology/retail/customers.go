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

// Stages that know persons.
const (
	StageVisit      = "visit"
	StageTag        = "tag"
	StageFitting    = "fitting"
	StageTrail      = "trail"
	StageCase       = "case"
	StageIdentifier = "identifier"
	StageBlock      = "block"
	StageCustomer   = "customer"
	StageDirectory  = "directory"
	StageAction     = "action"
	StageAlert      = "alert"
	StagePropensity = "propensity"
	StageBestseller = "bestseller"
	StageOrders     = "orders"
	StageStages     = "stages"
)

// people are the stages that know persons.
type people struct {
	visit      *activity.Visits
	tag        *rfid.Tag
	fitting    *rfid.Fitting
	trail      *activity.Interactions
	cases      *activity.Cases
	identifier *identity.Operator
	block      *identity.MatchBlock
	customer   *customer.Operator
	directory  *customer.Directory
	action     *action.Operator
	alert      *action.AlertRouter
	propensity *rates.Propensity
	bestseller *rates.Bestsellers
	orders     *customer.OrderCounts
	stages     *customer.StageCounts
}

func addPeople(b *topology.Builder) people {
	return people{
		visit:      topology.Add(b, StageVisit, &activity.Visits{}),
		tag:        topology.Add(b, StageTag, &rfid.Tag{}),
		fitting:    topology.Add(b, StageFitting, &rfid.Fitting{}),
		trail:      topology.Add(b, StageTrail, &activity.Interactions{}),
		cases:      topology.Add(b, StageCase, &activity.Cases{}),
		identifier: topology.Add(b, StageIdentifier, &identity.Operator{}),
		block:      topology.Add(b, StageBlock, &identity.MatchBlock{}),
		customer:   topology.Add(b, StageCustomer, &customer.Operator{}),
		directory:  topology.Add(b, StageDirectory, &customer.Directory{}),
		action:     topology.Add(b, StageAction, &action.Operator{}),
		alert:      topology.Add(b, StageAlert, &action.AlertRouter{}),
		propensity: topology.Add(b, StagePropensity, &rates.Propensity{}),
		bestseller: topology.Add(b, StageBestseller, &rates.Bestsellers{}),
		orders:     topology.Add(b, StageOrders, &customer.OrderCounts{}),
		stages:     topology.Add(b, StageStages, &customer.StageCounts{}),
	}
}

// wireSightings follows devices and tags through places.
func (g *graph) wireSightings() {
	topology.Source(g.b, TopicBeacons, g.visit.Pinged, activity.PingKey, topology.Idempotent())
	topology.Source(g.b, TopicRFID, g.tag.Read, rfid.TagKey, topology.Idempotent())
	topology.Connect(g.b, g.tag.Tried, g.fitting.Tried)
	topology.Connect(g.b, g.visit.Present, g.fitting.Present)

	topology.Broadcast(g.b, g.reference.Beacons, g.visit.Beacons)
	topology.Broadcast(g.b, g.reference.Surveys, g.visit.Surveys)
	topology.Broadcast(g.b, g.reference.Locations, g.visit.Locations)
	topology.Broadcast(g.b, g.reference.Owners, g.visit.Owners)
	topology.Broadcast(g.b, g.reference.Readers, g.tag.Readers)
	topology.Broadcast(g.b, g.reference.Items, g.tag.Items)
}

// wireTrails takes in what persons do on screens, with people and at tills.
func (g *graph) wireTrails() {
	t := g.trail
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
	topology.Connect(g.b, g.receipt.Told, t.Sold)
	topology.Connect(g.b, g.allocation.Told, t.Ordered)
	topology.Connect(g.b, g.allocation.Happened, g.cases.Happened)

	topology.Connect(g.b, t.AskStock, g.inventory.AskedFor, topology.Aside())
	topology.Connect(g.b, t.Seen, g.visit.Evidence)
	topology.Connect(g.b, t.Named, g.fitting.Named)
	topology.Connect(g.b, t.CaseOpen, g.cases.Opened)
	topology.Broadcast(g.b, g.reference.Products, t.Products)
}

// wireIdentities finds out who is who, and keeps what is known of a customer at one
// place.
func (g *graph) wireIdentities() {
	i, c, d := g.identifier, g.customer, g.directory
	topology.Source(g.b, TopicIdentities, i.Linked, func(e *event.IdentityLinked) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Split, func(e *event.IdentitySplit) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Consent, func(e *event.ConsentChanged) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Erased, func(e *event.SubjectErased) string { return identity.AnchorKey(e.Identifiers) })
	topology.Source(g.b, TopicIdentities, i.Described, func(e *event.IdentityDescribed) string { return identity.AnchorKey(e.Identifiers) })
	topology.Connect(g.b, i.Candidate, g.block.Told)
	topology.Connect(g.b, g.block.Matched, i.Matched)
	topology.Connect(g.b, g.visit.Told, i.Told)
	topology.Connect(g.b, g.fitting.Told, i.Told)
	topology.Connect(g.b, g.trail.Told, i.Told)
	topology.Connect(g.b, g.cases.Told, i.Told)

	topology.Connect(g.b, i.Member, c.Told)
	topology.Connect(g.b, i.Seek, i.Sought)
	topology.Connect(g.b, i.Pair, i.PairTold)
	topology.Connect(g.b, c.Forward, c.Told)
	topology.Connect(g.b, c.Hand, c.Handed)
	topology.Connect(g.b, c.Seek, i.Sought)
	topology.Connect(g.b, c.Placed, i.Placed)
	topology.Connect(g.b, c.Merged, d.Merged)
	topology.Connect(g.b, c.Split, d.Split)
	topology.Connect(g.b, c.Valued, d.Valued)
	topology.Sink(g.b, d.MergedOut, TopicCustomers)
	topology.Sink(g.b, d.SplitOut, TopicCustomers)
	topology.Sink(g.b, d.Value, TopicCustomers)

	topology.Broadcast(g.b, g.policy.Policies, i.Policies)
	topology.Broadcast(g.b, g.policy.Policies, g.block.Policies)
	topology.Broadcast(g.b, g.policy.Policies, c.Policies)
	topology.Broadcast(g.b, g.reference.Owners, i.Owners)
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

// wireErasure has every stage that knows an identifier or a customer forget him.
func (g *graph) wireErasure() {
	topology.Connect(g.b, g.identifier.Erase, g.identifier.EraseAsked, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.identifier.EraseAsked, topology.Aside())
	topology.Connect(g.b, g.identifier.Erase, g.visit.Erased, topology.Aside())
	topology.Connect(g.b, g.identifier.Erase, g.trail.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.visit.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erase, g.trail.Erased, topology.Aside())
	topology.Connect(g.b, g.trail.Forget, g.cases.Forget, topology.Aside())
	topology.Connect(g.b, g.customer.Erased, g.directory.Erased, topology.Aside())
	topology.Connect(g.b, g.customer.Erased, g.action.Erased, topology.Aside())
}

// wireActions decides what is best done for a customer, and learns from what came of
// it.
func (g *graph) wireActions() {
	a := g.action
	topology.Connect(g.b, g.customer.Asked, a.Asked)
	topology.Connect(g.b, g.identifier.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Succeeded, a.Succeeded)
	topology.Connect(g.b, a.Pass, a.Asked)
	topology.Connect(g.b, a.AskContacts, a.ContactsAsked)
	topology.Connect(g.b, a.Hand, a.Handed)
	topology.Connect(g.b, a.TellAlias, a.Ended)
	topology.Connect(g.b, a.Sought, g.inventory.Sought, topology.Aside())
	topology.Connect(g.b, g.inventory.Found, a.Found)
	topology.Connect(g.b, a.Await, g.inventory.Awaited, topology.Aside())
	topology.Connect(g.b, g.inventory.Returned, a.Returned)
	topology.Connect(g.b, a.TellHeir, a.Returned)
	topology.Connect(g.b, a.Told, g.alert.Told)
	topology.Connect(g.b, g.inventory.Told, g.alert.Told, topology.Aside())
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
	topology.Broadcast(g.b, g.reference.Owners, a.Owners)
	topology.Broadcast(g.b, g.policy.Policies, a.Policies)
	topology.Broadcast(g.b, g.propensity.Propensities, a.Propensities)
	topology.Broadcast(g.b, g.bestseller.Bestsellers, a.Bestsellers)
}
