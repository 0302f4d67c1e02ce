package node

import (
	"testing"

	"anabranch.dev/connectors"
)

// A node that was off while the members changed learns it when it is back, also
// if it must go by the new list at once.
func TestOffDuringChange(t *testing.T) {
	t.Parallel()
	r := startSome(t, 4, nil)
	r.stop(2)
	r.start(3)
	again(t, "add", func() (connectors.Membership, error) { return r.nodes[0].AddNode(patient(t), "n4", r.cfgs[3].Peer) })
	r.becomes("n4", "member")
	r.submit(3, "e0", "a")
	r.stop(1) // without n3 there is no majority now
	r.start(2)
	r.becomes("n4", "member")
	eventually(t, "n3 answers n4", func() bool { return r.nodes[3].peers.ViewOf("n3").IsFresh() })
	r.submit(2, "e1", "a")
	r.start(1)
	r.ready()
	r.expect("a", 2)
	r.same()
}

// What is decided is carried out whoever leads: here the leader stops as soon as
// it has taken the change, and so does the node that joins.
func TestAddGoesOn(t *testing.T) {
	t.Parallel()
	r := startSome(t, 4, func(_ int, cfg *Config) { cfg.Groups = 2 })
	r.start(3)
	gone, asked := r.leader(), r.follower()
	again(t, "add", func() (connectors.Membership, error) { return r.nodes[asked].AddNode(patient(t), "n4", r.cfgs[3].Peer) })
	r.stop(3)
	r.stop(gone)
	r.start(3)
	r.becomes("n4", "member")
	r.sound(gone)
	r.start(gone)
	r.ready()
	r.becomes("n4", "member")
	r.submit(3, "e0", "a")
	r.expect("a", 1)
	r.same()
}
