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
