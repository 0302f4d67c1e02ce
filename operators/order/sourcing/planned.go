package sourcing

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file tells deadlines what a choice has counted on.

// FindDeparture returns when the next parcel of a service leaves a location after a time, and when it arrives.
func FindDeparture(zones *reference.TimeZones, service *event.DeliveryService, l *event.Location, after state.Time) (leaves, arrives state.Time, runs bool) {
	s, runs := scheduleService(zones, service, l, after)
	return s.Leaves, s.Arrives, runs
}

// DescribePlan returns when the place is to have done its part, and the service that takes the parcel. Both are empty without dates.
func (p *Place) DescribePlan() (done state.Time, service string) {
	switch s := p.Schedule; {
	case s == nil:
		return 0, ""
	case s.Service == nil:
		return s.Arrives, ""
	default:
		return s.Leaves, s.Service.Service
	}
}

// ReadLocation returns the site's reference record, which is empty if it has none.
func (s *Site) ReadLocation() *event.Location { return s.row }
