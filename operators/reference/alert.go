package reference

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// maxAlertNames bounds an alert, and the work for it, if a whole catalogue has one placeholder as its GTIN.
//
// No limit: the alert says that there are more, and all of the master data is applied.
const maxAlertNames = 8

// Reported is a fault that has been alerted and still exists. Its row is the alert's kind.
type Reported struct {
	Names []string `v:"names"` // one more than maxAlertNames stands for all others
	Used  string   `v:"used"`
	Alert string   `v:"alert"` // decision id
}

// A fault is checked again for as long as it exists. Each check renews its entry in the list of alerts, which would
// otherwise expire after a week. A survey is checked more often, because it is not notified of new beacons.
const codeRecheck, surveyRecheck = state.Day, 10 * state.Minute

// reportFault publishes an alert if it has a name or a Used that the last one lacked, so that resent master data
// raises none. An alert without names says that the fault is gone.
func (o *Operator) reportFault(c operators.Context, a event.MasterDataAlert) {
	last, wasReported := o.reported.Get(c, a.Kind)
	if len(a.Names) == 0 {
		if wasReported {
			o.reported.Delete(c, a.Kind)
			o.withdrawFault(c, last.Alert, event.WithdrawnCorrected)
		}
		return
	}
	names, id := a.Names[:min(len(a.Names), maxAlertNames+1)], last.Alert
	a.Names, a.More = names[:min(len(names), maxAlertNames)], len(names) > maxAlertNames
	isNew := func(name string) bool { return !slices.Contains(last.Names, name) }
	if a.Used != last.Used || slices.ContainsFunc(names, isNew) {
		if wasReported {
			o.withdrawFault(c, last.Alert, event.WithdrawnReplaced)
		}
		id = o.Alert.Emit(c, c.Key(), &a)
	}
	o.reported.Set(c, a.Kind, Reported{Names: slices.Clone(names), Used: a.Used, Alert: id})
	o.AlertRegistered.Emit(c, id, &event.AlertRegistered{Alert: id, First: id, MasterData: &a})
}

// withdrawFault withdraws an alert from the list of alerts. It publishes no record.
func (o *Operator) withdrawFault(c operators.Context, id, reason string) {
	o.AlertRegistered.Emit(c, id, &event.AlertRegistered{Alert: id, Withdrawn: &event.AlertRevised{Reason: reason}})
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
