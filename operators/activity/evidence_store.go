package activity

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

// evidenceStore hides how a person's evidence is stored. A few locations share the main row, which
// each change of the timer stores anyway. The others have a row each.
//
// Invariant: a location is in at most one of the two tables.
type evidenceStore struct {
	few  operators.Table[FewEvidence] `name:"few_evidence" rows:"1" opts:"inline" erase:"identifier"`
	many operators.Table[Evidence]    `name:"evidence" rows:"maxPlaces" erase:"identifier"` // by location
}

// Evidence is a person's activity at a location, other than pings.
type Evidence struct {
	Spans []Span `v:"spans"`
}

// FewEvidence is the evidence at a few locations, in their order.
type FewEvidence struct {
	Places []PlaceEvidence `v:"places"`
}

// PlaceEvidence is [Evidence] with its location.
type PlaceEvidence struct {
	Place string `v:"place"`
	Spans []Span `v:"spans"`
}

// MostBytes implements [operators.Sized].
func (e *FewEvidence) MostBytes() int {
	const headBytes, spanBytes = 16, 48 // without their texts
	n := 2 * headBytes
	for i := range e.Places {
		n += headBytes + len(e.Places[i].Place)
		for j := range e.Places[i].Spans {
			n += spanBytes + len(e.Places[i].Spans[j].Kind)
		}
	}
	return n
}

const (
	maxFewPlaces = 8
	maxFewSpans  = 4 // of each
)

func findPlace(list []PlaceEvidence, place string) (at int, found bool) {
	return slices.BinarySearchFunc(list, place, func(e PlaceEvidence, place string) int { return strings.Compare(e.Place, place) })
}

func (s *evidenceStore) findSpans(c operators.Context, place string) []Span {
	few, _ := s.few.Get(c, "")
	if at, found := findPlace(few.Places, place); found {
		return few.Places[at].Spans
	}
	row, _ := s.many.Get(c, place)
	return row.Spans
}

// listPlaces returns all evidence in the order of its locations. It must not be changed.
func (s *evidenceStore) listPlaces(c operators.Context) []PlaceEvidence {
	few, _ := s.few.Get(c, "")
	list := few.Places
	for _, place := range s.many.Keys(c, "") {
		at, _ := findPlace(list, place)
		list = slices.Insert(slices.Clip(list), at, PlaceEvidence{place, s.many.Stored(c, place).Spans})
	}
	return list
}

// storeSpans replaces the evidence at a location. Without spans it is deleted.
func (s *evidenceStore) storeSpans(c operators.Context, place string, spans []Span) {
	few, _ := s.few.Get(c, "")
	at, found := findPlace(few.Places, place)
	list, rest := append(make([]PlaceEvidence, 0, len(few.Places)+1), few.Places[:at]...), few.Places[at:]
	if found {
		rest = rest[1:]
	}
	switch {
	case len(spans) == 0:
		s.many.Delete(c, place)
	case c.Level() >= feature.FewEvidence && len(list)+len(rest) < maxFewPlaces && len(spans) <= maxFewSpans:
		s.many.Delete(c, place)
		list, found = append(list, PlaceEvidence{place, spans}), true
	default:
		s.many.Set(c, place, Evidence{Spans: spans})
	}
	if list = append(list, rest...); len(list) == 0 {
		s.few.Delete(c, "")
	} else if found {
		s.few.Set(c, "", FewEvidence{Places: list})
	}
}
