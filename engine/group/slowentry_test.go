package group

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"anabranch.dev/engine/core"
)

func TestSlowEntryIsLoggedWithItsHeaviestMessage(t *testing.T) {
	var text strings.Builder
	var slow slowEntryLog
	log, start := slog.New(slog.NewTextHandler(&text, nil)), time.Unix(1e9, 0)
	out := &core.Output{Index: 7, Messages: 40, Rows: 1000, Peak: core.Peak{Work: core.Work{Calls: 3, Rows: 900}, Stage: "inventory", Type: "stock.received"}}
	slow.noteEntry(log, start, slowEntryTime-1, &core.Entry{}, out)
	for _, after := range []time.Duration{0, time.Second, 2 * time.Second, slowEntryWarningEvery} {
		slow.noteEntry(log, start.Add(after), slowEntryTime, &core.Entry{}, out)
	}
	lines := strings.Split(strings.TrimSpace(text.String()), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], "messages=40 all_rows=1000 stage=inventory type=stock.received calls=3 rows=900") ||
		!strings.HasSuffix(lines[0], "slow_since_last_warning=0") || !strings.HasSuffix(lines[1], "slow_since_last_warning=2") {
		t.Errorf("the log is\n%s\nwant two warnings that name the message, and two slow entries between them", &text)
	}
}
