package rfid

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

const (
	sightingRetention = 31 * state.Day
	markRetention     = 400 * state.Day // customers come back wearing what they bought
	// exitPause separates two passages. A tag that an exit reads all the time lies near the door.
	exitPause = 30 * state.Second
	// exitMemory is for how long after an exit read the gates can take it back.
	exitMemory = 3 * state.Day
	// stayCheck is how long a shelf must keep a tag that an exit has just read. One that has left times out sooner.
	stayCheck = 2 * state.Minute
	// overtakeSpan is by how much the reads of an exit's several readers may be out of order.
	overtakeSpan = 5 * state.Second
	// uploadDelay is how much later than a handheld's read its batch may be stamped.
	uploadDelay = 10 * state.Minute
)

// recordMove follows a bucket. Of two locations that see the tag, the later one keeps it.
func (o *Tag) recordMove(c operators.Context, e *TagMoved) error {
	current, present := o.place.Get(c, "")
	elsewhere := present && current.Location != e.Place.Location
	switch {
	case e.Vanished:
		if !elsewhere {
			o.place.Delete(c, "")
			o.keepSighting(c, event.RoleShelf, e.Place)
		}
		return nil
	case elsewhere && current.Time > e.Place.Time:
		o.leaveLocation(c, e.Place.Location, current.Time)
		return nil
	case elsewhere:
		o.leaveLocation(c, current.Location, e.Place.Time)
	}
	o.place.Set(c, "", e.Place)
	if o.fact.Count(c)+o.deletedFact.Count(c)+o.mark.Count(c) > 0 {
		o.sendLabel(c)
	}
	switch {
	case !o.wasGone(c, e.Place.Time, 0):
	case o.wasGone(c, e.Place.Time, exitPause):
		return o.announceFound(c, "")
	default: // an antenna near the door may have read it on its way out
		o.foundTimer.Set(c, "", c.LogTime()+stayCheck)
	}
	return nil
}

// announceFound tells the gates that a tag which was sold, or has passed an exit, is on a shelf.
func (o *Tag) announceFound(c operators.Context, _ string) error {
	current, present := o.place.Get(c, "")
	if !present || !o.wasGone(c, current.Time, 0) {
		return nil
	}
	tag := event.Tag{EPC: c.Key(), SKU: o.findSKU(c, "")}
	if tag.SKU == "" && current.Item {
		tag.GTIN = gtinOfKey(tag.EPC)
	}
	o.Found.Emit(c, c.Key(), &event.TagFound{Tag: tag, Location: current.Location, Time: current.Time})
	return nil
}

// wasGone reports whether a read inside a store is news to the gates: the tag was sold, or has lately passed an exit.
// The read may have happened up to slack before its time.
func (o *Tag) wasGone(c operators.Context, at, slack state.Time) bool {
	if c.Level() < feature.ExitEvidence {
		return false
	}
	if exit := o.sightings.Stored(c, event.RoleExit); exit != nil && at-exit.Time <= exitMemory {
		return exit.Time+slack < at
	}
	mark := o.mark.Stored(c, "")
	return mark != nil && mark.Sold && mark.Time < at
}

func (o *Tag) leaveLocation(c operators.Context, location string, at state.Time) {
	o.Placed.Emit(c, bucketKey(location, bucketOf(c.Key())), &event.TagSighted{Tag: event.Tag{EPC: c.Key()}, Time: at, Gone: true})
}

// keepSighting stores the latest sighting by antennas of a role, and returns the one before.
func (o *Tag) keepSighting(c operators.Context, role string, p place) place {
	before, _ := o.sightings.Get(c, role)
	if p.isRepeatOf(before) {
		p.Level = max(p.Level, before.Level)
		if p.isStrongerThan(before) {
			p.Time = max(p.Time, before.Time)
		}
	}
	if p.Time >= before.Time && p != before {
		o.sightings.Set(c, role, p)
	}
	return before
}

// isRepeatOf reports whether a zone has already reported the tag in the same epoch, or in a later one.
func (p place) isRepeatOf(before place) bool {
	return p.Location == before.Location && p.Zone == before.Zone && epochOf(p.Time) <= epochOf(before.Time)
}

// isStrongerThan reports whether an exit has read a tag better at about the same time.
func (p place) isStrongerThan(before place) bool {
	return p.Level > before.Level && before.Time-p.Time <= overtakeSpan
}

