package check_test

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/outline"
)

func newDecisionRecord(number uint64, attempt int64, lines ...event.DecidedLine) *operators.Record {
	r := &operators.Record{Topic: outline.TopicAllocations, Type: "allocation.failed", Key: "O1", Number: number, ID: fmt.Sprint("d-", number)}
	for _, l := range lines {
		if l.Outcome != event.Failed {
			r.Type = "allocation.decided"
		}
	}
	r.Payload.Value = &event.AllocationDecided{Order: "O1", Attempt: attempt, Lines: lines}
	return r
}

func newReleaseRecord(number uint64, attempt, quantity int64) *operators.Record {
	return &operators.Record{Topic: outline.TopicAllocations, Type: "allocation.released", Key: "O1", Number: number,
		ID: fmt.Sprint("d-", number), Payload: state.Nested{Value: &event.AllocationReleased{Order: "O1", Attempt: attempt,
			Lines: []event.ReleasedLine{{Line: 1, SKU: "A", Parts: []event.Part{{Location: "p", Quantity: quantity}}}}}}}
}

func line(quantity, allocated int64) event.DecidedLine {
	l := event.DecidedLine{Line: 1, SKU: "A", Quantity: quantity, Outcome: event.Failed, Reason: "short"}
	if allocated > 0 {
		l.Outcome, l.Parts = event.Allocated, []event.Part{{Location: "p", Quantity: allocated}}
	}
	return l
}

func TestOutput(t *testing.T) {
	wrongCost := newDecisionRecord(1, 1, line(1, 1))
	wrongCost.Payload.Value.(*event.AllocationDecided).Cost.Total = 1
	failedButServed := newDecisionRecord(1, 1, line(1, 1))
	failedButServed.Type = "allocation.failed"
	silent := line(2, 1)
	silent.Reason = ""
	record := func(number uint64, kind string, e state.Visitable) *operators.Record {
		return &operators.Record{Topic: outline.TopicAllocations, Type: kind, Key: "O1", Number: number, ID: fmt.Sprint("d-", number), Payload: state.Nested{Value: e}}
	}
	voided := record(2, "order.changed", &event.OrderChanged{Order: "O1", Change: event.ChangeVoided, Lines: []event.ChangedLine{{Line: 1, SKU: "A", Quantity: 2, Excess: 1}}})
	reserved := record(1, "reservation.decided", &event.ReservationDecided{Attempt: 1, Lines: []event.DecidedLine{line(2, 1)}})
	unreserved := record(2, "reservation.released", &event.ReservationReleased{Attempt: 1, Lines: []event.ReleasedLine{{Line: 1, Parts: []event.Part{{Location: "p", Quantity: 2}}}}})
	pot, cups := line(1, 1), line(2, 0)
	pot.Bundle, cups.Bundle, cups.Line = &event.Bundle{Line: 1, Each: 1}, &event.Bundle{Line: 1, Each: 2}, 2
	page := func(number uint64, e event.AllocationDecided) *operators.Record {
		e.Order, e.Attempt, e.Lines = "O1", 1, []event.DecidedLine{line(1, 1)}
		return record(number, "allocation.decided", &e)
	}
	firstPage := page(1, event.AllocationDecided{More: true})
	tests := []struct {
		name    string
		records []*operators.Record
		want    string
	}{
		{"good", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newReleaseRecord(2, 1, 2), newDecisionRecord(3, 2, line(2, 1)), newReleaseRecord(4, 2, 1)}, ""},
		{"failed", []*operators.Record{newDecisionRecord(1, 1, line(2, 0))}, ""},
		{"conflated records have no number", []*operators.Record{{Topic: outline.TopicStockLevels, Key: "A"}, {Topic: outline.TopicStockLevels, Key: "A"}}, ""},
		{"gap", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newReleaseRecord(3, 1, 2)}, check.CodeNumber},
		{"first number missing", []*operators.Record{newDecisionRecord(2, 1, line(2, 2))}, check.CodeNumber},
		{"twice", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newDecisionRecord(1, 1, line(2, 2))}, check.CodeDoubled},
		{"attempt skipped", []*operators.Record{newDecisionRecord(1, 2, line(2, 2))}, check.CodeAttempt + " " + check.CodeOver},
		{"attempt repeated", []*operators.Record{newDecisionRecord(1, 1, line(2, 0)), newDecisionRecord(2, 1, line(2, 0))}, check.CodeAttempt},
		{"more than asked", []*operators.Record{newDecisionRecord(1, 1, line(2, 3))}, check.CodeOver},
		{"more than ordered over attempts", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newDecisionRecord(2, 2, line(1, 1))}, check.CodeOver},
		{"released too much", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newReleaseRecord(2, 1, 3)}, check.CodeRelease},
		{"released of another attempt", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), newReleaseRecord(2, 2, 1)}, check.CodeRelease},
		{"again after a void", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), voided, newDecisionRecord(3, 2, line(1, 1))}, ""},
		{"more than was voided", []*operators.Record{newDecisionRecord(1, 1, line(2, 2)), voided, newDecisionRecord(3, 2, line(2, 2))}, check.CodeOver},
		{"a reservation releases too much", []*operators.Record{reserved, unreserved}, check.CodeRelease},
		{"half a bundle", []*operators.Record{newDecisionRecord(1, 1, pot, cups)}, check.CodeShape},
		{"two pages", []*operators.Record{firstPage, page(2, event.AllocationDecided{Page: 1})}, ""},
		{"last page missing", []*operators.Record{firstPage}, check.CodeAttempt},
		{"page skipped", []*operators.Record{firstPage, page(2, event.AllocationDecided{Page: 2})}, check.CodeAttempt},
		{"cost on two pages", []*operators.Record{firstPage, page(2, event.AllocationDecided{Page: 1, Cost: event.Cost{Total: 1}})}, check.CodeShape},
		{"cost", []*operators.Record{wrongCost}, check.CodeShape},
		{"failed but served", []*operators.Record{failedButServed}, check.CodeShape},
		{"short without a reason", []*operators.Record{newDecisionRecord(1, 1, silent)}, check.CodeShape},
		{"unreadable", []*operators.Record{{Topic: outline.TopicAllocations, Type: "allocation.decided", Key: "O1", Number: 1, ID: "d"}}, check.CodeUnreadable},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out := check.NewOutput()
			for _, r := range tt.records {
				out.Add(r)
			}
			wantCodes(t, out.Violations(), tt.want)
		})
	}
}

func TestInputsAndSums(t *testing.T) {
	wantCodes(t, check.Inputs([]check.Position{{Partition: "sales/0", Events: 6, Applied: 3, Duplicates: 2, DeadLetters: 1}}), "")
	wantCodes(t, check.Inputs([]check.Position{{Partition: "sales/0", Events: 6, Applied: 3, Duplicates: 2}}), check.CodeInputs)
	wantCodes(t, check.Sum("GBP", 5, check.Amount{What: "applied", Amount: 3}, check.Amount{What: "dead-lettered", Amount: 2}), "")
	wantCodes(t, check.Sum("GBP", 5, check.Amount{What: "applied", Amount: 3}), check.CodeTotals)
}
