package core

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/engine/core/internal/triage"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// deadLetters is the part that keeps failed messages, to be listed, and redriven or dismissed.
//
// Invariants: a shard keeps at most [maxDeadLetters], and its head counts them. Each is
// also reported once on [DeadLetterTopic], without its payload. Ids sort by age in a shard.
type deadLetters struct {
	*txn
	placement *placement
	outbox    *outbox

	count int64 // in all shards of the group
	// indexes has the shards that were empty or full at some time since they were loaded. Loading reads no letter.
	indexes map[state.Shard]*triage.Index
}

// The topic alias and the event type of the records that report dead letters.
const (
	DeadLetterTopic = topology.DeadLetterTopic
	DeadLetterType  = "message.dead_lettered"
)

const (
	// Limit (events): Dead letters stored per shard.
	// Beyond (forgets dead_letters): The oldest dead letters of the commonest code and type are deleted. The metric
	// also counts a new dead letter that can't be redriven because an erased person's data was removed from it.
	maxDeadLetters = 4096
	evictedAtOnce  = 128 // by deleteCommonest, so that a flood reads a shard's letters only now and then
	maxDetailRunes = 600
)

var (
	tabDeadLetter     = newTable[operators.DeadLetter]("!dead", "letter", allowLargeRows) // row key: id
	tabDeadLetterHead = newTable[deadLetterHead]("!dead", "head")
	stageDeadLetter   = stageID(tabDeadLetter.Stage)
)

type deadLetterHead struct {
	Next  uint64 `v:"next"`
	Count int64  `v:"count"`
}

func (d *deadLetters) cellOf(shard state.Shard) state.Cell {
	return d.openCell(shard, stageDeadLetter, "")
}

func (d *deadLetters) readHead(shard state.Shard) deadLetterHead {
	return rowOr(d.cellOf(shard), tabDeadLetterHead, "", deadLetterHead{Next: 1})
}

func (d *deadLetters) loadShard(shard state.Shard) { d.count += d.readHead(shard).Count }

func (d *deadLetters) unloadShard(shard state.Shard) {
	d.count -= d.readHead(shard).Count
	delete(d.indexes, shard)
}

// addLetter sets a dead letter's id and time, stores it and reports it. value is its decoded message, or nil.
func (d *deadLetters) addLetter(shard state.Shard, l *operators.DeadLetter, value state.Visitable) {
	d.removeErased(shard, l, value)
	l.ID, l.LogTime = "", d.logTime
	d.storeLetter(shard, l)
	report := *l
	report.Payload = state.Nested{}
	d.outbox.appendRecord(shard, &operators.Record{Topic: DeadLetterTopic, Type: DeadLetterType, Key: l.ID, ID: l.ID, Number: 1,
		Cause: l.Cause, Bytes: uint64(d.cfg.Codec.Size(d.level, &report)), Payload: state.Nested{Value: &report}})
}

// storeLetter stores a dead letter, and gives it an id if it has none. The id includes the
// incarnation, because a restored cluster may reuse numbers. It is the row key, and sorts by age in its shard:
//
//	"dl-" | shard (4 hex digits) | "-" | incarnation less 1 (3) | number (9)
func (d *deadLetters) storeLetter(shard state.Shard, l *operators.DeadLetter) {
	cell, head := d.cellOf(shard), d.readHead(shard)
	if head.Count >= maxDeadLetters {
		d.makeRoom(shard)
		head = d.readHead(shard)
	}
	if l.ID == "" {
		l.ID = fmt.Sprintf("dl-%04x-%03x%09x", uint16(shard), (max(d.cfg.Incarnation, 1)-1)&0xfff, head.Next)
	}
	cell.Set(tabDeadLetter, l.ID, l, 0)
	cell.Set(tabDeadLetterHead, "", &deadLetterHead{head.Next + 1, head.Count + 1}, 0)
	d.count++
	if head.Count == 0 {
		d.indexes[shard] = &triage.Index{}
	}
	if index := d.indexes[shard]; index != nil {
		index.AddLetter(l.Code, l.Type, l.ID)
	}
}

func (d *deadLetters) makeRoom(shard state.Shard) {
	switch {
	case d.level >= feature.SteppedLetters:
		d.deleteLetter(shard, d.loadIndex(shard).ChooseLetter())
		d.addForgotten("dead_letters", 1)
	case d.level >= feature.DeadLetterTriage:
		d.deleteCommonest(shard)
	default:
		d.deleteOldest(shard)
	}
}

func (d *deadLetters) loadIndex(shard state.Shard) *triage.Index {
	if d.indexes[shard] == nil {
		index := &triage.Index{}
		d.meter.ScanRows(d.cellOf(shard), tabDeadLetter, "", "", func(id string, v state.Visitable) bool {
			l := v.(*operators.DeadLetter)
			index.AddLetter(l.Code, l.Type, id)
			return true
		})
		d.indexes[shard] = index
	}
	return d.indexes[shard]
}

func (d *deadLetters) findLetter(shard state.Shard, id string) *operators.DeadLetter {
	l, _ := d.cellOf(shard).Get(tabDeadLetter, id).(*operators.DeadLetter)
	return l
}

