package bench

import (
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/topology/retail"
)

// Scene is the load of [Mix] without a cluster: for measuring a part of it alone.
type Scene struct {
	Before []Record        // what is there before the load, in order
	Rules  operators.Event // published after it
	load   *mixture
}

// Record is the value of a record for an input topic.
type Record struct {
	Stream string // the topic's alias
	Value  []byte
}

// NewScene has events of the stated mix be due from a time on, so many a second.
// The benchmark of the core in bench/replay needs it.
func NewScene(w Workload, began time.Time, rate float64) (*Scene, error) {
	s := &Scene{Rules: rules(began), load: newMixture(w, schedule{began: began, rate: rate})}
	around, err := s.load.surroundings()
	if err != nil {
		return nil, err
	}
	for _, e := range append(s.load.reference(), around...) {
		s.Before = append(s.Before, Record{retail.TopicReference, e.value})
	}
	for _, e := range s.load.counts() {
		s.Before = append(s.Before, Record{retail.TopicStock, e.value})
	}
	return s, nil
}

// Event makes the n-th event of the load, and says when it is due.
func (s *Scene) Event(n int) (Record, time.Time) {
	stream, value := s.load.event(n)
	return Record{stream, value}, s.load.due(n)
}
