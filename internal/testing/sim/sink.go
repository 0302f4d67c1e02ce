package sim

import (
	"errors"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// output is the broker's state for one group in one incarnation: the epoch of each
// transactional id, and the progress.
type output struct {
	group       int
	incarnation uint64
	before      *output         // of the previous incarnation
	emitted     []string        // ids of the records decided or inherited, in order
	resent      map[string]bool // inherited records, which may be on Kafka already
	epochs      []int
	progress    progressLog
	refusals    refusals
}

// slots is the number of transactional ids of a group.
const slots = 4

// sinkTimeout is how long a sink waits for a broker that does not respond.
const sinkTimeout = 10 * state.Second

var errBroker = errors.New("broker not available")

// producer is a leader's handle on the transactional ids: the epochs it got.
type producer struct {
	out     *output
	epochs  []int
	written int64 // offset after the last progress it has seen
}

// fencePredecessors fences the producers of earlier incarnations.
func (o *output) fencePredecessors() {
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
	if out.incarnation != l.incarnation {
		l.w.countPath("sink of a lost node refused")
		l.handleSinkOpened(leader.Progress{}, errBroker)
		return
	}
	l.w.countPath("sink opened")
	l.sink = producer{out: out, epochs: make([]int, slots)}
	l.initSlot(out, 0, op)
}

func (l *leadership) initSlot(out *output, slot int, op leader.Op) {
	life := l.r.restarts
	l.w.runAfter(l.w.randomTime(50, 3*state.Millisecond), func() {
		switch {
		case l.r.restarts != life:
			return // the process is gone
		case l.w.cuts.separates(l.r.id, brokerEnd):
			l.w.runAfter(sinkTimeout, func() { l.handleSinkOpened(leader.Progress{}, errBroker) })
		case l.w.brokerFails(60), l.w.now < l.w.kafka.downUntil:
			l.w.countPath("sink could not be opened")
			l.handleSinkOpened(leader.Progress{}, errBroker)
		case l.w.refusesOpen(&out.refusals):
			l.handleSinkOpened(leader.Progress{}, errDenied)
		case slot == slots && op.Kind == leader.OpRepair:
			l.repairProgress(out, op)
		case slot == slots:
			l.sink.written = out.progress.end
			l.handleSinkOpened(out.progress.readProgress(out.ownLife(), op.From))
		default:
			out.fencePredecessors()
			out.epochs[slot]++
			l.sink.epochs[slot] = out.epochs[slot]
			l.initSlot(out, slot+1, op)
		}
	})
}

func (l *leadership) handleSinkOpened(p leader.Progress, err error) {
	if l.alive {
		l.w.tracef("g%d r%d sink open: progress to %d of %d shards, %v", l.r.g.id, l.r.id, p.Offset, len(p.Through), err)
		l.machines.FinishOpen(p, err, l.now())
		l.driveMachines()
	}
}

// sendTransaction runs one transaction. The result the leader sees may differ from what
// the broker did.
func (l *leadership) sendTransaction(op leader.Op) {
	out := l.sink.out
	epoch, life := l.sink.epochs[op.Slot], l.r.restarts
	answer := func(d state.Time, offset int64, err error) {
		l.w.runAfter(d, func() {
			if l.alive && l.r.restarts == life {
				l.machines.FinishSend(offset, err, l.now())
				l.driveMachines()
			}
		})
	}
	commit := func() (offset int64, err error) {
		if out.epochs[op.Slot] != epoch {
			l.w.countPath("sink fenced")
			if out.incarnation != l.w.incarnation {
				l.w.countPath("sink of a lost node fenced")
			}
			return 0, connectors.ErrFenced
		}
		if out.progress.isLost(l.sink.written) {
			return 0, errProgressLost
		}
		l.w.commitOutput(out, l, op)
		return out.progress.end, nil
	}
	l.w.runAfter(l.w.randomTime(200, 4*state.Millisecond), func() {
		back := l.w.randomTime(50, state.Millisecond)
		switch refusal := l.w.refuseRecords(&out.refusals, op.Records); {
		case refusal != nil:
			answer(back, 0, refusal)
		case l.w.cuts.drops(l.r.id, brokerEnd):
			answer(sinkTimeout, 0, connectors.ErrMaybe)
		case l.w.cuts.drops(brokerEnd, l.r.id):
			if _, err := commit(); err == nil {
				l.w.countPath("transaction commits, and its response is dropped")
			}
			answer(sinkTimeout, 0, connectors.ErrMaybe)
		case l.w.brokerFails(60), l.w.now < l.w.kafka.downUntil:
			l.w.countPath("transaction failed")
			answer(back, 0, errBroker)
		case l.w.brokerFails(40):
			l.w.countPath("outcome unknown: committed")
			if _, err := commit(); err != nil {
				answer(back, 0, err)
				return
			}
			answer(back, 0, connectors.ErrMaybe)
		case l.w.brokerFails(40):
			l.w.countPath("outcome unknown: late or never")
			answer(back, 0, connectors.ErrMaybe)
			l.w.runAfter(l.w.randomTime(0, 20*state.Millisecond), func() { _, _ = commit() })
		default:
			offset, err := commit()
			answer(back, offset, err)
		}
	})
}

// commitOutput makes a transaction visible.
func (w *world) commitOutput(out *output, l *leadership, op leader.Op) {
	if l.r.g.leader != l {
		w.countPath("deposed leader delivers before it is fenced")
	}
	if out.incarnation != w.incarnation {
		w.countPath("lost node delivers before it is fenced")
	}
	l.sink.written = out.progress.writeProgress(out.ownLife(), op.Through)
	w.tracef("g%d transaction on slot %d: %d records", out.group, op.Slot, len(op.Records))
	for _, rec := range op.Records {
		w.kafka.records, w.kafka.writers = append(w.kafka.records, rec), append(w.kafka.writers, out)
		w.report.Records++
		appendStateRecord(w, rec)
	}
	records := op.Records
	w.runAfter(w.randomTime(state.Millisecond, 10*state.Millisecond), func() {
		for _, rec := range records {
			w.workload.Delivered(rec, w.content, w.now, w.routeInput)
		}
	})
}

// brokerFails is faultOneIn, unless broker faults are disabled.
func (w *world) brokerFails(n int) bool { return !w.isDisabled(Brokers) && w.faultOneIn(n) }