// deleteLetter deletes a dead letter, which must exist.
func (d *deadLetters) deleteLetter(shard state.Shard, id string) {
	cell, head := d.cellOf(shard), d.readHead(shard)
	if index := d.indexes[shard]; index != nil {
		l := d.findLetter(shard, id)
		index.RemoveLetter(l.Code, l.Type, id)
	}
	d.meter.CountRows(1)
	cell.Delete(tabDeadLetter, id)
	cell.Set(tabDeadLetterHead, "", &deadLetterHead{head.Next, head.Count - 1}, 0)
	d.count--
}

func (d *deadLetters) deleteOldest(shard state.Shard) {
	var oldest string
	d.meter.ScanRows(d.cellOf(shard), tabDeadLetter, "", "", func(id string, _ state.Visitable) bool {
		oldest = id
		return false
	})
	d.deleteLetter(shard, oldest)
	d.addForgotten("dead_letters", 1)
}

// deleteCommonest reads a shard's letters, and deletes the oldest ones of the commonest code and, within that, type.
func (d *deadLetters) deleteCommonest(shard state.Shard) {
	type kind struct{ code, eventType string }
	type letter struct {
		kind
		id             string
		ofCode, ofKind int // how many letters share its code, and its type too
	}
	letters := make([]letter, 0, maxDeadLetters)
	byCode, byKind := map[string]int{}, map[kind]int{}
	d.meter.ScanRows(d.cellOf(shard), tabDeadLetter, "", "", func(id string, v state.Visitable) bool {
		l := v.(*operators.DeadLetter)
		k := kind{l.Code, l.Type}
		letters = append(letters, letter{kind: k, id: id})
		byCode[k.code]++
		byKind[k]++
		return true
	})
	for i := range letters {
		l := &letters[i]
		l.ofCode, l.ofKind = byCode[l.code], byKind[l.kind]
	}
	slices.SortStableFunc(letters, func(a, b letter) int { return cmp.Or(b.ofCode-a.ofCode, b.ofKind-a.ofKind) })
	for _, l := range letters[:evictedAtOnce] {
		d.deleteLetter(shard, l.id)
	}
	d.addForgotten("dead_letters", evictedAtOnce)
}

// addDetail adds what a rejection says about its cause to a letter's fields.
func (d *deadLetters) addDetail(l *operators.DeadLetter, err error) {
	if r, ok := errors.AsType[*operators.Rejection](err); ok && r.Detail != "" && d.level >= feature.DeadLetterTriage {
		detail := fmt.Sprintf("%.*s", maxDetailRunes, r.DetailAt(d.level))
		l.Fields = append(l.Fields, operators.Field{Name: operators.FieldDetail, Value: detail})
	}
}

func findDetail(fields []operators.Field) string {
	for _, f := range fields {
		if f.Name == operators.FieldDetail {
			return f.Value
		}
	}
	return ""
}

// describeLetter tells the sender of a command what its dead letter is about.
func describeLetter(l *operators.DeadLetter) string {
	return cmp.Or(l.Type, l.Stage) + ": " + cmp.Or(findDetail(l.Fields), l.Code)
}

// deleteMentioning deletes the group's dead letters whose stored bytes contain name, all at once.
// From feature.SteppedLetters on, [letterSearch] does that.
func (d *deadLetters) deleteMentioning(name string) {
	for shard := range d.placement.ownedShards {
		if d.readHead(shard).Count == 0 {
			continue
		}
		var ids []string
		d.meter.ScanRows(d.cellOf(shard), tabDeadLetter, "", "", func(id string, v state.Visitable) bool {
			// A row that can't be encoded has no stored bytes.
			if b, err := d.cfg.Codec.Append(nil, d.level, v); err == nil && bytes.Contains(b, []byte(name)) {
				ids = append(ids, id)
			}
			return true
		})
		for _, id := range ids {
			d.deleteLetter(shard, id)
		}
	}
}

// DeadLetterShard returns the shard that a dead letter's id names.
func DeadLetterShard(id string) (state.Shard, bool) {
	if len(id) != 20 || id[:3] != "dl-" || id[7] != '-' {
		return 0, false
	}
	return parseShardKey(id[3:7])
}

// ListDeadLetters visits the dead letters of some shards in id order, until fn returns false.
func ListDeadLetters(r state.Reader, shards []state.Shard, fn func(d *operators.DeadLetter) bool) error {
	more := true
	for _, shard := range shards {
		err := r.Scan(state.CellID{Shard: shard, Stage: stageDeadLetter}, tabDeadLetter, "", "", func(_ string, v state.Visitable) bool {
			more = fn(v.(*operators.DeadLetter))
			return more
		})
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// FindDeadLetter returns the dead letter with this id, or nil.
func FindDeadLetter(r state.Reader, id string) (*operators.DeadLetter, error) {
	shard, ok := DeadLetterShard(id)
	if !ok {
		return nil, nil
	}
	v, err := r.Get(state.CellID{Shard: shard, Stage: stageDeadLetter}, tabDeadLetter, id)
	if v == nil || err != nil {
		return nil, err
	}
	return v.(*operators.DeadLetter), nil
}
