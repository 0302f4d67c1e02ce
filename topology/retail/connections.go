package retail

import (
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/reference"
	"anabranch.dev/topology"
)

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// connectStages makes all connections but those of erasures, which Build makes from the tag erases.
// A port with several targets sends to them in this order.
func (g *graph) connectStages() {
	g.connectOrders()
	g.connectHolds()
	g.connectTags()
	g.connectInteractions()
	g.connectIdentities()
	g.connectCounts()
	g.connectActions()
	g.connectShelves()
	g.connectGates()
	g.connectProposals()
	g.connectEPCIS()
	g.connectRequests()
	g.connectService()
	g.connectScores()
	g.connectCoupons()
	g.connectCredit()
	g.connectImports()
}

// connectOrders leads sales, returns and decisions to stock, and to what is learned from them.
func (g *graph) connectOrders() {
	topology.Connect(g.b, g.reference.Described, g.inventory.Described, aside)
	topology.Connect(g.b, g.allocation.Compared, g.policy.Compared)
	topology.Connect(g.b, g.receipt.Moved, g.inventory.Moved)
	topology.Connect(g.b, g.allocation.MoveGoods, g.inventory.Moved)
	topology.Connect(g.b, g.allocation.Resume, g.allocation.Resumed)
	topology.Connect(g.b, g.allocation.AskHandover, g.allocation.HandoverAsked)
	topology.Connect(g.b, g.allocation.HandOver, g.allocation.HandedOver)
	topology.Connect(g.b, g.allocation.PlaceServed, g.acceptance.Served)
	topology.Connect(g.b, g.allocation.Sampled, g.destinations.Sampled, aside)
	topology.Connect(g.b, g.allocation.TotalsAdded, g.totals.Added)
	topology.Connect(g.b, g.receipt.Totals, g.totals.Added)
	topology.Connect(g.b, g.allocation.ClaimReturn, g.receipt.Returned, aside)
	topology.Connect(g.b, g.receipt.Matched, g.allocation.ReturnMatched, aside)
}

// connectHolds connects orders with what they claim: stock and capacity.
func (g *graph) connectHolds() {
	a, i, p := g.allocation, g.inventory, g.capacity
	topology.Connect(g.b, a.AskStock, i.Asked)
	topology.Connect(g.b, a.HoldStock, i.HoldAsked)
	topology.Connect(g.b, a.DecideStock, i.HoldDecided)
	topology.Connect(g.b, a.ReleaseStock, i.HoldReleased)
	topology.Connect(g.b, a.SettleStock, i.HoldSettled)
	topology.Connect(g.b, a.MoveStock, i.HoldMoved)
	topology.Connect(g.b, a.AskBackorder, i.BackorderAsked)
	topology.Connect(g.b, i.Answered, a.StockAnswered)
	topology.Connect(g.b, i.HoldAnswered, a.StockHeld)
	// Stock must not hold back the order's event clock, which serves its output and its
	// customer.
	topology.Connect(g.b, i.Shortfall, a.Shortfall, aside)
	topology.Connect(g.b, i.BackorderReady, a.BackorderSupplied, aside)

	topology.Connect(g.b, a.AskCapacity, p.Asked)
	topology.Connect(g.b, a.HoldCapacity, p.HoldAsked)
	topology.Connect(g.b, a.DecideCapacity, p.HoldDecided)
	topology.Connect(g.b, a.ReleaseCapacity, p.HoldReleased)
	topology.Connect(g.b, a.SettleCapacity, p.HoldSettled)
	topology.Connect(g.b, p.Answered, a.CapacityAnswered)
	topology.Connect(g.b, p.HoldAnswered, a.CapacityHeld)
}

// connectTags connects readers, buckets and tags.
func (g *graph) connectTags() {
	r, k, t := g.reader, g.bucket, g.tag
	topology.Connect(g.b, g.tagFact.Checked, t.Described, aside)
	topology.Connect(g.b, t.Relay, r.Relayed)
	topology.Connect(g.b, r.Relay, r.Relayed)
	topology.Connect(g.b, r.Miss, r.Missed)
	topology.Connect(g.b, r.Reported, k.Reported)
	topology.Connect(g.b, r.Left, k.Left)
	topology.Connect(g.b, r.Sighted, t.Sighted, aside)
	topology.Connect(g.b, k.Moved, t.Moved, aside)
	topology.Connect(g.b, t.Labelled, k.Labelled)
	topology.Connect(g.b, t.Placed, k.Placed)
}

