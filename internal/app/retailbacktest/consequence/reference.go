package consequence

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

// overrides are the reference records that further events have replaced. They stand until the end, because a
// nightly export would otherwise open a closed store again.
type overrides struct {
	keys      map[string]bool
	locations map[string]locationVersions
	zones     reference.TimeZones
}

// locationVersions are a location's records.
type locationVersions struct {
	past *event.Location   // history's latest, or nil
	own  []furtherLocation // oldest first; at least one
}

type furtherLocation struct {
	*event.Location
	since state.Time
}

func (t *trial) wrapReference() {
	t.overrides.keys, t.overrides.locations = map[string]bool{}, map[string]locationVersions{}
	o := t.Plan.Stage(masterdata.StageReference).Operator.(*reference.Operator)
	for _, in := range []*operators.InPort{o.Location.InPort, o.Product.InPort, o.Price.InPort, o.Service.InPort} {
		wrapPort(in, t.keepOverride)
	}
	wrapInput(o.Location, func(c operators.Context, e *event.Location, next handler) error {
		t.overrides.noteLocation(o.Locations.Get(c, e.Location), *e, c.EventTime(), t.IsFurther(c.Cause()))
		return next(c, e)
	})
}

func (t *trial) keepOverride(c operators.Context, e state.Visitable, next handler) error {
	switch {
	case t.IsFurther(c.Cause()):
		t.overrides.keys[c.Key()] = true
	case t.overrides.keys[c.Key()]:
		t.uses[recordKept]++
		return nil
	}
	return next(c, e)
}

func (o *overrides) noteLocation(stored *event.Location, sent event.Location, at state.Time, isFurther bool) {
	sent.Timezone = reference.TranslateZone(sent.Timezone)
	switch v, isOverridden := o.locations[sent.Location]; {
	case isFurther && isOverridden:
		o.locations[sent.Location] = locationVersions{past: v.past, own: append(v.own, furtherLocation{&sent, at})}
	case isFurther:
		o.locations[sent.Location] = locationVersions{past: stored, own: []furtherLocation{{&sent, at}}}
	case isOverridden:
		o.locations[sent.Location] = locationVersions{past: &sent, own: v.own}
	}
}

// isClosed reports whether a further event has closed a location at a time. That may be long past, since some tills
// report only at night. They also sell outside their store's hours, so only hours that history had open count.
func (o *overrides) isClosed(location string, at state.Time) bool {
	v := o.locations[location]
	for _, own := range slices.Backward(v.own) {
		if own.since <= at {
			return own.Deleted || !o.zones.IsOpen(own.Location, at) && (v.past == nil || o.zones.IsOpen(v.past, at))
		}
	}
	return false
}

// listWarnings names the further locations that look like slips.
func (o *overrides) listWarnings() (warnings []string) {
	hasPosition := func(l *event.Location) bool { return l != nil && (l.Lat != 0 || l.Lon != 0) }
	for _, name := range slices.Sorted(maps.Keys(o.locations)) {
		v := o.locations[name]
		switch own := v.own[len(v.own)-1].Location; {
		case own.Deleted && v.past == nil:
			warnings = append(warnings, fmt.Sprintf("An additional event deletes the location %q, "+
				"which does not exist in history.", name))
		case !own.Deleted && hasPosition(v.past) && !hasPosition(own):
			warnings = append(warnings, fmt.Sprintf("An additional event replaces the whole record of %q, "+
				"but has no coordinates. Parcels from that location count as 0 km.", name))
		}
	}
	return warnings
}
