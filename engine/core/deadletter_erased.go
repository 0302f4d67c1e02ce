package core

import (
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/engine/core/internal/mention"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file keeps erased people out of the dead letters that are made after their erasure. No operator could do that:
// an event may fail before any handler, or in another shard than the person's. But every group hears of every erased name.

// tabErasedName is the set of all names that were erased from feature.ErasedBuyers on. Row key: the name's XXH3-128.
// It is the same in all groups, so it is kept like a broadcast table, which a [Regrouping] copies.
var (
	tabErasedName   = newTable[numberRow]("!erased", "names", func(t *state.Table) { t.Piecemeal = true })
	stageErasedName = stageID(tabErasedName.Stage)
)

func erasedNameKey(name string) string {
	sum := xxh3.HashString128(name).Bytes()
	return string(sum[:])
}

func (d *deadLetters) openErasedNames() state.Cell {
	return d.openCell(d.groupShard, stageErasedName, broadcastKey)
}

func (d *deadLetters) addErasedName(name string) {
	if name != "" && d.level >= feature.ErasedBuyers {
		d.openErasedNames().Set(tabErasedName, erasedNameKey(name), &numberRow{}, 0)
	}
}

// removeErased takes the key and the message out of a new letter if they name an erased person. value is the decoded
// message, or nil. An event from a topic can still be redriven, because it is read again.
func (d *deadLetters) removeErased(shard state.Shard, l *operators.DeadLetter, value state.Visitable) {
	if d.level < feature.ErasedBuyers || d.isErasureStep(shard, l) {
		return
	}
	names := d.openErasedNames()
	if keymeta.IsEmptyTable(names, tabErasedName) {
		return
	}
	isErased := mention.Finder(func(name string) bool { return names.Get(tabErasedName, erasedNameKey(name)) != nil })
	namesErased := func(f operators.Field) bool { return isErased.FindInText(f.Value) } // as the id of a timer may
	if !isErased.FindInText(l.Key) && !isErased.FindInValue(value, d.level) && !slices.ContainsFunc(l.Fields, namesErased) {
		return
	}
	l.Key, l.Payload = "", state.Nested{}
	l.Fields = slices.DeleteFunc(slices.Clone(l.Fields), namesErased) // the entry may share them
	if !l.External && l.Port != 0 {
		l.Port = 0
		d.addForgotten("dead_letters", 1)
	}
}

// isErasureStep reports whether a letter is a timer of a key whose erasure is unfinished. Only its redrive can finish that.
func (d *deadLetters) isErasureStep(shard state.Shard, l *operators.DeadLetter) bool {
	return strings.HasPrefix(l.Type, "timer:") && d.openCell(shard, stageErasing, "").Get(tabErasing, makeErasingKey(l.Stage, l.Key)) != nil
}
