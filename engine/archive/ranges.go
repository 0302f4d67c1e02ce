package archive

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"anabranch.dev/state"
)

// Range is a period to which the cluster can be restored: a snapshot, and unbroken logs after it.
type Range struct {
	Timeline  *Timeline
	Snapshots []*Snapshot // oldest first; each leads to the range's end
	Last      []uint64    // by group, the last index

	// To is where the first log breaks off. If none does, it is the moment of the last entry of any group.
	From, To state.Time
	// Complete is the moment that every group's log has reached. It is well before To if a group was idle, or
	// was not archived.
	Complete state.Time

	EndsInGap bool  // a declared gap follows
	Fault     error // what follows is missing or damaged
}

// computeRanges puts snapshots whose logs end at the same entries into one range.
func (t *Timeline) computeRanges() []*Range {
	var ranges []*Range
	for _, snapshot := range t.Snapshots {
		r := t.followSnapshot(snapshot)
		if n := len(ranges); n > 0 && ranges[n-1].isContinuedBy(r) {
			before := ranges[n-1]
			r.From = min(before.From, r.From)
			r.Snapshots = append(before.Snapshots, snapshot)
			ranges = ranges[:n-1]
		}
		ranges = append(ranges, r)
	}
	return ranges
}

// isContinuedBy is false for a snapshot that is ahead of the archived log, as a new one is for a moment.
func (r *Range) isContinuedBy(next *Range) bool { return slices.Equal(r.Last, next.Last) }

func (t *Timeline) followSnapshot(s *Snapshot) *Range {
	r := &Range{Timeline: t, Snapshots: []*Snapshot{s}, From: s.Time, Complete: math.MaxInt64}
	firstBreak := state.Time(math.MaxInt64)
	for group, part := range s.Groups {
		reach := t.Logs[group].FindReach(part.Index)
		reached := max(reach.Time, s.Time)
		r.Last = append(r.Last, reach.Last)
		r.To = max(r.To, reached)
		r.Complete = min(r.Complete, reached)
		r.Fault = errors.Join(r.Fault, reach.Fault)
		r.EndsInGap = r.EndsInGap || reach.Resumes != 0 && reach.Fault == nil
		if reach.Resumes != 0 || reach.Fault != nil {
			firstBreak = min(firstBreak, reached)
		}
	}
	r.To = min(r.To, firstBreak)
	return r
}

// End is the time of a restore to the end.
const End = state.Time(math.MaxInt64)

// ChooseSnapshot returns the newest range that holds a time, and its last snapshot up to that time. A time after
// the newest range chooses that range, unless damage ends it. Any other time is refused with [ErrNoRange].
//
// It never passes over a damaged snapshot in silence. Whoever deletes its manifest gets the one before.
func (c *Catalog) ChooseSnapshot(to state.Time) (*Range, *Snapshot, error) {
	r, err := c.findRange(to)
	if err != nil {
		return nil, nil, errors.Join(err, c.checkManifests("", afterAll))
	}
	chosen := 0
	for i, s := range r.Snapshots {
		if s.Time <= to {
			chosen = i
		}
	}
	snapshot := r.Snapshots[chosen]
	nextName := afterAll
	if chosen+1 < len(r.Snapshots) {
		nextName = r.Snapshots[chosen+1].Name
	}
	if err := errors.Join(c.checkManifests(snapshot.Name, nextName), snapshot.checkChunks(c.chunks)); err != nil {
		return nil, nil, fmt.Errorf("%w; to begin at an earlier snapshot, if there is one, move this manifest out of the archive", err)
	}
	return r, snapshot, nil
}

func (c *Catalog) findRange(to state.Time) (*Range, error) {
	if len(c.Ranges) == 0 {
		return nil, fmt.Errorf("%w: it contains no snapshot", ErrNoRange)
	}
	for _, r := range slices.Backward(c.Ranges) {
		if r.From <= to && to <= r.To {
			return r, nil
		}
	}
	if newest := c.Ranges[len(c.Ranges)-1]; to > newest.To {
		if newest.Fault != nil {
			return nil, fmt.Errorf("%w; the archive is intact up to %s", newest.Fault, formatMoment(newest.To))
		}
		return newest, nil
	}
	var ranges []string
	var cause error // of the last range before the time
	for _, r := range c.Ranges {
		ranges = append(ranges, formatMoment(r.From)+" to "+formatMoment(r.To))
		if r.To < to {
			cause = r.Fault
		}
	}
	return nil, errors.Join(fmt.Errorf("%w for %s; it covers only %s",
		ErrNoRange, formatMoment(to), strings.Join(ranges, ", ")), cause)
}

// checkManifests returns the faults of the manifests between two names.
func (c *Catalog) checkManifests(after, before string) error {
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(c.badManifests)) {
		if after < name && name < before {
			faults = append(faults, c.badManifests[name])
		}
	}
	return errors.Join(faults...)
}

func formatMoment(t state.Time) string { return t.Wall().UTC().Format(time.RFC3339Nano) }
