package reference_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

func (k *catalogue) sendSurvey(location, beacon string, dBm state.Decimal) {
	spot := event.SurveySpot{Zone: "door", Heard: []event.BeaconHeard{{Beacon: beacon, RSSI: dBm * state.One}}}
	survey := &event.Survey{Location: location, Spots: []event.SurveySpot{spot}}
	k.collectAlerts(k.Tell("survey", survey, operatortest.Envelope{}))
}

func TestSurveyFaultsAreReported(t *testing.T) {
	k := newCatalogue(t, feature.SharedGTINs)
	k.sendSurvey("shop", "B1/0/7", -60)
	k.collectAlerts(k.Step(10 * state.Second))
	k.collectAlerts(k.Tell("beacon", &event.Beacon{Beacon: "b1/0/7", Location: "shop"}, operatortest.Envelope{}))
	k.expectAlerts("the beacon follows its survey")

	k.sendSurvey("shop", "B1/0/07", -60)
	k.expectAlerts("a leading zero", "survey_beacon_unknown [b1/0/07]")
	k.sendSurvey("shop", "B1/0/07", -60)
	k.expectAlerts("resent")
	k.sendSurvey("shop", "B1/0/7", 60)
	k.expectAlerts("a missing sign", "survey_signal_invalid [b1/0/7]")
	k.sendSurvey("shop", "B1/0/07", -60)
	k.expectAlerts("the first mistake again", "survey_beacon_unknown [b1/0/07]")
	k.sendSurvey("outlet", "B1/0/7", -60)
	k.expectAlerts("another location's beacon", "survey_beacon_unknown [b1/0/7]")

	k = newCatalogue(t, feature.SharedGTINs-1)
	k.sendSurvey("shop", "B1/0/07", 60)
	k.expectAlerts("before the upgrade")
	if rows := k.countRows("survey/shop"); rows != 1 {
		t.Errorf("the survey has %d rows before the upgrade; want only its time", rows)
	}
}
