package core

import (
	"anabranch.dev/engine/core/internal/mention"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// letterSearch is the part that deletes the dead letters which mention an erased name.
//
// Any byte of a letter may be part of a name, so every letter has to be read. That is too much for one message.
// Names therefore wait in a queue, and a round reads the group's letters, shard by shard and a step at a time, for
// the first [maxRoundNames] of them together. [scheduler] takes the steps.
//
// Invariants: a name leaves the queue only after a whole round that began after its arrival. So the round also reads letters
// that were made after the erasure, but those no longer have the name; see [deadLetters.removeErased]. A frozen shard is
// searched like any other, and does not count as drained while it has letters and a name waits.
type letterSearch struct {
	*txn
	placement   *placement
	deadLetters *deadLetters

	head    searchHead
	names   *mention.Set // of the round; nil until a step needs it
	encoded []byte       // reused
}

const (
	// Limit (events): Dead letters that an erasure searches in one step.
	// Beyond (steps): The search continues in later steps. Until it ends, the erasure is incomplete and has the status
	// `undelivered`.
	stepLetters = 64
	// stepLetterBytes ends a step early, because a letter may hold a whole record.
	stepLetterBytes = 64 << 10
	// maxRoundNames bounds the rows that the first and the last step of a round read and delete.
	maxRoundNames = 1024
)

var (
	tabSoughtName = newTable[soughtName](groupStageName, "sought") // row key: its number in the queue
	tabSearchHead = newTable[searchHead](groupStageName, "search") // has a row only while a name waits
)

type soughtName struct {
	Name string `v:"name"`
}

// searchHead describes the queue, which holds the numbers Done+1 to Last, and the round. Between rounds, Taken is Done.
type searchHead struct {
	Done  uint64     `v:"done"`
	Taken uint64     `v:"taken"` // the last name of the round
	Last  uint64     `v:"last"`
	Shard uint64     `v:"shard"` // with From, the first letter that the round has not read
	From  string     `v:"from"`
	Due   state.Time `v:"due"` // of the next step
}

func loadLetterSearch(t *txn, p *placement, d *deadLetters) *letterSearch {
	return &letterSearch{txn: t, placement: p, deadLetters: d, head: rowOr(t.groupCell, tabSearchHead, "", searchHead{})}
}

func (s *letterSearch) isRunning() bool { return s.head.Last != 0 }

// nextDue returns when the next step is due, or 0 if no name waits.
func (s *letterSearch) nextDue() state.Time { return s.head.Due }

// mayChangeShard reports whether the search may yet delete some of a shard's rows.
func (s *letterSearch) mayChangeShard(shard state.Shard) bool {
	return s.isRunning() && s.deadLetters.readHead(shard).Count > 0
}

// addName queues a name. If no other waits, the first step comes before the next message.
func (s *letterSearch) addName(name string) {
	if s.head.Last > s.head.Taken && readSoughtName(s.groupCell, s.head.Last) == name {
		return // an erasure is announced by each stage that it reaches
	}
	if !s.isRunning() {
		s.head.Due = max(s.logTime, 1)
	}
	s.head.Last++
	s.meter.CountRows(1)
	s.groupCell.Set(tabSoughtName, packing.NumberKey(s.head.Last), &soughtName{name}, 0)
	s.storeHead()
}

// listNames returns the waiting names up to a number.
func (s *letterSearch) listNames(last uint64) (names []string) {
	cell := s.openGroupCell() // a regrouping asks between entries
	for n := s.head.Done + 1; n <= last; n++ {
		names = append(names, readSoughtName(cell, n))
	}
	return names
}

func readSoughtName(groupCell state.Cell, number uint64) string {
	return groupCell.Get(tabSoughtName, packing.NumberKey(number)).(*soughtName).Name
}

func (s *letterSearch) rewindTo(to state.Time) {
	if s.head.Due > to {
		s.head.Due = to
		s.storeHead()
	}
}

func (s *letterSearch) storeHead() {
	if s.isRunning() {
		s.groupCell.Set(tabSearchHead, "", new(s.head), 0)
	} else {
		s.groupCell.Delete(tabSearchHead, "")
	}
}

// takeStep goes on with the round, or begins one. It reports whether the round has ended.
func (s *letterSearch) takeStep() (ended bool) {
	if s.head.Taken == s.head.Done {
		s.head.Taken = min(s.head.Last, s.head.Done+maxRoundNames)
	}
	if s.names == nil {
		names := s.listNames(s.head.Taken)
		s.meter.CountRows(len(names))
		s.names = mention.NewSet(names)
	}
	s.head.Due = s.nextStep()
	ended = s.searchShards()
	if ended {
		s.endRound()
	}
	s.storeHead()
	return ended
}

// stepRoom is what a step may still read.
type stepRoom struct{ letters, bytes int }

func (r *stepRoom) isUsedUp() bool { return r.letters <= 0 || r.bytes <= 0 }

// searchShards reads a step's letters, and reports whether it has come to the end of the last shard.
func (s *letterSearch) searchShards() (ended bool) {
	room := stepRoom{stepLetters, stepLetterBytes}
	for shard := range s.placement.ownedShards {
		if uint64(shard) < s.head.Shard || s.deadLetters.readHead(shard).Count == 0 {
			continue
		}
		if uint64(shard) > s.head.Shard {
			s.head.Shard, s.head.From = uint64(shard), ""
		}
		s.head.From = s.searchShard(shard, s.head.From, &room)
		if s.head.From != "" {
			return false
		}
	}
	return true
}

// searchShard returns the id of the first letter for which there was no room, or "" if it has read all.
func (s *letterSearch) searchShard(shard state.Shard, from string, room *stepRoom) (next string) {
	var found []string
	s.meter.ScanRows(s.deadLetters.cellOf(shard), tabDeadLetter, "", from, func(id string, letter state.Visitable) bool {
		if room.isUsedUp() {
			next = id
			return false
		}
		room.letters--
		encoded, err := s.cfg.Codec.Append(s.encoded[:0], s.level, letter)
		if err != nil {
			return true // a row that can't be encoded has no stored bytes
		}
		s.encoded = encoded
		room.bytes -= len(encoded)
		if s.names.OccursIn(encoded) && !s.deadLetters.isErasureStep(shard, letter.(*operators.DeadLetter)) {
			found = append(found, id)
		}
		return true
	})
	for _, id := range found {
		s.deadLetters.deleteLetter(shard, id)
	}
	return next
}

func (s *letterSearch) endRound() {
	for n := s.head.Done + 1; n <= s.head.Taken; n++ {
		s.meter.CountRows(1)
		s.groupCell.Delete(tabSoughtName, packing.NumberKey(n))
	}
	s.names, s.encoded = nil, nil
	s.head.Done, s.head.Shard, s.head.From = s.head.Taken, 0, ""
	if s.head.Done == s.head.Last {
		s.head = searchHead{}
	}
}
