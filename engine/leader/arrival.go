package leader

import (
	"cmp"
	"slices"
	"sort"

	"anabranch.dev/state"
)

// arrivals estimates when a partition's records came to Kafka, which is when a running cluster
// would have read them. Timestamps are the evidence, but a producer may write any. So they are
// held against what the fetches have shown and against each other.
//
// Invariant: arrival times never go down within a partition, and are never in the future.
type arrivals struct {
	last  state.Time // of the last record offered
	floor state.Time // records not yet fetched came after this
	ends  []endSeen  // later floors, for offsets that are not reached yet

	// Late uploads can outnumber the records of an outage. They are known by a timestamp before its
	// start, which is not believed once half of those that were are after it.
	resumed       state.Time // log time when the leadership began
	before, after int        // timestamps that were believed
}

// endSeen says that a partition ended at an offset at a time.
type endSeen struct {
	offset int64
	at     state.Time
}

// A timestamp is wild if it is this far before log time or after the leader's clock.
const (
	wildBefore = 31 * state.Day
	wildAfter  = state.Minute
)

// noteEnd records that the records from an offset on came after a time.
func (a *arrivals) noteEnd(offset int64, at state.Time) {
	if n := len(a.ends); n > 0 && a.ends[n-1].offset >= offset {
		a.ends = a.ends[:n-1]
	}
	a.ends = append(a.ends, endSeen{offset, at})
}

// floorAt returns the earliest arrival of the record at an offset. Offsets must not go down.
func (a *arrivals) floorAt(offset int64) state.Time {
	n := 0
	for ; n < len(a.ends) && a.ends[n].offset <= offset; n++ {
		a.floor = max(a.floor, a.ends[n].at)
	}
	a.ends = slices.Delete(a.ends, 0, n)
	return a.floor
}

// claimOf returns the arrival that a record claims by its timestamp or, if that is wild, by its
// event time. It is 0 if neither can be true.
func (a *arrivals) claimOf(r *decodedRecord, logTime, now state.Time) state.Time {
	isWild := func(t state.Time) bool { return t <= 0 || t < logTime-wildBefore || t > now+wildAfter }
	t, stamped := r.produced, true
	if isWild(t) {
		t, stamped = r.time, false
	}
	switch {
	case isWild(t), t < a.resumed && a.after >= max(a.before, 1):
		return 0
	case t < a.resumed:
		a.before++
	case stamped && t <= now:
		a.after++
	}
	return t
}

// reconsidered is how many waiting pieces of earlier fetches a new one may correct.
const reconsidered = 64

// estimate sets the arrival of the pieces that are not offered yet, of which the first known have
// one. The longest run of claims that agrees with the partition's order is believed, and the others
// are fitted in between. So a producer with a wrong clock neither holds the records behind it up nor
// takes others ahead.
func (a *arrivals) estimate(pieces []piece, known int, now state.Time) {
	at := a.last
	if known > reconsidered {
		at, pieces = pieces[known-reconsidered-1].came, pieces[known-reconsidered:]
	}
	for i := range pieces {
		pieces[i].came = min(pieces[i].claimed, now)
	}
	if !slices.IsSortedFunc(pieces, func(p, q piece) int { return cmp.Compare(p.claimed, q.claimed) }) {
		lowerOutliers(pieces, at, now)
	}
	for i := range pieces {
		p := &pieces[i]
		at = max(at, p.earliest, p.came)
		p.came = at
	}
}

// lowerOutliers finds the longest non-decreasing subsequence of the claims that are possible, by
// patience sorting, and lowers every other piece to the next member of it. It sorts from the end,
// which among equally long ones keeps the earlier records: timestamps are more often too old than too new.
func lowerOutliers(pieces []piece, after, now state.Time) {
	var tops []int // tops[n] begins the best subsequence of length n+1
	next := make([]int, len(pieces))
	for i := len(pieces) - 1; i >= 0; i-- {
		t := pieces[i].claimed
		if t < max(after, pieces[i].earliest, 1) || t > now {
			continue
		}
		n := sort.Search(len(tops), func(k int) bool { return pieces[tops[k]].claimed < t })
		if next[i] = -1; n > 0 {
			next[i] = tops[n-1]
		}
		if n == len(tops) {
			tops = append(tops, i)
		}
		tops[n] = i
	}
	if len(tops) == 0 {
		return
	}
	for i, member := 0, tops[len(tops)-1]; member >= 0; i++ {
		if pieces[i].came = min(pieces[i].came, pieces[member].claimed); i == member {
			member = next[member]
		}
	}
}
