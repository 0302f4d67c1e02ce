package neighbours

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
)

// Columns of a table of sales. The first two are required.
const (
	columnReceipt = iota
	columnSKU
	columnTime
	columnCustomer
	columnQuantity
	columnLocation
)

// headings are each column's name, and then what else shops call it.
var headings = [...][]string{
	{"receipt", "order", "invoice", "basket", "transaction"},
	{"sku", "stockcode", "product", "item", "article"},
	{"date", "invoicedate", "orderdate", "timestamp", "transactiontimestamp", "datetime", "createdat", "time"},
	{"customer", "household", "loyalty", "member"},
	{"quantity", "qty", "units"},
	{"location", "store"},
}

// ReadTable reads a CSV file with a row for each line of a receipt. named gives the headings of columns that
// have unusual ones. The notes say what was assumed or left out.
func ReadTable(path string, named map[string]string) (baskets []Basket, notes []string, err error) {
	t, err := textfile.OpenTable(path)
	if err != nil {
		return nil, nil, err
	}
	defer t.Close()
	at, notes, err := findColumns(t.Columns, named)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	readID := func(column int) string {
		if at[column] < 0 {
			return ""
		}
		return t.ID(at[column])
	}
	positions, leftOut := map[[3]string]int{}, 0
	for t.Next() {
		b, sku, millionths := Basket{Customer: readID(columnCustomer)}, readID(columnSKU), int64(1)
		if at[columnQuantity] >= 0 && sku != "" {
			millionths = t.Millionths(at[columnQuantity])
		}
		if sku == "" || millionths <= 0 {
			leftOut++
			continue
		}
		if event.CheckName("sku", sku) != nil {
			t.Reject(at[columnSKU], "is too long or has a control character")
		}
		if slices.Contains(nobody, strings.ToLower(b.Customer)) {
			b.Customer = ""
		}
		if at[columnTime] >= 0 {
			b.Time = t.Time(at[columnTime])
		}
		// Tills begin their numbers again, and each store has its own.
		key := [3]string{t.RequiredID(at[columnReceipt]), readID(columnLocation), b.Time.Format(time.DateOnly)}
		if _, known := positions[key]; !known {
			positions[key], baskets = len(baskets), append(baskets, b)
		}
		baskets[positions[key]].AddUnits(sku, (millionths-1)/1e6+1)
	}
	if leftOut > 0 {
		notes = append(notes, fmt.Sprintf("rows skipped because they are returns or have no SKU or units: %d", leftOut))
	}
	SortBaskets(baskets)
	return baskets, append(t.Notes(), notes...), t.Err()
}

// nobody lists what exports write for an anonymous customer.
var nobody = []string{"0", "-", "na", "n/a", "nan", "null", "none", "guest"}

// findColumns returns the position of each column, or -1, and a note on what it has chosen.
func findColumns(header []string, named map[string]string) (at [len(headings)]int, notes []string, err error) {
	var names, chosen []string
	for i, usual := range headings {
		name := usual[0]
		heading, given := named[name]
		if at[i] = findHeading(header, usual, "id", "no", "number", "code", ""); given {
			at[i] = findHeading(header, []string{heading}, "")
		}
		switch names = append(names, name); {
		case at[i] >= 0:
			chosen = append(chosen, name+"="+header[at[i]])
		case given || i <= columnSKU:
			return at, nil, fmt.Errorf("no column for the %s among %.40q; specify the column with --column %s=HEADING",
				name, header, name)
		default:
			chosen = append(chosen, "no "+name)
		}
	}
	for name := range named {
		if !slices.Contains(names, name) {
			return at, nil, fmt.Errorf("--column %s: want one of %s", name, strings.Join(names, ", "))
		}
	}
	return at, []string{"columns: " + strings.Join(chosen, ", ")}, nil
}

// findHeading compares only letters and digits, in any case.
func findHeading(header, words []string, endings ...string) int {
	simplify := func(s string) string {
		return strings.Join(strings.FieldsFunc(strings.ToLower(s), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "")
	}
	for _, word := range words {
		for _, ending := range endings {
			if i := slices.IndexFunc(header, func(h string) bool { return simplify(h) == simplify(word)+ending }); i >= 0 {
				return i
			}
		}
	}
	return -1
}
