package sim

import (
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// kafka is the simulated broker: input partitions, and output topics behind
// transactions.
type kafka struct {
	w         *world
	topics    []*topic
	inputs    []*partition // including those of deleted topics
	ids       int          // topic ids assigned
	gap       leader.GapPolicy
	delayed   int       // delayed inputs still to come
	outputs   []*output // one per group
	records   []*operators.Record
	writers   []*output  // the writer of each record
	downUntil state.Time // end of the current outage
}

// partition is one input partition.
type partition struct {
	partition core.Partition
	id        connectors.PartitionID
	records   []connectors.RawRecord // in order of offset; holes between them
	start     int64                  // records below are gone
	end       int64                  // next offset
	stable    int64                  // what read_committed may see
	gone      bool                   // with its topic
	recreated bool                   // of a recreated topic
}

func newKafka(w *world) *kafka {
	k := &kafka{w: w, gap: leader.GapSkip}
	if w.cfg.Clock == core.ClockWall && w.rng.IntN(2) == 0 {
		k.gap = leader.GapStop
	}
	for _, in := range w.workload.Topics() {
		t := &topic{alias: in.Alias, declared: in.Partitions}
		for _, declared := range w.plan.Topics {
			t.first = t.first || declared.Alias == in.Alias && declared.Input && declared.First
		}
		k.topics = append(k.topics, t)
		k.createTopic(t, in.Partitions)
	}
	for g := range w.cfg.Groups {
		k.outputs = append(k.outputs, &output{group: g, incarnation: w.incarnation, epochs: make([]int, slots)})
	}
	return k
}

func (k *kafka) isReadFirst(alias string) bool {
	t := k.findTopic(alias)
	return t != nil && t.first
}

// isMasterDataApplied reports whether the topics that are read first are applied to their ends, no message
// is on its way between groups, and no command waits. Policies are sent as commands.
func (k *kafka) isMasterDataApplied() bool {
	for _, p := range k.inputs {
		if next, _ := k.appliedOffset(p); k.isReadFirst(p.partition.Topic) && next < p.end {
			return false
		}
	}
	for _, g := range k.w.groups {
		if l := g.leader; !l.isActive() || l.r.applied < len(g.log) || l.machines.Lanes.Depth() > 0 {
			return false
		}
	}
	return len(k.w.clients.waiting) == 0
}

func (k *kafka) findPartition(p core.Partition) *partition {
	for _, in := range k.inputs {
		if in.partition == p {
			return in
		}
	}
	return nil
}

// produceInput appends a record, sometimes with a transaction marker or after a hole
// such as compaction or an abort leaves.
func (k *kafka) produceInput(in Input) {
	t := k.findTopic(in.Topic)
	if t == nil || in.Partition >= t.declared {
		k.w.failf("workload: no partition %d of topic %q", in.Partition, in.Topic)
		return
	}
	p := t.partitions[in.Partition]
	if added := len(t.partitions) - t.declared; added > 0 && k.w.rng.IntN(3) == 0 {
		p = t.partitions[t.declared+k.w.rng.IntN(added)]
	}
	if k.w.content.IntN(10) == 0 {
		p.end += 1 + k.w.content.Int64N(3)
		k.w.countPath("hole in an input")
	}
	r := connectors.RawRecord{Offset: p.end, Value: in.Value, Time: k.w.now}
	if in.Value == nil {
		for i := range in.Events {
			k.w.registerType(&in.Events[i])
		}
		value, err := k.w.codec.Append(nil, core.Level, &core.Range{Time: in.Mark, Events: in.Events})
		if err != nil {
			k.w.failf("encode input: %w", err)
		}
		r.Value, r.Key = value, encodedKey
	}
	p.records = append(p.records, r)
	p.end++
	if k.w.content.IntN(6) == 0 {
		p.records = append(p.records, connectors.RawRecord{Offset: p.end, Control: true})
		p.end++
		k.w.countPath("control record")
	}
	end := p.end
	k.w.runAfter(k.w.randomTime(10, 5*state.Millisecond), func() { k.advanceStable(p, end) })
}

// encodedKey marks records in the log's own encoding.
var encodedKey = []byte("encoded")

// decoder reads what produceInput writes: the log's encoding, or raw bytes for the
// workload's [Decoder].
type decoder struct {
	w     *world
	bytes Decoder
}

func (w *world) newDecoder() decoder {
	d, _ := w.workload.(Decoder)
	return decoder{w, d}
}

func (d decoder) Decode(alias string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	if string(r.Key) != string(encodedKey) && d.bytes != nil {
		return d.bytes.Decode(alias, r, emit)
	}
	var in core.Range
	if err := d.w.codec.Decode(r.Value, &in); err != nil {
		emit(operators.Event{Reject: &operators.Reject{Code: "undecodable"}})
		return operators.Mark{}
	}
	for i := range in.Events {
		d.w.decodePayload(&in.Events[i])
		emit(in.Events[i])
	}
	return operators.Mark{Time: in.Time}
}

// advanceStable advances the last stable offset and wakes the readers.
func (k *kafka) advanceStable(p *partition, end int64) {
	if end <= p.stable {
		return
	}
	p.stable = end
	for _, g := range k.w.groups {
		for _, r := range g.replicas {
			if r.lead == nil || !r.lead.alive {
				continue
			}
			if rd := r.lead.readers[p.id]; rd != nil {
				rd.scheduleFetch(k.w.randomTime(10, 2*state.Millisecond))
			}
		}
	}
}

// reader is a leader's fetcher of one partition.
type reader struct {
	l           *leadership
	p           *partition
	position    int64
	assigned    int // counts assignments
	paused      bool
	silentUntil state.Time // its broker answers nothing before
	fetchAt     state.Time // when the pending fetch is due, 0 if there is none
}

// performAction does what the intake asks of the fetcher.
func (l *leadership) performAction(a leader.Action) {
	rd := l.readers[a.Partition]
	if rd == nil {
		for _, p := range l.w.kafka.inputs {
			if p.id == a.Partition {
				rd = &reader{l: l, p: p}
			}
		}
		l.readers[a.Partition] = rd
	}
	switch a.Kind {
	case leader.Assign:
		if rd.assigned > 0 {
			l.w.countPath("partition assigned anew")
		}
		rd.position, rd.paused = a.Offset, false
		rd.assigned++
	case leader.Pause:
		l.w.countPath("partition paused")
		rd.paused = true
	case leader.Resume:
		rd.paused = false
	case leader.Remove:
		delete(l.readers, a.Partition)
		return
	}
	rd.scheduleFetch(l.w.randomTime(10, state.Millisecond))
}

// scheduleFetch fetches after d, unless a fetch is due sooner or the partition is paused. So new
// records end a long poll.
func (rd *reader) scheduleFetch(d state.Time) {
	d = max(d, rd.silentUntil-rd.l.w.now)
	at := rd.l.w.now + d
	if rd.fetchAt != 0 && rd.fetchAt <= at || rd.paused {
		return
	}
	rd.fetchAt = at
	rd.l.w.runAfter(d, func() {
		if rd.fetchAt != at {
			return
		}
		rd.fetchAt = 0
		if rd.l.alive && !rd.paused && rd.l.readers[rd.p.id] == rd {
			rd.fetchRecords()
		}
	})
}

// fetchRecords reads the partition now and delivers the response after a delay.
func (rd *reader) fetchRecords() {
	w, p := rd.l.w, rd.p
	f := connectors.Fetch{Partition: p.id, From: rd.position, Position: rd.position, Stable: p.stable}
	switch {
	case w.cuts.separates(rd.l.r.id, brokerEnd):
		rd.scheduleFetch(200 * state.Millisecond)
		return
	case w.faultOneIn(200):
		w.countPath("fetch lost")
		rd.scheduleFetch(w.randomTime(state.Millisecond, 50*state.Millisecond))
		return
	case w.cfg.Outage != nil && w.faultOneIn(30):
		w.countPath("partition silent for seconds")
		rd.silentUntil = w.now + w.randomTime(0, 2*state.Second)
		rd.scheduleFetch(0)
		return
	case p.gone:
		f.Err = connectors.ErrTopicChanged
	case rd.position < p.start:
		f.Err, f.Start = connectors.ErrOutOfRange, p.start
		w.countPath("offset out of range")
	case rd.position < p.stable:
		rd.fillFetch(&f)
	}
	again := state.Second
	if w.cfg.Outage != nil { // the order of records depends on answers as frequent as the real fetcher's
		again, f.AsOf, f.Wait = 200*state.Millisecond, w.now.Wall(), 100*time.Millisecond
	}
	switch {
	case f.Err != nil:
		again = w.randomTime(100*state.Millisecond, state.Second)
	case f.Position < p.stable:
		again = w.randomTime(20, 2*state.Millisecond)
	}
	alias := p.partition.Topic
	w.runAfter(w.randomTime(20, 3*state.Millisecond), func() {
		if rd.l.isActive() {
			b := leader.DecodeFetch(w.newDecoder(), alias, &f)
			rd.l.machines.Intake.AddBatch(b, rd.l.now())
			rd.l.driveMachines()
		}
	})
	rd.scheduleFetch(again)
}

// fillFetch adds a random number of records.
func (rd *reader) fillFetch(f *connectors.Fetch) {
	limit := 1 + rd.l.w.rng.IntN(12)
	f.Position = rd.p.stable
	for _, r := range rd.p.records {
		if r.Offset < rd.position || r.Offset >= rd.p.stable {
			continue
		}
		if len(f.Records) == limit {
			f.Position = f.Records[limit-1].Offset + 1
			break
		}
		f.Records = append(f.Records, r)
	}
	rd.position = f.Position
}

// decodeRecord returns the events of record i of an input partition.
func (w *world) decodeRecord(p *partition, i int) (events []operators.Event) {
	r := &p.records[i]
	if r.Control {
		return nil
	}
	w.newDecoder().Decode(p.partition.Topic, r, func(e operators.Event) {
		e.Offset, e.Index = r.Offset, int64(len(events))
		events = append(events, e)
	})
	return events
}
