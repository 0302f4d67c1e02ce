package inventory

import "anabranch.dev/operators"

// limits are the bounds and stored texts that had other values at earlier feature levels.
type limits struct {
	reclaimed, sessionMovements             int // work in one call
	fewShelves, shelfMovements, firstCounts int // items that share one row

	unnumberedTransfer, unnumberedOrder, reusedTransfer string // texts of rejections
}

var limitsByLevel = listLimits(limits{reclaimed: stepReclaimed, sessionMovements: maxSessionMovements,
	fewShelves: maxFewShelves, shelfMovements: maxShelfMovements, firstCounts: maxFirstCounts,
	unnumberedTransfer: "the transfer has no number; set document, so that goods receipts can reference the transfer",
	unnumberedOrder:    "the supplier order has no number; set supplier_order, so that goods receipts can reference the order",
	reusedTransfer:     "transfer number %s was already used to send quantity %d to %s; use a new number",
})

func limitsOf(c operators.Context) *limits { return &limitsByLevel[c.Level()] }
