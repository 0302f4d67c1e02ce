package sim

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

var errProgressLost = fmt.Errorf("%w: %w", connectors.ErrProgressLost, connectors.ErrPermanent)

// progressLog is a group's partition of the progress topic, as read_committed shows it.
// Whoever has an offset from before a loss notices the loss.
type progressLog struct {
	records []connectors.RawRecord
	end     int64
	valid   int64 // offsets below it are from before the last loss
}

func (o *output) ownLife() connectors.Life {
	return connectors.Life{Origin: "OWN", Incarnation: o.life}
}

func (p *progressLog) lost(offset int64) bool {
	return offset < p.valid || offset&connectors.LostProgress != 0
}

// write commits the progress of one transaction and returns the offset behind it.
func (p *progressLog) write(life connectors.Life, through map[uint16]uint64) int64 {
	for _, shard := range slices.Sorted(maps.Keys(through)) {
		p.records = append(p.records, connectors.RawRecord{Offset: p.end, Key: life.ProgressKey(shard), Value: connectors.ProgressValue(through[shard])})
		p.end++
	}
	p.end++ // the transaction's marker
	return p.end
}

func (p *progressLog) read(life connectors.Life, from int64) (leader.Progress, error) {
	progress := leader.Progress{Through: map[uint16]uint64{}, Offset: p.end}
	if p.lost(from) {
		return progress, errProgressLost
	}
	for _, r := range p.records {
		if r.Offset < from {
			continue
		}
		if _, err := life.ReadProgress(progress.Through, r.Key, r.Value); err != nil {
			return progress, err
		}
	}
	return progress, nil
}

// disturbProgress has, until healing, another cluster of the name write to the progress
// topic, and the topic lose its end or all.
func (w *world) disturbProgress() {
	w.after(w.between(100*state.Millisecond, 2*state.Second), func() {
		if w.healed != 0 {
			return
		}
		g := w.groups[w.rng.IntN(len(w.groups))]
		p := &w.kafka.outputs[g.id].progress
		switch lose := w.rng.IntN(4) == 0; {
		case lose && !w.off(ProgressLosses):
			w.count("progress lost")
			w.tracef("g%d: progress is lost", g.id)
			p.records = p.records[:w.rng.IntN(len(p.records)+1)]
			p.end++
			p.valid = p.end
			if w.rng.IntN(2) == 0 && !w.off(Elections) {
				g.elect() // nobody knows any more what was sent last
			}
		case !lose && !w.off(Twins):
			w.count("another cluster of the name delivers")
			p.write(connectors.Life{Origin: "TWIN", Incarnation: w.life}, map[uint16]uint64{uint16(w.rng.IntN(w.cfg.Shards)): 1 + w.rng.Uint64N(50)})
		}
		w.disturbProgress()
	})
}

func (l *leadership) checkProgress() {
	l.w.after(l.w.between(200, 4*state.Millisecond), func() {
		if !l.alive {
			return
		}
		var err error
		if l.sink.out.progress.lost(l.sink.written) {
			err = errProgressLost
		}
		l.tenure.Checked("", err, l.now())
		l.drive()
	})
}

// progressAlarm reports whether the leader asks for a repair, and with reason.
func (l *leadership) progressAlarm() bool {
	return l.sink.out != nil && l.sink.out.progress.valid > 0 &&
		slices.ContainsFunc(l.tenure.Alarms(l.now()), func(a connectors.Alarm) bool { return a.Code == "progress_lost" })
}

// repairProgress looks for the pending records on the output topics.
func (l *leadership) repairProgress(out *output, op leader.Op) {
	if !l.alive {
		return
	}
	counts, delivered := map[string]int{}, 0
	for i, r := range op.Records {
		counts[r.ID] = i + 1
	}
	for i, r := range l.w.kafka.records {
		if l.w.kafka.by[i] == out {
			delivered = max(delivered, counts[r.ID])
		}
	}
	l.w.count("progress repaired")
	if delivered > 0 {
		l.w.count("repair finds delivered records")
	}
	out.progress.end += 2 * connectors.LostProgress
	l.tenure.Repaired(out.progress.end, delivered, nil, l.now())
	l.drive()
}