func (o *Tag) recordSighting(c operators.Context, e *event.TagSighted) error {
	tag := e.Tag
	if f, ok := o.fact.Get(c, ""); ok {
		tag.GTIN, tag.SKU = "", f.SKU
	}
	if e.Role == event.RoleFitting && !e.Gone {
		if sku := o.findSKU(c, tag.GTIN); sku != "" {
			return o.recordTryOn(c, e.Location, e.Zone, sku, activity.Span{From: e.Time, Until: e.Time, Count: 1, Heard: c.LogTime()})
		}
		return nil
	}
	seen := place{Location: e.Location, Zone: e.Zone, Time: e.Time, Item: e.Tag.GTIN != ""}
	if e.Role == event.RoleExit {
		seen.Level = e.Signal.Level()
	}
	before := o.keepSighting(c, e.Role, seen)
	current, present := o.place.Get(c, "")
	left := e.Gone || e.Location != "" && e.Location != current.Location
	switch {
	case e.Session != "":
		o.countTag(c, tag, e)
	case isGate(e.Role):
		if seen.isRepeatOf(before) && !seen.isStrongerThan(before) {
			return operators.ErrDuplicate
		}
		mark, _ := o.mark.Get(c, "")
		o.Passed.Emit(c, c.Key(), &event.TagPassed{Tag: tag, Location: e.Location, Zone: e.Zone, Role: e.Role, Reader: e.Reader,
			Time: e.Time, Pool: e.Pool, Sold: mark.Sold, Signal: e.Signal})
		left = left || e.Role == event.RoleExit && e.Time-before.Time > exitPause
	case e.Role == event.RoleShelf && !e.Gone && e.Time >= o.findLastSighting(c).Time:
		o.Placed.Emit(c, bucketKey(e.Location, bucketOf(c.Key())), e)
	}
	if !present { // a bucket's answer to a placement may be under way
		current, present = o.sightings.Get(c, event.RoleShelf)
		present = present && e.Gone && current.Location != ""
	}
	if present && left && e.Time >= current.Time {
		o.leaveLocation(c, current.Location, e.Time)
	}
	return nil
}

// countTag tells a session of a tag, and why it is no unit of stock if it is none.
func (o *Tag) countTag(c operators.Context, tag event.Tag, e *event.TagSighted) {
	leftOut := ""
	if isPackaging(tag) {
		leftOut = event.LeftOutPackaging
	} else if epochOf(e.Time) <= o.findSoldUntil(c, e.Time) {
		leftOut = event.LeftOutSold
	}
	if leftOut == "" || c.Level() >= feature.CountLeftOut {
		o.Counted.Emit(c, e.Session, &event.TagCounted{Tag: tag, Session: e.Session, Zone: e.Zone, Time: e.Time, LeftOut: leftOut,
			Signal: e.Signal, WasGone: o.wasGone(c, e.Time, uploadDelay)})
	}
}

// findSKU returns what the tag is attached to, or "". A fact overrules the code.
func (o *Tag) findSKU(r operators.Reader, gtin string) string {
	if f, ok := o.fact.Get(r, ""); ok || gtin == "" {
		return f.SKU
	}
	return reference.FindCachedItem(r, o.Items, gtin)
}

func (o *Tag) recordMark(c operators.Context, e *event.TagMarked) error {
	if before, _ := o.mark.Get(c, ""); e.Time < before.Time || *e == before {
		return operators.ErrDuplicate
	}
	o.mark.Set(c, "", *e)
	o.sendLabel(c)
	return nil
}

// findSoldUntil returns the last epoch in which a tag that was sold by a time doesn't count, or 0.
func (o *Tag) findSoldUntil(c operators.Context, by state.Time) int64 {
	mark, _ := o.mark.Get(c, "")
	if !mark.Sold || mark.Time > by {
		return 0
	}
	return epochOf(mark.Time + state.Time(policy.Stock(c, o.Policies).Stock.Presence.SoldHours)*state.Hour)
}

// sendLabel tells the bucket of a present tag what it counts as.
func (o *Tag) sendLabel(c operators.Context) {
	if p, present := o.place.Get(c, ""); present {
		o.Labelled.Emit(c, bucketKey(p.Location, bucketOf(c.Key())),
			&TagLabelled{EPC: c.Key(), SKU: o.findSKU(c, ""), SoldUntil: o.findSoldUntil(c, startOf(maxEpoch))})
	}
}

// findLastSighting prefers, within an epoch, the gate to the shelf that the tag vanished from.
func (o *Tag) findLastSighting(r operators.Reader) (last place) {
	o.sightings.Scan(r, "", func(role string, p *place) bool {
		if p.Time > last.Time || p.Time == last.Time && role != event.RoleShelf {
			last = *p
		}
		return true
	})
	return last
}

// TagStatus says what a tag is attached to and where it is, or was last seen.
type TagStatus struct {
	EPC      string     `v:"epc"`
	GTIN     string     `v:"gtin"`
	SKU      string     `v:"sku"`
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	Present  bool       `v:"present"` // fixed readers see it there
	Time     state.Time `v:"time"`    // since when it is present, or else when it was last seen
	Sold     bool       `v:"sold"`    // whether the tagged unit is sold
}

func (o *Tag) queryStatus(r operators.Reader, _ *operators.NoQuestion) (*TagStatus, error) {
	p, present := o.place.Get(r, "")
	if !present {
		p = o.findLastSighting(r)
	}
	mark, marked := o.mark.Get(r, "")
	if p.Time == 0 && !marked && o.fact.Count(r) == 0 {
		return nil, nil
	}
	s := &TagStatus{EPC: r.Key(), Location: p.Location, Zone: p.Zone, Present: present, Time: p.Time, Sold: mark.Sold}
	if p.Item || p.Time == 0 {
		s.GTIN = gtinOfKey(s.EPC)
	}
	s.SKU = o.findSKU(r, s.GTIN)
	return s, nil
}
