package reference

import (
	"fmt"
	"slices"

	"anabranch.dev/internal/lib/feature"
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
	newest, err := publishLatest(o, c, o.Surveys, e.Location, &compiled, e.Deleted, func(*Survey) error { return nil })
	if newest && c.Level() >= feature.SharedGTINs {
		o.surveyCheck.Set(c, "", c.LogTime()+surveyGrace)
	}
	return err
}

// surveyGrace is how long after a survey its beacons may be registered without an alert.
const surveyGrace = state.Minute

// checkSurvey reports the beacons of a survey that no ping can match. They would only distort the choice of zones, so
// nothing else shows them.
func (o *Operator) checkSurvey(c operators.Context, _ string) error {
	location := c.Key()[len(SurveyKey(new(event.Survey))):]
	var unknown, invalid []string
	if s := o.Surveys.Get(c, location); s != nil {
		for i, row := range s.Beacons {
			if b := o.Beacons.Get(c, row); b == nil || b.Location != location {
				unknown = append(unknown, row)
			}
			if slices.ContainsFunc(s.Spots, func(spot Spot) bool { return spot.Levels[i].Tenths == 0 }) {
				invalid = append(invalid, row)
			}
		}
	}
	const (
		unknownFormat = "the survey of %s lists beacons that are not registered at that location: %s; " +
			"their measurements can put visitors in the wrong zone"
		invalidFormat = "the survey of %s has a missing, zero or positive rssi_dbm for these beacons: %s; " +
			"the value counts as 0 dBm, which can put visitors in the wrong zone"
	)
	o.reportFault(c, event.MasterDataAlert{Kind: event.AlertSurveyBeacon, Subject: location, Names: unknown,
		Detail: fmt.Sprintf(unknownFormat, location, joinNames(unknown)),
		Remedy: "send a beacon record with that location for each beacon, or resend the survey with corrected ids"})
	o.reportFault(c, event.MasterDataAlert{Kind: event.AlertSurveySignal, Subject: location, Names: invalid,
		Detail: fmt.Sprintf(invalidFormat, location, joinNames(invalid)),
		Remedy: "resend the survey with negative values, and omit a beacon at spots where it was not received"})
	if o.reported.Count(c) > 0 {
		o.surveyCheck.Set(c, "", c.LogTime()+surveyRecheck)
	}
	return nil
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
