package importfile

import (
	"math"
	"slices"
	"strconv"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/textfile"
)

// totalFinder recognises the rows in which reports add up others. A word is not enough, since there are products
// named Total: the row must also have the sums, or lack what other rows have.
type totalFinder struct {
	plan                *tablePlan
	notations           []notation
	isOfTrade           bool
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
	f.isOfTrade = slices.ContainsFunc(uses, func(use *mapping.Use) bool { return use.Field == "lines.sku" })
	f.values = make([]float64, len(f.numbers))
	return f
}

// verdict is what a row is taken for.
type verdict int

const (
	ordinaryRow verdict = iota
	likelyTotal         // the user is asked
	certainTotal
)

// judgeRow takes the rows in their order.
func (f *totalFinder) judgeRow(cells []string, line int) verdict {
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
	if v := f.describeRow(cells, line, sums).judge(); v != ordinaryRow {
		clear(sums.part)
		return v
	}
	sums.rows++
	for i, value := range f.values {
		if !math.IsNaN(value) {
			sums.all[i], sums.part[i] = sums.all[i]+value, sums.part[i]+value
		}
	}
	return ordinaryRow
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

// rowSigns is what speaks for or against a total.
type rowSigns struct {
	label                  textfile.TotalLabel
	isLabelSKU, isLabelKey bool
	otherKeys, filledKeys  int // beside the label
	lacksSKU, lacksNumber  bool
	addsUp, hasSomeSum     bool
	exceedsSum             bool // its first number does
	rowsAbove              int
	isFirst, isLast        bool
	isOfTrade              bool
}

func (f *totalFinder) describeRow(cells []string, line int, sums *runningSums) rowSigns {
	column, label := f.findLabel(cells)
	matches, misses, gaps := f.compareSums(sums)
	s := rowSigns{
		label: label, isLabelSKU: slices.Contains(f.skus, column), isLabelKey: slices.Contains(f.keys, column),
		lacksSKU: len(f.skus) > 0 && !hasFilled(cells, f.skus), lacksNumber: gaps > 0,
		addsUp: matches > 0 && misses == 0, hasSomeSum: matches > 0, rowsAbove: sums.rows,
		exceedsSum: len(f.values) > 0 && f.values[0] > sums.all[0],
		isFirst:    line == f.plan.survey.firstLine, isLast: line == f.plan.survey.lastLine, isOfTrade: f.isOfTrade,
	}
	for _, key := range f.keys {
		if key == column {
			continue
		}
		s.otherKeys++
		if cells[key] != "" && (label == textfile.NoTotal || textfile.ReadTotalLabel(cells[key]) != textfile.BareTotal) {
			s.filledKeys++
		}
	}
	return s
}

func (s rowSigns) judge() verdict {
	// One row equals another too often by chance.
	hasSums, lacksKeys := s.addsUp && s.rowsAbove >= 2, s.otherKeys > 0 && s.filledKeys == 0
	switch {
	case s.label == textfile.NoTotal && s.lacksSKU && lacksKeys && hasSums: // ,,9
		return certainTotal
	case s.label == textfile.NoTotal && s.isLast && s.addsUp && s.rowsAbove >= 5 && !s.isOfTrade: // a word that we don't know
		return likelyTotal
	case s.label == textfile.NoTotal:
		return ordinaryRow
	case s.lacksSKU && (lacksKeys || s.addsUp): // Depot total,,9
		return certainTotal
	case !s.isLabelKey: // it is a brand, or somebody's name
		return ordinaryRow
	case s.label == textfile.BareTotal:
		return s.judgeBareLabel(hasSums, lacksKeys)
	case !s.isLabelSKU || s.isOfTrade && !lacksKeys: // a store named Total Fitness, or an order of Total Care
		return ordinaryRow
	case lacksKeys && s.addsUp && !s.isOfTrade: // Total depot,,9
		return certainTotal
	case hasSums, lacksKeys && !s.isOfTrade:
		return likelyTotal
	}
	return ordinaryRow
}

// judgeBareLabel is for a row whose SKU, number, location or time is nothing but a word for a total.
func (s rowSigns) judgeBareLabel(hasSums, lacksKeys bool) verdict {
	switch {
	case hasSums, lacksKeys, s.lacksSKU, s.lacksNumber && s.isOfTrade, s.addsUp && s.otherKeys == 0:
		return certainTotal
	case s.hasSomeSum, s.isFirst && !s.isLast, s.isLast && (s.otherKeys == 0 || s.exceedsSum && s.rowsAbove >= 2):
		return likelyTotal
	case !s.isLabelSKU && !s.isOfTrade: // tea,Total,9
		return likelyTotal
	}
	return ordinaryRow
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

// findLabel returns the key, or else the first filled cell, that has a word for a total, or -1.
func (f *totalFinder) findLabel(cells []string) (column int, label textfile.TotalLabel) {
	for _, column := range f.keys {
		if label := textfile.ReadTotalLabel(cells[column]); label != textfile.NoTotal {
			return column, label
		}
	}
	column = slices.IndexFunc(cells, func(cell string) bool { return cell != "" })
	if label := textfile.ReadTotalLabel(cells[column]); label != textfile.NoTotal {
		return column, label
	}
	return -1, textfile.NoTotal
}

// isTotal reports whether a row is left out as a total.
func (t *tableReader) isTotal(cells []string, at Position) bool {
	answer := t.file.assume.answer(askTotals)
	if answer == "keep" {
		return false
	}
	v := t.totals.judgeRow(cells, at.Line)
	if v == likelyTotal && answer == "" {
		t.addDoubt(at, askTotals, "the row may be a total of other rows")
	} else if v != ordinaryRow {
		t.notes.add(at, 1, "skipped as a row of totals")
	}
	return v != ordinaryRow
}
