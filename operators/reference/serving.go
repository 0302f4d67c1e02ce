package reference

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// IsServedInPerson reports whether the employee of a fact has met the customer in a store, and not on the phone or online.
func IsServedInPerson(r operators.Reader, staff operators.Broadcast[event.Staff], locations operators.Broadcast[event.Location], f *event.Fact) bool {
	switch f.Kind {
	case event.FactAgentDedicated, event.FactServiceContacted, "service.resolved":
		return false
	}
	employee := staff.Get(r, f.Staff)
	if employee != nil && event.IsSameWord(operators.LevelOf(r), employee.Role, "agent") {
		return false
	}
	at := f.Location
	if at == "" && employee != nil {
		at = employee.Location
	}
	if at == "" {
		return f.Kind == "code.scanned" // the customer has scanned their badge
	}
	if l := locations.Get(r, at); l != nil {
		return !l.IsRemote(r)
	}
	return f.Location == "" || f.MayBeInStore()
}
