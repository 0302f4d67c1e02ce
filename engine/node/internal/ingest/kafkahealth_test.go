package ingest

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/nodetest"
)

func TestOutageIsOneLineAndOneAlarm(t *testing.T) {
	var out bytes.Buffer
	cfg := nodetest.NewConfig(t)
	cfg.Log = slog.New(slog.NewTextHandler(&out, nil))
	in := newIdleInputs(t, cfg)
	for want := 1; want <= 2; want++ {
		for i := range int32(20) {
			err := fmt.Errorf("connection %d refused", i)
			in.kafka.recordResult(err)
			in.poller.trackFailures(&connectors.Fetch{Partition: connectors.PartitionID{Partition: i}, Err: err})
		}
		if got := strings.Count(out.String(), "\n"); got != want {
			t.Fatalf("%d lines; want %d:\n%s", got, want, &out)
		}
		in.kafka.warnedAt = in.kafka.warnedAt.Add(-outageLogEvery)
	}
	sources := []group.SourceStatus{{State: "reading"}, {State: "idle"}}
	early := in.ListAlarms(sources)
	in.kafka.faultSince = in.kafka.faultSince.Add(-outageLogEvery)
	if late := in.ListAlarms(sources); len(early) != 0 || len(late) != 1 || late[0].Code != "input_stalled" {
		t.Errorf("alarms at once = %v, later = %v; want none, then input_stalled", early, late)
	}
}
