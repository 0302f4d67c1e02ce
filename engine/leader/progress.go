package leader

import (
	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/state"
)

// A check of the progress topic holds delivery up for some round trips. Under load each
// transaction shows a loss itself, so checks are rare then.
const (
	checkWhenIdle = 2 * state.Second
	checkWhenBusy = 15 * state.Second
)

// progressWatch is what delivery knows of the health of its progress topic.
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

// due is the time of the next check.
func (w *progressWatch) due() state.Time {
	return min(max(w.checked, w.sent)+checkWhenIdle, w.checked+checkWhenBusy)
}

func (w *progressWatch) foundSound(now state.Time) { w.checked, w.repair = now, false }

// loseProgress stops delivery, unless a repair is wanted. That fences like an Open, and so
// waits for an entry of our own term too.
func (d *Delivery) loseProgress(cause error) {
	d.watch.lost = true
	if d.watch.repair {
		d.state = Waiting
		return
	}
	d.stop("%v", cause)
}

// recordLoss tells the log that the progress is lost, once. To the next leader the topic
// may look sound, and it would send again what the lost part knew to be delivered.
func (d *Delivery) recordLoss() {
	if d.state == Stopped && d.watch.lost && d.progress&connectors.LostProgress == 0 {
		d.progress |= connectors.LostProgress
		d.acknowledge(d.copyAckedNumbers(), d.progress)
	}
}

func (d *Delivery) copyAckedNumbers() map[uint16]uint64 {
	through := map[uint16]uint64{}
	for shard, o := range d.shards {
		through[uint16(shard)] = o.Acked
	}
	return through
}

// Checked takes the outcome of OpCheck.
func (t *Tenure) Checked(twin string, err error, now state.Time) {
	d := t.Delivery
	d.watch.checking = false
	switch {
	case d.state != Ready:
	case err != nil:
		d.failed(err, now)
	default:
		d.watch.foundSound(now)
		if twin != "" || now-d.watch.twinSeen >= checkWhenBusy {
			d.watch.twin, d.watch.twinSeen = twin, now
		}
	}
	t.settle()
}

// RequestRepair has the progress checked now, and begun anew if it is lost.
func (t *Tenure) RequestRepair() {
	d := t.Delivery
	if !d.watch.enabled || t.deposed {
		return
	}
	d.watch.repair, d.watch.checked = true, 0
	if d.state == Stopped && d.watch.lost {
		d.state, d.why = Waiting, ""
	}
	t.settle()
}

// Repairs says how often progress was begun anew, and whether a request is still open.
func (d *Delivery) Repairs() (done int, open bool) { return d.watch.repairs, d.watch.repair }

// Repaired takes the outcome of OpRepair. Nothing is sent before the log has the new
// offset: the next leader would look for the progress at the old one.
func (t *Tenure) Repaired(offset int64, delivered int, err error, now state.Time) {
	defer t.settle()
	d := t.Delivery
	if d.state != Opening {
		return
	}
	if err != nil {
		d.failed(err, now)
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
	d.acknowledge(through, offset)
	d.dropAcked()
	d.state, d.watch.lost = Waiting, false
	d.watch.repairs++
}
