package retailcmd

import (
	"net/http"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// The same file gives the same idempotency key; an event's id is its key.
func TestOrderKey(t *testing.T) {
	var keys []string
	server := clitest.ServeAnswer(t, 200, `{"order":"W-1","decision":{"id":"d-1"},"lines":[]}`, func(r *http.Request) {
		keys = append(keys, r.Header.Get("Idempotency-Key"))
	})
	dir := t.TempDir()
	plain := clitest.WriteFile(t, dir, "plain.json", `{"order":"W-1"}`)
	named := clitest.WriteFile(t, dir, "named.json", `{"order":"W-1","id":"o-1"}`)
	for _, args := range [][]string{{"-f", plain}, {"-f", plain}, {"-f", named}, {"-f", plain, "--key", "mine"}} {
		if code, _, stderr := run(t, append([]string{"order", "place", "--addr", server}, args...)...); code != ui.ExitOK {
			t.Fatalf("order place %v = %d: %s", args, code, stderr)
		}
	}
	if keys[0] == "" || keys[0] != keys[1] || keys[2] != "o-1" || keys[3] != "mine" {
		t.Errorf("keys = %q", keys)
	}
}
