package main

import (
	"fmt"
	"time"
)

// countScore rates promised stock after the fifth count. Its fractions count SKUs whose figure is exact.
type countScore struct {
	exact            fraction
	robbed           fraction
	tooHigh, tooLow  fraction // by the opening stock figure
	over, under      int      // units promised that are not there, and units not promised
	misplaced        int      // alerts after the days of learning; all are false
	incomplete, lost failedCountScore
	mistakes         []storeMistake
}

// failedCountScore rates a count that skipped some SKUs.
type failedCountScore struct {
	writtenOff    int // units of the skipped SKUs that are there, and were promised only before the count
	discrepancies int // alerts
}

func scoreCounts(h *storeHistory, o *observations) *countScore {
	s := &countScore{}
	for sku, units := range h.counts[fifthCountDay].units {
		promised := o.stock[fifthCountDay].after[sku]
		isExact := promised == units
		s.exact.addCase(isExact)
		if h.isRobbed[sku] {
			s.robbed.addCase(isExact)
		}
		if h.book[sku] > 0 {
			s.tooHigh.addCase(isExact)
		} else if h.book[sku] < 0 {
			s.tooLow.addCase(isExact)
		}
		if promised > units {
			s.over += promised - units
			s.addMistake("Too much promised", h, o, sku, fifthCountDay)
		} else if promised < units {
			s.under += units - promised
			s.addMistake("Too little promised", h, o, sku, fifthCountDay)
		}
	}
	for _, a := range o.stockAlerts {
		if a.kind == "misplaced" && a.at >= dayStart(learningDays) {
			s.misplaced++
		}
	}
	if h.days > lostUploadDay {
		s.incomplete = s.scoreFailedCount(h, o, incompleteDay)
		s.lost = s.scoreFailedCount(h, o, lostUploadDay)
	}
	return s
}

func (s *countScore) scoreFailedCount(h *storeHistory, o *observations, d int) (f failedCountScore) {
	truth, stock := h.counts[d], o.stock[d]
	for sku, units := range truth.units {
		if lost := min(units, stock.before[sku]) - stock.after[sku]; truth.isSkipped[sku] && lost > 0 {
			f.writtenOff += lost
			s.addMistake("Written off without being counted", h, o, sku, d)
		}
	}
	for _, a := range o.stockAlerts {
		if a.kind == "discrepancy" && a.at >= dayStart(d)+countedAt && a.at < dayStart(d+1)+deliveredAt {
			f.discrepancies++
		}
	}
	return f
}

func (s *countScore) addMistake(kind string, h *storeHistory, o *observations, sku, d int) {
	s.mistakes = append(s.mistakes, storeMistake{kind, func() []string { return explainStock(h, o, sku, d) }})
}

// explainStock lists an SKU's history up to a day's count, without its stray reads.
func explainStock(h *storeHistory, o *observations, sku, lastDay int) []string {
	until := dayStart(lastDay) + checkedAt
	var lines []string
	addLine := func(at time.Duration, text string) {
		if at <= until {
			lines = append(lines, formatMoment(at)+"  "+text)
		}
	}
	for _, fact := range h.journal {
		if fact.tag.sku == sku && fact.kind != strayRead && fact.at <= until {
			lines = append(lines, fact.String())
		}
	}
	for _, a := range o.stockAlerts {
		if a.sku == skuName(sku) {
			addLine(a.at, "ALERT "+a.kind)
		}
	}
	for d, truth := range h.counts {
		text := fmt.Sprintf("%d in the store; promised %d before the count and %d after it",
			truth.units[sku], o.stock[d].before[sku], o.stock[d].after[sku])
		if truth.isSkipped[sku] {
			text += ", which skipped the SKU"
		}
		addLine(dayStart(d)+checkedAt, text)
	}
	sortByMoment(lines)
	return append([]string{fmt.Sprintf("%s, opening figure off by %d", skuName(sku), h.book[sku])}, lines...)
}
