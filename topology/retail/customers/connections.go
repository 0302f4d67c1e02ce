package customers

import (
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// connectInteractions connects visits, clicks, contacts with staff and purchases.
func (f *Feature) connectInteractions(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, orders.Receipt.BuyerNotified, f.Interactions.Sold)
	topology.Connect(b, orders.Receipt.Kept, f.Interactions.Receipt)
	topology.Connect(b, orders.Receipt.Refunded, f.Cases.Refunded, aside)
	topology.Connect(b, orders.Allocation.BuyerNotified, f.Interactions.Ordered)
	topology.Connect(b, orders.Allocation.OrderChanged, f.Cases.Happened)

	topology.Connect(b, f.Interactions.AskStock, orders.Inventory.Enquired, aside)
	topology.Connect(b, f.Interactions.VisitEvidence, f.Visit.Evidence)
	topology.Connect(b, f.Interactions.CaseOpen, f.Cases.Opened)
}

// connectIdentities connects identifiers, homes and the directory.
func (f *Feature) connectIdentities(b *topology.Builder, master *masterdata.Feature, orders *ordering.Feature) {
	topology.Connect(b, f.Identifier.Candidate, f.block.Candidate)
	topology.Connect(b, f.block.Matched, f.Identifier.Matched)
	topology.Connect(b, f.Visit.Activity, f.Identifier.Activity)
	topology.Connect(b, f.Interactions.Activity, f.Identifier.Activity)
	topology.Connect(b, f.Cases.Activity, f.Identifier.Activity)
	topology.Connect(b, orders.Allocation.Activity, f.Identifier.Activity)

	topology.Connect(b, orders.Allocation.Marks.Kept, f.Identifier.MarkKept, aside)
	topology.Connect(b, orders.Receipt.Marks.Kept, f.Identifier.MarkKept, aside)
	topology.Connect(b, f.Identifier.LeaveOrderMark, orders.Allocation.Marks.Left, aside)
	topology.Connect(b, f.Identifier.LeaveReceiptMark, orders.Receipt.Marks.Left, aside)

	topology.Connect(b, f.Identifier.Member, f.Customer.Message)
	topology.Connect(b, f.Identifier.Seek, f.Identifier.Routed)
	topology.Connect(b, f.Identifier.Pair, f.Identifier.PairMessage)
	topology.Connect(b, f.Customer.Forward, f.Customer.Message)
	topology.Connect(b, f.Customer.HandOver, f.Customer.Handover)
	topology.Connect(b, f.Customer.Seek, f.Identifier.Routed)
	topology.Connect(b, f.Customer.Placed, f.Identifier.Placed)
	topology.Connect(b, f.Identifier.Decline, f.Identifier.Placed)
	topology.Connect(b, f.Identifier.Absent, f.Visit.Absent, aside)
	topology.Connect(b, f.Identifier.Absent, f.Interactions.Absent, aside)
	topology.Connect(b, f.Customer.Merged, f.directory.Merged)
	topology.Connect(b, f.Customer.Split, f.directory.Split)
	topology.Connect(b, f.Customer.Valued, f.directory.Valued)
	topology.Connect(b, f.Customer.Brands.Listed, f.brandDirectory.Listed, aside)
	topology.Connect(b, f.Customer.Segmented, f.membership.Segmented, aside)
	topology.Connect(b, master.Policy.BeginWalk, f.walker.Begun, aside)
	topology.Connect(b, f.walker.PassOn, f.walker.Begun, aside)
	topology.Connect(b, f.walker.Review, f.Customer.Walked, aside)
	topology.Connect(b, f.Customer.RateMissing, master.Reference.RateMissing, aside)

	topology.Connect(b, f.Interactions.Request, f.Identifier.Requested, aside)
	topology.Connect(b, f.Customer.Credit.Refer, f.Identifier.Requested, aside)
	topology.Connect(b, f.Customer.Credit.Earlier, f.Identifier.Requested, aside)
}

// connectSurveys connects the calibration of the chance of a purchase.
func (f *Feature) connectSurveys(b *topology.Builder) {
	topology.Connect(b, f.Customer.RequestSurvey, f.surveyor.Requested, aside)
	topology.Connect(b, f.surveyor.Ask, f.Customer.Surveyed, aside)
	topology.Connect(b, f.Customer.AnswerSurvey, f.surveyor.Answered, aside)
	topology.Connect(b, f.surveyor.PassOn, f.surveyor.Passed, aside)
	topology.Connect(b, f.surveyor.End, f.surveyor.Ended, aside)
}

// connectCounts leads to the stages that count for reports.
func (f *Feature) connectCounts(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, orders.Receipt.Counted, f.orderCounts.Counted)
	topology.Connect(b, orders.Allocation.Counted, f.orderCounts.Counted)
	topology.Connect(b, f.Visit.Counted, f.orderCounts.Counted)
	topology.Connect(b, f.Customer.Counted, f.orderCounts.Counted)
	topology.Connect(b, f.Customer.StageMoved, f.stageCounts.Moved)
	topology.Connect(b, f.Customer.Brands.Valued, f.stageCounts.Valued, aside)
	topology.Connect(b, f.Interactions.Statistics, orders.Statistics.Added, aside)
	topology.Connect(b, f.Interactions.CountReview, f.reviews.Counted, aside)
}

// connectActions connects next best actions, their stock lookups and their outcomes.
func (f *Feature) connectActions(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, f.Customer.RequestAction, f.action.Triggered)
	topology.Connect(b, f.Identifier.Alert, f.action.Warned)
	topology.Connect(b, f.Customer.Alert, f.action.Warned)
	topology.Connect(b, f.Customer.Succeeded, f.action.Succeeded)
	topology.Connect(b, f.action.Forward, f.action.Triggered)
	topology.Connect(b, f.action.RequestContacts, f.action.ContactsRequested)
	topology.Connect(b, f.action.HandContacts, f.action.ContactsHanded)
	topology.Connect(b, f.action.EndOffers, f.action.OffersEnded)
	topology.Connect(b, f.action.RequestStock, orders.Inventory.StockRequested, aside)
	topology.Connect(b, orders.Inventory.Found, f.action.StockFound)
	topology.Connect(b, f.action.AwaitStock, orders.Inventory.Awaited, aside)
	topology.Connect(b, orders.Inventory.Replenished, f.action.Restocked)
	topology.Connect(b, f.action.ForwardRestock, f.action.Restocked)
	topology.Connect(b, f.action.RegisterAlert, f.Alert.Registered)
	topology.Connect(b, orders.Inventory.AlertRegistered, f.Alert.Registered, aside)
	topology.Connect(b, f.Alert.Answered, f.action.Answered)
	topology.Connect(b, f.action.Learned, f.propensity.Learned)
	topology.Connect(b, f.action.Sold, f.bestseller.Sold)
}

// connectScores leads complaints and feedback to the places' scores, and their alerts to the router.
func (f *Feature) connectScores(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, f.Interactions.OrderComplained, orders.Allocation.Complained, aside)
	topology.Connect(b, f.Interactions.PlaceObserved, orders.Acceptance.Observed, aside)
	topology.Connect(b, orders.Allocation.AlertRegistered, f.Alert.Registered, aside)
	topology.Connect(b, orders.Acceptance.AlertRegistered, f.Alert.Registered, aside)
}
