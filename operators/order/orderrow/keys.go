package orderrow

import "anabranch.dev/operators/order/intake"

// Row keys. Numbers have a fixed width so that rows are in their order.
const (
	HeadKey = "head"
	rowPlan = "plan"

	KindStock    = "1/" // resources are asked in row order: stock first,
	KindCapacity = "2/" // then capacities
	kindsEnd     = "3"
)

func IsStock(row string) bool { return row[:len(KindStock)] == KindStock }

// ResourceOf is the SKU or capacity in a resource's key.
func ResourceOf(row string) string { return row[len(KindStock):] }

// DecisionRow is the key of an attempt's decision. That of the first, which all orders have, is short.
func DecisionRow(attempt int64) string {
	if attempt == 1 {
		return ""
	}
	return AttemptRow(attempt)
}

// AttemptRow begins the keys of the rows that belong to one attempt.
func AttemptRow(attempt int64) string { return padNumber(attempt, 6) }

func LineRow(line int64) string { return padNumber(line, lineDigits) }

const lineDigits = 10

// smallNumbers saves the formatting of most row keys.
var smallNumbers = func() (padded [16]string) {
	for i := range padded {
		padded[i] = intake.ZeroPad(int64(i), lineDigits)
	}
	return padded
}()

// padNumber is [intake.ZeroPad] for a width from 2 to lineDigits.
func padNumber(n int64, width int) string {
	if n >= 0 && n < int64(len(smallNumbers)) {
		return smallNumbers[n][lineDigits-width:]
	}
	return intake.ZeroPad(n, width)
}

func DemandRow(sku string, line int64) string { return DemandPrefix(sku) + LineRow(line) }

// DemandPrefix ends in a zero byte, which no SKU contains, so that the lines of
// an SKU stand together and in order.
func DemandPrefix(sku string) string { return sku + "\x00" }

func ParcelRow(attempt int64, location string) string {
	return AttemptRow(attempt) + "/" + location
}

func ExplanationRow(attempt, chunk int64) string {
	return AttemptRow(attempt) + "/" + intake.ZeroPad(chunk, 6)
}
