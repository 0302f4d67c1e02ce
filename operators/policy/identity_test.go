package policy_test

import (
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

func TestImpossibleTypeIsReportedButLoads(t *testing.T) {
	for typ, want := range map[string]int{"phone.": 4, "payment token": 4, "2nd": 4, "crm-id_2": 0} {
		p := policy.Default(policy.NameIdentity).Identity
		p.Unique[0], p.Known[0], p.Persons[0], p.Limits[0].Type = typ, typ, typ, typ
		e := &event.PolicyPublished{Name: policy.NameIdentity, Identity: p}
		if got := policy.CheckInDetail(e); len(got) != want {
			t.Errorf("CheckInDetail(%q) = %q; want %d faults", typ, got, want)
		}
		if got := policy.Check(e); len(got) > 0 {
			t.Errorf("Check(%q) = %q; want none", typ, got)
		}
	}
}
