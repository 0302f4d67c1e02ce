package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// storeTable prints figures of one store at both levels.
type storeTable struct {
	out    *strings.Builder
	result *storeResult
}

const storeRow = "%-56s  %-22v  %v\n"

func beginTable(out *strings.Builder, part string, r *storeResult) storeTable {
	title := fmt.Sprintf("%s: %s", r.history.name, part)
	fmt.Fprintf(out, "\n"+storeRow, title, fmt.Sprint("Level ", currentLevel), fmt.Sprint("Level ", baselineLevel))
	return storeTable{out, r}
}

func (t storeTable) addRow(name string, figure func(*storeScore) any) {
	fmt.Fprintf(t.out, storeRow, "  "+name, figure(t.result.current), figure(t.result.baseline))
}

func (c *storeComparison) formatReport() string {
	var b strings.Builder
	fmt.Fprintf(&b, "Simulated stores, scored after %d days of learning. ", learningDays)
	b.WriteString("Delays are the median and the 95th percentile.\nBoth levels use this build's decoder.\n")
	for _, r := range c.listResults() {
		if r.current.exits != nil && c.hasPart(partExits) {
			beginTable(&b, partExits, r).addExits()
		}
		if r.current.visits != nil {
			beginTable(&b, partVisits, r).addVisits()
		}
		if r.history.hasLosses && c.hasPart(partCounts) {
			beginTable(&b, partCounts, r).addCounts()
		}
		storeTable{&b, r}.addRejections()
	}
	return b.String()
}

func (t storeTable) addExits() {
	t.addRow("Alerted tags that are true", func(s *storeScore) any { return s.exits.precision })
	t.addRow("Door-read thefts alerted in time", func(s *storeScore) any { return s.exits.recall })
	t.addRow("Delay of a true alert", func(s *storeScore) any { return s.exits.latency })
	t.addRow("Alerted tags withdrawn", func(s *storeScore) any { return s.exits.withdrawn })
	for _, kind := range doorKinds {
		if t.result.current.exits.falseAlerts[kind]+t.result.baseline.exits.falseAlerts[kind] > 0 {
			t.addRow("False alerts: "+kind, func(s *storeScore) any { return s.exits.falseAlerts[kind] })
		}
	}
}

func (t storeTable) addCounts() {
	t.addRow("SKUs exact after the fifth count", func(s *storeScore) any { return s.counts.exact })
	t.addRow("  of those with a loss", func(s *storeScore) any { return s.counts.robbed })
	if t.result.history.hasWrongBook {
		t.addRow("  of those whose book was too high", func(s *storeScore) any { return s.counts.tooHigh })
		t.addRow("  of those whose book was too low", func(s *storeScore) any { return s.counts.tooLow })
	}
	t.addRow("Units promised but absent", func(s *storeScore) any { return s.counts.over })
	t.addRow("Units present but not promised", func(s *storeScore) any { return s.counts.under })
	t.addRow("False alerts of misplaced goods", func(s *storeScore) any { return s.counts.misplaced })
	if t.result.history.days > lostUploadDay {
		t.addFailedCount("Incomplete count", func(s *storeScore) failedCountScore { return s.counts.incomplete })
		t.addFailedCount("Lost upload", func(s *storeScore) failedCountScore { return s.counts.lost })
	}
}

func (t storeTable) addFailedCount(name string, count func(*storeScore) failedCountScore) {
	t.addRow(name+": skipped units written off", func(s *storeScore) any { return count(s).writtenOff })
	t.addRow(name+": discrepancy alerts", func(s *storeScore) any { return count(s).discrepancies })
}

func (t storeTable) addVisits() {
	addFigure := func(name string, figure func(*visitFigures) any) {
		t.addRow(name, func(s *storeScore) any { return figure(&s.visits.all) })
		for _, kind := range phoneKinds {
			t.addRow("  "+kind, func(s *storeScore) any { return figure(s.visits.byKind[kind]) })
		}
	}
	t.addRow("Visits counted once", func(s *storeScore) any { return s.visits.all.once })
	addFigure("Visits counted once and ended in time", func(f *visitFigures) any { return f.right })
	addFigure("Delay of the arrival", func(f *visitFigures) any { return f.arrival })
	t.addRow("Delay of the end", func(s *storeScore) any { return s.visits.all.end })
	addFigure("Passers-by counted", func(f *visitFigures) any { return f.passersCounted })
	t.addRow("Passers-by announced as arrivals", func(s *storeScore) any { return s.visits.all.passersAnnounced })
}

func (t storeTable) addRejections() {
	byName := map[string]rejection{}
	for _, s := range []*storeScore{t.result.current, t.result.baseline} {
		for r := range s.rejections {
			byName[fmt.Sprintf("Rejected: %s %s", r.typ, r.code)] = r
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		t.addRow(name, func(s *storeScore) any { return s.rejections[byName[name]] })
	}
}

// formatExamples gives the truth behind the current level's first mistakes of each kind, in each store.
func (c *storeComparison) formatExamples(most int) string {
	var b strings.Builder
	for _, r := range c.listResults() {
		shown := map[string]int{}
		for _, m := range r.listMistakes() {
			if shown[m.kind] < most {
				shown[m.kind]++
				fmt.Fprintf(&b, "\n%s. %s\n  %s\n", r.history.name, m.kind, strings.Join(m.explain(), "\n  "))
			}
		}
	}
	return b.String()
}

func (r *storeResult) listMistakes() (mistakes []storeMistake) {
	if r.current.exits != nil {
		mistakes = append(mistakes, r.current.exits.mistakes...)
	}
	if r.history.hasLosses {
		mistakes = append(mistakes, r.current.counts.mistakes...)
	}
	if r.current.visits != nil {
		mistakes = append(mistakes, r.current.visits.mistakes...)
	}
	return mistakes
}
