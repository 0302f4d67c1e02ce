package sim

import (
	"encoding/hex"
	"fmt"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// checkInvariants checks a cluster at rest: first the engine's invariants, then the workload's.
func (w *world) checkInvariants(checkers []Checker) {
	for _, p := range w.kafka.inputs {
		if next, _ := w.kafka.appliedOffset(p); p.gone { // unread records were deleted with the topic
			w.markLost(p, next, p.end)
		}
	}
	f := &Final{Config: w.cfg, Plan: w.plan, Records: w.kafka.records, GroupOf: w.groupOf, Counts: w.report.Counts, Lost: w.lostEvents}
	sum := xxhash.New()
	for _, g := range w.groups {
		for _, r := range g.replicas {
			if err := r.store.Verify(); err != nil {
				w.failf("g%d r%d: a stored row was changed: %w", g.id, r.id, err)
			}
		}
		r := g.leader.r
		view := core.WithInlineRows(r.store.View(), w.plan, w.codec)
		f.Groups = append(f.Groups, FinalGroup{Core: r.core, View: view})
		rows := w.tableRows(view)
		for _, row := range rows {
			sum.WriteString(row)
		}
		w.checkOutput(w.kafka.outputs[g.id])
		if !w.cfg.SkipReapplying {
			w.checkModels(g, rows)
			w.checkValues(g)
		}
		w.inspectStore(g.id, r.store)
	}
	w.report.Tables = fmt.Sprintf("%016x", sum.Sum64())
	w.checkAccounts(f)
	w.checkNumbers()
	f.Logs, f.Consumers = openLogs(w), listConsumers(w)
	for _, check := range checkers {
		w.errs = append(w.errs, check(f)...)
	}
	if w.cfg.AlsoCheck != nil {
		w.errs = append(w.errs, w.cfg.AlsoCheck(f)...)
	}
	for _, g := range f.Groups {
		if err := g.View.Close(); err != nil {
			w.failf("close view: %w", err)
		}
	}
}

// inspectStore checks the core's own rows, as `anabranch verify` does.
func (w *world) inspectStore(group int, store *memstate.Store) {
	var shards []state.Shard
	store.Digests(func(_ uint64, all []state.ShardDigest) {
		for _, d := range all {
			shards = append(shards, d.Shard)
		}
	})
	cfg := w.coreConfig(group, w.incarnation, feature.Newest)
	if err := core.Inspect(cfg, store.View(), shards, func(place, what string) { w.failf("g%d: %s: %s", group, place, what) }); err != nil {
		w.failf("g%d: inspect: %w", group, err)
	}
}

// pendingWork describes something the cluster still has to do, or returns "" if it is at rest.
func (w *world) pendingWork() string {
	if w.pausing {
		return "the cluster does not come to rest in its pause"
	}
	if n := len(w.clients.waiting); n > 0 {
		return fmt.Sprintf("command %s/%s has no answer", w.clients.waiting[0].in.Command.Source, w.clients.waiting[0].in.Command.ID)
	}
	for _, g := range w.groups {
		if what := g.pendingWork(); what != "" {
			return fmt.Sprintf("g%d: %s", g.id, what)
		}
	}
	return ""
}

func (g *group) pendingWork() string {
	l := g.leader
	if l == nil || !l.isReady() {
		return "no leader that reads all partitions"
	}
	if l.leap != 0 {
		return "the clock of its leader is wrong"
	}
	for _, r := range g.replicas {
		if !r.up || r.applied < len(g.log) {
			return fmt.Sprintf("replica %d has applied %d of %d", r.id, r.applied, len(g.log))
		}
	}
	for _, p := range l.listInputs() {
		if l.machines.Intake.Source(p.partition) == nil {
			return fmt.Sprintf("%s is not read", p.partition.String())
		}
	}
	for _, s := range l.machines.Intake.Sources() {
		p := g.w.kafka.findPartition(s.Partition())
		if p.gone {
			continue
		}
		if next, _ := l.r.core.NextOffset(s.Partition()); next != p.end {
			return fmt.Sprintf("%s is applied to %d of %d: %s", p.partition.String(), next, p.end, s.State(l.now()))
		}
	}
	for _, mv := range l.r.core.Moves() {
		return fmt.Sprintf("shard %d is %s", mv.Shard, mv.Phase)
	}
	if n, _ := l.r.core.OutboxDepth(); n > 0 || l.machines.Delivery.Depth() > 0 {
		return fmt.Sprintf("%d records to deliver: %s %s", n, l.machines.Delivery.State(), l.machines.Delivery.StateReason())
	}
	for _, s := range l.r.core.Partitions() {
		if g.w.kafka.findPartition(s.Partition).gone && !s.Idle && g.w.kafka.gap == leader.GapSkip {
			return fmt.Sprintf("%s, whose topic is gone, holds the event clock back", s.Partition.String())
		}
	}
	for _, t := range g.w.kafka.topics {
		if t.recreated && !g.w.kafka.mayReadRecreated(t) {
			return fmt.Sprintf("topic %s, made anew, is not accepted", t.alias)
		}
	}
	if g.w.upgrading && !g.isUpgraded() {
		return fmt.Sprintf("feature level %d of %d", l.r.core.Level(), feature.Newest)
	}
	if n := l.machines.Lanes.Depth(); n > 0 {
		return fmt.Sprintf("%d lane messages to send", n)
	}
	if n := l.machines.Proposer.InFlight(); n > 0 {
		return fmt.Sprintf("%d entries in flight", n)
	}
	if due := l.r.core.NextTimer(); due != 0 && due < max(l.now(), l.r.core.LogTime())+g.w.idleHorizon() && g.w.cfg.Clock == core.ClockWall {
		return fmt.Sprintf("a timer is due at %v", due)
	}
	return findPendingRepublish(l)
}

// idleHorizon is how long no timer may be due for the cluster to be at rest. After a
// recovery that lost lane messages, progress depends on timeouts.
func (w *world) idleHorizon() state.Time {
	if w.cfg.Lossy {
		return state.Minute
	}
	return 6 * state.Second // a delayed order waits for five
}

// checkOutput checks that a group's records are on Kafka exactly once and in order (V5).
// A past incarnation may lack its last ones.
func (w *world) checkOutput(o *output) {
	var seen []*operators.Record
	for i, rec := range w.kafka.records {
		if w.kafka.writers[i] == o {
			seen = append(seen, rec)
		}
	}
	for i, rec := range seen {
		if i >= len(o.emitted) || o.emitted[i] != rec.ID {
			w.failf("V5: g%d: record %d on Kafka is %s (shard %d outbox %d), decided was %s", o.group, i, rec.ID, rec.Shard, rec.Outbox,
				idAt(o.emitted, i))
			return
		}
	}
	if len(seen) < len(o.emitted) && o.incarnation == w.incarnation {
		w.failf("V5: g%d: %d records on Kafka, %d decided; the first missing is %s", o.group, len(seen), len(o.emitted), o.emitted[len(seen)])
	}
	if o.before != nil {
		w.checkOutput(o.before)
	}
}

func idAt(ids []string, i int) string {
	if i < len(ids) {
		return ids[i]
	}
	return "nothing"
}

// checkNumbers checks that each key's numbers start at 1 without gaps and that ids are
// unique (V5). A new incarnation continues from an earlier number and may repeat only
// unacknowledged records.
func (w *world) checkNumbers() {
	type key struct {
		topic, stage, key string
		life              uint64 // 0: any
	}
	last := map[key]uint64{}
	ids := map[string]bool{}
	for i, rec := range w.kafka.records {
		if isTombstone(rec) && rec.Number == 0 { // of a stale key
			continue
		}
		o := w.kafka.writers[i]
		k := key{topic: rec.Topic, key: rec.Key}
		if out := w.plan.Out(uint32(rec.Port)); out != nil {
			k.stage = out.Stage
		}
		top := last[k]
		last[k] = max(top, rec.Number)
		k.life = o.incarnation
		if w.cfg.Regroups || w.cfg.Restores > 0 { // numbers go on as in one life
			k.life = 1
		}
		if before, goesOn := last[k]; goesOn && rec.Number != before+1 || !goesOn && (rec.Number > top+1 || rec.Number != 1 && k.life == 1) {
			w.failf("V5: %s %s: number %d follows %d, in life %d of the cluster", rec.Topic, rec.Key, rec.Number, max(before, top), o.incarnation)
			return
		}
		last[k] = rec.Number
		switch {
		case !ids[rec.ID]:
		case !o.resent[rec.ID]:
			w.failf("V5: %s comes twice", rec.ID)
			return
		default:
			w.countPath("record on Kafka again after a recovery")
		}
		ids[rec.ID] = true
	}
}

// checkAccounts checks per partition that events = applied + duplicates + dead letters,
// and that only lost events are unread (V11). After a recovery of several groups, lane
// messages may be missing or doubled, so the sum is not checked.
func (w *world) checkAccounts(f *Final) {
	read, counted, there := map[string]int64{}, map[string]int64{}, map[string]int64{}
	for _, g := range f.Groups {
		for _, p := range g.Core.Partitions() {
			read[p.Partition.String()] = p.Events
		}
		g.Core.VisitCounters(func(origin string, applied, duplicates, dead, _ int64) {
			counted[origin] += applied + duplicates + dead
			w.report.Counts["duplicate event"] += duplicates
			w.report.Counts["dead letter"] += dead
		})
	}
	for _, rec := range f.Records {
		if d, ok := rec.Payload.Value.(*operators.DeadLetter); ok {
			w.countPath("dead letter: " + d.Code)
		}
	}
	for _, p := range w.kafka.inputs {
		name := p.partition.String()
		for i := range p.records {
			there[name] += int64(len(w.decodeRecord(p, i)))
		}
		if read[name] != counted[name] && (w.incarnation == 1 || w.cfg.Groups == 1 || w.cfg.Regroups || w.cfg.Restores > 0) {
			w.failf("V11: %s: %d events read, %d accounted for", name, read[name], counted[name])
		}
		if read[name]+w.lost[name] != there[name] {
			w.failf("V11: %s: %d events read and %d lost of %d", name, read[name], w.lost[name], there[name])
		}
		w.report.Events += there[name]
	}
}

// tableRows prints the operators' rows, one a line, in key order.
func (w *world) tableRows(view state.Reader) (rows []string) {
	var line, bytes []byte
	plans := map[state.TableID]bool{}
	for _, t := range w.plan.Tables() {
		plans[t.ID] = true
	}
	for s := range w.cfg.Shards + w.cfg.Groups {
		err := view.Rows(state.Shard(s), func(id state.CellID, t *state.Table, row string, v state.Visitable) bool {
			if plans[t.ID] {
				var err error
				if bytes, err = w.codec.Append(bytes[:0], core.Level, v); err != nil {
					w.failf("encode %s: %w", t, err)
					return false
				}
				line = append(append(strconv.AppendUint(line[:0], uint64(id.Shard), 10), ' '), t.String()...)
				line = strconv.AppendQuote(append(strconv.AppendQuote(append(line, ' '), id.Key), ' '), row)
				rows = append(rows, string(append(hex.AppendEncode(append(line, ' '), bytes), '\n')))
			}
			return true
		})
		if err != nil {
			w.failf("read shard %d: %w", s, err)
		}
	}
	return rows
}
