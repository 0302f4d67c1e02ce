package bench

import "testing"

// Go stamps no test binary, and this one runs in a checkout.
func TestCommitIgnoresTheWorkingDirectory(t *testing.T) {
	if got := Commit(); got != "unknown" {
		t.Errorf("Commit() = %q; want unknown", got)
	}
}
