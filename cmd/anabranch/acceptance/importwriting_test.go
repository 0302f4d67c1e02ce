package acceptance

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

// pastLine is a line of the orders that are written in many ways.
type pastLine struct {
	order, buyer    int
	placed          time.Time
	sku             string
	quantity, cents int
}

// writing is one way in which a program or a person saves a table. Its zero value is the clean file.
type writing struct {
	separator, lineEnd, encoding        string
	mark, thousands, price, date, guard string
	title, total, footer                string

	quotesAll, hasTrailingSeparator, hasDescription, splitsTime, continues  bool
	shufflesRows, shufflesColumns, overlaps, hasFloatBuyers, hasWholePrices bool
}

var writingEncodings = map[string]encoding.Encoding{
	"": unicode.UTF8, "utf-8": unicode.UTF8BOM, "utf-16": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
	"windows-1252": charmap.Windows1252, "macintosh": charmap.Macintosh, "cp858": charmap.CodePage858, "gb18030": simplifiedchinese.GB18030,
}

func chooseWriting(r *rand.Rand) writing {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	sometimes := func() bool { return r.IntN(3) == 0 }
	w := writing{
		separator: pick(",", ";", "\t", "|"), lineEnd: pick("\n", "\r\n", "\r"),
		encoding: pick("", "", "utf-8", "utf-16", "windows-1252", "macintosh", "cp858", "gb18030"),
		price:    pick("%s", "%s", "€%s", "%s €", "EUR %s"),
		date:     pick("2006-01-02", "02.01.2006", "02/01/2006", "1/2/2006", "01/02/06", "Jan 2, 2006", "02-Jan-2006", "2006/01/02"),
		guard:    pick("%s", "%s", "'%s", `="%s"`, "\t%s"),
		title:    pick("", "", "Sales by order", "Orders, all channels\nExported on 2025-01-31\n"),
		total:    pick("", "", "Total", "Grand Total:", "Summe"),
		footer:   pick("", "", "(9 rows)", "Generated on Jan 31, 2025"),

		quotesAll: sometimes(), hasTrailingSeparator: sometimes(), hasDescription: sometimes(), splitsTime: sometimes(), continues: sometimes(),
		shufflesRows: sometimes(), shufflesColumns: sometimes(), overlaps: r.IntN(6) == 0, hasFloatBuyers: sometimes(), hasWholePrices: sometimes(),
	}
	marks := pick(".", ".,", ".'", ",", ",.", ", ")
	w.mark, w.thousands = marks[:1], marks[1:]
	return w
}

// answer returns what the writer knows about a flag, and whether the file may leave that open.
func (w writing) answer(flag string) (string, bool) {
	switch flag {
	case "--encoding":
		return w.encoding, w.encoding != "" && !strings.HasPrefix(w.encoding, "utf")
	case "--decimal-mark":
		return map[string]string{".": "point", ",": "comma"}[w.mark], w.hasWholePrices
	case "--date-order":
		order := map[string]string{"02/01/2006": "dmy", "1/2/2006": "mdy", "01/02/06": "mdy"}[w.date]
		return order, order != ""
	}
	return "drop", flag == "--repeated-rows" && w.overlaps
}

func (w writing) writeWhole(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s%s%03d", w.writeWhole(n/1000), w.thousands, n%1000)
}

// listCells writes a line. Orders and buyers get a prefix, so that many files can go into one cluster.
func (w writing) listCells(l pastLine, prefix int, isFirst bool) []string {
	price := w.writeWhole(l.cents / 100)
	if !w.hasWholePrices || l.cents%100 != 0 {
		price += fmt.Sprintf("%s%02d", cmp.Or(w.mark, "."), l.cents%100)
	}
	sku, buyer := l.sku, strconv.Itoa(100*prefix+l.buyer)
	if sku[0] <= '9' {
		sku = fmt.Sprintf(cmp.Or(w.guard, "%s"), sku)
	}
	if w.hasFloatBuyers {
		buyer += w.mark + "0"
	}
	date, clock := l.placed.Format(cmp.Or(w.date, time.DateOnly)), l.placed.Format("3:04:05 PM")
	if !w.splitsTime {
		date += l.placed.Format(" 15:04:05")
	}
	if w.continues && !isFirst {
		date, clock, buyer = "", "", ""
	}
	description := []string{`Pan, 12" deep`, "Stoneware.\nColours: red, green; blue\nDishwasher safe.", "", "Total comfort"}[l.quantity%4]
	return []string{fmt.Sprintf("W%d-%d", prefix, l.order), date, buyer, sku, w.writeWhole(l.quantity), fmt.Sprintf(cmp.Or(w.price, "%s"), price), clock, description}
}

func (w writing) listRows(lines []pastLine, prefix int, r *rand.Rand) (rows [][]string) {
	units := 0
	for i, l := range lines {
		rows = append(rows, w.listCells(l, prefix, i == 0 || lines[i-1].order != l.order))
		units += l.quantity
	}
	if w.shufflesRows {
		r.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	}
	if w.total != "" {
		rows = append(rows, []string{w.total, "", "", "", w.writeWhole(units), "", "", ""})
	}
	return slices.Insert(rows, 0, []string{"Order", "Date", "Loyalty", "SKU", "Quantity", "Unit price", "Time", "Description"})
}

func (w writing) joinCells(row []string, columns []int) string {
	separator := cmp.Or(w.separator, ",")
	var cells []string
	for _, column := range columns {
		cell := row[column]
		if w.quotesAll || strings.ContainsAny(cell, separator+"\n") {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		cells = append(cells, cell)
	}
	if w.hasTrailingSeparator {
		cells = append(cells, "")
	}
	return strings.Join(cells, separator)
}

// writeFile returns the file's path, and its text.
func (w writing) writeFile(t *testing.T, lines []pastLine, prefix int, r *rand.Rand) (path, text string) {
	columns := []int{0, 1, 2, 3, 4, 5}
	if w.splitsTime {
		columns = append(columns, 6)
	}
	if w.hasDescription {
		columns = append(columns, 7)
	}
	if w.shufflesColumns {
		r.Shuffle(len(columns), func(i, j int) { columns[i], columns[j] = columns[j], columns[i] })
	}
	exports := [][]pastLine{lines}
	if w.overlaps {
		start := func(order int) int { return slices.IndexFunc(lines, func(l pastLine) bool { return l.order == order }) }
		exports = [][]pastLine{lines[:start(3)], lines[start(2):]}
	}
	for _, export := range exports {
		parts := []string{w.title}
		for _, row := range w.listRows(export, prefix, r) {
			parts = append(parts, w.joinCells(row, columns))
		}
		text += strings.Trim(strings.Join(append(parts, w.footer), "\n"), "\n") + "\n"
	}
	encoded, err := writingEncodings[w.encoding].NewEncoder().String(strings.ReplaceAll(text, "\n", cmp.Or(w.lineEnd, "\n")))
	if err != nil {
		t.Fatal(err)
	}
	return writeRows(t, "orders.csv", []byte(encoded)), text
}
