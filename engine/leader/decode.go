package leader

import (
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Batch is a fetch with its records decoded.
type Batch struct {
	Partition connectors.PartitionID
	From      int64 // where the fetch began
	Position  int64 // where the next one begins
	Stable    int64 // last stable offset: Position ≥ Stable means read to the end
	Err       error // as in connectors.Fetch
	Start     int64 // with ErrOutOfRange: the first offset that is left
	// Age is how long ago Stable was current, which the driver sets. Wait is how long after that
	// the next answer may take.
	Age, Wait state.Time
	records   []decodedRecord
}

// decodedRecord is one record with events or a mark.
type decodedRecord struct {
	offset   int64
	bytes    int
	hash     uint64     // see [core.HashRecord]
	stamp    state.Time // its timestamp in Kafka
	events   []operators.Event
	time     state.Time // latest event time among the events
	produced state.Time // its timestamp in Kafka, or time if it has none
	mark     state.Time // a mark's time, 0 if it is none
	timed    bool       // one of the events was not refused
}

// recordOverhead is added to a record's size in all budgets.
const recordOverhead = 64

// maxFetchGrowth bounds what gzip and batches add to the size of one fetch.
const maxFetchGrowth = 16 << 20

// DecodeFetch decodes a fetch: a pure function of it, safe on any goroutine. alias
// is the topic's name in the topology.
func DecodeFetch(d connectors.Decoder, alias string, f *connectors.Fetch) *Batch {
	return new(Batch).Decode(d, alias, f)
}

// Decode is [DecodeFetch] into a batch that is new or was cleared.
func (b *Batch) Decode(d connectors.Decoder, alias string, f *connectors.Fetch) *Batch {
	*b = Batch{Partition: f.Partition, From: f.From, Position: f.Position, Stable: f.Stable, Err: f.Err, Start: f.Start, Wait: state.Second,
		records: slices.Grow(b.records, len(f.Records))}
	if !f.AsOf.IsZero() {
		b.Wait = state.Time(f.Wait.Microseconds())
	}
	events := make([]operators.Event, 0, len(f.Records)) // most records have one
	emit := func(e operators.Event) { events = append(events, e) }
	growth := 0
	for i := range f.Records {
		r := &f.Records[i]
		if r.Control {
			continue
		}
		if growth > maxFetchGrowth { // the source sees that the next fetch leaves a gap, and asks again
			b.Position = r.Offset
			break
		}
		one := decodedRecord{offset: r.Offset, hash: core.HashRecord(r.Key, r.Value, r.Time), stamp: r.Time}
		first := len(events)
		one.mark = d.Decode(alias, r, emit).Time
		one.events = events[first:] // with the capacity that joinEvents needs
		extra := max(r.Unpacked-len(r.Value), 0)
		for j := range one.events {
			e := &one.events[j]
			e.Offset, e.Index = r.Offset, int64(j)
			one.time = max(one.time, e.Time)
			one.timed = one.timed || e.Reject == nil
			if j > 0 {
				extra += recordOverhead + len(e.Source) + len(e.ID) // which may come from headers
			}
		}
		one.bytes = recordOverhead + len(r.Key) + len(r.Value) + extra
		growth += extra
		if one.produced = r.Time; r.Time <= 0 {
			one.produced = one.time
		}
		if len(one.events) > 0 || one.mark != 0 {
			b.records = append(b.records, one)
		}
	}
	return b
}

// Clear drops the batch's records and keeps their memory. [Intake.AddBatch] has no further use for them.
func (b *Batch) Clear() {
	clear(b.records)
	b.records = b.records[:0]
}
