package httpapi

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// feed shares one watch of the cluster among the readers of /v1/live. Each record is encoded
// once into a ring buffer, in which every reader has a position. A reader that falls out of the
// ring loses records.
//
// The readers own its goroutine: the first starts it, and the last stops it and waits.
type feed struct {
	encoder    RecordEncoder
	policy     access.Policy
	readers    int          // guarded by feedHub.mu
	limited    atomic.Int64 // readers that are limited to locations or brands
	stop       context.CancelFunc
	watchEnded chan struct{} // closed when the watch has ended
	done       chan struct{} // closed when the goroutine has ended

	mu          sync.Mutex // guards what follows
	frames      []frame    // ring
	first       uint64     // number of the oldest frame
	next        uint64     // number of the next frame
	bytes       int
	added       map[string]uint64                   // records ever added, by key
	dropped     map[string]uint64                   // of these, overwritten
	subscribers map[string]map[*feedReader]struct{} // readers by key
	news        map[string]struct{}                 // keys whose readers are to be woken
}

// RecordEncoder turns records into the JSON of the live feed.
type RecordEncoder interface {
	// Value returns a JSON object for every record. A tombstone's object has only the common fields.
	Value(r *operators.Record) ([]byte, error)
}

// Limits of the live feed.
const (
	// feedRecords and feedBytes bound the ring buffer that all readers share.
	feedRecords = 4096
	feedBytes   = 8 << 20
	// feedBatch bounds what one reader is given at once.
	feedBatch = 16 << 10
	// At most feedWakes readers are woken at once, followed by a pause of feedRest per reader, so
	// that decisions never queue for a processor behind all readers.
	feedWakes = 64
	feedRest  = 50 * time.Microsecond
	// divideTimeout ends the wait for the brands of a record's goods. Tenants then lose the record.
	divideTimeout = 5 * time.Second
)

// Keys of subscriptions and counts, besides event types.
const (
	keyAll  = ""
	keyNone = "\x00none"
	keyLost = "\x00lost"
)

// feedHub starts a feed for the first reader and stops it after the last.
type feedHub struct {
	cluster connectors.Cluster
	encoder RecordEncoder
	policy  access.Policy

	mu      sync.Mutex // guards current and its reader count; taken before feed.mu
	current *feed
}

// joinFeed adds a reader of future records of these event types, or of all if there are none.
func (s *feedHub) joinFeed(c *access.Caller, types []string) (*feed, *feedReader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == nil || s.current.hasEnded() {
		s.current = s.startFeed()
	}
	s.current.readers++
	return s.current, s.current.addReader(c, types)
}

// leaveFeed removes a reader. The last one stops the feed and waits for its goroutine.
func (s *feedHub) leaveFeed(f *feed, r *feedReader) {
	f.removeReader(r)
	s.mu.Lock()
	f.readers--
	last := f.readers == 0
	if last && s.current == f {
		s.current = nil
	}
	s.mu.Unlock()
	if last {
		f.stop()
		<-f.done
	}
}

func (s *feedHub) startFeed() *feed {
	ctx, stop := context.WithCancel(context.Background())
	f := &feed{encoder: s.encoder, policy: s.policy, stop: stop, watchEnded: make(chan struct{}), done: make(chan struct{}),
		frames: make([]frame, feedRecords), added: map[string]uint64{}, dropped: map[string]uint64{},
		subscribers: map[string]map[*feedReader]struct{}{}, news: map[string]struct{}{}}
	watch := s.cluster.Watch(ctx)
	go func() {
		defer close(f.done)
		f.run(ctx, watch)
	}()
	return f
}

func (f *feed) hasEnded() bool {
	select {
	case <-f.watchEnded:
		return true
	default:
		return false
	}
}

