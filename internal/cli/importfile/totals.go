package importfile

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/textfile"
)

// totalFinder recognises the rows in which reports add up others. A word is not enough, since there are products
// named Total: the row must also have the sums, or lack what other rows have.
type totalFinder struct {
	plan                *tablePlan
	notations           []notation
	keys, skus, numbers []int // columns; the keys say what a row is about
	sums                map[string]*runningSums
	values              []float64 // of the row at hand; NaN for none
}

// runningSums adds up the columns of numbers, for one key of an unpivoted table.
type runningSums struct {
	all, part []float64 // part: since the last total
	rows      int
}

func newTotalFinder(plan *tablePlan, uses []*mapping.Use, notations []notation) *totalFinder {
	f := &totalFinder{plan: plan, notations: notations, sums: map[string]*runningSums{}}
	isSKU := func(use *mapping.Use) bool { return use.Field == "sku" || use.Field == "lines.sku" }
	f.skus = listColumns(uses, isSKU)
	f.keys = listColumns(uses, func(use *mapping.Use) bool {
		isKey := isSKU(use) || slices.Contains([]string{"order", "receipt", "location", "time"}, use.Field)
		return isKey && use.Column != plan.source.width && plan.survey.columns[use.Column].filled > 0
	})
	f.numbers = listColumns(uses, func(use *mapping.Use) bool { return isNumeric(use) && use.Field != "lines.line" })
	f.values = make([]float64, len(f.numbers))
	return f
}

func (f *totalFinder) isTotal(cells []string, line int) bool {
	pivot := ""
	if s := f.plan.source; s.keys != nil {
		pivot = cells[s.width]
	}
	sums := f.sums[pivot]
	if sums == nil {
		sums = &runningSums{all: make([]float64, len(f.numbers)), part: make([]float64, len(f.numbers))}
		f.sums[pivot] = sums
	}
	for i, column := range f.numbers {
		f.values[i] = estimateNumber(cells[column], f.notations[column].mark)
	}
	if f.judgeRow(cells, line, sums) {
		clear(sums.part)
		return true
	}
	sums.rows++
	for i, value := range f.values {
		if !math.IsNaN(value) {
			sums.all[i], sums.part[i] = sums.all[i]+value, sums.part[i]+value
		}
	}
	return false
}

func estimateNumber(text string, mark byte) float64 {
	if text == "" {
		return math.NaN()
	}
	n, err := textfile.ParseNumber(text, mark)
	if err != nil {
		return math.NaN()
	}
	value, err := strconv.ParseFloat(n.Plain, 64)
	if err != nil {
		return math.NaN()
	}
	return value
}

func (f *totalFinder) judgeRow(cells []string, line int, sums *runningSums) bool {
	column, isBare := f.findLabel(cells)
	if column < 0 && (len(f.keys) == 0 || hasFilled(cells, f.keys)) {
		return false
	}
	others := slices.DeleteFunc(slices.Clone(f.keys), func(key int) bool { return key == column })
	isKey, isSKU := len(others) < len(f.keys), slices.Contains(f.skus, column)
	matches, misses, gaps := f.compareSums(sums)
	switch v := f.plan.survey; {
	case column < 0:
		return matches > 0
	case !isSKU && len(f.skus) > 0 && !hasFilled(cells, f.skus):
		return isBare || matches > 0 || !hasFilled(cells, others)
	case !isKey:
		return len(others) > 0 && !hasFilled(cells, others)
	case !isBare:
		return matches > 0 && misses == 0 && (sums.rows > 1 || len(others) > 0 && !hasFilled(cells, others))
	case len(others) == 0:
		return matches > 0 || line == v.firstLine || line == v.lastLine
	}
	return matches > 0 && misses == 0 || gaps > 0 && isSKU || !hasFilled(cells, others)
}

// compareSums counts the row's numbers that are sums of those above, those that are not, and the usual ones that it lacks.
func (f *totalFinder) compareSums(sums *runningSums) (matches, misses, gaps int) {
	const rounding = 0.011
	for i, value := range f.values {
		switch {
		case math.IsNaN(value):
			if 2*f.plan.survey.columns[f.numbers[i]].filled >= f.plan.survey.rows {
				gaps++
			}
		case value == 0: // it proves nothing
		case math.Abs(value-sums.all[i]) < rounding, math.Abs(value-sums.part[i]) < rounding:
			matches++
		default:
			misses++
		}
	}
	return matches, misses, gaps
}

// findLabel returns the key, or else the first filled cell, that has a word for a total, or -1. A bare label has nothing else.
func (f *totalFinder) findLabel(cells []string) (column int, isBare bool) {
	for _, column := range f.keys {
		if isLabel, isBare := readLabel(cells[column]); isLabel {
			return column, isBare
		}
	}
	column = slices.IndexFunc(cells, func(cell string) bool { return cell != "" })
	if isLabel, isBare := readLabel(cells[column]); isLabel {
		return column, isBare
	}
	return -1, false
}

var totalWords = makeSet("total,totals,subtotal,subtotals,sub-total,sub total,grand total,grand totals,report total,overall total,sum,summary," +
	"summe,gesamt,insgesamt,gesamtsumme,endsumme,zwischensumme,ergebnis,gesamtergebnis,total général,sous-total,totaux,somme,total general,totales," +
	"total geral,totale,totale complessivo,totaal,eindtotaal,totalt,summa,suma,i alt,yhteensä,razem,celkem,összesen,toplam,итого,всего," +
	"合计,总计,小计,汇总,合計,總計,総計,小計,합계,총계")

func makeSet(list string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.SplitSeq(list, ",") {
		set[word] = true
	}
	return set
}

// readLabel recognises "Total:", "** Grand total **", "Total (3 items)" and "Depot Total".
func readLabel(cell string) (isLabel, isBare bool) {
	text := strings.ToLower(strings.TrimSuffix(strings.Trim(cell, " :*-=[]<>"), "："))
	if totalWords[text] {
		return true, true
	}
	first, last := strings.IndexAny(text, " :"), strings.LastIndexByte(text, ' ')
	return first > 0 && (totalWords[text[:first]] || totalWords[text[last+1:]] || strings.HasPrefix(text, "grand total")), false
}
