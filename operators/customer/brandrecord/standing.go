package brandrecord

import (
	"cmp"

	"github.com/zeebo/xxh3"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/state"
)

// Standing is a customer's last valuation by one brand, as the brand's counts hold it. It is replaced, never changed.
type Standing struct {
	Brand    string        `v:"brand"`
	Engaged  bool          `v:"engaged"` // otherwise they have no value, and are not counted
	Index    state.Decimal `v:"index"`
	Currency string        `v:"currency"`
	Tier     string        `v:"tier"`
	Stage    string        `v:"stage"`
	Strategy string        `v:"strategy"`

	Valued state.Time `v:"valued"` // from when on the value counts
	Moved  state.Time `v:"moved"`  // when the move to the stage counts
	Next   state.Time `v:"next"`   // the next step of its decay, or 0
	Basis  uint64     `v:"basis"`  // see [hashRecords]

	// The days, since 1970, on which its last change was counted. The time zone may be another by now.
	ValuedDay int64 `v:"valued_day"`
	MovedDay  int64 `v:"moved_day"`

	// Of a customer's first standing: a hash of the event that has caused it, and the log time. See [review.isProvisional].
	Cause   uint64     `v:"cause"`
	Created state.Time `v:"created"`
}

// hashRecords changes whenever a record is added to, comes or goes.
func hashRecords(records []*Record) (sum uint64) {
	for _, x := range records {
		sum += xxh3.HashStringSeed(x.ID, uint64(x.Changes))
	}
	return sum
}

func hashCause(c operators.Context) uint64 {
	cause := c.Cause()
	return xxh3.HashStringSeed(operators.RowKey(cause.Source, cause.ID), uint64(cause.Time))
}

// isProvisional reports whether the event at hand has brought a customer whom it may yet link to another.
//
// One event can bring a new identifier's first fact and its link. The fact arrives first, unless another brand's event has
// made that link already. So that both count the same, the fact's customer is taken back when the link arrives.
func (v *review) isProvisional(s *Standing) bool {
	return s.Created != 0 && v.c.LogTime()-s.Created < state.Minute && s.Cause == hashCause(v.c)
}

// mergeStandings returns the one that a merged customer goes on from, and takes the other out of the counts. Either may be nil.
func (v *review) mergeStandings(kept, other *Standing) *Standing {
	if kept == nil || other == nil {
		return cmp.Or(kept, other)
	}
	if v.isProvisional(kept) && !v.isProvisional(other) {
		kept, other = other, kept
	}
	if v.isProvisional(other) {
		v.takeBack(other)
		v.factTime = cmp.Or(v.factTime, other.Moved)
	} else {
		v.countLeaving(other)
	}
	return kept
}

// revalue returns a customer's standing, which is before unless that is out of date, and counts the difference.
func (v *review) revalue(before *Standing, records []*Record) *Standing {
	now, basis := v.c.LogTime(), hashRecords(records)
	hasSameFacts := before != nil && before.Basis == basis
	if hasSameFacts && (before.Next == 0 || now < before.Next) {
		return before
	}
	if before != nil && v.isProvisional(before) {
		v.takeBack(before)
		v.factTime, before = cmp.Or(v.factTime, before.Moved), nil
	}
	old := cmp.Or(before, &Standing{})
	s := v.valueRecords(records, old.Tier)
	s.Basis = basis
	if before == nil && v.factTime != 0 {
		s.Cause, s.Created = hashCause(v.c), now
	}
	// A late fact changes a value from its last valuation on. A merge or a split changes it now.
	s.Valued = min(max(s.Valued, old.Valued), now)
	switch {
	case hasSameFacts:
	case v.factTime == 0:
		s.Valued = now
	case s.Index != old.Index: // a share of a discount moves when its fact happens, which the records do not show
		s.Valued = min(max(s.Valued, v.factTime), now)
	}
	s.Moved = min(cmp.Or(v.factTime, s.Valued), now)
	v.countChange(old, s)
	return s
}

// valueRecords values a customer who had a tier.
func (v *review) valueRecords(records []*Record, tier string) *Standing {
	v.fold.Reset()
	for _, x := range records {
		if x.History.Partial != "" {
			v.fold.AddPartial(v.workspace.ReadPartial(x.ID, &x.History))
		}
	}
	s, rules := &Standing{Brand: records[0].Brand}, v.Home.ValueRules()
	if fold := v.fold.Finish(rules); len(fold.Brands) > 0 {
		value, at, next := profile.ValueAtLastStep(fold, tier, v.c.LogTime(), rules)
		s.Engaged, s.Index, s.Currency, s.Valued, s.Next = true, value.Index, value.Currency, at, next
		s.Tier, s.Stage, s.Strategy = value.Tier, value.Stage, value.Strategy
	}
	return s
}

// listWorth returns what a standing adds to its brand's worth, times a sign.
func (s *Standing) listWorth(sign int64) []customerstats.Worth {
	if !s.Engaged {
		return nil
	}
	return []customerstats.Worth{{Currency: s.Currency, Customers: sign, Amount: s.Index.Times(sign)}}
}

// countChange counts the difference between two standings, and notes in the new one on which days.
func (k *Keeper) countChange(before, now *Standing) {
	now.ValuedDay, now.MovedDay = before.ValuedDay, before.MovedDay
	if before.Engaged == now.Engaged && before.Index == now.Index && before.Currency == now.Currency && before.Stage == now.Stage {
		return
	}
	c := k.Home.Context()
	if before.Stage != now.Stage {
		now.MovedDay = k.calendar.DayInDefaultZone(c, k.Policies, now.Moved)
	}
	// In a zone further west it may still be the day before. The old value must not leave the sum before it has entered it.
	now.ValuedDay = max(before.ValuedDay, k.calendar.DayInDefaultZone(c, k.Policies, now.Valued))
	k.Valued.Emit(c, customerstats.BrandKey(now.Brand), &customerstats.BrandValued{
		From: before.Stage, To: now.Stage, Moves: 1, MovedDay: now.MovedDay,
		Changes: append(before.listWorth(-1), now.listWorth(1)...), ValuedDay: now.ValuedDay,
	})
}

// countLeaving takes a customer out of the counts from now on.
func (k *Keeper) countLeaving(s *Standing) {
	now := k.Home.Context().LogTime()
	k.countChange(s, &Standing{Brand: s.Brand, Valued: now, Moved: now})
}

// takeBack undoes the counting of a customer's first standing, on the days on which it was counted.
func (k *Keeper) takeBack(s *Standing) {
	if s.Engaged {
		k.Valued.Emit(k.Home.Context(), customerstats.BrandKey(s.Brand), &customerstats.BrandValued{
			To: s.Stage, Moves: -1, MovedDay: s.MovedDay, Changes: s.listWorth(-1), ValuedDay: s.ValuedDay,
		})
	}
}
