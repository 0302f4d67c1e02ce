package consequence

import (
	"maps"
	"slices"
)

// journal holds history's notes until one trial has come to the same events. That is nearly always within the same log
// entry. Notes that are never taken, because only history has such a call, are dropped by the second sweep.
type journal[N any] struct {
	byKey  map[string][]journalEntry[N] // oldest first
	sweeps int
}

type journalEntry[N any] struct {
	note   *N  // shared by all trials
	sweeps int // before it was added
}

func (j *journal[N]) addNote(key string, note *N) {
	if j.byKey == nil {
		j.byKey = map[string][]journalEntry[N]{}
	}
	j.byKey[key] = append(j.byKey[key], journalEntry[N]{note, j.sweeps})
}

// findNote returns a key's oldest note that matches, or nil.
func (j *journal[N]) findNote(key string, matches func(*N) bool) *N {
	for _, e := range j.byKey[key] {
		if matches(e.note) {
			return e.note
		}
	}
	return nil
}

// takeNote is findNote, and removes the note.
func (j *journal[N]) takeNote(key string, matches func(*N) bool) *N {
	entries := j.byKey[key]
	for i, e := range entries {
		if !matches(e.note) {
			continue
		}
		if len(entries) == 1 {
			delete(j.byKey, key)
		} else { // few come before it, while a bestseller may have thousands after it
			copy(entries[1:], entries[:i])
			j.byKey[key] = entries[1:]
		}
		return e.note
	}
	return nil
}

// drainNotes removes all notes, and visits their keys in order.
func (j *journal[N]) drainNotes(visit func(key string, newest *N)) {
	if len(j.byKey) == 0 {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(j.byKey)) {
		entries := j.byKey[key]
		visit(key, entries[len(entries)-1].note)
	}
	j.byKey = nil
}

func (j *journal[N]) sweepNotes() {
	for key, entries := range j.byKey {
		j.byKey[key] = slices.DeleteFunc(entries, func(e journalEntry[N]) bool { return e.sweeps < j.sweeps })
		if len(j.byKey[key]) == 0 {
			delete(j.byKey, key)
		}
	}
	j.sweeps++
}
