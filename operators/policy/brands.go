package policy

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// SwitchBrandCustomers names the switch by which each brand has its own record of a customer.
const SwitchBrandCustomers = "brand-customers"

// KeepsBrandCustomers reports whether that switch is on, and whether it may ever have been. No built-in policy has it on.
func KeepsBrandCustomers(r operators.Reader, policies operators.Broadcast[event.Policy]) (isOn, mayHaveBeenOn bool) {
	p := policies.Get(r, NameReports)
	return p != nil && p.Reports.BrandCustomers, p != nil
}
