package reference

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"anabranch.dev/operators/event"
)

// This file turns names and searches into terms, such that a name has all terms of a search for any of its parts.
// Only lists use it, which decide nothing, so it may depend on Unicode's tables.
//
// A word is found by each of its beginnings. Scripts without blanks are found by each character, and by each pair of neighbours.

// unspacedScripts are those in which a blank does not end each word.
var unspacedScripts = []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar}

func isUnspaced(r rune) bool {
	return r == 'ー' || r > unicode.MaxLatin1 && unicode.In(r, unspacedScripts...)
}

// foldText takes away case, accents and the width of letters.
func foldText(text string) string {
	plain := strings.Map(func(r rune) rune {
		if '\u0300' <= r && r <= '\u036f' { // the accents of Latin, Greek and Cyrillic
			return -1
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}, norm.NFKD.String(text))
	return norm.NFC.String(strings.ReplaceAll(plain, "ß", "ss"))
}

// splitRuns returns the words of a folded text, and its runs of characters without blanks.
func splitRuns(text string) (runs [][]rune) {
	isInRun := false
	for _, r := range text {
		switch last := len(runs) - 1; {
		case !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark):
			isInRun = false
		case isInRun && isUnspaced(r) == isUnspaced(runs[last][0]):
			runs[last] = append(runs[last], r)
		default:
			runs, isInRun = append(runs, []rune{r}), true
		}
	}
	return runs
}

// splitSearch returns the terms that a record needs for a search to find it.
func splitSearch(search string) (terms []string) {
	for _, run := range splitRuns(foldText(search)) {
		if !isUnspaced(run[0]) || len(run) == 1 {
			terms = append(terms, string(run))
			continue
		}
		for i := 1; i < len(run); i++ {
			terms = append(terms, string(run[i-1:i+1]))
		}
	}
	return terms
}

// listTerms returns the terms of a record's name, and of a product's variant, each once.
func listTerms(record any) []string {
	switch r := record.(type) {
	case *event.Product:
		if r.Name != "" || len(r.Variant) > 0 {
			return splitName(r.Name + " " + event.FormatVariant(r.Variant))
		}
	case *event.Location:
		return splitName(r.Name)
	case *event.Staff:
		return splitName(r.Name)
	}
	return nil
}

func splitName(name string) (terms []string) {
	for field := range strings.FieldsSeq(foldText(name)) {
		runs := splitRuns(field)
		if len(runs) > 1 && !strings.ContainsFunc(field, isUnspaced) {
			runs = append(runs, slices.Concat(runs...)) // "T-shirt" is also searched as "tshirt"
		}
		for _, run := range runs {
			for i := range run {
				if isUnspaced(run[0]) {
					terms = append(terms, string(run[i]), string(run[max(0, i-1):i+1]))
				} else {
					terms = append(terms, string(run[:i+1]))
				}
			}
		}
	}
	slices.Sort(terms)
	return slices.Compact(terms)
}