// connectInteractions connects try-ons, visits, clicks, contacts with staff and purchases.
func (g *graph) connectInteractions() {
	topology.Connect(g.b, g.tag.Tried, g.fitting.Tried)
	topology.Connect(g.b, g.visit.Present, g.fitting.Present)
	t := g.interactions
	topology.Connect(g.b, g.receipt.BuyerNotified, t.Sold)
	topology.Connect(g.b, g.receipt.Kept, t.Receipt)
	topology.Connect(g.b, g.receipt.Refunded, g.cases.Refunded, aside)
	topology.Connect(g.b, g.allocation.BuyerNotified, t.Ordered)
	topology.Connect(g.b, g.allocation.OrderChanged, g.cases.Happened)

	topology.Connect(g.b, t.AskStock, g.inventory.Enquired, aside)
	topology.Connect(g.b, t.VisitEvidence, g.visit.Evidence)
	topology.Connect(g.b, t.Assistance, g.fitting.Assisted)
	topology.Connect(g.b, t.CaseOpen, g.cases.Opened)
}

// connectIdentities connects identifiers, homes and the directory.
func (g *graph) connectIdentities() {
	i, c, d := g.identifier, g.customer, g.directory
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
	topology.Connect(g.b, c.Segmented, g.membership.Segmented, aside)
	topology.Connect(g.b, g.policy.BeginWalk, g.walker.Begun, aside)
	topology.Connect(g.b, g.walker.PassOn, g.walker.Begun, aside)
	topology.Connect(g.b, g.walker.Review, c.Walked, aside)
	topology.Connect(g.b, c.RateMissing, g.reference.RateMissing, aside)
}

// connectRequests leads what a person asks for, and their merges and splits, to the stages that answer.
func (g *graph) connectRequests() {
	topology.Connect(g.b, g.interactions.Request, g.identifier.Requested, aside)
	for _, from := range []identity.Requests{g.interactions.Requests, g.identifier.Requests, g.customer.Requests} {
		topology.Connect(g.b, from.Claim, g.wallet.Claimed, aside)
		topology.Connect(g.b, from.Inquiry, g.contact.Answered, aside)
		topology.Connect(g.b, from.Sale, g.ledger.Answered, aside)
	}
	topology.Connect(g.b, g.customer.Successions.Wallet, g.wallet.Succeeded, aside)
}

// connectService connects service contacts with their customers and with the desk.
func (g *graph) connectService() {
	topology.Connect(g.b, g.interactions.OpenContact, g.contact.Opened, aside)
	topology.Connect(g.b, g.interactions.EraseContact, g.contact.Erased, aside)
	topology.Connect(g.b, g.cases.ResolveContact, g.contact.Resolved, aside)
	topology.Connect(g.b, g.contact.Request, g.identifier.Requested, aside)
	topology.Connect(g.b, g.contact.Route, g.desk.Requested, aside)
	topology.Connect(g.b, g.contact.Release, g.desk.Released, aside)
	topology.Connect(g.b, g.desk.Routed, g.contact.Routed, aside)
	topology.Connect(g.b, g.customer.SaleLed, g.desk.Led, aside)
}

// connectCoupons connects wallets with each other, with budgets and with coupons.
func (g *graph) connectCoupons() {
	w, b, k := g.wallet, g.budget, g.coupon
	topology.Connect(g.b, w.HandOver, w.Handed, aside)
	topology.Connect(g.b, w.Disown, w.Claimed, aside)
	topology.Connect(g.b, w.AskBudget, b.Asked, aside)
	topology.Connect(g.b, b.Answered, w.Answered, aside)
	topology.Connect(g.b, w.EndHold, b.Ended, aside)
	topology.Connect(g.b, w.Count, b.Counted, aside)
	topology.Connect(g.b, w.Issue, k.Issued, aside)
	topology.Connect(g.b, w.Flag, k.Extra, aside)
	topology.Connect(g.b, g.interactions.Redeem, k.Redeemed, aside)
	topology.Connect(g.b, k.Count, b.Counted, aside)
}

// connectCredit connects the ledger with sales, with their buyers' journeys and with accounts.
func (g *graph) connectCredit() {
	l, a, home := g.ledger, g.account, g.customer.Credit
	topology.Connect(g.b, g.allocation.Stated, l.Stated, aside)
	topology.Connect(g.b, g.receipt.Stated, l.Stated, aside)
	topology.Connect(g.b, g.receipt.Reversed, l.Refunded, aside)
	topology.Connect(g.b, l.Request, g.identifier.Requested, aside)
	topology.Connect(g.b, home.Refer, g.identifier.Requested, aside)
	topology.Connect(g.b, home.Attribute, l.Answered, aside)
	topology.Connect(g.b, home.Award, a.Awarded, aside)
	topology.Connect(g.b, home.Open, a.Opened, aside)
	topology.Connect(g.b, l.Post, a.Posted, aside)
	topology.Connect(g.b, a.Post, a.Posted, aside)
}

