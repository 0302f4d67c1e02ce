package main

import (
	"fmt"
	"strings"
)

func (c *comparison) formatReport() string {
	var b strings.Builder
	ev := c.evidence
	purchases := 0
	for _, e := range ev.events {
		if e.isPurchase() {
			purchases++
		}
	}
	keptApart, ambiguous := ev.countClosePairs()
	fmt.Fprintf(&b, "%d simulated people, %d events, %d personal identifiers.\n",
		len(ev.eventsOf), len(ev.events), len(ev.personal))
	fmt.Fprintf(&b, "%d of %d purchases carry a personal identifier.\n", c.current.right.whole, purchases)
	fmt.Fprintf(&b, "Identifiers with fewer than %d users connect %d pairs of people.\n", ev.crowd, keptApart.whole)
	fmt.Fprintf(&b, "The evidence keeps %d of those pairs apart, and all other pairs.\n", keptApart.part)
	fmt.Fprintf(&b, "It keeps %d people apart from everybody.\n", len(ev.eventsOf)-ambiguous)
	b.WriteString("Both levels use this build's decoder.\n\n")

	const row = "%-50s  %-24v  %-24v  %v\n"
	fmt.Fprintf(&b, row, "", fmt.Sprint("Level ", currentLevel), fmt.Sprint("Level ", baselineLevel),
		"Merge everything")
	addRow := func(name string, figure func(*score) any) {
		fmt.Fprintf(&b, row, name, figure(c.current), figure(c.baseline), figure(c.linkAll))
	}
	addRow("Precision, people kept apart", func(s *score) any { return s.precisionApart })
	addRow("Precision, whole population", func(s *score) any { return s.precision })
	addRow("Recall, whole population", func(s *score) any { return s.recall })
	addRow("Purchases in the right profile", func(s *score) any { return s.right })
	addRow("  of those before an identifier became public", func(s *score) any { return s.rightEarly })
	addRow("Purchases in a profile of the buyer alone", func(s *score) any { return s.rightUnique })
	for _, kind := range mistakeKinds {
		addRow(kind, func(s *score) any { return s.mistakes[kind] })
	}
	return b.String()
}

// formatExamples lists the events behind the current level's first mistakes of each kind.
func (c *comparison) formatExamples(most int) string {
	var b strings.Builder
	for _, kind := range mistakeKinds {
		examples := c.current.examples[kind]
		for _, m := range examples[:min(most, len(examples))] {
			fmt.Fprintf(&b, "\n%s\n", strings.TrimSpace(kind+" "+m.purchase))
			for _, person := range m.people {
				for _, e := range c.evidence.eventsOf[person] {
					if e.typ != eventView {
						fmt.Fprintf(&b, "  %s\n", e)
					}
				}
			}
		}
	}
	return b.String()
}
