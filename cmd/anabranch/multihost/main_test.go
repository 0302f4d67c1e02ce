//go:build linux

package multihost

import (
	"fmt"
	"os"
	"testing"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/hosts"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

// runOnHosts calls body in an isolated network; see [hosts.Run].
func runOnHosts(t *testing.T, body func(*hosts.Network)) {
	t.Helper()
	tier.Require(t, tier.Full)
	apachekafka.Require(t)
	hosts.Run(t, []string{process.ProgramSetting()}, body)
}

// runWithOneAndThreeGroups runs a test as the subtests groups=1 and groups=3.
func runWithOneAndThreeGroups(t *testing.T, test func(t *testing.T, groups int)) {
	t.Helper()
	for _, groups := range []int{1, 3} {
		t.Run(fmt.Sprint("groups=", groups), func(t *testing.T) { test(t, groups) })
	}
}

// readLoadAverage returns the machine's load, which belongs beside every timing.
func readLoadAverage(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		t.Fatal(err)
	}
	var lastMinute string
	if _, err := fmt.Sscan(string(text), &lastMinute); err != nil {
		t.Fatal(err)
	}
	return lastMinute
}
