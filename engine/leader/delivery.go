package leader

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Delivery sends the outbox to Kafka in order of emission, one transaction at a time, over
// rotating slots (transactional ids).
//
// Exactly-once delivery rests on three rules. The sink's Open initialises the first slot,
// then the others, which fences earlier leaders, and only then reads the progress. The
// first transaction after it uses the first slot, so a leader that lost that slot to a
// later Open fails before writing anything. And every Open but a leadership's first waits
// until a new entry of our term is applied, so that a deposed leader does not fence its
// successor.
type Delivery struct {
	limits   Limits
	slots    int
	interval state.Time

	state          DeliveryState
	stopReason     string
	entryRequested bool  // for an entry of our own term
	lastErr        error // of the last failed operation, until one succeeds
	retryAt        state.Time
	backoff        state.Time
	refusal        *refusal   // nil unless Kafka refuses
	batchLimit     int        // in bytes; see [Delivery.growBatch]
	growAt         state.Time // from when batchLimit may grow again

	queue    []*operators.Record // not known to be in Kafka, in order of emission
	batch    int                 // queue[:batch] is being sent
	through  map[uint16]uint64   // of the batch
	position uint64              // of the last record queued
	slot     int
	full     bool       // the batch hit a limit
	sendAt   state.Time // earliest start of the next transaction
	sentAt   state.Time // start of the last transaction
	fillFor  state.Time // see [chooseFillTime]

	shards       map[uint64]*Outbox // acknowledged by the broker or the log
	moved        map[uint64]bool    // shards that have changed groups: their progress may be stale
	progress     int64              // offset reached in the progress partition
	prevProgress int64              // the same before the last transaction
	acks         []core.Ack

	watch      progressWatch
	stuckSince state.Time   // start of the wait for any record to leave; 0 if none waits
	fences     []state.Time // the last times that another producer took our transactional ids

	everOpened bool
	isReplaced bool // delivery has stopped with [connectors.ErrKafkaReplaced]
}

// Progress is what a sink read back when it was opened.
type Progress = connectors.Progress

// DeliveryState is the state of a [Delivery].
type DeliveryState string

const (
	Closed  DeliveryState = "closed"  // the sink is to be opened, soon
	Waiting DeliveryState = "waiting" // for an entry of our own term, which proves that we still lead
	Opening DeliveryState = "opening"
	Ready   DeliveryState = "ready"
	Sending DeliveryState = "sending"
	Refused DeliveryState = "refused" // reported in place of the above while Kafka refuses; it is tried again
	Stopped DeliveryState = "stopped" // until a person acts; see [Delivery.StateReason]
	Deposed DeliveryState = "deposed" // a newer leader delivers
)

// OpKind says what a driver must do with the sink.
type OpKind uint8

const (
	OpNone   OpKind = iota
	OpOpen          // Sink.Open(From), then [Leadership.FinishOpen]
	OpSend          // Sink.Send(Slot, Records, Through), then [Leadership.FinishSend]
	OpCheck         // ProgressKeeper.Check, then [Leadership.FinishCheck]
	OpRepair        // ProgressKeeper.Repair(From, Records), then [Leadership.FinishRepair]
)

// Op is one operation on the sink; there is never more than one at a time.
type Op struct {
	Kind    OpKind
	From    int64
	Slot    int
	Records []*operators.Record
	Through map[uint16]uint64
	Lead    state.Time // OpRepair: the largest lead of log time over the clock
}

func newDelivery(cfg Config, limits Limits, s Start) *Delivery {
	d := &Delivery{limits: limits, slots: max(cfg.Slots, 1), interval: cfg.SendInterval, state: Closed, backoff: limits.RetryAfter, batchLimit: min(limits.BatchBytes, safeBatchBytes),
		shards: map[uint64]*Outbox{}, moved: map[uint64]bool{}, progress: s.Progress, prevProgress: s.Progress, watch: progressWatch{enabled: cfg.ChecksProgress}}
	for _, o := range s.Outboxes {
		d.shards[o.Shard] = &o
	}
	for _, shard := range s.Moved {
		d.moved[uint64(shard)] = true
	}
	d.queueRecords(s.Pending)
	return d
}

// State returns delivery's state.
func (d *Delivery) State() DeliveryState {
	if d.isRefused() {
		return Refused
	}
	return d.state
}

