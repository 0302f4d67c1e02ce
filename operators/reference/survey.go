package reference

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Survey is the broadcast form of an [event.Survey], with zones and beacons numbered.
type Survey struct {
	Zones   []string `v:"zones"`
	Beacons []string `v:"beacons"` // their rows
	Spots   []Spot   `v:"spots"`
}

// Spot holds the strength of every beacon at one spot of a zone.
type Spot struct {
	Zone   int64   `v:"zone"`
	Levels []Level `v:"levels"` // by beacon
}

// Level is a strength in tenths of a dBm.
type Level struct {
	Tenths int64 `v:"tenths"`
}

const (
	// Unheard stands for the strength of a beacon that is not heard.
	Unheard = -90 * state.One
	// Limit (reference): Measurement spots × beacons in a beacon site survey.
	// Beyond (refusal): The record is rejected with `reference_invalid`.
	maxLevels = 8192 // spots times beacons
)

// Tenths converts a strength for a [Level]; anything too weak counts as [Unheard].
func Tenths(rssi state.Decimal) int64 { return int64(min(max(rssi, Unheard), 0) / (state.One / 10)) }

func (o *Operator) updateSurvey(c operators.Context, e *event.Survey) error {
	if err := event.CheckName("location", e.Location); err != nil {
		return err
	}
	compiled := Survey{}
	if !e.Deleted {
		if compiled = CompileSurvey(e); len(compiled.Spots) == 0 || len(compiled.Spots)*len(compiled.Beacons) > maxLevels {
			return rejectInvalid(
				"the beacon site survey of %s is empty or too large (%d usable spots, %d beacons); "+
					"spots times beacons must not exceed 8,192", e.Location, len(compiled.Spots), len(compiled.Beacons))
		}
	}
	_, err := publishLatest(o, c, o.Surveys, e.Location, &compiled, e.Deleted, func(*Survey) error { return nil })
	return err
}

// CompileSurvey gives the zones and beacons of a survey their numbers.
func CompileSurvey(e *event.Survey) (s Survey) {
	for i := range e.Spots {
		s.Zones = append(s.Zones, e.Spots[i].Zone)
		for _, h := range e.Spots[i].Heard {
			s.Beacons = append(s.Beacons, BeaconRow(h.Beacon))
		}
	}
	slices.Sort(s.Zones)
	slices.Sort(s.Beacons)
	s.Zones, s.Beacons = slices.Compact(s.Zones), slices.Compact(s.Beacons)
	if len(e.Spots)*len(s.Beacons) > maxLevels {
		return Survey{Zones: s.Zones, Beacons: s.Beacons}
	}
	for i := range e.Spots {
		spot := Spot{Zone: int64(slices.Index(s.Zones, e.Spots[i].Zone)), Levels: make([]Level, len(s.Beacons))}
		for b := range spot.Levels {
			spot.Levels[b].Tenths = Tenths(Unheard)
		}
		for _, h := range e.Spots[i].Heard {
			spot.Levels[slices.Index(s.Beacons, BeaconRow(h.Beacon))].Tenths = Tenths(h.RSSI)
		}
		s.Spots = append(s.Spots, spot)
	}
	return s
}
