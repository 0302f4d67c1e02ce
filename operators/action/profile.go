package action

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// StoredProfile is the profile that reminders are evaluated with. Every fact replaces it and few
// read it, so its lists are ranked only when it is read or encoded.
type StoredProfile struct {
	profile   event.CustomerProfile
	ranker    event.Ranker // nil if the profile is complete
	mostBytes int
}

func (s *StoredProfile) complete() event.CustomerProfile {
	p := s.profile
	if s.ranker != nil {
		s.ranker.Rank(&p)
	}
	return p
}

// Visit implements [state.Visitable]: it lists the fields of the complete profile.
func (s *StoredProfile) Visit(v state.Visitor) {
	if s.ranker != nil {
		new(s.complete()).Visit(v)
	} else {
		s.profile.Visit(v)
	}
}

// MostBytes implements [operators.Sized].
func (s *StoredProfile) MostBytes() int {
	if s.ranker != nil {
		return s.mostBytes
	}
	return new(state.SizeBound).Measure(math.MaxUint8, &s.profile)
}

// storeProfile keeps a trigger's profile for reminders. One of a former id never replaces another.
func (o *Operator) storeProfile(c operators.Context, e *event.ActionTriggered) {
	if !isProfileOf(&e.Portrait, c.Key()) && o.profiles.Count(c) > 0 {
		return
	}
	row := &StoredProfile{profile: e.Portrait, ranker: e.Ranker}
	if e.Ranker != nil {
		row.mostBytes = e.Ranker.MostBytes() + operators.Scratch[txn](c).sizer.Measure(c.Level(), &row.profile)
	}
	if row.mostBytes > maxProfileBytes { // only the lists themselves tell whether they fit
		*row = StoredProfile{profile: row.complete()}
	}
	if fitsInRow(&row.profile, nil) {
		o.profiles.Put(c, "", row)
	}
}
