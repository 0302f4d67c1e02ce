package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// resender gives a mirror of Kafka the output records of one group that it lacks. It stores nothing: what is missing
// is always read from the mirror, so it can be interrupted and repeated.
//
// It walks the records three times, because they may not fit in memory: to list their topics, to find the missing
// ones, and to send those.
type resender struct {
	cfg     *Config
	sink    connectors.Sink
	view    state.Reader        // has the copies of delivered records
	pending []*operators.Record // not acknowledged, so always sent if missing
	last    uint64              // the position of the last record that counts
	horizon state.Time          // see [core.ResendHorizonOf]
	moved   []state.Shard       // the shards that have changed groups, here or elsewhere
	only    []ShardNumber       // if set, only these shards' records are sent, up to these numbers
	resend  []string            // aliases of topics, besides those that the plan names
}

// OutputComparison is what a group has found in a mirror's output topics.
type OutputComparison struct {
	Topics []connectors.ComparedOutput // with aliases for names
	// HasNoCopies says that earlier records were delivered, and none of them could be looked for.
	HasNoCopies bool
	// Since is the time from which delivered records were looked for, or 0 if no earlier record was delivered.
	Since state.Time
	// Moved has the number of the first record to send, for each shard that has changed groups. Another group may have
	// earlier records of the same keys.
	Moved []ShardNumber
}

// ShardNumber is a number in one shard's outbox. The numbers continue when the shard moves.
type ShardNumber struct{ Shard, Number uint64 }

func findShard(list []ShardNumber, shard uint64) int {
	return slices.IndexFunc(list, func(s ShardNumber) bool { return s.Shard == shard })
}

// A resend batch is about as large as delivery's first, which passes a slow link within a transaction's timeout.
const resendBatchBytes = 512 << 10

// walkRecords visits the delivered records and then the pending ones, so each shard's records come in order.
func (rs *resender) walkRecords(fn func(r *operators.Record, out *connectors.OutRecord, isPending bool) error) error {
	isPending := map[uint64]bool{}
	for _, r := range rs.pending {
		isPending[r.Position] = true
	}
	visit := func(r *operators.Record) error {
		out, err := rs.cfg.Encoder.Encode(r)
		if err != nil {
			return fmt.Errorf("encode record %s: %w", r.ID, err)
		}
		return fn(r, &out, isPending[r.Position])
	}
	err := core.VisitCopies(&rs.cfg.Core, rs.view, func(r *operators.Record) error {
		if isPending[r.Position] || r.Position > rs.last {
			return nil
		}
		return visit(r)
	})
	for i := 0; i < len(rs.pending) && err == nil; i++ {
		err = visit(rs.pending[i])
	}
	return err
}

func (rs *resender) describeTopic(alias string) (topic topology.Topic) {
	for _, t := range rs.cfg.Core.Plan.Topics {
		if t.Alias == alias {
			topic = t
		}
	}
	// A compacted topic holds state, which would stay wrong without its latest record.
	topic.Resent = topic.Resent || topic.Compacted || slices.Contains(rs.resend, alias)
	return topic
}

