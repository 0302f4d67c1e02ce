package rpc

import (
	"errors"
	"fmt"
	"testing"

	"anabranch.dev/engine/node/internal/replica"
)

func TestErrorsKeepTheirIdentity(t *testing.T) {
	for _, c := range errorCodes {
		want := c.err
		if c.code == "not_leader" {
			want = replica.ErrNotLeader
		}
		sent := fmt.Errorf("group 3: %w", c.err)
		if got := decodeError(EncodeError(sent)); !errors.Is(got, want) || got.Error() != sent.Error() {
			t.Errorf("%q arrives as %q; want the same text, wrapping %q", sent, got, want)
		}
	}
}
