package customers

import (
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// aside marks a connection for which the receiver's watermark does not wait.
var aside = topology.Aside()

// connectInteractions connects visits, clicks, contacts with staff and purchases.
func (s *stages) connectInteractions(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, orders.Receipt.BuyerNotified, s.interactions.Sold)
	topology.Connect(b, orders.Receipt.Kept, s.interactions.Receipt)
	topology.Connect(b, orders.Receipt.Refunded, s.cases.Refunded, aside)
	topology.Connect(b, orders.Allocation.BuyerNotified, s.interactions.Ordered)
	topology.Connect(b, orders.Allocation.OrderChanged, s.cases.Happened)

	topology.Connect(b, s.interactions.AskStock, orders.Inventory.Enquired, aside)
	topology.Connect(b, s.interactions.VisitEvidence, s.visit.Evidence)
	topology.Connect(b, s.interactions.CaseOpen, s.cases.Opened)
	topology.Connect(b, s.interactions.PassCase, s.interactions.Receipt, aside)
}

// connectIdentities connects identifiers, homes and the directory.
func (s *stages) connectIdentities(b *topology.Builder, master *masterdata.Feature, orders *ordering.Feature) {
	topology.Connect(b, s.identifier.Candidate, s.block.Candidate)
	topology.Connect(b, s.block.Matched, s.identifier.Matched)
	topology.Connect(b, s.visit.Activity, s.identifier.Activity)
	topology.Connect(b, s.visit.Respell, s.identifier.PairMessage, aside)
	topology.Connect(b, s.interactions.Activity, s.identifier.Activity)
	topology.Connect(b, s.cases.Activity, s.identifier.Activity)
	topology.Connect(b, orders.Allocation.Activity, s.identifier.Activity)

	topology.Connect(b, orders.Allocation.Marks.Kept, s.identifier.MarkKept, aside)
	topology.Connect(b, orders.Receipt.Marks.Kept, s.identifier.MarkKept, aside)
	topology.Connect(b, s.identifier.LeaveOrderMark, orders.Allocation.Marks.Left, aside)
	topology.Connect(b, s.identifier.LeaveReceiptMark, orders.Receipt.Marks.Left, aside)

	topology.Connect(b, s.identifier.Member, s.customer.Message)
	topology.Connect(b, s.identifier.Seek, s.identifier.Routed)
	topology.Connect(b, s.identifier.Pair, s.identifier.PairMessage)
	topology.Connect(b, s.customer.Forward, s.customer.Message)
	topology.Connect(b, s.customer.HandOver, s.customer.Handover)
	topology.Connect(b, s.customer.Seek, s.identifier.Routed)
	topology.Connect(b, s.customer.Placed, s.identifier.Placed)
	topology.Connect(b, s.identifier.Decline, s.identifier.Placed)
	topology.Connect(b, s.identifier.VisitEvidence, s.visit.Evidence, aside)
	topology.Connect(b, s.identifier.Absent, s.visit.Absent, aside)
	topology.Connect(b, s.identifier.Absent, s.interactions.Absent, aside)
	topology.Connect(b, s.customer.Merged, s.directory.Merged)
	topology.Connect(b, s.customer.Split, s.directory.Split)
	topology.Connect(b, s.customer.Valued, s.directory.Valued)
	topology.Connect(b, s.customer.StateChanged, s.directory.Changed, aside)
	topology.Connect(b, s.directory.States.Ask, s.identifier.Routed, aside)
	topology.Connect(b, s.customer.Brands.Listed, s.brandDirectory.Listed, aside)
	topology.Connect(b, s.customer.Segmented, s.membership.Segmented, aside)
	topology.Connect(b, master.Policy.BeginWalk, s.walker.Begun, aside)
	topology.Connect(b, s.walker.PassOn, s.walker.Begun, aside)
	topology.Connect(b, s.walker.Review, s.customer.Walked, aside)
	topology.Connect(b, s.customer.RateMissing, master.Reference.RateMissing, aside)
	topology.Connect(b, s.customer.CurrencyUsed, master.Reference.Used, aside)

	topology.Connect(b, s.interactions.Request, s.identifier.Requested, aside)
	topology.Connect(b, s.customer.Credit.Refer, s.identifier.Requested, aside)
	topology.Connect(b, s.customer.Credit.Earlier, s.identifier.Requested, aside)
}