// readMirror indexes the mirror's records from the time of the first record here.
func (rs *resender) readMirror(ctx context.Context) (connectors.OutputIndex, error) {
	reader, ok := rs.sink.(connectors.OutputReader)
	if !ok {
		return nil, errors.New("this program's sink cannot read the output topics")
	}
	topics, since := map[string]bool{}, state.TimeOf(rs.cfg.Wall())
	err := rs.walkRecords(func(r *operators.Record, out *connectors.OutRecord, _ bool) error {
		topics[out.Topic], since = true, min(since, r.Time)
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	return reader.ReadOutput(ctx, slices.Sorted(maps.Keys(topics)), since)
}

// missingRecord is a record that the mirror lacks.
type missingRecord struct {
	position, shard, number uint64
	time                    state.Time
	topic                   string
	isPending               bool
	isReplaced              bool // its topic is compacted, and has a later record of the same key
	isFirst                 bool // no earlier record of its partition was looked for
}

// findMissing returns the records that the mirror lacks, the number of records by topic, and
// [OutputComparison.Since].
func (rs *resender) findMissing(
	ctx context.Context,
) (missing []*missingRecord, counts map[string]int64, since state.Time, err error) {
	mirror, err := rs.readMirror(ctx)
	if err != nil {
		return nil, nil, 0, err
	}
	counts = map[string]int64{}
	seen, byKey := map[connectors.PartitionID]bool{}, map[[2]string][]*missingRecord{}
	err = rs.walkRecords(func(r *operators.Record, out *connectors.OutRecord, isPending bool) error {
		partition := connectors.PartitionID{Topic: out.Topic, Partition: mirror.PartitionOf(out)}
		key := [2]string{r.Topic, r.Key}
		if mirror.Contains(out) {
			for _, earlier := range byKey[key] {
				earlier.isReplaced = true
			}
			delete(byKey, key)
		} else {
			m := &missingRecord{position: r.Position, shard: r.Shard, number: r.Outbox, time: r.Time, topic: r.Topic,
				isPending: isPending, isFirst: !seen[partition]}
			missing = append(missing, m)
			if rs.describeTopic(r.Topic).Compacted {
				byKey[key] = append(byKey[key], m)
				// A moved shard's later record may be another group's.
				m.isReplaced = !isPending && slices.Contains(rs.moved, state.Shard(r.Shard)) && mirror.HasNewer(out)
			}
		}
		if len(seen) == 0 && r.Position > 1 {
			since = max(r.Time, rs.horizon) // a backlog is delivered long after it was decided
		}
		seen[partition] = true
		counts[r.Topic]++
		return ctx.Err()
	})
	return slices.DeleteFunc(missing, func(m *missingRecord) bool { return m.isReplaced }), counts, since, err
}

// compareMirror returns its findings, and the positions of the records to send.
func (rs *resender) compareMirror(ctx context.Context) (c OutputComparison, toSend map[uint64]bool, err error) {
	missing, counts, since, err := rs.findMissing(ctx)
	if err != nil {
		return c, nil, err
	}
	c.Since, toSend = since, map[uint64]bool{}
	checked := int64(0)
	for _, alias := range slices.Sorted(maps.Keys(counts)) {
		topic, isResent := connectors.ComparedOutput{Topic: alias, Checked: counts[alias]}, rs.describeTopic(alias).Resent
		for _, m := range missing {
			if m.topic != alias {
				continue
			}
			topic.From, topic.Until = min(cmp.Or(topic.From, m.time), m.time), max(topic.Until, m.time)
			topic.IsUnchecked = topic.IsUnchecked || m.isFirst && !m.isPending && since > 0
			if isResent || m.isPending {
				toSend[m.position] = rs.isSelected(m)
				topic.Resent++
				rs.noteMoved(&c, m)
			} else {
				topic.Missing++
			}
		}
		c.Topics, checked = append(c.Topics, topic), checked+topic.Checked
	}
	c.HasNoCopies = checked == int64(len(rs.pending)) && rs.last > uint64(checked)
	return c, toSend, nil
}

func (rs *resender) isSelected(m *missingRecord) bool {
	at := findShard(rs.only, m.shard)
	return rs.only == nil || at >= 0 && m.number <= rs.only[at].Number
}

func (rs *resender) noteMoved(c *OutputComparison, m *missingRecord) {
	if !slices.Contains(rs.moved, state.Shard(m.shard)) {
		return
	}
	if at := findShard(c.Moved, m.shard); at >= 0 {
		c.Moved[at].Number = min(c.Moved[at].Number, m.number)
	} else {
		c.Moved = append(c.Moved, ShardNumber{m.shard, m.number})
	}
}

// sendRecords sends the records at some positions. The sink must be open.
func (rs *resender) sendRecords(ctx context.Context, positions map[uint64]bool) error {
	var batch []connectors.OutRecord
	bytes, slot := 0, 0
	flush := func() (err error) {
		if len(batch) > 0 {
			_, err = rs.sink.Send(ctx, slot%rs.sink.Slots(), batch, nil)
		}
		batch, bytes, slot = nil, 0, slot+1
		return err
	}
	err := rs.walkRecords(func(r *operators.Record, out *connectors.OutRecord, _ bool) error {
		if !positions[r.Position] {
			return nil
		}
		batch, bytes = append(batch, *out), bytes+len(out.Key)+len(out.Value)
		if bytes < resendBatchBytes {
			return nil
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}
