package order

import "slices"

// QuoteState is a quoted order in the middle of a search. The asker brings it back with the answers to its questions. Otherwise
// each turn would have to repeat all earlier steps, while the orders of its group wait.
type QuoteState struct {
	Head      Head       `v:"head"`
	Lines     []Line     `v:"lines"`
	Demands   []Demand   `v:"demands"`
	Resources []Resource `v:"resources"`
	Search    Search     `v:"search"`
}

// suspendQuote returns nil unless the order searches.
func (w *orderRows) suspendQuote() *QuoteState {
	if w.search == nil {
		return nil
	}
	s := &QuoteState{Head: w.head, Lines: w.copyLines(), Search: *w.search}
	for _, d := range w.listDemands(nil, "") {
		s.Demands = append(s.Demands, *d)
	}
	for _, r := range w.listResources(nil, "") {
		s.Resources = append(s.Resources, *r)
	}
	return s
}

// resumeQuote stores a suspended order in a new dry run.
func (w *orderRows) resumeQuote(s *QuoteState) {
	w.head, w.searchMemory = s.Head, s.Search
	w.search = &w.searchMemory
	w.lines.items, w.demands.items, w.resources.items = slices.Clone(s.Lines), slices.Clone(s.Demands), slices.Clone(s.Resources)
	w.storeOrder()
}
