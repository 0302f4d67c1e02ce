package activity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A case keeps its customer only while their identifier lists it, since no erasure would find it otherwise. When the
// list is full an old case makes room, because it is the newest purchases that come back.

// maxCases bounds each of an identifier's lists of cases and of orders.
//
// Limit (customers): Receipts and service cases linked to one customer identifier within a year.
// Beyond (forgets buyer_cases): The oldest receipt is unlinked from the customer, or an earlier service case if there
// is no receipt. Returns against an unlinked receipt are still recorded, but do not update the customer profile.
const maxCases = 2_000

const (
	// kindCaseDropped is no fact. It tells a case that its identifier no longer lists it.
	kindCaseDropped = "case.dropped"
	// receiptPrefix begins the name of a receipt's case. The time of the sale follows.
	receiptPrefix = "receipt/"
)

// makeRoomForCase sees to it that a list can take a case, and returns true. Below feature.KeptInterests it does neither.
func (o *Interactions) makeRoomForCase(c operators.Context, list operators.Table[CaseRef], name string) bool {
	if c.Level() < feature.KeptInterests {
		return false
	}
	if list.Count(c) < maxCases || list.Stored(c, name) != nil {
		return true
	}
	spare := findSpareCase(c, list, name)
	list.Delete(c, spare)
	o.CaseOpen.Emit(c, spare, &event.ActivityRecorded{Identifiers: []event.Identifier{event.IdentifierOf(c.Key())}, Fact: event.Fact{Kind: kindCaseDropped}})
	return true
}

// findSpareCase returns the oldest receipt of a full list. Without one it returns the name that follows the new
// one, or else the first. That is the oldest if names ascend in one series, and needs no search.
func findSpareCase(c operators.Context, list operators.Table[CaseRef], name string) (spare string) {
	if receipts := list.FirstKeys(c, receiptPrefix, 1); len(receipts) > 0 {
		return receipts[0]
	}
	spare, _ = operators.Seek(c, list, "", name)
	if spare == "" {
		return list.FirstKeys(c, "", 1)[0]
	}
	return spare
}

// dropCase forgets a customer, unless the case is another's. Mostly it has expired, and nothing is lost.
func (o *Cases) dropCase(c operators.Context, who event.Identifier) {
	for _, table := range [...]operators.Table[Case]{o.orders, o.cases} {
		if known := table.Stored(c, rowCase); known != nil && len(known.Who) > 0 && event.IdentifierKey(known.Who[0]) == event.IdentifierKey(who) {
			table.Delete(c, rowCase)
			operators.CountForgotten(c, "buyer_cases", 1)
		}
	}
}
