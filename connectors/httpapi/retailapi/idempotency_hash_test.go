package retailapi

import (
	"testing"

	"anabranch.dev/operators/event"
)

// A retry may reach a node that has other recipient types.
func TestIdempotencyHashIgnoresSealedValues(t *testing.T) {
	var hashes []string
	for _, sealed := range []string{"", "one", "other"} {
		buyer := []event.Identifier{{Type: "account", Value: "pseudonym", Sealed: sealed}}
		claim, err := claimOf("k-1", &event.OrderPlaced{Order: "W-1", Customer: buyer})
		if err != nil {
			t.Fatal(err)
		}
		hashes = append(hashes, claim.Content)
	}
	if hashes[0] != hashes[1] || hashes[0] != hashes[2] {
		t.Errorf("the hashes are %q; want them equal", hashes)
	}
}