func (d *Delivery) isRefused() bool {
	return d.refusal != nil && d.state != Stopped && d.state != Deposed
}

// StateReason returns why delivery stopped or is refused, or its last error while it retries.
func (d *Delivery) StateReason() string {
	if d.isRefused() {
		return d.refusal.cause.Error()
	}
	if d.stopReason == "" && d.lastErr != nil {
		return d.lastErr.Error()
	}
	return d.stopReason
}

// IsKafkaReplaced reports whether delivery has stopped because the brokers belong to another Kafka cluster.
func (d *Delivery) IsKafkaReplaced() bool { return d.state == Stopped && d.isReplaced }

// AwaitsSwitch reports whether delivery has stopped in a way that a switch to a mirror resolves. A group that has not
// recorded its Kafka cluster knows a mirror only by the lost progress.
func (d *Delivery) AwaitsSwitch() bool { return d.state == Stopped && (d.isReplaced || d.watch.lost) }

// Depth is the number of records not known to be in Kafka.
func (d *Delivery) Depth() int { return len(d.queue) }

// OldestTime returns the log time of the oldest record not known to be in Kafka, or 0.
func (d *Delivery) OldestTime() state.Time {
	if len(d.queue) == 0 {
		return 0
	}
	return d.queue[0].Time
}

func (d *Delivery) queueRecords(records []*operators.Record) {
	for _, r := range records {
		if r.Position <= d.position {
			continue
		}
		d.position = r.Position
		d.queue = append(d.queue, r)
		o := d.outboxOf(r.Shard)
		o.End = max(o.End, r.Outbox)
	}
}

func (d *Delivery) outboxOf(shard uint64) *Outbox {
	o := d.shards[shard]
	if o == nil {
		o = &Outbox{Shard: shard}
		d.shards[shard] = o
	}
	return o
}

// NextOp returns the operation to start now, if any. Call it again after each result.
func (d *Delivery) NextOp(now state.Time) Op {
	if n := len(d.queue); n > 0 {
		d.watch.lead = max(d.watch.lead, d.queue[n-1].Time-now)
	}
	if d.stuckSince == 0 && len(d.queue) > 0 {
		d.stuckSince = now
	}
	switch {
	case d.watch.checking:
	case d.state == Ready && d.watch.enabled && now >= d.watch.nextCheckAt():
		d.watch.checking = true
		return Op{Kind: OpCheck}
	case d.state == Closed && now >= d.retryAt:
		d.state = Opening
		if d.watch.lost {
			return Op{Kind: OpRepair, Lead: d.watch.lead, From: d.progress, Records: slices.Clone(d.queue)}
		}
		return Op{Kind: OpOpen, From: d.prevProgress}
	case d.state == Ready && len(d.queue) > 0 && (now >= d.nextSendAt() || now < d.sendAt-maxSendPause): // a pause ends if the clock is set back
		d.state, d.sentAt = Sending, now
		return d.cutBatch()
	}
	return Op{}
}

// finishOpen takes the result of OpOpen, and checks the progress against the outboxes.
func (d *Delivery) finishOpen(p Progress, err error, now state.Time) {
	if d.state != Opening {
		return
	}
	if err != nil {
		d.handleError(err, now)
		return
	}
	through := map[uint16]uint64{}
	if planted.Is("leader: progress not read back") {
		p.Through = nil
	}
	for shard, number := range p.Through {
		o := d.shards[uint64(shard)]
		switch {
		case d.moved[uint64(shard)] && (o == nil || number <= o.Acked):
			// The shard left with all of that acknowledged, and may have come back since.
		case o == nil:
			if number > 0 {
				d.stopWithReason("progress topic: shard %d is at %d, but its outbox is empty", shard, number)
				return
			}
		case number > o.End:
			d.stopWithReason("progress topic: shard %d is at %d, but its outbox ends at %d", shard, number, o.End)
			return
		case number < o.Acked:
			d.loseProgress(fmt.Errorf("progress topic: shard %d is at %d, but %d was acknowledged: %w", shard, number, o.Acked, connectors.ErrProgressLost))
			return
		case number > o.Acked:
			through[shard] = number
		}
	}
	d.everOpened = true
	d.queueAcks(through, p.Offset)
	d.dropAcked()
	d.watch.markIntact(now)
	d.markSuccess()
	d.state, d.slot, d.lastErr = Ready, 0, nil
}

