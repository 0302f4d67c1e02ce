package httpapi

import (
	"slices"
	"strconv"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators"
)

// frame is one server-sent event in a [feed]'s ring buffer. weight is the number of records it
// stands for.
type frame struct {
	key    string
	weight uint64
	text   []byte

	// These are set only while a limited caller reads.
	owners []string // its locations
	record *operators.Record
	divide func() (access.RecordParts, error) // the first tenant that needs it asks the cluster, for all
}

// feedReader is one client's position in a feed. feed.mu guards next and seen.
type feedReader struct {
	caller *access.Caller
	keys   []string
	wake   chan struct{}
	next   uint64            // number of the frame to read next
	seen   map[string]uint64 // records before it, by key
}

func (r *feedReader) subscribesTo(key string) bool {
	return key == keyLost || r.keys[0] == keyAll || slices.Contains(r.keys, key)
}

// markSeen counts a frame under the key that the reader subscribed to.
func (r *feedReader) markSeen(f *frame) {
	key := f.key
	if r.keys[0] == keyAll && key != keyLost {
		key = keyAll
	}
	r.seen[key] += f.weight
}

// lostFrame says how many records are missing in its place.
func lostFrame(n uint64) frame {
	return frame{key: keyLost, weight: n, text: []byte("event: lost\ndata: {\"records\":" + strconv.FormatUint(n, 10) + "}\n\n")}
}

// appendFrame puts a frame into the ring, over the oldest ones if there is no room.
func (f *feed) appendFrame(fr frame) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for f.next-f.first == uint64(len(f.frames)) || f.first < f.next && f.bytes+len(fr.text) > feedBytes {
		old := &f.frames[f.first%uint64(len(f.frames))]
		countFrame(f.dropped, old)
		f.bytes -= len(old.text)
		*old = frame{}
		f.first++
	}
	f.frames[f.next%uint64(len(f.frames))] = fr
	f.next++
	f.bytes += len(fr.text)
	countFrame(f.added, &fr)
	f.news[fr.key] = struct{}{}
	if fr.key != keyLost {
		f.news[keyAll] = struct{}{}
	}
}

// countFrame counts a frame under its own key and, if it is a record, under keyAll.
func countFrame(counts map[string]uint64, fr *frame) {
	counts[fr.key] += fr.weight
	if fr.key != keyLost {
		counts[keyAll] += fr.weight
	}
}

// readFrames is takeFrames as texts. What must be encoded for this reader alone holds up no other.
func (f *feed) readFrames(r *feedReader) (texts [][]byte, more bool) {
	frames, more := f.takeFrames(r)
	for i := range frames {
		if text := f.showFrame(r.caller, &frames[i]); text != nil {
			texts = append(texts, text)
		}
	}
	return texts, more
}

// takeFrames returns a reader's next frames, up to feedBatch bytes, and whether more follow.
func (f *feed) takeFrames(r *feedReader) (frames []frame, more bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r.next < f.first {
		var lost uint64
		for key, seen := range r.seen {
			lost += f.dropped[key] - seen
			r.seen[key] = f.dropped[key]
		}
		r.next = f.first
		if lost > 0 {
			frames = append(frames, lostFrame(lost))
		}
	}
	size := 0
	for ; r.next < f.next; r.next++ {
		fr := &f.frames[r.next%uint64(len(f.frames))]
		if !r.subscribesTo(fr.key) {
			continue
		}
		if fr.key != keyLost && !r.caller.HasLocation(fr.owners...) {
			r.markSeen(fr)
			continue
		}
		if size += len(fr.text); size > feedBatch && len(frames) > 0 {
			return frames, true
		}
		r.markSeen(fr)
		frames = append(frames, *fr)
	}
	return frames, false
}
