package clusterapi

import "testing"

func TestAbsentStoreIsOneProblem(t *testing.T) {
	var s ClusterBody
	for _, node := range []string{"a", "b"} {
		s.Nodes = append(s.Nodes, NodeBody{Node: node, Alarms: []AlarmBody{
			{Code: alarmArchiveFailing, Message: "read the object of " + node, Action: "bring the store back"},
			{Code: alarmArchiveBehind, Message: "it is behind", Action: "wait"},
		}})
	}
	if got := s.diagnoseAlarms(); len(got) != 1 || got[0].Code != alarmArchiveFailing || got[0].Severity != severityUnsafe {
		t.Errorf("diagnoseAlarms = %+v; want one unsafe %s", got, alarmArchiveFailing)
	}
}
