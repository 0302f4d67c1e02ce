package activity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Reading is how strongly a device has heard a beacon in one second: the strongest of
// what it heard, so that a reading that comes twice changes nothing.
type Reading struct {
	At     state.Time    `v:"at"`     // a whole second
	Beacon int64         `v:"beacon"` // which of [Track.Beacons]
	RSSI   state.Decimal `v:"rssi_dbm"`
}

// States of a device at a place.
const (
	out = iota
	candidate
	in
	leaving
)

// How a signal is read.
const (
	window    = 20 * state.Second // over which it is smoothed
	confirmed = 3                 // readings, after which a candidate is in
	quiet     = 10 * state.Second // this long below the exit strength, or silent, and he has left
)

// Machine says whether a device is at a place, and in which zone. It is fed with
// readings in the order of event time.
type Machine struct {
	State   int64      `v:"state"`
	Since   state.Time `v:"since"`   // begin of being a candidate, or of leaving
	Hits    int64      `v:"hits"`    // readings as a candidate
	Entered state.Time `v:"entered"` // of the visit at hand
	Began   state.Time `v:"began"`   // first reading after a silence
	Last    state.Time `v:"last"`    // newest reading that counts in here
	Zone    string     `v:"zone"`
	Moved   state.Time `v:"moved"`  // since when he is in it
	Scores  []Score    `v:"scores"` // of the zones of a survey
}

// Stay is a visit, or the part of one in a zone. It lasts as long as Until is 0.
type Stay struct {
	From   state.Time `v:"from"`
	Until  state.Time `v:"until"`
	Zone   string     `v:"zone"`
	InZone bool       `v:"in_zone"`
}

// place is what a device is heard by.
type place struct {
	beacons []Beacon
	survey  *reference.Survey // or nil
	silence state.Time        // with which a stay ends
}

// feed takes readings into account that are newer than what was and not after
// through. They are sorted, and reach back as far as the window. Stays that begin
// or end are appended to said.
func (m *Machine) feed(at *place, readings []Reading, through state.Time, said []Stay) []Stay {
	first, _ := slices.BinarySearchFunc(readings, m.Last+1, func(r Reading, t state.Time) int { return cmp.Compare(r.At, t) })
	for i := first; i < len(readings) && readings[i].At <= through; {
		now := readings[i].At
		if m.Last != 0 && now-m.Last > at.silence {
			said = m.end(said)
		}
		if m.Began == 0 {
			m.Began = now
		}
		for i < len(readings) && readings[i].At == now {
			i++
		}
		m.Last = now
		said = m.step(at, readings[:i], now, said)
	}
	return said
}

// step moves on by the readings of one second, the last of those given.
func (m *Machine) step(at *place, readings []Reading, now state.Time, said []Stay) []Stay {
	from := max(now-window+1, m.Began)
	start, _ := slices.BinarySearchFunc(readings, from, func(r Reading, t state.Time) int { return cmp.Compare(r.At, t) })
	heard := readings[start:]
	strength, zone := at.overall(heard), ""
	if m.State != out {
		zone = m.zone(at, heard)
	}
	switch m.State {
	case out:
		if strength >= state.One {
			m.State, m.Since, m.Hits, m.Scores = candidate, now, 1, nil
		}
	case candidate:
		if m.Hits++; strength < 0 {
			m.State = out
		} else if m.Hits >= confirmed {
			m.State, m.Entered = in, m.Since
			m.Zone, m.Moved = zone, m.Since
			said = append(said, Stay{From: m.Entered}, Stay{From: m.Moved, Zone: m.Zone, InZone: true})
		}
	case in:
		if strength < 0 {
			m.State, m.Since = leaving, now
		}
	case leaving:
		if strength >= 0 {
			m.State = in
		} else if now-m.Since >= quiet {
			said = m.left(m.Since, said)
		}
	}
	if m.State == in {
		said = m.move(zone, now, said)
	}
	return said
}

// move has him change zones.
func (m *Machine) move(zone string, now state.Time, said []Stay) []Stay {
	if zone == m.Zone {
		return said
	}
	said = append(said, Stay{From: m.Moved, Until: now, Zone: m.Zone, InZone: true}, Stay{From: now, Zone: zone, InZone: true})
	m.Zone, m.Moved = zone, now
	return said
}

// end is called when nothing was heard for long.
func (m *Machine) end(said []Stay) []Stay {
	switch m.State {
	case in:
		said = m.left(m.Last, said)
	case leaving:
		said = m.left(m.Since, said)
	}
	*m = Machine{Last: m.Last}
	return said
}

func (m *Machine) left(at state.Time, said []Stay) []Stay {
	said = append(said, Stay{From: m.Moved, Until: max(at, m.Moved), Zone: m.Zone, InZone: true}, Stay{From: m.Entered, Until: at})
	m.State, m.Zone = out, ""
	return said
}

// zone is where he is in the place, by the survey if there is one.
func (m *Machine) zone(at *place, heard []Reading) string {
	if at.survey != nil {
		return m.locate(at, heard)
	}
	return at.strongest(heard, m.Zone)
}
