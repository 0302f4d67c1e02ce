package offline

import (
	"fmt"
	"path/filepath"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/raftlog"
)

// logTail replays the part of a log that follows a state.
type logTail struct {
	cfg      *config.Config
	replica  *Replica
	snapshot raftlog.InspectedSnapshot // the newest
	from     uint64                    // the snapshot's index if the state is a snapshot's, else 0

	applied, last, term, left uint64
	ended                     bool // the rest can't be used
	faults                    []string
}

// replayEntries applies entries up to the first that is unreadable or halts the group.
func (l *logTail) replayEntries(c *core.Core, applied uint64) (index, term uint64, err error) {
	if l.from == 0 && applied < l.snapshot.Index {
		return 0, 0, errStateTooOld
	}
	held := max(applied, l.from) // the last entry that the state includes
	l.applied, l.last = applied, held
	found := raftlog.Inspection{
		Dir: filepath.Join(l.replica.Dir, "log"), Group: uint64(l.replica.Group), Snapshot: l.snapshot.Index,
		Record: l.noteRecord,
		Entry:  func(index uint64, data []byte) error { return l.applyEntry(c, index, data) },
		Fault: func(place string, err error) {
			l.faults = append(l.faults, fmt.Sprintf("%s: %v", place, err))
			// Damage to entries that the state includes is harmless. A gap after them is
			// noticed at the next record.
			l.ended = l.ended || l.last > held && strings.HasPrefix(place, "log record")
		},
	}.Run()
	if found.First > held+1 || found.First == 0 && applied == 0 {
		return 0, 0, fmt.Errorf("log entries are missing: the log begins at entry %d, but the state is at entry %d",
			found.First, applied)
	}
	if l.term == 0 {
		l.term = l.snapshot.Term
	}
	l.left = max(found.Last, l.last) - l.last
	return l.last, l.term, nil
}

// noteRecord is called for each readable record.
func (l *logTail) noteRecord(index, term uint64) {
	switch {
	case l.ended:
	case index <= l.last:
		l.term = term // in case the record at l.last is unreadable
	case index == l.last+1:
		l.last, l.term = index, term
	case index > l.last:
		l.ended = true // something before it is missing
	}
}

// applyEntry applies the entry of the record noted last.
func (l *logTail) applyEntry(c *core.Core, index uint64, data []byte) error {
	if l.ended || index <= l.applied {
		return nil
	}
	var e core.Entry
	if err := l.cfg.Codec.Decode(data, &e); err != nil {
		l.ended = true
		l.last = index - 1
		return err
	}
	c.Apply(index, &e)
	if c.Halted() != nil {
		l.ended = true
		l.last = index - 1
		l.faults = append(l.faults, fmt.Sprintf("entry %d halts the group: %s", index, c.Halted().Code))
	}
	return nil
}
