package core

import "anabranch.dev/state"

// outcomes is the part that counts what became of outside events, by origin: a partition or
// the API. Counters change in memory and are stored when the entry ends.
//
// Invariant: each event counts once, as applied, duplicate, ignored or dead letter, in the group
// where that was decided. A redrive moves its count, and a dismissal does not.
type outcomes struct {
	*txn
	counters    map[string]*counter // by origin
	dirty       []*counter
	byPartition map[Partition]*counter // spares formatting the origin
	// Events of one partition come in runs, so the last look-up is kept.
	lastPartition Partition
	lastCounter   *counter
}

var (
	tabCounter = newTable[counterRow](groupStageName, "counter") // row key: origin
	tabIgnored = newTable[ignoredRow]("!ignored", "counter")     // row key: origin
)

const apiOrigin = "api"

type counterRow struct {
	Applied     int64 `v:"applied"`
	Duplicates  int64 `v:"duplicates"`
	DeadLetters int64 `v:"dead_letters"`
}

// ignoredRow has a cell of its own. Release 0.1.0 decodes the whole group cell before it
// checks the feature level, and would take a new field there for damage.
type ignoredRow struct {
	Ignored int64 `v:"ignored"`
}

type counter struct {
	counterRow
	ignoredRow
	origin string
	dirty  bool
}

func loadOutcomes(t *txn) *outcomes {
	o := &outcomes{txn: t, counters: map[string]*counter{}, byPartition: map[Partition]*counter{}}
	o.scanCounters(func(origin string, row *counterRow) {
		k := o.ensureCounter(origin)
		k.counterRow, k.ignoredRow = *row, o.readIgnored(origin)
	})
	return o
}

func (o *outcomes) scanCounters(fn func(origin string, row *counterRow)) {
	o.openGroupCell().Scan(tabCounter, "", "", func(origin string, v state.Visitable) bool {
		fn(origin, v.(*counterRow))
		return true
	})
}

func (o *outcomes) openIgnoredCell() state.Cell {
	return o.openCell(o.groupShard, stageID(tabIgnored.Stage), "")
}

func (o *outcomes) readIgnored(origin string) ignoredRow {
	return rowOr(o.openIgnoredCell(), tabIgnored, origin, ignoredRow{})
}

// folded is a payload that the decoder has made of several events of one record. They share its
// outcome, so that counts don't depend on how a sender cuts its batches.
type folded interface{ CountFolded() int64 }

// countEvents returns how many outside events a primary message stands for. Its payload must be
// decoded. One that fails at the source has none, and counts once.
func countEvents(m *Message) int64 {
	if f, ok := m.Payload.Value.(folded); ok {
		return f.CountFolded()
	}
	return 1
}

func (o *outcomes) countApplied(m *Message)      { o.touchCounter(m).Applied += countEvents(m) }
func (o *outcomes) countDuplicate(m *Message)    { o.touchCounter(m).Duplicates += countEvents(m) }
func (o *outcomes) countIgnored(m *Message)      { o.touchCounter(m).Ignored++ }
func (o *outcomes) countDeadLetter(m *Message)   { o.touchCounter(m).DeadLetters += countEvents(m) }
func (o *outcomes) uncountDeadLetter(m *Message) { o.touchCounter(m).DeadLetters -= countEvents(m) }

// touchCounter returns the counter of a message's origin and marks it to be stored.
func (o *outcomes) touchCounter(m *Message) *counter {
	k := o.lastCounter
	switch p := (Partition{m.Cause.Topic, m.TopicID, m.Cause.Partition}); {
	case !m.isFromTopic():
		k = o.ensureCounter(apiOrigin)
	case p != o.lastPartition:
		if k = o.byPartition[p]; k == nil {
			k = o.ensureCounter(p.String())
			o.byPartition[p] = k
		}
		o.lastPartition, o.lastCounter = p, k
	}
	if !k.dirty {
		k.dirty, o.dirty = true, append(o.dirty, k)
	}
	return k
}

func (o *outcomes) ensureCounter(origin string) *counter {
	k := o.counters[origin]
	if k == nil {
		k = &counter{origin: origin}
		o.counters[origin] = k
	}
	return k
}

func (o *outcomes) flushCounters() {
	for _, k := range o.dirty {
		k.dirty = false
		o.groupCell.Set(tabCounter, k.origin, new(k.counterRow), 0)
		if k.Ignored > 0 {
			o.openIgnoredCell().Set(tabIgnored, k.origin, new(k.ignoredRow), 0)
		}
	}
	o.dirty = o.dirty[:0]
}
