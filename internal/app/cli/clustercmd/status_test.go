package clustercmd

import (
	"testing"

	"anabranch.dev/connectors/httpapi/clusterapi"
)

func TestSilentNodeIsNamed(t *testing.T) {
	for id, name := range map[string]string{"n2": "n2", "": "host:8471"} {
		s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Nodes: []clusterapi.NodeBody{{Node: id, Peer: "host:8471", Unreachable: "refused"}}}}
		if got, want := s.explainNotReady(), "node "+name+" is unreachable: refused"; got != want {
			t.Errorf("explainNotReady = %q; want %q", got, want)
		}
	}
}
