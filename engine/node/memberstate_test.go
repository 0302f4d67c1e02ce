package node

import (
	"fmt"
	"testing"

	"anabranch.dev/connectors"
)

func TestRemoveNeedsQuorum(t *testing.T) {
	t.Parallel()
	r := startSome(t, 3, nil)
	n2 := r.nodes[1]
	r.stop(2)
	eventually(t, "n3 is missed", func() bool { return !n2.peers.ViewOf("n3").IsFresh() && !r.nodes[0].peers.ViewOf("n3").IsFresh() })
	again(t, "drain", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n1", false) })
	refused(t, "2 nodes would remain, with 1 reachable and voting in every group, but a quorum needs 2; unreachable or not voting: n3",
		func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", false) })
	refused(t, "no other member could take over", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n2", false) })
	refused(t, "n3 does not respond", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n3", false) })
	refused(t, "n7 is not a member", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n7", false) })
	again(t, "remove", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n3", true) })
	r.becomes("n3", "removed")
	r.start(2) // it was off, and is told
	r.removed(2)
	again(t, "remove", func() (connectors.Membership, error) { return n2.RemoveNode(patient(t), "n1", false) })
	r.removed(0)
	eventually(t, "n2 is alone", n2.dir.IsAlone)
	refused(t, "no other member could take over", func() (connectors.Membership, error) { return n2.DrainNode(patient(t), "n2", false) })
	for i := range 20 {
		r.submit(1, fmt.Sprint("e", i), "a")
	}
	r.expect("a", 20)
}
