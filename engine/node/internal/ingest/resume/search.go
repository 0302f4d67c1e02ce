// Package resume finds the place in a mirror of a Kafka partition up to which the original was applied.
//
// A mirror has the original's records in order, with their timestamps, up to some point. That point may be before or
// after the last applied record. Records that producers wrote to the mirror directly may follow.
//
// The package uses no offset of the original and no checkpoint of the mirror, and does no I/O. Start at [Search].
package resume

import (
	"errors"
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Search looks at a mirror's committed records, in order, from the first one with a timestamp of [Search.From] or later.
//
// It ends at the last applied record. If the mirror lacks that record, reading resumes at the first record that has a
// later timestamp than all applied records. No record after that one may be as old as an applied record, because a
// bookmark knows nothing of the records from before the upgrade, or from before the topic's start.
type Search struct {
	wanted core.Bookmark
	readAt state.Time

	seen         core.Bookmark // of the records so far
	offset       int64         // where to resume, if isFound or hasNewer
	isFound      bool
	hasNewer     bool // a record is newer than all applied records
	isDisordered bool // an older record follows such a record
	isAppendTime bool
}

// clockSlack is how far a producer's clock may be ahead of log time. A failover takes longer than that.
const clockSlack = 10 * state.Second

// NewSearch returns a search for the end of the applied records. Without a bookmark, the partition was at its end at
// from.ReadAt, so the records up to that time count as applied.
func NewSearch(from *core.Resume) *Search {
	s := &Search{wanted: from.Bookmark, readAt: from.ReadAt}
	s.wanted.Latest = from.LatestApplied()
	return s
}

// From returns the timestamp at which the search begins. It does not rely on a producer's clock that was ahead.
func (s *Search) From() state.Time { return min(s.wanted.LastTime(), s.readAt) }

// AddRecord takes the next record, and reports whether the search needs more.
func (s *Search) AddRecord(r *connectors.RawRecord) bool {
	s.isAppendTime = r.IsAppendTime
	switch isNewer := r.Time > s.wanted.Latest; {
	case isNewer && s.isFound:
		return false
	case isNewer && !s.hasNewer:
		s.offset, s.hasNewer = r.Offset, true
		return true
	case s.hasNewer:
		s.isDisordered = !isNewer
		return isNewer
	}
	hash := core.HashRecord(r.Key, r.Value, r.Time)
	s.seen.AddRecord(hash, r.Time)
	isMatch := s.wanted.Records > 0 && hash == s.wanted.Hash
	if s.seen.Latest < s.wanted.Latest {
		// An anchor from a clock that was far ahead says nothing about the records after the match. If retention or
		// compaction has removed that anchor, the hash alone has to do.
		if isMatch && s.wanted.Behind > clockSlack {
			s.offset, s.isFound = r.Offset+1, true
		}
		return true
	}
	// An earlier match was an identical record. The run may be longer here, because a bookmark skips records that
	// bring no event.
	s.offset, s.isFound = r.Offset+1, isMatch && s.seen.Run >= s.wanted.Run
	return !s.isFound
}

// Finish returns where to resume, and how that was chosen. end is the offset after the mirror's records.
func (s *Search) Finish(end int64) (offset int64, method string, err error) {
	switch {
	case s.isFound:
		return s.offset, connectors.ResumeMatched, nil
	case s.isAppendTime:
		return 0, "", errors.New("the brokers have replaced the records' timestamps " +
			"(message.timestamp.type=LogAppendTime), so the applied records cannot be recognised")
	case s.seen.Records > 0 && s.seen.LastTime() > s.readAt+clockSlack:
		return 0, "", fmt.Errorf("an applied record has the timestamp %s, which was in the future, "+
			"so a record of %s may be either applied or new", s.wanted.Latest, s.seen.LastTime())
	case s.isDisordered:
		return 0, "", fmt.Errorf("the record at offset %d is newer than all applied records, but an older record "+
			"follows it, so either may have been applied", s.offset)
	case s.hasNewer:
		end = s.offset
	}
	if s.wanted.Records == 0 {
		return end, connectors.ResumeByTime, nil
	}
	return end, connectors.ResumeBehind, nil
}
