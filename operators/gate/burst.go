package gate

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file is the part of [Checkout] that judges an exit read by the tag's own history. The reads of a few seconds form
// a burst. A tag with many similar bursts sits near the exit, and only a clearly stronger burst is its departure.

// Bursts are a tag's recent reads at one exit.
type Bursts struct {
	Location string       `v:"location"`
	Zone     string       `v:"zone"`
	Since    state.Time   `v:"since"`  // start of the first burst
	Began    state.Time   `v:"began"`  // start of the latest burst
	Latest   event.Signal `v:"latest"` // of that burst
	Earlier  int64        `v:"earlier"`
	// Mean and Deviation describe the levels of the earlier bursts, in 1/levelScale dB.
	Mean      int64      `v:"mean"`
	Deviation int64      `v:"deviation"`
	Peak      int64      `v:"peak"`     // the highest of those levels, in dB
	Reported  state.Time `v:"reported"` // when the gates last heard that the tag sits there
}

// NearbyTag ("tag.nearby", checkout → gates) is an unsold tag that an exit keeps reading.
type NearbyTag struct {
	Tag       event.Tag  `v:"tag"` // the tag
	Zone      string     `v:"zone"`
	Since     state.Time `v:"since"`     // when the exit first read the tag
	Last      state.Time `v:"last"`      // when the exit last read the tag, accurate to an hour
	Sightings int64      `v:"sightings"` // the number of separate bursts of reads at the exit
}

const (
	// burstSpan is about how long it takes to walk through a door.
	burstSpan = 5 * state.Second
	// departureSpan is how long after a passage's first read a stronger burst still belongs to the same departure.
	departureSpan = state.Minute

	// A tag sits near the exit after so many earlier bursts, if the first was at least nearbySpan ago.
	nearbyBursts    = 3
	nearbySpan      = 5 * state.Minute
	nearbyReportGap = state.Hour

	// maxNeighbours is the number of further exits that can have a tag in range.
	maxNeighbours = 3

	levelScale     = 16
	averagedBursts = 8
	// A burst is unusual if it exceeds the mean by bandWidth plus so many mean deviations.
	unusualDeviations = 3
	// After so many bursts, one without RSSI that exceeds their peak by bandWidth is unusual too.
	peakBursts = 8

	// returnWalk is how long before its return an item was carried in.
	returnWalk = 15 * state.Minute
)

// addRead extends the latest burst or begins one. A sale or a return at changedAt has moved the tag.
func (b *Bursts) addRead(e *event.TagPassed, changedAt state.Time) {
	isKnown := b.Location == e.Location && b.Zone == e.Zone && e.Time-b.Began <= passagesKept
	switch {
	case !isKnown || b.Since < changedAt && changedAt <= e.Time:
		*b = Bursts{Location: e.Location, Zone: e.Zone, Since: e.Time, Began: e.Time, Latest: e.Signal}
	case e.Time-b.Began <= burstSpan:
		b.Latest = b.Latest.Add(e.Signal)
	default:
		b.Earlier++
		b.Peak = max(b.Peak, b.Latest.Level())
		distance := b.Latest.Level()*levelScale - b.Mean
		b.Mean += distance / min(b.Earlier, averagedBursts)
		if b.Earlier > 1 {
			b.Deviation += (max(distance, -distance) - b.Deviation) / min(b.Earlier-1, averagedBursts)
		}
		b.Began, b.Latest = e.Time, e.Signal
	}
}

// isStray reports whether the latest burst is an ordinary one of a tag that sits near the exit.
func (b *Bursts) isStray() bool {
	return b.Earlier >= nearbyBursts && b.Began-b.Since >= nearbySpan && b.Latest.Level() <= b.findUsualLevel()
}

// findUsualLevel returns the level of the strongest ordinary burst.
func (b *Bursts) findUsualLevel() int64 {
	usual := (b.Mean + unusualDeviations*b.Deviation) / levelScale
	if b.Earlier < peakBursts || b.Latest.RSSI != 0 {
		return usual + bandWidth
	}
	// Small read counts have a wide deviation but, unlike RSSI, no outliers. The deviation alone would hide a theft.
	return min(usual+bandWidth, b.Peak+bandWidth-1)
}

// selectExit makes Bursts those of the exit that has read the tag. Neighbouring exits read the same display in turn.
func (s *Stays) selectExit(e *event.TagPassed) {
	if s.Bursts.Location != e.Location {
		s.Neighbours = nil
		return
	}
	if s.Bursts.Zone == e.Zone {
		return
	}
	others := append(make([]Bursts, 0, maxNeighbours), s.Bursts)
	for _, b := range s.Neighbours {
		if b.Zone == e.Zone {
			s.Bursts = b
		} else if len(others) < maxNeighbours {
			others = append(others, b)
		}
	}
	s.Neighbours = others
}

