package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// NameReports names the policy that says what is counted for reports.
const NameReports = "reports"

var builtInReports = newBuiltIns(NameReports)

// CountsSales reports whether sales are summed for reports.
func CountsSales(r operators.Reader, policies operators.Broadcast[event.Policy]) bool {
	return builtInReports.findInForce(r, policies).Reports.CountSales
}

// FindDefaultZone returns the time zone of figures that have no place. It is that of customers whose own is unknown; "" is UTC.
//
// It may change at any time, so whoever may take a figure back must remember the day on which it was counted.
func FindDefaultZone(r operators.Reader, policies operators.Broadcast[event.Policy]) string {
	return Actions(r, policies).Actions.Timezone
}

// FindZone returns the time zone of a location, or the default zone if none is named.
func FindZone(r operators.Reader, policies operators.Broadcast[event.Policy], locations operators.Broadcast[event.Location], location string) string {
	if location == "" {
		return FindDefaultZone(r, policies)
	}
	if l := locations.Get(r, location); l != nil {
		return l.Timezone
	}
	return "" // UTC, as in the reports of trade, so that a place has the same days in all
}
