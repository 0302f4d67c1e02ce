package pebblestate

import (
	"bytes"
	"encoding/binary"
	"slices"

	"anabranch.dev/state"
)

// ReportChanges has the writer call report after each run, with the keys of some stages that the run has changed.
// A browser that is opened afterwards sees the changes. It must be called before [Store.Run], and report must not block.
func (s *Store) ReportChanges(stages []state.StageID, report func([]state.ChangedKeys)) {
	s.writer.changes = &changeSink{stages: stages, report: report}
}

// changeSink notes the cells of the rows that pass through it.
type changeSink struct {
	rowSink
	stages  []state.StageID
	report  func([]state.ChangedKeys)
	changed []state.ChangedKeys
	done    []byte // the prefix of a cell that is noted, or of a stage that is not reported
}

// stagePrefixBytes is the length of a row's key up to its cell's key: the space, the shard and the stage.
const stagePrefixBytes = 7

func (s *changeSink) set(key, value []byte) error {
	s.noteCell(key)
	return s.rowSink.set(key, value)
}

func (s *changeSink) delete(key []byte) error {
	s.noteCell(key)
	return s.rowSink.delete(key)
}

func (s *changeSink) noteCell(key []byte) {
	if s.done != nil && bytes.HasPrefix(key, s.done) {
		return
	}
	shard, stage := shardOfKey(key), state.StageID(binary.BigEndian.Uint32(key[3:]))
	if n := len(s.changed); n == 0 || s.changed[n-1].Shard != shard || s.changed[n-1].Stage != stage {
		if !slices.Contains(s.stages, stage) {
			s.done = key[:stagePrefixBytes]
			return
		}
		s.changed = append(s.changed, state.ChangedKeys{Shard: shard, Stage: stage})
	}
	s.done = key[:cellLen(key)]
	last := &s.changed[len(s.changed)-1]
	last.Keys = append(last.Keys, s.done[stagePrefixBytes:len(s.done)-1]...) // a stored key ends with 0 and 1
}

// endRun reports what a run has changed, once Pebble has it.
func (s *changeSink) endRun() {
	s.report(s.changed)
	s.rowSink, s.changed, s.done = nil, nil, nil
}
