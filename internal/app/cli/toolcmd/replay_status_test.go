package toolcmd

import (
	"testing"

	"anabranch.dev/connectors/httpapi/clusterapi"
)

func TestReadsTopic(t *testing.T) {
	for id, want := range map[string]bool{"ours": true, "other": false, "": true} {
		s := clusterStatus{Inputs: []clusterapi.InputBody{{Name: "sales", TopicID: id}, {Name: "sales", Partition: 1}}}
		if got := s.readsTopic("sales", "ours"); got != want {
			t.Errorf("readsTopic(ours) of a node that reports %q = %t; want %t", id, got, want)
		}
	}
}
