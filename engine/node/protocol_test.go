package node

import (
	"strings"
	"testing"

	"anabranch.dev/engine/node/internal/roster"
)

// The names are those that released builds send.
func TestCallsAreDispatched(t *testing.T) {
	n := idleNode(t)
	expect := func(from, method, want string) {
		t.Helper()
		if _, err := n.dispatchCall(t.Context(), from, method, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("dispatchCall(%s, %s) = %v; want %q", from, method, err, want)
		}
	}
	expect("n9", "hello", "hello: decode")
	expect("n9", "form", "was removed")
	expect("n2", "form", "form: decode")
	expect("n2", "formed", "formed: decode")
	expect("n2", "submit", roster.WaitingForInit)
	n.gate.Open()
	expect("n2", "other", "no call is named")
	for method := range strings.FieldsSeq(`admit remove digests status shards ask submit find_decision dead_letters dead_letter
		redrive skip transfer move moving import lanes advance members opened raise erasures repair_progress accept_clock
		hold_lanes begin_copy release_lanes copied read_copy drop_copy goodbye replica_set read_index pace topics set_topics
		use_topics pause resume ask_stale page open_rows read_rows close_rows keep_records records summary links dismiss`) {
		expect("n2", method, method+": decode")
	}
}
