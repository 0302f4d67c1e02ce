package acceptance

import (
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// While a node can neither read nor deliver, the words of the status, its exit code and
// /readyz all say so. All three recover when Kafka is back.
func TestStatusAndReadinessAgree(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // waits for an outage to become an alarm
	broker := startOwnKafka(t)
	makeTopics(t, broker.address())
	n := process.StartServe(t, configureSingleNode(t, broker.address(), ""))
	awaitHealth(t, n, health{allWell: true, readyz: http.StatusOK})

	broker.kill(t)
	n.Submit(order("undelivered", 1))
	awaitHealth(t, n, health{exitCode: 3, readyz: http.StatusServiceUnavailable})

	broker.restart(t)
	awaitHealth(t, n, health{allWell: true, readyz: http.StatusOK})
}

// health is what a person, a script and a load balancer each learn of a node.
type health struct {
	allWell          bool
	exitCode, readyz int
}

func awaitHealth(t *testing.T, n *process.Node, want health) {
	t.Helper()
	var got health
	var status string
	defer func() {
		if got != want {
			t.Errorf("health = %+v; want %+v\n%s", got, want, status)
		}
	}()
	process.WaitUntil(t, process.Timeout, "status, exit code and readiness agree", func() bool {
		resp, err := http.Get("http://" + n.HTTP + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		got.exitCode, status = n.RunCommand("cluster", "status")
		got.allWell, got.readyz = strings.Contains(status, "All is well"), resp.StatusCode
		return got == want
	})
}