// connectSurveys connects the calibration of the chance of a purchase.
func (s *stages) connectSurveys(b *topology.Builder) {
	topology.Connect(b, s.customer.RequestSurvey, s.surveyor.Requested, aside)
	topology.Connect(b, s.surveyor.Ask, s.customer.Surveyed, aside)
	topology.Connect(b, s.customer.AnswerSurvey, s.surveyor.Answered, aside)
	topology.Connect(b, s.surveyor.PassOn, s.surveyor.Passed, aside)
	topology.Connect(b, s.surveyor.End, s.surveyor.Ended, aside)
}

// connectRetention connects the expiry of inactive customers.
func (s *stages) connectRetention(b *topology.Builder, master *masterdata.Feature) {
	topology.Connect(b, master.Policy.PlanRetention, s.retention.Planned, aside)
	topology.Connect(b, s.customer.PlanRetention, s.retention.Planned, aside)
	topology.Connect(b, s.retention.PassOn, s.retention.Passed, aside)
	topology.Connect(b, s.retention.CheckHome, s.customer.Checked, aside)
	topology.Connect(b, s.retention.CheckIdentifier, s.identifier.Checked, aside)
	topology.Connect(b, s.customer.ExpireIdentifier, s.identifier.Expired, aside)
	topology.Connect(b, s.identifier.ExpirePair, s.identifier.PairExpired, aside)
	topology.Connect(b, s.identifier.PassExpiry, s.interactions.Expired, aside)
	topology.Connect(b, s.customer.Expired, s.directory.Expired, aside)
	topology.Connect(b, s.customer.Expired, s.membership.Expired, aside)
	topology.Connect(b, s.customer.Expired, s.action.Expired, aside)
}

// connectCounts leads to the stages that count for reports.
func (s *stages) connectCounts(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, orders.Receipt.Counted, s.orderCounts.Counted)
	topology.Connect(b, orders.Allocation.Counted, s.orderCounts.Counted)
	topology.Connect(b, s.visit.Counted, s.orderCounts.Counted)
	topology.Connect(b, s.customer.Counted, s.orderCounts.Counted)
	topology.Connect(b, s.customer.StageMoved, s.stageCounts.Moved)
	topology.Connect(b, s.customer.Brands.Valued, s.stageCounts.Valued, aside)
	topology.Connect(b, s.interactions.Statistics, orders.Statistics.Added, aside)
	topology.Connect(b, s.interactions.CountReview, s.reviews.Counted, aside)
}

// connectActions connects next best actions, their stock lookups and their outcomes.
func (s *stages) connectActions(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, s.customer.RequestAction, s.action.Triggered)
	topology.Connect(b, s.identifier.Alert, s.action.Warned)
	topology.Connect(b, s.customer.Alert, s.action.Warned)
	topology.Connect(b, s.customer.Succeeded, s.action.Succeeded)
	topology.Connect(b, s.action.Forward, s.action.Triggered)
	topology.Connect(b, s.action.RequestContacts, s.action.ContactsRequested)
	topology.Connect(b, s.action.HandContacts, s.action.ContactsHanded)
	topology.Connect(b, s.action.EndOffers, s.action.OffersEnded)
	topology.Connect(b, s.action.RequestStock, orders.Inventory.StockRequested, aside)
	topology.Connect(b, orders.Inventory.Found, s.action.StockFound)
	topology.Connect(b, s.action.AwaitStock, orders.Inventory.Awaited, aside)
	topology.Connect(b, orders.Inventory.Replenished, s.action.Restocked)
	topology.Connect(b, s.action.ForwardRestock, s.action.Restocked)
	topology.Connect(b, s.action.RegisterAlert, s.alert.Registered)
	topology.Connect(b, orders.Inventory.AlertRegistered, s.alert.Registered, aside)
	topology.Connect(b, s.alert.Answered, s.action.Answered)
	topology.Connect(b, s.action.Learned, s.propensity.Learned)
	topology.Connect(b, s.action.Observed, s.response.Observed)
	topology.Connect(b, s.action.Sold, s.bestseller.Sold)
}

// connectScores leads complaints and feedback to the places' scores, and their alerts to the router.
func (s *stages) connectScores(b *topology.Builder, orders *ordering.Feature) {
	topology.Connect(b, s.interactions.OrderComplained, orders.Allocation.Complained, aside)
	topology.Connect(b, s.interactions.PlaceObserved, orders.Acceptance.Observed, aside)
	topology.Connect(b, orders.Allocation.AlertRegistered, s.alert.Registered, aside)
	topology.Connect(b, orders.Acceptance.AlertRegistered, s.alert.Registered, aside)
}
