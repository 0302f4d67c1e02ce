package policy

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// This file serves those who write a condition: it checks and tries one that no policy has yet.

// Use says where a condition stands, and so which variables it may read.
type Use string

// The uses.
const (
	UseSegment Use = "segment" // a segment's when
	UseRule    Use = "rule"    // an action rule's when
	UseItem    Use = "item"    // an action rule's suits
)

// ListVariables returns what a condition may read. The list must not be modified.
func (u Use) ListVariables() []Variable {
	switch u {
	case UseSegment:
		return segmentVariables
	case UseRule:
		return actionVariables[:ItemSKU]
	}
	return actionVariables
}

// Trial is one condition that is tried on customers. It is for one goroutine.
type Trial struct {
	use        Use
	expression *Expression
	facts      *Facts
}

// NewTrial compiles a condition. If a policy would be refused for it at a level, it returns only the fault.
func NewTrial(use Use, text string, level uint8) (_ *Trial, fault string, err error) {
	v, err := NewVocabulary(use.ListVariables())
	if err != nil {
		return nil, "", err
	}
	k := &checker{level: level, detail: true}
	e := k.checkCondition("when", text, v, v.Compile)
	if e == nil {
		return nil, strings.TrimPrefix(k.faults[0], "when: "), nil
	}
	return &Trial{use: use, expression: e, facts: v.NewFacts()}, "", nil
}

// ListUnknowns returns the variables that the condition reads, and that have a value only once a trigger comes.
// customer.in_store is among them, since the trigger is often what brings the customer in.
func (t *Trial) ListUnknowns() (names []string) {
	if t.use == UseSegment {
		return nil
	}
	for i, v := range t.use.ListVariables() {
		isOfTheMoment := i < CustomerTier || i >= ItemSKU || i == CustomerInStore
		if isOfTheMoment && t.expression.UsesVariable(i) {
			names = append(names, v.Name)
		}
	}
	return names
}

// Holds evaluates a condition that has no unknowns, without regard to consent. One that fails does not hold.
// The profile must be as for [Segmenter.ListSegments].
func (t *Trial) Holds(r operators.Reader, p *event.CustomerProfile, level uint8) bool {
	if hasOnlyLinks(p) {
		return false
	}
	t.facts.SetLevel(level)
	if t.use == UseSegment {
		setSegmentFacts(t.facts, p, r.LogTime())
	} else {
		SetCustomerFacts(t.facts, p)
	}
	holds, _ := t.expression.Holds(t.facts)
	return holds
}
