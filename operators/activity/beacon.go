package activity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// knownBeacon is what reference data say about a signal.
type knownBeacon struct {
	*event.Beacon
	signal event.BeaconSignal
	row    string // its [reference.BeaconRow]
	places []beaconPlace
}

// beaconPlace is a beacon's location or district.
type beaconPlace struct {
	district bool
	name     string
	row      string            // see placeRow
	survey   *reference.Survey // or nil
}

// beaconCache spares lookups: all pings come from a few beacons.
type beaconCache struct {
	version operators.BroadcastVersion
	beacons map[event.BeaconSignal]*knownBeacon // under that version
	recent  [256]*knownBeacon                   // some of those, by their numbers; cheaper than the map
}

const maxCachedBeacons = 1 << 14

// findBeacon returns nil for a signal without reference data.
func (o *Visits) findBeacon(c operators.Context, cache *beaconCache, signal *event.BeaconSignal) *knownBeacon {
	if cache.version.Update(c) || len(cache.beacons) == maxCachedBeacons {
		*cache = beaconCache{version: cache.version, beacons: map[event.BeaconSignal]*knownBeacon{}}
	}
	recent := &cache.recent[uint8(37*signal.Major+signal.Minor)]
	if *recent == nil || (*recent).signal != *signal {
		*recent = cache.beacons[*signal]
	}
	if *recent != nil {
		return *recent
	}
	b := &knownBeacon{signal: *signal, row: reference.SignalRow(signal)}
	if b.Beacon = o.Beacons.Get(c, b.row); b.Beacon == nil {
		return nil
	}
	if b.Location != "" {
		b.places = append(b.places, beaconPlace{false, b.Location, placeRow(false, b.Location), o.Surveys.Get(c, b.Location)})
	}
	if b.District != "" {
		b.places = append(b.places, beaconPlace{true, b.District, placeRow(true, b.District), nil})
	}
	cache.beacons[*signal] = b
	return b
}
