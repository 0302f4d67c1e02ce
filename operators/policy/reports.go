package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// NameReports names the policy that says what is counted for reports.
const NameReports = "reports"

// CountsSales reports whether sales are summed for reports.
func CountsSales(r operators.Reader, policies operators.Broadcast[event.Policy]) bool {
	p := policies.Get(r, NameReports)
	return p != nil && p.Reports.CountSales
}