// recordExitRead begins a passage, strengthens one, or finds that the tag has not left.
func (o *Checkout) recordExitRead(c operators.Context, e *event.TagPassed, p Passage) {
	row := o.copyStays(c)
	m, _ := o.marks.Get(c, "")
	row.selectExit(e)
	b := &row.Bursts
	b.addRead(e, max(m.Sold, m.Till, m.Returned))
	p.Signal, p.Earlier = b.Latest, b.Earlier

	if b.Earlier == 1 && b.Began == e.Time && b.Began-b.Since > departureSpan && m.Covered == b.Since {
		o.reportSecondBurst(c, row.List, b)
	}
	i := slices.IndexFunc(row.List, func(s Stay) bool { return !s.Passage.IsFound && s.includesRead(e) })
	switch {
	case b.isStray():
		o.retractStrays(c, row.List, b)
		o.reportNearby(c, b, p.Tag, m)
	case i < 0:
		row.List = o.beginStay(c, row.List, e, p, m)
	case row.List[i].isOvertakenBy(&p, m):
		o.retractPassage(c, &row.List[i])
		row.List = o.beginStay(c, row.List, e, p, m)
	default:
		o.extendStay(c, &row.List[i], &p)
	}
	o.stays.Set(c, "", row)
}

// reportSecondBurst tells the gates that a tag which has taken a sale is still in range.
func (o *Checkout) reportSecondBurst(c operators.Context, stays []Stay, b *Bursts) {
	for i := range stays {
		if p := &stays[i].Passage; p.Time == b.Since && p.Role == event.RoleExit {
			p.Earlier = 1
			o.Judged.Emit(c, stays[i].Location, new(*p))
		}
	}
}

// isOvertakenBy reports whether a stay was only a stray read before a departure. The departure then needs a passage of
// its own, because the customer may have paid in between.
func (s *Stay) isOvertakenBy(p *Passage, m Marks) bool {
	isStronger := p.Signal.Level() >= s.Passage.Signal.Level()+2*bandWidth
	isSettled := s.Passage.Cleared || m.Covered == s.Passage.Time
	return isStronger && p.Time-s.Passage.Time > departureSpan && !isSettled && s.Passage.Signal.Reads > 0
}

// isRecoveredBy reports whether a tag that left unpaid has been sold much later, so it was in a store again.
func (s *Stay) isRecoveredBy(m, before Marks) bool {
	isUnpaid := s.Passage.Signal.Reads > 0 && !s.Passage.Cleared && !s.Ended && before.lastSale() < s.Passage.Time
	return isUnpaid && m.lastSale() > s.Until+paymentGrace
}

// extendStay sends the passage again if its signal has reached another band.
func (o *Checkout) extendStay(c operators.Context, s *Stay, p *Passage) {
	s.Until = max(s.Until, p.Time)
	if bandOf(p.Signal) > bandOf(s.Passage.Signal) {
		s.Passage.Signal = p.Signal
		o.Judged.Emit(c, s.Location, new(s.Passage))
	}
}

func (o *Checkout) reportNearby(c operators.Context, b *Bursts, tag event.Tag, m Marks) {
	if b.Began-b.Reported < nearbyReportGap || m.lastSale() > m.Returned {
		return
	}
	b.Reported = b.Began
	o.Nearby.Emit(c, b.Location, &NearbyTag{Tag: tag, Zone: b.Zone, Since: b.Since, Last: b.Began, Sightings: b.Earlier + 1})
}

// retractStrays retracts the passages of a tag that has sat near an exit since them.
func (o *Checkout) retractStrays(c operators.Context, stays []Stay, b *Bursts) {
	for i := range stays {
		if s := &stays[i]; s.Location == b.Location && s.Passage.Time <= b.Began-nearbySpan && !s.Passage.IsFound {
			s.Passage.IsStray = s.Passage.Time >= b.Since && s.Passage.Signal.Level() <= b.findUsualLevel()
			o.retractPassage(c, s)
		}
	}
}

// retractPassages tells the gates that the tag had not left when their exits read it up to a time.
func (o *Checkout) retractPassages(c operators.Context, stays []Stay, location string, until state.Time) {
	for i := range stays {
		if s := &stays[i]; s.Location == location && s.Passage.Time <= until {
			o.retractPassage(c, s)
		}
	}
}

// retractPassage does not send a cleared passage, which is no suspect. But that must not become one if its sale is revoked.
func (o *Checkout) retractPassage(c operators.Context, s *Stay) {
	p := &s.Passage
	if p.Role != event.RoleExit || p.IsFound {
		return
	}
	p.IsFound = true
	if !p.Cleared {
		o.Judged.Emit(c, s.Location, new(*p))
	}
}

// recordFound takes a read from inside a location. A tag that is marked as sold may have been returned there.
func (o *Checkout) recordFound(c operators.Context, e *event.TagFound) error {
	if row := o.copyStays(c); len(row.List) > 0 {
		o.retractPassages(c, row.List, e.Location, e.Time-1)
		o.stays.Set(c, "", row)
	}
	found := *e
	m, _ := o.marks.Get(c, "")
	found.Tag, found.Sold = o.identifyTag(c, e.Tag), m.lastSale()
	if found.Sold > m.Returned && found.Tag.SKU != "" {
		o.SoldFound.Emit(c, e.Location, &found)
	}
	return nil
}
