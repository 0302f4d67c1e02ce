package main

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

const (
	confidences    = "event.Confidence*"
	contactStates  = "waiting robot resolved service.contactAssigned service.contactUnresolved"
	agentStatuses  = "available suspended away"
	lineOutcomes   = "event.Allocated event.Backordered event.Failed"
	releaseReasons = "order.reason[A-Z]*"
	declineReasons = "coupon.ReasonUnknown coupon.ReasonRedeemed coupon.ReasonExpired coupon.ReasonDeleted"
	proposalKinds  = "event.ProposalTransfer event.AlertReplenish event.Assortment* event.ProposalPrice*"
	gateAlerts     = "event.AlertUnsoldExit event.AlertDeliveryMismatch event.AlertTillsOffline"
	gateMovements  = "event.BookedReceipt event.BookedTransfer*"
	movementKinds  = "sale return shipment void receipt transfer_out transfer_in adjustment count import rfid epcis " +
		"withheld released"
	orderRisks = "order/deadline.Risk[A-Z]* event.AlertAcceptOverdue event.AlertShipOverdue event.AlertReadyOverdue " +
		"event.AlertCollectOverdue"
	deadlineSteps    = "order/deadline.Step* -order/deadline.StepPromise"
	masterDataAlerts = "event.AlertShared* event.AlertSurvey* event.AlertMixedCurrencies"
)

// knownValues gives the values of output fields that have no enum tag. A word with a dot is a pattern for the
// constants of a package below operators, so a new constant joins its list. A leading minus removes the matches.
// Any other word is a value. The empty value, for a field that does not apply, is never listed.
var knownValues = map[string]string{
	// Records.
	"event.ActionSuppressed.Reason":        "action.Reason* -action.ReasonResolved -action.ReasonReassigned",
	"event.ActionWithdrawn.Reason":         "bought resolved reassigned action.ReasonConsent action.ReasonOptedOut",
	"event.AlertRevised.Kind":              gateAlerts,
	"event.AlertRevised.Reason":            "event.Withdrawn* -event.WithdrawnCorrected",
	"event.AllocationReleased.Reason":      releaseReasons + " -order.reasonReplan -order.reasonTakenOver",
	"event.AssortmentSuggested.Confidence": confidences,
	"event.AssortmentSuggested.Kind":       "event.Assortment*",
	"event.ContactAssigned.Reason":         "service.Reason*",
	"event.ContactEnded.Reason":            "service.End*",
	"event.CouponRefused.Reason": "event.ReasonFeatureOff event.NoCustomer* coupon.Reason* -coupon.ReasonUnknown " +
		"-coupon.ReasonRedeemed -coupon.ReasonExpired -coupon.ReasonDeleted",
	"event.CreditBooked.Reason":        "credit.reason*",
	"event.CreditEntry.Role":           "event.Credit*",
	"event.CreditShare.Role":           "event.Credit*",
	"event.CustomerState.Stage":        "event.Stage*",
	"event.CustomerValue.Stage":        "event.Stage*",
	"event.CustomerValue.Trend":        "event.Trend*",
	"event.DecidedLine.Outcome":        lineOutcomes,
	"event.DeliveryConfirmed.Movement": gateMovements,
	"event.FulfilmentDeadline.Step":    deadlineSteps,
	"event.FulfilmentOrder.Method":     "event.MethodShip* event.MethodPickup",
	"event.FulfilmentOrder.Status":     "event.Fulfilment*",
	"event.GateReport.Movement":        gateMovements,
	"event.IdentityAlert.Kind":         "identity.Shared large customer.Alike identity.Alert*",
	"event.IdentityAlert.Reason":       "identity.Shared identity.Contested identity.Other*",
	"event.MasterDataAlert.Kind":       masterDataAlerts,
	"event.OrderChanged.Change":        "event.Change*",
	"event.Outlook.Confidence":         confidences,
	"event.PointsBooked.Kind":          "credit.effortCaptured credit.effortSaved",
	"event.PriceSuggested.Kind":        "event.PriceUp event.PriceDown",
	"event.Redemption.Reason":          declineReasons,
	"event.ReservationReleased.Reason": releaseReasons + " -order.reasonReplan",
	"event.SegmentChanged.Reason":      "event.Segment*",
	"event.StockAlert.Kind":            "event.Alert* -event.AlertShared* -event.AlertSurvey* -event.AlertMixedCurrencies",
	"event.StockMoved.Kind":            movementKinds,
	"event.VerifiedAuthor.Kind":        "event.AuthorToken event.AuthorAccount",
	"worklist.Item.Kind":               proposalKinds,
	"worklist.Line.Confidence":         confidences,
	"worklist.Omission.Reason":         "worklist.Reason* event.ProposalAccepted event.ProposalDeclined",

	// Responses.
	"action.Alert.State":                  "action.State*",
	"action.Alert.WithdrawalReason":       "event.Withdrawn*",
	"action.AlertItem.About":              "action.About*",
	"action.AlertItem.State":              "action.State* action.stateExpired",
	"action.Candidate.Fate":               "action.fate* action.Reason* -action.ReasonResolved -action.ReasonReassigned",
	"action.Recommendation.Reason":        "action.reason*",
	"coupon.Check.Reason":                 declineReasons,
	"customer.Item.Stage":                 "event.Stage*",
	"deadline.Next.Step":                  "order/deadline.Step*",
	"event.BrandStage.Stage":              "event.Stage*",
	"event.Difference.Kind":               "event.Difference*",
	"explanation.DecisionRow.Optimality":  "order/explanation.Proven order/explanation.NotProven",
	"explanation.LineExplanation.Outcome": lineOutcomes,
	"inventory.TransferItem.State":        "inventory.transferInTransit inventory.transferReceived inventory.transferUnannounced",
	"journal.Movement.Note":               "inventory/journal.Note*",
	"journal.Movement.Cause":              movementKinds,
	"journal.Statement.BlockedBy":         "location_deleted bundle not_found tags_missing low_confidence",
	"order.DecisionItem.Outcome":          "order.outcomeDecided event.Failed",
	"order.OrderItem.Risks":               orderRisks,
	"order.Quote.Outcome":                 lineOutcomes + " event.Partial",
	"order.ReservationState.State":        "order.Deciding reserved taken_over expired cancelled failed",
	"orderrow.PickupState.State": "order.Deciding reserved picking sent_to_store ready collected expired " +
		"backordered cancelled failed",
	"orderrow.Return.State":            "order/orderrow.Return*",
	"orderrow.Shipment.State":          "event.ChangeShipped event.ChangeCollected event.ChangeSentToStore event.ChangeVoided",
	"orderrow.Deadline.Step":           deadlineSteps,
	"orderrow.State.Imported":          "order/orderrow.Imported*",
	"orderrow.State.Risks":             orderRisks,
	"orderrow.State.State":             "starting taking asking measuring holding importing decided",
	"proposal.ProposalItem.Confidence": confidences,
	"proposal.ProposalItem.State":      "event.ProposalOpen event.ProposalAccepted event.ProposalDeclined",
	"retailapi.policyAuthor.Kind":      "event.AuthorToken event.AuthorAccount",
	"service.AgentLine.Status":         agentStatuses,
	"service.AgentView.Status":         agentStatuses,
	"service.ContactItem.State":        contactStates,
	"shelf.Count.Status":               "shelf.Status*",
	"statistics.Total.Outcome":         "order/trade.Outcome*",
	"worklist.Answer.Outcome":          "event.ProposalAccepted event.ProposalDeclined",
	"comparison.ExplainedLine.Outcome": lineOutcomes,
	"proposal.ProposalItem.Kind":       proposalKinds,
	"retailapi.ConditionVariable.Kind": "text number flag texts",
	"retailapi.GuideSuggestion.Reason": "action.reason*",
	"retailapi.LeftIdentifier.Reason":  "identity.Shared identity.Contested identity.OtherCustomer",
	"retailapi.ReturnCheck.Reason": "order.CodeOrderUnknown order/till.CodeReceiptUnknown order/preview.Reason* " +
		"line_unknown return_exceeds",
}

