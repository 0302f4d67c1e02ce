package response

import (
	"encoding/binary"
	"slices"

	"anabranch.dev/state"
)

// MaxFeatures bounds the size of a rule's sums, which grows with its square.
//
// Limit (customers): Feature values, such as a tier or a category, that the response model of one action rule
// distinguishes.
// Beyond (forgets response_features): A new value replaces the rarest one. A value that the model does not have changes
// no prediction.
const MaxFeatures = 80

// Sums are all that the regression needs to know about a rule's offers. Each offer counts with a weight that starts at
// [state.One] and fades; see forget.go.
type Sums struct {
	Rule      string        `v:"rule"`
	Action    string        `v:"action"`
	Offers    state.Decimal `v:"offers"`
	Responses state.Decimal `v:"responses"`
	Slots     []Slot        `v:"slots"`
	// Pairs counts the offers that had the features of both slot i and slot j, for j ≤ i. Each count is 8 little-endian
	// bytes, at position i(i+1)/2 + j. So a new slot only appends.
	Pairs  []byte `v:"pairs"`
	Memory Memory `v:"memory"`

	IsChanged bool `v:"is_changed"` // since the last broadcast, so the timer of the next one is set
}

// Slot has the sums of one feature.
type Slot struct {
	Feature   Feature       `v:"feature"`
	Responses state.Decimal `v:"responses"`
	// Inherited is the rank of the feature that this one has replaced. Without it, each new feature would be the next to
	// go. This is the Space-Saving algorithm of Metwally, Agrawal and El Abbadi (2005).
	Inherited state.Decimal `v:"inherited"`
	Change    state.Decimal `v:"change"` // its effect in the last fit, from which the next fit starts
}

const pairBytes = 8

func locatePair(i, j int) int {
	i, j = max(i, j), min(i, j)
	return (i*(i+1)/2 + j) * pairBytes
}

// countPair returns the offers with the features of two slots. With i = j, those are all offers with that feature.
func (s *Sums) countPair(i, j int) state.Decimal {
	return state.Decimal(binary.LittleEndian.Uint64(s.Pairs[locatePair(i, j):]))
}

func (s *Sums) setPair(i, j int, offers state.Decimal) {
	binary.LittleEndian.PutUint64(s.Pairs[locatePair(i, j):], uint64(offers))
}

// cloneSums returns sums that may be changed, since a stored row must not be.
func (s *Sums) cloneSums() *Sums {
	next := *s
	next.Slots, next.Pairs = slices.Clone(s.Slots), slices.Clone(s.Pairs)
	return &next
}

// addObservation counts an offer, or corrects its count. It returns how many features it has replaced.
//
// A correction may concern a feature that has been replaced since. It can then take back more than its slot has counted,
// so every sum is kept within its bounds.
func (s *Sums) addObservation(e *Observation) (replaced int) {
	weight := s.Memory.findWeight(e.Counted)
	offers, responses := weight*state.Decimal(e.Offers), weight*state.Decimal(e.Responses)
	s.Offers = max(0, s.Offers+offers)
	s.Responses = clampValue(s.Responses+responses, 0, s.Offers)
	s.Memory.addEvidence(e)

	slots := make([]int, 0, len(e.Features))
	var unknown []Feature
	for _, f := range e.Features {
		i := slices.IndexFunc(s.Slots, func(x Slot) bool { return x.Feature == f })
		if i >= 0 {
			slots = append(slots, i)
		} else if e.Offers > 0 {
			unknown = append(unknown, f)
		}
	}
	for _, f := range unknown {
		if len(s.Slots) < MaxFeatures {
			slots = append(slots, s.appendSlot(f))
		} else {
			slots = append(slots, s.replaceRarest(f, slots))
			replaced++
		}
	}
	for n, i := range slots {
		for _, j := range slots[:n+1] {
			s.setPair(i, j, max(0, s.countPair(i, j)+offers))
		}
		s.Slots[i].Responses = clampValue(s.Slots[i].Responses+responses, 0, s.countPair(i, i))
	}
	return replaced
}

func (s *Sums) appendSlot(f Feature) (slot int) {
	s.Slots = append(s.Slots, Slot{Feature: f})
	s.Pairs = append(s.Pairs, make([]byte, len(s.Slots)*pairBytes)...)
	return len(s.Slots) - 1
}

// replaceRarest gives a feature the slot of the rarest one that is not in use. An offer has far fewer features than
// there are slots.
func (s *Sums) replaceRarest(f Feature, inUse []int) (slot int) {
	slot = -1
	var lowest state.Decimal
	for i := range s.Slots {
		rank := s.countPair(i, i) + s.Slots[i].Inherited
		if (slot < 0 || rank < lowest) && !slices.Contains(inUse, i) {
			slot, lowest = i, rank
		}
	}
	s.Slots[slot] = Slot{Feature: f, Inherited: lowest}
	for j := range s.Slots {
		s.setPair(slot, j, 0)
	}
	return slot
}

// scaleSums multiplies the weight of all counted offers by a factor.
func (s *Sums) scaleSums(factor state.Decimal) {
	s.Offers, s.Responses = scaleCount(s.Offers, factor), scaleCount(s.Responses, factor)
	for i := range s.Slots {
		slot := &s.Slots[i]
		slot.Responses, slot.Inherited = scaleCount(slot.Responses, factor), scaleCount(slot.Inherited, factor)
		for j := range i + 1 {
			s.setPair(i, j, scaleCount(s.countPair(i, j), factor))
		}
	}
}
