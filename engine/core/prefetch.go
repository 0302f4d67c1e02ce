package core

import (
	"strings"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/timerqueue"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// prefetcher is the part that names to the store the cells that will soon be opened: those of an
// entry's events and messages, and those in which timers and expiries come due. It writes no row,
// and no other part reads it, so replicas may differ in what they name.
type prefetcher struct {
	*txn
	placement  *placement
	watermarks *watermarks
	agenda     *agenda.Agenda
	timers     *timers
	dispatcher *dispatcher

	until       state.Time   // reminders up to this log time have been named
	clocksUntil []state.Time // the same for the index of each of [timers.clocks]
	cells       []state.CellID
	indexReader indexReader
}

// prefetchLead is the least log time by which a timer's cell is named before it is due, as long as
// entries keep coming. The most is twice that.
const prefetchLead = state.Second

// prefetchEntry runs before an entry's items.
func (p *prefetcher) prefetchEntry(store state.Prefetcher, e *Entry) {
	end := p.logTime
	for i := range e.Items {
		switch it := &e.Items[i]; {
		case it.Range != nil:
			end = max(end, it.Range.Time)
			for j := range it.Range.Events {
				p.nameEvent(&it.Range.Events[j], true)
			}
		case it.Command != nil:
			p.nameEvent(&it.Command.Event, false)
		case it.Lane != nil:
			p.nameMessages(it.Lane)
		}
	}
	if len(p.cells) == 1 { // it is opened at once
		p.cells = p.cells[:0]
	}
	if until := end + 2*prefetchLead; until < p.until || until >= p.until+prefetchLead {
		p.agenda.VisitUpcoming(p.until, until, p.nameCell)
		p.nameIndexed(until)
		p.until = until
	}
	if len(p.cells) > 0 {
		store.Prefetch(p.cells, p.until)
	}
	if clear(p.cells); cap(p.cells) > maxReusedCells {
		p.cells = nil
	}
	p.cells = p.cells[:0]
}

const maxReusedCells = 16 << 10

func (p *prefetcher) nameCell(id state.CellID) {
	if p.placement.servesShard(id.Shard) {
		p.cells = append(p.cells, id)
	}
}

func (p *prefetcher) nameEvent(e *operators.Event, fromTopic bool) {
	if r, code := p.dispatcher.resolveEvent(e, fromTopic); code == "" {
		p.nameCell(state.CellID{Shard: p.cfg.shardOf(r.key, r.input.Together), Stage: p.cfg.Plan.Stage(r.input.Port.Stage).ID, Key: r.key})
	}
}

func (p *prefetcher) nameMessages(l *Lane) {
	for i := range l.Messages {
		m := &l.Messages[i]
		if in := p.cfg.Plan.In(uint32(m.Port)); in != nil && (m.Kind == KindEvent || m.Kind == KindPrimary) {
			p.nameCell(state.CellID{Shard: state.Shard(l.To), Stage: p.cfg.Plan.Stage(in.Stage).ID, Key: m.Key})
		}
	}
}

// nameIndexed names the cells that the shards' indexes list. It expects an event clock to advance as
// far as log time does.
func (p *prefetcher) nameIndexed(logUntil state.Time) {
	for i := range p.timers.clocks {
		c, from, until := &p.timers.clocks[i], p.clocksUntil[i]+1, logUntil
		if c.stage != nil {
			until += p.watermarks.stageTime(c.stage) - p.logTime
		}
		for shard, bound := range c.bounds {
			if bound == 0 || bound > until || !p.placement.servesShard(state.Shard(shard)) {
				continue
			}
			keys, _ := p.indexReader.listDue(p.timers.indexCell(state.Shard(shard), c.key), max(bound, from), until)
			for _, rowKey := range keys {
				ref, _ := parseDueKey(state.Shard(shard), rowKey)
				p.nameCell(ref.CellID)
			}
		}
		if c.stage != nil && c.stage.Decl.Ordered {
			p.nameQueued(p.timers.findQueue(c.stage.ID), from, until)
		}
		p.clocksUntil[i] = until
	}
}

func (p *prefetcher) nameQueued(q *timerQueue, from, until state.Time) {
	q.VisitUpcoming(from, until, func(t timerqueue.Ref) {
		p.nameCell(state.CellID{Shard: t.Shard, Stage: q.stage.ID, Key: strings.Clone(t.Key)})
	})
}
