package acceptance

import (
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
)

// stopRelease stops a node of a release. Releases up to 0.4.0 may close a state store while a reader is closing, and
// then report a leak. That is accepted, because users upgrade after such a stop too.
func stopRelease(t *testing.T, n *process.Node) {
	t.Helper()
	code := n.Terminate()
	stderr := n.Stderr()
	lastLine := stderr[strings.LastIndex(stderr, "\n")+1:]
	switch {
	case code == 1 && reportsOnlyLeaks(lastLine):
		t.Logf("the release has stopped with %q", lastLine)
	case code != 0:
		t.Fatalf("the release has stopped with exit code %d; want 0:\n%s", code, n.Output())
	}
}

var (
	leakError = regexp.MustCompile(
		`^(anabranch: )?group \d+: close state \S+: leaked (iterators|memtable reservation|snapshots)`)
	// Pebble lists its levels and tables after "leaked iterators".
	tableListLine = regexp.MustCompile(`^(L\d|  |$)`)
)

// reportsOnlyLeaks reads a release's exit message, which joins the lines of all errors with semicolons.
func reportsOnlyLeaks(message string) bool {
	for line := range strings.SplitSeq(message, "; ") {
		if !leakError.MatchString(line) && !tableListLine.MatchString(line) {
			return false
		}
	}
	return leakError.MatchString(message)
}

func TestOnlyLeaksOfAReleaseAreAccepted(t *testing.T) {
	const closing = "anabranch: group 0: close state /data/state: "
	const iterators = closing + "leaked iterators: current; L0.0:;   000005:[a;b#1,SET-c#2,SET]; "
	for _, c := range []struct {
		message string
		want    bool
	}{
		{closing + "leaked memtable reservation: 1048576", true},
		{iterators, true},
		{iterators + "; group 1: close state /data/state: leaked snapshots: 1 open snapshots", true},
		{iterators + "; close log /data/log: input/output error", false},
		{closing + "no space left on device", false},
		{"", false},
	} {
		if got := reportsOnlyLeaks(c.message); got != c.want {
			t.Errorf("reportsOnlyLeaks(%q) = %v; want %v", c.message, got, c.want)
		}
	}
}
