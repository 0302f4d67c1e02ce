package program_test

import (
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
)

func TestSendAndTailOwnEvents(t *testing.T) {
	port := strconv.Itoa(process.FreePort(t))
	dev := clitest.Start(t, depots, "dev", "--kafka-port", port, "--http", "127.0.0.1:0")
	addr := dev.AwaitOutput(`(?s)Kafka +127.0.0.1:` + port + `.*depots tail --addr (\S+)`)
	tail := clitest.Start(t, depots, "tail", "message.dead_lettered", "parcel.stuck", "--addr", addr)
	tail.AwaitOutput("following")
	file := clitest.WriteFile(t, t.TempDir(), "scan.json", `{"id":"1","type":"parcel.arrived","time":"2020-01-01T00:00:00Z","parcel":"P1","depot":"north"}`)
	for _, c := range [][2]string{{"--now=false", "clock_behind"}, {"--now", "applied"}} {
		if _, out, errs := clitest.Run(t, depots, "event", "send", "-f", file, c[0], "--addr", addr); !strings.Contains(out, c[1]) {
			t.Errorf("%v: %s%s", c, out, errs)
		}
	}
	tail.AwaitOutput("reason=clock_behind.*failed=parcel.arrived")
}
