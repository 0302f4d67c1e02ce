package leader

import (
	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// progressWatch is delivery's check of the progress topic, which records how far each
// outbox is in Kafka. If that record is lost, delivery stops until a person requests a
// repair.
type progressWatch struct {
	enabled       bool
	checking      bool
	checked, sent state.Time
	lead          state.Time // see [Op]

	lost    bool
	repair  bool // a person has asked for one
	repairs int  // that were carried out

	twin     string // origin of another cluster that delivers under our name
	twinSeen state.Time
}

// A check delays delivery by a few round trips. Under load every transaction would reveal
// a loss, so checks are rarer then.
const (
	checkWhenIdle = 2 * state.Second
	checkWhenBusy = 15 * state.Second
)

func (w *progressWatch) nextCheckAt() state.Time {
	return min(max(w.checked, w.sent)+checkWhenIdle, w.checked+checkWhenBusy)
}

func (w *progressWatch) markIntact(now state.Time) { w.checked, w.repair = now, false }

// loseProgress stops delivery, unless a repair is wanted. That fences like an Open, and so
// waits for an entry of our own term too.
func (d *Delivery) loseProgress(cause error) {
	d.watch.lost = true
	if d.watch.repair {
		d.state = Waiting
		return
	}
	d.stopWithReason("%v", cause)
}

// recordLoss records in the log, once, that the progress is lost. Otherwise the topic
// might look intact to the next leader, which would send records again.
func (d *Delivery) recordLoss() {
	if d.state == Stopped && d.watch.lost && d.progress&connectors.LostProgress == 0 {
		d.progress |= connectors.LostProgress
		d.queueAcks(d.copyAckedNumbers(), d.progress)
	}
}

func (d *Delivery) copyAckedNumbers() map[uint16]uint64 {
	through := map[uint16]uint64{}
	for shard, o := range d.shards {
		through[uint16(shard)] = o.Acked
	}
	return through
}

// FinishCheck takes the result of OpCheck.
func (t *Leadership) FinishCheck(twin string, err error, now state.Time) {
	d := t.Delivery
	d.watch.checking = false
	switch {
	case d.state != Ready:
	case err != nil:
		d.handleError(err, now)
	default:
		d.watch.markIntact(now)
		if twin != "" || now-d.watch.twinSeen >= checkWhenBusy {
			d.watch.twin, d.watch.twinSeen = twin, now
		}
	}
	t.forwardAcks()
}

// RequestRepair has the progress checked now, and rebuilt if it is lost.
func (t *Leadership) RequestRepair() {
	d := t.Delivery
	if !d.watch.enabled || t.deposed {
		return
	}
	d.watch.repair, d.watch.checked = true, 0
	if d.state == Stopped && d.watch.lost {
		d.state, d.stopReason = Waiting, ""
	}
	t.forwardAcks()
}

// RepairStatus returns the number of repairs done, and whether a request is pending.
func (d *Delivery) RepairStatus() (done int, open bool) { return d.watch.repairs, d.watch.repair }

// FinishRepair takes the outcome of OpRepair. Nothing is sent before the log has the new
// offset: the next leader would look for the progress at the old one.
func (t *Leadership) FinishRepair(offset int64, delivered int, err error, now state.Time) {
	defer t.forwardAcks()
	d := t.Delivery
	if d.state != Opening {
		return
	}
	if err != nil {
		d.handleError(err, now)
		return
	}
	if planted.Is("leader: a repair of progress sends everything again") {
		delivered = 0
	}
	through := d.copyAckedNumbers()
	for _, r := range d.queue[:delivered] {
		through[uint16(r.Shard)] = r.Outbox
	}
	d.progress = offset
	d.queueAcks(through, offset)
	d.dropAcked()
	d.state, d.watch.lost = Waiting, false
	d.watch.repairs++
}