// readKnownValues returns the values of the fields in knownValues, from the source of the module at root.
func readKnownValues(root string) (map[string][]string, error) {
	constants := newEvaluator(root)
	values := map[string][]string{}
	for field, words := range knownValues {
		for word := range strings.FieldsSeq(words) {
			word, removes := strings.CutPrefix(word, "-")
			found, err := expandValueWord(constants, word)
			if err != nil {
				return nil, fmt.Errorf("known values of %s: %w", field, err)
			}
			if removes {
				values[field] = slices.DeleteFunc(values[field], func(v string) bool { return slices.Contains(found, v) })
			} else {
				values[field] = append(values[field], found...)
			}
		}
		values[field] = slices.Compact(slices.Sorted(slices.Values(values[field])))
	}
	return values, nil
}

// expandValueWord returns the values that one word of knownValues stands for.
func expandValueWord(constants *evaluator, word string) (values []string, err error) {
	folder, pattern, isPattern := strings.Cut(word, ".")
	if !isPattern {
		return []string{word}, nil
	}
	folder = "operators/" + folder
	if constants.packages[folder] == nil {
		if err := constants.addPackage(folder); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(constants.packages[folder])) {
		matches, err := path.Match(pattern, name)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", word, err)
		}
		if !matches {
			continue
		}
		value, err := constants.evaluateString(constants.packages[folder][name])
		if err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	if values == nil {
		return nil, fmt.Errorf("no constant matches %s", word)
	}
	return values, nil
}
