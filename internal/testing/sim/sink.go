package sim

import (
	"errors"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// slots is the number of transactional ids of a group.
const slots = 4

var errBroker = errors.New("broker not available")

// output is what the broker knows of one group in one life of the cluster: the
// epoch of each transactional id, and the progress.
type output struct {
	group    int
	life     uint64
	before   *output         // of the life before
	emitted  []string        // ids of the records that were decided, or left over, in order
	resent   map[string]bool // what was left over: it may be on Kafka already
	epochs   []int
	progress progressLog
}

// producer is a leader's handle on the transactional ids: the epochs it got.
type producer struct {
	out     *output
	epochs  []int
	written int64 // offset behind the last progress that it has seen
}

// fence ends all transactions of lives that are over.
func (o *output) fence() {
	for old := o.before; old != nil; old = old.before {
		for slot := range old.epochs {
			old.epochs[slot]++
		}
	}
}

// openSink initialises all slots, one after the other, and reads the progress.
// Between two slots another leader may do the same.
func (l *leadership) openSink(op leader.Op) {
	out := l.w.kafka.outputs[l.r.g.id]
	if out.life != l.life {
		l.w.count("sink of a lost node refused")
		l.opened(leader.Progress{}, errBroker)
		return
	}
	l.w.count("sink opened")
	l.sink = producer{out: out, epochs: make([]int, slots)}
	l.initSlot(out, 0, op)
}

func (l *leadership) initSlot(out *output, slot int, op leader.Op) {
	life := l.r.life
	l.w.after(l.w.between(50, 3*state.Millisecond), func() {
		switch {
		case l.r.life != life:
			return // the process is gone
		case l.w.broken(60), l.w.now < l.w.kafka.away:
			l.w.count("sink could not be opened")
			l.opened(leader.Progress{}, errBroker)
		case slot == slots && op.Kind == leader.OpRepair:
			l.repairProgress(out, op)
		case slot == slots:
			l.sink.written = out.progress.end
			l.opened(out.progress.read(out.ownLife(), op.From))
		default:
			out.fence()
			out.epochs[slot]++
			l.sink.epochs[slot] = out.epochs[slot]
			l.initSlot(out, slot+1, op)
		}
	})
}

func (l *leadership) opened(p leader.Progress, err error) {
	if l.alive {
		l.w.tracef("g%d r%d sink open: progress to %d of %d shards, %v", l.r.g.id, l.r.id, p.Offset, len(p.Through), err)
		l.tenure.Opened(p, err, l.now())
		l.drive()
	}
}

// send runs one transaction. What the leader hears and what the broker does can
// differ.
func (l *leadership) send(op leader.Op) {
	out := l.sink.out
	epoch, life := l.sink.epochs[op.Slot], l.r.life
	answer := func(d state.Time, offset int64, err error) {
		l.w.after(d, func() {
			if l.alive && l.r.life == life {
				l.tenure.Sent(offset, err, l.now())
				l.drive()
			}
		})
	}
	commit := func() (offset int64, err error) {
		if out.epochs[op.Slot] != epoch {
			l.w.count("sink fenced")
			if out.life != l.w.life {
				l.w.count("sink of a lost node fenced")
			}
			return 0, connectors.ErrFenced
		}
		if out.progress.lost(l.sink.written) {
			return 0, errProgressLost
		}
		l.w.commitOutput(out, l, op)
		return out.progress.end, nil
	}
	l.w.after(l.w.between(200, 4*state.Millisecond), func() {
		back := l.w.between(50, state.Millisecond)
		switch {
		case l.w.broken(60), l.w.now < l.w.kafka.away:
			l.w.count("transaction failed")
			answer(back, 0, errBroker)
		case l.w.broken(40):
			l.w.count("outcome unknown: committed")
			if _, err := commit(); err != nil {
				answer(back, 0, err)
				return
			}
			answer(back, 0, connectors.ErrMaybe)
		case l.w.broken(40):
			l.w.count("outcome unknown: late or never")
			answer(back, 0, connectors.ErrMaybe)
			l.w.after(l.w.between(0, 20*state.Millisecond), func() { _, _ = commit() })
		default:
			offset, err := commit()
			answer(back, offset, err)
		}
	})
}

// commitOutput makes a transaction visible.
func (w *world) commitOutput(out *output, l *leadership, op leader.Op) {
	if l.r.g.leader != l {
		w.count("deposed leader delivers before it is fenced")
	}
	if out.life != w.life {
		w.count("lost node delivers before it is fenced")
	}
	l.sink.written = out.progress.write(out.ownLife(), op.Through)
	w.tracef("g%d transaction on slot %d: %d records", out.group, op.Slot, len(op.Records))
	for _, rec := range op.Records {
		w.kafka.records, w.kafka.by = append(w.kafka.records, rec), append(w.kafka.by, out)
		w.report.Records++
	}
	records := op.Records
	w.after(w.between(state.Millisecond, 10*state.Millisecond), func() {
		for _, rec := range records {
			w.delivered(rec)
		}
	})
}

// broken is true one time in n while transactions fail.
func (w *world) broken(n int) bool { return !w.off(Brokers) && w.chance(n) }
