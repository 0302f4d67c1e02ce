package leader

import (
	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// refusal is a series of operations that Kafka has refused. It lasts until what was refused is
// delivered, not until the next operation succeeds: between two refused transactions the sink
// opens, and the records before the refused one pass.
type refusal struct {
	cause       *connectors.RefusedError // the latest
	first, last state.Time
	through     uint64 // position of the last record that was refused; 0 if none waited
}

// growAfter is how long batches stay small after Kafka has found one too large. A limit that stays
// costs one failed transaction in that time.
const growAfter = 30 * state.Second

// handleRefusal prepares the next try.
//
// Whatever the cause, a refused batch is halved. So the records before the refused one are
// delivered, and a lasting refusal costs one record per try instead of writing a whole batch to
// the other topics again and again.
func (d *Delivery) handleRefusal(cause *connectors.RefusedError, now state.Time) {
	d.state, d.growAt = Waiting, 0
	if d.batch > 1 {
		d.batchLimit = 0
		for _, r := range d.queue[:d.batch] {
			d.batchLimit += recordBytes(r)
		}
		d.batchLimit /= 2
		if cause.TooLarge { // no fault yet: the halves may pass
			d.growAt = now + growAfter
			return
		}
	}
	if d.refusal == nil {
		d.refusal = &refusal{first: now}
	}
	r := d.refusal
	r.cause, r.last = cause, now
	switch {
	case d.batch > 0:
		r.through = d.queue[d.batch-1].Position
	case r.through == 0 && len(d.queue) > 0:
		r.through = d.queue[0].Position
	}
	d.backOff(now)
}

// markSuccess ends the refusal if its records have left. The pause keeps growing until then.
func (d *Delivery) markSuccess() {
	if d.refusal == nil || len(d.queue) == 0 || d.queue[0].Position > d.refusal.through {
		d.refusal, d.backoff = nil, d.limits.RetryAfter
	}
}

// expireRefusal drops a refusal that other errors have replaced, such as those of a broker that
// is away.
func (d *Delivery) expireRefusal(now state.Time) {
	if d.refusal != nil && now-d.refusal.last > stuckLimit {
		d.refusal = nil
	}
}
