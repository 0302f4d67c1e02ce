package holdout

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Standing is what merges and splits have done to an identifier's arm in one period. Nothing takes it back.
type Standing struct {
	HoldOut string `v:"hold_out"`
	Version int64  `v:"version"`
	Merged  bool   `v:"merged"`  // its customer has had two ids in the period
	Crossed bool   `v:"crossed"` // they were of different arms

	// These are set once its customer's id changes after the period.
	Former     uint64 `v:"former"` // the tag of the id at the period's end
	WasHeldOut bool   `v:"was_held_out"`
}

// Change is what one regrouping means for an identifier.
type Change struct {
	Merges []Standing `v:"merges"` // from [ListMerges]
	Former string     `v:"former"` // its customer's id until now, if that changes
}

// ListMerges returns, for each running period, the standing of a customer who takes over from some former ids.
func ListMerges(periods []event.HoldOutPeriod, id string, former []string) (list []Standing) {
	for _, p := range periods {
		if p.Ended != 0 || len(former) == 0 {
			continue
		}
		isHeldOut := policy.IsHeldOut(p.HoldOut, p.Share, id)
		crossed := slices.ContainsFunc(former, func(other string) bool { return policy.IsHeldOut(p.HoldOut, p.Share, other) != isHeldOut })
		list = append(list, Standing{HoldOut: p.HoldOut, Version: p.Version, Merged: true, Crossed: crossed})
	}
	return list
}

// ApplyChange returns the new standings of an identifier that has been active since a time. It drops those of
// periods that the policy no longer has.
func ApplyChange(before []Standing, c *Change, active state.Time, periods []event.HoldOutPeriod) (list []Standing) {
	for i := range periods {
		p := &periods[i]
		s := findStanding(before, p)
		s.addMerge(findStanding(c.Merges, p))
		tookPart := s.Merged || isActiveIn(active, p)
		if p.Ended != 0 && tookPart && c.Former != "" {
			s.settleCustomer(c.Former, p)
		}
		if s.Merged || s.Former != 0 {
			list = append(list, s)
		}
	}
	return list
}

// findStanding returns a blank standing if the list has none for the period.
func findStanding(list []Standing, p *event.HoldOutPeriod) Standing {
	for _, s := range list {
		if s.Version == p.Version && s.HoldOut == p.HoldOut {
			return s
		}
	}
	return Standing{HoldOut: p.HoldOut, Version: p.Version}
}

func (s *Standing) addMerge(other Standing) {
	s.Merged = s.Merged || other.Merged
	s.Crossed = s.Crossed || other.Crossed
}

// settleCustomer sets the customer at the period's end, unless that is known. It keeps a short tag and not the id,
// which after a split may be that of another person, whose erasure does not reach this row.
func (s *Standing) settleCustomer(id string, p *event.HoldOutPeriod) {
	if s.Former != 0 {
		return
	}
	sum := sha256.Sum256([]byte(id))
	s.Former = 1 + uint64(binary.BigEndian.Uint16(sum[:]))
	s.WasHeldOut = policy.IsHeldOut(p.HoldOut, p.Share, id)
}

func isActiveIn(since state.Time, p *event.HoldOutPeriod) bool {
	return since != 0 && !p.HasEndedBy(since)
}