// connectCounts leads to the stages that count for reports.
func (g *graph) connectCounts() {
	topology.Connect(g.b, g.receipt.Counted, g.orders.Counted)
	topology.Connect(g.b, g.allocation.Counted, g.orders.Counted)
	topology.Connect(g.b, g.visit.Counted, g.orders.Counted)
	topology.Connect(g.b, g.customer.Counted, g.orders.Counted)
	topology.Connect(g.b, g.customer.StageMoved, g.stages.Moved)
	topology.Connect(g.b, g.allocation.Statistics, g.statistics.Added, aside)
	topology.Connect(g.b, g.receipt.Statistics, g.statistics.Added, aside)
	topology.Connect(g.b, g.interactions.Statistics, g.statistics.Added, aside)
}

// connectActions connects next best actions, their stock lookups and their outcomes.
func (g *graph) connectActions() {
	a := g.action
	topology.Connect(g.b, g.customer.RequestAction, a.Triggered)
	topology.Connect(g.b, g.identifier.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Alert, a.Warned)
	topology.Connect(g.b, g.customer.Succeeded, a.Succeeded)
	topology.Connect(g.b, a.Forward, a.Triggered)
	topology.Connect(g.b, a.RequestContacts, a.ContactsRequested)
	topology.Connect(g.b, a.HandContacts, a.ContactsHanded)
	topology.Connect(g.b, a.EndOffers, a.OffersEnded)
	topology.Connect(g.b, a.RequestStock, g.inventory.StockRequested, aside)
	topology.Connect(g.b, g.inventory.Found, a.StockFound)
	topology.Connect(g.b, a.AwaitStock, g.inventory.Awaited, aside)
	topology.Connect(g.b, g.inventory.Replenished, a.Restocked)
	topology.Connect(g.b, a.ForwardRestock, a.Restocked)
	topology.Connect(g.b, a.RegisterAlert, g.alert.Registered)
	topology.Connect(g.b, g.inventory.AlertRegistered, g.alert.Registered, aside)
	topology.Connect(g.b, g.alert.Answered, a.Answered)
	topology.Connect(g.b, a.Learned, g.propensity.Learned)
	topology.Connect(g.b, a.Sold, g.bestseller.Sold)
}

// connectScores leads to each place what counts for its scores.
func (g *graph) connectScores() {
	a := g.acceptance
	topology.Connect(g.b, g.interactions.OrderComplained, g.allocation.Complained, aside)
	topology.Connect(g.b, g.interactions.PlaceObserved, a.Observed, aside)
	topology.Connect(g.b, g.allocation.PlaceObserved, a.Observed, aside)
	topology.Connect(g.b, g.receipt.PlaceObserved, a.Observed, aside)
	topology.Connect(g.b, g.inventory.PlaceObserved, a.Observed, aside)
	topology.Connect(g.b, g.count.PlaceObserved, a.Observed, aside)
	topology.Connect(g.b, a.AlertRegistered, g.alert.Registered, aside)
}

// connectShelves connects count sessions and what fixed readers see with the book.
func (g *graph) connectShelves() {
	topology.Connect(g.b, g.bucket.Changed, g.shelves.Changed, aside)
	topology.Connect(g.b, g.shelves.Seen, g.inventory.Seen, aside)
	topology.Connect(g.b, g.inventory.Listed, g.shelves.Listed, aside)

	topology.Connect(g.b, g.count.Assigned, g.reader.Assigned, aside)
	topology.Connect(g.b, g.tag.Counted, g.count.Counted, aside)
	topology.Connect(g.b, g.count.Tallied, g.shelves.Tallied, aside)
	topology.Connect(g.b, g.count.Closed, g.shelves.Closed, aside)
	topology.Connect(g.b, g.shelves.Counted, g.inventory.ItemCounted, aside)
	topology.Connect(g.b, g.shelves.Compared, g.count.Compared, aside)
	topology.Connect(g.b, g.shelves.Distributed, g.count.Distributed, aside)
	topology.Connect(g.b, g.inventory.Compared, g.count.Compared, aside)

	topology.Connect(g.b, g.shelves.RequestIndex, g.census.Requested, aside)
	topology.Connect(g.b, g.count.RequestIndex, g.census.Requested, aside)
	topology.Connect(g.b, g.census.Request, g.inventory.IndexRequested, aside)
}

