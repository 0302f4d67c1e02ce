package action

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// This file is the part of [AlertRouter] that keeps stock alerts, so that they can be looked up.
// Those sent before [feature.StockAlertLookup] are not kept.

// maxListBytes bounds the list of a gate's report in its row. About 500 tags with usual names fit.
//
// Limit (stock): Size of the tag or discrepancy list in an RFID gate alert lookup.
// Beyond (forgets alert_tags): The list is truncated. The Kafka record is complete.
const maxListBytes = 48 << 10

func cutList[T any](list []T, nameBytes func(*T) int) []T {
	bytes := 0
	for i := range list {
		if bytes += nameBytes(&list[i]) + 48; bytes > maxListBytes {
			return list[:i]
		}
	}
	return list
}

// fitStockAlert returns an alert that fits into a row.
func fitStockAlert(c operators.Context, a *event.StockAlert) *event.StockAlert {
	if gate := a.Gate; gate != nil {
		a = new(*a)
		a.Gate = &event.GateReport{Movement: gate.Movement, Evidence: gate.Evidence,
			Tags:        cutList(gate.Tags, func(t *event.Tag) int { return len(t.EPC) + len(t.GTIN) + len(t.SKU) }),
			Differences: cutList(gate.Differences, func(d *event.DeliveryDifference) int { return len(d.SKU) })}
		operators.CountForgotten(c, "alert_tags", len(gate.Tags)+len(gate.Differences)-len(a.Gate.Tags)-len(a.Gate.Differences))
	}
	return a
}

func (o *AlertRouter) queryStockAlert(r operators.Reader, _ *AlertQuestion) (*Alert, error) {
	return o.readKeptAlert(r), nil
}

// readKeptAlert returns nil unless the alert is about stock, a store or master data.
func (o *AlertRouter) readKeptAlert(r operators.Reader) *Alert {
	kept, _ := o.owners.Get(r, "")
	if !kept.hasAlert() {
		return nil
	}
	a := &Alert{ID: r.Key(), Time: kept.Sent, State: StateOpen, Stock: kept.Stock, Execution: kept.Execution,
		MasterData: kept.MasterData}
	if kept.Answer != nil {
		a.State, a.Outcome, a.Staff = StateAcknowledged, kept.Answer.Outcome, kept.Answer.Staff
	}
	if kept.Withdrawn {
		a.State, a.WithdrawalReason = StateWithdrawn, kept.WithdrawalReason
	} else if a.Outcome != "" {
		a.State = StateAnswered
	}
	return a
}

// answerStockAlert keeps the last answer, until one has an outcome.
func (o *AlertRouter) answerStockAlert(c operators.Context, e event.AlertAnswered) {
	kept, _ := o.owners.Get(c, "")
	before := cmp.Or(kept.Answer, &event.AlertAnswered{})
	if kept.hasAlert() && before.Outcome == "" {
		kept.Answer = &event.AlertAnswered{Outcome: e.Outcome, Staff: cmp.Or(e.Staff, before.Staff)}
		o.owners.Set(c, "", kept)
		if a, outcome := kept.Stock, proposalOutcomes[e.Outcome]; a != nil && a.Kind == event.AlertReplenish && outcome != "" {
			o.AnswerProposal.Emit(c, a.Location, &event.ProposalAnswered{Location: a.Location, Kind: a.Kind, SKU: a.SKU, Outcome: outcome, Staff: kept.Answer.Staff})
		}
	}
}

// proposalOutcomes says which outcomes of a replenish alert also answer its proposal.
var proposalOutcomes = map[string]string{OutcomeBought: event.ProposalAccepted, OutcomeDeclined: event.ProposalDeclined}

// reviseStockAlert brings an alert up to date. One that is withdrawn wholly keeps its last tags.
func (o *AlertRouter) reviseStockAlert(c operators.Context, e *event.AlertRegistered) {
	kept, _ := o.owners.Get(c, "")
	hasNoTags := kept.MasterData != nil || kept.Stock != nil && kept.Stock.Kind == event.AlertTillsOffline
	if e.Withdrawn != nil && hasNoTags {
		kept.Withdrawn, kept.WithdrawalReason = true, e.Withdrawn.Reason
		o.owners.Set(c, "", kept)
		return
	}
	if kept.Stock == nil || kept.Stock.Gate == nil {
		return
	}
	stock, gate := *kept.Stock, *kept.Stock.Gate
	switch r := e.Withdrawn; {
	case r == nil:
		stock.Found, gate.Tags = e.Extended.Remaining, slices.Concat(gate.Tags, e.Extended.Tags)
	case r.Remaining == 0:
		kept.Withdrawn, kept.WithdrawalReason = true, r.Reason // gates give no reason below feature.ExitEvidence
	default:
		stock.Found, gate.Tags = r.Remaining, slices.DeleteFunc(slices.Clone(gate.Tags), func(t event.Tag) bool {
			return slices.ContainsFunc(r.Tags, func(gone event.Tag) bool { return gone.EPC == t.EPC })
		})
	}
	stock.Gate = &gate
	kept.Stock = fitStockAlert(c, &stock)
	o.owners.Set(c, "", kept)
}
