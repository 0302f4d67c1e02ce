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
		"say --date-order dmy or --date-order mdy, which must fit all rows"}
	askDecimalMark = &Question{"decimal-mark", []string{"point", "comma"}, "the decimal mark of a CSV file that does not show it",
		"say --decimal-mark point or --decimal-mark comma, which must fit all rows"}
	askWeights = &Question{"weights", []string{"units", "thousandths"}, "what the quantities of weighed goods in a CSV file count",
		"say --weights units if 25 is 25 kg, or --weights thousandths if it is 25 g"}
	askSameNumber = &Question{"same-number", []string{"join", "skip"}, "for one number with two dates, buyers or versions",
		"say --same-number join if the rows are one order with the first date and buyer, or --same-number skip to leave it out; a mapping can join the number with a year or shop"}
	askSameShelf = &Question{"same-shelf", []string{"add", "latest"}, "for several counts of one SKU, location and pool",
		"say --same-shelf add if they are lots or bins, or --same-shelf latest if one count replaces the other"}
	askRepeatedRows = &Question{"repeated-rows", []string{"drop", "keep"}, "for rows of an order that come twice, as in exports that overlap",
		"say --repeated-rows drop if the exports overlap, or --repeated-rows keep if all were bought"}
	askSharedIdentifiers = &Question{"shared-identifiers", []string{"drop", "keep"}, "for an identifier that a large share of the orders has",
		"say --shared-identifiers drop if it is no person, or --shared-identifiers keep if it is one; --column HEADER=- leaves a column out"}
	askCancelled = &Question{"cancelled", []string{"skip", "keep"}, "for rows that an unused column marks as cancelled or refunded",
		"say --cancelled skip to leave such rows out, or --cancelled keep if they count as bought; a mapping can tell them apart"}
	askTotals = &Question{"totals", []string{"drop", "keep"}, "for rows that look like totals",
		"say --totals drop to leave such rows out, or --totals keep if the file has no totals"}
	askOwnWords = &Question{"own-words", []string{"keep"}, "for withdrawals of a purpose or medium that only you know",
		"correct it, or say --own-words keep to store it as it is"}
	// This one stops no import, since a refused count can be imported later.
	askNegativeStock = &Question{Flag: "negative-stock", Answers: []string{"refuse", "zero"}, Help: "for a count below 0"}
)

// Questions lists those whose answers are [Assumptions].
var Questions = []*Question{askDateOrder, askDecimalMark, askWeights, askSameNumber, askSameShelf, askRepeatedRows, askSharedIdentifiers, askCancelled, askTotals, askOwnWords, askNegativeStock}

// The questions that other flags answer.
var (
	askEncoding = &Question{Flag: "encoding", advice: "save the file as UTF-8, or name its code page, as in --encoding windows-1252 or --encoding gbk"}
	askCurrency = &Question{Flag: "set", advice: "give the right one in a column, or as in --set currency=USD"}
	askProducts = &Question{Flag: Products, advice: "put the products first, or into a file of --products"}
)

// Assumptions holds answers to [Questions], by their flags.
type Assumptions map[string]string

// Validate reports an answer that its question does not have.
func (a Assumptions) Validate() error {
	for flag, answer := range a {
		i := slices.IndexFunc(Questions, func(q *Question) bool { return q.Flag == flag })
		if i < 0 {
			return fmt.Errorf("--%s is no flag that settles a doubt", flag)
		}
		if !slices.Contains(Questions[i].Answers, answer) {
			return fmt.Errorf("--%s %q: want %s", flag, answer, strings.Join(Questions[i].Answers, " or "))
		}
	}
	return nil
}

func (a Assumptions) answer(q *Question) string { return a[q.Flag] }
