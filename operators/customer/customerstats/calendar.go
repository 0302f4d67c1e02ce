package customerstats

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Calendar finds the day on which a location counts an order or a visit. Keep it in [operators.Scratch].
type Calendar struct {
	policies operators.BroadcastVersion // of local
	local    bool
	zones    reference.TimeZones
}

// FindDay returns a time whose day in UTC is that day: t itself, unless the allocation policy asks for local days.
func (d *Calendar) FindDay(c operators.Context, policies operators.Broadcast[event.Policy], locations operators.Broadcast[event.Location],
	location string, t state.Time) state.Time {
	changed := d.policies.Update(c)
	if changed {
		d.local = policy.Allocation(c, policies).Allocation.LocalDays
	}
	if !d.local {
		return t
	}
	l := locations.Get(c, location)
	if l == nil {
		return t
	}
	day, _ := d.zones.LocalTime(l.Timezone, t)
	return state.Time(day) * state.Day
}
