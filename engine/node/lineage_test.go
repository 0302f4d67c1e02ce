package node

import "testing"

// All founders come to the same origin, and their sinks are given it.
func TestFoundersAgreeOnOrigin(t *testing.T) {
	t.Parallel()
	r := startRig(t, knowing(2, 2, 2))
	origin := ""
	for i, n := range r.nodes {
		id := n.dir.Identity()
		if got := id.Origin(); got == "" || i > 0 && got != origin {
			t.Errorf("node %d has the origin %q, the first %q", i+1, got, origin)
		} else {
			origin = got
		}
	}
	r.work("a")
}