func (f *feed) addReader(c *access.Caller, types []string) *feedReader {
	if getsParts(c) {
		f.limited.Add(1)
	}
	if len(types) == 0 {
		types = []string{keyAll}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	r := &feedReader{caller: c, keys: types, wake: make(chan struct{}, 1), next: f.next, seen: map[string]uint64{keyLost: f.added[keyLost]}}
	for _, key := range append([]string{keyLost}, r.keys...) {
		r.seen[key] = f.added[key]
		if f.subscribers[key] == nil {
			f.subscribers[key] = map[*feedReader]struct{}{}
		}
		f.subscribers[key][r] = struct{}{}
	}
	return r
}

func (f *feed) removeReader(r *feedReader) {
	if getsParts(r.caller) {
		f.limited.Add(-1)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, key := range append([]string{keyLost}, r.keys...) {
		if delete(f.subscribers[key], r); len(f.subscribers[key]) == 0 {
			delete(f.subscribers, key)
		}
	}
}

// run publishes records as they arrive and wakes their readers, a few at a time.
func (f *feed) run(ctx context.Context, watch <-chan connectors.Watched) {
	defer close(f.watchEnded)
	rest := time.NewTimer(0)
	defer rest.Stop()
	resting := true
	var sleepers []*feedReader // still to be woken in this round
	for {
		select {
		case <-ctx.Done():
			return
		case <-rest.C:
			resting = false
		case watched, open := <-watch:
			if !open {
				return
			}
			f.publishRecord(ctx, watched)
			for range len(watch) {
				if watched, open = <-watch; open {
					f.publishRecord(ctx, watched)
				}
			}
		}
		if resting {
			continue
		}
		if len(sleepers) == 0 {
			sleepers = f.takeReadersToWake()
		}
		now := sleepers[:min(len(sleepers), feedWakes)]
		for _, r := range now {
			select {
			case r.wake <- struct{}{}:
			default: // it is awake
			}
		}
		if sleepers = sleepers[len(now):]; len(now) > 0 {
			resting = true
			rest.Reset(time.Duration(len(now)) * feedRest)
		}
	}
}

// takeReadersToWake returns the readers that have new frames since the last call.
func (f *feed) takeReadersToWake() []*feedReader {
	f.mu.Lock()
	defer f.mu.Unlock()
	var list []*feedReader
	for key := range f.news {
		list = slices.AppendSeq(list, maps.Keys(f.subscribers[key]))
	}
	clear(f.news)
	return list
}

// publishRecord encodes a record into the ring, if it has subscribers.
func (f *feed) publishRecord(ctx context.Context, watched connectors.Watched) {
	if watched.Lost > 0 {
		f.appendFrame(lostFrame(uint64(watched.Lost)))
	}
	if watched.Record == nil || !f.hasSubscribers(watched.Record.Type) {
		return
	}
	fr := f.encodeFrame(watched.Record)
	if f.limited.Load() > 0 && fr.key != keyLost {
		payload := watched.Record.Payload.Value
		fr.owners, fr.record = f.policy.ListRecordOwners(payload), watched.Record
		fr.divide = sync.OnceValues(func() (access.RecordParts, error) {
			ctx, cancel := context.WithTimeout(ctx, divideTimeout)
			defer cancel()
			return f.policy.DivideRecord(ctx, payload)
		})
	}
	f.appendFrame(fr)
}

func (f *feed) encodeFrame(record *operators.Record) frame {
	value, err := f.encoder.Value(record)
	if err != nil {
		// The same record stops delivery to Kafka, which the status shows.
		return lostFrame(1)
	}
	var b bytes.Buffer
	b.WriteString("id: " + record.ID + "\nevent: " + record.Type + "\ndata: ")
	b.Write(bytes.ReplaceAll(value, []byte("\n"), []byte(" ")))
	b.WriteString("\n\n")
	return frame{key: record.Type, weight: 1, text: b.Bytes()}
}

// getsParts reports whether a caller may get only a part of a record.
func getsParts(c *access.Caller) bool { return c.IsLimited() || c.IsTenant() }

// showFrame returns a frame's text for a caller, or nil if it has no part in the record.
func (f *feed) showFrame(c *access.Caller, fr *frame) []byte {
	switch {
	case !getsParts(c) || fr.key == keyLost:
		return fr.text
	case fr.record == nil: // it was encoded just before this reader came
		return nil
	}
	part := fr.record.Payload.Value
	if c.IsLimited() {
		part = f.policy.NarrowRecord(c, part)
	}
	if c.IsTenant() {
		selectPart, err := fr.divide()
		if err != nil {
			return lostFrame(1).text
		}
		part = selectPart(c, part)
	}
	hidesCause := c.IsTenant() && !c.HasMade(fr.record.Cause.Source) // it may be an event of another brand
	switch {
	case part == nil:
		return nil
	case part == fr.record.Payload.Value && !hidesCause:
		return fr.text
	}
	record := *fr.record
	if c.IsTenant() && part != record.Payload.Value && !c.HasMade(record.Key) {
		record.Number = 0 // it also counts the records about the lines of others
	}
	if hidesCause {
		record.Cause = operators.Cause{Time: record.Cause.Time}
	}
	record.Payload = state.Nested{Value: part}
	return f.encodeFrame(&record).text
}

func (f *feed) hasSubscribers(eventType string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.subscribers[keyAll]) > 0 || len(f.subscribers[eventType]) > 0
}
