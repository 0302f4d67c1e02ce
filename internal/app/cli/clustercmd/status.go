package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/lib/wait"
)

// clusterStatus is what the cluster commands and verify read of GET /v1/cluster.
type clusterStatus struct {
	clusterapi.ClusterBody

	readerProblems []clusterapi.Finding // leaders that could not be asked about their inputs
}

func fetchStatus(ctx context.Context, c *api.Client) (clusterStatus, []byte, error) {
	s, doc, err := api.Call[clusterStatus](ctx, c, api.Get(nil, "cluster"))
	s.Nodes = s.ListNodes()
	return s, doc, err
}

// awaitStatus polls until pending returns "". If ctx ends first, the error says what
// was still pending.
func awaitStatus(ctx context.Context, c *api.Client, pending func(*clusterStatus) string) (clusterStatus, []byte, error) {
	reason := "no node has responded"
	for {
		s, doc, err := fetchStatus(ctx, c)
		if err == nil {
			if reason = pending(&s); reason == "" {
				return s, doc, nil
			}
		} else if ctx.Err() == nil {
			reason = err.Error()
		}
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return s, nil, fmt.Errorf("%s; 'anabranch cluster status' shows the progress", reason)
		}
	}
}

// explainNotReady names a node that is not ready and the reason, or returns "".
func (s *clusterStatus) explainNotReady() string {
	for _, n := range s.Nodes {
		switch {
		case n.Unreachable != "": // until the cluster is formed, only its address is known
			return fmt.Sprintf("node %s is unreachable: %s", cmp.Or(n.Node, n.Peer), n.Unreachable)
		case !n.Ready:
			return fmt.Sprintf("node %s: %s", n.Node, n.NotReady)
		}
	}
	return s.NodesUnknown
}

// findNode returns nil if no member has the id.
func (s *clusterStatus) findNode(id string) *clusterapi.NodeBody {
	if i := slices.IndexFunc(s.Nodes, func(n clusterapi.NodeBody) bool { return n.Node == id }); i >= 0 {
		return &s.Nodes[i]
	}
	return nil
}