func (d *Delivery) dropAcked() {
	d.queue = slices.DeleteFunc(d.queue, func(r *operators.Record) bool { return r.Outbox <= d.outboxOf(r.Shard).Acked })
}

// finishSend takes the result of OpSend.
func (d *Delivery) finishSend(offset int64, err error, now state.Time) {
	if d.state != Sending {
		return
	}
	if err != nil {
		d.handleError(err, now)
		return
	}
	d.watch.sent = now
	d.queueAcks(d.through, offset)
	clear(d.queue[:d.batch])
	d.queue, d.batch = d.queue[d.batch:], 0
	d.markSuccess()
	took := max(0, now-d.sentAt)
	d.growBatch(took, now)
	d.slot = (d.slot + 1) % d.slots
	d.state = Ready
	d.sendAt = now + d.pauseAfter(took)
}

// queueAcks queues acks in order of shard. They carry the offset from which the next
// leader will find the matching progress.
func (d *Delivery) queueAcks(through map[uint16]uint64, offset int64) {
	for _, s := range slices.Sorted(maps.Keys(through)) {
		d.outboxOf(uint64(s)).Acked = through[s]
		d.stuckSince = 0
		d.acks = append(d.acks, core.Ack{Shard: uint64(s), Through: through[s], Progress: d.progress})
	}
	d.prevProgress, d.progress = d.progress, offset
}

// handleError stops delivery, or prepares to open the sink again.
func (d *Delivery) handleError(err error, now state.Time) {
	if planted.Is("leader: unknown outcome taken for success") && d.state == Sending && errors.Is(err, connectors.ErrMaybe) {
		d.finishSend(d.progress, nil, now)
		return
	}
	if cause, ok := errors.AsType[*connectors.RefusedError](err); ok {
		d.handleRefusal(cause, now)
		d.lastErr, d.batch = nil, 0
		return
	}
	d.expireRefusal(now)
	d.lastErr, d.batch, d.batchLimit = err, 0, min(d.batchLimit, safeBatchBytes)
	if errors.Is(err, connectors.ErrFenced) {
		d.fences = append(d.fences[max(0, len(d.fences)-fenceLimit+1):], now)
	}
	switch {
	case planted.Is("leader: unknown outcome sent again at once") && errors.Is(err, connectors.ErrMaybe) && d.everOpened:
		d.state = Ready
	case errors.Is(err, connectors.ErrKafkaReplaced):
		d.isReplaced = true
		d.stopWithReason("%v", err)
	case errors.Is(err, connectors.ErrProgressLost):
		d.loseProgress(err)
	case errors.Is(err, connectors.ErrPermanent):
		d.stopWithReason("%v", err)
	case errors.Is(err, connectors.ErrMaybe), errors.Is(err, connectors.ErrFenced):
		d.state = Waiting // no backoff: waiting for the entry is enough
	default:
		d.state = Waiting
		d.backOff(now)
	}
}

// backOff delays the next Open, and doubles the pause.
func (d *Delivery) backOff(now state.Time) {
	d.retryAt = now + d.backoff
	d.backoff = min(2*d.backoff, d.limits.RetryMax)
}

// needsEntry reports, once, that a new entry of our own term is wanted.
func (d *Delivery) needsEntry() bool {
	wanted := d.state == Waiting && !d.entryRequested
	d.entryRequested = d.entryRequested || wanted
	return wanted
}

// markDeposed ends delivery: a newer leader does it.
func (d *Delivery) markDeposed() {
	if d.state != Stopped {
		d.state = Deposed
	}
}

// confirmLeadership is called when the requested entry is applied, which proves that we still
// lead.
func (d *Delivery) confirmLeadership() {
	if d.state == Waiting {
		d.state, d.entryRequested = Closed, false
	}
}

func (d *Delivery) takeAcks() []core.Ack {
	acks := d.acks
	d.acks = nil
	return acks
}

// wakeAt returns when Next may have work without new input, or 0.
func (d *Delivery) wakeAt() state.Time {
	switch {
	case d.state == Closed:
		return d.retryAt
	case d.state != Ready || d.watch.checking:
	case len(d.queue) > 0:
		return d.nextSendAt()
	case d.watch.enabled:
		return d.watch.nextCheckAt()
	}
	return 0
}

func (d *Delivery) stopWithReason(format string, args ...any) {
	d.state, d.stopReason = Stopped, fmt.Sprintf(format, args...)
}
