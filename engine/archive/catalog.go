package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/state"
)

// Catalog is what an archive held when it was read. It is computed from names, heads and manifests, so it
// needs no age identity, and does not see damage inside pieces and chunks.
type Catalog struct {
	Timelines []*History // oldest first, also those that have expired
	Ranges    []*Range   // oldest first

	chunks       []string         // sorted names
	badManifests map[string]error // by name
}

// History is what the archive has of one timeline.
type History struct {
	Timeline  Timeline
	Snapshots []*Snapshot // oldest first; may be empty
	Logs      []*Log      // by group
}

// ReadCatalog lists the whole archive. It fails only if the store does; see [Catalog.Faults].
func (r *Reader) ReadCatalog(ctx context.Context) (*Catalog, error) {
	// Objects are read before those that they refer to, so that a running writer never looks like damage.
	c, err := r.objects.readOutline(ctx, r.parallel)
	if err != nil {
		return nil, err
	}
	var logs []*Log
	for _, history := range c.Timelines {
		logs = append(logs, history.Logs...)
	}
	fillSpans := func(ctx context.Context, l *Log) (_ *Log, err error) {
		if !l.head.IsExpired {
			l.Spans, err = r.objects.listSpans(ctx, l.id, 0)
		}
		return l, err
	}
	for _, err := range fetchAhead(ctx, r.parallel, withoutErrors(logs), fillSpans) {
		if err != nil {
			return nil, err
		}
	}
	// Nor must pruning look like damage. It deletes a manifest before its log.
	remaining, err := r.objects.listNames(ctx, snapshotsPrefix, "", manifestPattern)
	if err != nil {
		return nil, err
	}
	for _, history := range c.Timelines {
		history.Snapshots = slices.DeleteFunc(history.Snapshots, func(s *Snapshot) bool { return !slices.Contains(remaining, s.Name) })
		c.Ranges = append(c.Ranges, history.computeRanges()...)
	}
	return c, nil
}

// readOutline returns a catalog without spans and ranges, which takes few requests.
func (s *sealedStore) readOutline(ctx context.Context, parallel int) (*Catalog, error) {
	snapshots, badManifests, err := s.readManifests(ctx, snapshotsPrefix, parallel)
	if err != nil {
		return nil, err
	}
	c := &Catalog{badManifests: badManifests}
	c.chunks, err = s.listChunks(ctx)
	if err != nil {
		return nil, err
	}
	ids, err := s.findLogs(ctx)
	if err != nil {
		return nil, err
	}
	for _, snapshot := range snapshots {
		history := c.ensureHistory(snapshot.Timeline, len(snapshot.Groups))
		history.Snapshots = append(history.Snapshots, snapshot)
	}
	for _, id := range ids {
		c.ensureHistory(id.timeline, id.group+1)
	}
	for _, history := range c.Timelines {
		for _, l := range history.Logs {
			if len(history.Snapshots) == 0 && !slices.Contains(ids, l.id) {
				continue // this group has not shipped anything yet
			}
			l.head, l.headFault = s.readHead(ctx, l.id)
			if l.headFault != nil && !isUnusable(l.headFault) && !errors.Is(l.headFault, ErrMissing) {
				return nil, l.headFault
			}
		}
	}
	slices.SortStableFunc(c.Timelines, func(a, b *History) int {
		return cmp.Or(cmp.Compare(a.Timeline.Incarnation, b.Timeline.Incarnation), cmp.Compare(a.findLastWrite(), b.findLastWrite()))
	})
	return c, nil
}

// findLogs returns the logs that have a head or a piece, some of them twice.
func (s *sealedStore) findLogs(ctx context.Context) ([]logID, error) {
	heads, err := s.listNames(ctx, headsPrefix, "", logIDPattern)
	if err != nil {
		return nil, err
	}
	var ids []logID
	for _, name := range heads {
		if id, ok := parseLogID(name); ok {
			ids = append(ids, id)
		}
	}
	for after := ""; ; {
		page, err := s.store.List(ctx, logPrefix, after, 1)
		if err != nil {
			return nil, fmt.Errorf("list %s: %w", logPrefix, err)
		}
		if len(page) == 0 {
			return ids, nil
		}
		after = page[0].Name
		if id, ok := parseLogID(after); ok {
			ids = append(ids, id)
			after = max(after, id.pieceDir()+behindAll) // leap over its other pieces
		}
	}
}

// FindHistory returns a timeline's history, or nil.
func (c *Catalog) FindHistory(t Timeline) *History {
	for _, history := range c.Timelines {
		if history.Timeline == t {
			return history
		}
	}
	return nil
}

func (c *Catalog) ensureHistory(t Timeline, groups int) *History {
	history := c.FindHistory(t)
	if history == nil {
		history = &History{Timeline: t}
		c.Timelines = append(c.Timelines, history)
	}
	for group := len(history.Logs); group < groups; group++ {
		history.Logs = append(history.Logs, &Log{id: logID{t, group}})
	}
	return history
}

// findLastWrite returns the wall time of the timeline's last piece or snapshot.
func (h *History) findLastWrite() (last state.Time) {
	for _, l := range h.Logs {
		last = max(last, l.head.Written)
	}
	for _, s := range h.Snapshots {
		last = max(last, state.TimeOf(s.Taken))
	}
	return last
}

// HighestIncarnation returns the highest incarnation that has ever shipped to the archive, or 0.
func (c *Catalog) HighestIncarnation() uint64 {
	if len(c.Timelines) == 0 {
		return 0
	}
	return c.Timelines[len(c.Timelines)-1].Timeline.Incarnation
}

// Faults returns the damage that shows without reading pieces, chunks and erasures. A declared gap is none.
func (c *Catalog) Faults() []error {
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(c.badManifests)) {
		faults = append(faults, c.badManifests[name])
	}
	// No restore reads the logs of timelines before the first snapshot. An interrupted pruning may have left parts of them.
	first := slices.IndexFunc(c.Timelines, func(h *History) bool { return len(h.Snapshots) > 0 })
	for _, history := range c.Timelines[max(first, 0):] {
		for _, s := range history.Snapshots {
			faults = append(faults, s.checkChunks(c.chunks))
		}
		for group, l := range history.Logs {
			next := uint64(1)
			if len(history.Snapshots) > 0 { // the log before the first may be pruned
				next = history.Snapshots[0].Groups[group].Index + 1
			}
			for next != 0 {
				reach := l.FindReach(next - 1)
				faults = append(faults, reach.Fault)
				next = reach.Resumes
			}
		}
	}
	return slices.DeleteFunc(faults, func(err error) bool { return err == nil })
}
