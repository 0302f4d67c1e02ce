package inventory

import "anabranch.dev/operators"

// limits are the bounds that had other values at earlier feature levels.
type limits struct {
	reclaimed, sessionMovements             int // work in one call
	fewShelves, shelfMovements, firstCounts int // items that share one row
}

var limitsByLevel = listLimits(limits{reclaimed: stepReclaimed, sessionMovements: maxSessionMovements,
	fewShelves: maxFewShelves, shelfMovements: maxShelfMovements, firstCounts: maxFirstCounts})

func limitsOf(c operators.Context) *limits { return &limitsByLevel[c.Level()] }
