package group

import (
	"log/slog"
	"time"

	"anabranch.dev/engine/core"
)

// slowEntryLog warns of entries that have held up a group, and names the heaviest message in each. Only the
// apply goroutine uses it.
type slowEntryLog struct {
	lastWarning time.Time
	unreported  int // slow entries since then
}

const (
	// slowEntryTime is how long an entry may take without a warning.
	slowEntryTime = 250 * time.Millisecond
	// slowEntryWarningEvery keeps an overloaded machine from flooding its log.
	slowEntryWarningEvery = 10 * time.Second
)

func (s *slowEntryLog) noteEntry(log *slog.Logger, began time.Time, took time.Duration, entry *core.Entry, out *core.Output) {
	if took < slowEntryTime {
		return
	}
	if began.Sub(s.lastWarning) < slowEntryWarningEvery {
		s.unreported++
		return
	}
	peak := &out.Peak
	log.Warn("entry was slow; this is its heaviest message", "entry", out.Index, "took", took.Round(time.Millisecond), "events", countEvents(entry),
		"messages", out.Messages, "all_rows", out.Rows,
		"stage", peak.Stage, "type", peak.Type, "calls", peak.Calls, "rows", peak.Rows, "bytes", peak.Bytes, "slow_since_last_warning", s.unreported)
	s.lastWarning, s.unreported = began, 0
}
