package replay

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/wait"
)

// Load writes a script and returns the number of records, marks included. Events with
// the same topic and key go to one partition. Marks go to every partition daily, after
// sensors fall silent and at the end, and promise that no earlier event follows. progress
// receives the number of events done.
func Load(ctx context.Context, w Writer, s *Script, to Target, pace Pace, progress func(done int)) (records int64, err error) {
	l := &loader{ctx: ctx, w: w, to: to, marked: time.Unix(0, 0), aliases: slices.Sorted(maps.Keys(to.Topics))}
	began, written := time.Now(), 0
	var first time.Time
	for i, e := range s.Events {
		if e.Loaded {
			l.scheduleMarks(&e)
			continue
		}
		if written == 0 {
			first = e.Time
		}
		if err := l.writeMarksBefore(e.Time); err != nil {
			return 0, err
		}
		l.scheduleMarks(&e)
		if err := l.awaitDue(began, pace, written, e.Time.Sub(first)); err != nil {
			return 0, err
		}
		if err := l.switchTopic(e.Topic); err != nil {
			return 0, err
		}
		written++
		n := to.Partitions[e.Topic]
		if n == 0 {
			return 0, fmt.Errorf("topic %s: no partitions known", e.Topic)
		}
		r := connectors.OutRecord{Topic: to.Topics[e.Topic], Key: []byte(e.Key), Value: e.Value}
		if e.bare {
			r.Headers = makeEnvelope(e.Time)
		}
		if err := l.writeRecord(r, int32(xxhash.Sum64String(e.Key)%uint64(n))); err != nil {
			return 0, err
		}
		if progress != nil && i%1000 == 999 {
			progress(i + 1)
		}
	}
	if to.Marks && len(s.Events) > 0 {
		if err := l.writeLastMarks(s.Events[len(s.Events)-1].Time); err != nil {
			return 0, err
		}
	}
	if progress != nil {
		progress(len(s.Events))
	}
	return l.records, w.Flush(ctx)
}

// Writer puts records on partitions; connectors/kafka has one.
type Writer interface {
	Produce(ctx context.Context, r connectors.OutRecord, partition int32) error
	Flush(ctx context.Context) error
}

// Target says where a script goes.
type Target struct {
	Topics     map[string]string // alias → Kafka's name
	Partitions map[string]int32  // alias → partitions
	Marks      bool              // write marks, for a cluster on the replay clock
	// OpenEnd stops time at the last event, because another script continues this one.
	OpenEnd bool
	// AwaitApplied, if set, waits until all that is written is applied. Under the wall clock
	// topics overtake each other, so it is called before and after reference data and stock.
	AwaitApplied func(ctx context.Context) error
}

// Pace limits how fast a script is loaded: events per second, or a multiple of
// the events' own time. The zero Pace does not limit.
type Pace struct {
	PerSecond float64
	Times     float64
}

type loader struct {
	ctx       context.Context
	w         Writer
	to        Target
	topic     string // of the last event
	aliases   []string
	marked    time.Time   // of the last mark
	scheduled []time.Time // marks to come, in order
	records   int64
}

func (l *loader) writeRecord(r connectors.OutRecord, partition int32) error {
	l.records++
	return l.w.Produce(l.ctx, r, partition)
}

func (l *loader) switchTopic(next string) error {
	last, ordered := l.topic, []string{"reference", "stock"}
	l.topic = next
	if l.to.AwaitApplied == nil || last == "" || last == next || !slices.Contains(ordered, last) && !slices.Contains(ordered, next) {
		return nil
	}
	return l.to.AwaitApplied(l.ctx)
}

// IsSensor reports whether the event is a tag read or a ping. What follows from those is
// decided by timers, minutes later.
func (e *Event) IsSensor() bool { return e.Topic == "rfid" || e.Topic == "beacons" }

// scheduleMarks lets time pass in steps after a sensor's event. A try-on or visit is decided
// by timers that set each other, and one leap of log time fires only the first.
func (l *loader) scheduleMarks(e *Event) {
	if !e.IsSensor() {
		return
	}
	l.scheduled = l.scheduled[:0]
	for _, minutes := range []time.Duration{1, 2, 3, 6, 10} {
		l.scheduled = append(l.scheduled, e.Time.Add(minutes*time.Minute))
	}
}

// writeMarksBefore writes the scheduled marks that are due, and that of a new day.
func (l *loader) writeMarksBefore(at time.Time) error {
	for ; len(l.scheduled) > 0 && !l.scheduled[0].After(at); l.scheduled = l.scheduled[1:] {
		if err := l.writeMarks(l.scheduled[0]); err != nil {
			return err
		}
	}
	return l.writeMarks(at.UTC().Truncate(24 * time.Hour))
}

func (l *loader) writeLastMarks(last time.Time) error {
	if n := len(l.scheduled); n > 0 && !l.to.OpenEnd {
		if err := l.writeMarksBefore(l.scheduled[n-1]); err != nil {
			return err
		}
	}
	return l.writeMarks(last.Add(time.Second))
}

func (l *loader) writeMarks(at time.Time) error {
	if !l.to.Marks || !at.After(l.marked) {
		return nil
	}
	l.marked = at
	value, err := json.Marshal(map[string]string{"type": "replay.mark", "time": at.UTC().Format(time.RFC3339Nano)})
	if err != nil {
		return err
	}
	for _, alias := range l.aliases {
		for p := range l.to.Partitions[alias] {
			if err := l.writeRecord(connectors.OutRecord{Topic: l.to.Topics[alias], Key: []byte("mark"), Value: value}, p); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitDue waits until the pace allows event i, which happened elapsed after the first.
func (l *loader) awaitDue(began time.Time, pace Pace, i int, elapsed time.Duration) error {
	var due time.Duration
	switch {
	case pace.PerSecond > 0:
		due = time.Duration(float64(i) / pace.PerSecond * float64(time.Second))
	case pace.Times > 0:
		due = time.Duration(float64(elapsed) / pace.Times)
	default:
		return l.ctx.Err()
	}
	left := time.Until(began.Add(due))
	if left <= 0 {
		return l.ctx.Err()
	}
	if !wait.Sleep(l.ctx, left) {
		return l.ctx.Err()
	}
	return nil
}
