package policy

import (
	"cmp"
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameSegments names the policy that defines segments of customers.
const NameSegments = "segments"

// Limit (policies): Declared segments.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxSegments = 32

var builtInSegments = Default(NameSegments)

// Segments returns the segments policy in force. It must not be modified.
func Segments(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameSegments), builtInSegments)
}

// Segmenter says which segments a profile is in. It is for one goroutine at a time and shares nothing
// with other segmenters. Making one compiles the conditions, so keep it for many profiles.
type Segmenter struct {
	declared   []event.Segment
	conditions []*Expression
	facts      *Facts
}

// NewSegmenter compiles a policy. It fails only for one that [Check] refuses.
func NewSegmenter(p *event.SegmentsPolicy) (*Segmenter, error) {
	s := &Segmenter{declared: p.Declared}
	if len(p.Declared) == 0 {
		return s, nil
	}
	v, err := newSegmentVocabulary()
	if err != nil {
		return nil, err
	}
	s.facts = v.NewFacts()
	for _, d := range p.Declared {
		e, fault := v.Compile(d.When)
		if fault != nil {
			return nil, fmt.Errorf("segment %s: %w", d.Segment, fault)
		}
		s.conditions = append(s.conditions, e)
		s.facts.used |= e.uses
	}
	return s, nil
}

// ListSegments returns the names of a customer's segments, in the policy's order. The profile must be
// complete and valued as of the reader's log time: with its ranked lists, consents and traits.
func (s *Segmenter) ListSegments(r operators.Reader, p *event.CustomerProfile, level uint8) (names []string) {
	if len(s.declared) == 0 || hasOnlyLinks(p) {
		return nil
	}
	s.facts.SetLevel(level)
	s.facts.SetReader(r)
	setSegmentFacts(s.facts, p, r.LogTime())
	for i := range s.declared {
		// A condition that fails does not hold.
		if holds, _ := s.conditions[i].Holds(s.facts); holds && event.ConsentsAt(level, p.Consents).AllowsSegment(&s.declared[i]) {
			names = append(names, s.declared[i].Segment)
		}
	}
	return names
}

// hasOnlyLinks reports whether a profile is nobody's, since mere links make no customer.
func hasOnlyLinks(p *event.CustomerProfile) bool {
	return p.Last == 0 && len(p.Consents)+len(p.Traits) == 0
}

// ListMetered returns the segments whose conditions can fail with [CodeTooManySteps].
func (s *Segmenter) ListMetered() (names []string) {
	for i, e := range s.conditions {
		if e.meter != nil {
			names = append(names, s.declared[i].Segment)
		}
	}
	return names
}

func (k *checker) checkSegments(p *event.SegmentsPolicy) {
	if p.ReviewEvery < state.Minute || p.ReviewEvery > 7*state.Day {
		k.faultf("review_every_us: %d is not between 1 min and 7 d", int64(p.ReviewEvery))
	}
	if n := len(p.Declared); n > maxSegments {
		k.faultf("declared: %d segments, but at most %d are allowed", n, maxSegments)
		return
	}
	v, err := newSegmentVocabulary()
	if err != nil {
		k.faultf("declared: %v", err)
		return
	}
	var names []string
	for i, d := range p.Declared {
		field := fmt.Sprintf("declared[%d]", i)
		names = k.checkTraitWord(field+".segment", d.Segment, names)
		if d.When == "" {
			k.faultf("%s.when: is missing", field)
		} else {
			k.checkCondition(field+".when", d.When, v, v.Compile)
		}
		switch {
		case d.Purpose != "":
			k.checkOneOf(field+".purpose", []string{d.Purpose}, event.ConsentPurposes)
		case d.Live:
			k.faultf("%s.purpose: is missing; a live segment needs consent for one of %v", field, event.ConsentPurposes)
		case d.Medium+d.Brand != "":
			k.faultf("%s.purpose: is missing; medium and brand restrict a consent, so they require its purpose", field)
		}
		if len(d.Medium) > maxRuleName || len(d.Brand) > maxRuleName {
			k.faultf("%s: medium or brand is longer than %d bytes", field, maxRuleName)
		}
	}
}
