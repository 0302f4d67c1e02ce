package reference

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
)

// MasterDataAlert ("master_data.alert") reports master data that was applied, but makes RFID reads or beacon pings
// give wrong results.
type MasterDataAlert struct {
	Kind    string `v:"kind"`    // `shared_gtin`, `shared_gln`, `survey_beacon_unknown` or `survey_signal_invalid`
	Subject string `v:"subject"` // the GTIN as 14 digits, the GLN, or the survey's location
	// Up to 8 SKUs that share the GTIN, locations that share the GLN, or beacons of the survey, in sorted order.
	Names  []string `v:"names"`
	More   bool     `v:"more"`   // true if `names` is incomplete
	Used   string   `v:"used"`   // the SKU that the GTIN's tags count for, or the location that the GLN refers to
	Detail string   `v:"detail"` // what is wrong, and its effect
	Remedy string   `v:"remedy"` // what to send to correct the master data
}

// Kinds of a [MasterDataAlert].
const (
	AlertSharedGTIN   = "shared_gtin"
	AlertSharedGLN    = "shared_gln"
	AlertSurveyBeacon = "survey_beacon_unknown"
	AlertSurveySignal = "survey_signal_invalid"
)

// maxAlertNames bounds an alert, and the work for it, if a whole catalogue has one placeholder as its GTIN.
//
// No limit: the alert says that there are more, and all of the master data is applied.
const maxAlertNames = 8

// Reported is a fault that has been alerted and still exists. Its row is the alert's kind.
type Reported struct {
	Names []string `v:"names"` // one more than maxAlertNames stands for all others
	Used  string   `v:"used"`
}

// reportFault publishes an alert if it has a name or a Used that the last one lacked, so that resent master data
// raises none. An alert without names says that the fault is gone.
func (o *Operator) reportFault(c operators.Context, a MasterDataAlert) {
	last, wasReported := o.reported.Get(c, a.Kind)
	if len(a.Names) == 0 {
		if wasReported {
			o.reported.Delete(c, a.Kind)
		}
		return
	}
	names := a.Names[:min(len(a.Names), maxAlertNames+1)]
	if a.Used == last.Used && slices.Equal(names, last.Names) {
		return
	}
	o.reported.Set(c, a.Kind, Reported{Names: slices.Clone(names), Used: a.Used})
	isNew := func(name string) bool { return !slices.Contains(last.Names, name) }
	if a.Used != last.Used || slices.ContainsFunc(names, isNew) {
		a.Names, a.More = names[:min(len(names), maxAlertNames)], len(names) > maxAlertNames
		o.Alert.Emit(c, c.Key(), &a)
	}
}

// joinNames lists an alert's names for its text.
func joinNames(names []string) string {
	if len(names) > maxAlertNames {
		return strings.Join(names[:maxAlertNames], ", ") + " and others"
	}
	if last := len(names) - 1; last > 0 {
		return strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return strings.Join(names, "")
}