// connectGates compares the tags that pass tills, exits and dock doors with the ledger.
func (g *graph) connectGates() {
	for _, index := range []reference.GateIndex{g.inventory.Gates, g.gate.Index, g.booking.Gates} {
		topology.Broadcast(g.b, g.reference.Gates, index.Described)
		topology.Broadcast(g.b, g.gate.Heard, index.Heard)
	}
	topology.Connect(g.b, g.tag.Passed, g.checkout.Passed, aside)
	topology.Connect(g.b, g.checkout.Changed, g.tag.Marked, aside)
	topology.Connect(g.b, g.checkout.Judged, g.gate.Judged, aside)
	topology.Connect(g.b, g.gate.Marked, g.checkout.Marked, aside)
	topology.Connect(g.b, g.gate.Covered, g.checkout.Covered, aside)
	topology.Connect(g.b, g.inventory.Booked, g.gate.Booked, aside)
	topology.Connect(g.b, g.gate.Scanned, g.inventory.Scanned, aside)
	topology.Connect(g.b, g.gate.AlertRegistered, g.alert.Registered, aside)
}

// connectProposals connects the periodic review of each SKU.
func (g *graph) connectProposals() {
	topology.Connect(g.b, g.campaign.Review, g.proposal.Requested, aside)
	topology.Connect(g.b, g.inventory.RequestReview, g.proposal.Requested, aside)
	topology.Connect(g.b, g.proposal.AskPositions, g.inventory.PositionsAsked, aside)
	topology.Connect(g.b, g.inventory.Positions, g.proposal.Positions)
	topology.Connect(g.b, g.proposal.Alert, g.inventory.AlertRaised, aside)
	topology.Connect(g.b, g.proposal.Report, g.category.Reported, aside)

	topology.Connect(g.b, g.inventory.Demand, g.catchment.Observed, aside)
	topology.Connect(g.b, g.allocation.Demand, g.catchment.Observed, aside)
	topology.Connect(g.b, g.interactions.Demand, g.catchment.Observed, aside)
	topology.Connect(g.b, g.catchment.Forward, g.catchment.Observed, aside)
	topology.Connect(g.b, g.catchment.Assigned, g.proposal.Demanded, aside)
	topology.Connect(g.b, g.proposal.Assortment, g.catchment.Reviewed, aside)

	topology.Connect(g.b, g.proposal.Worklists.Report, g.worklist.Changed, aside)
	topology.Connect(g.b, g.catchment.Worklists.Report, g.worklist.Changed, aside)
	topology.Connect(g.b, g.worklist.MarkSKU, g.proposal.Worklists.Marked, aside)
	topology.Connect(g.b, g.worklist.MarkSearch, g.catchment.Worklists.Marked, aside)
	topology.Connect(g.b, g.alert.AnswerProposal, g.worklist.AlertAnswered, aside)
}

// connectEPCIS leads EPCIS events to their archive, to tags and to stock.
func (g *graph) connectEPCIS() {
	topology.Connect(g.b, g.epcis.Claimed, g.index.Claimed)
	topology.Connect(g.b, g.index.Admitted, g.epcis.Admitted, aside)
	topology.Connect(g.b, g.epcis.Archived, g.archive.Archived)
	topology.Connect(g.b, g.archive.Indexed, g.index.Indexed)

	topology.Connect(g.b, g.epcis.Packed, g.object.Packed)
	topology.Connect(g.b, g.epcis.Fanout.Moved, g.object.Moved)
	topology.Connect(g.b, g.object.Fanout.Moved, g.object.Moved, aside)
	topology.Connect(g.b, g.object.Sighted, g.tag.Sighted, aside)
	topology.Connect(g.b, g.object.Marked, g.checkout.Marked, aside)

	topology.Connect(g.b, g.object.Shared, g.booking.Shared)
	topology.Connect(g.b, g.booking.Moved, g.inventory.Moved, aside)
	topology.Connect(g.b, g.booking.Booked, g.gate.Booked, aside)
	topology.Connect(g.b, g.booking.Refused, g.booking.Retried, aside)
	topology.Connect(g.b, g.epcis.Refused, g.epcis.Late, aside)
}

// connectImports leads imported orders and sales to the stock that they hold, and to the forecast.
func (g *graph) connectImports() {
	topology.Connect(g.b, g.allocation.ImportHold, g.inventory.ImportHold, aside)
	topology.Connect(g.b, g.inventory.ImportHeld, g.allocation.ImportHeld, aside)
	topology.Connect(g.b, g.allocation.PastDemand, g.proposal.PastDemand, aside)
	topology.Connect(g.b, g.receipt.PastDemand, g.proposal.PastDemand, aside)
}
