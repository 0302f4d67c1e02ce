package importfile

import (
	"fmt"
	"slices"
	"strings"
)

// Question is something that a file may leave open, and the flag that answers it.
type Question struct {
	Flag    string
	Answers []string
	Help    string
	advice  string
}

// The questions that have a choice of answers.
var (
	askDateOrder = &Question{"date-order", []string{"dmy", "mdy"}, "whether 01/02/2024 in a CSV file begins with the day or the month",
		"use --date-order dmy or --date-order mdy; all rows must have the same date order"}
	askDecimalMark = &Question{"decimal-mark", []string{"point", "comma"},
		"decimal mark of a CSV file with ambiguous numbers",
		"use --decimal-mark point or --decimal-mark comma; all rows must have the same decimal mark"}
	askWeights = &Question{"weights", []string{"units", "thousandths"},
		"whether a weighed quantity of 25 in CSV means 25 kg or 25 g",
		"use --weights units if 25 means 25 kg, or --weights thousandths if it means 25 g"}
	askSameNumber = &Question{"same-number", []string{"join", "skip"},
		"how to handle an order or receipt number with conflicting dates, buyers or contents",
		"use --same-number join to import one order with the first date and buyer, " +
			"or --same-number skip to skip the order; if numbers are reused, " +
			"use a mapping that adds the year or store to the number"}
	askSameShelf = &Question{"same-shelf", []string{"add", "latest"},
		"how to combine several counts of one SKU, location and pool",
		"use --same-shelf add if the rows are separate lots or bins, " +
			"or --same-shelf latest if the later count replaces the earlier"}
	askRepeatedRows = &Question{"repeated-rows", []string{"drop", "keep"},
		"how to handle duplicate order rows, as in overlapping exports",
		"use --repeated-rows drop if the exports overlap, or --repeated-rows keep if every row was bought"}
	askSharedIdentifiers = &Question{"shared-identifiers", []string{"drop", "keep"},
		"how to handle a customer identifier found on suspiciously many orders",
		"use --shared-identifiers drop if it is a placeholder, " +
			"or --shared-identifiers keep if it identifies one person; --column HEADER=- ignores a whole column"}
	askCancelled = &Question{"cancelled", []string{"skip", "keep"},
		"how to handle rows that an unmapped column marks as cancelled or refunded",
		"use --cancelled skip to skip such rows, or --cancelled keep to import them as purchases; " +
			"to decide row by row, use a mapping"}
	askTotals = &Question{"totals", []string{"drop", "keep"}, "how to handle rows that look like totals",
		"use --totals drop to skip such rows, or --totals keep if the file has no totals"}
	askOwnWords = &Question{"own-words", []string{"keep"},
		"import consent withdrawals with an unrecognised purpose or medium",
		"correct the value, or use --own-words keep to store it unchanged"}
	// This one stops no import, since a refused count can be imported later.
	askNegativeStock = &Question{Flag: "negative-stock", Answers: []string{"refuse", "zero"},
		Help: "how to handle a negative stock count"}
)

// Questions lists those whose answers are [Assumptions].
var Questions = []*Question{askDateOrder, askDecimalMark, askWeights, askSameNumber, askSameShelf, askRepeatedRows, askSharedIdentifiers, askCancelled, askTotals, askOwnWords, askNegativeStock}

// The questions that other flags answer.
var (
	askEncoding = &Question{Flag: "encoding", advice: "save the file as UTF-8, or specify its code page, " +
		"as in --encoding windows-1252 or --encoding gbk"}
	askCurrency = &Question{Flag: "set", advice: "specify the correct currency in a column, " +
		"or with a flag such as --set currency=USD"}
	askProducts = &Question{Flag: Products, advice: "put the products first, " +
		"or pass them in a separate file with --products"}
)

// Assumptions holds answers to [Questions], by their flags.
type Assumptions map[string]string

// Validate reports an answer that its question does not have.
func (a Assumptions) Validate() error {
	for flag, answer := range a {
		i := slices.IndexFunc(Questions, func(q *Question) bool { return q.Flag == flag })
		if i < 0 {
			return fmt.Errorf("--%s is not a flag that resolves an import ambiguity", flag)
		}
		if !slices.Contains(Questions[i].Answers, answer) {
			return fmt.Errorf("--%s %q: want %s", flag, answer, strings.Join(Questions[i].Answers, " or "))
		}
	}
	return nil
}

func (a Assumptions) answer(q *Question) string { return a[q.Flag] }
