package report

import "anabranch.dev/state"

// sumName names a sum in the rows of a report. A [figure] shows one sum or the quotient of two, and [scan.add] fills
// them. Measures share names, as they share dimensions. A row has only the sums that its measure's figures name, so
// the order of this list means nothing.
type sumName uint8

const (
	sumOfBase sumName = iota + 1 // filled by [scan.addToBase]
	sumEvents                    // what the measure is about, such as reviews, contacts or searches

	// Sales and returns.
	sumOrders
	sumUnits
	sumAmount
	sumUnitsReturned
	sumNetUnits
	sumGross
	sumDiscounts
	sumReturns
	sumNet

	// Fulfilment.
	sumUnitsFilled
	sumServed
	sumSplits
	sumCost
	sumRejections
	sumPromises
	sumPromisesKept

	// Customers.
	sumCustomers
	sumAnonymous
	sumStillAnonymous
	sumRecognisable
	sumUnderstood
	sumReachable
	sumServiceable
	sumVisits
	sumVisitors
	sumBuyers
	sumRepeaters

	// Campaigns and reviews.
	sumImpressions
	sumClicks
	sumRated
	sumScores
	sumRated1
	sumRated2
	sumRated3
	sumRated4
	sumRated5

	// Offers.
	sumResponses
	sumPredicted
	sumEffect
	sumModelled // offers whose feature has an effect in the model

	// Staff and locations.
	sumResolved
	sumTransferred
	sumUnresolved
	sumReopened
	sumWaiting
	sumHandling
	sumTimed
	sumPoints
	sumPlaces
	sumStores
	sumExecution
	sumRankingLast
	sumAlerted

	sumNameCount
)

// addend is a value for one sum.
type addend struct {
	sum   sumName
	value state.WideDecimal
}

// plus takes a count, or the millionths of a decimal.
func (sum sumName) plus(n int64) addend { return addend{sum, state.Decimal(n).Widen()} }

func (sum sumName) plusWide(n state.WideDecimal) addend { return addend{sum, n} }

func (sum sumName) plusOneIf(holds bool) addend { return sum.plus(countIf(holds)) }

// sumLayout says where the rows of a measure keep each sum. It is resolved once for each report.
type sumLayout struct {
	positions [sumNameCount]uint8 // counted from 1; 0 if the measure has no such sum
	size      uint8
}

func newSumLayout(figures []figure) *sumLayout {
	l := new(sumLayout)
	for _, f := range figures {
		for _, sum := range [...]sumName{f.sum, f.divisor} {
			if sum != 0 && sum != sumOfBase && l.positions[sum] == 0 {
				l.size++
				l.positions[sum] = l.size
			}
		}
	}
	return l
}

func (l *sumLayout) indexOf(sum sumName) uint8 {
	if l.positions[sum] == 0 {
		panic("report: the measure uses a sum that none of its figures names")
	}
	return l.positions[sum] - 1
}
