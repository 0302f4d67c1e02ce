package orderrow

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

// SuspendQuote returns nil unless the order searches.
func (w *Rows) SuspendQuote() *QuoteState {
	if w.Search == nil {
		return nil
	}
	s := &QuoteState{Head: *w.Head, Lines: w.CopyLines(), Search: *w.Search}
	for _, d := range w.ListDemands(nil, "") {
		s.Demands = append(s.Demands, *d)
	}
	for _, r := range w.ListResources(nil, "") {
		s.Resources = append(s.Resources, *r)
	}
	return s
}

// ResumeQuote stores a suspended order in a new dry run.
func (w *Rows) ResumeQuote(s *QuoteState) {
	*w.Head, w.searchMemory = s.Head, s.Search
	w.Search = &w.searchMemory
	w.lines.items, w.demands.items, w.resources.items = slices.Clone(s.Lines), slices.Clone(s.Demands), slices.Clone(s.Resources)
	w.Store()
}
