package process

import (
	"testing"
	"time"

	"anabranch.dev/internal/testing/heldport"
)

// FreePort is a port that nobody but who names it gets while the test runs, so
// that a process can start there, and start there again.
func FreePort(t testing.TB) int {
	t.Helper()
	return heldport.Take(t).Number
}

// FreePorts finds several.
func FreePorts(t testing.TB, n int) (ports []int) {
	t.Helper()
	for range n {
		ports = append(ports, FreePort(t))
	}
	return ports
}

// Until waits for a condition. The longer that takes, the more rarely it is asked
// for: a look at a cluster is work that keeps nodes from what they are waited for.
func Until(t testing.TB, bound time.Duration, what string, holds func() bool) {
	t.Helper()
	began, timeout := time.Now(), time.After(bound)
	for !holds() {
		pause := min(max(time.Since(began)/10, 20*time.Millisecond), 250*time.Millisecond)
		select {
		case <-time.After(pause):
		case <-timeout:
			t.Fatalf("not in %v: %s", bound, what)
		}
	}
}
