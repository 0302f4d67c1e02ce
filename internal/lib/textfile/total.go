package textfile

import (
	"slices"
	"strings"
	"unicode"
)

// TotalLabel says how much a cell looks like the label of a row that sums up others.
type TotalLabel int

// The kinds of labels.
const (
	NoTotal    TotalLabel = iota
	NamedTotal            // "Depot total", but also the product "Total Care"
	BareTotal             // "** Grand total: **", "Total (3 items)"
)

var (
	totalWords = indexWords("total totals subtotal subtotals grandtotal sum summary",
		"summe gesamt insgesamt gesamtsumme gesamtbestand gesamtmenge gesamtbetrag totalsumme endsumme zwischensumme ergebnis gesamtergebnis",
		"totaux somme totales totale totaal eindtotaal totalt summa suma yhteensä razem celkem összesen toplam итого всего",
		"合计 总计 小计 汇总 合計 總計 総計 小計 합계 총계")
	// totalAdjuncts leave a label bare.
	totalAdjuncts = indexWords("grand sub report overall of items products rows records units stock inventory quantity qty locations stores orders",
		"sales general général geral complessivo bestand menge artikel")
)

// ReadTotalLabel judges a cleaned cell.
func ReadTotalLabel(cell string) TotalLabel {
	if strings.EqualFold(cell, "sub-total") || strings.EqualFold(cell, "sous-total") {
		return BareTotal
	}
	cell, _, _ = strings.Cut(strings.TrimLeft(cell, "("), "(")
	words := make([]string, 0, 8)
	for word := range strings.FieldsFuncSeq(strings.Trim(cell, " *-=[]<>)"), func(r rune) bool { return unicode.IsSpace(r) || r == ':' || r == '：' }) {
		words = append(words, word)
	}
	hasTotal := slices.ContainsFunc(words, isTotalWord)
	isName := func(word string) bool { return !isTotalWord(word) && !isWeakTotalWord(word) && !isTotalAdjunct(word) }
	switch {
	case !hasTotal && (len(words) == 0 || !isWeakTotalWord(words[0])):
		return NoTotal
	case !slices.ContainsFunc(words, isName):
		return BareTotal
	case hasTotal:
		return NamedTotal
	}
	return NoTotal
}

// isWeakTotalWord knows the words that begin too many names to count beside one.
func isWeakTotalWord(word string) bool {
	return strings.EqualFold(word, "all") || strings.EqualFold(word, "average") || strings.EqualFold(word, "count")
}

func isTotalWord(word string) bool {
	if strings.ContainsAny(word, digits+"-_") {
		return false
	}
	_, found := lookUpFolded(totalWords, word)
	return found
}

func isTotalAdjunct(word string) bool {
	_, found := lookUpFolded(totalAdjuncts, word)
	return found
}
