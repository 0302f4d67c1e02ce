package clusterapi

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
)

func TestAdviceOnALostNode(t *testing.T) {
	for _, tt := range []struct {
		stage  string
		layout LayoutBody
		want   string
	}{
		{connectors.AbsenceBlocked, LayoutBody{Blocked: "node n4 " + connectors.LacksRoom}, "start the node; or, because node n4 "},
		{connectors.AbsenceHealing, LayoutBody{Move: &ReplicaMoveBody{To: "n4"}}, "wait"},
		{connectors.AbsenceHealing, LayoutBody{Move: &ReplicaMoveBody{To: "n4", Waiting: "the copy stands still"}}, "the copy stands still"},
	} {
		tt.layout.Absences = []AbsenceBody{{Node: "n3", Stage: tt.stage}}
		s := ClusterBody{Layout: &tt.layout, Nodes: []NodeBody{
			{Node: "n1", Groups: []GroupBody{{}}}, {Node: "n2", Groups: []GroupBody{{}}}, {Node: "n3", Unreachable: "refused"}}}
		if got := s.diagnoseAbsence(&s.Nodes[2]).Action; !strings.HasPrefix(got, tt.want) {
			t.Errorf("advice while %s = %q; want %q first", tt.stage, got, tt.want)
		}
	}
}
